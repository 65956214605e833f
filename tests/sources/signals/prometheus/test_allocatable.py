"""Node queries in bytes become shares of allocatable memory."""

import numpy as np
import pytest

from policies.values.resources import Resources
from policies.values.signals import Freshness
from sources.prometheus.responses import Series
from sources.signals.grids import NodeNameResolver, tabulate
from sources.signals.prometheus.allocatable import share_of_allocatable
from tests.builders import NOW, make_node
from tests.descheduler.scripted import ScriptedSignals

NODES = {name: make_node(name, allocatable=Resources({"memory": 100})) for name in ("n1", "n2", "n3")}


def grid(**values):
    return ScriptedSignals()._grid(values, np.array([NOW]))


def test_the_nearer_of_the_two_limits_counts_and_a_missing_one_is_not_ignored():
    found = share_of_allocatable(grid(n1=90, n2=50, n3=50), grid(n2=5, n1=40), NODES, resource="memory")

    assert (found.newest("n1"), found.newest("n2")) == pytest.approx((0.9, 0.95))
    assert found.state("n3") is Freshness.MISSING


def test_a_node_whose_pods_are_scraped_twice_is_still_measured():
    twice = [Series({"node": "n1", "instance": one}, [NOW], [50.0]) for one in ("kubelet", "cadvisor")]

    table = tabulate(twice, NodeNameResolver(NODES, ["node"]), np.array([NOW]), merge=True)

    assert (table.values.tolist(), table.trouble) == ([[50.0]], None)
