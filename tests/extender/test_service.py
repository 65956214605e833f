"""A whole replica over the in-memory API server: threads, watches, Lease, policy, both applications."""

import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from flask.testing import FlaskClient

from extender.http.admin import create_admin_app
from extender.scores.polling import SignalSourceConfig, Sources
from extender.service import ExtenderDependencies, ExtenderService
from policies.values.plans import PlanSlot
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.kube.custom_resources import encode_plan, encode_record, encode_slot
from sources.kube.leases import DROPPED, PLAN, RESERVATIONS, SCHEDULERS
from sources.policy_file import PolicyFile
from sources.signals.prober import NOT_YET
from sources.signals.probing import Report
from tests.builders import make_resources
from tests.descheduler.removed_settings import with_harmful_settings, write_policy
from tests.extender.replica_inputs import OWN, PENDING, POLICY
from tests.extender.scores.polled import FakeSource
from tests.manifests import rights
from tests.policies.eviction_records import make_record
from tests.policies.plans.making import make_plan, make_quota
from tests.raw import raw_node, raw_object, raw_pod
from tests.simulator.kube.faults import Before
from tests.sources.waiting import eventually


class Replica:
    """A service with its surroundings, started, and stopped after the test."""

    def __init__(
        self, clock: ManualClock, folder: Path, *, api: ApiServer | None = None, run_probes: Any = None, **settings: Any
    ) -> None:
        self.api = api or ApiServer(clock)
        self.api.put(raw_node("n1"), raw_node("n2"), PENDING, raw_pod("extender-0", namespace=OWN))
        self.source = FakeSource(clock)
        self.opened: list[str] = []
        self.tls_trouble = ""
        self.policy = folder / "policy.yaml"
        self.policy.write_text(POLICY)
        self.policy_file = PolicyFile(self.policy, clock=clock)
        self.service = ExtenderService(
            ExtenderDependencies(
                api=self.api.connect("extender-0", rights("extender")),
                policy_file=self.policy_file,
                open_sources=self.open,
                namespace=OWN,
                identity="extender-0",
                close=self.api.close,
                tls_trouble=lambda: self.tls_trouble,
                clock=clock,
                run_probes=run_probes,
                **settings,
            )
        )
        self.service.start()
        eventually(lambda: not self.service.readiness.lacking())

    def open(self, opening: SignalSourceConfig) -> Sources:
        """Give the fake source; note what it was opened for."""
        self.opened.append(f"{opening.policy.buoyancy.max_refused_nodes:.0%}")
        return Sources(signals=self.source, slacks=self.source)

    @property
    def webhooks(self) -> FlaskClient:
        """Return a client of the first listener."""
        return self.service.app.test_client()

    @property
    def admin(self) -> FlaskClient:
        """Return a client of the second listener's application."""
        return create_admin_app(
            self.service.readiness, self.service.memory.metrics.registry, self.service.explain
        ).test_client()

    def filter(self, *names: str) -> Any:
        """Ask the filter about the pending pod."""
        return self.webhooks.post("/v1/filter", json={"Pod": PENDING, "NodeNames": names}).get_json()["NodeNames"]


@pytest.fixture
def replica(clock: ManualClock, tmp_path: Path) -> Iterator[Replica]:
    made = Replica(clock, tmp_path)
    yield made
    made.service.stop()


@pytest.mark.slow
def test_an_overloaded_node_is_refused_and_a_pod_waits_where_the_policy_says_so(replica: Replica) -> None:
    eventually(lambda: replica.service.memory.scores.ratings.below)

    assert replica.filter("n1", "n2") == ["n2"]
    assert replica.filter("n1") == []


@pytest.mark.parametrize(("settings", "status"), [({}, 404), ({"page": True}, 200)])
def test_the_page_is_off_by_default_and_needs_no_further_right(clock, tmp_path, settings, status):
    made = Replica(clock, tmp_path, **settings)
    try:
        answer = made.service.admin._server.app.test_client().get("/page/frame")
        assert (answer.status_code, '"n2"' in answer.text) == (status, bool(settings))
        assert made.webhooks.get("/page/").status_code == 404
    finally:
        made.service.stop()


def test_signals_are_read_once_the_nodes_are_known(clock: ManualClock, tmp_path: Path) -> None:
    # Read before, the series would be of nobody's node, and stay so until the next step.
    api, began = ApiServer(clock), clock.monotonic()

    def list_late() -> None:
        time.sleep(0.3)  # time enough for a poll that does not wait
        clock.advance(5.0)

    api.faults.add(Before(list_late), method="GET", path="/api/v1/nodes")

    replica = Replica(clock, tmp_path, api=api)
    eventually(lambda: replica.service.memory.scores.ratings.below)
    replica.service.stop()

    assert replica.source.asked[0] >= began + 5.0


