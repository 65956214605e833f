"""What `doctor` and `explain` say about the history of use."""

import numpy as np
import pytest

from bayplan.doctor.signals.history import check_history
from policies.buoyancy.expected_use import ExpectedUse, ReplicaUse
from policies.placement.saved_ranking import save_deviations
from policies.values.pods import Owner
from policies.values.signals import Confidence, NodeStanding
from sources.signals.reader import Inventory
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests import recordings
from tests.bayplan.explain.commands import explain
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.extender.scores.ranked import BY_DAY
from tests.sources.signals.history_fake import POLICY, Prometheus


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        (Prometheus(), []),
        (Prometheus(since=NOW - 7 * 3600), [("note", "cpu.history: found 6 h of past usage")]),
        (Prometheus(since=NOW + 1), [("note", "cpu.history: found less than an hour")]),
        (Prometheus(most=0), [("warning", "cpu.history: past usage cannot be read")]),
    ],
)
def test_doctor_says_how_much_history_there_is(source, expected):
    found = [*check_history(POLICY, source, Inventory(nodes={"n0": make_node("n0")}), at=NOW)]

    assert [(one.severity, one.seen[: len(text)]) for one, (_, text) in zip(found, expected, strict=True)] == expected


def snapshot():
    """Return two nodes, of which the emptier one runs a pod that peaks together with the pending pod `shop-1`."""
    places = {"day-0": "n1", "night-0": "n2", "shop-0": "n3", "shop-1": None}
    pods = [make_pod(name, node=node, owner=Owner("StatefulSet", name[:-2])) for name, node in places.items()]
    row = {f"default/{name}": at for at, name in enumerate(("day", "night", "shop"))}
    past = np.array([BY_DAY, 2.5 - BY_DAY, BY_DAY / 2])
    expected = ExpectedUse(replicas={"cpu": ReplicaUse.of(row, np.ones(3), past)})
    standings = {
        name: NodeStanding(node=name, confidence=Confidence.FULL, headroom=1 - use, scores={"cpu": use})
        for name, use in (("n1", 0.4), ("n2", 0.45))
    }
    return Snapshot(
        cluster=make_cluster(map(make_node, standings), pods),
        standings=standings,
        use={"cpu": {pod.uid: 1.0 for pod in pods}},
        deviations=save_deviations(expected, pods),
    )


def test_explain_ranks_the_nodes_of_a_snapshot_by_its_history(tmp_path):
    write_snapshot(snapshot(), tmp_path / "snapshot.json")
    changes = {"signals": {"resources": {"cpu": {"workload": "total", "history": "mean"}}}}
    (tmp_path / "policy.yaml").write_text(recordings.policy_text(**changes))

    text = explain(
        "pod", "default/shop-1", "-owide", f"--snapshot={tmp_path}/snapshot.json", f"--policy={tmp_path}/policy.yaml"
    )

    n2, n1 = (line.split() for line in text.splitlines() if "expected to peak" in line)
    assert " ".join(n1).endswith(
        "cpu expected to peak at 109%, above 90% for 45% of the time score 0: it would be overloaded with the pod"
    )
    assert (n2[0], n2[-1]) == ("n2", "4")


def test_masked_snapshot_keeps_the_history():
    masked = mask(snapshot(), salt="salt")

    assert masked.deviations["cpu"].keys() < masked.cluster.pods.keys()
    assert [*masked.deviations["cpu"].values()] == [*snapshot().deviations["cpu"].values()]
