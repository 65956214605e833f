"""The rules for placement that is allowed but could be better: one for each kind of soft constraint.

A pod is proposed only if a node with room would suit it better. Most workloads are dismissed by looking at their own
pods, without any work for each node of the cluster.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Final

import numpy as np

from policies.feasibility import preferences
from policies.feasibility.occupancy import Counts, Mask, Occupancy, term_matches_pod
from policies.feasibility.preferences import Aim
from policies.feasibility.violations.base import domain_of, remains
from policies.model.policy import move_cost
from policies.model.rules.base import RuleSettings
from policies.model.rules.soft import (
    DuplicatesRule,
    PreferNoScheduleRule,
    PreferredNodeAffinityRule,
    PreferredPodAffinityRule,
    SoftTopologySpreadRule,
)
from policies.rules.balance.destinations import gain_in, may_propose, optional_candidate
from policies.rules.base import Rule, RuleInput
from policies.values.evictions import Proposal
from policies.values.formatting import format_count
from policies.values.grouping import group_by
from policies.values.pods import Pod, PodTerm, SpreadConstraint
from policies.values.taints import is_selected

# Only one pod of a workload moves at a time. The cap keeps the cost linear if none of a large workload can move.
_MOST_CANDIDATES: Final = 20

# A pod, how badly it is placed (the worst goes first), and the reason in words.
type _Finding = tuple[Pod, float, str]
type _Finder = Callable[[RuleInput], Iterable[_Finding]]


def _propose(aim: Aim, find: _Finder, given: RuleInput) -> Iterator[Proposal]:
    """Yield one proposal for each workload with badly placed pods."""

    def order(finding: _Finding) -> tuple[object, ...]:
        pod, badness, _ = finding
        return -badness, move_cost(pod, given.policy), pod.priority, -pod.created_at, pod.name

    found: dict[object, dict[str, _Finding]] = {}
    for finding in sorted((finding for finding in find(given) if may_propose(finding[0], given)), key=order):
        pod = finding[0]
        found.setdefault(given.cluster.workload_of.get(pod.uid, pod.owner), {}).setdefault(pod.uid, finding)
    for findings in found.values():
        worst = [*findings.values()][:_MOST_CANDIDATES]
        candidates = tuple(optional_candidate(pod, reason, given) for pod, _, reason in worst)
        yield Proposal(rule="", trouble=aim.name, workload=candidates[0].workload, candidates=candidates)


def _open_nodes(pod: Pod, occupancy: Occupancy) -> Mask:
    return preferences.allowed_nodes(pod, occupancy) & preferences.with_room(pod, occupancy)


def _lowest(values: Counts, among: Mask) -> float:
    return float(values[among].min()) if among.any() else np.inf


def _by_template(pods: Iterable[Pod]) -> list[tuple[Pod, ...]]:
    groups = group_by(pods, lambda pod: (pod.namespace, pod.owner and pod.owner.name, id(pod.constraints)))
    return [*groups.values()]


def _preferring(occupancy: Occupancy) -> Sequence[Sequence[Pod]]:
    """Return the pods that have soft constraints, grouped by template."""
    pods = (pod for pod in preferences.bound_pods(occupancy) if pod.constraints.preferences is not None)
    return occupancy.view.memo(_preferring, lambda: _by_template(pods))


def _on_tainted_nodes(given: RuleInput) -> Iterator[_Finding]:
    settings = given.settings
    occupancy = given.occupancy
    assert isinstance(settings, PreferNoScheduleRule)  # noqa: S101  # narrows the type
    for taint, rows in occupancy.rows.tainted.items():
        selected = is_selected(taint, included=settings.included_taints, excluded=settings.excluded_taints)
        if taint.effect != preferences.PREFER_NO_SCHEDULE or not selected:
            continue
        nodes = (occupancy.rows.nodes[row].name for row in np.flatnonzero(rows))
        for pods in _by_template(pod for node in nodes for pod in occupancy.on(node)):
            if not preferences.avoids(pods[0].constraints, taint):
                continue
            counts = preferences.avoided_taints(pods[0], occupancy)
            fewest = _lowest(counts, _open_nodes(pods[0], occupancy))
            for pod in pods:
                if (more := counts[occupancy.row_of(pod)] - fewest) > 0:
                    yield pod, more, f"{pod} does not tolerate the taint {taint.key}:{taint.effect} of {pod.node}"


def _off_preferred_nodes(given: RuleInput) -> Iterator[_Finding]:
    occupancy = given.occupancy
    known = dict[object, tuple[Counts, int]]()
    for pods in _preferring(occupancy):
        terms = preferences.preferences_of(pods[0]).nodes
        if not terms:
            continue
        if terms not in known:
            weights = preferences.node_affinity_weights(pods[0], occupancy)
            known[terms] = weights, int(weights.max())
        weights, highest = known[terms]
        below = [(pod, weight) for pod in pods if (weight := weights[occupancy.row_of(pod)]) < highest]
        best = -_lowest(-weights, _open_nodes(pods[0], occupancy)) if below else 0
        for pod, weight in below:
            if weight < best:
                reason = f"{pod.node} meets a weight of {weight} of the preferred node affinity of {pod}"
                yield pod, best - weight, f"{reason}; another node meets {best:.0f}"


class _Matches:
    """The pods that a term matches and that stay where they are, counted by topology domain."""

    def __init__(self, term: PodTerm, occupancy: Occupancy) -> None:
        key = term.topology_key
        domains = occupancy.view.memo(("domains", key), partial(_domains, key, occupancy))
        self.pods = [pod for pod in occupancy.crowd.matching(term) if remains(pod, occupancy)]
        self.counts = Counter(domains[pod.node or ""] for pod in self.pods)
        self.counts.pop(None, None)
        existing = occupancy.view.memo(("domain count", key), lambda: len({*domains.values()} - {None}))
        self.least = min(self.counts.values(), default=0) if len(self.counts) == existing else 0
        self.most = max(self.counts.values(), default=0)

    @staticmethod
    def of(term: PodTerm, occupancy: Occupancy) -> _Matches:
        return occupancy.view.memo((_Matches, term), lambda: _Matches(term, occupancy))


def _domains(key: str, occupancy: Occupancy) -> Mapping[str, str | None]:
    return {node.name: node.labels.get(key) for node in occupancy.rows.nodes}


def _against_pod_affinity(given: RuleInput) -> Iterator[_Finding]:
    for pods in _preferring(given.occupancy):
        for weight, term in preferences.preferences_of(pods[0]).pods:
            find = _without_partner if weight > 0 else _beside_avoided
            yield from find(pods, term, abs(weight), given.occupancy)


def _beside_avoided(pods: Sequence[Pod], term: PodTerm, weight: int, occupancy: Occupancy) -> Iterator[_Finding]:
    matches = _Matches.of(term, occupancy)
    key = term.topology_key
    itself = term_matches_pod(term, pods[0], occupancy.cluster, unknown=False)
    if matches.most - itself <= matches.least:
        return
    near = [(pod, matches.counts[domain_of(pod, key, occupancy)] - itself) for pod in pods]
    if all(count <= matches.least for _, count in near):
        return
    fewest = _lowest(preferences.count_by_domain(matches.pods, key, occupancy), _open_nodes(pods[0], occupancy))
    for pod, count in near:
        if count > fewest:
            where = f"{key}={domain_of(pod, key, occupancy)}"
            reason = f"{pod} shares {where} with {format_count(count, 'pod')} that it prefers to avoid"
            yield pod, weight * (count - fewest), reason


def _without_partner(pods: Sequence[Pod], term: PodTerm, weight: int, occupancy: Occupancy) -> Iterator[_Finding]:
    """Find the pods that have no partner at all. kube-scheduler also counts further ones, but they merit no move."""
    matches = _Matches.of(term, occupancy)
    key = term.topology_key
    itself = term_matches_pod(term, pods[0], occupancy.cluster, unknown=False)
    alone = [pod for pod in pods if matches.counts[domain_of(pod, key, occupancy)] <= itself]
    if not alone or not matches.pods:
        return
    codes = occupancy.rows.codes(key)
    near = (preferences.count_by_domain(matches.pods, key, occupancy) > 0) & _open_nodes(pods[0], occupancy)
    domains = set(codes[near].tolist())
    for pod in alone:
        if len(domains) > (codes[occupancy.row_of(pod)] in domains):
            yield pod, weight, f"none of the pods that {pod} prefers to be near shares its {key}"


def _beyond_soft_skew(given: RuleInput) -> Iterator[_Finding]:
    for pods in _preferring(given.occupancy):
        for constraint in preferences.preferences_of(pods[0]).spread:
            yield from _in_full_domains(pods, constraint, given.occupancy)


def _in_full_domains(pods: Sequence[Pod], constraint: SpreadConstraint, occupancy: Occupancy) -> Iterator[_Finding]:
    first = pods[0]
    key = constraint.topology_key
    term = preferences.spread_term(constraint, first.namespace)
    matches = _Matches.of(term, occupancy)
    if matches.most - matches.least <= constraint.max_skew:
        return
    eligible = preferences.spread_nodes(first, constraint, occupancy, together=preferences.preferences_of(first).spread)
    counts = preferences.count_by_domain(matches.pods, key, occupancy, on=eligible)
    least = _lowest(counts, eligible)
    emptiest_open = _lowest(counts, eligible & _open_nodes(first, occupancy))
    for pod in pods:
        count = counts[occupancy.row_of(pod)]
        helps = count - 1 > emptiest_open and term_matches_pod(term, pod, occupancy.cluster, unknown=False)
        if helps and count - least > constraint.max_skew:
            reason = f"{pod} is in {key}={domain_of(pod, key, occupancy)}, whose skew is {count - least:.0f}"
            yield pod, count - least, f"{reason}; its soft spread constraint has maxSkew {constraint.max_skew}"


def _duplicates(given: RuleInput) -> Iterator[_Finding]:
    occupancy = given.occupancy
    for siblings in preferences.pods_by_controller(occupancy).values():
        if len({pod.node for pod in siblings}) == len(siblings):
            continue
        pods = [pod for pod in siblings if remains(pod, occupancy)]
        on_node = Counter(pod.node for pod in pods)
        share = preferences.even_share(siblings[0], len(pods), occupancy)
        if max(on_node.values(), default=0) <= share:
            continue
        counts = np.bincount([occupancy.row_of(pod) for pod in pods], minlength=len(occupancy.rows.nodes))
        fewest = _lowest(counts, _open_nodes(pods[0], occupancy))
        for pod in pods:
            if (count := on_node[pod.node]) > max(share, fewest + 1):
                reason = f"{pod.node} runs {count} of the {len(pods)} pods of the controller of {pod}"
                yield pod, count, f"{reason}; an even share is {share}"


_FINDERS: Final[Mapping[type[RuleSettings], tuple[Aim, _Finder]]] = {
    PreferNoScheduleRule: (preferences.TAINTS, _on_tainted_nodes),
    PreferredNodeAffinityRule: (preferences.NODE_AFFINITY, _off_preferred_nodes),
    PreferredPodAffinityRule: (preferences.POD_AFFINITY, _against_pod_affinity),
    SoftTopologySpreadRule: (preferences.SPREAD, _beyond_soft_skew),
    DuplicatesRule: (preferences.DUPLICATES, _duplicates),
}
TYPES: Final = tuple(_FINDERS)  # the most important first


def build(settings: RuleSettings) -> Rule:
    aim, find = _FINDERS[type(settings)]
    return Rule(propose=partial(_propose, aim, find), needs_signals=False, gain=gain_in(aim))
