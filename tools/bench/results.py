"""Benchmark results and a description of the machine, rendered as Markdown."""

import os
import platform
import sysconfig
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from importlib.metadata import version
from pathlib import Path
from typing import Final

import numpy as np

GROWTH: Final = 10
_MOST_GROWTH: Final = 12
_PACKAGES: Final = ("flask", "gunicorn", "numpy", "orjson")

_MET: Final = {True: "yes", False: "**no**", None: ""}


def load_average() -> str:
    """Return the load average of the last minute."""
    return f"{os.getloadavg()[0]:.1f}"


def machine_facts() -> dict[str, str]:
    """Return machine and versions in words."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    packages = ", ".join(f"{name} {version(name)}" for name in _PACKAGES)
    has_pgo = "--enable-optimizations" in (sysconfig.get_config_var("CONFIG_ARGS") or "")
    build = "with PGO" if has_pgo else "without PGO"
    return {
        "machine": f"{_processor()}, {os.cpu_count()} CPUs, {memory:.0f} GiB, Linux {platform.release()}",
        "versions": f"Python {platform.python_version()} {build}, {packages}",
    }


def _processor() -> str:
    for line in Path("/proc/cpuinfo").read_text().splitlines():
        name, _, value = line.partition(":")
        if name.strip() == "model name":
            return value.strip()
    return platform.machine()


@dataclass(frozen=True, slots=True, kw_only=True)
class BenchResult:
    """One measurement. `ratio` compares with a reference in the same run, where there is one.

    `cells` are its row on the published page, if it has one. Targets are only printed and stored.
    """

    row: str
    what: str
    target: str
    seen: str
    met: bool | None  # None: there is no target
    ratio: str = ""
    remarks: str = ""
    cells: Sequence[str] = ()


def growth_result(row: str, what: str, *, few: float, many: float) -> BenchResult:
    """Return the line that compares a cost on a cluster of `GROWTH` times the size with that on the small one."""
    seen = f"{many:.4g} ÷ {few:.3g}"
    return BenchResult(
        row=row,
        what=what,
        target=f"≤ {_MOST_GROWTH}",
        seen=seen,
        ratio=f"{many / few:.1f}",
        met=many <= _MOST_GROWTH * few,
        cells=(what, f"{seen} = {many / few:.1f}"),
    )


@dataclass(frozen=True, slots=True)
class DurationSample:
    """A sample of durations in seconds."""

    values: Sequence[float]

    def at(self, percent: float) -> float:
        """Return a percentile, rounded up to the next sample so that it is never optimistic."""
        return float(np.percentile(self.values, percent, method="higher"))

    @property
    def largest(self) -> float:
        """Return the largest."""
        return max(self.values)

    @property
    def brief(self) -> str:
        """Return p50 and p99."""
        return f"{self.at(50) * 1e3:.1f} / {self.at(99) * 1e3:.1f} ms"

    def __str__(self) -> str:
        parts = [f"p{percent} {self.at(percent) * 1e3:.1f}" for percent in (50, 90, 99)]
        return ", ".join([*parts, f"max {self.largest * 1e3:.1f} ms"])


def table(results: Iterable[BenchResult]) -> str:
    """Return the table."""
    head = ["row", "what", "target", "seen", "ratio", "met", "remarks"]
    lines = [head, ["---"] * len(head)]
    lines += [
        [f"`{one.row}`", one.what, one.target, one.seen, one.ratio, _MET[one.met], one.remarks] for one in results
    ]
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


def markdown(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a Markdown table."""
    first, *rest = (f"| {' | '.join(line)} |\n" for line in (head, *rows))
    return "".join([first, "|---" * len(head) + "|\n", *rest])


def format_facts(values: Mapping[str, str]) -> str:
    """Format the conditions of a measurement as a Markdown list."""
    return "".join(f"* {name}: {value}\n" for name, value in values.items())
