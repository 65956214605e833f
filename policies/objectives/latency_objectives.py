"""Finds the workloads that have an objective in one line, from the policy and from their annotations."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from policies.model.objectives import LatencyObjective, parse_objective
from policies.model.policy import Policy
from policies.scope import kind_of, live_workload, workload_of
from policies.values.cluster import Cluster, WorkloadRef, has_latency_annotation
from policies.values.grouping import group_by
from policies.values.index import ClusterIndex, bound_node
from policies.values.indexer import index_by, summarise
from policies.values.pods import LATENCY, Pod
from policies.values.stray_objectives import STRAY_OBJECTIVE, explain_stray_objective, stray_objective_of
from policies.values.tolerances import with_kind
from policies.values.workload_kinds import first_in_line, keeps_running


@dataclass(frozen=True, slots=True)
class WorkloadObjective:
    """A workload's bound pods by `namespace/name`, and its objective, which is None if it cannot be parsed.

    `problem` says why it has no effect. `kind` is empty if the policy names a workload that does not exist.
    """

    pods: Mapping[str, Pod]
    latency: LatencyObjective | None
    problem: str = ""
    kind: str = field(default="", compare=False)


_NO_KIND: Final = ""
_FEW: Final = 5  # one workload in so many; the pods of more take longer to look up than all summaries
type WorkloadObjectives = Mapping[str, WorkloadObjective]


class _Claim(NamedTuple):
    """A line that applies to a workload. It is `granted` if it comes from the policy."""

    line: str
    pods: Mapping[str, Pod]
    granted: bool = False
    problem: str = ""


class _Members(NamedTuple):
    """A workload's bound pods by name, and the pod whose annotation counts."""

    pods: Mapping[str, Pod]
    newest: Pod


def find_objectives(cluster: Cluster, policy: Policy) -> dict[str, WorkloadObjective]:
    """Return the objectives by `namespace/name`. The policy's line comes first, then the workload's, then its pods'.

    Workloads of different kinds may share a name. Each objective then has only the pods of its own workload.
    """
    if not (policy.objectives.latency or has_latency_annotation(cluster)):
        return {}
    found = {}
    for name, claims in _find_claims(cluster, policy.objectives.latency).items():
        granted = [kind for kind, claim in claims.items() if claim.granted]
        first = first_in_line(granted or claims)
        found[name] = _parsed(name, first, claims.pop(first), policy)
        for kind, claim in claims.items():
            problem = claim.problem or f"the {first} {name} has an objective too; rename one of the two"
            found[with_kind(name, kind)] = _parsed(name, kind, claim._replace(problem=problem), policy)
    _add_stray_objectives(found, cluster)
    return found


def find_unreadable_objectives(cluster: Cluster, policy: Policy) -> dict[str, WorkloadObjective]:
    """Return the objectives that cannot be parsed, or that are under a wrong key. No policy could use them."""
    return {name: found for name, found in sorted(find_objectives(cluster, policy).items()) if found.latency is None}


def _add_stray_objectives(workload_objectives: dict[str, WorkloadObjective], cluster: Cluster) -> None:
    """Add the workloads whose only objective is under a mistyped key or in a label, so that their owners are told."""
    strays = [*_find_stray_objectives(cluster)]
    if not strays:
        return
    has_objective = {pod for found in workload_objectives.values() for pod in found.pods}
    for name, stray in strays:
        is_known = name in workload_objectives and workload_objectives[name].kind == stray.kind
        if not is_known and has_objective.isdisjoint(stray.pods):
            workload_objectives[with_kind(name, stray.kind) if name in workload_objectives else name] = stray
            has_objective.update(stray.pods)


def _find_stray_objectives(cluster: Cluster) -> Iterator[tuple[str, WorkloadObjective]]:
    """Yield the stray objectives by `namespace/name`: first those on workloads, then those on pods."""
    view = ClusterIndex(cluster, ())
    for ref, workload in cluster.workloads.items():
        if stray := workload.annotations.get(STRAY_OBJECTIVE):
            yield _name_of(ref), _stray_objective(stray, view.pods_in(ref), ref.kind)
    for name, pods in index_by(cluster.pods, _workload_if_stray).items():
        newest = max(pods.values(), key=lambda pod: (pod.created_at, pod.name))
        yield name, _stray_objective(stray_objective_of(newest) or "", pods.values(), kind_of(newest))


def _stray_objective(stray: str, pods: Iterable[Pod], kind: str) -> WorkloadObjective:
    bound = {str(pod): pod for pod in pods if bound_node(pod)}
    return WorkloadObjective(bound, None, explain_stray_objective(stray), kind)


def _workload_if_stray(pod: Pod) -> str | None:
    return live_workload(pod) if stray_objective_of(pod) else None


