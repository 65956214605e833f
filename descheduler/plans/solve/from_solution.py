"""Converts a checked solution into a plan: its ordered entries, the reason for each, and its target pod counts."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.solver import solution
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import options_of
from descheduler.solver.problem import PodAffinity, Problem
from descheduler.solver.solution import Assignment, Solution, disturbed, effective_node
from policies.eviction.checks.checkpoints import job_of
from policies.feasibility.replacement import Replacements
from policies.model.plan import MOST_ENTRIES
from policies.plans import reservations
from policies.plans.node_bound_pods import describe_growth, tie_of
from policies.plans.reservations import PlanKinds, PodKind, kind_of
from policies.plans.spread_losses import noting_spread_losses
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import Refusal, Scope
from policies.values.grouping import grouped
from policies.values.plans import Headcount, Plan, PlanAction, PlanEntry, Quota
from policies.values.pods import Pod
from policies.values.resources import devices_in
from sources.kube.custom_resources import oversize

_NAMED: Final = 3  # how many pods a message lists by name; the rest are counted

PLAN_SIZE: Final = "plan-size"
"""The plan needs more than `plan.maxDisruptions` evictions, or is too large to store.

What to do: Raise that setting, or add nodes.
"""


@dataclass(frozen=True, slots=True)
class StepOrder:
    """The order in which a plan disrupts and places pods, as item indices."""

    disruptions: tuple[int, ...]
    placements: tuple[int, ...]


def order_steps(problem: Problem, assignment: Assignment) -> StepOrder:
    """Order an assignment's steps: all disruptions, then all placements.

    Since evictions come first, two pods can swap nodes. Moves whose target node already has room go first, and a pod is
    evicted without a target only when no move fits, so an aborted plan wastes few disruptions. A pod with required
    affinity comes after the pods that it must run near.
    """
    places = tuple(enumerate(zip(problem.items, assignment, strict=True)))
    leaving = [at for at, (item, node) in places if disturbed(item, node)]
    coming = [at for at, (item, node) in places if item.node is None and node is not None]
    ranks = _ranks(problem, assignment, {*leaving, *coming})
    by_need = sorted(coming, key=lambda at: (ranks[at], problem.items[at].tier, at))
    return StepOrder(_order_disruptions(problem, assignment, leaving, ranks), tuple(by_need))


def _order_disruptions(
    problem: Problem, assignment: Assignment, leaving: Sequence[int], ranks: Sequence[int]
) -> tuple[int, ...]:
    """Order disruptions so that each move's target has room by then, where possible."""
    free = _free(problem)
    waiting = sorted(leaving, key=lambda at: (ranks[at], problem.items[at].tier, at))
    order: list[int] = []
    while waiting:
        chosen = next((at for at in waiting if _fits(problem, at, assignment[at], free)), None)
        if chosen is None:  # only evictions, and moves that wait for each other or for an eviction, are left
            chosen = next((at for at in waiting if assignment[at] is None), waiting[0])
        waiting.remove(chosen)
        order.append(chosen)
        item = problem.items[chosen]
        # Capacity freed by a victim that must leave is not given to other pods.
        _take(free, None if item.must_leave else item.node, item.requests, sign=1)
        _take(free, assignment[chosen], item.requests, sign=-1)
    return tuple(order)


def _free(problem: Problem) -> list[list[int]]:
    free = [list(site.room) for site in problem.sites]
    for item in problem.items:
        _take(free, item.node, item.requests, sign=-1)
    return free


def _take(free: list[list[int]], site: int | None, requests: Iterable[int], *, sign: int) -> None:
    if site is not None:
        free[site] = [left + sign * amount for left, amount in zip(free[site], requests, strict=True)]


def _fits(problem: Problem, at: int, site: int | None, free: list[list[int]]) -> bool:
    if site is None:
        return False
    wanted = problem.items[at].requests
    return all(amount <= 0 or amount <= left for amount, left in zip(wanted, free[site], strict=True))


def _ranks(problem: Problem, assignment: Assignment, stepping: set[int]) -> list[int]:
    """Return each item's rank: the length of the chain of required affinities that must be placed before it."""
    ranks = [0] * len(problem.items)
    for _ in range(len(problem.attractions)):
        before = list(ranks)
        for affinity in problem.attractions:
            _follow(affinity, assignment, stepping, ranks)
        if ranks == before:
            break
    return ranks


