"""Finds the smallest changes that would alter the verdict on a pod's eviction.

The effect of a change is not predicted. Each change is applied to a copy of the inputs, and the rules and checks are
evaluated again.
"""

import itertools
from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial, reduce
from typing import Any, Final

from pydantic.alias_generators import to_snake

from policies.eviction.checks.failed_starts import check_failed_replacement
from policies.eviction.checks.limits import evictions_in_window, kept_places, sized_limit
from policies.eviction.checks.pod import check_vetoes
from policies.eviction.checks.storage import kept_volumes
from policies.eviction.remedies import with_namespaces_opted_in
from policies.explain.evaluation import (
    NOT_PROPOSED,
    EvictionCase,
    EvictionVerdict,
    judge_eviction,
    unproposed_candidate,
)
from policies.model.eviction import Limit
from policies.model.fields import duration_text
from policies.rules.registry import rules_for
from policies.values.formatting import format_count, format_duration
from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT, SAFE_VOLUMES, VETOES, Pod, volume_names
from policies.values.signals import Grid
from policies.values.surges import SURGE

_LONGEST_WAIT: Final = 7 * 86_400
_USABLE: Final = {"ready": True, "cordoned": False, "taints": ()}
_MOST: Final = 100  # replicas or evictions that a change may add
_CONDITIONS: Final = {
    MOVE_FOR_LOAD: " (only if its work, connections and files may be lost)",
    SURGE: " (only if two copies may run)",
    SAFE_VOLUMES: " (only if the content may be lost)",
}


@dataclass(frozen=True, slots=True)
class _Variation:
    """A hypothetical change, with the values to try for it, smallest change first.

    `text` describes the change, with `{}` in place of the value.
    """

    text: str
    apply: Callable[[EvictionCase, Any], EvictionCase]
    values: Sequence[Any] = (None,)
    show: Callable[[Any], str] = str


@dataclass(frozen=True, slots=True)
class _Step:
    """A variation with one of its values."""

    variation: _Variation
    value: object

    @property
    def text(self) -> str:
        return self.variation.text.format(self.variation.show(self.value))

    def apply(self, case: EvictionCase) -> EvictionCase:
        return self.variation.apply(case, self.value)


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionChange:
    """A set of changes applied together, with the obstacles that it removes and those that remain."""

    changes: tuple[str, ...]
    lifts: tuple[str, ...]
    leaves: tuple[str, ...]


def nearest_changes(case: EvictionCase, uid: str) -> list[EvictionChange]:
    """Return the smallest changes that would remove an obstacle to evicting a pod.

    If there is no obstacle, return the smallest changes that would create one. If no single change removes all
    obstacles, the last entry is a combination that satisfies as many safety checks as possible.
    """
    case = _with_settled_proposals(case, uid)
    before = judge_eviction(case, uid)
    found = []
    for variation in _variations(case, uid):
        for step, after in _nearest(case, uid, variation, before):
            found.append(_change((step.text,), before, after))
    found.sort(key=lambda change: len(change.leaves))
    if before.refusals and found and all({*change.leaves} - {NOT_PROPOSED} for change in found):
        steps, left = _combine(case, uid, before)
        found += [_change(tuple(step.text for step in steps), before, left)] if len(steps) > 1 else []
    return found


def _combine(case: EvictionCase, uid: str, before: EvictionVerdict) -> tuple[list[_Step], EvictionVerdict]:
    """Make each change that satisfies a safety check. Then drop those that a later one has made needless."""
    steps = []
    changed = case
    left = before
    for variation in _variations(case, uid):
        found = _nearest(changed, uid, variation, left) if left.refusals else []
        if found and _removed(left, found[-1][1]) != {NOT_PROPOSED}:
            step, left = found[-1]
            changed = step.apply(changed)
            steps.append(step)
    for step in steps[:-1]:
        others = [other for other in steps if other is not step]
        without = judge_eviction(reduce(lambda case, other: other.apply(case), others, case), uid)
        if (without.obstacles, without.proposed) == (left.obstacles, left.proposed):
            steps = others
    return steps, left