def _find_claims(cluster: Cluster, of_policy: Mapping[str, str]) -> dict[str, dict[str, _Claim]]:
    """Return the line of each workload that has one, by `namespace/name` and kind."""
    annotated = {
        ref: workload.annotations[LATENCY]
        for ref, workload in cluster.workloads.items()
        if LATENCY in workload.annotations
    }
    named = {*map(_name_of, annotated), *of_policy}
    running = summarise(cluster.pods, live_workload, _members_by_kind, only=_may_have_line(cluster, named))
    meant = _kinds_meant_by(of_policy, running, cluster)

    claims: defaultdict[str, dict[str, _Claim]] = defaultdict(dict)
    with_pods = set[tuple[str, str]]()
    for name, by_kind in running.items():
        for kind, (pods, newest) in by_kind.items():
            ref = cluster.workload_of.get(newest.uid)
            names = _names_of(name, kind, ref)
            line = annotated.get(ref, newest.annotations.get(LATENCY)) if ref else newest.annotations.get(LATENCY)
            if claim := _claim_of(names, line, pods, of_policy, meant):
                claims[name][kind] = claim
                with_pods.update(names)

    # A workload without pods is kept, so that what was learned about it outlasts a restart.
    idle: dict[tuple[str, str], str | None] = {(name, kind): None for name in meant for kind in meant[name]}
    idle |= {(_name_of(ref), ref.kind): line for ref, line in annotated.items()}
    for (name, kind), line in idle.items():
        if (name, kind) not in with_pods and (claim := _claim_of([(name, kind)], line, {}, of_policy, meant)):
            claims[name][kind] = claim
    return claims


def _claim_of(
    names: Iterable[tuple[str, str]],
    annotation: str | None,
    pods: Mapping[str, Pod],
    of_policy: Mapping[str, str],
    meant: Mapping[str, Collection[str]],
) -> _Claim | None:
    """Return the line for a workload that goes by these pairs of name and kind, or None if it has none."""
    for name, kind in names:
        kinds = meant.get(name, ())
        if kind not in kinds:
            continue
        problem = ""
        if len(kinds) > 1:
            either = " or the ".join(sorted(kinds))
            problem = f"{name} in objectives.latency could mean the {either}; annotate one with {LATENCY} instead"
        return _Claim(of_policy[name], pods, granted=True, problem=problem)
    return None if annotation is None else _Claim(annotation, pods)


def _kinds_meant_by(
    of_policy: Mapping[str, str], running: Mapping[str, Mapping[str, _Members]], cluster: Cluster
) -> dict[str, Collection[str]]:
    """Return the kinds that each line of the policy may mean. It means a Job only if no service has that name."""
    if not of_policy:
        return {}
    workloads = [(_name_of(ref), ref.kind) for ref in cluster.workloads]
    for name, by_kind in running.items():
        for kind, members in by_kind.items():
            workloads += _names_of(name, kind, cluster.workload_of.get(members.newest.uid))
    existing: dict[str, set[str]] = {name: set() for name in of_policy}
    for name, kind in workloads:
        if name in existing:
            existing[name].add(kind)
    return {name: [*filter(keeps_running, kinds)] or kinds or [_NO_KIND] for name, kinds in existing.items()}


def _names_of(name: str, kind: str, ref: WorkloadRef | None) -> list[tuple[str, str]]:
    """Return the pairs of name and kind for some pods. Those of a CronJob go by their Job's name and by its own."""
    if ref is None:
        return [(name, kind)]
    top = _name_of(ref)
    return [(top, ref.kind)] if top == name else [(name, kind), (top, ref.kind)]


def _name_of(ref: WorkloadRef) -> str:
    return f"{ref.namespace}/{ref.name}"


def _may_have_line(cluster: Cluster, named: Collection[str]) -> Collection[str]:
    """Return the `named` workloads under the names that their pods give them, and those with an annotated pod."""
    if len(named) * _FEW > len(every := index_by(cluster.pods, live_workload)):
        return every
    refs = ClusterIndex(cluster, ()).refs_by_name if named else {}
    uids = (uid for name in {workload.partition("/")[2] for workload in named} for uid in refs.get(name, ()))
    pods = {(pod.namespace, id(pod.owner), id(pod.labels)): pod for pod in map(cluster.pods.get, uids) if pod}
    return {*named, *map(workload_of, pods.values()), *index_by(cluster.pods, _workload_if_annotated)}


def _workload_if_annotated(pod: Pod) -> str | None:
    return workload_of(pod) if LATENCY in pod.annotations else None


def _members_by_kind(pods: Collection[Pod]) -> dict[str, _Members]:
    return {kind: _Members(*_replicas(members)) for kind, members in group_by(pods, kind_of).items()}


def replicas_by_workload(cluster: Cluster) -> Mapping[str, tuple[Mapping[str, Pod], Pod]]:
    """Return each workload's bound pods by name, and one that stands for them."""
    return summarise(cluster.pods, live_workload, _replicas)


def _parsed(workload: str, kind: str, claim: _Claim, policy: Policy) -> WorkloadObjective:
    try:
        objective = parse_objective(claim.line)
    except ValueError as error:
        return WorkloadObjective(claim.pods, None, f"invalid annotation {LATENCY}: {error}", kind)
    namespace = workload.partition("/")[0]
    problem = claim.problem
    if not policy.scope.namespaces.cover(namespace):
        problem = f"the namespace {namespace} is outside the policy's scope"
    elif not (claim.granted or policy.objectives.allows(namespace)):
        problem = f"the policy's objectives.namespaces does not list {namespace}"
    return WorkloadObjective(claim.pods, objective, problem, kind)


def _replicas(pods: Collection[Pod]) -> tuple[dict[str, Pod], Pod]:
    """Return the bound pods by name, and the one whose annotation counts: during a rollout, the newest."""
    return {str(pod): pod for pod in pods if bound_node(pod)}, max(
        pods, key=lambda pod: (LATENCY in pod.annotations, pod.created_at, pod.name)
    )
