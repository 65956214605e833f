"""Public traces of CPU use as five-minute means, read from `$BAYPLAN_DATA/usage/NAME.npz`.

The files are never committed, because only one source allows passing it on. `convert.py` makes them.
"""

import os
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Final

import numpy as np

from evaluation.experiments import ResultsError
from policies.values.signals import Floats

TRACES: Final = {"google": "Google", "bitbrains": "Bitbrains", "planetlab": "PlanetLab"}
STEP: Final = 300
SLOTS_PER_DAY: Final = 86400 // STEP
_MISSING: Final = 65535


class MissingTraceError(ResultsError):
    """A trace's file is not there; the message says how to make it."""


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class UsageTrace:
    """Series of CPU use on one clock. `use` is series x slot with NaN for gaps, and a `request` of 0 is unknown."""

    use: Floats
    request: Floats


def trace_path(name: str) -> Path:
    """Return where a trace is kept."""
    folder = os.environ.get("BAYPLAN_DATA")
    if not folder:
        raise MissingTraceError(f"BAYPLAN_DATA is not set: expected a folder for usage/{name}.npz")
    return Path(folder) / "usage" / f"{name}.npz"


def load_trace(name: str) -> UsageTrace:
    """Read a trace by its name."""
    path = trace_path(name)
    if not path.is_file():
        raise MissingTraceError(f"{path} not found: make it with `python -m evaluation.recorded.convert {name} SOURCE`")
    return _read(path)


@cache
def _read(path: Path) -> UsageTrace:
    with np.load(path) as data:
        use = data["use"]
        return UsageTrace(use=np.where(use == _MISSING, np.nan, use), request=data["request"].astype(np.float64))


def save_trace(trace: UsageTrace, path: Path) -> None:
    """Write a trace, rounded to whole units."""
    use = np.where(np.isnan(trace.use), _MISSING, np.clip(trace.use.round(), 0, _MISSING - 1))
    request = np.clip(trace.request.round(), 0, _MISSING - 1)
    path.parent.mkdir(parents=True, exist_ok=True)
    np.savez_compressed(path, use=use.astype(np.uint16), request=request.astype(np.uint16), step=STEP)
