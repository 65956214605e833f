"""The totals in words, for `report`, `status` and the page. `assess` promises in the same topics and units."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any, Final

from policies.values.formatting import format_duration, format_number
from policies.values.totals import DAY, Figure, Totals

USUAL_DAYS: Final = 30
type Figures = Mapping[Figure, int | None]  # None is "not known"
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
        """Return the phrase with its time: `3 downtimes (20 s)`."""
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
    Measure(Figure.PODS_SEATED, "Pods scheduled", "{n} Pending pod{s} scheduled"),
    Measure(Figure.NODES_FREED, "Nodes freed", "{n} node{s} freed"),
)
_COSTS: Final = (
    Measure(Figure.MOVES, "Moves", "{n} move{s}"),
    Measure(Figure.MOVES_IN_VAIN, "Did not help", "{n} did not help"),
    Measure(Figure.GAPS, "Downtimes", "{n} downtime{s}", Figure.GAP_SECONDS),
    Measure(Figure.DRAIN_SECONDS, "Time added to drains", "{n} added to drains"),
)
MEASURES: Final = (*GAINS, *_COSTS)


def known_figures(sums: Mapping[Figure, int], *, observed: bool) -> Figures:
    """Return every figure. What observing cannot show, and a time that was not measured, are not known."""
    unknown = {measure.time for measure in MEASURES if sums.get(measure.figure)}
    if observed:
        unknown.update(_NEEDS_ACTING)
    return {figure: sums.get(figure) or (None if figure in unknown else 0) for figure in Figure}


@dataclass(frozen=True, slots=True, kw_only=True)
class Result:
    """One topic of a period. `action` follows "Bayplan", and `detail` adds to it without repeating it."""

    topic: str
    figure: Figure
    action: str
    detail: str = ""
    is_empty: bool = False

    @property
    def gist(self) -> str:
        """The action as a headline: `Ended 5 overloads`."""
        return self.action[0].upper() + self.action[1:]

    @property
    def sentence(self) -> str:
        """The action and its detail."""
        return f"Bayplan {self.action}. {self.detail}".rstrip()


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

    def results(self) -> Iterator[Result]:
        """Yield the three topics of `assess`, the other gains, and what all that took. Empty ones are marked."""
        objectives, overloads, *_ = GAINS
        yield self._result_with_time("overload", overloads, "ended {n} overload{s}", "of overload")
        yield self._result("cost", Figure.NODES_FREED, "freed {n} node{s} for removal")
        yield self._upgrades()
        yield self._result_with_time("objectives", objectives, "restored {n} objective{s}", "of missed objectives")
        yield self._result("room", Figure.PODS_SEATED, "made room for {n} Pending pod{s}")
        yield self._result("disruption", Figure.MOVES, "made {n} move{s}", " ".join(self._side_effects()))

    def _result(self, topic: str, figure: Figure, phrase: str, detail: str = "") -> Result:
        count = self.figures[figure]
        action = phrase.format(n=f"{count:,}" if count else "no", s=_plural_ending(count))
        if self.observed:
            action = f"would have {action}"
        return Result(topic=topic, figure=figure, action=action, detail=detail, is_empty=not (count or detail))

    def _result_with_time(self, topic: str, measure: Measure, phrase: str, of_what: str) -> Result:
        seconds = self.figures[measure.time] if measure.time else 0
        if not seconds:
            return self._result(
                topic, measure.figure, phrase, "The time saved is not known." if seconds is None else ""
            )
        verb = "saved" if seconds > 0 else "added"
        change = f"{verb} an estimated {measure.unit(abs(seconds))} {of_what}"
        if self.figures[measure.figure]:
            subject = "That would have" if self.observed else "That"
            return self._result(topic, measure.figure, phrase, f"{subject} {change}.")
        # An overload that ended before the period can still save time in it.
        return replace(self._result(topic, measure.figure, change), is_empty=False)

    def _upgrades(self) -> Result:
        stuck = self._result("upgrades", Figure.DRAINS_UNBLOCKED, "unblocked drains for {n} workload{s}")
        if not stuck.is_empty and not self.figures[Figure.OUTAGES_AVOIDED]:
            return stuck
        detail = "" if stuck.is_empty else f"It {stuck.action}."
        return self._result("upgrades", Figure.OUTAGES_AVOIDED, "prevented {n} outage{s} in node drains", detail)

    def _side_effects(self) -> Iterator[str]:
        _, not_helpful, downtimes, drains = _COSTS
        would_have = "would have " if self.observed else ""
        if not_helpful.occurs_in(self.figures):
            yield f"{not_helpful.describe(self.figures)}."
        if self.figures[Figure.GAPS]:
            lasting = downtimes.lasting(self.figures)
            in_all = f" ({lasting} in all)" if lasting else ""
            yield f"{downtimes.amount(self.figures)} {would_have}caused downtime{in_all}."
        elif lasting := downtimes.lasting(self.figures):
            yield f"Earlier moves caused {lasting} of downtime."
        if drains.occurs_in(self.figures):
            bound = "up to " if self.observed else ""
            yield f"Drains {would_have}waited {bound}{drains.amount(self.figures)} longer."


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
