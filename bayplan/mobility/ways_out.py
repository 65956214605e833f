"""Finds all changes that a held pod needs in order to move, by trying them on a copy of the pod.

A change that lifts only one of several refusals frees nothing, so it is never advised alone.
"""

import shlex
from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import filterfalse
from typing import Final

from bayplan.mobility.hold_reasons import FEW_REPLICAS, SINGLE_WORKER, WRITER, describe_hold, must_share_volume
from bayplan.mobility.local_data import seems_to_keep_data
from policies.consolidation.last_pods import release_volumes
from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.limits import PDB
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.checks.pod import JOB, VETOES
from policies.eviction.checks.stateful import is_single
from policies.eviction.checks.storage import LOCAL_STORAGE
from policies.eviction.checks.surge import find_obstacle, is_single_worker
from policies.eviction.checks.two_copies import Copies, check_copies
from policies.eviction.checks.workload import READY_FLOOR
from policies.eviction.context import EvictionContext
from policies.eviction.remedies import (
    IF_TWO_MAY_RUN,
    LIFTED_BY_OPT_IN,
    condition_to_move,
    opt_in_command,
    opted_in,
    with_surge,
)
from policies.explain.evaluation import lasting_refusals
from policies.rules.registry import typical_candidate
from policies.values.evictions import ObstacleKind, Refusal
from policies.values.pods import MOVE_FOR_LOAD, SAFE_VOLUMES, Pod
from policies.values.surges import SURGE

# The messages of these safety checks name an annotation that overrides them.
OVERRIDABLE: Final = LIFTED_BY_OPT_IN | {LOCAL_STORAGE}
_ENABLE_SURGE: Final = "set eviction.surge.enabled: true"
_OPT_IN: Final = f'annotate those that may restart with {MOVE_FOR_LOAD}: "true"'
_OR_NAMESPACE: Final = f'annotate those that may be interrupted, or their namespace, with {MOVE_FOR_LOAD}: "true"'


@dataclass(frozen=True, slots=True, kw_only=True)
class _Step:
    """One refusal, and the change that lifts it.

    `for_group` words the change for all pods that are held alike. It is None if no change lifts the refusal.
    `for_workload` words it for one workload's row. It is also None if only the owner can judge it, as for data.
    """

    refusal: Refusal
    reason: str
    for_group: str | None = None
    for_workload: str | None = None

    @property
    def rank(self) -> int:
        """A workload's row has room to explain one step, and takes that of the lowest rank."""
        if self.for_group is None:
            return 0
        return 1 if self.for_workload is None else 2


@dataclass(frozen=True, slots=True)
class WayOut:
    """The steps that let a pod move. They end early with one that has no remedy."""

    steps: tuple[_Step, ...]

    @property
    def reason(self) -> str:
        """What keeps the pod, such as `local volumes, and by running alone by design`."""
        return ", and by ".join(dict.fromkeys(step.reason for step in self.steps))

    @property
    def remedy(self) -> str | None:
        """All changes in one sentence, or None if the pod would stay all the same."""
        if self.steps[-1].for_group is None:
            return None
        return ", and ".join(dict.fromkeys(step.for_group for step in self.steps if step.for_group))


def find_way_out(pod: Pod, refusals: Sequence[Refusal], context: EvictionContext) -> WayOut:
    """Return the steps that lift all lasting refusals of a pod."""
    steps: list[_Step] = []
    changed = pod
    for refusal in filterfalse(_is_about_downtime, refusals):
        step = _lift(refusal, pod, context, checks={refusal.check for refusal in refusals})
        steps.append(step)
        if step.for_group is None:
            return WayOut(tuple(steps))
        if refusal.check in LIFTED_BY_OPT_IN:
            changed = opted_in(changed)
        elif refusal.check == LOCAL_STORAGE:
            changed = _with_released_volumes(changed)
    # The changes so far may let the pod surge, so the checks are asked again. A Job has no replicas to keep Ready.
    is_job = any(refusal.check == JOB for refusal in refusals)
    if not is_job and any(map(_is_about_downtime, refusals)):
        steps += _avoid_downtime(changed, context, is_only_cause=not steps)
    return WayOut(tuple(steps))


def or_by_namespace(way_out: WayOut, namespace: str) -> WayOut:
    """Add the namespace's annotation as an alternative, for a pod that it is known to free."""
    (step,) = way_out.steps
    command = shlex.join(("kubectl", "annotate", "namespace", namespace, f"{MOVE_FOR_LOAD}=true"))
    change = f"{step.for_workload}; or, for all workers with several replicas there, `{command}`"
    return WayOut((replace(step, for_group=_OR_NAMESPACE, for_workload=change),))


def find_dead_end(pod: Pod, context: EvictionContext) -> Refusal | None:
    """Return a refusal that nothing lifts, and that remains once the pod has given up its volumes and opted in."""
    overridden = opted_in(_with_released_volumes(pod, host_paths=True))
    steps = find_way_out(overridden, [*lasting_refusals(overridden, context)], context).steps
    return steps[-1].refusal if steps and steps[-1].for_group is None else None


def _is_about_downtime(refusal: Refusal) -> bool:
    return refusal.check in checks_with(Trait.LIFTED_BY_SURGE)


