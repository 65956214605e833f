"""A Sphinx extension that writes the text of every section to `sections.js`, which `static/search.js` searches."""

import json
from collections.abc import Iterator

from docutils import nodes
from sphinx.application import Sphinx


def _own_text(section: nodes.section) -> str:
    """Return a section's text without its heading and its subsections."""
    skipped = (nodes.title, nodes.section, nodes.raw, nodes.comment)
    parts = (child.astext() for child in section.children if not isinstance(child, skipped))
    return " ".join(" ".join(parts).split())


def _sections(app: Sphinx) -> Iterator[dict[str, str]]:
    # The landing page only lists the titles of the other pages.
    for page in sorted(app.env.found_docs - {app.config.root_doc}):
        document = app.env.get_doctree(page)
        for markup in [*document.findall(nodes.raw)]:  # the markers around generated figures
            markup.parent.remove(markup)
        for section in document.findall(nodes.section):
            yield {
                "page": page,
                "title": app.env.titles[page].astext(),
                "heading": section[0].astext(),
                "anchor": section["ids"][0],
                "text": _own_text(section),
            }


def _write(app: Sphinx, error: Exception | None) -> None:
    if error is None:
        # A script, not JSON, because a browser fetches no data for a site that is opened from the disk.
        (app.outdir / "sections.js").write_text(f"const SECTIONS = {json.dumps([*_sections(app)])};\n", "utf-8")


def setup(app: Sphinx) -> None:
    """Register the hook."""
    app.connect("build-finished", _write)
