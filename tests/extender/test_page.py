"""The live page's routes, and the refusals and budgets in its frames."""

from dataclasses import replace

import pytest

from extender.caches import CompiledPolicy, decode_report
from extender.page import frames, live, timeline
from extender.replica_state import ReplicaState
from policies.model.loading import load
from policies.values.cluster import CLOSED_TAINT
from policies.values.evictions import Benefit, EvictionRecord, RecordState, Verdict
from policies.values.handover import format_time
from policies.values.pods import CLOSED_UNTIL, Owner, Phase
from policies.values.surges import Cause, Surge, SurgePhase
from sources.kube.decode.fields import rfc3339
from tests.builders import make_node, make_pod
from tests.pages import POLICY, live_app
from tests.policies.situations import make_record

ENFORCING = load(POLICY, file="test").policy


@pytest.fixture
def memory():
    return ReplicaState(CompiledPolicy.of(ENFORCING, digest="abc", own_namespace="ours"))


@pytest.fixture
def client(memory, clock):
    return live_app(memory, clock).test_client()


def report(at, *nodes):
    lines = [{"decision": "refused", "rail": "pdb", "node": node, "message": f"at {at}"} for node in nodes]
    run = {"at": rfc3339(at), "decisions": lines, "refusals": {"pdb": len(lines)}}
    return decode_report({"status": {"lastRun": run, "totals": {"refusals/pdb": 9, "cycles": 3}}})


@pytest.mark.parametrize("path", ["/page/", "/page/frame", "/page/pods?by=node"])
def test_only_reads_from_loopback_are_answered(client, path):
    assert client.get(path).status_code == 200
    assert client.get(path, environ_base={"REMOTE_ADDR": "::1"}, headers={"Host": "[::1]:80"}).status_code == 200
    assert client.post(path).status_code == 405
    assert client.get(path, headers={"Host": "localhost.invalid"}).status_code == 403
    for peer in ("192.0.2.1", "127.0.0.6"):
        refused = client.get(path, environ_base={"REMOTE_ADDR": peer}, headers={"X-Forwarded-For": "127.0.0.1"})
        assert (refused.status_code, "bayplan page" in refused.json["error"]) == (403, True)


def test_viewers_share_a_frame_and_an_unmeasured_node_has_no_headroom(client, memory, clock):
    first = client.get("/page/frame").json
    memory.cache.nodes["n1"] = make_node("n1")
    assert client.get("/page/frame").json == first
    clock.advance(2)
    assert client.get("/page/frame").json["nodes"][0][:4] == ["n1", None, "missing", None]


def test_pods_are_found_up_to_a_limit_with_pauses_for_webhooks(client, memory, monkeypatch):
    pauses = []
    monkeypatch.setattr(live, "MAX_PODS", 2)
    monkeypatch.setattr(frames, "_WORK", -1)
    monkeypatch.setattr(frames.time, "sleep", pauses.append)
    for name, node in (("a", "n1"), ("b", "n2"), ("c", None)):
        memory.cache.put(make_pod(name, namespace="shop", node=node, owner=None), now=0)

    for query, name in {
        "node&value=n2": "b",
        "node": "c",
        "name&value=shop/a": "a",
        "workload&value=shop/b": "b",
        "search&value=Shop/A": "a",
    }.items():
        assert [pod["name"] for pod in client.get(f"/page/pods?by={query}").json["pods"]] == [f"shop/{name}"]
    assert client.get("/page/pods?by=search&value=sho").json["truncated"]
    assert "expected one of node" in client.get("/page/pods?by=colour").json["error"]
    assert pauses


DOWN = "default/web-rs has no Ready pod."


def replica(revision, **changes):
    return {"owner": Owner("ReplicaSet", f"web-{revision}"), "labels": {"pod-template-hash": revision}} | changes


@pytest.mark.parametrize(
    ("pods", "lines"),
    [
        ([{"ready": False}], [DOWN]),
        ([{"node": None}, {"terminating": True}], [DOWN]),
        ([{"ready": False}, {}, {"ready": False}], []),
        ([replica("old"), replica("new", ready=False)], []),
        ([{"ready": False}, {"owner": Owner("StatefulSet", "web-rs")}], [DOWN]),
        ([{"ready": False, "owner": Owner("Job", "once")}, {"ready": False, "owner": None}], []),
        (
            [{"phase": Phase.PENDING, "ready": False}, {}],
            ["default/pod-0 is Pending on n1, and has not started yet."],
        ),
        ([{"node": "shut"}, {"node": "shut", "terminating": True}], ["shut is cordoned, and still has 1 pod."]),
        ([{"node": "shut", "owner": Owner(kind, "agent")} for kind in ("DaemonSet", "Node")], []),
    ],
)
def test_a_frame_names_outages_pods_that_have_not_started_and_unfinished_drains(client, memory, pods, lines):
    memory.cache.nodes |= {"n1": make_node("n1"), "shut": make_node("shut", cordoned=True)}
    for number, changes in enumerate(pods):
        memory.cache.put(make_pod(f"pod-{number}", **changes), now=0)

    assert [trouble["message"] for trouble in client.get("/page/frame").json["troubles"]] == lines


