"""Renders docs/reference/chart-values.md from the chart's values.yaml.

There, a comment `## TITLE` begins a section. Any other comment describes the next key, and the keys that follow that
one without a comment of their own.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from manual.heading import heading
from manual.markdown import page, table

_VALUES: Final = Path(__file__).parents[2] / "deploy" / "chart" / "values.yaml"
_KEY: Final = re.compile(r"(?P<indent> *)(?P<key>\w+):(?: (?P<default>.+))?")
_INTRODUCTION: Final = """\
These are the values of Bayplan's Helm chart. Keep yours in one file, `values.yaml`. Most installations need only a few:

```yaml
image: {registry: registry.example/team}
enforce: [shop]
```

`bayplan assess --write-values values.yaml` writes that file for your cluster. \
[Configure Bayplan](../setup/configure.md) says how to apply a change.

Helm rejects unknown keys and wrong values. Where a switch has the default `null`, the preset decides, and `true` or
`false` overrides it. The settings under `policy` are in [Policy and rules](policy.md).
"""


@dataclass
class _Row:
    """Values that share a comment, with their defaults as they are written."""

    meaning: str
    defaults: dict[str, str] = field(default_factory=dict)


def render() -> str:
    """Return the page."""
    blocks = [heading("Chart values", "deploy/chart/values.yaml"), _INTRODUCTION]
    for section in _VALUES.read_text(encoding="utf-8").split("\n## ")[1:]:
        title, *lines = section.splitlines()
        blocks += [f"## {title}", table(("value", "default", "meaning"), map(_cells, _rows(lines)))]
    return page(blocks)


def _rows(lines: list[str]) -> list[_Row]:
    rows: list[_Row] = []
    for path, default, comment in _values(lines):
        if comment:
            rows.append(_Row(comment))
        elif not rows or _parent(next(iter(rows[-1].defaults))) != _parent(path):
            raise ValueError(f"{_VALUES}: {path} needs a comment")
        rows[-1].defaults[path] = default
    return rows


def _values(lines: list[str]) -> Iterator[tuple[str, str, str]]:
    """Yield the path and the default of each value, and the comment right above it."""
    parents: list[str] = []
    comment: list[str] = []
    for line in lines:
        if line.lstrip().startswith("#"):
            comment.append(line.lstrip("# "))
            continue
        if found := _KEY.fullmatch(line):
            parents = [*parents[: len(found["indent"]) // 2], found["key"]]
            if found["default"]:
                yield ".".join(parents), found["default"], " ".join(comment)
        comment = []


def _parent(path: str) -> str:
    return path.rpartition(".")[0]


def _cells(row: _Row) -> tuple[str, str, str]:
    paths = ", ".join(f"`{path}`" for path in row.defaults)
    defaults = ", ".join(f"`{default}`" for default in row.defaults.values())
    return paths, defaults, row.meaning
