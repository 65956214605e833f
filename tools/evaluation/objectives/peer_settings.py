"""The settings of kubernetes-sigs/descheduler that are tried, and how the best is chosen for each trace."""

from collections.abc import Iterator
from statistics import fmean
from typing import Final

from evaluation import pages
from evaluation.experiments import ResultSet
from evaluation.peer.program import PeerSettings
from evaluation.recorded.traces import TRACES

SEEDS: Final = range(3, 6)  # none of them is published
TRIED: Final = {
    str(settings): settings
    for settings in (
        PeerSettings(low=50, high=70),
        PeerSettings(low=60, high=80),
        PeerSettings(low=70, high=90),
        PeerSettings(low=80, high=95),
        PeerSettings(low=10, high=10, deviation=True),
        PeerSettings(low=10, high=20, deviation=True),
        PeerSettings(low=10, high=30, deviation=True),
        PeerSettings(low=60, high=80, minutes=5),
        PeerSettings(low=70, high=90, minutes=5),
        PeerSettings(low=5, high=5, deviation=True, minutes=5),
        PeerSettings(low=10, high=10, deviation=True, minutes=5),
        PeerSettings(low=10, high=20, deviation=True, minutes=5),
        PeerSettings(low=70, high=90, per_node=3),
        PeerSettings(low=10, high=20, deviation=True, per_node=3),
        PeerSettings(low=60, high=80, per_node=3, minutes=5),
        PeerSettings(low=80, high=95, per_node=3),
        PeerSettings(low=70, high=90, per_node=3, minutes=5),
        PeerSettings(low=70, high=90, per_node=6, minutes=5),
        PeerSettings(low=60, high=80, per_node=6, minutes=5),
    )
}


def search_table(search: ResultSet) -> str:
    """Return the means of each setting on each trace, best first."""
    head = ["trace", "settings", "runs", "time above objective, %", "time on overloaded nodes, %", "moves"]
    return pages.table(head, _rows(search))


def ranked(search: ResultSet, trace: str) -> list[str]:
    """Return the settings that have run on a trace, the one with the least time above objectives first."""
    runs = {name: search.where(trace=trace, peer=name) for name in TRIED}
    return sorted((name for name in TRIED if runs[name]), key=lambda name: _missed(runs[name]))


def _missed(runs: ResultSet) -> float:
    """Count the pods without an objective too. The program cannot tell them apart, so they only add evidence."""
    return fmean(runs.values("missed") + runs.values("others_missed"))


def _rows(search: ResultSet) -> Iterator[list[object]]:
    for trace, title in TRACES.items():
        for name in ranked(search, trace):
            runs = search.where(trace=trace, peer=name)
            means = (_missed(runs), fmean(runs.values("hot_pod_time")), fmean(runs.values("moves")))
            yield [title, name, len(runs), *(f"{mean:.1f}" for mean in means)]
