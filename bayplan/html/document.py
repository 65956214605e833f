"""The parts that the files of `assess` and `report` share. They load nothing, and read the same without a script."""

import math
import re
from collections.abc import Iterable, Sequence
from html import escape
from importlib.resources import files

from extender.page.document import csp_hash
from policies.totals.wording import in_utc
from policies.values.formatting import printable

type Cell = tuple[str | float, str]  # the key by which `report.js` sorts, and HTML


def render_file(title: str, body: str, *, at: float, intro: str) -> str:
    """Return a whole document around some HTML."""
    style, script = (files("bayplan.html").joinpath(f"report.{suffix}").read_text("utf-8") for suffix in ("css", "js"))
    allowed = f"default-src 'none'; style-src 'unsafe-inline'; script-src {csp_hash(script)}; base-uri 'none'"
    return (
        f'<!doctype html><html lang="en"><meta charset="utf-8"><title>{title}</title>'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f'<meta http-equiv="Content-Security-Policy" content="{allowed}">'
        f"<style>{style}</style><main><h1>{title}</h1><p>{in_utc(at)}. {prose(intro)}</p>"
        f"{body}</main><script>{script}</script></html>\n"
    )


def render_cards(cards: Iterable[tuple[str, str, str, str]]) -> str:
    """Return a card for each topic, gist, sentence and picture."""
    sections = (
        f"<section><h2>{topic}</h2><b>{text(gist)}</b><p>{text(sentence)}</p>{picture}</section>"
        for topic, gist, sentence, picture in cards
    )
    return f'<div class="cards">{"".join(sections)}</div>'


def render_table(heads: Sequence[str], rows: Iterable[Iterable[Cell]], *, of: str, verdicts: Iterable[str] = ()) -> str:
    """Return a table that the script sorts, filters, counts and folds. A cell may begin with one of `verdicts`."""

    def cell(head: str, content: Cell) -> str:
        return f'<td data-head="{head}" data-key="{text(str(content[0]))}">{content[1]}</td>'

    head = "".join(f'<th scope="col"><button type="button">{title}</button></th>' for title in heads)
    body = "".join(f"<tr>{''.join(map(cell, heads, row, strict=False))}</tr>" for row in rows)
    return (
        f'<div class="rows"><input type="search" aria-label="Filter the {of}" placeholder="Filter the {of}" hidden>'
        f' <output></output><table data-verdicts="{",".join(verdicts)}">'
        f"<thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"
        '<button type="button" class="more" hidden></button></div>'
    )


def text(words: str) -> str:
    return escape(printable(words))


def prose(words: str) -> str:
    """Escape a sentence, and set what it has in backticks as code."""
    return re.sub("`([^`]+)`", r"<code>\1</code>", text(words))


def bar(*layers: tuple[str, float]) -> str:
    """Draw shares over one another, each in the colour of its class. An unknown share is left out."""
    known = ((name, min(max(share, 0), 1)) for name, share in layers if not math.isnan(share))
    boxes = "".join(f'<rect class="{name}" width="{share:.1%}" height="100%"/>' for name, share in known)
    return f'<svg class="bar" aria-hidden="true">{boxes}</svg>'
