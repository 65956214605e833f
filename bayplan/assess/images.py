"""Says how to push Bayplan's images, which are built from the source that this command was installed from."""

import json
from contextlib import suppress
from importlib import metadata
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit


def how_to_push() -> str:
    """Return the command, and where to run it."""
    return f"`make push REGISTRY=HOST/PATH` in {_source()} (docs/install.md#1-build-the-images)"


def _source() -> str:
    origin = _origin()
    url = origin.get("url", "")
    if "vcs_info" in origin:
        return f"a clone of {url} at {origin['vcs_info']['commit_id']}"
    if "dir_info" in origin and ((folder := Path(unquote(urlsplit(url).path))) / "Makefile").is_file():
        return "this folder" if folder == Path.cwd() else str(folder)
    return "the source that this package was built from"


def _origin() -> dict[str, Any]:
    """Return what pip, pipx and uv record about a package that came from no index."""
    with suppress(metadata.PackageNotFoundError, ValueError):
        return dict(json.loads(metadata.distribution("bayplan").read_text("direct_url.json") or "{}"))
    return {}