def _follow(affinity: PodAffinity, assignment: Assignment, stepping: set[int], ranks: list[int]) -> None:
    """Order each pod with an affinity term after the first matching pod that arrives in its topology domain.

    A pod's rank is unchanged if its domain already has a matching pod.
    """
    domains = affinity.domains
    matching = set(affinity.matching)
    first: dict[int, int] = {}
    for at in affinity.matching:
        place = assignment[at]
        if place is not None and domains[place] >= 0:
            rank = ranks[at] if at in stepping else -1
            first[domains[place]] = min(first.get(domains[place], rank), rank)
    for at in affinity.carriers:
        place = assignment[at]
        if at not in stepping or at in matching or place is None or domains[place] in affinity.fixed:
            continue
        ranks[at] = max(ranks[at], first.get(domains[place], -1) + 1)


@dataclass(frozen=True, slots=True, kw_only=True)
class EntryReasons:
    """Builds the reason text of each plan entry from the pods that arrive on and leave each node."""

    built: BuiltProblem
    assignment: Assignment
    coming: Mapping[int, tuple[int, ...]]
    going: Mapping[int, tuple[int, ...]]

    @staticmethod
    def of(built: BuiltProblem, assignment: Assignment, order: StepOrder) -> EntryReasons:
        """Group a plan's steps by the nodes that pods arrive on and leave."""
        steps = (*order.placements, *order.disruptions)
        coming = grouped((site, at) for at in steps if (site := assignment[at]) is not None)
        going = grouped((site, at) for at in steps if (site := built.problem.items[at].node) is not None)
        return EntryReasons(built=built, assignment=assignment, coming=coming, going=going)

    def of_placement(self, at: int) -> str:
        """Return the reason for placing a pending pod on its target node."""
        site = self.assignment[at]
        assert site is not None, "a placed pod must have a target node"  # noqa: S101  # for the type checker
        going = self.going.get(site, ())
        node = self.built.nodes[site]
        tied = self.built.tied.get(self.built.pods[at].uid)
        fits = "fits" if tied is None or tied.deferred is None else f"can grow by {describe_growth(tied.deferred)}"
        return (
            f"{fits} on {node} after {self._names(going)} {'leaves' if len(going) == 1 else 'leave'}"
            if going
            else f"{node} has room for it"
        )

    def of_disruption(self, at: int) -> str:
        """Return the reason for moving or evicting a running pod."""
        item = self.built.problem.items[at]
        target = self.assignment[at]
        assert item.node is not None, "a disrupted pod must have a current node"  # noqa: S101  # for the type checker
        source = self.built.nodes[item.node]
        coming = self.coming.get(item.node, ())
        where = "" if target is None else f", and fits on {self.built.nodes[target]}"
        if item.key in self.built.misplaced:
            return f"leaves {source}{where}: {self.built.misplaced[item.key]}"
        if item.must_leave:
            return f"leaves {source}, which is overloaded{where}"
        if target is None:
            return f"gives way on {source} to {self._names(coming)}" if coming else f"no longer fits on {source}"
        return f"makes room on {source} for {self._names(coming)}{where}" if coming else f"leaves {source}{where}"

    def _name(self, pod: Pod) -> str:
        tied = self.built.tied.get(pod.uid)
        return str(pod) if tied is None or tied.deferred is None else f"the resize of {pod}"

    def _names(self, items: tuple[int, ...]) -> str:
        names = [self._name(self.built.pods[at]) for at in items[:_NAMED]]
        more = len(items) - len(names)
        return ", ".join(names) + (f" and {more} more" if more else "")


@dataclass(slots=True)
class _Count:
    """The planned counts for one group of interchangeable pods. `sample` is a member, preferably an arriving pod."""

    sample: Pod
    wanted: Counter[str] = field(default_factory=Counter)
    unplaced: int = 0

    def add(self, node: str | None) -> None:
        if node is None:
            self.unplaced += 1
        else:
            self.wanted[node] += 1


