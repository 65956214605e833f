"""Compares the soaks of a seed with every feature on and under the preset alone.

Once an optional move has been made, other pods run on each node, so a single emergency shows luck as well as what the
optional features cost. Long soaks are therefore judged by their totals.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial
from statistics import mean, median
from typing import Final, NamedTuple

from evaluation.soak.runs import CYCLE, Soak, run

_TOLERANCE: Final = CYCLE + 1.0  # the cycles of two runs drift apart by fractions of a second
_KINDS: Final = ("load", "memory")


class SoakPair(NamedTuple):
    """Two runs that met the same disturbances."""

    together: Soak
    alone: Soak

    @property
    def findings(self) -> tuple[str, ...]:
        """What the auditor found in either run."""
        return (*self.together.findings, *(f"alone: {one}" for one in self.alone.findings))

    @property
    def counts(self) -> Counter[str]:
        """What happened with every feature on."""
        return self.together.counts

    @property
    def story(self) -> tuple[str, ...]:
        """What happened in both runs."""
        return (*self.together.story, *(f"alone: {line}" for line in self.alone.story))

    def waits(self, kind: str) -> list[tuple[float, float]]:
        """Return both runs' waits in each emergency of a kind that arose in both."""
        ours = self.together.reliefs
        shared = ((ours[name], relief) for name, relief in self.alone.reliefs.items() if name in ours)
        return [(one.waited, other.waited) for one, other in shared if one.kind == kind]

    def setbacks(self) -> Iterator[str]:
        """Yield what went worse with every feature on. Relief that luck brought early sets no standard."""
        together, alone = self
        for name, soonest in alone.reliefs.items():
            relief = together.reliefs.get(name)
            if soonest.regular and relief is not None and relief.waited > soonest.waited + _TOLERANCE:
                yield f"{name} waited {relief.waited:.0f} s for relief, and {soonest.waited:.0f} s alone"
        if len(together.lost) > len(alone.lost):
            yield f"lost for memory: {', '.join(together.lost)}; alone only {len(alone.lost)} pods"


def run_pair(seed: int, *, minutes: float, steering: str = "extender") -> SoakPair:
    """Run a seed with every feature on, and under the preset alone."""
    play = partial(run, seed, minutes=minutes, steering=steering)
    return SoakPair(play(), play(optional=False))


class Total(NamedTuple):
    """One figure over all seeds, and whether it meets its goal."""

    text: str
    met: bool


def totals(pairs: Sequence[SoakPair]) -> Iterator[Total]:
    """Yield the waits, which may be a cycle longer on average, and the reliefs missed and pods lost: no more."""
    for kind in _KINDS:
        if waits := [one for pair in pairs for one in pair.waits(kind)]:
            together, alone = zip(*waits, strict=True)
            later = sum(one > other + _TOLERANCE for one, other in waits)
            sooner = sum(other > one + _TOLERANCE for one, other in waits)
            yield Total(
                f"{len(waits)} emergencies for {kind} waited {mean(together):.0f} s on average (median "
                f"{median(together):.0f} s), and {mean(alone):.0f} s ({median(alone):.0f} s) alone; "
                f"{later} over a cycle longer, {sooner} over a cycle shorter",
                met=mean(together) <= mean(alone) + CYCLE,
            )
    ours = [relief.missed for pair in pairs for relief in pair.together.reliefs.values()]
    theirs = [relief.missed for pair in pairs for relief in pair.alone.reliefs.values()]
    text = f"{sum(ours)} of {len(ours)} emergencies were never relieved, and {sum(theirs)} of {len(theirs)} alone"
    yield Total(text, met=sum(ours) <= sum(theirs))
    # Also by seed, since one pod that is evicted over and over can outweigh all others.
    losses = [(len(pair.together.lost), len(pair.alone.lost)) for pair in pairs]
    lost, lost_alone = map(sum, zip(*losses, strict=True))
    more, fewer = sum(one > other for one, other in losses), sum(one < other for one, other in losses)
    text = f"{lost} pods were lost for memory, and {lost_alone} alone; more in {more} seeds, fewer in {fewer}"
    yield Total(text, met=lost <= lost_alone and more <= fewer)
