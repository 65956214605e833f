"""Builds the manual's site with Sphinx (`make site`), from the same Markdown that is read in the repository.

Pagefind then indexes the built pages for the search.
"""

import re
import tomllib
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.writers.html5 import HTML5Translator

_ROOT = Path(__file__).parents[1]
_CONTENTS = re.compile(r"<!-- contents -->(.*?)<!-- /contents -->", re.DOTALL)
_PAGE_LINK = re.compile(r"\[([^\]]+)\]\(([^)#]+)\.md\)")

project = "Bayplan"
release = tomllib.loads((_ROOT / "pyproject.toml").read_text())["project"]["version"]

extensions = ["myst_parser", "sphinx_copybutton"]
root_doc = "docs/README"
include_patterns = ["*.md", "docs/**"]
exclude_patterns = [folder.name for folder in _ROOT.iterdir() if folder.is_dir() and folder.name != "docs"]
myst_heading_anchors = 4
highlight_language = "none"
smartquotes = False  # they would turn the dashes of a flag into one

# In a block with prompts, the button copies the commands without the prompts and the output.
copybutton_prompt_text = "$ "
copybutton_line_continuation_character = "\\"
copybutton_here_doc_delimiter = "EOF"
copybutton_copy_empty_lines = False

html_theme = "furo"
html_title = f"{project} {release}"
html_logo = "logo.svg"
html_favicon = "logo.svg"
templates_path = ["site/templates"]
html_static_path = ["site/static"]
html_css_files = ["site.css"]
html_js_files = [("tables.js", {"defer": "defer"})]
html_copy_source = False
html_show_copyright = False
html_use_index = False
html_context = {
    # These count least in the search.
    "background_pages": (
        "CHANGELOG",
        "CONTRIBUTING",
        "docs/architecture",
        "docs/design/",
        "docs/measurements/",
        "docs/testing",
    ),
    # What readers type when they look for a page that uses other words.
    "keywords": {
        "docs/install": "getting started, quickstart, setup",
        "docs/operate/troubleshoot": "nothing moves, pod won't move, doesn't work, not working",
        "docs/operate/watch-and-stop": "incident, emergency, kill switch",
    },
}


class _TitledSections(HTML5Translator):
    """Lets a search result link to a section. Pagefind looks for an id on the heading, but the section has it."""

    def starttag(self, node: nodes.Element, tagname: str, *arguments: object, **attributes: object) -> str:
        if tagname == "section" and isinstance(node.parent, nodes.section):
            attributes["data-pagefind-title"] = node[0].astext()
        return super().starttag(node, tagname, *arguments, **attributes)


def _add_navigation(_app: Sphinx, name: str, source: list[str]) -> None:
    """Build the sidebar from the landing page: each heading between its `contents` comments is a group of pages.

    Sphinx's own directive for this would show as a block of code in the repository.
    """
    if name != root_doc:
        return
    (contents,) = _CONTENTS.findall(source[0])
    for group in contents.split("\n## ")[1:]:
        caption = group.partition("\n")[0]
        entries = "".join(f"{title} <{page}>\n" for title, page in _PAGE_LINK.findall(group))
        source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n{entries}```\n"


def _add_index(app: Sphinx, error: Exception | None) -> None:
    """Serve the landing page at the site's root too. Its links are relative to docs/, hence the `base`."""
    if error is not None:
        return
    page = f"{root_doc}.html"
    html = (app.outdir / page).read_text("utf-8")
    (app.outdir / "index.html").write_text(html.replace("<head>", f'<head><base href="{page}">', 1), "utf-8")


def setup(app: Sphinx) -> None:
    """Register the hooks."""
    app.set_translator("html", _TitledSections)
    app.connect("source-read", _add_navigation)
    app.connect("build-finished", _add_index)
