"""Predicts what `kubectl drain` would do to each pod of a node, with held evictions and without them.

Each node is taken alone.

The prediction makes these assumptions:

* kubectl gets the flags that it needs for DaemonSets, bare pods and emptyDirs.
* Each replacement is judged alone, without preemption or new nodes, and `drains.maxSurges` is not applied.
* Only a live cluster shows the Services, NetworkPolicies and quotas that forbid a surge.
* Whether a replacement fits is checked only if all pods were read.
"""

import math
from collections import Counter
from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import partial
from typing import Final

from policies.drains import add_ons, eligibility, stranded
from policies.drains.added_nodes import AddedNodes
from policies.drains.deadlines import longest_hold
from policies.drains.new_nodes import may_grow, why_no_node_comes, why_room_stays_short
from policies.drains.notices import is_doomed, notice_of, spare_time
from policies.drains.room import SHORT_OF_ROOM, OpenRoom, demand_of
from policies.eviction.checks.limits import check_pdb, pdb_never_allows
from policies.eviction.checks.two_copies import why_never_evicted
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import quickest_start
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.replacement import beside_original
from policies.values.cluster import CLAIMS, DEPLOYMENTS, NAMESPACES, PDBS, PODS, REPLICA_SETS, SERVICES, WorkloadRef
from policies.values.drains import Drainer
from policies.values.evictions import Candidate
from policies.values.formatting import format_duration
from policies.values.handover import as_if_open
from policies.values.pods import Pod, belongs_to_node, is_stateful
from policies.values.workload_kinds import REPLICA_SET, traits_of


class Outcome(StrEnum):
    """What a drain does to a pod, the worst first. In a gap, its workload has no Ready pod."""

    HANGS = "hangs"
    GAP = "gap"
    UNKNOWN = "unknown"
    SURGES = "surges"
    NO_GAP = "no-gap"
    STAYS = "stays"


@dataclass(frozen=True, slots=True)
class Effect:
    """An outcome, and why. `no_surge` is the part of the message that says why no surge helps."""

    outcome: Outcome
    message: str
    no_surge: str | None = None


@dataclass(frozen=True, slots=True)
class PodPreview:
    """What becomes of a pod if its eviction is `held` where possible, and if it is a `plain` one."""

    pod: Pod
    held: Effect
    plain: Effect

    def without_surge(self, why: str) -> PodPreview:
        return replace(self, held=Effect(self.plain.outcome, f"{self.plain.message}; {why}", why))


_SERVED: Final = Effect(Outcome.NO_GAP, "replicas on other nodes serve")
_NO_MAJORITY: Final = Effect(
    Outcome.UNKNOWN, "half or more of a data store's replicas go at once, and maybe its quorum"
)


def kubectl_flags(pod: Pod) -> Iterator[str]:
    """Yield the flags without which `kubectl drain` refuses a pod's node, and evicts nothing."""
    if pod.static or pod.ended:
        return
    if traits_of(pod.owner).per_node:
        yield "--ignore-daemonsets"
        return
    if pod.owner is None:
        yield "--force"
    if any(not volume.host_path for volume in pod.node_volumes):
        yield "--delete-emptydir-data"


def _fit(forms: Iterable[Pod], occupancy: Occupancy, nodes: Mask) -> bool:
    for form in forms:
        nodes = run_predicates(form, occupancy, among=nodes).open
    return bool(nodes.any())


