"""The runs of the placement experiment: the matrix, the samples, and how one run is measured."""

import logging
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass, field, replace
from itertools import product
from pathlib import Path
from typing import Final

import yaml

from evaluation.experiments import Experiment, ExperimentRun, Figures
from evaluation.placement.ceiling import recoverable_share
from policies.model.presets import preset_text
from simulator.kube.objects import Raw, merged
from simulator.traces.files import generate_trace
from simulator.traces.generator import SEEDS, Shape
from simulator.traces.playback import TRACE_PACE, TracePlayback

DEFAULT: Final = "default"
BASE: Final = "as in the matrix"
PRESET: Final = "recommended-v2"
TRIGGERS: Final = ("stable-queue", "periodic", "scheduling-failure")
NODES, PRIORITIES, GAPS = (16, 32), (1, 4), (4, 8, 16)
CELLS: Final = tuple(product(NODES, PRIORITIES, GAPS))
WAITS: Final = (2, 10)  # seconds that a plan takes, alone and after a trigger of 8 s
_SAMPLE: Final = ((16, 1, 16), (16, 4, 16))
_INTERVAL: Final = 8
_WHOLE: Final = 7200
_POLICY: Final = Path(__file__).with_name("policy.yaml")


@dataclass(frozen=True, slots=True, kw_only=True)
class PlacementVariant:
    """A deviation from the matrix: a patch of the policy's `plan`, the scheduler's preemption, and the solver's time.

    A `preset` replaces the whole policy. `cost` is the estimated processor time relative to a run of the matrix.
    """

    plan: Raw = field(default_factory=dict)
    preset: str = ""
    preemption: bool = True
    seconds: float = TRACE_PACE.seconds
    effort: float = TRACE_PACE.effort
    cost: float = 1.0


def _paper_mode(*, seconds: int, blocking: bool, preemption: bool) -> tuple[str, PlacementVariant]:
    differences = {f"{seconds} s": seconds != _INTERVAL, "blocking": blocking, "no preemption": not preemption}
    plan = {"interval": f"{seconds}s", "stableFor": f"{seconds}s", "blocking": blocking}
    name = ", ".join(text for text, applies in differences.items() if applies)
    return name or BASE, PlacementVariant(plan=plan, preemption=preemption)


def _algorithm_8(solver: str) -> PlacementVariant:
    plan = yaml.safe_load(preset_text("paper"))["plan"] | {"solver": solver}
    return PlacementVariant(plan=plan, seconds=16.0, effort=16.0, cost=100.0)


_PAPER_MODES: Final = dict(
    _paper_mode(seconds=seconds, blocking=blocking, preemption=preemption)
    for seconds, blocking, preemption in product((8, 4, 16), (False, True), (True, False))
)
_OWN_MODES: Final = {
    "price 1": PlacementVariant(plan={"price": 1}),
    "price 2": PlacementVariant(plan={"price": 2}),
    "default eviction limits": PlacementVariant(plan={"eviction": None}),
    "no repairs": PlacementVariant(plan={"repairs": 0}),
    "10 s a solve": PlacementVariant(seconds=10.0),
    "10 s a solve, no repairs": PlacementVariant(plan={"repairs": 0}, seconds=10.0),
}
_SOLVERS: Final = {
    "full effort": PlacementVariant(effort=0.5, cost=8.0),
    "Algorithm 8 as released": _algorithm_8("released"),
    "Algorithm 8 repaired": _algorithm_8("repaired"),
}
VARIANTS: Final = _PAPER_MODES | _OWN_MODES | _SOLVERS | {PRESET: PlacementVariant(preset=PRESET, cost=3.0)}


def policy_of(trigger: str, variant: PlacementVariant) -> str:
    """Return the policy of a run as YAML."""
    if variant.preset:
        scope = {"schedulerNames": ["default-scheduler"], "enrolment": False}
        signals = {"source": "none"}  # pods use less than they request, so no node is ever overloaded
        return yaml.safe_dump({"preset": variant.preset, "enforce": ["*"], "scope": scope, "signals": signals})
    plan = variant.plan | {"trigger": trigger, "timeLimit": f"{variant.seconds:g}s"}
    return yaml.safe_dump(merged(yaml.safe_load(_POLICY.read_bytes()), {"plan": plan}))


