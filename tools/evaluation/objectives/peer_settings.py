"""The settings of kubernetes-sigs/descheduler that are tried, and how the best is chosen for each trace."""

from collections.abc import Iterator
from itertools import product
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
# By arm and trace, what `best` finds in the stored search.
BEST: Final = {
    "peer": {
        "google": PeerSettings(low=60, high=80, per_node=3, minutes=5),
        "bitbrains": PeerSettings(low=60, high=80, per_node=3, minutes=5),
        "planetlab": PeerSettings(low=70, high=90, per_node=3, minutes=5),
    },
    "peer-overload": {
        "google": PeerSettings(low=70, high=90, per_node=3, minutes=5),
        "bitbrains": PeerSettings(low=80, high=95, per_node=3),
        "planetlab": PeerSettings(low=70, high=90, per_node=3, minutes=5),
    },
}


def best(search: ResultSet, *, arm: str, trace: str) -> PeerSettings:
    """Return the settings with the least time above objectives, or for `peer-overload` on overloaded nodes."""
    figure = _overloaded if arm == "peer-overload" else _missed
    return TRIED[min(TRIED, key=lambda name: figure(search.where(trace=trace, peer=name)))]


def search_table(search: ResultSet) -> str:
    """Return the means of each setting on each trace."""
    head = ["trace", "settings", "runs", "time above objective, %", "time on overloaded nodes, %", "moves"]
    return pages.table(head, _rows(search))


def _missed(runs: ResultSet) -> float:
    """Count the pods without an objective too. The program cannot tell them apart, so they only add evidence."""
    return fmean(runs.values("missed") + runs.values("others_missed"))


def _overloaded(runs: ResultSet) -> float:
    return fmean(runs.values("hot_pod_time"))


def _rows(search: ResultSet) -> Iterator[list[object]]:
    for trace, name in product(TRACES, TRIED):
        if runs := search.where(trace=trace, peer=name):
            means = (_missed(runs), _overloaded(runs), fmean(runs.values("moves")))
            yield [TRACES[trace], name, len(runs), *(f"{mean:.1f}" for mean in means)]
