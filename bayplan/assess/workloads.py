"""A row for each workload: its use, whether it may move, what a drain does to it, and what its owner can change."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final, NamedTuple

from bayplan.assess.drains import DrainedPod, DrainOutlook
from bayplan.assess.mobility import PodVerdicts
from bayplan.assess.objectives import ServiceRow
from bayplan.assess.requests import RequestAdvice
from bayplan.assess.usage import Usage
from bayplan.gathering.overload import Workloads
from bayplan.mobility.hold_reasons import describe_hold
from bayplan.mobility.local_data import loses_data, seems_to_keep_data
from bayplan.mobility.ways_out import OVERRIDABLE, find_dead_end
from policies.consolidation.immovable import goes_with_node
from policies.drains.preview import Outcome
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.no_probe import find_sign, waits_instead_of_probe
from policies.eviction.checks.pod import BARE
from policies.eviction.checks.stateful import is_single, written_volumes
from policies.eviction.checks.storage import kept_volumes
from policies.eviction.checks.surge import find_obstacle
from policies.eviction.checks.workers import why_no_service
from policies.eviction.checks.workload import READY_FLOOR
from policies.eviction.context import EvictionContext
from policies.eviction.remedies import LIFTED_BY_OPT_IN
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.rules.registry import typical_candidate
from policies.values.cluster import WorkloadRef
from policies.values.evictions import ObstacleKind, Refusal
from policies.values.grouping import group_by
from policies.values.pods import MOVE_FOR_LOAD, Pod, is_stateful, live_pods
from policies.values.resources import CPU, MEMORY, NOTHING
from policies.values.workload_kinds import traits_of

_STORE_NAME: Final = re.compile(r"(^|-)([a-z]*db|database|cache|queue|broker)$")
_KEEP_DATA: Final = "If its data matters, put it on a PersistentVolume: any drain loses it"
_STAYS: Final = "Nothing to do: Bayplan leaves it in place"
_WORST_FIRST: Final = [*Outcome].index


class Method(StrEnum):
    """How Bayplan would move a workload's pods."""

    SURGE = "surge"
    EVICTION = "eviction"
    NONE = "no"
    UNKNOWN = "unknown"


class Movement(NamedTuple):
    """How a workload moves, why not or why not by a surge, and the change that would let all its pods move.

    `otherwise` is what to tell the reader if no change is advised.
    """

    method: Method
    why: str = ""
    change: str = ""
    otherwise: str = "Nothing to do"


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkloadRow:
    """One workload. The outcomes of a drain are those of its worst pod, and `review` says why it may hold state.

    `requests` is the part of `change` about them, and `otherwise` stands in for an empty `change`.
    With `needs_node`, only a new node lets it surge in a drain.
    `loses` is what a surge without a readiness probe may cost it.
    With `needs_naming`, it would surge in a drain if `drains.enforce` named its namespace.
    `measurement` says whether its latency `objective` can be measured.
    """

    ref: WorkloadRef
    pods: int
    ready: int
    movable: int
    cpu: Usage
    memory: Usage
    moves: Method
    why: str
    drain: Outcome
    drain_with_bayplan: Outcome
    drain_why: str
    change: str
    otherwise: str
    review: str
    loses_data: bool
    requests: str = ""
    needs_node: bool = False
    loses: str = ""
    needs_naming: bool = False
    objective: str = ""
    measurement: str = ""

    @property
    def is_saved(self) -> bool:
        """Whether Bayplan would make a harmful drain harmless."""
        return self.drain_with_bayplan is Outcome.SURGES and not self.loses_data