def _with_settled_proposals(case: EvictionCase, uid: str) -> EvictionCase:
    """Fix the proposals of the rules without signals, which would otherwise scan the cluster for each change tried."""
    names = [rule.name for rule in rules_for(case.context.policy) if not rule.needs_signals]
    own = [
        proposal for proposal in case.proposals if any(candidate.pod.uid == uid for candidate in proposal.candidates)
    ]
    return replace(case, settled={name: tuple(proposal for proposal in own if proposal.rule == name) for name in names})


def _change(texts: tuple[str, ...], before: EvictionVerdict, after: EvictionVerdict) -> EvictionChange:
    lifts = tuple(sorted(_removed(before, after)))
    return EvictionChange(changes=texts, lifts=lifts, leaves=tuple(sorted(after.obstacles)))


def _removed(before: EvictionVerdict, after: EvictionVerdict) -> frozenset[str]:
    """Return the obstacles that a change has removed, without those that are merely no longer checked."""
    if before.proposed and not after.proposed:  # some checks apply only to a pod that a rule proposes
        return frozenset()
    gone = before.obstacles - after.obstacles
    if not after.proposed:  # it may only have become unknown
        gone -= {NOT_PROPOSED}
    if before.passes_checks and after.refusals:  # any other refusal can hide that of a later check
        gone -= {refusal.check for refusal in before.refusals}
    return gone


def _nearest(
    case: EvictionCase, uid: str, variation: _Variation, before: EvictionVerdict
) -> list[tuple[_Step, EvictionVerdict]]:
    """Use bisection to find the smallest value of a variation that removes or creates each obstacle."""

    def ask(value: object) -> EvictionVerdict:
        return judge_eviction(variation.apply(case, value), uid)

    def altered(value: object) -> frozenset[str]:
        after = ask(value)
        return _removed(before, after) if before.obstacles else after.obstacles

    def differs(name: str, value: object) -> bool:
        return name in altered(value)

    values = variation.values
    names = altered(values[-1]) if values else frozenset()
    firsts = {bisect_left(values, True, hi=len(values) - 1, key=partial(differs, name)) for name in names}
    found = []
    for at in sorted(firsts):
        changed = variation.apply(case, values[at])
        policy = changed.context.policy
        if not any((*policy.buoyancy.conflicts(), *policy.eviction.conflicts())):  # else the policy would be rejected
            found.append((_Step(variation, values[at]), ask(values[at])))
    return found


def _variations(case: EvictionCase, uid: str) -> Iterator[_Variation]:
    """Yield the changes to try, least intrusive first: waiting, then changes to objects, load and the policy."""
    pod = case.context.cluster.pods[uid]
    yield _Variation("{} pass", _wait, range(1, _LONGEST_WAIT), format_duration)
    if case.context.controls.pause is not None:
        yield _Variation("`bayplan resume` is run", _resume)
    yield from _of_objects(case, pod)
    yield from _of_signals(case, pod)
    yield from _of_policy(case, pod)


def _in_cluster(case: EvictionCase, **changes: Any) -> EvictionCase:  # noqa: ANN401  # fields of Cluster
    return replace(case, context=replace(case.context, cluster=replace(case.context.cluster, **changes)))


def _edit(case: EvictionCase, store: str, key: object, **changes: Any) -> EvictionCase:  # noqa: ANN401  # its fields
    """Return the case with one pod, node or workload changed, if it is known."""
    known = getattr(case.context.cluster, store)
    return _in_cluster(case, **{store: {**known, key: replace(known[key], **changes)}}) if key in known else case


def _wait(case: EvictionCase, seconds: int) -> EvictionCase:
    return _in_cluster(case, now=case.context.now + seconds)


