"""The generated pages, and how they are written."""

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final

from manual import chart_values, commands, metrics, permissions, policy, reasons

FOLDER: Final = Path(__file__).parents[2] / "docs" / "reference"
PAGES: Final[Mapping[str, Callable[[], str]]] = {
    "policy.md": policy.render,
    "commands.md": commands.render,
    "chart-values.md": chart_values.render,
    "reasons.md": reasons.render,
    "metrics.md": metrics.render,
    "permissions.md": permissions.render,
}


def write(folder: Path) -> None:
    """Write every page into a folder."""
    folder.mkdir(parents=True, exist_ok=True)
    for name, render in PAGES.items():
        (folder / name).write_text(render(), encoding="utf-8")
