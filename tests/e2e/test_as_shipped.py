"""Each documented way to install Bayplan, with its preset unchanged and every container's own command and rights.

`hosting/` has the cluster, in which one node is overloaded by CPU, one by memory, and a pod runs where it may not.
"""

import contextlib
import json
import re

import pytest

from controlplane import objects
from controlplane.waiting import wait_until
from extender.page.frames import _NodeRow
from policies.model.loading import load
from tests.e2e.hosting import steered
from tests.e2e.hosting.cluster import (
    ALSO_TAINTED,
    COOL,
    INTERNAL,
    MEMORY_HOT,
    NODES,
    SHOP,
    TAINTED,
    WARM,
    WORKLOADS,
    hosted_cluster,
    without_piles,
)
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.moves import HOT, MOVES, carry_out_moves, enforced, observed, pod_of, pod_on
from tests.e2e.hosting.usage import uses
from tests.e2e.hosting.ways import (
    WAYS,
    ChartDefaults,
    SecondScheduler,
    Webhook,
    WebhookByTemplate,
)
from tests.e2e.versions import PRESSURE
from tests.manifests import NAMESPACE
from tests.nodes.guide import REGISTRY, Checkout, section
from tests.samples import samples_in
from tests.upgrade_page import UNINSTALL

# Alone, because kube-scheduler keeps the shipped `httpTimeout`, and `doctor` reports a single late call.
pytestmark = [pytest.mark.alone, pytest.mark.together, pytest.mark.timeout(600)]

RESOURCES = ("cpu", "io", "memory")


@pytest.fixture(scope="module")
def cluster(binaries):
    with hosted_cluster(binaries) as started:
        yield started


@pytest.fixture(params=[pytest.param(kind, marks=kind.marks) for kind in WAYS], ids=lambda kind: kind.__name__)
def way(request, cluster, tmp_path):
    with (
        cluster.shop(request.param.named_scheduler, without_piles(WORKLOADS)),
        cluster.prometheus() if request.param.source == "prometheus" else contextlib.nullcontext(),
        cluster.metrics_server() if request.param.source == "metrics-server" else contextlib.nullcontext(),
    ):
        cluster.wait_until_bare()
        yield request.param(cluster, Checkout(tmp_path, cluster.plane))


def test_works_as_shipped(way, subtests):
    cluster, installation = way.cluster, Installation(way.cluster, way.checkout)
    leaving = {node: pod_on(cluster, node) for node in ([*surely_hot(way), TAINTED] if way.source else [TAINTED])}
    before = steered.Shop(cluster)

    notes = way.install()
    installation.wait_ready()
    way.connect_scheduler()
    with subtests.test("doctor accepts the fresh installation"):
        check_doctor(installation, way)

    with installation.descheduling():
        installation.wait(lambda: observed(installation) >= {*leaving.values()}, "the moves to be observed")
    with subtests.test("no pod of Bayplan would stop a drain"):
        way.checkout.run(f"kubectl drain {' '.join(nodes_of_bayplan(cluster))} --ignore-daemonsets --dry-run=server")
    with subtests.test("the dry run has changed no pod"):
        before.check_unchanged()
    if isinstance(way, ChartDefaults):
        with subtests.test("the chart's defaults are the README's installation"):
            check_defaults(installation, notes)
    if way.source:
        with subtests.test("every resource is fresh in every process"):
            check_fresh(installation, way)
    if way.source == "kubelet":
        assert cluster.kubelets.callers == {"bayplan-kubelet-stats"}
    check_new_pod_while_observing(way, subtests)
    with subtests.test("the commands and the page agree"):
        check_agreement(installation, way, leaving)

    with checking_placement(installation, way, subtests):
        refused = enforce(installation, way)
    carry_out_moves(installation, leaving)
    with subtests.test("only the pods in the way have moved, and only in the shop"):
        check_moves(installation, leaving)
    if has_extender(way):
        with subtests.test("now the extender keeps a new pod off the nodes that it would overload"):
            assert node_of_large_pod(way, "protected") in COOL
    with subtests.test("doctor finds nothing, but notes unverified kubelets and what the version lacks"):
        assert check_doctor(installation, way) == expected_notes(way)
    with subtests.test("no log has a warning"):
        assert [line for line in installation.warnings() if line not in refused and "state: paused" not in line] == []

    if isinstance(way, Webhook):
        with subtests.test("the cluster's scheduler has moved them without downtime, and no workload was edited"):
            for node in HOT:
                before.check_steered(MOVES[node][0], gated=False)
        with subtests.test("with all of Bayplan dead, pods are created and placed as before"):
            steered.check_without_bayplan(cluster)
    if not isinstance(way, WebhookByTemplate):
        way.checkout.run(UNINSTALL)
        assert "not installed" in installation.run("status").output


