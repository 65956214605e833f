"""An assessment as one HTML file to forward."""

from collections.abc import Sequence
from html import escape
from typing import Final

from bayplan.assess.assessment import Assessment
from bayplan.assess.gain import Gain
from bayplan.assess.html.node_map import render_node_map
from bayplan.assess.html.workload_table import render_workload_table
from bayplan.assess.outline import outline, steps_title
from bayplan.assess.summary import summarise
from bayplan.assess.wording import Detail, Section, alerts, describe_source
from bayplan.html.document import bar, prose, render_cards, render_file, text
from bayplan.shipped import locate_files
from policies.totals.wording import in_node_hours

_MOST_DETAILS: Final = 200
_OPEN_DETAILS: Final = 4


def render_report(assessment: Assessment, *, policy: str, commands: list[str], values: str | None = None) -> str:
    steps = "\n".join(text(locate_files(command)) for command in commands)
    advised = f"<p>The values:</p><pre>{escape(values)}</pre>" if values else ""
    if not assessment.judged_by.installed:
        advised += f"<details><summary>A policy to tune later</summary><pre>{escape(policy)}</pre></details>"
    scheduler = ""
    if values:
        for file in assessment.layout.scheduler_files:
            how = text(locate_files(" ".join(file.steps)))
            scheduler += f"<p>{text(file.heading)}</p><pre>{escape(file.text)}</pre><p>{how}</p>"
    cards = render_cards(
        (topic, statement.gist, statement.sentence, "") for topic, statement in summarise(assessment).items()
    )
    body = (
        f'{_panel("alerts", "Read this first", alerts(assessment), gain=None)}<div id="summary">{cards}</div>'
        f"{render_node_map(assessment)}{render_workload_table(assessment)}"
        f"{_panel('findings', 'Findings', outline(assessment), gain=assessment.gain)}"
        f"<section><h2>Next steps</h2>{scheduler}<p>{prose(locate_files(steps_title(assessment, commands)))}:</p>"
        f"<pre>{steps}</pre>{advised}</section>"
    )
    return render_file("Bayplan assessment", body, at=assessment.at, intro=f"{describe_source(assessment)}.")


def _panel(name: str, title: str, sections: Sequence[Section], *, gain: Gain | None) -> str:
    articles = "".join(
        _article(section, more=_gain_bars(gain) if gain and section.is_gain else "") for section in sections
    )
    return f'<section id="{name}"><h2>{title}</h2>{articles}</section>' if sections else ""


def _article(section: Section, *, more: str) -> str:
    items = [*map(_item, section.details[:_MOST_DETAILS])]
    if (left_out := len(section.details) - _MOST_DETAILS) > 0:
        items.append(f"<li>and {left_out:,} more, which -o json lists</li>")
    shown = len(items) if section.is_whole else _OPEN_DETAILS
    if rest := items[shown:]:
        more += f"<details><summary>{len(section.details) - shown:,} more</summary><ul>{''.join(rest)}</ul></details>"
    first = f"<ul>{''.join(items[:shown])}</ul>" if items else ""
    return f"<article><h3>{prose(locate_files(section.headline))}</h3>{first}{more}</article>"


def _item(detail: Detail) -> str:
    notes = "".join(f"<small>{prose(locate_files(note))}</small>" for note in detail.notes)
    return f"<li>{text(detail.subject)}{prose(locate_files(detail.text))}{notes}</li>"


def _gain_bars(gain: Gain) -> str:
    """Draw the overload without and with Bayplan, and say what the estimate assumes."""
    most = max(gain.overload_without, gain.overload_with, 1.0)
    runs = ("without Bayplan", gain.overload_without, "l5"), ("with Bayplan", gain.overload_with, "l4")
    bars = "".join(
        f"<span>{name}</span>{bar((colour, seconds / most))}<span>{in_node_hours(seconds)}</span>"
        for name, seconds, colour in runs
    )
    return (
        f'<div class="gain">{bars}</div><small>A model played the measured CPU usage with and without Bayplan. It '
        "assumes that Bayplan acts everywhere, that moves cost nothing, and that pods wanted no more than they "
        "got. Expect less from real moves.</small>"
    )
