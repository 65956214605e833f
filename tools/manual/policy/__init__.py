"""Renders docs/reference/policy.md: the introductions in this folder, and the tables of `tables.py`."""

from pathlib import Path
from string import Template
from typing import Final

from manual.heading import heading
from manual.markdown import page
from manual.policy import tables
from policies.model.queries import PLACEHOLDERS

_FOLDER: Final = Path(__file__).parent


def render() -> str:
    """Return the page."""
    introduction = Template(_read("introduction.md")).substitute(
        placeholders="\n".join(f"* `${name}` is {meaning}" for name, meaning in PLACEHOLDERS.items()),
    )
    title = heading("Policy and rules", "policies/model and tools/manual/policy")
    return page([title, introduction, tables.render(), _read("rules.md"), tables.render_rules()])


def _read(name: str) -> str:
    return (_FOLDER / name).read_text(encoding="utf-8")