def count_pods(
    cluster: Cluster, assigned: Iterable[tuple[Pod, str | None]], kinds: Iterable[PodKind]
) -> tuple[tuple[Quota, ...], tuple[Headcount, ...]]:
    """Return the quotas (pods per node) and headcounts (unplaced pods) for each `PodKind`, sorted by controller.

    `assigned` has pods as they would arrive, each with its node after the plan. The counts include pods that stay where
    they are, so that the placements still outstanding equal the wanted pods minus the bound pods. Terminating pods are
    not counted.
    """
    chosen = set(kinds)
    pairs = list(assigned)
    places = {pod.uid: node for pod, node in pairs}
    items = {pod.uid: pod for pod, _ in pairs}
    live = [pod for pod, _ in PlanKinds(chosen).among(cluster.pods.values()) if not (pod.ended or pod.terminating)]
    arriving = {pod.uid: items[pod.uid] for pod in live if places.get(pod.uid, pod.node) != pod.node}
    replacements = Replacements(cluster)
    uncertain = (pod for pod in live if pod.node and pod.uid in arriving and not replacements.size_is_certain(pod))
    covering = chosen & {kind_of(arriving[pod.uid]) for pod in uncertain}
    # A smaller pending pod gets a kind of its own, or it would take the place of a larger one.
    waiting = PlanKinds(chosen, covering).among(pod for pod in live if pod.node is None)
    chosen |= {own for pod, kind in waiting if kind in covering and (own := kind_of(pod)) is not None}
    found: dict[PodKind, _Count] = {}
    for pod, kind in PlanKinds(chosen, covering).among(arriving.get(pod.uid, pod) for pod in live):
        if kind in chosen:
            count = found.setdefault(kind, _Count(pod))
            count.add(places.get(pod.uid, pod.node or pod.nominated_node))
            if pod.uid in arriving:
                count.sample = pod
    ordered = sorted(found.items(), key=lambda pair: (pair[0].controller, sorted(pair[0].requests.amounts.items())))
    quotas = tuple(quota for kind, count in ordered for quota in _quotas(kind, count))
    losing = {pod.owner for pod in arriving.values() if pod.node}
    return quotas, tuple(
        _headcount(kind, count, cluster, or_smaller=kind in covering, loses_pods=count.sample.owner in losing)
        for kind, count in ordered
    )


def _on_arrival(pod: Pod, built: BuiltProblem) -> Pod:
    """Return an item's pod, with the resource requests that its replacement will have."""
    return replace(pod, requests=built.arriving[pod.uid]) if pod.uid in built.arriving else pod


def _places(built: BuiltProblem, assignment: Assignment) -> Iterator[tuple[Pod, str | None]]:
    """Yield each pod with its node after the plan. A relief victim with no destination keeps its node."""
    for pod, item, site in zip(built.pods, built.problem.items, assignment, strict=True):
        place = effective_node(item, site)
        yield pod if place == item.node else _on_arrival(pod, built), None if place is None else built.nodes[place]


def _quotas(kind: PodKind, count: _Count) -> Iterator[Quota]:
    for node, wanted in sorted(count.wanted.items()):
        yield Quota(
            controller=kind.controller,
            node=node,
            wanted=wanted,
            requests=kind.requests + devices_in(count.sample.requests),
            host_ports=count.sample.constraints.host_ports,
            priority=count.sample.priority,
        )


def _headcount(kind: PodKind, count: _Count, cluster: Cluster, *, or_smaller: bool, loses_pods: bool) -> Headcount:
    ref = cluster.workload_of.get(count.sample.uid)
    workload = None if ref is None else cluster.workloads.get(ref)
    replicas = None if workload is None else workload.wanted
    if loses_pods and (job := job_of(count.sample, cluster)) is not None:
        replicas = job.wanted  # so that a pod which finishes meanwhile counts as scaled away
    return Headcount(
        controller=kind.controller,
        requests=kind.requests,
        unplaced=count.unplaced,
        replicas=replicas,
        or_smaller=or_smaller,
    )


def to_plan(built: BuiltProblem, solution: Solution, template: Plan) -> Plan | Refusal:
    """Convert a solution to a plan, which has no entries if there is nothing to do.

    `template` provides the other fields, such as the name, trigger and hold. If the plan is too large for one object,
    its last placements are left to a later plan; if it is still too large, it is refused.
    """
    plan = _plan(built, solution.assignment, replace(template, vector=dict(solution.vector)))
    too_large = oversize(plan, built.context.own_namespace)
    return plan if too_large is None else _cut(built, solution, template, too_large)


