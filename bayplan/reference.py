"""`python -m bayplan.reference [FOLDER]`: writes the settings, rules and safety checks as Markdown, without a checkout.

The pages of the manual contain the same texts. `make docs` writes those.
"""

import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final

from policies.eviction.rails import reference
from policies.model import reference as policy

FOLDER: Final = Path("build/reference")
PAGES: Final[Mapping[str, Callable[[], str]]] = {
    "policy.md": policy.render,
    "rails.md": reference.render,
    "rules.md": policy.render_rules,
}


def write(folder: Path) -> None:
    """Write every page into a folder."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, render in PAGES.items():
        (folder / name).write_text(render(), encoding="utf-8")


if __name__ == "__main__":
    write(Path(sys.argv[1]) if len(sys.argv) > 1 else FOLDER)
