"""A period as lines for the terminal, and as one HTML file in the form of an assessment."""

from collections.abc import Iterator, Mapping
from typing import Final

from bayplan.cluster.period import Period
from bayplan.html.document import Cell, prose, render_cards, render_file, render_table, text
from bayplan.report.moves import Move, MoveHistory, list_moves
from bayplan.terminal import columns
from policies.totals.wording import ESTIMATED, MEASURES, Balance, Figures, Measure, Result, in_utc, in_words
from policies.values.totals import NO_NAMESPACE, OTHER_NAMESPACES, Figure

_NAMESPACES_IN_TEXT: Final = 15
_MOVES_IN_TEXT: Final = 5
_MOVES_IN_HTML: Final = 20
_CARD_TITLES: Final = {"objectives": "latency", "room": "capacity", "disruption": "moves"}


def report_lines(period: Period, history: MoveHistory) -> Iterator[str]:
    """Yield the period, then the results, moves and namespaces of what was done and of what was observed."""
    yield from _heading(period)
    for balance in period.balances:
        results = _results(balance)
        if not results:
            yield from ("", _nothing_happened(balance))
            continue
        yield from ("", balance.title)
        yield from (f"  {result.sentence}" for result in results)
        yield from _move_lines(period, balance, history)
        yield from _namespace_lines(period, balance)
    if method := list(_method(period)):
        yield from ("", *method)


def _heading(period: Period) -> list[str]:
    return [f"Since {in_utc(period.start)} ({in_words(max(0, round(period.now - period.start)))}).", *period.caveats()]


def _results(balance: Balance) -> list[Result]:
    return [result for result in balance.results() if not result.is_empty]


def _nothing_happened(balance: Balance) -> str:
    what = "only observes, and would have made no moves" if balance.observed else "made no moves"
    return f"Bayplan {what}. `bayplan assess` shows what this cluster could gain."


def _moves_title(balance: Balance) -> str:
    return "Moves that it would have made" if balance.observed else "Moves that mattered"


def _method(period: Period) -> Iterator[str]:
    """Explain only the units that the report uses."""
    used = {figure for balance in period.balances for figure in ESTIMATED if balance.figures[figure]}
    if Figure.OVERLOAD_SECONDS in used:
        yield "A node-hour of overload is one node above 90% load for one hour."
    if Figure.OBJECTIVE_SECONDS in used:
        yield "A pod-hour is one pod that misses its latency objective for one hour."
    if used:
        yield "The estimates are cautious: each move is compared, for a limited time, with leaving its pod alone."


def _namespaces(period: Period, balance: Balance) -> dict[str, Figures]:
    """Return the rows of the table. What concerns whole nodes has no namespace, and is only in the results."""
    found = period.by_namespace(observed=balance.observed)
    found.pop(NO_NAMESPACE, None)
    return {"all others" if name == OTHER_NAMESPACES else name: figures for name, figures in found.items()}


def _measures(namespaces: Mapping[str, Figures]) -> list[Measure]:
    return [measure for measure in MEASURES if any(map(measure.occurs_in, namespaces.values()))]


def _move_lines(period: Period, balance: Balance, history: MoveHistory) -> Iterator[str]:
    moves, notes = list_moves(history, balance, start=period.start, most=_MOVES_IN_TEXT)
    if moves or notes:
        yield from ("", _moves_title(balance))
    for move in moves:
        yield f"  {move.time}  {move.pod}, {move.route}"
        yield f"    Why: {move.reason}"
        if move.result:
            yield f"    {move.result}"
    yield from (f"  {note}" for note in notes)


def _namespace_lines(period: Period, balance: Balance) -> Iterator[str]:
    namespaces = _namespaces(period, balance)
    if len(namespaces) <= 1:  # a table of one row would repeat the results
        yield from (line for name in namespaces for line in ("", f"Namespace: {name}"))
        return
    measures = _measures(namespaces)
    rows = list(zip(("", "Namespace"), *map(_in_two_lines, measures), strict=True))
    for name, figures in list(namespaces.items())[:_NAMESPACES_IN_TEXT]:
        rows.append((name, *(measure.amount(figures) for measure in measures)))
    yield from ("", "By namespace")
    yield from (f"  {line.rstrip()}" for line in columns(rows) if line.strip())
    if len(namespaces) > _NAMESPACES_IN_TEXT:
        yield f"  {_NAMESPACES_IN_TEXT} of {len(namespaces):,} rows are shown; --html FILE and -o json have all."


def _in_two_lines(measure: Measure) -> tuple[str, str]:
    words = measure.title.split()
    return " ".join(words[: len(words) // 2]), " ".join(words[len(words) // 2 :])


def report_html(period: Period, history: MoveHistory) -> str:
    parts = [_balance_html(period, balance, history) for balance in period.balances]
    if method := " ".join(_method(period)):
        parts.append(f"<p>{prose(method)}</p>")
    return render_file("Bayplan report", "".join(parts), at=period.now, intro=" ".join(_heading(period)))


def _balance_html(period: Period, balance: Balance, history: MoveHistory) -> str:
    results = _results(balance)
    if not results:
        return f"<section>{prose(_nothing_happened(balance))}</section>"
    days = period.by_day(observed=balance.observed)
    cards = render_cards(
        (_CARD_TITLES.get(result.topic, result.topic), result.gist, result.detail, _daily(days, result.figure))
        for result in results
    )
    moves = _moves_html(period, balance, history)
    return f"<h2>{balance.title}</h2>{cards}{moves}{_namespaces_html(period, balance)}"


def _moves_html(period: Period, balance: Balance, history: MoveHistory) -> str:
    moves, notes = list_moves(history, balance, start=period.start, most=_MOVES_IN_HTML)
    if not moves and not notes:
        return ""
    articles = "".join(map(_move_html, moves))
    return f"<section><h2>{_moves_title(balance)}</h2><p>{text(' '.join(notes))}</p>{articles}</section>"


def _move_html(move: Move) -> str:
    return (
        f"<article><h3>{text(move.pod)}</h3><small>{move.time}, {text(move.route)}</small>"
        f"<p>Why: {text(move.reason)}</p>{text(move.result)}</article>"
    )


def _namespaces_html(period: Period, balance: Balance) -> str:
    namespaces = _namespaces(period, balance)
    if len(namespaces) <= 1:
        return "".join(f"<p>Namespace: {text(name)}</p>" for name in namespaces)
    measures = _measures(namespaces)
    rows = [_cells(name, figures, measures) for name, figures in namespaces.items()]
    table = render_table(["Namespace", *(measure.title for measure in measures)], rows, of="namespaces")
    return f"<section><h2>By namespace</h2>{table}</section>"


def _cells(name: str, figures: Figures, measures: list[Measure]) -> Iterator[Cell]:
    yield name, f"<b>{text(name)}</b>"
    for measure in measures:
        value = figures[measure.figure]
        if value == 0 and not measure.occurs_in(figures):
            yield 0, ""
        else:
            yield "" if value is None else value, f"{measure.amount(figures)}<small>{measure.lasting(figures)}</small>"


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
