"""Two replicas of the steering webhook, with gates, between the real API server, controllers and kube-scheduler."""

import time
from contextlib import ExitStack, contextmanager

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bench.population import bulk_creator
from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.observer import condition, controller
from controlplane.waiting import never, wait_until
from launching.cluster_objects import LEASES, OWN, PLANS, RECORDS, REPORTS, SLOTS
from launching.webhook import drains_installed, serving
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.steering import Avoidance
from policies.values.surges import Surge, SurgePhase
from sources.kube.custom_resources import API_VERSION, encode_record
from sources.kube.leases import RESERVATIONS
from sources.kube.report.avoided_nodes import AVOIDED_NODES, encode_avoided_nodes
from tests.e2e.components import component
from tests.e2e.drain_cases import DrainCase
from tests.e2e.placing import granted
from tests.e2e.reviews import NOT_FOUND, post_as_api_server, post_as_stranger
from tests.e2e.scenes import node_of, summary
from tests.e2e.services import Services
from tests.e2e.surging import name_of
from tests.e2e.webhook_steering import SteeredScene, is_gated, steered_to, steering, steering_policy

pytestmark = pytest.mark.together

ANSWERS = "bayplan_webhook_pods_total"
CONFIGURATION = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/zzz-bayplan-steering"
TIMEOUT = 2


class Case(SteeredScene):
    """The pod `old` of `web` is on `source`. kube-scheduler prefers `busy` to `calm`, where CPUs are requested."""

    def lay_out(self, *, requested=6, **spec):
        """Create the nodes, and `web` with these fields in its pods."""
        (self.source,) = self.scene.nodes(1)
        self.deploy("web", cpu="1", **spec)
        (self.old,) = self.scene.wait_ready("web", 1)
        self.busy, self.calm = self.scene.nodes(2)
        self.request(self.calm, requested)
        for node, use in ((self.source, 0.2), (self.busy, 0.8), (self.calm, 0.1)):
            self.measure(node, use)
        return self

    def open_move(self):
        """Record a surge to `calm`, and wait until both replicas know. A scale-up then stands in for the detaching."""
        name = self.scene.namespace
        record = EvictionRecord(
            name=name, pod_uid=self.old["metadata"]["uid"], pod=name_of(self.old), namespace=name, node=self.source,
            rule="memory", reason="", at=0, controller=WorkloadRef("ReplicaSet", name, controller(self.old)["name"]),
            destination=self.calm, surge=Surge(phase=SurgePhase.DETACHED),
        )  # fmt: skip
        self.scene.api.create(RECORDS, encode_record(record.noting(reserved_for=60), OWN))

        def known():
            return [one["metadata"].get("annotations", {}).get(RESERVATIONS) for one in self.scene.api.items(LEASES)]

        self.wait(lambda: known().count(name) == 2, "both replicas to know the move")

    def replacement(self):
        """Wait for the only changed pod, which must have been gated, and return its name."""
        (pod,) = self.wait(self.changed, "a steered pod")
        assert (steered_to(pod), is_gated(pod)) == (self.calm, True)
        return name_of(pod)

    def nominations(self, name):
        """Return the nominated node at each change of a pod."""
        return [one.body["status"].get("nominatedNodeName") for one in self.history()[name]]

    def landing(self):
        """Wait until the replacement is bound, and return its node."""
        name = self.replacement()
        return self.wait(lambda: node_of(self.history()[name][-1].body), "the replacement to be bound")

    def phases(self):
        """Return the phase of each surge."""
        return [one["status"]["surge"]["phase"] for one in self.scene.api.items(RECORDS)]

    def wait(self, holds, what):
        """Wait for a condition; a timeout shows the pods, the records and the report."""

        def seen():
            services = Services(self.scene.plane)
            return [*map(summary, self.scene.pods()), [one["status"] for one in services.records()], services.report()]

        return wait_until(holds, what, timeout=120, interval=0.2, seen=seen)


@pytest.fixture(scope="module")
def policy(prometheus):
    return steering_policy(prometheus, gates=True)


@pytest.fixture(scope="module")
def webhook(module_plane, policy):
    with drains_installed(module_plane), steering(module_plane, policy) as running:
        yield running


@pytest.fixture
def case(webhook, scene, pod_observer, node_figures):
    webhook.start()
    wait_until(lambda: not any(one.readyz()["troubles"] for one in webhook.replicas), "both replicas to watch pods")
    yield Case(scene, pod_observer, webhook, node_figures.figures)
    for path in (RECORDS, REPORTS, SLOTS, PLANS):
        scene.api.delete(path)


def test_a_hot_pod_surges_to_the_checked_node(case, policy):
    case.lay_out().heat(case.old)

    with case.descheduler(policy):
        case.wait(lambda: case.phases() == ["Done"], "the move to end")

    assert (case.landing(), case.scene.evicted()) == (case.calm, [name_of(case.old)])
    assert case.calm in case.nominations(case.replacement())


