"""The real `kubectl drain` on a real control plane."""

import copy
import json

import pytest

from controlplane.objects import NodeShape, PodShape, starts_after
from controlplane.waiting import wait_until
from launching.cluster_objects import REPORT
from launching.webhook import HOLDS
from sources.kube.report.totals import decode_daily_totals
from tests.bayplan.explain.commands import explain
from tests.e2e.drain_cases import DrainCase
from tests.e2e.draining import drain_policy, draining
from tests.e2e.scenes import is_ready
from tests.e2e.services import Services
from tests.manifests import NAMESPACE

pytestmark = pytest.mark.together
SILENCE = 45  # seconds without a retry, after which kubectl is taken to have stopped
LEADER = f"system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
POLICY = drain_policy(ready_for="4m")  # longer than any drain here may take; only a pod without a probe waits for it
ADD_ONS = """
preset: recommended-v2
signals: {source: none}
plan: {trigger: off}
scope: {enrolment: false}
enforce: []
drains: {enforce: [kube-system]}
"""


@pytest.fixture(scope="module")
def running(module_plane):
    with draining(module_plane, POLICY, replicas=2) as made:
        yield made


@pytest.fixture
def case(scene, pod_observer):
    return DrainCase(scene, pod_observer)


def statuses(running, case):
    return [one["status"] for one in running.holds() if one["spec"]["node"] == case.source]


def evictors(running, scene):
    """Return who has evicted each pod. The scene's own audit log lacks the leader's calls."""
    calls = [*scene.evictions(), *running.webhook.plane.audit.evictions(namespace=scene.namespace)]
    return {one.name: one.user for one in calls if one.granted}


def test_a_node_is_drained_without_a_gap(running, case):
    case.add("plain").add("guarded", minAvailable=1).add("several", 3, maxUnavailable=1)
    before = case.wait_at_rest(5)

    assert case.drain()

    assert not case.wait_at_rest(5) & before
    assert not case.gaps()
    assert evictors(running, case.scene).keys() == before
    wait_until(lambda: [one["phase"] for one in statuses(running, case)] == ["Done"] * 5, "the holds to end")
    assert {(one["drainer"], one["gapSeconds"], one.get("cause")) for one in statuses(running, case)} == {
        ("kubectl", 0, None)
    }

    def gains():
        totals = decode_daily_totals(case.scene.api.get(REPORT)).by_namespace(observed=False)
        return totals.get(case.scene.namespace)

    wait_until(lambda: gains() == {"outagesAvoided": 1, "drainsUnblocked": 1}, "the totals", seen=gains)


@pytest.mark.usefixtures("running")
def test_a_single_worker_gets_no_second_copy_while_a_server_is_replaced_first(case):
    """The two differ only in their Service."""
    case.scene.deployment("invoices", 1, PodShape(probed=True, annotations=starts_after(2)))
    before = case.add("web").wait_at_rest(2)

    assert case.drain()

    assert not case.wait_at_rest(2) & before
    assert {one.name.partition("-")[0] for one in case.scene.evictions() if one.code == 429} == {"web"}
    assert case.gaps() == {"invoices"}


@pytest.mark.usefixtures("running")
def test_a_namespaces_own_users_learn_why_their_pod_moved(case):
    plane, namespace = case.scene.plane, case.scene.namespace
    (old,) = case.add("web", minAvailable=1).wait_at_rest(1)
    assert case.drain()
    (new,) = case.wait_at_rest(1)
    wait_until(lambda: "Drained" in str(plane.kubectl("-n", namespace, "describe", "deployment", "web")), "the Event")

    policy = plane.run.write("own-policy.yaml", drain_policy())
    for role in ("view", "admin"):
        plane.kubectl("-n", namespace, "create", "serviceaccount", role)
        binding = f"--clusterrole={role}", f"--serviceaccount={namespace}:{role}"
        plane.kubectl("-n", namespace, "create", "rolebinding", role, *binding)
        user = f"--kubeconfig={plane.kubeconfig(role, plane.service_account_token(namespace, role))}"
        for subject, name in (("pod", old), ("pod", new), ("workload", "web")):
            text = explain(subject, f"{namespace}/{name}", user)
            assert f"DrainHeld: kubectl drain asked to evict {namespace}/{old}" in text
            assert f"Ready first; the replacement {new} takes its place" in text
            assert "the mode is not known" in text
            assert text.count("is forbidden") == 1  # the policy
        assert "the pods cannot be listed" in explain("pod", "default/web", user, code=5)
        assert "mode is not known" in explain("pod", f"{namespace}/{new}", user, f"--policy={policy}")