def _plan(built: BuiltProblem, assignment: Assignment, template: Plan) -> Plan:
    entries = noting_spread_losses([*_entries(built, assignment)], built.context)
    kinds = {reservations.kind(entry.controller, entry.requests) for entry in entries if entry.controller is not None}
    quotas, headcounts = count_pods(built.context.cluster, _places(built, assignment), kinds)
    return replace(
        template,
        entries=entries,
        quotas=quotas,
        headcounts=headcounts,
        ignored_resources=built.ignored_resources,
        preempts_up_to=built.preempts_up_to,
    )


def _cut(built: BuiltProblem, solution: Solution, template: Plan, too_large: str) -> Plan | Refusal:
    """Drop the last placements until the plan fits into one object and passes the checker.

    Placements on nodes that a disruption frees are dropped last, to avoid disrupting a pod for nothing.
    """
    order = order_steps(built.problem, solution.assignment)
    left = {built.problem.items[at].node for at in order.disruptions}
    placements = sorted(order.placements, key=lambda at: solution.assignment[at] not in left)
    room = MOST_ENTRIES - len(order.disruptions)
    while room > 0:
        shorter = _without(solution.assignment, tuple(placements[room:]))
        vector = _vector(built, shorter)
        plan = None if vector is None else _plan(built, shorter, replace(template, vector=vector))
        if plan is not None and oversize(plan, built.context.own_namespace) is None:
            return plan
        room = min(room, len(placements)) * 3 // 4
    return Refusal(PLAN_SIZE, f"the plan is too large for one object: {too_large}", Scope.CLUSTER)


def _without(assignment: Assignment, items: tuple[int, ...]) -> Assignment:
    gone = set(items)
    return tuple(None if at in gone else place for at, place in enumerate(assignment))


def _vector(built: BuiltProblem, assignment: Assignment) -> dict[str, int] | None:
    """Return an assignment's objective vector, or None if the assignment is invalid."""
    options = options_of(built.context.policy.plan)
    if check(built.problem, assignment, options):
        return None
    return solution.vector_of(built.problem, assignment, options)


def _entries(built: BuiltProblem, assignment: Assignment) -> Iterator[PlanEntry]:
    order = order_steps(built.problem, assignment)
    reasons = EntryReasons.of(built, assignment, order)
    for at in order.disruptions:
        yield _entry(built, assignment, at, reasons.of_disruption(at))
    for at in order.placements:
        if (tied := built.tied.get(built.pods[at].uid)) is not None:
            entry = _entry(built, assignment, at, reasons.of_placement(at))
            tie = tie_of(tied, built.context.policy)
            yield replace(entry, uid=tied.uid, workload=None, requests=tied.requests, tie=tie)
        elif built.pods[at].uid in built.context.cluster.pods:  # not a placeholder for kept room
            yield _entry(built, assignment, at, reasons.of_placement(at))


def _entry(built: BuiltProblem, assignment: Assignment, at: int, reason: str) -> PlanEntry:
    target = None if (site := assignment[at]) is None else built.nodes[site]
    return entry_for(_on_arrival(built.pods[at], built), target, built.context.cluster, reason)


def entry_for(pod: Pod, target: str | None, cluster: Cluster, reason: str) -> PlanEntry:
    """Return the step that places, moves or evicts a pod, given as it would arrive on `target`."""
    owner = pod.owner
    leaves = PlanAction.EVICT if target is None else PlanAction.MOVE
    return PlanEntry(
        action=PlanAction.PLACE if pod.node is None else leaves,
        namespace=pod.namespace,
        pod=pod.name,
        uid=pod.uid,
        source=pod.node,
        target=target,
        workload=cluster.workload_of.get(pod.uid),
        controller=None if owner is None else WorkloadRef(owner.kind, pod.namespace, owner.name),
        requests=pod.requests,
        host_ports=pod.constraints.host_ports,
        priority=pod.priority,
        grace_seconds=pod.grace_seconds,
        reason=reason,
    )
