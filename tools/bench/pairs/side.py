"""What a row needs to know about the version that it measures, and how it reports to the pair."""

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from multiprocessing.connection import Connection

from launching.services import BAYPLAN


@dataclass(frozen=True, slots=True)
class Figure:
    """A cost of one side. A row may report the same figure several times, and the median then counts."""

    what: str
    value: float


@dataclass(frozen=True, slots=True)
class Decisions:
    """What one side decided, such as `web-1 to node-2`. A figure can be compared only if both did the same work."""

    what: str
    choices: frozenset[str]


@dataclass(frozen=True, slots=True)
class Meeting:
    """A side has reached this point of the row, and waits for the other."""

    point: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Side:
    """The version under test. The defaults describe a row that is measured alone, which waits for nobody.

    `core` is the CPU that both versions share. `nodes` replaces the row's own number of nodes.
    """

    bayplan: str = BAYPLAN
    stand_in_python: str = sys.executable
    core: int | None = None
    nodes: int | None = None
    goes_first: bool = True
    pair: Connection | None = None

    @property
    def launcher(self) -> tuple[str, ...]:
        """The command that starts this version, on the shared core if there is one."""
        if self.core is None:
            return (self.bayplan,)
        return ("taskset", "--cpu-list", str(self.core), self.bayplan)

    def meet(self, point: str) -> None:
        """Wait until the other side has got here too."""
        if self.pair is not None:
            self.pair.send(Meeting(point))
            self.pair.recv()

    @contextmanager
    def in_turn(self, point: str) -> Iterator[None]:
        """Run a block while the other side waits. This is for latencies, which the other side's load would spoil."""
        self.meet(f"{point}: first turn")
        if self.goes_first:
            yield
        self.meet(f"{point}: second turn")
        if not self.goes_first:
            yield
        self.meet(f"{point}: end")

    def report(self, what: str, value: float) -> None:
        """Report a cost. `what` ends with the unit."""
        if self.pair is not None:
            self.pair.send(Figure(what, float(value)))

    def report_decisions(self, what: str, choices: Iterable[str]) -> None:
        """Report what this version decided."""
        if self.pair is not None:
            self.pair.send(Decisions(what, frozenset(choices)))