def test_no_pod_is_held_beside_a_workload_that_needs_the_node_back(running, case):
    """Bayplan cannot foresee this downtime. tests/scenarios/drains/test_stranded.py has the cases where it can."""
    scene, card = case.scene, {"example.com/card": "1"}  # only the scheduler counts those
    scene.plane.kubectl("cordon", case.source)
    (case.source,) = scene.nodes(1, NodeShape(extended=card))
    asks = {"containers": [{"name": "db", "image": "db", "resources": {"limits": card}}]}
    scene.deployment("db", 1, PodShape(annotations={"bayplan.dev/surge": "false"}, spec=asks))
    case.add("web", probed=False)

    assert case.drain(timeout=30)

    def events():
        return str(scene.plane.kubectl("-n", scene.namespace, "describe", "deployment", "web"))

    wait_until(lambda: "Drained" in events(), "the Event")
    (hold,) = (one for one in running.holds() if one["spec"]["node"] == case.source)
    assert hold["spec"]["stranded"].endswith(f"{scene.namespace}/db")
    assert "DrainHeld" in events()
    assert "/db" not in events()


def test_a_dry_run_and_a_veto_start_nothing(running, case):
    before = case.add("plain").add("never", maxUnavailable=0).wait_at_rest(2)

    assert case.drain("--dry-run=server", "--pod-selector=app=plain")
    assert case.drain("--pod-selector=app=never", timeout=1) is None

    assert running.webhook.metric("bayplan_webhook_evictions_total", answer="passed", reason="dry-run") == 1
    assert (set(case.pods()), statuses(running, case)) == (before, [])


def back_date_requests(running, case, *, seconds):
    """Let the holds of a case say that their caller last asked so much earlier."""
    for hold in running.holds():
        spec = hold["spec"]
        if spec["node"] == case.source:
            earlier = {field: spec[field] - seconds for field in ("requestedAt", "retriedAt") if spec.get(field)}
            case.scene.api.patch(f"{HOLDS}/{hold['metadata']['name']}", {"spec": earlier})


def test_a_timeout_shorter_than_the_start_fails_kubectl_but_the_move_completes(running, case):
    before = case.add("plain", starts_in=8).wait_at_rest(1)

    assert case.drain(timeout=1) is None

    wait_until(lambda: [one["phase"] for one in statuses(running, case)] == ["Done"], "the hold to end")
    assert not case.wait_at_rest(1) & before
    assert not case.gaps()
    assert evictors(running, case.scene) == dict.fromkeys(before, LEADER)


def test_an_eviction_without_delete_options_passes_at_once(running, case):
    """Ansible's `k8s_drain` sends this, and fails at a refusal."""
    scene = case.scene
    (name,) = case.add("plain").add_spare().wait_at_rest(1)
    scene.plane.kubectl("cordon", case.source)
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}

    scene.api.call("POST", f"/api/v1/namespaces/{scene.namespace}/pods/{name}/eviction", eviction)

    assert running.webhook.metric("bayplan_webhook_evictions_total", answer="passed", reason="no-retries") == 1
    assert name not in case.wait_at_rest(1)
    assert statuses(running, case) == []


def test_a_stopped_drain_is_rolled_back_once_its_node_is_uncordoned(running, case):
    before = case.add("plain", probed=False).add("several", 3, probed=False, minAvailable=3).wait_at_rest(4)

    case.cancel_drain()

    wait_until(lambda: len(case.detached()) == 4, "the surges")
    # Among Ready pods, it is hardest to make the ReplicaSets delete the right ones.
    wait_until(lambda: sum(map(is_ready, case.pods().values())) == 8, "the replacements to be Ready")
    back_date_requests(running, case, seconds=SILENCE)
    assert case.wait_at_rest(4) == before
    assert not case.gaps()


@pytest.fixture
def system(running, scene):
    """The scene in kube-system, for whose drains alone the services act."""
    system, plane = copy.copy(scene), scene.plane
    system.namespace = "kube-system"
    path = "/webhooks/0/namespaceSelector/matchExpressions/0/values"
    patch = json.dumps([{"op": "replace", "path": path, "value": ["bayplan-system"]}])
    plane.kubectl("patch", "validatingwebhookconfiguration/bayplan-drains", "--type=json", f"--patch={patch}")
    running.use(ADD_ONS)
    running.webhook.wait_answering(system.namespace)
    yield system
    plane.kubectl("-n", system.namespace, "delete", "deployment,service", "coredns", "--ignore-not-found")
    running.use(POLICY)


def test_coredns_is_drained_without_a_gap_once_its_namespace_is_named(running, system):
    tolerations = [{"key": "CriticalAddonsOnly", "operator": "Exists"}]
    spec = {"priorityClassName": "system-cluster-critical", "tolerations": tolerations}
    with system.observe() as observer:
        case = DrainCase(system, observer)
        system.server("coredns", 2, PodShape(annotations=starts_after(2), spec=spec))
        before = case.wait_at_rest(2)

        assert case.drain()

        assert not case.wait_at_rest(2) & before
        assert not case.gaps()
    assert evictors(running, system).keys() == before


@pytest.mark.usefixtures("running")
def test_a_single_run_says_what_it_leaves_out_and_succeeds(scene):
    run = Services(scene.plane).cycle("preset: recommended-v2\nsignals: {source: metrics-server}\nenforce: []")

    assert run.checked().log.count("a living process: moves for load and objectives, holding drains") == 1
