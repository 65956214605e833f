"""Prints the findings of many seeds, and decides the exit code."""
# ruff: noqa: T201  # that is its job

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field


@dataclass
class Tally:
    """What the seeds so far have counted and found."""

    _seeds: int = 0
    _failed: int = 0
    _counts: Counter[str] = field(default_factory=Counter)

    def add(self, seed: int, findings: Sequence[str], counts: Counter[str]) -> None:
        """Print a seed's result at once, so that an interrupted run still tells something."""
        self._seeds += 1
        self._failed += bool(findings)
        self._counts += counts
        for finding in findings:
            print(f"seed {seed}: FINDING: {finding}")
        print(f"seed {seed}: {'failed' if findings else 'passed'}, {counts['holds']} holds", flush=True)

    def finish(self) -> int:
        """Print the totals. Return 1 if there was any finding, or else 0."""
        for name, count in sorted(self._counts.items()):
            print(f"{count:7,} {name}")
        print(f"{self._failed:,} of {self._seeds:,} seeds had findings")
        return 1 if self._failed else 0
