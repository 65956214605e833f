"""Assertions about a demo's outcome that hold on the simulated and on the real control plane."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from simulator.samples import RunningPod
from simulator.story.observations import RecordedMove


@dataclass(frozen=True, slots=True)
class ScenarioAssertion:
    """A statement about the outcome, whether it holds, and optionally the evidence."""

    sentence: str
    true: bool
    evidence: str = ""


def check_vetoes(vetoed: set[RunningPod], *, running: Collection[RunningPod], refused: bool) -> ScenarioAssertion:
    """Check that a veto was put to the test (`refused`), and that every pod that opts out is still on its node."""
    return ScenarioAssertion(
        f"{len(vetoed)} pods that opt out of eviction were not moved", refused and vetoed <= {*running}
    )


def check_evictions(granted: Collection[str], *, moves: Sequence[RecordedMove], lost: int) -> ScenarioAssertion:
    """Check that the evictions match their records, that each evicted pod moved, and that no pod is missing."""
    recorded = sorted(granted) == sorted(move.pod for move in moves)
    return ScenarioAssertion(
        f"{len(granted)} pods were evicted, each with a recorded reason, and all were replaced",
        recorded and all(move.landing == "Moved" for move in moves) and lost == 0,
    )