def measure(run: ExperimentRun) -> Figures:
    """Play the first `seconds` of a two-hour trace. A whole run of the default scheduler also gives the ceiling."""
    given = run.settings
    trigger, variant = str(given["trigger"]), VARIANTS[str(given["variant"])]
    shape = Shape(nodes=int(given["nodes"]), tiers=int(given["priorities"]), gap=float(given["gap"]))
    trace = generate_trace(shape, run.seed).model_copy(update={"seconds": float(given["seconds"])})
    policy = None if trigger == DEFAULT else policy_of(trigger, variant)
    pace = replace(TRACE_PACE, seconds=variant.seconds, effort=variant.effort)
    logging.disable(logging.WARNING)  # each run would repeat the warnings about the policy's missing safeguards
    try:
        playback = TracePlayback(trace, policy, preemption=variant.preemption, pace=pace)
        metrics = playback.run()
    finally:
        logging.disable(logging.NOTSET)
    ceiling = None
    if policy is None and trace.seconds == _WHOLE:
        ceiling = metrics.usage + recoverable_share(playback.monitor) * (metrics.usage_bound - metrics.usage)
    within = playback.monitor.usage_if_started_within
    capped = {f"usage_within_{wait}s": None if policy is None else within(wait) for wait in WAITS}
    return asdict(metrics) | {"usage_ceiling": ceiling} | capped


def _experiment(
    name: str,
    modes: Iterable[tuple[str, str]],
    *,
    cells: Sequence[tuple[int, int, int]] = CELLS,
    seeds: Sequence[int] = SEEDS,
    seconds: int = _WHOLE,
) -> Experiment:
    runs = []
    for seed, (trigger, variant), (nodes, priorities, gap) in product(seeds, modes, cells):
        cell = {"nodes": nodes, "priorities": priorities, "gap": gap, "seconds": seconds}
        cost = (12 if trigger == DEFAULT else 80) * VARIANTS[variant].cost * seconds / _WHOLE * (nodes / gap / 3) ** 0.5
        runs.append(ExperimentRun(settings={"trigger": trigger, "variant": variant, **cell}, seed=seed, cost=cost))
    return Experiment(name=f"placement-{name}", runs=runs, measure=measure)


def _periodic(*variants: str) -> list[tuple[str, str]]:
    return [("periodic", variant) for variant in variants]


def _other_paper_modes() -> Iterable[tuple[str, str]]:
    """Yield the paper's modes beyond the matrix; scheduling-failure has no interval to vary."""
    for trigger, (name, variant) in product(TRIGGERS, _PAPER_MODES.items()):
        if name != BASE and (trigger != "scheduling-failure" or variant.plan["interval"] == f"{_INTERVAL}s"):
            yield trigger, name


CHECK: Final = _experiment(
    "check", product((DEFAULT, "periodic"), [BASE]), cells=[(16, 4, 8)], seeds=SEEDS[:1], seconds=60
)
EXPERIMENTS: Final = (
    CHECK,
    *(_experiment(trigger, [(trigger, BASE)]) for trigger in (DEFAULT, *TRIGGERS)),
    _experiment("preset", [("scheduling-failure", PRESET)], cells=_SAMPLE, seeds=SEEDS[:1]),
    _experiment("price", [("scheduling-failure", "price 1")], seeds=SEEDS[:1]),
    _experiment(
        "variants",
        _periodic("blocking", "no preemption", "4 s", "16 s", *_OWN_MODES, "full effort"),
        cells=_SAMPLE,
        seeds=SEEDS[:1],
    ),
    _experiment(
        "solvers", [(DEFAULT, BASE), *_periodic(BASE, *_SOLVERS)], cells=_SAMPLE[:1], seeds=SEEDS[:1], seconds=600
    ),
    replace(_experiment("all-modes", _other_paper_modes()), optional=True),
    replace(_experiment("full-effort", product(TRIGGERS, ["full effort"])), optional=True),
)