@pytest.mark.slow
def test_findings_about_queries_are_remarks_of_a_ready_replica(clock: ManualClock, tmp_path: Path) -> None:
    answered = threading.Event()

    def run_probes(policy, targets, _stop):
        answered.wait(20)
        return Report(policy=policy, lost=f"nothing of {sorted(targets.expected['node'])}")

    replica = Replica(clock, tmp_path, run_probes=run_probes)
    try:
        assert "unchecked" in replica.admin.get("/readyz").get_json()["remarkCauses"]
        assert NOT_YET in replica.admin.get("/readyz").get_json()["remarks"]
        assert replica.admin.get("/readyz").get_json()["awaitsSignals"]
        answered.set()
        eventually(lambda: "nothing of ['n1', 'n2']" in replica.admin.get("/readyz").get_json()["remarks"])
        assert not replica.admin.get("/readyz").get_json()["awaitsSignals"]
        assert replica.admin.get("/readyz").status_code == 200
    finally:
        replica.service.stop()


def test_a_replica_that_starts_wakes_whom_its_predecessor_left_asleep(replica: Replica) -> None:
    eventually(lambda: replica.api.calls.of("patch", "pods"))

    assert replica.service.memory.scores.ratings.below  # whoever asks now is answered from what was measured


def test_a_sleeping_pod_is_woken_when_its_node_becomes_free(replica: Replica, clock: ManualClock) -> None:
    eventually(lambda: replica.api.calls.of("patch", "pods"))
    replica.filter("n1")

    replica.source.cpu = 0.3
    clock.advance(15.0)

    eventually(lambda: len(replica.api.calls.of("patch", "pods")) == 2)
    assert replica.filter("n1") == ["n1"]


def test_pods_nodes_and_records_are_followed(replica: Replica) -> None:
    record = make_record(at=0.0)
    replica.api.put(raw_pod("web-1", node="n2"), raw_node("n3"), encode_record(record, OWN))
    memory = replica.service.memory

    eventually(lambda: len(memory.cache) == 2)
    eventually(lambda: "n3" in memory.cache.nodes)
    eventually(memory.records.all)


def test_a_pod_is_explained_as_it_is_in_the_cluster(replica: Replica) -> None:
    eventually(lambda: replica.service.memory.scores.ratings.below)

    told = replica.admin.get("/explain?pod=default/web-0").get_json()

    assert [(node["node"], node["verdict"]) for node in told["nodes"]] == [("n1", "refused"), ("n2", "feasible")]
    assert told["policyHash"] == replica.policy_file.current.hash
    assert "scheduler volcano" in replica.admin.get("/explain?pod=default/web-0&scheduler=volcano").text
    assert replica.admin.get("/explain?pod=default/gone").status_code == 404


def test_a_valid_change_of_the_policy_takes_effect_without_a_restart(replica: Replica) -> None:
    eventually(lambda: replica.service.memory.scores.ratings.below)
    replica.policy.write_text(POLICY.replace("100%", "0%"))

    replica.policy_file.poll()

    assert replica.filter("n1") == ["n1"]
    assert replica.admin.get("/readyz").get_json()["policyHash"] == replica.policy_file.current.hash
    assert replica.opened == ["100%", "0%"]


@pytest.mark.slow
def test_an_invalid_change_keeps_the_old_policy_and_shows(replica: Replica) -> None:
    before = replica.policy_file.current.hash
    replica.policy.write_text("kind: Nonsense")

    replica.policy_file.poll()

    report = replica.admin.get("/readyz").get_json()
    assert report["ready"]
    assert report["policyHash"] == before
    assert any("the file is invalid" in remark for remark in report["remarks"])


@with_harmful_settings
def test_a_removed_setting_in_a_reload_keeps_the_old_policy_and_shows_the_remedy(replica, settings, remedy):
    before = replica.policy_file.current.hash
    write_policy(replica.policy, yaml.safe_load(POLICY), settings)

    replica.policy_file.poll()

    report = replica.admin.get("/readyz").get_json()
    assert (report["ready"], report["policyHash"]) == (True, before)
    assert any(remedy in remark for remark in report["remarks"])


def test_a_replica_that_nobody_can_connect_to_is_not_ready_and_says_why(replica: Replica) -> None:
    replica.tls_trouble = "tls.crt: no PEM"

    answer = replica.admin.get("/readyz")

    assert answer.status_code == 503
    assert answer.get_json()["lacking"] == ["TLS files can be used"]
    assert "tls.crt: no PEM" in answer.get_json()["remarks"]


def test_what_cannot_be_listed_is_remarked_and_does_not_keep_it_from_being_ready(replica: Replica) -> None:
    remarks = replica.admin.get("/readyz").get_json()["remarks"]

    assert not [remark for remark in remarks if remark.startswith(("nodes", "pods"))]


