"""What a consolidation keeps intact beyond kube-scheduler's filters.

Replicas stay on more than one node and in as many zones, pods keep their partners, idle accelerators attract no pod,
and no move gives a rule for soft constraints a reason to move the pod again.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Iterator
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from descheduler.consolidation.zones import guard_zones
from descheduler.plans.problem.constraints import spreads
from descheduler.plans.problem.items import ProblemLayout
from descheduler.solver.problem import PodAntiAffinity, Spread
from policies.eviction.rule_scope import CompiledRuleScope
from policies.feasibility import preferences
from policies.feasibility.occupancy import Mask, term_matches_pod
from policies.feasibility.pod_filters import filter_spread
from policies.feasibility.replacement import beside_original
from policies.model.rules import soft
from policies.model.rules.base import RuleSettings
from policies.values.cluster import WorkloadRef
from policies.values.grouping import grouped
from policies.values.node_sizes import accelerators_in, count_accelerators
from policies.values.plans import CONSOLIDATION
from policies.values.pods import Constraints, ExpectedPod, Pod, PodTerm, is_stateful
from policies.values.resources import PODS

_NODE_AIMS: Final = (
    (soft.PreferNoScheduleRule, preferences.TAINTS),
    (soft.PreferredNodeAffinityRule, preferences.NODE_AFFINITY),
)
_ZONES: Final = "that could leave its workload in fewer zones (plan.consolidation.keepZones)"
_ACCELERATORS: Final = "no ordinary pod is moved to idle accelerators"
_PREFERENCES: Final = "it suits preferences less well, which an enabled rule would then fix"
_PARTNER: Final = "another pod has an affinity to it where it is"
_ORIGINAL: Final = "the pod's own affinity or spread keeps its replacement from there while it runs"


class PlacementGuards:
    """Further constraints for the solver. `within` has the masks, by UID, that a pod's destination must be in.

    `zone_anchors` has the UIDs of the pods on which one of their workload's zones depends. `confined` has the masks of
    `within`, each with the reason why it leaves nodes out.
    """

    def __init__(self, layout: ProblemLayout, *, closed: Collection[str]) -> None:
        self._layout = layout
        self._closed = closed
        self.within: dict[str, list[Mask]] = defaultdict(list)
        self.confined: dict[str, list[tuple[str, Mask]]] = defaultdict(list)
        self.zone_anchors: set[str] = set()
        self.separations: list[PodAntiAffinity] = []
        self.spreads = [*self._replica_caps(), *self._soft_spreads()]
        self._keep_node_preferences()
        self._keep_pod_preferences()
        self._avoid_originals()
        self._avoid_idle_accelerators()
        fixed = layout.partition.standing
        for term, carriers in _carriers(fixed, lambda pod: pod.constraints.affinity).items():
            self._keep_partners(term, carriers)

    def keep_zones(self, staying: Container[str]) -> None:
        """Add the constraints that keep workloads in their zones. `staying` are the nodes that cannot go."""
        for guard in guard_zones(self._layout, self._closed, staying=staying):
            self.separations += filter(None, [guard.apart])
            for uid, mask in guard.within.items():
                self._confine(uid, mask, why=_ZONES)
                self.zone_anchors.add(uid)

    def _confine(self, uid: str, nodes: Mask, *, why: str) -> None:
        self.within[uid].append(nodes)
        self.confined[uid].append((why, nodes))

    def _avoid_idle_accelerators(self) -> None:
        """Keep pods of ordinary nodes away from unused accelerators, which they would strand or keep from removal."""
        occupancy = self._layout.occupancy
        accelerated = occupancy.rows.where(count_accelerators)
        allowed = ~accelerated
        for row in np.flatnonzero(accelerated).tolist():
            names = accelerators_in(occupancy.rows.nodes[row].allocatable)
            allowed[row] = bool(names) and all(occupancy.free(name)[row] <= 0 for name in names)
        if allowed.all():
            return
        for pod in self._layout.pods:
            if not accelerated[occupancy.row_of(pod)]:
                self._confine(pod.uid, allowed, why=_ACCELERATORS)

    def _covered_by(self, kind: type[RuleSettings]) -> Callable[[Pod], bool] | None:
        """Return a test of whether an enabled rule of one type covers a pod, or None if there is no such rule."""
        context = self._layout.context
        rules = (rule for rule in context.policy.rules.values() if rule.enabled and isinstance(rule, kind))
        scopes = [CompiledRuleScope.of(rule.scope, context.view) for rule in rules]
        return (lambda pod: any(scope.excluded_by(pod) is None for scope in scopes)) if scopes else None

    def _replica_caps(self) -> Iterator[Spread]:
        """Yield how many replicas of each workload a node may hold after it has received one."""
        layout = self._layout
        refs = self._layout.cluster.workload_of
        fixed: dict[WorkloadRef | None, Counter[int]] = defaultdict(Counter)
        for pod in layout.partition.standing:
            if not pod.terminating and pod.detached is None and pod.node in layout.rows.row:
                uid = pod.replaces if isinstance(pod, ExpectedPod) else pod.uid
                fixed[refs.get(uid)][layout.ground.row_of(pod)] += 1
        nodes = tuple(range(len(layout.rows.nodes)))
        evenly = self._covered_by(soft.DuplicatesRule)
        slots = int(layout.occupancy.allocatable(PODS).max(initial=0))
        for ref, members in grouped((refs[pod.uid], at) for at, pod in enumerate(layout.pods)).items():
            first = layout.pods[members[0]]
            rows = [layout.occupancy.row_of(layout.pods[at]) for at in members]
            counts = Counter(rows) + fixed[ref]
            replicas = counts.total()
            most = apart = replicas - (len(counts) > 1 and not self._were_together(ref, counts))
            if evenly is not None and evenly(first):
                most = min(most, math.ceil(replicas / self._remaining_nodes(first, rows)))
            if most < min(replicas, slots):
                who_asks = "consolidation always keeps" if most == apart else "a duplicates rule asks for"
                yield Spread(
                    name=f"the spread of {ref} (at most {most} of {replicas} replicas on a node), which {who_asks}",
                    carriers=members,
                    counted=members,
                    domains=nodes,
                    least_over=(),
                    max_skew=most,
                    fixed=tuple(sorted(fixed[ref].items())),
                )

    def _were_together(self, ref: WorkloadRef | None, counts: Counter[int]) -> bool:
        """Return whether all of a workload's replicas, counted by node, ran on one closed node at its closing."""
        view = self._layout.context.view
        row = self._layout.rows.row
        moved = (record for record in view.records_of.get(ref, ()) if record.rule == CONSOLIDATION and record.counts)
        left = Counter(record.node for record in moved if record.node in self._closed)
        return any(counts[row[node]] + pods >= counts.total() for node, pods in left.items() if counts[row[node]])

    def _remaining_nodes(self, pod: Pod, rows: list[int]) -> int:
        """Return how many nodes allow a pod once the closed ones are gone or, if none is, one of those in `rows`."""
        occupancy = self._layout.occupancy
        allowed = preferences.allowed_nodes(pod, occupancy)
        if self._closed:
            allowed = allowed & ~occupancy.mask("closed", partial(occupancy.rows.named, self._closed))
        return max(1, int(np.count_nonzero(allowed)) - int(not self._closed and allowed[rows].all()))

    def _soft_spreads(self) -> tuple[Spread, ...]:
        """Return the soft spread constraints as hard ones, if a rule would mend them."""
        layout = self._layout
        covered = self._covered_by(soft.SoftTopologySpreadRule)
        if covered is None:
            return ()
        hardened: dict[int, Constraints] = {}
        pods = []
        unconstrained = Constraints()
        for pod in layout.pods:
            wanted = preferences.preferences_of(pod).spread
            labels = layout.cluster.nodes[pod.node or ""].labels
            if wanted and covered(pod) and all(constraint.topology_key in labels for constraint in wanted):
                constraints = hardened.setdefault(id(pod.constraints), replace(pod.constraints, spread=wanted))
            else:
                constraints = unconstrained
            pods.append(replace(pod, constraints=constraints))
        return tuple(replace(spread, name=f"preferred {spread.name}") for spread in spreads(layout, pods=pods))

    def _keep_node_preferences(self) -> None:
        """Allow only the nodes that meet a pod's preferences for nodes at least as well as its own."""
        occupancy = self._layout.occupancy
        for kind, aim in _NODE_AIMS:
            covered = self._covered_by(kind)
            if covered is None:
                continue
            costs = {}
            masks = dict[object, Mask]()
            for pod in filter(covered, self._layout.pods):
                key = pod.constraints.tolerations, preferences.preferences_of(pod).nodes
                if key not in costs:
                    costs[key] = aim.cost(pod, occupancy)
                cost = int(costs[key][occupancy.row_of(pod)])
                if (key, cost) not in masks:
                    masks[key, cost] = costs[key] <= cost
                self._confine(pod.uid, masks[key, cost], why=_PREFERENCES)

    def _keep_pod_preferences(self) -> None:
        layout = self._layout
        covered = self._covered_by(soft.PreferredPodAffinityRule)
        if covered is None:
            return
        pods = filter(covered, (*layout.pods, *layout.partition.standing))
        for (weight, term), carriers in _carriers(pods, lambda pod: preferences.preferences_of(pod).pods).items():
            if weight > 0:
                self._keep_partners(term, carriers)
                self._stay_near(term, carriers)
            else:
                self._stay_apart(term, carriers)

    def _domains_of(self, pods: Iterable[Pod], key: str) -> set[int]:
        rows = self._layout.rows
        return {int(rows.codes(key)[rows.row[pod.node]]) for pod in pods if pod.node in rows.row} - {-1}

    def _domain(self, pod: Pod, key: str) -> Mask:
        """Return the nodes in a pod's own topology domain."""
        occupancy = self._layout.occupancy
        codes = occupancy.rows.codes(key)
        code = int(codes[occupancy.row_of(pod)])
        return occupancy.mask(("domain", key, code), lambda: codes == code)

    def _is_per_node(self, key: str) -> bool:
        """Return whether no two nodes share a topology domain, as with host names."""
        codes = self._layout.rows.codes(key)
        return self._layout.context.view.memo(
            ("per node", key), lambda: bool(codes.max(initial=-1) + 1 == np.count_nonzero(codes >= 0))
        )

    def _fixed_matches(self, term: PodTerm) -> list[Pod]:
        return [pod for pod in self._layout.ground.crowd.matching(term) if not pod.terminating]

    def _keep_partners(self, term: PodTerm, carriers: list[Pod]) -> None:
        """Keep one of the pods that a term matches in each domain that has a pod with that term."""
        layout = self._layout
        key = term.topology_key
        needed = self._domains_of(carriers, key) - self._domains_of(self._fixed_matches(term), key)
        domains = layout.domains(key)
        last = dict[int, Pod]()
        for pod in layout.crowd.matching(term):
            if (domain := domains[layout.occupancy.row_of(pod)]) in needed:
                last[domain] = pod
        for pod in last.values():
            self._confine(pod.uid, self._domain(pod, key), why=_PARTNER)

    def _stay_near(self, term: PodTerm, carriers: list[Pod]) -> None:
        """Let a pod that has a partner move only within its domain, or to one with a partner that cannot leave."""
        layout = self._layout
        key = term.topology_key
        fixed = self._fixed_matches(term)
        certain = layout.rows.sharing_domain(key, map(layout.ground.row_of, fixed))
        present = self._domains_of((*fixed, *layout.crowd.matching(term)), key)
        for pod in carriers:
            if pod.uid in layout.number and self._domains_of([pod], key) & present:
                self._confine(pod.uid, certain | self._domain(pod, key), why=_PREFERENCES)

    def _stay_apart(self, term: PodTerm, carriers: list[Pod]) -> None:
        """Keep pods that avoid each other on different nodes. With wider domains, keep each pod in its own."""
        layout = self._layout
        key = term.topology_key
        moving = [pod for pod in carriers if pod.uid in layout.number]
        avoided = layout.crowd.matching(term)
        if not self._is_per_node(key):
            for pod in (*moving, *avoided):
                self._confine(pod.uid, self._domain(pod, key), why=_PREFERENCES)
            return
        standing = [pod for pod in carriers if pod.uid not in layout.number]
        for pods, fixed in ((moving, self._fixed_matches(term)), (avoided, standing)):
            elsewhere = ~layout.rows.named(pod.node or "" for pod in fixed)
            if fixed:
                for pod in pods:
                    self._confine(pod.uid, elsewhere, why=_PREFERENCES)
        if moving and avoided:
            self.separations.append(
                PodAntiAffinity(
                    name=f"preferred anti-affinity by {key} of {moving[0]}",
                    carriers=layout.numbers(moving),
                    others=layout.numbers(avoided),
                    domains=layout.domains(key),
                )
            )

    def _is_only_match(self, term: PodTerm, pod: Pod) -> bool:
        matches = self._layout.crowd.matching(term)
        return len(matches) == 1 and matches[0].uid == pod.uid and not self._fixed_matches(term)

    def _avoid_originals(self) -> None:
        """Rule out the nodes where a replacement would be Pending for as long as the old pod exists."""
        layout = self._layout
        for pod in layout.pods:
            if not is_stateful(pod):  # a StatefulSet creates the replacement only when the old pod is gone
                for term in pod.constraints.anti_affinity:
                    wide = not self._is_per_node(term.topology_key)
                    if wide and term_matches_pod(term, pod, layout.cluster, unknown=True):
                        self._confine(pod.uid, ~self._domain(pod, term.topology_key), why=_ORIGINAL)
                for term in pod.constraints.affinity:
                    if self._is_only_match(term, pod):
                        self._confine(pod.uid, self._domain(pod, term.topology_key), why=_ORIGINAL)
            if pod.constraints.spread and pod.uid in layout.partition.surge_only:
                home = layout.rows.named([pod.node or ""])  # left in, so that most pods share one set of nodes
                closures = filter_spread(beside_original(pod), layout.occupancy)
                self._confine(pod.uid, home | ~np.any([closure.rows for closure in closures], axis=0), why=_ORIGINAL)


def _carriers[Term](pods: Iterable[Pod], terms_of: Callable[[Pod], Iterable[Term]]) -> dict[Term, list[Pod]]:
    """Group pods by the terms that they declare."""
    found: dict[Term, list[Pod]] = defaultdict(list)
    for pod in pods:
        for term in dict.fromkeys(terms_of(pod)):
            found[term].append(pod)
    return found
