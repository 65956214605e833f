"""Keeps released keywords, attributes and methods working after a rename, with a DeprecationWarning.

`renamed.txt` lists them. They are added to a module as it is loaded, so the code itself carries no aliases.
"""

import warnings
from collections.abc import Callable, Mapping
from functools import cache, reduce, wraps
from pathlib import Path
from types import ModuleType
from typing import Final, TypeAlias

_TABLE: Final = Path(__file__).with_name("renamed.txt")

NewNames: TypeAlias = Mapping[str, str]
"""The new name for each old one."""


@cache
def renamed() -> Mapping[str, Mapping[str, NewNames]]:
    """Return the renames by module, and by the qualified name of a function or class in it."""
    modules: dict[str, dict[str, NewNames]] = {}
    for line in _TABLE.read_text(encoding="utf-8").splitlines():
        if not line.startswith("#"):
            place, *pairs = line.split()
            module, qualname = place.split(":")
            modules.setdefault(module, {})[qualname] = dict(pair.split("=") for pair in pairs)
    return modules


def add_old_names(module: ModuleType) -> None:
    """Give the module's classes their old attributes, and its functions and methods their old keywords."""
    for qualname, names in renamed().get(module.__name__, {}).items():
        *path, name = qualname.split(".")
        owner = reduce(getattr, path, module)
        target = vars(owner)[name]
        if isinstance(target, type):
            for old, new in names.items():
                setattr(target, old, _alias(qualname, old, new))
        elif isinstance(target, classmethod | staticmethod):
            setattr(owner, name, type(target)(_accept_old_keywords(target.__func__, qualname, names)))
        else:
            setattr(owner, name, _accept_old_keywords(target, qualname, names))


def _alias(qualname: str, old: str, new: str) -> property:
    def warn() -> None:
        warnings.warn(f"{qualname}.{old} is now {qualname}.{new}", DeprecationWarning, stacklevel=3)

    def read(instance: object) -> object:
        warn()
        return getattr(instance, new)

    def write(instance: object, value: object) -> None:
        warn()
        setattr(instance, new, value)

    return property(read, write, doc=f"Deprecated: use `{new}`.")


def _accept_old_keywords(function: Callable[..., object], qualname: str, names: NewNames) -> Callable[..., object]:
    @wraps(function)
    def call(*args: object, **kwargs: object) -> object:
        if not kwargs:
            return function(*args)
        for old, new in names.items():
            if old in kwargs:
                warnings.warn(f"{qualname}: the argument {old} is now {new}", DeprecationWarning, stacklevel=2)
                kwargs[new] = kwargs.pop(old)  # overwrites: `dataclasses.replace` passes the current value as well
        return function(*args, **kwargs)

    return call
