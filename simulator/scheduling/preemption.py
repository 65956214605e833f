"""DefaultPreemption: chooses a node and the victims on it to make room for a higher-priority pod.

It only chooses; the scheduler deletes the victims and nominates the pod.
"""

import random
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.feasibility.occupancy import Mask
from simulator.kube.objects import Raw
from simulator.scheduling.cache import SchedulerOccupancy
from simulator.scheduling.filters import fit_error, node_trial
from simulator.scheduling.pods import Nominations, PodInfo, PreemptionPdb, split_by_pdb_violation

_LEAST_CANDIDATES: Final = 100  # minCandidateNodesAbsolute
_SHARE: Final = 10  # minCandidateNodesPercentage
_LOWEST: Final = 2**31  # so that no priority is negative in a sum
_NOT_STARTED: Final = "~"  # sorts after every timestamp: a pod that has not started counts as the newest
_NOT_HELPFUL: Final = "Preemption is not helpful for scheduling"
PREEMPTED: Final = "PreemptionByScheduler"
_NO_VICTIMS: Final = "No preemption victims found for incoming pod"


@dataclass(frozen=True, slots=True)
class DryRunCandidate:
    """A node and the victims that preemption would delete there, the most important first."""

    node: str
    victims: tuple[PodInfo, ...]
    violations: int


@dataclass(frozen=True, slots=True)
class PostFilterResult:
    """The result of a preemption attempt: a status message and the victims.

    `nominate` is the node to nominate. An empty string clears the nomination, and None leaves it unchanged.
    """

    says: str
    nominate: str | None = None
    victims: tuple[PodInfo, ...] = ()


Consult = Callable[[PodInfo, Sequence[DryRunCandidate]], Sequence[DryRunCandidate]]


@dataclass(frozen=True, slots=True, kw_only=True)
class Preemption:
    """One search for victims (`Evaluator`). `consult` passes the candidates to the extenders."""

    standing: SchedulerOccupancy
    nominations: Nominations
    budgets: Sequence[PreemptionPdb]
    consult: Consult
    random: random.Random

    def evaluate(self, info: PodInfo, refused: Mask, unresolvable: Mask) -> PostFilterResult:
        """Try to find victims for a pod that no node accepts (`Evaluator.Preempt`)."""
        why = self._ineligible(info, unresolvable)
        if why is not None:
            return PostFilterResult(f"preemption: {why}")
        candidates, reasons = self._dry_run(info, np.flatnonzero(refused & ~unresolvable).tolist())
        if not candidates:
            return PostFilterResult(f"preemption: {fit_error(len(refused), reasons)}", nominate="")
        left = self.consult(info, candidates)
        if not left:
            return PostFilterResult("preemption: no candidate node for preemption")
        best = self._best(left)
        count = len(best.victims)
        says = f"preemption: found a potential placement for pod on node {best.node}, preempting {count} victims"
        return PostFilterResult(says, best.node, best.victims)

    def _ineligible(self, info: PodInfo, unresolvable: Mask) -> str | None:
        """Return why a pod may not preempt others (`PodEligibleToPreemptOthers`).

        For example, its earlier victims may still be terminating.
        """
        if not info.pod.preempts:
            return "not eligible due to preemptionPolicy=Never."
        node = info.pod.nominated_node or ""
        row = self.standing.rows.row.get(node)
        if row is None or unresolvable[row]:
            return None
        residents = self.standing.residents(node)
        if any(resident.pod.priority < info.pod.priority and _is_preempted(resident.raw) for resident in residents):
            return "not eligible due to a terminating pod on the nominated node."
        return None

    def _dry_run(self, info: PodInfo, rows: Sequence[int]) -> tuple[list[DryRunCandidate], Mapping[str, int]]:
        """Examine nodes from a random offset until there are enough candidates (`DryRunPreemption`)."""
        good: list[DryRunCandidate] = []
        bad: list[DryRunCandidate] = []
        reasons: Counter[str] = Counter()
        enough = min(max(len(rows) * _SHARE // 100, _LEAST_CANDIDATES), len(rows))
        first = self.random.randrange(len(rows)) if rows else 0
        for row in (*rows[first:], *rows[:first]):
            found = self._victims(info, self.standing.rows.nodes[row].name)
            if isinstance(found, DryRunCandidate):
                (bad if found.violations else good).append(found)
                if good and len(good) + len(bad) >= enough:
                    break
            else:
                reasons.update(found)
        silent = len(self.standing.rows.nodes) - len(rows)
        return [*good, *bad], reasons + Counter({_NOT_HELPFUL: silent})

    def _victims(self, info: PodInfo, node: str) -> DryRunCandidate | tuple[str, ...]:
        """Remove all lower-priority pods from a node, then add back those that still fit (`SelectVictimsOnNode`)."""
        lower = [resident for resident in self.standing.residents(node) if resident.pod.priority < info.pod.priority]
        if not lower:
            return (_NO_VICTIMS,)
        trial = node_trial(info, node, self.standing, self.nominations.before(info, node))
        for resident in lower:
            trial.take(resident)
        refused = trial.refusal()
        if refused is not None:
            for resident in lower:
                trial.give(resident)
            return refused.reasons
        violating, others = split_by_pdb_violation(sorted(lower, key=_importance), self.budgets)
        victims: list[PodInfo] = []
        for resident in (*violating, *others):
            trial.give(resident)
            if trial.refusal() is not None:
                trial.take(resident)
                victims.append(resident)
        for victim in victims:
            trial.give(victim)
        if not victims:  # an extender refused the node, not a plugin
            return (f'expected at least one victim pod on node "{node}"',)
        violations = sum(victim in violating for victim in victims)
        return DryRunCandidate(node, tuple(sorted(victims, key=_importance)), violations)

    def _best(self, candidates: Sequence[DryRunCandidate]) -> DryRunCandidate:
        """Pick the best candidate, breaking ties at random (`pickOneNodeForPreemption`)."""
        for criterion in _CRITERIA:
            best = max(map(criterion, candidates))
            candidates = [candidate for candidate in candidates if criterion(candidate) == best]
        return self.random.choice(candidates)


def _priority_sum(candidate: DryRunCandidate) -> int:
    return sum(victim.pod.priority + _LOWEST for victim in candidate.victims)


def _last_start(candidate: DryRunCandidate) -> str:
    highest = max(victim.pod.priority for victim in candidate.victims)
    return min(_started(victim) for victim in candidate.victims if victim.pod.priority == highest)


_CRITERIA: Final[tuple[Callable[[DryRunCandidate], int | str], ...]] = (
    lambda candidate: -candidate.violations,
    lambda candidate: -candidate.victims[0].pod.priority,
    lambda candidate: -_priority_sum(candidate),
    lambda candidate: -len(candidate.victims),
    _last_start,
)


def _started(info: PodInfo) -> str:
    return str((info.raw.get("status") or {}).get("startTime") or _NOT_STARTED)


def _importance(info: PodInfo) -> tuple[int, str]:
    """Return a sort key: higher priority first, then earlier start (`MoreImportantVictim`)."""
    return -info.pod.priority, _started(info)


def _is_preempted(raw: Raw) -> bool:
    """Return whether a pod is terminating because it was preempted (`PodTerminatingByPreemption`)."""
    conditions = (raw.get("status") or {}).get("conditions") or ()
    return "deletionTimestamp" in raw["metadata"] and any(
        (condition["type"], condition["status"], condition.get("reason")) == ("DisruptionTarget", "True", PREEMPTED)
        for condition in conditions
    )
