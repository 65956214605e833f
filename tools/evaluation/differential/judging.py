"""Plays a scene twice, and reports on the pair."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, fields
from typing import NamedTuple

from evaluation.differential.comparison import Pair, count_benefits, find_harms
from evaluation.differential.exceptions import name_exception
from evaluation.differential.outages import count_outages
from evaluation.differential.runs import play
from evaluation.differential.scenes import Actor, Scene, Workload, draw_preset_scene, draw_scene


class ExcusedHarm(NamedTuple):
    """A harm that nothing could have avoided, and the name of its exception."""

    exception: str
    text: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Judgement:
    """The harms that fail a scene, those that nothing could have avoided, and what happened."""

    findings: tuple[str, ...]
    exceptions: tuple[ExcusedHarm, ...]
    counts: Counter[str]
    timeline: str


def judge_seed(seed: int, *, whole_preset: bool = True) -> Judgement:
    """Judge the scene of a seed."""
    return judge(draw_preset_scene(seed) if whole_preset else draw_scene(seed))


def judge(scene: Scene) -> Judgement:
    """Play a scene without and with Bayplan, and compare."""
    pair = Pair(scene=scene, alone=play(scene, bayplan=False), held=play(scene, bayplan=True))
    harms = [(name_exception(harm, pair), harm.text) for harm in find_harms(pair)]
    counts = count_benefits(pair) + count_outages(pair) + Counter(f"actors: {one.kind}" for one in scene.actors)
    counts.update(f"moves by {rule}" for rule in pair.held.moved.values())
    counts["holds"] = len({one.pod for one in pair.held.requests if one.answer == "held"})
    return Judgement(
        findings=tuple(text for name, text in harms if name is None),
        exceptions=tuple(ExcusedHarm(name, text) for name, text in harms if name is not None),
        counts=counts,
        timeline="\n".join(_tell(pair)),
    )


def _tell(pair: Pair) -> Iterator[str]:
    scene = pair.scene
    growth = f"a new node takes {scene.boot_time} s" if scene.boot_time else "no node is added"
    yield f"free cores: {scene.free}; {growth}; drains: {scene.settings or 'as shipped'}"
    yield from (f"workload: {_describe(one)}" for one in scene.workloads)
    yield from (f"actor {index}: {_describe(one)}" for index, one in enumerate(scene.actors))
    for title, outcome in (("without Bayplan", pair.alone), ("with Bayplan", pair.held)):
        yield f"\n{title}"
        yield from (f"{at:5.0f} s  {text}" for at, text in outcome.remarks)


def _describe(one: Workload | Actor) -> str:
    values = ((field.name, getattr(one, field.name)) for field in fields(one))
    return ", ".join(f"{name}={value}" for name, value in values if value and value != float("inf"))
