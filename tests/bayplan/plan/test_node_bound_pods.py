"""What `plan solve` and `explain` say about tied pods in kubectl's output."""

import json

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from simulator.cluster import daemon_set
from simulator.controllers.daemons import ScheduledDaemonSets
from simulator.controllers.resizes import resize_pod
from simulator.kube.store import key_of
from tests.raw import raw_dump
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

KINDS = ("nodes", "namespaces", "pods", "deployments", "replicasets", "daemonsets")


@pytest.mark.slow
@pytest.mark.parametrize(("tie", "words"), [("resize", "would let it grow on n1"), ("daemon-set", "place it on n1")])
def test_a_dump_gives_the_plan_and_its_explanation(tmp_path, tie, words):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("db", "n1", uses=0.1, spec=pod_spec(requests={"cpu": "5"}), annotations=PINNED)
        shop.deploy(
            "web", "n1", uses=0.1, spec=pod_spec(requests={"cpu": "3"}) | {"schedulerName": "bayplan-scheduler"}
        )
        shop.wait(600)
        if tie == "resize":
            with shop.server.writing() as writer:
                resize_pod(key_of(shop.pods("db")[0]), {"cpu": "6"}, writer)
        else:
            shop.server.join(ScheduledDaemonSets())
            shop.server.put(daemon_set("logs", namespace="kube-system", cores=1))
        shop.wait(6)
        (tmp_path / "dump").write_text(json.dumps(raw_dump([one for kind in KINDS for one in shop.server.all(kind)])))
    given = f"{tmp_path / 'dump'} --policy recommended-v2"

    solved = CliRunner().invoke(main, f"plan solve {given} -o json")

    assert solved.exit_code == 0, solved.output
    steps = json.loads(solved.stdout)["plan"]
    assert [(one["to"], one.get("tie")) for one in steps] == [("n2", None), ("n1", tie)], solved.output
    assert words in CliRunner().invoke(main, f"explain pod {steps[1]['pod']} --snapshot {given}").output
