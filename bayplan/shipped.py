"""Finds the manual, the chart and the recipes that come with this command, so that messages name files that exist."""

import re
import shlex
import sys
from contextlib import suppress
from pathlib import Path
from typing import Final

_PACKAGE: Final = Path(__file__).parent
# Holds `docs/` and `deploy/`: the package in a wheel, otherwise the repository. The images have neither folder.
ROOT: Final = _PACKAGE if (_PACKAGE / "docs").is_dir() else _PACKAGE.parent
MANUAL: Final = "docs/README.md"
# Narrow enough to miss the user's names, such as a pod in the namespace `docs`, or kubectl's `deploy/NAME`.
_PATH: Final = re.compile(
    r"(?<![\w/.-])(?:docs/[\w/-]+\.md|deploy/(?:chart|recipes)/(?:[\w/.-]*[\w/])?)(?![\w/-]|\.\w)"
)


def locate_files(message: str) -> str:
    """Replace each shipped file that a message names, such as `docs/install.md`, by its path on this machine."""
    return _PATH.sub(lambda found: _locate(found[0]), message)


def _locate(name: str) -> str:
    shipped = ROOT / name
    is_from_user = any(name in argument for argument in sys.argv[1:])
    with suppress(OSError):  # the name is too long for a file, or the working directory is gone
        if not is_from_user and shipped.exists() and Path.cwd() != ROOT:
            return shlex.quote(str(shipped))
    return name