def surely_hot(way):
    """With metrics-server, a level working set may be page cache."""
    return {node: name for node, name in HOT.items() if name != "memory" or way.source != "metrics-server"}


def has_extender(way):
    return way.source and not isinstance(way, Webhook)


def nodes_of_bayplan(cluster):
    return {pod["spec"]["nodeName"] for pod in cluster.api.items(f"/api/v1/namespaces/{NAMESPACE}/pods")}


def check_defaults(installation, notes):
    run, get = installation.checkout.run, f"kubectl -n {NAMESPACE} get"
    loaded = load(installation.policy_text(), file="policy.yaml")
    account = f"--as=system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
    may_evict = f"kubectl auth can-i create pods --subresource=eviction -n {SHOP} {account}"

    assert json.loads(run(f"helm get values bayplan -n {NAMESPACE} -o json")) == {"image": {"registry": REGISTRY}}
    assert run(f"{get} deployments,daemonsets,cronjobs -o name").split() == [
        f"deployment.apps/bayplan-{name}" for name in ("descheduler", "page", "steering", "webhook")
    ]
    assert (loaded.preset, loaded.policy.steering.by, loaded.policy.acts) == ("recommended-v2", "webhook", False)
    assert installation.checkout.attempt(may_evict) == (1, "no\n")
    assert "NOTES:\nBayplan only observes. To let it act, write `enforce: [NAMESPACE]`" in notes
    assert "It is installed with the preset recommended-v2, in the layout webhook.\n\n" in notes, "with no reservation"
    (doctor,) = (one for one in samples_in(section("5.")) if one.command == "bayplan doctor")
    assert doctor.matches(run(doctor.command))


def check_new_pod_while_observing(way, subtests):
    if isinstance(way, Webhook):
        with subtests.test("a pod that is no replacement is not changed"):
            steered.check_left_alone(way.cluster, "new")
    elif has_extender(way):
        with subtests.test("while the shop is only observed, kube-scheduler places its pods alone"):
            assert node_of_large_pod(way, "observed") not in COOL


@contextlib.contextmanager
def checking_placement(installation, way, subtests):
    """After a block that enforces, place a pod. Evictions are paused until then, so that the nodes stay overloaded."""
    if not isinstance(way, SecondScheduler):
        yield
        return
    installation.checkout.run("bayplan pause")
    yield
    with subtests.test("overloaded nodes are refused, and kube-scheduler chooses among the safe ones"):
        check_placement(installation, way)
    installation.checkout.run("bayplan resume")


def enforce(installation, way):
    """Enforce, and return the refusals of events meanwhile: Helm narrows the ClusterRole before it adds the Roles."""
    before = installation.warnings()
    with installation.cluster.kubelets.between_syncs():  # else an eviction can precede its right, and be tried twice
        printed = way.enforce()
    assert isinstance(way, WebhookByTemplate) or f"Bayplan acts in {SHOP}, and observes the other" in printed
    installation.wait_for_policy()
    return {line for line in installation.warnings() if re.search(r"cannot \w+ resource \W+events", line)} - {*before}


def check_doctor(installation, way):
    """Check that there is nothing but notes, and return the checks that have some."""
    code, result = installation.ask("doctor", *way.doctor_options)

    assert [one for one in result["findings"] if one["severity"] != "note"] == []
    assert code == 0
    return ["pressure" if "no pressure" in one["seen"] else one["check"] for one in result["findings"]]


def expected_notes(way):
    notes = {
        "installation": way.named_scheduler,
        "policy": "kubelets: unverified" in way.settings,
        "pressure": way.source == "metrics-server" or (way.source and not PRESSURE.present),
    }
    return [check for check, expected in notes.items() if expected]


def check_fresh(installation, way):
    everywhere = {name: {"fresh": len(NODES), "nodes": len(NODES)} for name in RESOURCES}
    if way.source == "kubelet" and not PRESSURE.present:
        everywhere["io"] = {"fresh": 0, "nodes": 0}
    if way.source == "metrics-server":
        del everywhere["io"]

    def lacking():
        active = {name: one for name, one in installation.readiness().items() if not one["standby"]}
        seen = {name: (one["resources"], one["remarks"]) for name, one in active.items()}
        return {name: one for name, one in seen.items() if one != (everywhere, [])}

    assert not all(one["standby"] for one in installation.readiness().values())
    wait_until(lambda: not lacking(), "every process to measure everything", timeout=40, interval=0.2, seen=lacking)
    assert installation.report()["lastRun"]["troubles"] == {}


