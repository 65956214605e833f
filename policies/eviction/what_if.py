"""Finds everything that prevents a pod's eviction, and the smallest changes that would alter the verdict.

The effect of a change is not predicted. Each change is applied to a copy of the inputs, and the rules and rails are
evaluated again.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial, reduce
from itertools import chain
from typing import Any, Final

from pydantic.alias_generators import to_snake

from policies.eviction.bystanders import check_relief
from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.eviction.rails.failed_starts import FAILED_REPLACEMENT, check_failed_replacement
from policies.eviction.rails.history import COOL_DOWN, IN_FLIGHT, STARTING
from policies.eviction.rails.limits import evictions_in_window, sized_limit
from policies.eviction.rails.order import rails_for
from policies.eviction.rails.pod import VETO_KEYS, check_vetoes
from policies.eviction.rails.workload import READY_FLOOR, ROLLOUT
from policies.eviction.rules.analysis import (
    SignalAnalysis,
    analyse_signals,
    is_evictable_kind,
    pods_to_size,
    with_memory,
    with_pod_use,
)
from policies.eviction.rules.registry import RuleInput, rules_for, typical_candidate
from policies.eviction.surge import explain_no_surge, why_no_surge
from policies.model.fields import duration_text
from policies.model.scratch import MountMatch
from policies.scoring.assumed_load import full_capacity
from policies.scoring.resource_scores import Anchors
from policies.values.evictions import Candidate, Proposal, Refusal, Victim
from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT, Pod
from policies.values.resources import MEMORY
from policies.values.signals import Grid, NodeStanding, SignalHistory, Traces

NOT_PROPOSED: Final = "not-proposed"
_SIBLING_RAILS: Final = (READY_FLOOR, STARTING, FAILED_REPLACEMENT)
_WORKLOAD_RAILS: Final = (*_SIBLING_RAILS, ROLLOUT, IN_FLIGHT, COOL_DOWN)
_LONGEST_WAIT: Final = 7 * 86_400
_USABLE: Final = {"ready": True, "cordoned": False, "taints": ()}
_MOST: Final = 100  # replicas or evictions that a change may add


@dataclass(frozen=True, kw_only=True, eq=False)
class EvictionCase:
    """The inputs for evaluating the eviction of one pod.

    `history` and `pod_use` cover only the nodes in `measured`. `standings` (node scores) and `use` (usage by resource
    and pod UID) are given only if the whole cluster was read, as the destination search needs every pod.
    `siblings_unknown` holds the UIDs of pods whose siblings were not read. `settled` holds, by rule, proposals that
    are reused instead of running the rule again.
    """

    context: EvictionContext
    history: SignalHistory | None = None
    pod_use: Mapping[str, Grid] = field(default_factory=dict)
    measured: tuple[str, ...] = ()
    standings: Mapping[str, NodeStanding] | None = None
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    siblings_unknown: frozenset[str] = frozenset()
    past_memory: Traces | None = None
    settled: Mapping[str, tuple[Proposal, ...]] = field(default_factory=dict)

    @cached_property
    def analysis(self) -> SignalAnalysis | None:
        """The signal analysis of the measured nodes; None without history."""
        if self.history is None:
            return None
        cluster = self.context.cluster
        cluster = replace(cluster, nodes={name: cluster.nodes[name] for name in self.measured})
        # Coverage is a property of all nodes, which a few of them do not show.
        policy = _updated(self.context.policy, "signals.minCoverage", 0.0)
        seen = analyse_signals(cluster, self.history, records=self.context.records, policy=policy)
        if MEMORY in self.pod_use and (wanted := pods_to_size(seen)) is not None:
            seen = with_memory(seen, wanted, self.pod_use[MEMORY], self.past_memory)
        return with_pod_use(seen, self.pod_use)

    @cached_property
    def proposals(self) -> tuple[Proposal, ...]:
        """The proposals of all rules."""
        given = RuleInput(self.context.cluster, self.context.policy, self.analysis, self.context)
        rules = rules_for(given.policy)
        found = (self.settled[rule.name] if rule.name in self.settled else rule.proposals(given) for rule in rules)
        return tuple(chain.from_iterable(found))


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionVerdict:
    """The result of evaluating one pod against every rule and rail.

    `wanted` has one entry for each proposal that names the pod: the `Candidate` and its rank in that proposal.
    `proposed` is None if no rule proposes the pod but some rules could not be evaluated. `declined` holds the proposals
    in which a rule found a problem with the pod's node or workload, but refused to evict anything.
    """

    proposed: bool | None
    wanted: tuple[tuple[Candidate, int], ...]
    declined: tuple[Proposal, ...]
    refusals: tuple[Refusal, ...]
    destination: str | None
    no_surge: str | None = None  # why its replacement would not start first

    @property
    def obstacles(self) -> frozenset[str]:
        """The names of all known obstacles to evicting the pod."""
        return frozenset([one.rail for one in self.refusals] + ([NOT_PROPOSED] if self.proposed is False else []))


def judge_eviction(case: EvictionCase, uid: str) -> EvictionVerdict:
    """Evaluate every rule and rail for a bound pod, as if it were the first candidate of a cycle."""
    ranked = [(one, rank) for proposal in case.proposals for rank, one in enumerate(proposal.candidates, 1)]
    context = replace(case.context, proposed=frozenset(one.pod.uid for one, _ in ranked))
    wanted = tuple(pair for pair in ranked if pair[0].pod.uid == uid)
    candidate = replace(wanted[0][0], pod=context.cluster.pods[uid]) if wanted else _candidate(case, uid)
    ref, destination = context.ref(candidate), None
    refusals = tuple(_refusals(case, context, candidate))
    overload = next((one.overload for one in case.proposals if candidate in one.candidates), None)
    if not refusals and case.standings is not None:
        alone = Proposal(rule="", trouble="", candidates=(candidate,), overload=overload)
        (outcome,) = choose([alone], context, case.standings, ())
        refusals = tuple(refusal for _, refusal in outcome.refused)
        destination = None if outcome.victim is None else outcome.victim.destination
    elif not refusals and overload is not None:
        check = partial(_by_rails, case, context)
        answer = check_relief(
            Victim(candidate=candidate, destination=None), overload, context, check=check, forecast=None
        )
        refusals = (answer,) if isinstance(answer, Refusal) else ()
    near = (one for one in case.proposals if one.node == candidate.node or (ref is not None and one.workload == ref))
    measured = case.analysis is not None and case.analysis.contention.headroom_of(candidate.node) is not None
    return EvictionVerdict(
        proposed=bool(wanted) if wanted or measured or context.policy.signals.source == "none" else None,
        wanted=wanted,
        declined=() if wanted else tuple(one for one in near if one.refusal is not None),
        refusals=refusals,
        destination=destination,
        no_surge=_why_no_surge(candidate, context),
    )


def _refusals(case: EvictionCase, context: EvictionContext, candidate: Candidate) -> Iterator[Refusal]:
    """Yield the refusals of all rails, skipping rails whose input data was not read."""
    unknown = candidate.pod.uid in case.siblings_unknown
    skipped = _WORKLOAD_RAILS if context.ref(candidate) is None else _SIBLING_RAILS if unknown else ()
    enabled, why = context.policy.eviction.surge.enabled, _why_no_surge(candidate, context)
    candidate = replace(candidate, surge=why is None)
    refusals = filter(
        None, (rail.check(candidate, context) for rail in rails_for(candidate) if rail.name not in skipped)
    )
    return (explain_no_surge(refusal, why) if enabled and why else refusal for refusal in refusals)


def _why_no_surge(candidate: Candidate, context: EvictionContext) -> str | None:
    return why_no_surge(candidate, context) or context.surge_obstacle(candidate.pod)


def _by_rails(case: EvictionCase, context: EvictionContext, candidate: Candidate) -> Victim | Refusal:
    """Check another pod on the same node against the rails, without searching for a destination.

    If the pod's workload was not read, only veto annotations are checked.
    """
    unread = is_evictable_kind(candidate.pod) and context.workload(candidate) is None
    refusal = check_vetoes(candidate, context) if unread else next(_refusals(case, context, candidate), None)
    return refusal or Victim(candidate=candidate, destination=None)


def _candidate(case: EvictionCase, uid: str) -> Candidate:
    """Build a candidate for a pod that no rule proposes, with scores from its recorded usage."""
    cluster, scores = case.context.cluster, {}
    pod = cluster.pods[uid]
    for name, signal in case.context.policy.signals.resources.items():
        if uid in case.use.get(name, {}) and pod.node is not None and pod.node in cluster.nodes:
            full = full_capacity(cluster.nodes[pod.node], name, Anchors(signal.zero, signal.full))
            if full > 0:
                scores[name] = case.use[name][uid] / full
    return replace(typical_candidate(pod, case.context), scores=scores)


@dataclass(frozen=True, slots=True)
class _Variation:
    """A hypothetical change, with the values to try for it, smallest change first.

    `text` describes the change, with `{}` in place of the value.
    """

    text: str
    apply: Callable[[EvictionCase, Any], EvictionCase]
    values: Sequence[Any] = (None,)
    show: Callable[[Any], str] = str


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionChange:
    """A set of changes applied together, with the obstacles that it removes and those that remain."""

    changes: tuple[str, ...]
    lifts: tuple[str, ...]
    leaves: tuple[str, ...]


def nearest_changes(case: EvictionCase, uid: str) -> list[EvictionChange]:
    """Return the smallest changes that would remove an obstacle to evicting a pod.

    If there is no obstacle, return the smallest changes that would create one. If no single change removes all
    obstacles, the last entry is a combination that removes as many as possible.
    """
    case = _with_settled_proposals(case, uid)
    before = judge_eviction(case, uid).obstacles
    found = []
    for variation in _variations(case, uid):
        for text, _, after in _nearest(case, uid, variation, before):
            found.append(_change((text,), before, after))
    found.sort(key=lambda one: len(one.leaves))
    if before and found and found[0].leaves:
        texts, left = list[str](), before
        for variation in tuple(_variations(case, uid)):
            if left and (steps := _nearest(case, uid, variation, left)):
                text, case, left = steps[-1]
                texts.append(text)
        found += [_change(tuple(texts), before, left)] if len(texts) > 1 else []
    return found


def _with_settled_proposals(case: EvictionCase, uid: str) -> EvictionCase:
    """Fix the proposals of the rules without signals, which would otherwise scan the cluster for each change tried."""
    names = [rule.name for rule in rules_for(case.context.policy) if not rule.needs_signals]
    own = [one for one in case.proposals if any(each.pod.uid == uid for each in one.candidates)]
    return replace(case, settled={name: tuple(one for one in own if one.rule == name) for name in names})


def _change(texts: tuple[str, ...], before: frozenset[str], after: frozenset[str]) -> EvictionChange:
    return EvictionChange(changes=texts, lifts=tuple(sorted(before - after)), leaves=tuple(sorted(after)))


def _nearest(
    case: EvictionCase, uid: str, variation: _Variation, before: frozenset[str]
) -> list[tuple[str, EvictionCase, frozenset[str]]]:
    """Use bisection to find the smallest value of a variation that removes or creates each obstacle."""

    def ask(value: object) -> frozenset[str]:
        return judge_eviction(variation.apply(case, value), uid).obstacles

    def differs(name: str, value: object) -> bool:
        return name in ask(value) ^ before

    values = variation.values
    farthest = ask(values[-1]) if values else before
    names = before - farthest if before else farthest
    firsts = {bisect_left(values, True, hi=len(values) - 1, key=partial(differs, name)) for name in names}
    found = []
    for at in sorted(firsts):
        changed = variation.apply(case, values[at])
        policy = changed.context.policy
        if not any((*policy.buoyancy.conflicts(), *policy.eviction.conflicts())):  # else the policy would be rejected
            found.append((variation.text.format(variation.show(values[at])), changed, ask(values[at])))
    return found


def _variations(case: EvictionCase, uid: str) -> Iterator[_Variation]:
    """Yield the changes to try, least intrusive first: waiting, then changes to objects, load and the policy."""
    pod = case.context.cluster.pods[uid]
    yield _Variation("{} pass", _wait, range(1, _LONGEST_WAIT), duration_text)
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
    ref, scheduler = case.context.cluster.workload_of.get(pod.uid), case.context.policy.scope.scheduler_names[0]
    yield _without_vetoes(case, pod)
    veto, opted_in = ({**pod.annotations, key: "true"} for key in (NO_EVICT, MOVE_FOR_LOAD))
    edits: tuple[tuple[str, str, object, dict[str, Any]], ...] = (
        (f'the pod is annotated {NO_EVICT}: "true"', "pods", pod.uid, {"annotations": veto}),
        (f'the pod is annotated {MOVE_FOR_LOAD}: "true"', "pods", pod.uid, {"annotations": opted_in}),
        (f"the pod has schedulerName {scheduler}", "pods", pod.uid, {"scheduler_name": scheduler}),
        (f"the rollout of {ref} ends", "workloads", ref, {"rollout": None}),
        (f"{pod.node} is Ready, uncordoned and untainted", "nodes", pod.node, _USABLE),
    )
    for text, *edit in edits:
        yield _Variation(text, lambda case, edit: _edit(case, edit[0], edit[1], **edit[2]), (edit,))
    if ref is not None:
        yield _Variation(f"{ref} has {{}} more Ready replica(s)", partial(_scale_up, pod), range(1, _MOST))
    if check_failed_replacement(_candidate(case, pod.uid), case.context):
        yield _Variation(f"a new pod of {ref} is Ready", partial(_start_new_pod, pod))
    for pdb in case.context.view.pdbs_of(pod):
        for allowed in (0, 1):
            yield _Variation(f"PDB {pdb} allows {{}} disruption(s)", partial(_allow, str(pdb)), (allowed,))


def _without_vetoes(case: EvictionCase, pod: Pod) -> _Variation:
    """Return the variation that removes all annotations that veto the eviction."""
    ref = case.context.cluster.workload_of.get(pod.uid)
    places = (("the pod", "pods", pod.uid), (str(ref), "workloads", ref), (f"node {pod.node}", "nodes", pod.node))
    present = [
        (name, where, store, key)
        for where, store, key in places
        if (holder := getattr(case.context.cluster, store).get(key)) is not None
        for name in VETO_KEYS
        if name in holder.annotations
    ]

    def without(case: EvictionCase, annotations: Sequence[tuple[str, str, str, object]]) -> EvictionCase:
        for name, _, store, key in annotations:
            had = getattr(case.context.cluster, store)[key].annotations
            case = _edit(case, store, key, annotations={one: had[one] for one in had if one != name})
        return case

    alone = ((one, without(case, [other for other in present if other != one])) for one in present)
    vetoes = [one for one, left in alone if check_vetoes(_candidate(left, pod.uid), left.context)]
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
    pdbs = (replace(one, disruptions_allowed=count) if str(one) == name else one for one in case.context.cluster.pdbs)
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
    eviction, buoyancy = case.context.policy.eviction, case.context.policy.buoyancy
    floor, shares = eviction.min_ready_replicas, [number / 100 for number in range(101)]
    yield _setting("eviction.minReadyReplicas", range(floor - 1, -1, -1))
    yield _setting("eviction.minReadyReplicas", range(floor + 1, floor + _MOST))
    yield _setting("eviction.minPodAge", range(int(eviction.min_pod_age), -1, -1), duration_text)
    yield _setting("eviction.maxRecords", (max(eviction.max_records, len(case.context.records) + 1),))
    yield _setting("eviction.maxUnusableNodes", shares, "{:.0%}".format)
    yield _setting("eviction.maxFailedWorkloads", range(eviction.max_failed_workloads, _MOST))
    yield _setting("eviction.maxBreachedShare", shares, "{:.0%}".format)
    yield _setting(
        "eviction.minRelief", [one for one in reversed(shares) if one < eviction.min_relief], "{:.0%}".format
    )
    if eviction.only_if_node_below != "off":
        yield _setting("eviction.onlyIfNodeBelow", shares)
    yield _setting("buoyancy.descheduleAfter", range(int(buoyancy.deschedule_after), -1, -1), duration_text)
    for sign in (1, -1):
        yield _setting("buoyancy.descheduleBelow", [round(buoyancy.deschedule_below + sign * by, 3) for by in shares])
    yield _more_scratch_space(case, pod)
    switches = {"paused": not eviction.paused, "evictPodsWithClaims": True, "discardEmptyDirs.all": True}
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


def _more_scratch_space(case: EvictionCase, pod: Pod) -> _Variation:
    discarded, ref = case.context.policy.eviction.discard_empty_dirs, case.context.cluster.workload_of.get(pod.uid)
    unmatched = (discarded.unmatched(one, owner_kind=ref.kind if ref else "") for one in pod.node_volumes)
    paths = tuple(sorted({path for some in unmatched for path in some if path}))
    values = ((*discarded.matching, MountMatch.model_construct(paths=paths)),) if paths else ()
    setting = "eviction.discardEmptyDirs.matching"
    listed = ", ".join(paths).replace("{", "{{").replace("}", "}}")
    return _Variation(f"{setting} lists {listed}", partial(_set, setting), values)


def _higher_limits(case: EvictionCase, pod: Pod) -> _Variation:
    limits, candidate = case.context.policy.eviction.limits, _candidate(case, pod.uid)
    needed = [(one, len(evictions_in_window(candidate, one, case.context)) + 1) for one in limits]
    raised = tuple(
        one if count <= sized_limit(one, candidate, case.context).max else _updated(one, "max", count)
        for one, count in needed
    )
    texts = (f"{one.max} per {one.scope} in {duration_text(one.window)}" for one in raised if one not in limits)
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
