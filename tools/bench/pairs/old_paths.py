"""Lets a row that calls shipped code import today's module names from a commit that has them under older names."""

import importlib
from pathlib import Path
from types import ModuleType
from typing import Final

from bench import commits

_MOVED: Final = commits.ROOT / "policies" / "_compat" / "moved.txt"


def stand_ins_for(tree: Path) -> dict[str, ModuleType]:
    """Return an entry of `sys.modules` for each module that `tree` has only under an older name."""
    stand_ins = {}
    for line in _MOVED.read_text(encoding="utf-8").splitlines():
        is_whole_module = not line.startswith("#") and ":" not in line
        if not is_whole_module:
            continue
        old_name, new_name = line.split()
        if _has_file(tree, old_name) and not _has_file(tree, new_name):
            stand_ins[new_name] = _stand_in(new_name, old_name)
    return stand_ins


def _has_file(tree: Path, module: str) -> bool:
    return tree.joinpath(*module.split(".")).with_suffix(".py").exists()


def _stand_in(new_name: str, old_name: str) -> ModuleType:
    """The old module is imported on first use, so that the row loads no more code than it does on the new side."""
    module = ModuleType(new_name)

    def look_up(name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        return getattr(importlib.import_module(old_name), name)

    vars(module)["__getattr__"] = look_up
    return module
