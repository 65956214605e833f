"""Rows of 100 to 5,000 nodes: time to the first plan, and the share of pods placed."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from bench.placements import cases
from bench.placements.lab import DEFAULT, PREEMPTING, RELEASED, REPAIRED, Lab, Scale, Setup, SolverTrial
from bench.results import BenchResult

_PRICE: Final = 6

_QUICK_NODES: Final = 1_000


@dataclass(frozen=True, slots=True, kw_only=True)
class _Row:
    """A cluster size and its targets; None means no target.

    `plan` is the seconds to a first plan, `share` the fraction of pods placed after `seconds`, and `per_pod` the
    disruptions per pod gained. `apart` adds constraints. `beside` lists the baselines that can run at this size.
    """

    nodes: int
    seconds: float
    seeds: int
    plan: float | None = None
    share: float | None = None
    per_pod: float | None = None
    apart: bool = False
    beside: tuple[Setup, ...] = (DEFAULT,)

    @property
    def case(self) -> str:
        """Return the name of its instances."""
        return f"{'apart-' if self.apart else ''}{self.nodes}x4"

    @property
    def what(self) -> str:
        """Return what is measured."""
        constraints = ", anti-affinity and budget per workload" if self.apart else ""
        return f"{self.nodes:,} nodes, 4 tiers, price {_PRICE}{constraints}"

    @property
    def target(self) -> str:
        """Return the targets as text."""
        parts = [] if self.plan is None else [f"plan ≤ {self.plan:g} s"]
        parts += [] if self.share is None else [f"≥ {self.share * 100:g} % of all pods in {self.seconds:g} s"]
        parts += [] if self.per_pod is None else [f"≤ {self.per_pod:g} disruptions a pod"]
        return "; ".join(parts) or "none"


ROWS: Final = (
    _Row(nodes=100, seconds=5, seeds=5, plan=0.2, share=0.995, beside=(DEFAULT, PREEMPTING, RELEASED, REPAIRED)),
    _Row(nodes=500, seconds=10, seeds=3),
    _Row(nodes=1_000, seconds=10, seeds=3, plan=0.5, share=0.9985, per_pod=2),
    _Row(nodes=1_500, seconds=10, seeds=2, plan=0.5, share=0.9985, apart=True),
    _Row(nodes=5_000, seconds=10, seeds=1, plan=2, share=0.9995),
)


def measure(lab: Lab) -> Iterator[BenchResult]:
    """Yield a row a size."""
    for row in ROWS:
        if lab.scale is not Scale.QUICK or row.nodes <= _QUICK_NODES:
            yield _size(lab, row)


def _size(lab: Lab, row: _Row) -> BenchResult:
    seeds = cases.SEEDS[: min(lab.seeds(row.seeds), lab.compared() + 1)]
    instances = [*lab.instances(row.case, seeds)]
    setup = Setup(seconds=row.seconds, price=_PRICE)
    ours = [lab.answer(one, setup) for one in instances]
    first = [_first(lab, one) for one in ours]
    shares = [sum(one.placed) / len(one.instance.problem.items) for one in ours]
    each = sum(one.disruptions for one in ours) / max(1, sum(one.gained for one in ours))
    beside = [(one, lab.answer(instances[0], one)) for one in row.beside]
    sizes = ", ".join(f"{len(one.problem.items):,} ({one.pending})" for one in instances)
    return BenchResult(
        row="large",
        what=row.what,
        target=row.target,
        seen=f"plan {_most(first)}; {_percent(shares)}; {each:.2f} disruptions per pod",
        met=_met(row, ours, first, shares=shares, each=each),
        remarks=f"pods (pending) {sizes}; {_each(ours)}; seed {seeds[0]}: "
        + "; ".join(f"{one} {_each([found])}" for one, found in beside),
    )


def _met(
    row: _Row, ours: Sequence[SolverTrial], first: Sequence[float | None], *, shares: list[float], each: float
) -> bool:
    soon = row.plan is None or all(at is not None and at <= row.plan for at in first)
    enough = row.share is None or min(shares) >= row.share
    cheap = row.per_pod is None or each <= row.per_pod
    return soon and enough and cheap and not any(one.violations for one in ours)


def _first(lab: Lab, outcome: SolverTrial) -> float | None:
    """Return when (reference seconds) the first plan was there."""
    return lab.seconds(outcome.plans[0].at) if outcome.plans else None


def _most(first: Sequence[float | None]) -> str:
    known = [at for at in first if at is not None]
    return f"in {max(known):.2f} s" if len(known) == len(first) else f"found in {len(known)} of {len(first)} runs"


def _percent(shares: Sequence[float]) -> str:
    return ", ".join(f"{share:.2%}" for share in shares)


def _each(outcomes: Sequence[SolverTrial]) -> str:
    return ", ".join(f"+{one.gained} / {one.disruptions}{_failed(one)}" for one in outcomes)


def _failed(outcome: SolverTrial) -> str:
    return "" if outcome.useful else f" ({outcome.violations[0] if outcome.violations else outcome.proof})"
