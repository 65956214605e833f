"""The preview of a drain says what the simulated drain then does, with the webhook and without it."""

from dataclasses import replace

import pytest

from policies.drains.preview import kubectl_flags
from policies.values.pods import NodeVolume, Owner
from simulator.cluster import budget, node
from simulator.kube.objects import merged
from sources.kube.listing import list_cluster
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.drains.cases import POD, add_on, make_context, table
from tests.scenarios.drains.views import preview

RECREATE = {"spec": {"strategy": {"type": "Recreate"}}}
PINNED = {"nodeSelector": {"kubernetes.io/hostname": "n1"}}


def starts_in(seconds):
    probe = {"tcpSocket": {"port": 80}, "initialDelaySeconds": seconds}
    return {"spec": {"template": {"spec": {"containers": [{"name": "main", "readinessProbe": probe}]}}}}


# A workload's settings, its outcome without drains and with them, and words of the reason.
CASES = {
    "single": ({}, "gap", "surges", "starts first"),
    "guarded": ({"pdb": {"minAvailable": 1}}, "hangs", "surges", "starts first"),
    "budgeted": ({"pdb": {"maxUnavailable": 1}}, "gap", "surges", "starts first"),
    "together": ({"replicas": 2}, "gap", "surges", "starts first"),
    "turns": ({"replicas": 2, "pdb": {"maxUnavailable": 1}}, "no-gap", "no-gap", "in turns"),
    "apart": ({}, "no-gap", "no-gap", "on other nodes"),
    "veto": ({"pdb": {"maxUnavailable": 0}}, "hangs", "hangs", "PDB default/veto never allows"),
    "twice": ({"pdb": {"maxUnavailable": 1}}, "hangs", "hangs", "default/again, default/twice"),
    "alone": ({"patch": RECREATE}, "gap", "gap", "strategy Recreate"),
    "stuck": (
        {"patch": RECREATE, "pdb": {"minAvailable": 1}},
        "hangs",
        "hangs",
        "default/stuck allows 0; its replacement cannot start first",
    ),
    "system": ({"namespace": "kube-system"}, "gap", "gap", "kube-system"),
    "slowish": ({"patch": starts_in(20)}, "gap", "surges", "too long for the 15 s that Cluster Autoscaler gets"),
    "slow": ({"patch": starts_in(100)}, "gap", "gap", "took 102 s to start, and the deadline is 30 s"),
    "pinned": ({"pod": PINNED}, "gap", "gap", "fits on no other node"),
    "pair": ({"pod": PINNED, "replicas": 2, "pdb": {"maxUnavailable": 1}}, "hangs", "hangs", "stays Pending"),
}


@pytest.mark.slow
@pytest.mark.parametrize("held", [False, True])
def test_the_drain_does_what_the_preview_said(new_site, held):
    site = new_site(start_after=2.0, drains={"deadline": "15s", "longDeadline": "30s"})
    for name, (settings, *_) in CASES.items():
        site.add(name, **settings)
    site.server.put(merged(budget("twice", namespace="default"), {"metadata": {"name": "again"}}))
    site.start(leader=held).edit("deployments", "apart", {"spec": {"replicas": 2}})
    site.run(4)
    if not held:
        site.kill_webhooks()
    found = preview(list_cluster(site.server), site.policy.current.policy)

    drain = site.drain()
    site.run(45)

    hanging = {name.partition("-")[0] for _, name in drain.left}
    assert {one.pod.labels["app"] for one in found} == CASES.keys()
    for one in found:
        app = one.pod.labels["app"]
        said = (one.held if held else one.plain).outcome
        assert (app, app in hanging, app in site.gaps) == (app, said == "hangs", said == "gap")
        assert (one.plain.outcome, one.held.outcome) == CASES[app][1:3]
        assert CASES[app][3] in one.held.message


def test_a_spot_node_has_the_short_deadline_also_when_masked(new_site):
    site = new_site().add(patch=starts_in(100)).start(leader=False)
    site.server.put(merged(node("n1"), {"metadata": {"labels": {"karpenter.sh/capacity-type": "spot"}}}))

    (found,) = preview(mask(Snapshot(cluster=list_cluster(site.server)), salt="s").cluster)

    assert (found.held.outcome, "the deadline is 75 s" in found.held.message) == ("gap", True)


@pytest.mark.parametrize(
    ("changes", "outcome", "flags"),
    [
        ({"owner": Owner("DaemonSet", "agent")}, "stays", ["--ignore-daemonsets"]),
        ({"owner": None, "static": True}, "stays", []),
        ({"owner": None}, "gap", ["--force"]),
        ({"owner": Owner("Job", "run"), "node_volumes": (NodeVolume(name="tmp"),)}, "gap", ["--delete-emptydir-data"]),
        ({"ready": False, "node_volumes": (NodeVolume(name="log", host_path=True),)}, "no-gap", []),
        ({"terminating": True}, "no-gap", []),
    ],
)
def test_pods_that_no_surge_concerns(changes, outcome, flags):
    pod = replace(make_pod("one"), **changes)

    (found,) = preview(make_cluster([make_node()], [pod]))

    assert (found.plain.outcome, found.held.outcome, [*kubectl_flags(pod)]) == (outcome, outcome, flags)


@pytest.mark.parametrize(("kind", "plain"), [("poddisruptionbudgets", "unknown"), ("deployments", "gap")])
def test_what_cannot_be_read_is_unknown(kind, plain):
    cluster = make_cluster([make_node()], [make_pod("one")])

    (found,) = preview(replace(cluster, unreadable={kind: "forbidden"}))

    assert (found.plain.outcome, found.held.outcome) == (plain, "unknown")
    assert preview(cluster, siblings_unknown=cluster.pods)[0].plain.outcome == "unknown"


SPOT = {"labels": {"karpenter.sh/capacity-type": "spot"}}


@table(
    ("given", "outcome", "words"),
    {
        "a quick exit from a spot node": ({"node": SPOT}, "surges", "starts first"),
        "a slow one": ({"node": SPOT, "pod": {"grace_seconds": 120}}, "gap", "a spot node's whole notice"),
        "an add-on with room": (add_on(), "surges", "starts first"),
        "one without": (add_on() | {"others": [make_pod("db", workload="db", node="n2", cpu=4000)]}, "gap", "preempt"),
    },
)
def test_no_surge_is_promised_that_would_cost_a_shutdown_or_another_pod(given, outcome, words):
    context = make_context(given)

    (found,) = preview(context.cluster, context.policy)

    assert found.held.outcome == outcome
    assert words in found.held.message


@pytest.mark.parametrize(("priority", "outcome"), [(0, "gap"), (10, "surges")])
def test_no_surge_is_promised_beside_a_pod_that_neither_fits_elsewhere_nor_can_preempt(priority, outcome):
    db = make_pod("db-0", workload="db", owner=Owner("StatefulSet", "db"), cpu=3000, priority=priority)
    others = [make_pod("web-1", labels=POD.labels), db, make_pod("api", workload="api", node="n2", cpu=2000)]
    context = make_context({"workload": {"wanted": 2}, "others": others})

    *web, _ = preview(context.cluster, context.policy)

    assert [one.held.outcome for one in web] == [outcome] * 2
    assert ("default/db fits on no other node" in web[0].held.message) == (outcome == "gap")