def test_the_lease_is_renewed_and_given_up(replica: Replica) -> None:
    assert replica.api.find("leases", "bayplan-extender-extender-0", OWN) is not None

    replica.service.stop()

    assert replica.api.find("leases", "bayplan-extender-extender-0", OWN) is None


def begin_plan(api: ApiServer) -> None:
    """Write a plan for the pending pod and the slot that names it."""
    requests = make_resources(cpu=100, memory=64 * 2**20, pods=1)
    api.put(encode_plan(make_plan(make_quota(node="n1", requests=requests), name="p"), OWN))
    made = api.find("placementplans", "p", OWN)
    assert made is not None
    slot = PlanSlot(plan="p", plan_uid=made["metadata"]["uid"], revision=1, holder="d", renewal=1)
    api.put(encode_slot(slot, OWN))


def test_another_object_of_the_slots_kind_is_nobodys_order(replica: Replica) -> None:
    begin_plan(replica.api)
    eventually(lambda: PLAN in says(replica))
    other = encode_slot(PlanSlot(), OWN)

    replica.api.put(other | {"metadata": {"name": "another", "namespace": OWN}})
    replica.api.put(raw_node("n3"))
    eventually(lambda: "n3" in replica.service.memory.cache.nodes)

    assert replica.filter("n1", "n2") == ["n1"]


def says(replica: Replica) -> dict[str, str]:
    """Return what the replica's Lease says of plans."""
    lease = replica.api.find("leases", "bayplan-extender-extender-0", OWN)
    return {} if lease is None else lease["metadata"].get("annotations") or {}


def test_a_plan_is_acknowledged_in_the_lease_and_obeyed(replica: Replica) -> None:
    begin_plan(replica.api)
    eventually(lambda: says(replica).get(PLAN, "").endswith("/1"))

    assert replica.filter("n1", "n2") == ["n1"]
    assert replica.admin.get("/readyz").get_json()["plan"] == says(replica)[PLAN]
    told = replica.admin.get("/explain?pod=default/web-0").get_json()
    assert told["plan"]["awaited"] == {"n1": 1}
    assert b'bayplan_extender_plan{phase="Evicting",plan="p",revision="1"} 1.0' in replica.admin.get("/metrics").data


def test_an_idle_replica_acknowledges_a_plan_without_waiting_for_its_next_look(replica, clock, monkeypatch) -> None:
    monkeypatch.setattr("extender.idling._LONGEST_SLEEP", 600)
    monkeypatch.setattr("sources.kube.heartbeats._IDLE_EVERY", 600)
    eventually(lambda: replica.service._lease.idle)
    replica.service._background.stir()
    clock.advance(3)
    time.sleep(0.1)  # for the loops to fall asleep

    begin_plan(replica.api)

    eventually(lambda: PLAN in says(replica))
    assert replica.filter("n1", "n2") == ["n1"]


def test_a_plan_whose_leader_died_is_dropped_and_the_lease_says_so(replica: Replica, clock: ManualClock) -> None:
    begin_plan(replica.api)
    eventually(lambda: PLAN in says(replica))
    version = says(replica)[PLAN]

    clock.advance(10.1)

    besides = {SCHEDULERS: "bayplan-scheduler", RESERVATIONS: "", "bayplan.dev/enforce": "*"}
    eventually(lambda: says(replica) == {DROPPED: version} | besides)
    eventually(lambda: replica.filter("n1", "n2") == ["n2"])  # and n1 is overloaded, once that has been read
    remarks = replica.admin.get("/readyz").get_json()["remarks"]
    assert "plan p was dropped: the PlanSlot was not renewed for over 10 s" in remarks


def test_a_replica_that_starts_takes_up_the_plan_from_its_watches(clock: ManualClock, tmp_path: Path) -> None:
    api = ApiServer(clock)
    begin_plan(api)

    replica = Replica(clock, tmp_path, api=api)
    eventually(lambda: PLAN in says(replica))

    assert replica.filter("n1", "n2") == ["n1"]
    replica.service.stop()


def test_a_draining_replica_is_not_ready_and_still_answers(replica: Replica) -> None:
    replica.service.drain()

    assert replica.admin.get("/readyz").get_json()["lacking"] == ["not stopping"]
    assert replica.filter("n2") == ["n2"]


def test_the_descheduler_s_report_shows_in_the_metrics(replica: Replica) -> None:
    status = {"totals": {"refusals/pdb": 3}}
    replica.api.put(
        raw_object("bayplan.dev/v1alpha1", "DeschedulerReport", "descheduler", namespace=OWN, status=status)
    )

    eventually(lambda: b'bayplan_descheduler_total{of="pdb"' in replica.admin.get("/metrics").data)
