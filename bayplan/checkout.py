"""Finds the checkout that this command was installed from, so that messages name pages that can be opened."""

import json
import re
import sys
from functools import cache
from pathlib import Path
from typing import Final
from urllib.parse import unquote, urlsplit

# The pages that messages name. Anything else that looks like a page is the user's text, such as a pod in `docs`.
_PAGES: Final = (
    "docs/install.md",
    "docs/operate/security.md",
    "docs/reference/reasons.md",
    "docs/setup/application-teams.md",
    "docs/setup/large-clusters.md",
    "docs/setup/layouts.md",
    "docs/setup/metrics-sources.md",
    "docs/setup/platforms.md",
    "docs/tasks/make-room.md",
    "docs/tasks/protect-a-service.md",
    "docs/tasks/run-fewer-nodes.md",
)
_ANY_PAGE: Final = "|".join(map(re.escape, _PAGES))
_PAGE: Final = re.compile(rf"(?<![\w/.-])(?P<file>{_ANY_PAGE})(?![\w/-]|\.\w)(?:#[a-z0-9-]+)?")


@cache
def find_checkout() -> Path | None:
    """Return the checkout, or None if the command came from elsewhere or the checkout has been removed."""
    for folder in (Path(__file__).parents[1], _installed_from()):
        if folder is not None and (folder / "docs/install.md").is_file():
            return folder
    return None


def _installed_from() -> Path | None:
    """Return the folder that was given to pip or pipx, which they record in `direct_url.json`."""
    from importlib import metadata  # noqa: PLC0415  # slow to import, and few messages need it

    try:
        origin = json.loads(metadata.distribution("bayplan").read_text("direct_url.json") or "{}")
    except (metadata.PackageNotFoundError, ValueError):
        return None
    address = urlsplit(origin.get("url", ""))
    return Path(unquote(address.path)) if address.scheme == "file" else None


def locate_pages(message: str) -> str:
    """Say where each page is that a message names, such as `docs/install.md`. The package does not contain them."""
    return _PAGE.sub(_locate_page, message)


def _locate_page(page: re.Match[str]) -> str:
    is_from_user = any(page["file"] in argument for argument in sys.argv[1:])
    if is_from_user or Path(page["file"]).is_file():
        return page[0]
    checkout = find_checkout()
    if checkout is None:
        return f"{page[0]} in Bayplan's source repository"
    return f"{checkout}/{page[0]}" if (checkout / page["file"]).is_file() else page[0]
