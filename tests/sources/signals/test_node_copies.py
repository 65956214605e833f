"""What a child process is told about nodes."""

from dataclasses import replace

import pytest

from policies.values.cluster import NodeCondition, Taint
from sources.signals.node_copies import NodeChanges, for_signals
from tests.builders import make_node, make_resources

SENT = {name: make_node(name) for name in ("n1", "n2")}


@pytest.mark.parametrize(
    "change",
    [
        {"allocatable": make_resources(memory=1)},
        {"labels": {"pool": "batch"}},
        {"addresses": ("192.0.2.1",)},
        {"taints": (Taint("virtual-kubelet.io/provider", "", "NoSchedule"),)},
        {"ready": False},
    ],
    ids=lambda change: next(iter(change)),
)
def test_only_the_node_that_changed_is_sent_again(change):
    nodes = SENT | {"n1": replace(SENT["n1"], **change)}

    changes = NodeChanges.between(SENT, nodes)

    assert [*changes.changed] == ["n1"]
    assert changes.applied_to(SENT) == nodes


def test_a_change_that_no_reader_looks_at_is_not_sent():
    nodes = SENT | {"n1": replace(SENT["n1"], conditions=(NodeCondition("DiskPressure", "True"),))}

    assert NodeChanges.between(SENT, nodes) == NodeChanges(changed={})


def test_nodes_come_and_go():
    nodes = {"n2": SENT["n2"], "n3": make_node("n3", annotations={"a": "b"})}

    assert NodeChanges.between(SENT, nodes).applied_to(SENT) == {"n2": SENT["n2"], "n3": for_signals(nodes["n3"])}
