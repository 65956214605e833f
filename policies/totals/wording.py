"""The totals in words, for `report`, `status` and the page. `assess` promises in the same topics and units."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any, Final, TypeAlias

from policies.values.formatting import format_duration, format_number, name_some
from policies.values.totals import DAY, Figure, Totals

USUAL_DAYS: Final = 30
Figures: TypeAlias = Mapping[Figure, int | None]  # None is "not known"
_HOUR: Final = 3600
_UNITS: Final = {"d": "day", "h": "hour", "min": "minute", "s": "second", "ms": "millisecond"}
_NEEDS_ACTING: Final = (Figure.MOVES_IN_VAIN, Figure.GAP_SECONDS)
ESTIMATED: Final = (Figure.OBJECTIVE_SECONDS, Figure.OVERLOAD_SECONDS)


def in_hours(seconds: float) -> str:
    """Write seconds as a number of hours, with one decimal, or with two digits if it is less than one."""
    hours = seconds / _HOUR
    return format_number(round(hours, 1) if abs(hours) >= 1 else float(f"{hours:.2g}"))


def in_node_hours(seconds: float) -> str:
    """Write the time for which nodes are overloaded, by however much."""
    hours = in_hours(seconds)
    return f"{hours} node-hour{_plural_ending(hours)}"


def _plural_ending(amount: str | int | None) -> str:
    return "" if amount in {1, "1"} else "s"


def _in_pod_hours(seconds: float) -> str:
    return in_node_hours(seconds).replace("node", "pod")


def in_words(seconds: float) -> str:
    """Write a duration with its unit spelt out: `7 days`."""
    number, unit = format_duration(seconds).split()
    return f"{number} {_UNITS[unit]}{_plural_ending(number)}"


def in_utc(at: float) -> str:
    """Write a time as `2026-12-01 14:30 UTC`."""
    return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%d %H:%M} UTC"


@dataclass(frozen=True, slots=True)
class Measure:
    """What is shown as one figure. In `phrase`, `{n}` is the amount and `{s}` the plural's ending."""

    figure: Figure
    title: str
    phrase: str
    time: Figure | None = None
    unit: Callable[[float], str] = format_duration

    def amount(self, figures: Figures) -> str:
        """Return the amount alone."""
        if (value := figures[self.figure]) is None:
            return "not known"
        return self.unit(value) if self.figure is Figure.DRAIN_SECONDS else f"{value:,}"

    def lasting(self, figures: Figures) -> str:
        """Return the time that goes with the amount, or nothing."""
        if self.time is None or not (seconds := figures[self.time]):
            return ""
        prefix = "est. " if self.time in ESTIMATED else ""
        suffix = " added" if seconds < 0 else ""
        return f"{prefix}{self.unit(abs(seconds))}{suffix}"

    def cell(self, figures: Figures) -> str:
        """Return the amount with its time: `3 (20 s)`."""
        return self._with_time(self.amount(figures), figures)

    def describe(self, figures: Figures) -> str:
        """Return the phrase with its time: `3 gaps (20 s)`."""
        phrase = self.phrase.format(n=self.amount(figures), s=_plural_ending(figures[self.figure]))
        return self._with_time(phrase, figures)

    def occurs_in(self, figures: Figures) -> bool:
        """Return whether there is anything to say."""
        return bool(figures[self.figure] or self.lasting(figures))

    def _with_time(self, words: str, figures: Figures) -> str:
        return f"{words} ({time})" if (time := self.lasting(figures)) else words


GAINS: Final = (
    Measure(
        Figure.OBJECTIVES_RESTORED,
        "Objectives restored",
        "{n} objective{s} restored",
        Figure.OBJECTIVE_SECONDS,
        _in_pod_hours,
    ),
    Measure(Figure.OVERLOADS_ENDED, "Overloads ended", "{n} overload{s} ended", Figure.OVERLOAD_SECONDS, in_node_hours),
    Measure(Figure.OUTAGES_AVOIDED, "Outages avoided", "{n} outage{s} avoided"),
    Measure(Figure.DRAINS_UNBLOCKED, "Drains unblocked", "{n} drain{s} unblocked"),
    Measure(Figure.PODS_SEATED, "Pods seated", "{n} pod{s} seated"),
    Measure(Figure.NODES_FREED, "Nodes freed", "{n} node{s} freed"),
)
_COSTS: Final = (
    Measure(Figure.MOVES, "Moves", "{n} move{s}"),
    Measure(Figure.MOVES_IN_VAIN, "Moves in vain", "{n} of them in vain"),
    Measure(Figure.GAPS, "Gaps", "{n} gap{s}", Figure.GAP_SECONDS),
    Measure(Figure.DRAIN_SECONDS, "Time added to drains", "{n} added to drains"),
)
MEASURES: Final = (*GAINS, *_COSTS)


def known_figures(sums: Mapping[Figure, int], *, observed: bool) -> Figures:
    """Return every figure. What observing cannot show, and a time that was not measured, are not known."""
    unknown = {measure.time for measure in MEASURES if sums.get(measure.figure)}
    if observed:
        unknown.update(_NEEDS_ACTING)
    return {figure: sums.get(figure) or (None if figure in unknown else 0) for figure in Figure}