def test_a_refusal_is_one_entry_for_as_long_as_it_repeats(client, memory):
    for one in (report(10, "n1", "n1"), report(20, "n1"), report(20, "n1"), report(30), report(40, "n1")):
        memory.reports.put(one)

    frame = client.get("/page/frame").json
    assert [(one["at"], one["until"], one["more"]) for one in frame["decisions"]] == [(10, 20, 1), (40, 40, 0)]
    assert frame["rails"] == [{"rail": "pdb", "total": 9, "last": 1, "message": "at 40"}]


def test_the_refusal_of_a_pod_that_was_just_evicted_is_no_entry():
    log, line = timeline.RefusalLog(), {"decision": "refused", "rail": "terminating", "node": "n1"}
    log.add(decode_report({"status": {"lastRun": {"at": rfc3339(10), "decisions": [line]}}}))
    assert log.entries == ()


def test_verdicts_and_removed_overload_are_summed_by_rule():
    benefits = (
        Benefit(verdict=Verdict.HELPED, removed={"cpu": 90.0}),
        Benefit(verdict=Verdict.IN_VAIN, removed={"cpu": -30.0}),
        None,
    )
    records = [make_record(before={"headroom": -0.1}, benefit=one) for one in benefits]

    found = timeline.describe_benefits([*records, make_record(rule="plan")])
    assert found == [{"rule": "buoyancy", "Helped": 1, "InVain": 1, "Unknown": 1}]


@pytest.mark.parametrize(
    ("indicator", "shown"),
    [
        ("histogram_quantile(0.99, sum by (le) (rate(http_seconds_bucket[1m])))", "250 ms"),
        ("istio_request_duration_milliseconds", 0.25),
        ('1 - http_seconds_bucket{le="1"} / http_seconds_count', 0.25),
    ],
)
def test_an_objective_has_a_unit_if_its_metric_names_one(indicator, shown):
    slo = ENFORCING.slos[0].model_copy(update={"indicator": indicator, "at_most": 0.25})
    assert timeline.describe_slo(slo)["atMost"] == shown


def test_the_log_of_refusals_is_bounded():
    log = timeline.RefusalLog()
    for at in range(1, 300):
        log.add(report(at, f"n{at}"))
    assert (len(log.entries), log.entries[-1]["node"]) == (timeline.MAX_REFUSALS, "n299")


@pytest.mark.parametrize(("enforce", "left", "frees_at"), [(("*",), 1, None), ((), 0, 1100)])
def test_budgets_count_records_as_the_check_does(enforce, left, frees_at):
    policy = ENFORCING.model_copy(update={"enforce": enforce})
    states = {400: "Accepted", 500: "Accepted", 600: "Intent", 700: "Unknown", 800: "Accepted", 900: "Observed"}
    same = {"name": "", "pod_uid": "", "pod": "", "namespace": "shop", "node": "n1", "rule": "", "reason": ""}
    records = [EvictionRecord(at=at, state=RecordState(one), **same) for at, one in (states | {950: "Refused"}).items()]

    (budget,) = (one for one in timeline.describe_budgets(policy, records, now=1000) if one["scope"] == "namespace")
    assert (budget["member"], budget["max"], budget["left"], budget["freesAt"]) == ("shop", 5, left, frees_at)


def test_a_closed_node_is_shown_even_if_consolidation_is_off_and_nothing_reports_it(client, memory):
    marks = {"taints": (CLOSED_TAINT,), "annotations": {CLOSED_UNTIL: format_time(600)}}
    memory.cache.nodes |= {"n1": make_node("n1", **marks), "n2": make_node("n2")}

    shown = client.get("/page/frame").json["consolidation"]

    assert shown == {"mode": "off", "at": None, "closed": [{"name": "n1", "until": 600, "pods": None}], "finding": None}


@pytest.mark.parametrize(("kind", "shown"), [("namespace-stopped", True), ("other", False)])
def test_a_stopped_namespace_is_a_warning_while_the_descheduler_acts(client, memory, kind, shown):
    memory.reports.put(decode_report({"status": {"state": "acting", "cause": "why", "causeKind": kind}}))

    assert ("why" in client.get("/page/frame").json["warnings"]) == shown


def test_a_move_without_downtime_is_not_called_an_eviction():
    record = replace(make_record(), state=RecordState.ACCEPTED)
    surges = None, Surge(phase=SurgePhase.DONE), Surge(phase=SurgePhase.UNDONE, cause=Cause.NOT_READY)

    kinds = [timeline.describe_record(replace(record, surge=one))["kind"] for one in surges]

    assert kinds == ["evicted", "moved", "undone"]
