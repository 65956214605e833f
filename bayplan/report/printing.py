"""A period as lines for the terminal, and as one HTML file in the form of an assessment."""

from collections.abc import Iterator, Mapping
from itertools import groupby
from typing import Final

from bayplan.assess.html.document import Cell, render_cards, render_file, render_table
from bayplan.assess.html.markup import prose, text
from bayplan.explain.printing import columns
from bayplan.report.period import Period
from policies.totals.wording import GAINS, MEASURES, Balance, Figures, Measure, in_utc, in_words
from policies.values.totals import NO_NAMESPACE, OTHER_NAMESPACES, Figure

_COLUMNS: Final = 120
_MOST_NAMESPACES: Final = 15
_NAMES: Final = {NO_NAMESPACE: "(nodes)", OTHER_NAMESPACES: "(others)"}
_METHOD: Final = (
    "Time saved is a cautious estimate (est.): each move is compared, for a limited time, with leaving its pod alone.",
    "Overload is the time that nodes spend above 90%, as in `bayplan assess`.",
    "Only what the policy turns on can gain anything; `bayplan assess` shows what else would.",
)


def report_lines(period: Period) -> Iterator[str]:
    """Yield the period, then for what was done and what was observed the sentences and the namespaces."""
    yield from _heading(period)
    for balance in period.balances:
        yield from ("", balance.title, *(f"  {result.sentence}" for result in balance.results()))
        if names := period.by_namespace(observed=balance.observed):
            shown = _measures(names)
            rows = [*[*names.items()][:_MOST_NAMESPACES], ("in all", balance.figures)]
            lines = _table(rows, shown)
            if max(map(len, lines)) > _COLUMNS:
                lines = [line for _, part in groupby(shown, GAINS.__contains__) for line in _table(rows, [*part])]
            yield from lines
        if len(names) > _MOST_NAMESPACES:
            yield f"  {_MOST_NAMESPACES} of {len(names):,} rows are shown; --html FILE and -o json have all."
    yield from ("", *_METHOD)


def _table(rows: list[tuple[str, Figures]], shown: list[Measure]) -> list[str]:
    heads = zip(("", "Namespace"), *map(_in_two_lines, shown), strict=True)
    cells = ((_NAMES.get(name, name), *(measure.cell(figures) for measure in shown)) for name, figures in rows)
    return ["", *(f"  {line.rstrip()}" for line in columns([*heads, *cells]) if line.strip())]


def _in_two_lines(measure: Measure) -> tuple[str, str]:
    words = measure.title.split()
    return " ".join(words[: len(words) // 2]), " ".join(words[len(words) // 2 :])


def _heading(period: Period) -> list[str]:
    return [f"Since {in_utc(period.start)} ({in_words(max(0, round(period.now - period.start)))}).", *period.caveats()]


def _measures(names: Mapping[str, Figures]) -> list[Measure]:
    return [measure for measure in MEASURES if any(map(measure.occurs_in, names.values()))]


def report_html(period: Period) -> str:
    """Return the whole document."""
    balances = "".join(_balance(period, balance) for balance in period.balances)
    intro = " ".join(_heading(period))
    return render_file("Bayplan report", f"{balances}<p>{prose(' '.join(_METHOD))}</p>", at=period.now, intro=intro)


def _balance(period: Period, balance: Balance) -> str:
    days = period.by_day(observed=balance.observed)
    names = period.by_namespace(observed=balance.observed)
    cards = render_cards(
        (result.topic, result.gist, result.sentence, _daily(days, result.figure)) for result in balance.results()
    )
    shown = _measures(names)
    rows = [[*_cells(_NAMES.get(name, name), figures, shown)] for name, figures in names.items()]
    table = render_table(["Namespace", *(measure.title for measure in shown)], rows, of="namespaces")
    by_namespace = f"<section><h2>By namespace</h2>{table}</section>" if names else ""
    return f"<h2>{balance.title}</h2>{cards}{by_namespace}"


def _cells(name: str, figures: Figures, shown: list[Measure]) -> Iterator[Cell]:
    yield name, f"<b>{text(name)}</b>"
    for measure in shown:
        yield -(figures[measure.figure] or 0), f"{measure.amount(figures)}<small>{measure.lasting(figures)}</small>"


def _daily(days: Mapping[str, Figures], figure: Figure) -> str:
    """Draw a figure with a bar for each day."""
    amounts = {date: max(0, figures[figure] or 0) for date, figures in days.items()}
    if len(days) <= 1 or not (most := max(amounts.values())):
        return ""
    bars = "".join(
        f'<rect x="{at}.1" y="{most - amount}" width="0.8" height="{amount}"><title>{date}: {amount:,}</title></rect>'
        for at, (date, amount) in enumerate(amounts.items())
    )
    return (
        f'<svg class="days {"l4" if figure is Figure.MOVES else "l3"}" viewBox="0 0 {len(days)} {most}" '
        f'preserveAspectRatio="none" aria-hidden="true">{bars}</svg><small class="axis"><span>{min(days)}</span>'
        f"<span>up to {most:,} a day</span><span>{max(days)}</span></small>"
    )
