"""Keeps the import paths of earlier releases working: an old name gives the new object and a DeprecationWarning.

`moved.txt` has one line for a module that has moved, and one for each name that went elsewhere or was renamed.
It is read only when an import would fail. This is in the lowest package so that all others can install it.

Read `moved.txt` first. `renamed.txt` lists the old keywords, attributes and methods.
"""

import importlib
import sys
import warnings
from collections.abc import Collection, Sequence
from functools import cache, partial
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import ModuleType
from typing import Final

from policies._compat.handover import add_handover
from policies._compat.methods import add_retired_methods
from policies._compat.renames import add_old_names

_PACKAGES: Final = ("bayplan.", "descheduler.", "extender.", "policies.", "simulator.", "sources.", "webhook.")
_TABLE: Final = Path(__file__).with_name("moved.txt")


def install() -> None:
    """Install the finder ahead of Python's path finder, once."""
    if not any(isinstance(finder, _Finder) for finder in sys.meta_path):
        sys.meta_path.insert(sys.meta_path.index(PathFinder), _Finder())


@cache
def moved() -> dict[str, str]:
    """Return the new place of each old `module` and `module:name`."""
    lines = _TABLE.read_text(encoding="utf-8").splitlines()
    return dict(line.split() for line in lines if not line.startswith("#"))


class _Finder:
    """Finds Bayplan's modules as Python would, and stands in for those that are gone."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if not name.startswith(_PACKAGES):
            return None
        spec = PathFinder.find_spec(name, path, target)
        if spec is None or spec.origin is None:  # without an origin: a folder that only stale bytecode keeps alive
            if name in moved():
                return ModuleSpec(name, _RemovedModuleLoader(name, str(_TABLE)), is_package=True)
        elif isinstance(spec.loader, SourceFileLoader):
            spec.loader = _ModuleLoader(name, spec.origin)
        return spec


class _ModuleLoader(SourceFileLoader):
    """Loads an existing module and resolves the names that have moved out of it (PEP 562)."""

    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        add_old_names(module)
        add_handover(module)
        add_retired_methods(module)
        vars(module).setdefault("__getattr__", partial(_resolve, self.name, path=vars(module).get("__path__")))


class _RemovedModuleLoader(SourceFileLoader):
    """Creates a stand-in for a removed module, which looks every name up in its new place."""

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__getattr__"] = partial(_resolve, self.name)
        vars(module)["__dir__"] = partial(_old_names, self.name)
        if not any(old.startswith(f"{self.name}.") for old in moved()):
            del module.__path__  # not a package; a package would be asked for each name twice, and warn twice


def _resolve(module: str, name: str, *, path: Sequence[str] | None = None) -> object:
    if name == "__all__" and module in moved():  # for `from module import *`
        return _old_names(module)
    # `from package import module` asks for the attribute first, which must not read the table.
    is_module = path is not None and PathFinder.find_spec(f"{module}.{name}", path) is not None
    place = None if name.startswith("_") or is_module else _new_place(module, name)
    if place is None:
        raise AttributeError(f"module {module!r} has no attribute {name!r}")
    new_module, new_name = place.split(":")
    warnings.warn(f"{module}.{name} is now {new_module}.{new_name}", DeprecationWarning, stacklevel=2)
    return getattr(importlib.import_module(new_module), new_name)


def _new_place(module: str, name: str) -> str | None:
    """Return where an old name is now, as `module:name`, or None if it is nowhere."""
    if place := moved().get(f"{module}:{name}"):
        return place
    is_old_submodule = f"{module}.{name}" in moved()  # Python imports that next
    if is_old_submodule or name not in _names_after_move(module):
        return None
    return f"{moved()[module]}:{name}"


def _old_names(module: str) -> list[str]:
    prefix = f"{module}:"
    listed = [old.removeprefix(prefix) for old in moved() if old.startswith(prefix)]
    return [*listed, *(name for name in _names_after_move(module) if not name.startswith("_"))]


def _names_after_move(module: str) -> Collection[str]:
    new_module = moved().get(module)
    return () if new_module is None else vars(importlib.import_module(new_module))
