"""Violations of `DoNotSchedule` topology spread constraints, and the moves that would cause one.

A constraint's excess is the number of pods by which its domains exceed the emptiest domain plus `maxSkew`. A move that
mends spread lowers one excess and raises none, so such moves come to an end.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

import numpy as np

from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Codes, Counts, Mask, Occupancy
from policies.feasibility.pod_filters import eligible_nodes
from policies.feasibility.preferences import spread_term
from policies.feasibility.violations.base import (
    Check,
    Violation,
    broken_groups,
    by_disruption,
    domain_of,
    is_movable,
    remains,
)
from policies.values.formatting import format_count
from policies.values.pods import Pod, PodTerm, SpreadConstraint
from policies.values.resources import Label, LabelSelector


class _Domains:
    """The domains that a constraint counts, numbered from 0. `codes` is -1 for the nodes that it does not count."""

    def __init__(self, pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy) -> None:
        # A closed node is about to go. As an empty domain it would cause a violation that no move can mend.
        eligible = eligible_nodes(pod, constraint, occupancy) & ~occupancy.rows.named(occupancy.view.closed)
        values, numbers = np.unique(occupancy.rows.codes(constraint.topology_key)[eligible], return_inverse=True)
        self.size = len(values)
        self.codes: Codes = np.full(len(eligible), -1, np.intp)
        self.codes[eligible] = numbers
        pairs = zip(occupancy.rows.row, self.codes.tolist(), strict=True)
        self.of_node: Mapping[str | None, int] = {node: code for node, code in pairs if code >= 0}


def _domains(pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy) -> _Domains:
    own = pod.constraints
    keys = constraint.topology_key, *(other.topology_key for other in own.spread)
    affinity = (own.node_selector, own.node_terms) if constraint.honour_affinity else None
    key = _Domains, keys, affinity, own.tolerations if constraint.honour_taints else None
    return occupancy.rows.memo(key, lambda: _Domains(pod, constraint, occupancy))


class _Skew:
    """The pods that one spread constraint of a pod counts in each domain, once the moves under way have ended."""

    def __init__(self, pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy) -> None:
        self.constraint = constraint
        self.domains = _domains(pod, constraint, occupancy)
        of_node = self.domains.of_node
        matching = occupancy.crowd.matching(spread_term(constraint, pod.namespace))
        counted = (other for other in matching if other.node in of_node and remains(other, occupancy))
        self.domain_of = {other.uid: of_node[other.node] for other in counted}
        self.counts = Counter(self.domain_of.values())
        self.enough_domains = self.domains.size >= constraint.min_domains
        filled = self.enough_domains and len(self.counts) == self.domains.size
        self.least = min(self.counts.values(), default=0) if filled else 0

    def is_exceeded(self) -> bool:
        return max(self.counts.values(), default=0) - self.least > self.constraint.max_skew

    def above_least(self, pod: Pod) -> int:
        """Return how many more pods a pod's domain has than the emptiest one; 0 if the pod is not counted."""
        return self.counts[self.domain_of[pod.uid]] - self.least if pod.uid in self.domain_of else 0

    def donors(self, pods: Sequence[Pod]) -> tuple[list[Pod], int]:
        """Return those of the pods that a shortest sequence of moves can begin with, and the sequence's length.

        The sequence moves pods from the fullest domain that has one of `pods` to the emptiest domain.
        """
        counts = self.as_array()
        supply = np.zeros(self.domains.size, np.int64)
        np.add.at(supply, [self.domain_of[pod.uid] for pod in pods if pod.uid in self.domain_of], 1)
        moves = 0
        level = np.inf
        while supply.any():
            fullest = np.argmax(np.where(supply > 0, counts, -1))
            if counts[fullest] - self._least(counts) <= self.constraint.max_skew:
                break
            moves += 1
            level = counts[fullest]
            supply[fullest] -= 1
            counts[fullest] -= 1
            if self.enough_domains:  # otherwise the pod may need a domain that does not exist yet
                counts[np.argmin(counts)] += 1
        # A domain that only qualifies once the emptiest has grown is within maxSkew now.
        level = max(level, self.least + self.constraint.max_skew + 1)
        return [pod for pod in pods if self.above_least(pod) + self.least >= level and self.above_least(pod)], moves

    def raising_nodes(self, pod: Pod, *, counts_replacement: bool) -> Mask:
        """Return the nodes on which a pod's replacement would raise the excess."""
        counts = self.as_array()
        before = self._excess(counts)
        if pod.uid in self.domain_of:
            counts[self.domain_of[pod.uid]] -= 1
        raises = np.full(self.domains.size + 1, self._excess(counts) > before)  # the last is for nodes in no domain
        if counts_replacement:
            for count in np.unique(counts):
                alike = np.flatnonzero(counts == count)
                after = counts.copy()
                after[alike[0]] += 1
                raises[alike] = self._excess(after) > before
        raising: Mask = raises[self.domains.codes]
        return raising

    def describe(self, pod: Pod, occupancy: Occupancy) -> str:
        constraint = self.constraint
        count = self.above_least(pod) + self.least
        key = constraint.topology_key
        against = (
            f"the emptiest domain has {self.least}"
            if self.enough_domains
            else f"there are only {self.domains.size} of minDomains {constraint.min_domains}"
        )
        where = f"{key}={domain_of(pod, key, occupancy)} has {format_count(count, 'matching pod')}"
        return f"{pod} exceeds maxSkew {constraint.max_skew} of its topology spread: {where}, and {against}"

    def as_array(self) -> Counts:
        counts = np.zeros(self.domains.size, np.int64)
        counts[list(self.counts)] = list(self.counts.values())
        return counts

    def _least(self, counts: Counts) -> int:
        return int(counts.min()) if self.enough_domains and counts.size else 0

    def _excess(self, counts: Counts) -> int:
        return int(np.maximum(counts - self._least(counts) - self.constraint.max_skew, 0).sum())