class WorkloadTable:
    """Builds the rows. Only with an `occupancy` does it check that another node would accept a pod."""

    def __init__(
        self, verdicts: PodVerdicts, drains: DrainOutlook, *, occupancy: Occupancy | None, requests: RequestAdvice
    ) -> None:
        self._verdicts = verdicts
        self._context = verdicts.context
        self._drains = drains
        self._occupancy = occupancy
        self._requests = requests
        self._drained = {pod.pod: pod for pod in drains.pods}
        self._accepting: dict[object, set[str]] = {}

    def rows(
        self, workloads: Workloads, samples: Mapping[str, Mapping[WorkloadRef, Sequence[float]]]
    ) -> list[WorkloadRow]:
        """Return a row for each workload with a live pod, by namespace and name. `samples` are by resource."""
        pods_of = group_by(live_pods(self._context.cluster.pods.values()), workloads.ref_of)
        return [
            self._row(ref, pods_of[ref], {name: samples.get(name, {}).get(ref, ()) for name in (CPU, MEMORY)})
            for ref in sorted(pods_of, key=lambda ref: (ref.namespace, ref.name, ref.kind))
        ]

    def _row(self, ref: WorkloadRef, pods: Sequence[Pod], samples: Mapping[str, Sequence[float]]) -> WorkloadRow:
        ready = [pod for pod in pods if pod.uid in self._verdicts.first_refusals]
        drained = [self._drained[name] for name in map(str, pods) if name in self._drained]
        unharmed = self._outcome_unless_harmed(pods)
        worst = min(drained, key=lambda pod: _WORST_FIRST(pod.with_drains.outcome), default=None)
        movement = self._judge(pods, ready)
        review = next(_signs_of_state(pods[0], ref, self._context), "")
        loses = bool(review or worst) and loses_data(pods[0], self._context)
        usage = {name: Usage.of(pods, name, values) for name, values in samples.items()}
        requests = ". ".join(self._requests.of(pods, usage))
        helped = not loses and all(pod.needs_node or pod.with_drains.outcome is Outcome.SURGES for pod in drained)
        change = movement.change or (_KEEP_DATA if loses else self._change_for_drains(worst) if helped else "")
        if needs_naming := bool(drained) and not loses and all(pod.needs_naming for pod in drained):
            change = f"To drain it without downtime: name {ref.namespace} in `drains.enforce`"
        movable = self._verdicts.movable
        data_loss = "; a new pod starts without its data" if loses else ""
        return WorkloadRow(
            ref=ref,
            pods=len(pods),
            ready=len(ready),
            movable=sum(pod.uid in movable for pod in ready),
            cpu=usage[CPU],
            memory=usage[MEMORY],
            moves=movement.method,
            why=movement.why,
            drain=min((pod.without_drains.outcome for pod in drained), key=_WORST_FIRST, default=unharmed),
            drain_with_bayplan=worst.with_drains.outcome if worst else unharmed,
            drain_why=_explain_drain(worst) + data_loss if worst else "",
            change=". ".join(filter(None, (requests, change))),
            otherwise=movement.otherwise,
            review=review,
            loses_data=loses,
            requests=requests,
            loses=next((_describe_loss(pod, self._context) for pod in ready if pod.uid in movable), ""),
            needs_node=helped and any(pod.needs_node for pod in drained),
            needs_naming=needs_naming,
        )

    def _outcome_unless_harmed(self, pods: Sequence[Pod]) -> Outcome:
        """A workload that is down loses nothing in a drain, but that says nothing about the next one."""
        nodes = self._context.cluster.nodes
        serves = any(pod.ready and (node := nodes.get(pod.node or "")) and node.ready for pod in pods)
        return Outcome.STAYS if goes_with_node(pods[0]) else Outcome.NO_GAP if serves else Outcome.UNKNOWN

    def _judge(self, pods: Sequence[Pod], ready: Sequence[Pod]) -> Movement:
        if goes_with_node(pods[0]):
            return Movement(Method.NONE, "it belongs to its node", otherwise=_STAYS)
        if not ready:
            return Movement(Method.UNKNOWN, "no pod is Ready", otherwise="Assess again once a pod is Ready")
        held = [pod for pod in ready if pod.uid not in self._verdicts.movable]
        if len(held) == len(ready):
            return self._judge_held(held)
        movement = self._judge_movable(next(pod for pod in ready if pod.uid in self._verdicts.movable))
        if held:
            kept = self._judge_held(held)
            return kept._replace(method=movement.method, why=f"{len(held)} of {len(ready)} pods may not: {kept.why}")
        return movement

    def _judge_held(self, pods: Sequence[Pod]) -> Movement:
        """Name changes only if they free every pod. Otherwise, name a refusal that no advisable change lifts."""
        ways_out = self._verdicts.ways_out
        steps = [(step, pod) for pod in pods for step in ways_out[pod.uid].steps]
        first = steps[0][0].refusal
        if first.check == READABLE:
            return Movement(Method.UNKNOWN, first.message, otherwise="Assess again with the objects that are missing")
        step, pod = min(steps, key=lambda pair: pair[0].rank)
        is_hopeless = step.for_group is None and step.refusal.check in OVERRIDABLE
        if is_hopeless and (dead_end := find_dead_end(pod, self._context)) and dead_end.check not in OVERRIDABLE:
            why = f"kept by {step.reason}, and by {self._describe_dead_end(dead_end, pod)}"
            return Movement(Method.NONE, why, otherwise=_STAYS)
        if is_hopeless and step.refusal.check in LIFTED_BY_OPT_IN and _has_opted_out(pod, self._context):
            why = f'kept by {step.reason}; its owner has chosen {MOVE_FOR_LOAD}: "false"'
            return Movement(Method.NONE, why, otherwise=_STAYS)
        why = self._explain(step.refusal, pod)
        why += self._verdicts.describe_other_obstacles(pod, step.refusal.check)
        if any(remedy.for_group is None for remedy, _ in steps):
            return Movement(Method.NONE, why, otherwise=_STAYS)
        changes = ", and ".join(dict.fromkeys(str(remedy.for_workload or remedy.for_group) for remedy, _ in steps))
        if any(remedy.for_workload is None for remedy, _ in steps):
            return Movement(Method.NONE, why, otherwise=f"Only if its owner wants it to move: {changes}")
        return Movement(Method.NONE, why, f"To let it move: {changes}")

    def _describe_dead_end(self, refusal: Refusal, pod: Pod) -> str:
        why = self._explain(refusal, pod)
        return why if refusal.check == READY_FLOOR else f"the safety check {refusal.check}: {why}"

    def _explain(self, refusal: Refusal, pod: Pod) -> str:
        why = refusal.message
        if refusal.check == BARE and pod.owner is None:  # an operator may recreate a pod without controlling it
            return "it has no controller, so it may not be recreated"
        if refusal.check == READY_FLOOR:
            why = describe_hold(refusal, pod, self._context)[0]
            obstacle = refusal.no_surge
            workload = self._context.workload(typical_candidate(pod, self._context))
            if obstacle and obstacle.kind is ObstacleKind.NO_PROBE and find_sign(pod, workload, self._context):
                return obstacle.message
            why += f": {obstacle.message}" if obstacle and obstacle.kind is not ObstacleKind.NO_PROBE else ""
        return why.removeprefix(f"{pod}: ")

    def _judge_movable(self, pod: Pod) -> Movement:
        obstacle = find_obstacle(typical_candidate(pod, self._context), self._context)
        if obstacle is None or obstacle.kind is ObstacleKind.BUSY:
            movement = Movement(Method.SURGE)
        else:
            movement = Movement(Method.EVICTION, f"its replacement cannot start first: {obstacle.message}")
        return movement if self._is_accepted_elsewhere(pod) else movement._replace(why="no other node accepts it today")

    def _is_accepted_elsewhere(self, pod: Pod) -> bool:
        """Room and spread are left out, since they change with every move."""
        if self._occupancy is None:
            return True
        key = pod.namespace, pod.constraints, pod.claims
        if key not in self._accepting:
            unsized = replace(pod, requests=NOTHING, constraints=replace(pod.constraints, spread=()))
            rows = self._occupancy.rows
            accepts = run_predicates(unsized, self._occupancy, among=~rows.named(self._context.view.unusable)).open
            self._accepting[key] = {rows.nodes[at].name for at in accepts.nonzero()[0][:2]}  # one may be its own
        return bool(self._accepting[key] - {pod.node})

    def _change_for_drains(self, worst: DrainedPod | None) -> str:
        if worst is None:
            return ""
        steps = [] if worst.with_drains.outcome is Outcome.SURGES else ["add a node before the drain"]
        if self._drains.why_off is not None:
            enabling = "" if self._drains.enabled else ", with `drains: {enabled: true}` in the values"
            steps.append(f"list its namespace in `enforce`{enabling}")
        return f"To drain it without downtime: {', and '.join(steps)}" if steps else ""