def _resume(case: EvictionCase, _value: None) -> EvictionCase:
    return replace(case, context=replace(case.context, controls=replace(case.context.controls, pause=None)))


def _of_objects(case: EvictionCase, pod: Pod) -> Iterator[_Variation]:
    ref = case.context.cluster.workload_of.get(pod.uid)
    scheduler = case.context.policy.scope.scheduler_names[0]
    yield _without_vetoes(case, pod)
    yield from _of_annotations(case, pod)
    edits: tuple[tuple[str, str, object, dict[str, Any]], ...] = (
        (f"the pod has schedulerName {scheduler}", "pods", pod.uid, {"scheduler_name": scheduler}),
        ("its images have fixed versions", "pods", pod.uid, {"floating_tag": ""}),
        ("it has a readiness probe", "templates", pod.owner and pod.owner.uid, {"probed": True}),
        (f"the rollout of {ref} ends", "workloads", ref, {"rollout": None}),
        (f"{pod.node} is Ready, uncordoned and untainted", "nodes", pod.node, _USABLE),
    )
    for text, *edit in edits:
        yield _Variation(text, lambda case, edit: _edit(case, edit[0], edit[1], **edit[2]), (edit,))
    if ref is not None:
        replicas = partial(format_count, noun="more Ready replica")
        yield _Variation(f"{ref} has {{}}", partial(_scale_up, pod), range(1, _MOST), replicas)
    if check_failed_replacement(unproposed_candidate(case, pod.uid), case.context):
        yield _Variation(f"a new pod of {ref} is Ready", partial(_start_new_pod, pod))
    for pdb in case.context.view.pdbs_of(pod):
        for allowed in (0, 1):
            text = f"PDB {pdb} allows {format_count(allowed, 'disruption')}"
            yield _Variation(text, partial(_allow, str(pdb)), (allowed,))


def _of_annotations(case: EvictionCase, pod: Pod) -> Iterator[_Variation]:
    """No path is added to the policy in place of the volumes' annotation, since that would apply to all pods."""
    values = dict.fromkeys((NO_EVICT, MOVE_FOR_LOAD, SURGE), "true")
    if kept := kept_volumes(unproposed_candidate(case, pod.uid), case.context):
        values[SAFE_VOLUMES] = ",".join((*volume_names(pod.annotations.get(SAFE_VOLUMES, "")), *kept))
    for key, value in values.items():
        text = f'the pod is annotated {key}: "{{}}"{_CONDITIONS.get(key, "")}'
        yield _Variation(text, partial(_annotate, pod.uid, key), (value,))
    text = f'namespace {{}} is annotated {MOVE_FOR_LOAD}: "true" (only if its pods may be interrupted)'
    yield _Variation(text, _annotate_namespace, (pod.namespace,))


def _annotate(uid: str, key: str, case: EvictionCase, value: str) -> EvictionCase:
    return _edit(case, "pods", uid, annotations={**case.context.cluster.pods[uid].annotations, key: value})


def _annotate_namespace(case: EvictionCase, name: str) -> EvictionCase:
    return replace(case, context=with_namespaces_opted_in(case.context, [name]))


def _without_vetoes(case: EvictionCase, pod: Pod) -> _Variation:
    """Return the variation that removes all annotations that veto the eviction."""
    ref = case.context.cluster.workload_of.get(pod.uid)
    places = (("the pod", "pods", pod.uid), (str(ref), "workloads", ref), (f"node {pod.node}", "nodes", pod.node))
    present = [
        (name, where, store, key)
        for where, store, key in places
        if (holder := getattr(case.context.cluster, store).get(key)) is not None
        for name in VETOES
        if name in holder.annotations
    ]

    def without(case: EvictionCase, annotations: Sequence[tuple[str, str, str, object]]) -> EvictionCase:
        for name, _, store, key in annotations:
            had = getattr(case.context.cluster, store)[key].annotations
            kept = {annotation: had[annotation] for annotation in had if annotation != name}
            case = _edit(case, store, key, annotations=kept)
        return case

    alone = ((veto, without(case, [other for other in present if other != veto])) for veto in present)
    vetoes = [veto for veto, left in alone if check_vetoes(unproposed_candidate(left, pod.uid), left.context)]
    return _Variation(" and ".join(f"{name} is removed from {where}" for name, where, *_ in vetoes), without, (vetoes,))


