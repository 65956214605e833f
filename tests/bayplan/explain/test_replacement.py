"""`bayplan explain pod` shows what the template and the scheduler's profile change."""

import yaml

from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.explain.commands import POLICY, explain
from tests.policies.feasibility.templates import BY_HOST, SPOT, cluster_of, container, replica_set, running


def test_the_replacement_has_a_section(tmp_path, monkeypatch):
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "none"))
    controller = replica_set({"containers": [container("4")], "nodeSelector": {"pool": "a"}})
    write_snapshot(
        Snapshot(cluster=cluster_of(running({"tolerations": [SPOT]}), controller=controller)), tmp_path / "saved"
    )
    profile = {"schedulerName": "default-scheduler", "defaultConstraints": [BY_HOST]}
    (tmp_path / "policy").write_text(POLICY + yaml.safe_dump({"scheduler": {"profiles": [profile]}}))

    text = explain("pod", "shop/web-0", f"--snapshot={tmp_path / 'saved'}", f"--policy={tmp_path / 'policy'}")

    assert text.partition("Its replacement\n")[2].splitlines()[:4] == [
        "  requests cpu 4, now 1",
        "  may not tolerate spot: the template lacks this toleration",
        "  needs a node with pool=a",
        "  defaultConstraints of default-scheduler: maxSkew 1 by kubernetes.io/hostname, among pods with app In (web)",
    ]
