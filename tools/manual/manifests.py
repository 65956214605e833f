"""Finds the objects of the chart's manifests, each with its text."""

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, Final

import yaml

from manual.descriptions import ROOT

FILES: Final = ROOT / "deploy/chart/files"
_FOLDERS: Final = ("common", "layouts", "components")
_KIND: Final = re.compile(r"(?m)^kind: (\w+)")


@dataclass(frozen=True, slots=True)
class Manifest:
    """One object. `text` includes the comments above it."""

    path: Path
    text: str
    content: dict[str, Any]

    @property
    def name(self) -> str:
        """The object's name."""
        return str(self.content["metadata"]["name"])


@cache
def of_kind(*kinds: str) -> tuple[Manifest, ...]:
    """Return the objects of some kinds, with those that every layout has first."""
    found: list[Manifest] = []
    for folder in _FOLDERS:
        for path in sorted((FILES / folder).rglob("*.yaml")):
            for text in path.read_text(encoding="utf-8").split("\n---\n"):
                kind = _KIND.search(text)
                if kind and kind[1] in kinds:
                    found.append(Manifest(path, text, yaml.safe_load(text)))
    return tuple(found)