def _scale_up(pod: Pod, case: EvictionCase, count: int) -> EvictionCase:
    cluster = case.context.cluster
    uids = [f"{pod.uid}+{number}" for number in range(count)]
    # The new pods are unbound: their nodes are unknown, and they must not take room from the pod's destination.
    added = {uid: replace(pod, uid=uid, name=uid, node=None, ready=True) for uid in uids}
    owned = dict.fromkeys(uids, cluster.workload_of[pod.uid])
    return _in_cluster(case, pods={**cluster.pods, **added}, workload_of={**cluster.workload_of, **owned})


def _start_new_pod(pod: Pod, case: EvictionCase, _value: None) -> EvictionCase:
    now = case.context.now
    new = replace(pod, created_at=now, ready_since=now - case.context.policy.eviction.ready_for)
    return _scale_up(new, case, 1)


def _allow(name: str, case: EvictionCase, count: int) -> EvictionCase:
    pdbs = (replace(pdb, disruptions_allowed=count) if str(pdb) == name else pdb for pdb in case.context.cluster.pdbs)
    return _in_cluster(case, pdbs=tuple(pdbs))


def _of_signals(case: EvictionCase, pod: Pod) -> Iterator[_Variation]:
    if case.history is None:
        return
    ref = case.context.cluster.workload_of.get(pod.uid)
    for percents in (range(1, 400), range(-1, -100, -1)):
        for name in case.history.resources:
            scale = partial(_scale_node, name, pod.node or "")
            yield _Variation(f"{name} on {pod.node} stays {{}}", scale, percents, _percent)
        for slo in case.context.policy.slos:
            row = f"{ref.namespace}/{ref.name}" if ref and slo.per == "workload" else str(pod)
            yield _Variation(f"{slo.name} of {row} stays {{}}", partial(_scale_slo, slo.name, row), percents, _percent)
        for name in case.history.slo_ranges:
            if str(pod) in case.history.slos[name].row:
                yield _Variation(f"{name} of {pod} stays {{}}", partial(_scale_slo, name, str(pod)), percents, _percent)


def _percent(change: int) -> str:
    return f"{abs(change)}% {'higher' if change > 0 else 'lower'}"


def _scaled(grid: Grid, row: str, percent: int) -> Grid:
    values = grid.values.copy()
    if row in grid.row:
        values[grid.row[row]] *= 1 + percent / 100
    return replace(grid, values=values)


def _scale_node(resource: str, node: str, case: EvictionCase, percent: int) -> EvictionCase:
    assert case.history is not None  # noqa: S101  # narrows the type
    readings = case.history.resources[resource]
    resources = {**case.history.resources, resource: replace(readings, node=_scaled(readings.node, node, percent))}
    return replace(case, history=replace(case.history, resources=resources))


def _scale_slo(slo: str, row: str, case: EvictionCase, percent: int) -> EvictionCase:
    if case.history is None or slo not in case.history.slos:
        return case
    slos = {**case.history.slos, slo: _scaled(case.history.slos[slo], row, percent)}
    return replace(case, history=replace(case.history, slos=slos))