@dataclass(frozen=True, slots=True)
class _Result:
    """One topic of a period: its gist, a sentence, and the figure that stands for it."""

    topic: str
    gist: str
    sentence: str
    figure: Figure


@dataclass(frozen=True, slots=True)
class Balance:
    """What Bayplan did in a period, or what it would have done where it only observed."""

    observed: bool
    figures: Figures

    @property
    def title(self) -> str:
        """The words above the figures."""
        return "What Bayplan would have done (estimated)" if self.observed else "What Bayplan did"

    @property
    def gains(self) -> str:
        """The gains as a list in words."""
        return ", ".join(gain.describe(self.figures) for gain in GAINS if gain.occurs_in(self.figures)) or "no gain"

    @property
    def costs(self) -> str:
        """The costs as a list in words. It always has the moves."""
        return ", ".join(
            cost.describe(self.figures) for cost in _COSTS if cost is _COSTS[0] or cost.occurs_in(self.figures)
        )

    def results(self) -> Iterator[_Result]:
        """Yield the three topics of `assess`, the other gains, and what all that took."""
        who = "Bayplan would have" if self.observed else "Bayplan"
        count = self._count
        objectives, overloads, outages, stuck, pods, nodes = GAINS
        overload = self._effect(Figure.OVERLOAD_SECONDS, in_node_hours, "of overload")
        yield self._result("overload", overloads, f"{who} ended {count(overloads, 'overload')}{overload}.")
        yield self._result("cost", nodes, f"{who} freed {count(nodes, 'node')} to be given up.")
        hung = ""
        if stuck.occurs_in(self.figures):
            hung = f", and kept drains from getting stuck on {count(stuck, 'workload')}"
        main = stuck if hung and not outages.occurs_in(self.figures) else outages
        yield self._result("upgrades", main, f"{who} prevented {count(outages, 'outage')} in node drains{hung}.")
        missed = self._effect(Figure.OBJECTIVE_SECONDS, _in_pod_hours, "of missed objectives")
        yield self._result("objectives", objectives, f"{who} restored {count(objectives, 'objective')}{missed}.")
        yield self._result("room", pods, f"{who} made room for {count(pods, 'waiting pod')}.")
        yield self._result("disruption", _COSTS[0], f"{who} made {self._disruption()}.")

    def _disruption(self) -> str:
        moves, in_vain, gaps, drains = _COSTS
        figures = self.figures
        made = self._count(moves, "move")
        if in_vain.occurs_in(figures):
            made += f" ({in_vain.amount(figures)} in vain)"
        caused = f"caused {self._count(gaps, 'gap')}"
        if downtime := gaps.lasting(figures):
            caused += f" ({downtime} without a Ready pod)"
        parts = [made, caused]
        if drains.occurs_in(figures):
            bound = "up to " if self.observed else ""
            parts.append(f"added {bound}{drains.amount(figures)} to drains")
        unknown = "; moves in vain are not known" if self.observed else ""
        return name_some(parts) + unknown

    def _result(self, topic: str, measure: Measure, sentence: str) -> _Result:
        value = self.figures[measure.figure]
        amount = measure.amount(self.figures) if value else f"No{self._new(measure)}"
        gist = measure.phrase.format(n=amount, s=_plural_ending(value))
        return _Result(topic, gist, sentence, measure.figure)

    def _count(self, measure: Measure, noun: str) -> str:
        value = self.figures[measure.figure]
        return f"{value:,} {noun}{_plural_ending(value)}" if value else f"no{self._new(measure)} {noun}"

    def _new(self, measure: Measure) -> str:
        """Qualify a "no": a trouble that was ended before the period can still save time in it."""
        return " new" if measure.time and (self.figures[measure.time] or 0) > 0 else ""

    def _effect(self, figure: Figure, unit: Callable[[float], str], what: str) -> str:
        if not (seconds := self.figures[figure]):
            return "; the time saved is not known" if seconds is None else ""
        return f", and {'removed' if seconds > 0 else 'added'} an estimated {unit(abs(seconds))} {what}"


def balances(totals: Totals, *, start: float, observing: bool) -> list[Balance]:
    """Return what was done, then what was observed. If both are empty, return the one of the present mode."""
    both = [
        Balance(observed, known_figures(totals.in_all(observed=observed, start=start), observed=observed))
        for observed in (False, True)
    ]
    return [balance for balance in both if any(balance.figures.values())] or [both[observing]]


def describe_usual_period(totals: Totals, *, now: float, observing: bool) -> list[dict[str, Any]]:
    """Return the figures that lead the page."""
    start = totals.start_of(USUAL_DAYS * DAY, now=now)
    return [
        {
            "title": balance.title,
            "since": start,
            "gains": [(gain.title, gain.amount(balance.figures), gain.lasting(balance.figures)) for gain in GAINS],
            "costs": balance.costs,
        }
        for balance in balances(totals, start=start, observing=observing)
    ]
