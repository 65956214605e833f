"""`assess` leaves the cluster's own kube-scheduler its default sample where that is safe, and says what it costs."""

from pathlib import Path

import pytest

from tests.bayplan.assess.commands import written
from tests.bayplan.assess.objects import STATIC
from tests.raw import raw_node

pytestmark = pytest.mark.slow
HOST = "--layout=control-plane-host"


def cluster(nodes):
    return [*(raw_node(f"n{number}") for number in range(nodes)), STATIC]


def screen_of(result):
    return " ".join(result.stdout.split())


@pytest.mark.parametrize(("nodes", "is_large"), [(100, False), (101, True)])
def test_right_and_cost_come_above_100_nodes(write, nodes, is_large):
    screen = screen_of(write(cluster(nodes), HOST))

    assert written().get("extender", {}).get("nominate", False) is is_large
    assert ("speed.md#what-the-extender-costs" in screen) is is_large
    assert "KubeSchedulerConfiguration" in screen
    assert "percentageOfNodesToScore: 100" not in screen


def test_policy_that_needs_every_node_gets_them_and_no_right(write):
    Path("policy.yaml").write_text("preset: recommended-v2\nplan: {consolidation: {mode: enforce}}")

    screen = screen_of(write(cluster(101), HOST, "--policy=policy.yaml"))

    assert "percentageOfNodesToScore: 100" in screen
    assert "speed.md#what-the-extender-costs" in screen
    assert "nominate" not in written().get("extender", {})


def test_layout_without_the_extender_gets_no_right(write):
    write(cluster(101), "--layout=webhook")

    assert "extender" not in written()
