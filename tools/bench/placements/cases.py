"""Every instance of the benchmark by name and seed.

Names: `16x1`, `32x4` (generated: nodes x tiers), `apart-1500x4` (the same with an anti-affinity and a budget for
each workload), `trace-32x4` (snapshots of the published traces, seeds 0 to 4), `bytedance-43-98` (hosts, demand in
percent), `openb-whole-95` and `openb-parts-95` (GPU demand in percent), `mixed` (constraints of every kind).
"""

import re
from functools import cache
from typing import Final

from bench.placements import datasets, fleet, generated
from bench.placements.datasets import load_bytedance, load_openb
from descheduler.solver.problem import Problem
from simulator.traces import generator

SEEDS: Final = (11, 12, 13, 14, 15)
"""The seeds of the tables; nothing was tuned on them."""

_SNAPSHOT: Final = re.compile(r"(\d+)x(\d+)")
_APART: Final = re.compile(r"apart-(\d+)x(\d+)")
_TRACE: Final = re.compile(r"trace-(\d+)x(\d+)")
_BYTEDANCE: Final = re.compile(r"bytedance-(\d+)-(\d+)")
_OPENB: Final = re.compile(r"openb-(whole|parts)-(\d+)")


class UnknownCase(ValueError):  # noqa: N818  # it says what the name is
    """An unknown instance name; the message lists the valid forms."""


def problem(name: str, seed: int) -> Problem:
    """Return an instance.

    Raises:
        Missing: its data set is not here.
        UnknownCase: there is none of this name.
    """
    if name == "mixed":
        return generated.mixed(seed)
    if found := _SNAPSHOT.fullmatch(name):
        return generated.snapshot(generated.SnapshotShape(nodes=int(found[1]), tiers=int(found[2])), seed)
    if found := _APART.fullmatch(name):
        return generated.apart(generated.SnapshotShape(nodes=int(found[1]), tiers=int(found[2])), seed)
    if found := _TRACE.fullmatch(name):
        shape = generator.Shape(nodes=int(found[1]), tiers=int(found[2]))
        return fleet.snapshot(shape, generator.SEEDS[seed % len(generator.SEEDS)])
    if found := _BYTEDANCE.fullmatch(name):
        return datasets.bytedance_problem(_machines(int(found[1])), demand=int(found[2]) / 100, seed=seed)
    if found := _OPENB.fullmatch(name):
        return datasets.openb_problem(_gpus(whole=found[1] == "whole"), demand=int(found[2]) / 100, seed=seed)
    raise UnknownCase(f"unknown instance {name!r}: expected {(__doc__ or '').partition('Names: ')[2].strip()}")


@cache
def _machines(hosts: int) -> datasets.BytedanceCluster:
    return load_bytedance(hosts)


@cache
def _gpus(*, whole: bool) -> datasets.OpenbCluster:
    return load_openb(whole=whole)
