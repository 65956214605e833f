"""Asks a mock API server of `bench.loads.fleet` about the moves that the descheduler has recorded there."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

import requests

from bench.loads import fleet
from launching.cluster_objects import OWN
from sources.kube.custom_resources import records_path


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """A new EvictionRecord, and the processor seconds that the timed process had used when it arrived."""

    pod: str
    destination: str | None
    processor: float | None

    def __str__(self) -> str:
        return f"{self.pod} to {self.destination}"


@dataclass(frozen=True, slots=True)
class MoveLog:
    """The moves on the server at `url`."""

    url: str

    def time_process(self, pid: int) -> None:
        """Let the server note this process's processor time with each new record."""
        requests.put(self.url + fleet.MOVES, json={"pid": pid}, timeout=60).raise_for_status()

    def take(self) -> list[Move]:
        """Return the moves since the last call, oldest first."""
        answer = requests.post(self.url + fleet.MOVES, timeout=60)
        answer.raise_for_status()
        return [Move(**move) for move in answer.json()["moves"]]

    def forget(self) -> None:
        """Delete the records of the observed moves, so that the next cycle can make them again."""
        requests.delete(self.url + records_path(OWN), timeout=60).raise_for_status()


def processor_between(moves: Sequence[Move]) -> list[float]:
    """Return the processor seconds from each record of one cycle to the next."""
    readings = [move.processor for move in moves if move.processor is not None]
    return [later - earlier for earlier, later in pairwise(readings)]
