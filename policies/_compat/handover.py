"""Keeps `handover` of `Planner` and `PlanServiceSettings` working.

`renamed.txt` passes the keyword on as `controllers`. Here its value, a `ClosedNodeController` or None, becomes
an entry of those.
"""

# ruff: noqa: ANN401  # the classes are of a higher layer, which this one must not import

import importlib
import warnings
from collections.abc import Callable, Mapping
from functools import wraps
from types import ModuleType
from typing import Any


class _Controllers(dict[str, object]):
    handover: Any = None


def add_handover(module: ModuleType) -> None:
    """Adapt the classes of a module that has just been loaded."""
    if module.__name__ == "descheduler.plans.planner":
        _accept_handover(module.Planner)
    elif module.__name__ == "descheduler.plans.service":
        _accept_handover(module.PlanServiceSettings)
        _after_init(module.PlanService, _connect)


def _accept_handover(kind: Any) -> None:
    _after_init(kind, _convert)
    kind.handover = property(_read, _write, doc="Deprecated: use `controllers`.")


def _after_init(kind: Any, finish: Callable[[Any], None]) -> None:
    init = kind.__init__

    @wraps(init)
    def call(self: object, *args: object, **kwargs: object) -> None:
        init(self, *args, **kwargs)
        finish(self)

    kind.__init__ = call


def _convert(owner: Any) -> None:
    if isinstance(handover := owner.controllers, Mapping):
        return
    controllers = _Controllers()
    if handover is not None:
        emptying = importlib.import_module("descheduler.consolidation.controller")
        controllers.handover = handover
        controllers["consolidation"] = emptying.Consolidator(handover).serve
    object.__setattr__(owner, "controllers", controllers)  # the settings are frozen


def _connect(service: Any) -> None:
    if (handover := getattr(service.planner.controllers, "handover", None)) is not None:
        handover.on_work = service.continue_consolidation


def _read(owner: Any) -> object:
    warnings.warn(f"{type(owner).__name__}.handover is now in `controllers`", DeprecationWarning, stacklevel=2)
    return getattr(owner.controllers, "handover", None)


def _write(owner: Any, handover: object) -> None:
    owner.controllers = handover
    _convert(owner)
