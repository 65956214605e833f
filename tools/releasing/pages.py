"""`python -m releasing.pages`: makes the manual's commands and sentences follow deploy/published-chart.txt."""

import re
import sys
from pathlib import Path
from typing import Final

from releasing import published
from releasing.passages import PASSAGES
from releasing.published import Release

_CHECKOUTS_CHART: Final = "deploy/chart"
_CHART_IN_COMMAND: Final = re.compile(
    rf"(helm (?:(?:install|upgrade|template) bayplan|show values) )(?:{_CHECKOUTS_CHART}|{published.CHART.pattern})"
)


def render(text: str, *, page: str, release: Release | None) -> str:
    """Return a page as it reads with this release, or with none. The text may be in either state.

    Raises:
        ValueError: the page lacks one of its passages.
    """
    for passage in PASSAGES.get(page, ()):
        as_published = re.escape(passage.published).replace(re.escape("{registry}"), published.REGISTRY)
        found = re.search(f"{re.escape(passage.unpublished)}|{as_published}", text)
        if found is None:
            message = f"{page}: expected {passage.unpublished!r}; reword it in tools/releasing/passages.py too"
            raise ValueError(message)
        wanted = passage.unpublished if release is None else passage.published.format(registry=release.registry)
        text = text[: found.start()] + wanted + text[found.end() :]
    chart = _CHECKOUTS_CHART if release is None else release.chart
    return _CHART_IN_COMMAND.sub(lambda command: command[1] + chart, text)


def read_all(root: Path) -> dict[str, str]:
    """Return the text of each page, by its path in the checkout."""
    files = [root / "README.md", *sorted(root.glob("docs/**/*.md"))]
    return {file.relative_to(root).as_posix(): file.read_text("utf-8") for file in files}


def outdated(root: Path, release: Release | None) -> dict[str, str]:
    """Return the right text of each page that does not have it."""
    pages = read_all(root)
    wanted = {page: render(text, page=page, release=release) for page, text in pages.items()}
    return {page: text for page, text in wanted.items() if text != pages[page]}


def write(root: Path) -> None:
    """Bring the pages of a checkout up to date."""
    for page, text in outdated(root, published.read(root)).items():
        (root / page).write_text(text, "utf-8")


if __name__ == "__main__":
    try:
        write(Path.cwd())
    except ValueError as problem:
        sys.exit(str(problem))
