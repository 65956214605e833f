"""Finds moves that take their destination over its limit by load that could have been known.

A pod's *known* use is the least that it had in the samples before a move began and in the first one with the
replacement. So load that came too late to be measured, or that has ended or left since, is never held against a move.

CPU pressure and surges for drains are not judged. A repair may fill a node, and nothing checks that no other was left.
"""

from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Final, NamedTuple

from controlplane.findings import Finding, Violation
from controlplane.soak.moves import RELIEF, AuditedMove, clock

_ROUNDING: Final = 1e-6


class UseSample(NamedTuple):
    """Each running pod's node at one moment, and its true use by resource. Pods are keyed by `namespace/name`."""

    at: float
    nodes: Mapping[str, str]
    use: Mapping[str, Mapping[str, float]]


@dataclass(frozen=True, slots=True, kw_only=True)
class HeadroomRules:
    """A destination must keep the share `keep` of `full`, the use by resource at which a node needs relief.

    Single moves of the rules in `repairs` may take that headroom. Load can be known once it has lasted for
    `known_after` seconds.
    """

    full: Mapping[str, float]
    keep: float
    known_after: float
    repairs: frozenset[str]


def overloading(moves: Sequence[AuditedMove], samples: Sequence[UseSample], rules: HeadroomRules) -> Iterator[Finding]:
    """Yield a finding for each move and resource over the limit. Moves and samples must be in the order of time."""
    measured = _Measurements(samples, rules)
    for at, move in enumerate(moves):
        if (landing := measured.landing(move)) is None:
            continue
        for resource in rules.full:
            own = measured.carried(move, resource, landing)
            others = measured.neighbours(move, moves[:at], resource, landing)
            total, limit = own + sum(others.values()), measured.limit(move, resource)
            if own > 0 and total > limit + _ROUNDING:
                listed = ", ".join(f"{pod} {share:.1%}" for pod, share in sorted(others.items()) if share)
                text = (
                    f"{move}: expected a known {resource} load of at most {limit:.1%} there, got {total:.1%} at "
                    f"{clock(landing.at)}; the pod has {own:.1%}, beside {listed or 'nothing'}; {_describe(move)}"
                )
                yield Finding(text, Violation.OVERLOADED)


@dataclass(frozen=True, slots=True)
class _Measurements:
    """Reads loads from the samples, as shares of a full node."""

    samples: Sequence[UseSample]
    rules: HeadroomRules

    def landing(self, move: AuditedMove) -> UseSample | None:
        """Return the first sample in which the replacement runs on another node."""
        later = self.samples[self._index(move.began) :] if move.target != move.source else ()
        return next((one for one in later if one.nodes.get(move.replacement) == move.target), None)

    def carried(self, move: AuditedMove, resource: str, landing: UseSample) -> float:
        """Return the known load that a move has brought to its destination."""
        before = self._least(f"{move.workload[1]}/{move.pod}", move.source, resource, self._before(move))
        return min(before, self._least(move.replacement, move.target, resource, [landing]))

    def neighbours(
        self, move: AuditedMove, earlier: Sequence[AuditedMove], resource: str, landing: UseSample
    ) -> dict[str, float]:
        """Return the known load of the destination's other pods, without those that were about to leave.

        What an earlier move has just sent there was known from the pod that it replaces.
        """
        before = self._before(move)
        sent = {one.replacement: one for one in earlier if one.target == move.target}
        leaving = {move.replacement, *move.departing, *_planned_off_target(move)}
        found = {}
        for pod in (pod for pod, node in landing.nodes.items() if node == move.target and pod not in leaving):
            present = [one for one in before if one.nodes.get(pod) == move.target]
            if len(present) == len(before) > 0:
                found[pod] = self._least(pod, move.target, resource, [*before, landing])
            elif pod in sent:
                name = f"{pod} (sent by {sent[pod].rule} at {clock(sent[pod].began)})"
                found[name] = min(self.carried(sent[pod], resource, one) for one in (*present, landing))
        return found

    def limit(self, move: AuditedMove, resource: str) -> float:
        """Return the most that the destination may have. In an exchange, it need only get no busier."""
        if move.plan is None and move.rule in self.rules.repairs:
            return max(1.0, *(self._peak(move.source, one, move) for one in self.rules.full))
        spec = move.plan["spec"] if move.plan else {}
        sources = {entry.get("source") for entry in spec["entries"]} if spec.get("trigger") == RELIEF else set()
        return max(1.0 - self.rules.keep, self._peak(move.target, resource, move) if move.target in sources else 0.0)

    def _index(self, at: float) -> int:
        return bisect_right(self.samples, at, key=attrgetter("at"))

    def _before(self, move: AuditedMove) -> Sequence[UseSample]:
        return self.samples[self._index(move.began - self.rules.known_after) : self._index(move.began)]

    def _least(self, pod: str, node: str, resource: str, samples: Sequence[UseSample]) -> float:
        uses = (one.use[resource][pod] if one.nodes.get(pod) == node else 0.0 for one in samples)
        return min(uses, default=0.0) / self.rules.full[resource]

    def _peak(self, node: str, resource: str, move: AuditedMove) -> float:
        sums = (sum(self._least(pod, node, resource, [one]) for pod in one.nodes) for one in self._before(move))
        return max(sums, default=0.0)


def _planned_off_target(move: AuditedMove) -> Iterator[str]:
    entries = move.plan["spec"]["entries"] if move.plan else ()
    return (f"{one['namespace']}/{one['pod']}" for one in entries if one.get("source") == move.target)


def _describe(move: AuditedMove) -> str:
    """Return what tells a wrong forecast from an outdated one, and from a missed destination."""
    method = "an eviction" if move.ended == move.began else "a surge" if move.done else "a surge that was not completed"
    text = f"{method}, meant for {move.meant_for or 'any node'}"
    if move.plan is None:
        return text
    spec, made = move.plan["spec"], move.plan["metadata"].get("creationTimestamp")
    steps = ", ".join(f"{one['pod']} from {one.get('source')} to {one.get('target')}" for one in spec["entries"])
    return f"{text} by a plan ({spec['trigger']}) of {made}: {steps}"