def _of_policy(case: EvictionCase, pod: Pod) -> Iterator[_Variation]:
    eviction = case.context.policy.eviction
    buoyancy = case.context.policy.buoyancy
    floor = eviction.min_ready_replicas
    shares = [number / 100 for number in range(101)]
    yield _setting("eviction.minReadyReplicas", range(floor - 1, -1, -1))
    yield _setting("eviction.minReadyReplicas", range(floor + 1, floor + _MOST))
    yield _setting("eviction.misplacedFor", range(int(eviction.misplaced_wait), -1, -1), duration_text)
    yield _setting("eviction.minPodAge", range(int(eviction.min_pod_age), -1, -1), duration_text)
    yield _setting("eviction.maxRecords", (max(eviction.max_records, len(case.context.records) + 1),))
    yield _setting("eviction.maxUnusableNodes", shares, "{:.0%}".format)
    yield _setting("eviction.maxFailedWorkloads", range(eviction.max_failed_workloads, _MOST))
    yield _setting("eviction.maxBreachedShare", shares, "{:.0%}".format)
    yield _setting(
        "eviction.minRelief", [share for share in reversed(shares) if share < eviction.min_relief], "{:.0%}".format
    )
    if eviction.only_if_node_below != "off":
        yield _setting("eviction.onlyIfNodeBelow", shares)
    yield _setting("buoyancy.descheduleAfter", range(int(buoyancy.deschedule_after), -1, -1), duration_text)
    for sign in (1, -1):
        yield _setting("buoyancy.descheduleBelow", [round(buoyancy.deschedule_below + sign * by, 3) for by in shares])
    switches = {"paused": not eviction.paused, "evictPodsWithClaims": True}
    switches |= {f"discardEmptyDirs.{which}": True for which in ("injected", "memory")}
    switches |= {"surge.enabled": True, "surge.withoutProbe": True}
    for name, value in (switches | {"fallBack": "next", "netGain": "off"}).items():
        yield _setting(f"eviction.{name}", (value,), lambda value: str(value).lower())
    for path in ("eviction.protectedNamespaces", "scope.namespaces.exclude"):
        listed: Any = reduce(getattr, map(to_snake, path.split(".")), case.context.policy)
        others = tuple(name for name in listed if name != pod.namespace)
        yield _Variation(f"{pod.namespace} is removed from {path}", partial(_set, path), (others,))
    if included := case.context.policy.scope.namespaces.include:
        path = "scope.namespaces.include"
        yield _Variation(f"{pod.namespace} is added to {path}", partial(_set, path), ((*included, pod.namespace),))
    yield _higher_limits(case, pod)


def _higher_limits(case: EvictionCase, pod: Pod) -> _Variation:
    context = case.context
    limits = case.context.policy.eviction.limits
    proposed = (
        candidate for proposal in case.proposals for candidate in proposal.candidates if candidate.pod.uid == pod.uid
    )
    candidate = next(proposed, None) or unproposed_candidate(case, pod.uid)

    def raise_limit(limit: Limit) -> Limit:
        used = len(evictions_in_window(candidate, limit, context))
        now = sized_limit(limit, candidate, context).max
        enough = next(most for most in itertools.count(now) if most - kept_places(most, candidate, context) > used)
        return limit if enough == now else _updated(limit, "max", enough)

    raised = tuple(map(raise_limit, limits))
    texts = (
        f"{limit.max} per {limit.scope} in {duration_text(limit.window)}" for limit in raised if limit not in limits
    )
    return _Variation(f"eviction.limits allows {' and '.join(texts)}", partial(_set, "eviction.limits"), (raised,))


def _setting(path: str, values: Sequence[Any], show: Callable[[Any], str] = str) -> _Variation:
    return _Variation(f"{path} is {{}}", partial(_set, path), values, show)


def _set(path: str, case: EvictionCase, value: object) -> EvictionCase:
    return replace(case, context=replace(case.context, policy=_updated(case.context.policy, path, value)))


def _updated(section: Any, path: str, value: object) -> Any:  # noqa: ANN401  # any section of the policy
    """Return a copy of a policy section with the field at a dotted YAML path replaced."""
    key, _, rest = path.partition(".")
    name = to_snake(key)
    return section.model_copy(update={name: _updated(getattr(section, name), rest, value) if rest else value})