def test_rollout_avoids_the_node_on_which_a_service_misses(case):
    case.lay_out(requested=1)
    case.request(case.source, 2)
    avoidance = Avoidance(nodes=[case.busy, "gone"], places=4, taken={}, counted_at=int(time.time()))
    avoided = encode_avoided_nodes({f"Deployment {case.scene.namespace}/web": avoidance}, now=time.time())
    metadata = {"name": "descheduler", "annotations": {AVOIDED_NODES: avoided}}
    case.scene.api.create(REPORTS, {"apiVersion": API_VERSION, "kind": "DeschedulerReport", "metadata": metadata})
    time.sleep(1)  # the replicas do not acknowledge a report

    case.edit("web", replicas=3, template={"metadata": {"annotations": {"release": "next"}}})

    def new_nodes():
        nodes = [node_of(pod) for pod in case.scene.pods() if "release" in pod["metadata"].get("annotations", {})]
        return len(nodes) == 3 and all(nodes) and set(nodes)

    assert case.wait(new_nodes, "the rollout") == {case.source, case.calm}


def test_review_from_another_client_changes_nothing_and_learns_nothing(case):
    case.lay_out().open_move()
    metadata = {key: case.old["metadata"][key] for key in ("namespace", "generateName", "labels", "ownerReferences")}
    pod = {"metadata": metadata, "spec": case.old["spec"] | {"nodeName": None}}
    request = {"kind": {"version": "v1", "kind": "Pod"}, "namespace": case.scene.namespace, "object": pod}
    answered = case.webhook.metric(ANSWERS)

    assert post_as_stranger(case.webhook, request) == {NOT_FOUND}

    assert case.webhook.metric(ANSWERS) == answered
    assert b'"patch"' in post_as_api_server(case.webhook, request)  # so the reservation was not used up


def test_consolidation_empties_a_node(case, prometheus):
    case.lay_out(requested=3).request(case.busy, 1)
    case.measure_pod(case.old, 0.1)
    plan = {"consolidation": {"mode": "enforce", "quietFor": "0s"}, "interval": "1s", "eviction": {"minPodAge": "0s"}}

    with (
        component(case.scene.plane, "consolidation"),
        case.descheduler(steering_policy(prometheus, gates=True, plan=plan)),
    ):
        case.wait(lambda: case.source not in map(node_of, case.scene.pods()), "an empty node")

    assert (case.landing(), case.phases()) == (case.calm, ["Done"])


def test_a_pending_pod_gets_room(case, prometheus):
    case.lay_out(requested=3).request(case.busy, 7.5)
    case.measure_pod(case.old, 0.1)
    case.deploy("large", cpu="7500m")
    plan = {"eviction": {"minPodAge": "0s"}}

    with case.descheduler(steering_policy(prometheus, gates=True, plan=plan)):
        (large,) = case.scene.wait_ready("large", 1, timeout=90)

    assert (node_of(large), case.landing(), case.phases()) == (case.source, case.calm, ["Done"])


def test_a_keeper_holds_the_room_against_a_rival_and_then_opens_the_node(case, prometheus):
    case.lay_out(requested=3).request(case.busy, 7.5)
    case.measure_pod(case.old, 0.1)
    case.deploy("large", cpu="7500m")
    changes = {"plan": {"keeper": True, "eviction": {"minPodAge": "0s"}}, "eviction": {"readyFor": "4s"}}
    policy = steering_policy(prometheus, gates=True, **changes)

    with component(case.scene.plane, "plan-keeper"), case.descheduler(policy):
        case.wait(case.phases, "a surge")
        case.scene.pod("rival", objects.PodShape(cpu="6"))
        (large,) = case.scene.wait_ready("large", 1)
        on_source = {"fieldSelector": f"spec.nodeName={case.source}"}
        case.wait(lambda: not case.scene.api.items(f"/api/v1/namespaces/{OWN}/pods", **on_source), "the keeper to go")

    assert [*map(node_of, (large, *case.scene.pods("rival")))] == [case.source, ""]


def test_the_replacement_in_a_drain_is_not_changed(case, policy, webhook):
    drained = DrainCase(case.scene, case.watch).add("web", minAvailable=1)
    reviewed = webhook.metric(ANSWERS)

    with case.descheduler(policy), serving(case.scene.plane, policy):
        assert drained.drain()

    assert (webhook.metric(ANSWERS) - reviewed, case.changed(), drained.gaps()) == (1, [], set())


def test_a_burst_of_pods_claims_a_move_once(case, webhook):
    case.lay_out().open_move()
    before = [one.metric(ANSWERS) for one in webhook.replicas]
    # A ReplicaSet's first pod comes alone, so nothing would race for the claim.
    metadata = {key: case.old["metadata"][key] for key in ("generateName", "labels", "ownerReferences")}
    body = objects.pod("", case.scene.here()) | {"metadata": metadata}
    webhook.forwarder.slow(0.1)  # so that the calls overlap, and each takes a connection

    with ExitStack() as stack:
        stack.callback(webhook.forwarder.restore)
        path = objects.collection(body, case.scene.namespace)
        stack.enter_context(bulk_creator(case.scene.plane)).each(range(8), lambda api, _: api.create(path, body))
    case.edit("web", replicas=12)

    case.scene.wait_ready("web", 12)
    assert [*map(steered_to, case.changed())] == [case.calm]
    assert all(one.metric(ANSWERS) > count for one, count in zip(webhook.replicas, before, strict=True))


