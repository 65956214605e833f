"""Builds the manual's site with Sphinx (`make site`), from the same Markdown that is read in the repository."""

import re
import shutil
import tomllib
from pathlib import Path

from sphinx.application import Sphinx

_ROOT = Path(__file__).parents[1]
_CONTENTS = re.compile(r"<!-- contents -->(.*?)<!-- /contents -->", re.DOTALL)
_PAGE_LINK = re.compile(r"\[([^\]]+)\]\(([^)#]+)\.md\)")

project = "Bayplan"
release = tomllib.loads((_ROOT / "pyproject.toml").read_text())["project"]["version"]

extensions = ["myst_parser"]
root_doc = "README"
include_patterns = ["*.md", "docs/**"]
exclude_patterns = [folder.name for folder in _ROOT.iterdir() if folder.is_dir() and folder.name != "docs"]
myst_heading_anchors = 4
highlight_language = "none"
smartquotes = False  # they would turn the dashes of a flag into one

html_theme = "furo"
html_title = f"{project} {release}"
html_static_path = ["site.css"]
html_css_files = ["site.css"]
html_copy_source = html_show_copyright = html_use_index = False


def _add_navigation(_app: Sphinx, _name: str, source: list[str]) -> None:
    """Put the pages that are linked between a page's `contents` comments below it in the sidebar.

    Sphinx's own directive for this would show as a block of code in the repository.
    """
    links = _PAGE_LINK.findall("".join(_CONTENTS.findall(source[0])))
    if entries := "".join(f"{title} <{page}>\n" for title, page in links):
        source[0] += f"\n```{{toctree}}\n:hidden:\n\n{entries}```\n"


def _add_index(app: Sphinx, error: Exception | None) -> None:
    if error is None:
        shutil.copy(app.outdir / f"{root_doc}.html", app.outdir / "index.html")


def setup(app: Sphinx) -> None:
    """Register the two hooks."""
    app.connect("source-read", _add_navigation)
    app.connect("build-finished", _add_index)