def with_objectives(rows: Sequence[WorkloadRow], services: Sequence[ServiceRow]) -> list[WorkloadRow]:
    """Add each service's objective. A request that is advised for its latency replaces one for its node's overload."""
    by_workload = {(*service.workload.split("/")[:2], service.kind): service for service in services}

    def completed(row: WorkloadRow) -> WorkloadRow:
        if (service := by_workload.get((row.ref.namespace, row.ref.name, row.ref.kind))) is None:
            return row
        row = replace(row, objective=service.objective or "", measurement=service.measurement)
        if service.request is None:
            return row
        others = [step for step in row.change.split(". ") if step and not re.search("request `cpu: |by CPU util", step)]
        requests = ". ".join(step for step in others if step in row.requests)
        return replace(row, requests=requests, change=". ".join([service.request["message"].rstrip("."), *others]))

    return [*map(completed, rows)]


def _has_opted_out(pod: Pod, context: EvictionContext) -> bool:
    workload = context.workload(typical_candidate(pod, context))
    return any(owner and owner.annotations.get(MOVE_FOR_LOAD) == "false" for owner in (pod, workload))


def _explain_drain(pod: DrainedPod) -> str:
    """Say why a drain does harm and, if so, why Bayplan cannot help."""
    return (pod.without_drains if pod.with_drains.outcome is Outcome.SURGES else pod.with_drains).message


def _describe_loss(pod: Pod, context: EvictionContext) -> str:
    workload = context.workload(typical_candidate(pod, context))
    may_serve = context.cluster.services is None or not why_no_service(pod, context.cluster)
    if may_serve and waits_instead_of_probe(pod, workload, context):
        return "requests sent before the new pod listens (no readiness probe)"
    return ""


def _signs_of_state(pod: Pod, ref: WorkloadRef, context: EvictionContext) -> Iterator[str]:
    """Yield what suggests that a single replica holds state, the strongest first."""
    workload = context.cluster.workloads.get(ref)
    single = is_single(workload) if workload else len(context.view.pods_of.get(ref, ())) <= 1
    if not single or goes_with_node(pod) or traits_of(pod.owner).finishes:
        return
    if pod.data_store:
        yield f"it runs {pod.data_store}"
    yield from (f"it can write to {volume}" for volume in written_volumes(pod, context.cluster))
    yield from (f"it has the disk {disk.volume}" for disk in pod.disks)
    if is_stateful(pod):
        yield "it is a StatefulSet"
    if pod.local_storage and seems_to_keep_data(pod, context):
        yield f"it has local volumes: {', '.join(kept_volumes(typical_candidate(pod, context), context))}"
    if _STORE_NAME.search(ref.name):
        yield "its name suggests a data store"
