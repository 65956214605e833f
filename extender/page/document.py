"""The page as one HTML document, with its style, scripts, licences and data inline."""

import base64
import hashlib
import html
from collections.abc import Mapping
from importlib.resources import files
from string import Template
from typing import Any, Final

import orjson

_LIBRARIES: Final = ("vendor/preact.umd.js", "vendor/hooks.umd.js", "vendor/htm.umd.js")
_SCRIPTS: Final = (
    "common.js",
    "nodes.js",
    "panels.js",
    "consolidation.js",
    "drains.js",
    "services.js",
    "attention.js",
    "figures.js",
    "details.js",
    "app.js",
)


def render_document(title: str, recording: Mapping[str, Any] | None = None) -> str:
    """Return the document; without a `recording` it fetches frames from where it was loaded.

    Its Content Security Policy allows only its own script and style, and no request to another host.
    """
    script = "\n".join(map(_asset, (*_LIBRARIES, *_SCRIPTS)))
    style = _asset("page.css")
    connect = "'self'" if recording is None else "'none'"
    return Template(_asset("page.html")).substitute(
        title=html.escape(title),
        policy=f"default-src 'none'; script-src {csp_hash(script)}; style-src {csp_hash(style)}; img-src data:; "
        f"connect-src {connect}; base-uri 'none'; form-action 'none'",
        style=style,
        script=script,
        # Only "<" can end a script element, and JSON has it only inside strings.
        recording=orjson.dumps(recording).decode().replace("<", "\\u003c"),
        licences="\n".join(f"{name}:\n\n{_asset(f'vendor/LICENSE.{name}')}" for name in ("preact", "htm")),
    )


def _asset(name: str) -> str:
    return files("extender.page").joinpath(f"assets/{name}").read_text(encoding="utf-8")


def csp_hash(source: str) -> str:
    """Return the expression by which a Content Security Policy allows an inline script or style."""
    return f"'sha256-{base64.b64encode(hashlib.sha256(source.encode()).digest()).decode()}'"
