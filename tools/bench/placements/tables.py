"""The tables of the solver's benchmarks, summarised from the data file."""

from collections.abc import Collection, Iterator, Sequence
from typing import Final

from bench.placements.sheets import Answer, Sheet
from bench.results import markdown

# Label, instance, and Bayplan's limits there.
_SIZES: Final = (
    ("100 nodes", "100x4", "5 s, price 6"),
    ("500 nodes", "500x4", "10 s, price 6"),
    ("1,000 nodes", "1000x4", "10 s, price 6"),
    ("1,500 nodes, constrained", "apart-1500x4", "10 s, price 6"),
    ("5,000 nodes", "5000x4", "10 s, price 6"),
    ("ByteDance, 236 hosts, 98% demand", "bytedance-236-98", "10 s, no price"),
    ("ByteDance, 236 hosts, 99% demand", "bytedance-236-99", "10 s, no price"),
)
_COMPARED: Final = (
    ("16 nodes", ("16x1", "16x4"), "5 s, price 8"),
    ("32 nodes", ("32x1", "32x4"), "5 s, price 8"),
    ("the paper's traces", ("trace-32x4",), "5 s, price 8"),
    ("ByteDance, 43 hosts", ("bytedance-43-98",), "5 s, no price"),
)
_RELEASED: Final = "B2 10 s"
_BASELINES: Final = {
    "default scheduler, preempting": "B1, preempting",
    "Algorithm 8, released": _RELEASED,
    "Algorithm 8, repaired": "B3 10 s",
}
_PRICED: Final = {"32 nodes": "32x4", "100 nodes": "100x4"}
_PRICES: Final = ("price 3", "price 6", "price 12", "no price")
_ROOM: Final = ("nodes", "no room kept", "extender alone", "with plans", "moves a day", "smaller pods delayed")
_CONSOLIDATION: Final = (
    "cluster",
    "Cluster Autoscaler",
    "Karpenter, spreading",
    "Karpenter, packing",
    "Bayplan, asked for Karpenter's counts",
    "Bayplan",
    "bound",
    "CPU time, memory",
)


def detailed(sheet: Sheet) -> dict[str, str]:
    """Return the generated parts of this folder's README by the names of their markers."""
    sizes = ["cluster", "limits", "seeds", "pending pods placed", "disruptions per pod", "first plan within"]
    return {
        "runs": "".join(
            f"* {run.get('commit', run['date'])}: {run['command']}; {run['machine']}; "
            f"OR-Tools {run['OR-Tools']}; factor {run['factor']}\n"
            for run in sheet.runs
        ),
        "sizes": markdown(sizes, _sizes(sheet)),
        "solvers": markdown(["cluster", "pending", "Bayplan", *_BASELINES], _solvers(sheet)),
        "prices": markdown(["cluster", "pending", *_PRICES], _prices(sheet)),
        "limits": markdown(["task", "Bayplan", "found within", "reference"], _cells(sheet, "limits")),
        "room": markdown(_ROOM, _cells(sheet, "room")),
        "consolidation": markdown(_CONSOLIDATION, _cells(sheet, "consolidation")),
    }


def _cells(sheet: Sheet, name: str) -> list[Sequence[str]]:
    return [row.cells for row in sheet.rows if row.row == name and row.cells]


def _answers(sheet: Sheet, instances: Collection[str], solver: str) -> dict[tuple[str, int], Answer]:
    return {
        (one["instance"], one["seed"]): one
        for one in sheet.answers
        if one["instance"] in instances and one["solver"] == solver
    }


def _gained(answer: Answer) -> int:
    """Return the pods placed beyond doing nothing; an invalid plan gains none."""
    return 0 if answer["status"].startswith("invalid") else int(answer["gained"])


def _disruptions(answer: Answer) -> int:
    return int(sum(answer["moved"]) + sum(answer["evicted"]))


def _pending(answers: Collection[Answer]) -> str:
    return str(sum(one["pending"] for one in answers))


def _totals(answers: dict[tuple[str, int], Answer], keys: Collection[tuple[str, int]]) -> str:
    if not all(key in answers for key in keys):
        return "not run"
    return f"{sum(_gained(answers[key]) for key in keys)} / {sum(_disruptions(answers[key]) for key in keys)}"


def _sizes(sheet: Sheet) -> Iterator[list[str]]:
    factors = {run["date"]: float(run["factor"]) for run in sheet.runs}
    for label, instance, limits in _SIZES:
        if answers := _answers(sheet, [instance], f"Bayplan {limits}").values():
            costs = sorted(_disruptions(one) / max(1, _gained(one)) for one in answers)
            first = [one["seconds"][0] / factors[one["date"]] for one in answers if one["seconds"]]
            yield [
                label,
                limits,
                str(len(answers)),
                f"{sum(map(_gained, answers))} of {_pending(answers)}",
                " to ".join(dict.fromkeys(f"{cost:.1f}" for cost in (costs[0], costs[-1]))),
                f"{max(first):.2f} s" if len(first) == len(answers) else "not always found",
            ]


def _solvers(sheet: Sheet) -> Iterator[list[str]]:
    for label, instances, limits in _COMPARED:
        if shared := _answers(sheet, instances, _RELEASED):
            solvers = (f"Bayplan {limits}", *_BASELINES.values())
            totals = (_totals(_answers(sheet, instances, solver), shared) for solver in solvers)
            yield [label, _pending(shared.values()), *totals]


def _prices(sheet: Sheet) -> Iterator[list[str]]:
    for label, instance in _PRICED.items():
        by_price = [_answers(sheet, [instance], f"Bayplan 5 s, {price}") for price in _PRICES]
        if shared := by_price[0]:
            yield [label, _pending(shared.values()), *(_totals(answers, shared) for answers in by_price)]
