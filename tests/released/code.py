"""Observes the functions and classes that can be imported from the packages of the wheel, with their parameters."""

import ast
import importlib
import inspect
import tomllib
import warnings
from enum import Enum
from functools import cache
from pathlib import Path

from policies._compat import moved
from policies._compat.renames import renamed
from tests.released.comparing import released

ROOT = Path(__file__).parents[2]


def shipped():
    """Return the names of the packages in the wheel."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())
    wheel = project["tool"]["hatch"]["build"]["targets"]["wheel"]
    return wheel.get("packages") or [one for one in wheel["only-include"] if one not in wheel["sources"]]


def importable():
    """Return the signatures of functions and classes by module: those of a recording, as they answer today."""
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        return {module: _signatures(module, wanted) for module, wanted in released("importable").items()}


def _old_keywords(one):
    """Return the released name of each renamed parameter; `test_compat.py` shows that a call may still use it."""
    qualname = f"{one.__qualname__}.__init__" if inspect.isclass(one) else one.__qualname__
    return {new: old for old, new in renamed().get(one.__module__, {}).get(qualname, {}).items()}


def exported():
    """Return those recorded names of each module that can be imported today, constants and aliases included."""
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        modules = {name: importlib.import_module(name) for name in released("exported")}
        return {name: [one for one in own if hasattr(modules[name], one)] for name, own in released("exported").items()}


def public_names():
    """Return the public names that each module of the wheel defines."""
    return {module: names_in(sources()[module]) for module in _modules()}


def promised_names(recorded):
    """Return the recorded names of each module, and those that released names have moved to."""
    found = {module: {*names} for module, names in recorded.items()}
    for old, new in moved().items():
        module, _, name = new.partition(":")
        found.setdefault(module, set()).update([name] if name else recorded.get(old, ()))
    return found


def names_in(text):
    """Return the public names that a module's text defines."""
    return [name for node in ast.parse(text).body for name in _names(node) if name[0] != "_"]


def _names(node):
    if isinstance(node, ast.If | ast.Try | ast.ExceptHandler | ast.With):
        return [name for inner in ast.iter_child_nodes(node) for name in _names(inner)]
    if isinstance(node, ast.Assign | ast.AnnAssign):
        targets = node.targets if isinstance(node, ast.Assign) else [node.target]
        return [one.id for target in targets for one in ast.walk(target) if isinstance(one, ast.Name)]
    return [node.name] if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef) else []


@cache
def sources():
    """Return the text of each module of the wheel."""
    paths = sorted(path.relative_to(ROOT) for package in shipped() for path in (ROOT / package).rglob("*.py"))
    return {".".join(path.with_suffix("").parts).removesuffix(".__init__"): (ROOT / path).read_text() for path in paths}


def _modules():
    return [module for module in sources() if "._" not in module]


def defined():
    """Return the signatures of every public function and class of the wheel, where it is defined."""
    found = {module: _signatures(module, None) for module in _modules()}
    return {module: own for module, own in found.items() if own}


def _signatures(module, wanted):
    """Return signatures of the wanted names, of those that are defined in the module where none are named."""
    try:
        found = importlib.import_module(module)
    except ModuleNotFoundError:
        return {}
    own = [name for name, one in vars(found).items() if getattr(one, "__module__", "") == module and name[0] != "_"]
    there = {name: getattr(found, name, None) for name in (own if wanted is None else wanted)}
    return {name: signature(one) for name, one in there.items() if inspect.isfunction(one) or inspect.isclass(one)}


def signature(one):
    """Return parameters as they are written, with `=` for any default; an Enum's are its members, each by its name."""
    if inspect.isclass(one) and issubclass(one, Enum):
        return ", ".join(("*", *(f"{member}=" for member in one.__members__)))
    if inspect.isclass(one) and getattr(one.__init__, "__module__", "").startswith("kubernetes."):
        return "*args"  # whatever the installed release of the client takes
    old = _old_keywords(one)
    try:
        told = str(inspect.Signature([_bare(each, old) for each in inspect.signature(one).parameters.values()]))
    except ValueError:  # an exception that takes whatever its base takes
        return "*args"
    return told[1:-1].replace("=0", "=")


def _bare(parameter, old):
    """Return a parameter under its released name, without its type, and with the same default as any other."""
    default = parameter.default if parameter.default is parameter.empty else 0
    return parameter.replace(name=old.get(parameter.name, parameter.name), annotation=parameter.empty, default=default)


def accepts(old, now):
    """Tell whether every call that fits the released signature fits the one of now."""
    if old == "**data":  # a pydantic model shows its fields only once it has been used; the subject `policy` has them
        return True
    (old_places, old_names, needed), (places, known, needs) = _read(old), _read(now)
    return (
        places[: len(old_places)] == old_places
        and (old_names <= known or "**" in now)
        and needs <= needed  # what was optional stays so, and nothing new is demanded
    )


def _read(text):
    """Return the parameters that have a place, the names of all, and of those without a default."""
    words = [word for word in text.split(", ") if word not in {"", "/"}]
    ends = next((at for at, word in enumerate(words) if word.startswith("*")), len(words))
    names = {word.rstrip("=") for word in words if word != "*"}
    needs = {word for word in words if not word.endswith("=") and not word.startswith("*")}
    return [word.rstrip("=") for word in words[:ends]], names, needs
