"""Reads docs/reference/cli.md, and finds the options that it leaves out."""

from collections.abc import Iterable
from pathlib import Path

import click

PAGE = (Path(__file__).parents[2] / "docs" / "reference" / "cli.md").read_text()
SHARED_OPTIONS = {"--kubeconfig", "--context", "--namespace"}  # these stand once, in the first table


def undocumented(options: Iterable[click.Parameter], page: str) -> list[str]:
    """Return the options that have no row of their own with all their variables and their default."""
    rows = page.splitlines()
    missing = []
    for option in options:
        if not isinstance(option, click.Option) or option.name == "help" or option.hidden:
            continue
        variables = [option.envvar] if isinstance(option.envvar, str) else list(option.envvar or ())
        default = str(option.default) if isinstance(option.default, str | int | Path) and option.default else ""
        begin = (f"| `{option.opts[0]} ", f"| `{option.opts[0]}` ")
        if not any(
            row.startswith(begin) and default in row and all(f"`{variable}`" in row for variable in variables)
            for row in rows
        ):
            missing.append(option.opts[0])
    return missing