def check_placement(installation, way):
    cluster = installation.cluster
    cluster.deploy(SHOP, "new", 1, objects.PodShape(annotations=uses(cores=0.1), scheduler=way.scheduler))
    wait_until(lambda: any(cluster.nodes_of(SHOP, "new")), "the new pod to be placed")
    (pod,) = cluster.pods(SHOP, "new")

    _, explained = installation.ask("explain", "pod", f"{SHOP}/{pod['metadata']['name']}")

    rows = {row["node"]: row for row in explained["placement"]["nodes"]}
    assert {node for node, row in rows.items() if row["verdict"] == "refused"} == set(surely_hot(way))
    assert {rows[node]["score"] for node in (WARM, *COOL)} == {4}
    assert pod["spec"]["nodeName"] == WARM  # it has the fewest requests


def node_of_large_pod(way, name):
    """Return where a pod goes that would overload any node but the cool ones, which have the most requests."""
    cluster, path = way.cluster, f"/api/v1/namespaces/{SHOP}/pods"
    cluster.api.create(path, objects.pod(name, objects.PodShape(cpu="5500m", memory="20Gi", scheduler=way.scheduler)))
    node = wait_until(lambda: cluster.api.get(f"{path}/{name}")["spec"].get("nodeName"), f"{name} to be placed")
    cluster.api.delete(f"{path}/{name}", gracePeriodSeconds="0")
    return node


def check_agreement(installation, way, leaving):
    _, status = installation.ask("status")
    _, assessment = installation.ask("assess")
    moves = {(pod, node, MOVES[node][1]) for node, pod in leaving.items()}

    assert status["missing"] == {}
    assert moves <= {(one["pod"], one["from"], one["rule"]) for one in status["moves"]["last"]}
    assert leaving[TAINTED] in {one["pod"] for one in assessment["misplaced"]}
    assert not {name for one in assessment["mobility"]["holds"] for name in one["names"]} & {*leaving.values()}
    for pod, node, rule in moves:
        eviction = installation.ask("explain", "pod", pod)[1]["eviction"]
        assert (eviction["node"], [one["rule"] for one in eviction["rules"]]) == (node, [rule])
        assert rule not in {one["rule"] for one in eviction["notProposed"]}
    if way.source:
        page = installation.page()
        assert moves <= {(one["pod"], one["node"], one["rule"]) for one in page["decisions"] if "outcome" in one}
        check_agreement_on_nodes(installation, way, status, assessment, page)


def check_agreement_on_nodes(installation, way, status, assessment, page):
    explained = {node: installation.ask("explain", "node", node)[1] for node in NODES}
    standings = {node: one["standing"] for node, one in explained.items()}
    rows = [_NodeRow(*row) for row in page["nodes"]]
    hot_nodes = {
        "status": {one["node"]: one["resource"] for one in status["load"]["hot"]},
        "explain": {node: one["contested"] for node, one in standings.items() if one["congested"]},
        "assess": {one["node"]: one["resource"] for one in assessment["hotNow"]},
        "page": {row.name: row.contested for row in rows if row.overloaded},
    }

    assert hot_nodes == {"status": HOT, "explain": surely_hot(way), "assess": HOT, "page": surely_hot(way)}
    if assessment["source"]["kind"] == "prometheus":
        assert {one["node"]: one["resource"] for one in assessment["overloaded"]} == HOT
    assert re.search(rf"{MEMORY_HOT} +memory 9\d% \(limit 95%\)", installation.run("status").stdout)
    for node, scores, assumed in ((row.name, row.scores, row.assumed) for row in rows):
        # Without the load that is assumed for new pods, which changes from one answer to the next.
        measured = [one["score"] - one["assumed"] for _, one in sorted(standings[node]["resources"].items())]
        shown = zip(scores, assumed or [0] * len(scores), strict=True)
        assert [score - more for score, more in shown if score is not None] == pytest.approx(measured, abs=0.02), node
    for one in status["load"]["hot"]:
        node, resource = one["node"], one["resource"]
        assert one["scores"][resource] == pytest.approx(explained[node]["load"][resource], abs=0.1), node


def check_moves(installation, leaving):
    cluster = installation.cluster
    moved = [(pod_of(one), one["spec"]["rule"]) for one in enforced(installation)]
    reasons = [one["spec"]["reason"] for one in enforced(installation)]

    assert sorted(moved) == sorted((pod, MOVES[node][1]) for node, pod in leaving.items()), reasons
    installation.wait(lambda: installation.totals().get("moves") == len(moved), "each move to be counted once")
    assert {TAINTED, ALSO_TAINTED}.isdisjoint(cluster.nodes_of(SHOP, "cart"))
    assert ALSO_TAINTED in cluster.nodes_of(INTERNAL, "chat")
    for node in HOT.keys() & leaving.keys():
        (destination,) = cluster.nodes_of(SHOP, MOVES[node][0])
        assert destination in COOL
