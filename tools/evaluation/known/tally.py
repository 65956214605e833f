"""Prints the findings of many seeds, and decides the exit code."""
# ruff: noqa: T201  # that is its job

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field

from evaluation.known.causes import KnownFinding


@dataclass
class Tally:
    """What the seeds so far have counted and found."""

    _seeds: int = 0
    _failed: int = 0
    _counts: Counter[str] = field(default_factory=Counter)
    _causes: Counter[str] = field(default_factory=Counter)

    def add(self, seed: int, findings: Sequence[str], known: Sequence[KnownFinding], counts: Counter[str]) -> None:
        """Print a seed's result at once, so that an interrupted run still tells something."""
        self._seeds += 1
        self._failed += bool(findings)
        self._counts += counts
        self._causes.update(one.cause for one in known)
        for line in (*(f"known ({one.cause}): {one.text}" for one in known), *(f"NEW: {one}" for one in findings)):
            print(f"seed {seed}: {line}")
        print(f"seed {seed}: {'failed' if findings else 'passed'}, {counts['holds']} holds", flush=True)

    def finish(self) -> int:
        """Print the totals. Return 1 if any finding has no known cause, or else 0."""
        for name, count in sorted(self._counts.items()):
            print(f"{count:7,} {name}")
        for cause, count in sorted(self._causes.items()):
            print(f"{count:7,} known findings: {cause}")
        print(f"{self._failed:,} of {self._seeds:,} seeds had findings of no known cause")
        return 1 if self._failed else 0