def _lift(refusal: Refusal, pod: Pod, context: EvictionContext, *, checks: Container[str] = ()) -> _Step:
    """Return the step that lifts a refusal without a surge. `checks` are all that refuse the pod."""
    reason, remedy = describe_hold(refusal, pod, context)
    unliftable = _Step(refusal=refusal, reason=reason)
    ref = context.cluster.workload_of.get(pod.uid)
    if remedy is None or ref is None:
        return unliftable
    change: str | None = remedy
    if refusal.check in LIFTED_BY_OPT_IN:
        change = _opt_in_change(pod, context, checks)
        if change is None:
            return unliftable
    elif refusal.check == LOCAL_STORAGE:
        if any(left.check == LOCAL_STORAGE for left in lasting_refusals(_with_released_volumes(pod), context)):
            return unliftable
        change = None if seems_to_keep_data(pod, context) else release_volumes(pod, ref)
    elif refusal.check in {VETOES, JOB}:  # somebody chose the annotation, and a Job would move only for a waiting pod
        change = None
    return _Step(refusal=refusal, reason=reason, for_group=remedy, for_workload=change)


def _opt_in_change(pod: Pod, context: EvictionContext, checks: Container[str] = ()) -> str | None:
    command = opt_in_command(pod, context.cluster)
    return command and f"{condition_to_move(pod, checks, context)}, run `{command}`"


def _with_released_volumes(pod: Pod, *, host_paths: bool = False) -> Pod:
    names = ",".join(volume.name for volume in pod.node_volumes if host_paths or not volume.host_path)
    return replace(pod, annotations={**pod.annotations, SAFE_VOLUMES: names}) if names else pod


def _downtime_refusals(pod: Pod, context: EvictionContext) -> list[Refusal]:
    return [*filter(_is_about_downtime, lasting_refusals(pod, context))]


def _avoid_downtime(pod: Pod, context: EvictionContext, *, is_only_cause: bool) -> list[_Step]:
    """Return the steps that let a pod surge or, failing that, let it be evicted."""
    refusals = _downtime_refusals(pod, context)
    if not refusals:
        return []
    if steps := _steps_to_surge(refusals[0], pod, context, is_only_cause=is_only_cause):
        return steps
    budget = next((refusal for refusal in refusals if refusal.check == PDB), None)
    if budget and _surges_but_for_pdb(pod, context):
        return [_step_to_evict(budget, pod, context)]
    steps = []
    for refusal in refusals:
        steps.append(_step_to_evict(refusal, pod, context))
        if steps[-1].for_group is None:
            break
    return steps


def _surges_but_for_pdb(pod: Pod, context: EvictionContext) -> bool:
    waived = Copies.NEVER_EVICTED | Copies.GATEWAY_MISSES_ALL | Copies.BUSY
    obstacle = check_copies(typical_candidate(pod, context), context, waived=waived)
    return context.policy.eviction.surge.enabled and obstacle is None


def _steps_to_surge(refusal: Refusal, pod: Pod, context: EvictionContext, *, is_only_cause: bool) -> list[_Step]:
    """Try one change after the other, until the pod can surge. Return no steps if it never can."""
    reason, described_remedy = describe_hold(refusal, pod, context)
    steps = []
    for remedy, change, changed_pod, changed_context in _changes_to_surge(pod, context):
        steps.append(_Step(refusal=refusal, reason=reason, for_group=remedy, for_workload=change))
        if _downtime_refusals(changed_pod, changed_context):
            continue
        lacks_only_probe = refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.NO_PROBE
        if is_only_cause and lacks_only_probe and refusal.check == READY_FLOOR and len(steps) == 1:
            return [replace(steps[0], for_group=described_remedy)]  # it names the alternative to a probe
        return steps
    return []


def _changes_to_surge(pod: Pod, context: EvictionContext) -> Iterator[tuple[str, str, Pod, EvictionContext]]:
    """Yield each change in both wordings, with the pod and the context once it and the earlier ones are made."""
    ref = context.cluster.workload_of.get(pod.uid)
    workload = context.cluster.workloads.get(ref) if ref else None
    if workload is None:
        return
    if not context.policy.eviction.surge.enabled:
        context = with_surge(context, enabled=True)
        yield _ENABLE_SURGE, _ENABLE_SURGE, pod, context
    needs_opt_in = workload.gateway or (pod.data_store and is_single(workload))
    if needs_opt_in and (change := _opt_in_change(pod, context)):
        pod = opted_in(pod)
        yield _OPT_IN, change, pod, context
    if must_share_volume(find_obstacle(typical_candidate(pod, context), context), pod, workload, context):
        pod = opted_in(pod, SURGE)
        yield WRITER[1], WRITER[1], pod, context
    if is_single_worker(typical_candidate(pod, context), context):
        change = f"{IF_TWO_MAY_RUN}, run `{opt_in_command(pod, context.cluster, SURGE)}`"
        pod = opted_in(pod, SURGE)
        yield SINGLE_WORKER[1], change, pod, context
    yield "add a readiness probe", "give it a readiness probe", pod, with_surge(context, without_probe=True)


def _step_to_evict(refusal: Refusal, pod: Pod, context: EvictionContext) -> _Step:
    """Only an opt-in, more replicas or a wider budget are left for a pod that cannot surge."""
    if refusal.check == EVICTS_FIRST:
        return _lift(refusal, pod, context)
    reason, remedy = describe_hold(refusal, pod, context)
    aims_at_surge = refusal.check == READY_FLOOR and reason != FEW_REPLICAS
    has_several_budgets = len(context.view.pdbs_of(pod)) > 1  # Kubernetes evicts no such pod
    if aims_at_surge or has_several_budgets:
        return _Step(refusal=refusal, reason=reason)
    return _Step(refusal=refusal, reason=reason, for_group=remedy, for_workload=remedy)
