"""Plans for pending pods whose room nothing holds. Until a node's pods are evicted together, all can be undone."""

from dataclasses import replace

from policies.eviction.context import EvictionContext
from policies.plans.competing_pods import RIVAL, find_contests
from policies.plans.end_state import check_end_state
from policies.plans.failures import part_for
from policies.plans.purposes.base import PlacePendingPods
from policies.plans.reservations import kind_of
from policies.plans.trimming import NOBODY, still_wanted
from policies.scope import is_unbound
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal, Scope
from policies.values.indexer import select
from policies.values.plans import UNHELD, Plan, PlanEntry


class PlaceUnreservedPods(PlacePendingPods):
    """Makes room by surges alone. It has no request of its own: it follows one for pending pods that gave no plan."""

    may_hold = False
    overtaken_by = frozenset({RIVAL})

    def with_limits(self, context: EvictionContext) -> EvictionContext:
        """Also forbid plain evictions."""
        return replace(super().with_limits(context), unreserved=True)

    def check_plan(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse if a pod that is waiting already would take the room."""
        return next((contest.refusal for contest in find_contests(plan, context)), None)

    def part_with(self, plan: Plan, step: PlanEntry) -> Plan:
        """Leave out the other nodes, each of which may lose its room by itself."""
        return part_for(plan, step.source)

    def leaving_together(self, plan: Plan, node: str) -> tuple[PlanEntry, ...]:
        """Return the steps off the node: room that is freed bit by bit goes to smaller pods."""
        return part_for(plan, node).disruptions

    def check_room(self, plan: Plan, node: str, context: EvictionContext) -> Refusal | None:
        """Refuse if the pods are gone, or if the room would not suffice or would go to a rival."""
        cluster = context.cluster
        part = still_wanted(part_for(plan, node), cluster)
        if all(_is_gone(entry, cluster) for entry in part_for(plan, node).entries if not entry.disrupts):
            return Refusal(UNHELD, NOBODY, Scope.NODE)
        return check_end_state(part, cluster, scheduler=context.policy.scheduler) or self.check_plan(part, context)


def _is_gone(entry: PlanEntry, cluster: Cluster) -> bool:
    """Return whether a planned pod was deleted, and no other of its controller waits in its place."""
    waiting = (kind_of(pod) for pod in select(cluster.pods, is_unbound) if not pod.terminating)
    return entry.uid not in cluster.pods and not any(kind and kind.controller == entry.controller for kind in waiting)
