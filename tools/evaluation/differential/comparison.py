"""Finds where a run with Bayplan is worse than the one without, and where it is better. It excuses nothing."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, auto
from itertools import chain, repeat
from typing import Final

from evaluation.differential.outcomes import CutShutdown, Outcome
from evaluation.differential.scenes import NEWCOMER, Scene

DEADLINES: Final = {"kubectl": 300, "Karpenter": 300, "Cluster Autoscaler": 90}  # as docs/reference/drains.md promises


class HarmKind(Enum):
    """The ways to be worse."""

    DOWN_LONGER = auto()
    FEWER_READY = auto()
    SHUTDOWN_CUT = auto()
    UNFINISHED = auto()
    RESTLESS = auto()
    GAP_NOT_SAVED = auto()
    RUNS_TWICE = auto()


@dataclass(frozen=True, slots=True)
class Harm:
    """One finding, with the workload, actor and pod that it concerns, if any."""

    kind: HarmKind
    text: str
    workload: str = ""
    actor: int | None = None
    pod: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Pair:
    """A scene, played `alone` and with `held` drains."""

    scene: Scene
    alone: Outcome
    held: Outcome

    def downtimes(self, workload: str) -> tuple[float, float]:
        """Return a workload's seconds without a Ready pod in both runs, over the same time."""
        until = max(self.alone.seconds, self.held.seconds)
        return self.alone.downtime(workload, until=until), self.held.downtime(workload, until=until)


def find_harms(pair: Pair) -> Iterator[Harm]:
    """Yield all that is worse with Bayplan, and all downtime that it promises to save but does not."""
    for workload in pair.scene.workloads:
        yield from _harms_to(workload.name, pair)
    for index in sorted(pair.alone.finished.keys() - pair.held.finished.keys()):
        text = f"actor {index} ({pair.scene.actors[index].kind}) does not finish, expected it to as without Bayplan"
        yield Harm(HarmKind.UNFINISHED, text, actor=index)
    if not (pair.alone.rested and pair.held.rested):
        yield Harm(HarmKind.RESTLESS, "expected both runs to come to rest, with no pod detached")
    for name in single_workers(pair.scene):
        if max(count for _, count in pair.held.ready[name]) > 1:
            yield Harm(HarmKind.RUNS_TWICE, f"{name} has two Ready pods, expected a single worker to run alone", name)
    for name in _promised(pair.scene):
        if down := pair.downtimes(name)[1]:
            yield Harm(HarmKind.GAP_NOT_SAVED, f"{name} is down for {down:.0f} s, expected no gap", name)


def count_benefits(pair: Pair) -> Counter[str]:
    """Count what is better with Bayplan, besides the outages that it prevents."""
    counts = Counter({"drains that end only with Bayplan": len(pair.held.finished.keys() - pair.alone.finished.keys())})
    for name, outcome in (("without", pair.alone), ("with", pair.held)):
        if NEWCOMER in outcome.ready:
            counts[f"last pods seated {name} Bayplan"] = outcome.ready[NEWCOMER][-1][1]
    return counts


def _harms_to(name: str, pair: Pair) -> Iterator[Harm]:
    alone, held = pair.downtimes(name)
    if pair.alone.ready[name][-1][1] and not pair.held.ready[name][-1][1]:
        yield Harm(HarmKind.DOWN_LONGER, f"{name} stays down, expected at most {alone:.0f} s", name)
    elif held > alone:
        yield Harm(HarmKind.DOWN_LONGER, f"{name} is down for {held:.0f} s, expected at most {alone:.0f} s", name)
    if (fewest := pair.held.fewest_ready(name)) < (expected := pair.alone.fewest_ready(name)):
        yield Harm(HarmKind.FEWER_READY, f"{name} falls to {fewest} Ready pods, expected at least {expected}", name)
    # Replicas are alike, so the worst cut is compared with the worst, and so on.
    allowed = chain((one.lost for one in _cuts(name, pair.alone)), repeat(0.0))
    for cut, most in zip(_cuts(name, pair.held), allowed, strict=False):
        if cut.lost > most:
            text = f"{cut.pod} loses {cut.lost:.0f} s of its shutdown, expected at most {most:.0f} s"
            yield Harm(HarmKind.SHUTDOWN_CUT, text, name, cut.actor, cut.pod)


def _cuts(workload: str, outcome: Outcome) -> list[CutShutdown]:
    return sorted((one for one in outcome.cuts if one.workload == workload), reverse=True)


def _promised(scene: Scene) -> list[str]:
    """Return the workloads that must have no downtime: known drainers, room, and a start within the deadline."""
    deadline = min(DEADLINES.get(one.kind, 0) for one in scene.actors)
    drained = {one.node for one in scene.actors}
    room = max((free for name, free in scene.free.items() if name not in drained), default=0)
    if room < sum(one.cores for one in scene.workloads for name in one.nodes if name in drained):
        return []
    latest = max(one.begins for one in scene.actors)  # that drain may take a replacement, which then starts anew
    may_surge = (one for one in scene.workloads if not (one.recreate or one.name in single_workers(scene)))
    return [one.name for one in may_surge if latest + one.start < deadline]


def single_workers(scene: Scene) -> list[str]:
    """Return the workloads that must not get a second copy. Only the whole preset has `onlySafeMoves`."""
    return [one.name for one in scene.workloads if scene.whole_preset and one.worker and len(one.nodes) == 1]