class SpreadCheck(Check):
    """Finds pods in a domain that exceeds their `maxSkew`, or on a node that lacks their topology key.

    Only pods that have the constraint are moved. kube-scheduler could put any other counted pod straight back.
    """

    def find(self, occupancy: Occupancy) -> Iterator[Violation]:
        """Yield a violation for each set of pods with the same constraints that is not spread as they require."""
        broken = occupancy.rows.in_order(broken_groups(occupancy, _terms_of, _violation))
        yield from filter(None, (_violation(group, occupancy) for group in broken))

    def applies(self, pod: Pod, occupancy: Occupancy) -> bool:
        """Return whether a pod's domain still exceeds `maxSkew`, or its node lacks a topology key."""
        skews = (_Skew(pod, constraint, occupancy) for constraint in pod.constraints.spread)
        exceeds = any(skew.above_least(pod) > skew.constraint.max_skew for skew in skews)
        return exceeds or _missing_key(pod, occupancy) is not None


def _terms_of(pod: Pod) -> list[PodTerm]:
    return [spread_term(constraint, pod.namespace) for constraint in pod.constraints.spread]


def _violation(group: Sequence[Pod], occupancy: Occupancy) -> Violation | None:
    """Return the violation of pods with equal constraints. It names the pods that mend the most constraints at once."""
    skews = [_Skew(group[0], constraint, occupancy) for constraint in group[0].constraints.spread]
    exceeded = [skew for skew in skews if skew.is_exceeded()]
    outside = [pod for pod in group if pod.node not in skews[0].domains.of_node and _missing_key(pod, occupancy)]
    if not exceeded and not outside:
        return None
    reasons = {pod.uid: why for pod in outside if is_movable(pod, occupancy) and (why := _missing_key(pod, occupancy))}
    movable = [pod for pod in group if is_movable(pod, occupancy)]
    mended = Counter(reasons.keys())
    moves = len(reasons)
    for skew in exceeded:
        donors, needed = skew.donors(movable)
        mended.update(pod.uid for pod in donors)
        reasons = {pod.uid: skew.describe(pod, occupancy) for pod in donors} | reasons
        moves = max(moves, needed)
    if not mended:
        return None
    most = max(mended.values())
    pods = [pod for pod in movable if mended[pod.uid] == most]
    crowding = Counter(pod.node for pod in group)
    pods.sort(
        key=lambda pod: (
            pod.priority,
            -sum(skew.above_least(pod) for skew in skews),
            -crowding[pod.node],
            by_disruption(pod),
        )
    )
    reasons = {pod.uid: reasons[pod.uid] for pod in pods}
    return Violation(constraint="topology spread", pods=tuple(pods), reasons=reasons, moves=moves)


def _missing_key(pod: Pod, occupancy: Occupancy) -> str | None:
    for constraint in pod.constraints.spread:
        if domain_of(pod, constraint.topology_key, occupancy) is None:
            return f"{pod.node} lacks the label {constraint.topology_key}, which the topology spread of {pod} requires"
    return None


def nodes_that_break_spread(pod: Pod, replacement: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Yield the nodes on which a replacement would raise the excess of a spread constraint, its own or another pod's.

    kube-scheduler's filter does not prevent this: it ignores other pods' constraints and the domain that the pod left.
    """
    labels = dict.fromkeys((None, *pod.labels.items(), *replacement.labels.items()))
    constraints = (found for label in labels for found in _needing(label, pod.namespace, occupancy))
    for owner, constraint, selector in constraints:
        counts_replacement = selector.matches(replacement.labels)
        if counts_replacement or selector.matches(pod.labels):
            rows = _Skew(owner, constraint, occupancy).raising_nodes(pod, counts_replacement=counts_replacement)
            own = owner.constraints == pod.constraints
            yield RejectedNodes("topology spread" if own else f"topology spread of {owner}", rows)


def spread_counts(pod: Pod, occupancy: Occupancy) -> Counts:
    """Return for each node how many pods the pod's spread constraints count in its domains, added up."""
    total = np.zeros(len(occupancy.rows.nodes), np.int64)
    for constraint in pod.constraints.spread:
        skew = _Skew(pod, constraint, occupancy)
        total += np.append(skew.as_array(), 0)[skew.domains.codes]
    return total


def _needing(
    label: Label | None, namespace: str, occupancy: Occupancy
) -> list[tuple[Pod, SpreadConstraint, LabelSelector]]:
    """Return each distinct constraint whose selector needs a label, or none, with a pod that has it."""
    return occupancy.view.memo(
        (_needing, label, namespace),
        lambda: [
            (owner, constraint, selector)
            for owner, *_ in occupancy.rows.in_order(occupancy.view.may_count(namespace, label))
            for constraint in owner.constraints.spread
            if (selector := constraint.counting) is not None and label in (selector.needed() or (None,))
        ],
    )