class DrainPreviewer:
    """Previews drains as if the policy enabled and enforced them.

    Whether a replacement fits is checked only with an `occupancy`, which needs the whole cluster. `siblings_unknown`
    has the UIDs of the pods whose other replicas were not read. With `added`, a node is replaced before its drain.
    """

    def __init__(
        self,
        context: EvictionContext,
        *,
        occupancy: Occupancy | None = None,
        siblings_unknown: Container[str] = (),
        added: AddedNodes | None = None,
    ) -> None:
        self._context = context
        self._occupancy = occupancy
        self._added = added
        self._siblings_unknown = siblings_unknown
        self._down = {name for name, node in context.cluster.nodes.items() if not node.ready}
        self._serving: dict[WorkloadRef, Counter[str | None]] = {}
        self._starts: dict[WorkloadRef | None, float] = {}
        self._stranded: dict[str, Pod | None] = {}  # by node

    def preview(self, pod: Pod) -> PodPreview:
        """Predict what a drain of its node does to a bound pod. One that needs no surge may still get one."""
        plain = self._predict_plain(pod)
        found = PodPreview(pod, plain, plain)
        if plain.outcome not in {Outcome.GAP, Outcome.HANGS} or pod.owner is None:
            return found
        if unknown := self._find_unreadable(*self._kinds_for_surge(pod)):
            return replace(found, held=unknown)
        if plain.outcome is Outcome.HANGS and why_never_evicted(pod, self._context):
            return found  # no surge helps, and `plain` says why
        if why := eligibility.why_not_held(pod, self._context):
            return found.without_surge(f"its replacement cannot start first: {why}")
        shared = None if pod.uid in self._siblings_unknown else eligibility.why_budget_is_shared(pod, self._context)
        if why := shared or eligibility.why_host_path_is_shared(pod, self._context, closed=True):
            return found.without_surge(f"its replacement cannot start first: {why}")
        return self._predict_surge(found)

    def _predict_plain(self, pod: Pod) -> Effect:
        if belongs_to_node(pod):
            return Effect(Outcome.STAYS, "it is a static pod" if pod.static else "it belongs to a DaemonSet")
        if pod.terminating or pod.ended:
            return Effect(Outcome.NO_GAP, "it is ending already")
        if effect := self._find_unreadable(PODS, PDBS) or self._find_hang(pod):
            return effect
        if why := eligibility.why_not_serving(pod, self._context):
            return Effect(Outcome.NO_GAP, why)
        return (
            self._predict_downtime(pod) if pod.owner else Effect(Outcome.GAP, "it has no controller, so it may be lost")
        )

    def _find_hang(self, pod: Pod) -> Effect | None:
        context = self._context
        if not (pdbs := context.view.pdbs_of(pod)):
            return None
        candidate = Candidate(pod=pod, node=pod.node or "", rule="", reason="")
        if (refusal := check_pdb(candidate, context)) is not None:
            why = refusal.message + ("" if pdb_never_allows(candidate, context) else " for now")
            return Effect(Outcome.HANGS, why_never_evicted(pod, context) or why)
        if self._leaves_in_turns(pod) and not self._fits_elsewhere(pod, surging=False):
            return Effect(Outcome.HANGS, f"PDB {pdbs[0]} would wait for a replacement that stays Pending")
        return None

    def _predict_downtime(self, pod: Pod) -> Effect:
        if traits_of(pod.owner).finishes:
            return Effect(Outcome.GAP, "its run is interrupted")
        if len(self._count_serving(pod)) > 1:
            return _NO_MAJORITY if self._may_lose_quorum(pod) else _SERVED
        if self._leaves_in_turns(pod):
            return Effect(Outcome.NO_GAP, f"PDB {self._context.view.pdbs_of(pod)[0]} lets the replicas go in turns")
        if pod.uid in self._siblings_unknown:
            return Effect(Outcome.UNKNOWN, "its other replicas were not read")
        return Effect(Outcome.GAP, "no replica serves elsewhere")

    def _may_lose_quorum(self, pod: Pod) -> bool:
        if not (pod.data_store and is_stateful(pod)):
            return False
        here = self._count_serving(pod)[pod.node]
        total = self._count_serving(pod).total()
        return here > 1 and 2 * here >= total and not self._leaves_in_turns(pod)

    def _predict_surge(self, found: PodPreview) -> PodPreview:
        pod = found.pod
        settings = self._context.policy.drains
        node = self._context.cluster.nodes.get(pod.node or "")
        longest = longest_hold(Drainer.KUBECTL, node, settings)
        if eligibility.is_evictable(pod, self._context):
            longest = min(longest, spare_time(node, Drainer.KUBECTL, shutdown=pod.grace_seconds))
        if not longest:
            return found.without_surge(
                "its replacement cannot start first: the pod needs a spot node's whole notice to shut down"
            )
        start = self._estimate_start(pod)
        deadline = format_duration(longest)
        took = f"it took {format_duration(start)} to start"
        if start > longest:
            return found.without_surge(f"{took}, and the deadline is {deadline}")
        if pod.detached is None and add_ons.preempts_others(pod) and self._is_rival(pod):
            return found.without_surge(f"its replacement cannot start first: {add_ons.NO_FREE_ROOM}")
        if not self._fits_elsewhere(pod, surging=True):
            why = self._why_not_awaited(pod)
            end = f"and {why}" if why else f"unless one is added within {deadline}"
            return found.without_surge(f"its replacement fits on no other node, {end}")
        if pod.detached is None and (why := self._why_short_of_room(pod) or self._why_hurried(pod)):
            return found.without_surge(f"its replacement cannot start first: {why}")
        message = "its replacement starts first"
        if start > (shortest := longest_hold(Drainer.CLUSTER_AUTOSCALER, None, settings)):
            message += f"; {took}, too long for the {format_duration(shortest)} that Cluster Autoscaler gets"
        return replace(found, held=Effect(Outcome.SURGES, message))

    def _why_not_awaited(self, pod: Pod) -> str | None:
        if not eligibility.is_evictable(pod, self._context):
            return None
        return why_no_node_comes(pod, Drainer.KUBECTL, self._context.policy.drains, is_growing=self._is_growing)

    def _is_growing(self) -> bool:
        cluster = self._context.cluster
        find = partial(may_grow, cluster.nodes.values(), cluster.workloads.values(), now=cluster.now)
        return self._context.view.memo(may_grow, find)

    def _why_short_of_room(self, pod: Pod) -> str | None:
        view = self._context.view
        node = pod.node or ""
        noticed = math.isfinite(notice_of(view.cluster.nodes.get(node), Drainer.KUBECTL))
        fixed = why_room_stays_short(
            Drainer.KUBECTL, self._context.policy.drains, noticed=noticed, is_growing=self._is_growing
        )
        return f"{SHORT_OF_ROOM}, and {fixed}" if fixed and self._is_rival(pod) else None

    def _why_hurried(self, pod: Pod) -> str | None:
        context = self._context
        node = self._context.cluster.nodes.get(pod.node or "")
        if self._occupancy is None or node is None or is_doomed(node) or not eligibility.is_evictable(pod, context):
            return None
        if node.name not in self._stranded:
            pods = context.view.pods_on.get(node.name, ())
            blocked = any(stranded.blocks_drain(pod, context) for pod in pods)
            down = (pod for pod in pods if self._would_be_stranded(pod) and stranded.may_return(pod, node))
            self._stranded[node.name] = None if blocked else next(down, None)
        found = self._stranded[node.name]
        return stranded.describe(str(context.cluster.workload_of.get(found.uid, found))) if found else None

    def _would_be_stranded(self, pod: Pod) -> bool:
        context = self._context
        replaced = stranded.is_replica(pod) and stranded.is_sure_to_be_replaced(pod, context)
        if not replaced or self._predict_plain(pod).outcome is not Outcome.GAP:
            return False
        bound = (pod.priority for pod in context.cluster.pods.values() if pod.node and not pod.ended)
        lowest = context.view.memo(stranded.needs_free_room, lambda: min(bound))
        if not stranded.needs_free_room(pod, lowest_priority=lowest):
            return False
        leaves = self._why_not_awaited(pod) or eligibility.why_not_held(pod, context)
        return bool(leaves) and not self._fits_elsewhere(pod, surging=False)

    def _is_rival(self, pod: Pod) -> bool:
        view = self._context.view
        node = pod.node or ""
        if self._occupancy is None or self._added:
            return False

        def used_on(name: str) -> tuple[int, ...]:
            return tuple(map(sum, zip((0, 0, 0), *map(demand_of, view.pods_on.get(name, ())), strict=True)))

        room = view.memo(OpenRoom, lambda: OpenRoom(view.cluster.nodes.values(), used_on))
        may_go = partial(eligibility.is_evictable, context=self._context)
        rivals = view.memo((OpenRoom, node), lambda: room.find_rivals(view.pods_on.get(node, ()), may_go=may_go))
        return pod.uid in rivals

    def _leaves_in_turns(self, pod: Pod) -> bool:
        """Return whether a PDB keeps some of the node's replicas until the others are replaced."""
        here = self._count_serving(pod)[pod.node]
        return pod.ready and any((pdb.disruptions_allowed or 0) < here for pdb in self._context.view.pdbs_of(pod))

    def _count_serving(self, pod: Pod) -> Counter[str | None]:
        """Count the Ready pods of a pod's workload by node."""
        if (ref := self._context.cluster.workload_of.get(pod.uid)) is None:
            return Counter()
        if (found := self._serving.get(ref)) is None:
            pods = self._context.view.pods_of.get(ref, ())
            serving = (pod for pod in pods if pod.ready and not pod.terminating and pod.node not in self._down)
            found = self._serving[ref] = Counter(pod.node for pod in serving)
        return found

    def _estimate_start(self, pod: Pod) -> float:
        """Return the seconds that the quickest replica took from its binding to Ready, or 0 if none shows that."""
        ref = self._context.cluster.workload_of.get(pod.uid)
        if ref not in self._starts:
            self._starts[ref] = quickest_start(self._context.view.pods_of.get(ref, ())) or 0.0
        return self._starts[ref]

    def _fits_elsewhere(self, pod: Pod, *, surging: bool) -> bool:
        if pod.detached is not None:  # the scheduler has judged that replacement already
            siblings = self._context.view.pods_in(self._context.cluster.workload_of.get(pod.uid))
            return not any(sibling.node is None and sibling.unschedulable_since for sibling in siblings)
        if self._occupancy is None:
            return True
        new = as_if_open(self._context.replacements.of(pod))
        node = pod.node or ""
        sees_old = surging and (new.constraints.spread or new.constraints.anti_affinity)
        # `beside_original` leaves out the constraints that do not see the old pod, so both forms must fit.
        forms = (new, beside_original(new)) if sees_old else (new,)
        if self._added and _fit(forms, self._added.occupancy, self._added.successor_of(node)):
            return True
        return _fit(forms, self._occupancy, ~self._occupancy.rows.named([node]))

    def _kinds_for_surge(self, pod: Pod) -> Iterator[str]:
        if traits_of(pod.owner) is REPLICA_SET:
            yield from (REPLICA_SETS, DEPLOYMENTS, *([CLAIMS] if pod.claims else ()))
            if self._context.policy.eviction.only_safe_moves:
                yield SERVICES
            if self._context.policy.drains.namespace_selector.compiled().requirements:
                yield NAMESPACES

    def _find_unreadable(self, *kinds: str) -> Effect | None:
        for kind in kinds:
            if kind in self._context.cluster.unreadable:
                return Effect(Outcome.UNKNOWN, f"{kind} could not be read")
        return None