def test_a_gated_pod_goes_elsewhere_if_its_node_has_filled(case):
    case.lay_out().open_move()
    case.request(case.calm, 2)

    case.edit("web", replicas=2)

    assert case.landing() == case.busy
    assert case.calm in case.nominations(case.replacement())


@pytest.mark.parametrize("preemption", ["PreemptLowerPriority", "Never"])
def test_a_gated_pod_that_fits_nowhere_is_left_for_an_autoscaler(case, preemption):
    case.scene.create(objects.priority_class(case.scene.name, 0) | {"preemptionPolicy": preemption})
    case.lay_out(priorityClassName=case.scene.name).open_move()
    for node, cpu in ((case.source, 7), (case.busy, 8), (case.calm, 2)):
        case.request(node, cpu)

    case.edit("web", replicas=2)

    name = case.replacement()

    def is_left():
        verdict = condition(case.history()[name][-1].body, "PodScheduled")
        return verdict["reason"] == "Unschedulable" and not case.nominations(name)[-1]

    case.wait(is_left, "an unschedulable pod without a nomination")
    never(lambda: not is_left(), "a new nomination", during=1.5)
    assert case.calm in case.nominations(name)
    assert case.scene.nodes(1) == [case.landing()]


def count_failed_calls(plane):
    """Return how often the API server has admitted a pod without an answer from the steering webhook."""
    series = 'apiserver_admission_webhook_fail_open_count{name="pods.bayplan.dev"'
    lines = plane.kubectl("get", "--raw", "/metrics").splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(series))


def test_frozen_replicas_cost_a_pod_only_the_timeout(case, webhook):
    case.lay_out().open_move()
    (hook,) = case.scene.api.get(CONFIGURATION)["webhooks"]
    failed_before = count_failed_calls(case.scene.plane)

    with ExitStack() as stack:
        for replica in webhook.replicas:
            replica.program.pause()
            stack.callback(replica.program.resume)
        began = time.time()
        case.edit("web", replicas=2)
        case.scene.wait_ready("web", 2)

    created = max(first.at for first, *_ in case.history().values())
    assert created - began >= TIMEOUT
    # The pod waited for one call, which the API server gave up after that time.
    assert count_failed_calls(case.scene.plane) == failed_before + 1
    assert hook["timeoutSeconds"] == TIMEOUT
    assert not case.changed()


@contextmanager
def gate_stuck(case):
    """Within the block a pod is gated, and admission refuses to update it. Yield the replica that gated it."""
    scene, before = case.scene, {one: one.metric(ANSWERS, answer="gated") for one in case.webhook.replicas}
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pods"]}
    specs = {
        "policies": {"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "false"}]},
        "policybindings": {"policyName": scene.name, "validationActions": ["Deny"]},
    }
    case.lay_out().open_move()

    def is_refused():
        try:
            scene.api.patch(f"/api/v1/namespaces/{scene.namespace}/pods/{name_of(case.old)}", {})
        except ApiRefusedError:
            return True
        return False

    with ExitStack() as stack:
        stack.callback(wait_until, lambda: not is_refused(), "updates to be admitted")
        for kind, spec in specs.items():
            path = f"/apis/admissionregistration.k8s.io/v1/validatingadmission{kind}"
            scene.api.create(path, {"metadata": {"name": scene.name}, "spec": spec})
            stack.callback(scene.api.delete, f"{path}/{scene.name}")
        wait_until(is_refused, "updates to be refused")
        case.edit("web", replicas=2)
        name = case.replacement()
        yield next(one for one, count in before.items() if one.metric(ANSWERS, answer="gated") > count)
        assert is_gated(case.watch.newest()[name])


def abandon_gate(case):
    with gate_stuck(case):
        for replica in case.webhook.replicas:
            replica.program.kill()
    case.scene.api.delete(RECORDS)


def test_the_other_replica_lifts_a_gate(case):
    with gate_stuck(case) as replica:
        replica.program.kill()

    assert case.landing() == case.calm


def test_the_descheduler_lifts_a_gate_when_both_replicas_are_dead(case, policy):
    abandon_gate(case)

    with case.descheduler(policy):
        assert case.landing() == case.calm


def test_give_back_lifts_a_gate(case):
    abandon_gate(case)

    result = CliRunner().invoke(main, ["give-back", f"--kubeconfig={granted(case.scene.plane, 'descheduler')}"])

    assert (result.exit_code, f"{case.replacement()} was lifted" in result.output) == (0, True)
    assert case.landing() == case.calm
