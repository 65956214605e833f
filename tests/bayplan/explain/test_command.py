"""`bayplan explain` on a snapshot, and on a cluster whose extender or Prometheus is out of reach."""

import json
import re
from contextlib import nullcontext
from dataclasses import replace

import pytest

from bayplan.explain import command
from bayplan.explain.printing import _gaps, render
from bayplan.explain.text.layout import Detail
from bayplan.explain.text.sparklines import sparkline
from policies.drains.preview import Outcome
from policies.explain.next_steps import NextStep, Wait, because_of
from policies.values.cluster import WorkloadRef
from policies.values.controls import Pause
from policies.values.evictions import Benefit, Landing, RecordState, Verdict, Verification
from policies.values.health import ContainerHealth, PodHealth
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase
from policies.values.resources import Resources
from policies.values.sightings import Sightings, sighting_key
from policies.values.signals import Confidence, NodeStanding
from policies.values.surges import Cause, Surge, SurgePhase
from simulator.kube.objects import merged, timestamp
from sources.kube.api import Forbidden, NotFound
from sources.kube.custom_resources import encode_plan, encode_record
from sources.kube.leases import encode_pause
from sources.kube.report.misplaced_since import MISPLACED_SINCE, encode_sightings
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.explain.commands import OWN, POLICY, Api, explain
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.rules.worlds import make_record
from tests.policies.situations import make_candidate
from tests.raw import raw_pdb, raw_workload
from tests.sources.http_fake import HttpFake, serve

MOVED = Verification(landing=Landing.MOVED, node="n2", before={"headroom": -0.1}, after={"headroom": 0.3})
RECORD = make_record(state=RecordState.ACCEPTED, ago=5000, reason="makes room", verification=MOVED)


@pytest.fixture
def saved(tmp_path, monkeypatch):
    """Save pods on nodes with these loads, and return the options that read them."""
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "stale"))

    def save(pods=None, loads=(1.2, 0.95, *[0.2] * 7), records=(RECORD,)):
        standings = {
            f"n{at}": NodeStanding(
                node=f"n{at}",
                confidence=Confidence.FULL,
                contested="cpu",
                scores={"cpu": load},
                **dict.fromkeys(("headroom", "filter_buoyancy", "score_buoyancy"), 1 - load),
            )
            for at, load in enumerate(loads, 1)
        }
        cluster = make_cluster(map(make_node, standings), pods or [make_pod(f"web-{at}") for at in range(3)])
        use = {"cpu": dict.fromkeys(cluster.pods, 1.0)}
        write_snapshot(Snapshot(cluster=cluster, records=records, standings=standings, use=use), tmp_path / "saved")
        (tmp_path / "policy").write_text(POLICY)
        return f"--snapshot={tmp_path / 'saved'}", f"--policy={tmp_path / 'policy'}"

    return save


@pytest.mark.slow
def test_a_pod_of_a_snapshot_has_a_destination_grouped_nodes_and_what_is_missing(saved):
    text = explain("pod", "default/web-0", "-owide", *saved())
    in_order = (
        "could go to n3",
        "(its own)",
        "n2  headroom 0.05",
        "7 allowed",
        "2 more",
        "is 0.05: n2",
        "no signal",
    )
    assert sorted(in_order, key=text.index) == list(in_order)
    assert "n9" in explain("pod", "default/web-0", "--all", *saved())
    assert len(json.loads(explain("pod", "default/web-0", "-ojson", *saved()))["placement"]["nodes"]) == 9


def test_a_pod_is_told_what_its_own_limits_do(saved):
    killed = PodHealth(containers=(ContainerHealth(restarts=1, out_of_memory=True),))
    pod = make_pod("web-0", limits=Resources({"memory": 2**26}), health=killed)

    text = explain("pod", "default/web-0", *saved([pod]))

    assert "Its own limits\n  it was killed for lack of memory, and would have its own memory limit of 64Mi" in text


def test_a_snapshot_without_node_scores_is_not_taken_for_a_full_cluster(saved, tmp_path):
    options = saved()
    cluster = make_cluster([make_node()], [make_pod(f"web-{at}") for at in range(3)])
    write_snapshot(Snapshot(cluster=cluster), tmp_path / "saved")
    answer = json.loads(explain("pod", "default/web-0", "-ojson", *options))
    assert (answer["eviction"]["rails"], "node scores" in answer["missing"]) == ([], True)


def test_a_node_that_is_left_out_says_why(saved, tmp_path):
    options = saved()
    nodes = [make_node(), make_node("f1", labels={"eks.amazonaws.com/compute-type": "fargate"})]
    write_snapshot(Snapshot(cluster=make_cluster(nodes, [make_pod("web-0", node="f1")])), tmp_path / "saved")
    assert explain("node", "f1", *options).startswith("node f1: left out (Fargate node without series)")
    assert "node f1 is left out (Fargate" in explain("pod", "default/web-0", *options)


def test_a_snapshot_is_judged_by_the_default_preset(saved):
    snapshot, _ = saved()

    found = json.loads(explain("pod", "default/web-0", "-ojson", snapshot))

    assert (found["judgedBy"]["origin"], found["judgedBy"]["name"]) == ("preset", "recommended-v2")


def test_steering_is_read_from_the_saved_records(saved):
    record = make_record(
        node="n3", state=RecordState.ACCEPTED, controller=WorkloadRef("ReplicaSet", "default", "web-rs")
    )
    assert "steering.avoidSource expires for n3: n3" in explain(
        "workload", "default/web", "-owide", *saved(records=(record,))
    )


def test_a_snapshot_shows_the_node_whose_room_is_kept(saved, tmp_path):
    options = saved([make_pod("web", cpu=500)], loads=(0.2, 0.2))
    room = "trigger: stable-queue, keepRoom: [{requests: {cpu: 4}, count: 1}]"
    (tmp_path / "policy").write_text(POLICY.replace("solver: repaired", room))
    nodes = json.loads(explain("pod", "default/web", "-ojson", *options))["placement"]["nodes"]
    assert [node["reason"] for node in nodes] == [None, "kept-room"]


def test_a_pending_pod_is_told_what_forbids_a_plan(saved):
    pods = [make_pod(name, workload=name, node=node, cpu=1500) for name, node in (("a", "n1"), ("b", "n2"))]
    pods.append(make_pod("large", workload="large", node=None, cpu=3500, unschedulable_since=0.0))
    text = explain("pod", "default/large", *saved(pods, loads=(0.3, 0.3)))
    assert "0/2 nodes are available" in text
    assert "plan.eviction.minReadyReplicas" in text
    assert "plan.trigger is off" in text


def test_an_eviction_shows_the_overload_that_it_has_removed(saved):
    benefit = Benefit(verdict=Verdict.HELPED, removed={"cpu": 120.0}, seconds=600.0)
    record = replace(RECORD, verification=replace(MOVED, benefit=benefit))

    text = " ".join(explain("eviction", "uid-gone", *saved(records=(record,))).split())
    assert "result n1's highest load went from 110% to 70% or less so far" in text
    assert text.startswith("eviction of default/gone from n1: evicted, and that helped")


def test_a_node_and_an_eviction_are_explained_offline(saved):
    assert explain("node", "n1", *saved()).count("it may move, if Bayplan finds a reason") == 3
    assert "n1's highest load went from 110% to 70% or less" in explain("eviction", "uid-gone", *saved())


def test_a_node_begins_with_its_load_its_top_users_and_what_protects_its_pods(saved):
    options = saved([make_pod(f"app{at}-0", workload=f"app{at}", cpu=250) for at in range(12)])

    lines = [" ".join(line.split()) for line in explain("node", "n1", *options).splitlines()]

    assert lines[4:7] == ["Summary", "load cpu 120%", "top users default/app0-0 uses 1 CPU, requests 0.25"]
    assert lines[9] == "pods 12 in all, none may move"
    assert "ready-floor (12)" in lines[10]
    assert "and 9 other pods (--all)" in lines
    assert explain("node", "n1", "--all", *options).count("it stays") == 12
    assert len(json.loads(explain("node", "n1", "-ojson", *options))["pods"]) == 12


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ("pod web-0", "expected `explain pod NAMESPACE/NAME`"),
        ("pod web-0 -n default", "got 'web-0'; -n is Bayplan's namespace, not the pod's"),
        ("pod/web-0", "expected `explain pod NAMESPACE/NAME`"),
        ("nodes n1", "expected `explain node NAME`"),
        ("sts default/web", "expected `explain workload NAMESPACE/NAME`"),
        ("node ../x", "expected `explain node NAME`"),
        ("pod default/gone", "see `bayplan explain eviction uid-gone`"),
        ("node n0", "there is no node n0"),
        ("workload default/web --kind=Job", "there is no Job default/web"),
        ("eviction x", "get evictionrecords"),
        ("plan x", "a snapshot has no plans"),
    ],
)
def test_a_wrong_name_is_a_usage_error(saved, arguments, words):
    assert words in explain(*arguments.split(), *saved(), code=2)


@pytest.fixture
def api(monkeypatch):
    made = Api()
    made.server.put(*raw_workload("web", nodes=("n1", "n2")), *raw_workload("large", nodes=(None,)))
    made.answers["poddisruptionbudgets"] = {"metadata": {}, "items": [raw_pdb(allowed=0)]}
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setattr(command, "cluster_connection", lambda _: nullcontext(made))
    return made


@pytest.mark.parametrize("arguments", ["pod default/web-0", "node n1", "workload default/web"])
def test_checks_are_asked_without_extender_prometheus_or_a_list_of_all_pods(api, arguments):
    text = explain(*arguments.split())
    for words in (
        "1 Ready replica of",
        "default/web allows 0",
        "no extender pod",
        "monitoring/prometheus through the API",
    ):
        assert words in text
    lists = [query for path, query in api.asked if path.endswith("/pods")]
    assert all(query.get("fieldSelector") or query.get("labelSelector") for query in lists)


@pytest.mark.parametrize(("canaries", "wanted"), [((), True), (("n3", "n3"), False)])
def test_spread_is_judged_with_the_pods_of_other_workloads_that_it_counts(api, canaries, wanted):
    selector = {"matchExpressions": [{"key": "app", "operator": "In", "values": ["api", "canary"]}]}
    spread = {"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}
    spec = {"spec": {"topologySpreadConstraints": [spread | {"labelSelector": selector, "nodeTaintsPolicy": "Honor"}]}}
    made = raw_workload("api", nodes=("n1", "n1", "n2"))
    api.server.put(*(merged(one, spec) if one["kind"] == "Pod" else one for one in made))
    api.server.put(*raw_workload("canary", nodes=canaries))
    api.answers["configmaps"] = {"data": {"policy.yaml": POLICY + "rules: {topologySpread: {}}"}}

    text = explain("pod", "default/api-0")

    assert ("wants it moved (rule topologySpread" in text) is wanted
    assert all(query for path, query in api.asked if path.endswith("/pods"))


@pytest.mark.parametrize(("ago", "waits"), [(30, True), (200, False)])
def test_a_misplaced_pod_says_what_is_waited_for(api, ago, waits):
    api.server.put(*raw_workload("api", nodes=("rest", "n2", "n3")))
    api.answers["configmaps"] = {"data": {"policy.yaml": POLICY + "rules: {nodeTaints: {}}"}}
    pod = make_pod(uid=api.server.find("pods", "api-0")["metadata"]["uid"])
    seen = Sightings(since={sighting_key(make_candidate(pod, rule="nodeTaints")): api.server.clock.now() - ago})
    metadata = {"annotations": {MISPLACED_SINCE: encode_sightings(seen)}}
    api.answers["deschedulerreports"] = {"metadata": metadata, "status": {"state": "observing"}}

    text = explain("pod", "default/api-0")

    assert "wants it moved (rule nodeTaints" in text
    assert ("eviction.misplacedFor is 3 min" in text) is waits


def test_a_live_node_could_go_if_nothing_pins_it_and_the_descheduler_says_so(api):
    api.server.put(*raw_workload("api", nodes=("n3", "n2")))
    policy = POLICY.replace("solver: repaired", "consolidation: {mode: observe}")
    api.answers["configmaps"] = {"data": {"policy.yaml": policy}}
    unreported = explain("node", "n3")
    report = {"at": "2027-01-15T08:00:00Z", "mode": "observe", "removable": [{"name": "n3", "moves": 1}]}
    api.answers["deschedulerreports"] = {"status": {"consolidation": report}}

    assert "no pod blocks its removal; `bayplan plan solve --consolidate --live`" in unreported
    assert "it could go, for 1 move" in explain("node", "n3")
    assert "it blocks the removal of its node for now (pdb)" in explain("pod", "default/web-0")


def test_placement_that_could_be_better_is_judged_with_all_nodes(api):
    api.server.put(*raw_workload("api", nodes=("n1", "n1", "n1")))
    api.answers["configmaps"] = {"data": {"policy.yaml": POLICY + "rules: {duplicates: {}}"}}

    text = " ".join(explain("pod", "default/api-0").split())

    assert "wants it moved (rule duplicates" in text
    assert "n1 runs 3 of the 3 pods of the controller" in text


@pytest.mark.parametrize("kind", ["poddisruptionbudgets", "evictionrecords"])
def test_what_may_not_be_read_is_not_taken_for_empty(api, kind):
    api.answers[kind] = Forbidden(403)
    answer = json.loads(explain("pod", "default/web-0", "-ojson"))
    assert kind in answer["missing"]
    assert answer["eviction"]["rails"][0]["rail"] == "unreadable"


def test_without_a_policy_the_options_that_give_one_are_named(api):
    api.answers["configmaps"] = NotFound(404)
    assert "(not the pod's) with --namespace" in explain("pod", "default/web-0", code=2)


def test_only_a_local_policy_may_name_local_credentials(api, tmp_path):
    (tmp_path / "token").write_text("invented")
    with serve(HttpFake()) as server:
        text = POLICY.replace(
            '"http://prometheus.monitoring:9090"', f'"{server.url}", bearerTokenFile: {tmp_path}/token'
        )
        api.answers["configmaps"] = {"data": {"policy.yaml": text}}
        explain("node", "n1")
        assert {one.headers.get("Authorization") for one in server.asked} == {None}
        (tmp_path / "policy").write_text(text)
        explain("node", "n1", f"--policy={tmp_path / 'policy'}")
        assert server.asked[-1].headers["Authorization"] == "Bearer invented"


def test_a_pending_pod_gets_the_deschedulers_own_finding(api):
    assert "plan solve --live" in explain("pod", "default/large-0")
    event = {
        "reason": "NoPlan",
        "message": "a PDB",
        "lastTimestamp": "T",
        "source": {"component": "bayplan-descheduler"},
    }
    api.answers["events"] = {"items": [event]}
    assert "T: a PDB" in explain("pod", "default/large-0")
    api.answers["events"]["items"].append(event | {"reason": "WouldPlan", "message": "to n1", "lastTimestamp": "U"})
    assert "U: only observed: to n1" in explain("pod", "default/large-0")


def test_a_plan_is_shown_with_its_own_evictions(api):
    step = PlanEntry(action=PlanAction.EVICT, namespace="default", pod="gone", uid="uid-gone", reason=RECORD.reason)
    plan = Plan(name="p", phase=PlanPhase.ABORTED, reason="somebody asked", entries=(step,))
    other = replace(RECORD, name="other", reason="congestion")
    api.server.put(encode_plan(plan, OWN), encode_record(RECORD, OWN), encode_record(other, OWN))
    text = explain("plan", "p")
    assert "Aborted: somebody asked" in text
    assert (text.count("makes room"), text.count("congestion")) == (1, 0)


def test_a_refusal_that_needs_the_whole_cluster_is_taken_from_the_last_cycle(api):
    api.server.put(*raw_workload("free", nodes=("n1", "n2", "n2")))
    lines = [
        {"decision": "refused", "node": node, "rail": check, "message": "too few nodes are measured"}
        for node, check in (("n2", "other"), ("n1", "coverage"))
    ]
    run = {"at": "2026-01-01T00:00:00Z", "summary": "", "decisions": lines}
    api.answers["deschedulerreports"] = {"status": {"lastRun": run}}

    text = explain("pod", "default/free-0")

    assert text.startswith("pod default/free-0 on n1: it may move now, but the last cycle was blocked\n")
    assert "Blocked in the last cycle\n  no pod moved: too few nodes are measured (coverage)\n" in text


def test_a_pod_that_the_active_plan_moves_is_not_said_to_stay(api, monkeypatch):
    uid = api.request("GET", "/api/v1/namespaces/default/pods/web-0").body["metadata"]["uid"]
    step = PlanEntry(action=PlanAction.MOVE, namespace="default", pod="web-0", uid=uid, source="n1", target="n3")
    api.server.put(encode_plan(Plan(name="p", entries=(step,)), OWN))
    monkeypatch.setattr(
        command.LiveInputs, "placement", lambda *_: {"plan": {"name": "p"}, "nodes": [], "exempt": None}
    )
    assert explain("pod", "default/web-0").startswith("pod default/web-0 on n1: plan p moves it to n3")


def test_a_pause_is_a_check_with_who_and_why(api):
    api.server.put(encode_pause(Pause(by="oncall", reason="etcd upgrade"), OWN))
    api.answers["deschedulerreports"] = {"status": {"state": "acting", "cause": "all is well", "updatedAt": "T"}}
    text = explain("pod", "default/web-0")
    assert "paused by oncall at 2027-01-15T08:00:00Z: etcd upgrade" in text
    assert "`bayplan resume` is run" in text
    assert "state, T: acting (all is well)" in explain("pod", "default/web-0", "-owide")


def test_a_sparkline_marks_breaches_and_gaps_and_keeps_a_short_peak():
    assert sparkline([0, None, 1, 1.4], threshold=1, bad="above") == ("▁·▆█", "   ^")
    assert sparkline([0.5] * 599 + [-0.5], threshold=0, bad="below") == ("█" * 59 + "▁", " " * 59 + "^")


def test_the_pods_namespace_given_as_bayplans_is_warned_about(saved):
    assert "leave -n out" in explain("pod", "default/web-0", "-n", "default", *saved())
    assert "leave -n out" not in explain("pod", "default/web-0", *saved())


def test_verdicts_and_plans_of_a_workload_are_about_the_same_pending_pod(saved):
    pods = [replace(make_pod(f"web-{at}"), node=None, created_at=float(at)) for at in range(2)]
    answer = json.loads(explain("workload", "default/web", "-ojson", *saved(pods)))
    assert (answer["pending"]["pod"], answer["placement"]["uid"]) == ("default/web-1", pods[1].uid)


def test_a_replacement_without_marks_says_first_why_it_is_here(api):
    uid = api.request("GET", "/api/v1/namespaces/default/pods/web-0").body["metadata"]["uid"]
    landed = Verification(landing=Landing.MOVED, replacement="web-0", replacement_uid=uid, node="n1")
    ref = WorkloadRef("Deployment", "default", "web")
    moved = make_record("web-9", node="n3", state=RecordState.ACCEPTED, workload=ref, verification=landed, reason="hot")
    api.server.put(encode_record(moved, OWN))

    _, arrival, *_ = explain("pod", "default/web-0").split("\n\n")

    assert re.fullmatch(
        r"Why it is here\n .* default/web-9 from n3: evicted .*\n +why +hot \(rule buoyancy\)\n.*", arrival
    )
    assert "Why it is here" not in explain("pod", "default/web-1")


def test_replacements_that_fail_in_other_workloads_are_named(api):
    for name in ("api", "cart"):
        api.server.put(*raw_workload(name, nodes=("n3", None)))
        failed = Verification(landing=Landing.TIMED_OUT)
        ref = WorkloadRef("Deployment", "default", name)
        record = make_record(f"{name}-9", state=RecordState.ACCEPTED, workload=ref, verification=failed)
        api.server.put(encode_record(record, OWN))

    assert "pods-not-starting" in explain("pod", "default/web-0")


@pytest.mark.slow
@pytest.mark.parametrize("recovered", [False, True])
def test_surges_that_failed_in_other_workloads_count_until_those_have_new_ready_pods(api, recovered):
    failed = NOW - 200
    created = failed + (60 if recovered else -60)
    for name in ("api", "cart"):
        api.server.put(*raw_workload(name, nodes=("n3",), created_at=created, ready_since=created))
        surge = Surge(phase=SurgePhase.UNDONE, cause=Cause.NOT_READY)
        ref = WorkloadRef("Deployment", "default", name)
        record = make_record(f"{name}-9", state=RecordState.REFUSED, workload=ref, surge=surge)
        api.server.put(merged(encode_record(record, OWN), {"metadata": {"creationTimestamp": timestamp(failed)}}))

    assert ("pods-not-starting" in explain("pod", "default/web-0")) is not recovered


@pytest.mark.parametrize("why", [None, "Windows node without series"])
def test_a_live_node_is_left_out_only_if_it_is_known_to_have_no_series(api, monkeypatch, why):
    node = api.server.find("nodes", "n1")
    api.server.put(merged(node, {"metadata": {"labels": {"kubernetes.io/os": "windows"}}}))
    rows = [{"node": "n1", "unusable": None, "leftOut": why}, {"node": "n2", "unusable": None}]
    monkeypatch.setattr(command.LiveInputs, "placement", lambda *_: {"nodes": rows} if why else None)

    assert json.loads(explain("node", "n1", "-ojson"))["leftOut"] == why


@pytest.mark.usefixtures("api")
@pytest.mark.parametrize(
    ("assumed", "state"), [(0.0, "overloaded (cpu 95%); new pods avoid it"), (0.5, "avoided, for the load expected")]
)
def test_only_measured_load_makes_a_node_overloaded(monkeypatch, assumed, state):
    cpu = {"score": 0.95, "assumed": assumed, "state": "fresh"}
    row = {"node": "n1", "unusable": None, "congested": True, "confidence": "full", "resources": {"cpu": cpu}}
    monkeypatch.setattr(command.LiveInputs, "placement", lambda *_: {"nodes": [row]})

    assert explain("node", "n1").startswith(f"node n1: {state}")


def test_a_node_between_the_thresholds_says_that_no_pod_moves(saved):
    first_line = explain("node", "n1", *saved(loads=(0.93, 0.2))).splitlines()[0]

    assert first_line == (
        "node n1: overloaded (cpu 93%); new pods avoid it. Pods are moved off for load only above 100%"
    )


@pytest.mark.parametrize("subject", ["pod default/web-0", "node n1", "workload default/web", "eviction uid-gone"])
def test_the_numbers_behind_an_answer_need_the_wide_output(saved, subject):
    plain = explain(*subject.split(), *saved())

    assert [word for word in ("headroom", "assumed", "evidence", "Rails", "evictable", "lifts") if word in plain] == []
    assert "headroom" in explain(*subject.split(), "-owide", *saved())


def test_nodes_are_listed_with_their_load_in_percent(saved):
    assert "    n2  cpu 5%\n" in explain("pod", "default/web-0", *saved(loads=(0.5, 0.05)))


@pytest.mark.parametrize(("unplaced", "left"), [(0, "no pod is"), (2, "2 pods are")])
def test_a_plan_begins_with_its_moves_and_who_is_left_waiting(api, unplaced, left):
    steps = tuple(PlanEntry(action=PlanAction.MOVE, namespace="default", pod=name, uid=name) for name in "ab")
    api.server.put(encode_plan(Plan(name="p", entries=steps, vector={"D": 2, "U[0]": unplaced, "V[0]": 0}), OWN))

    text = explain("plan", "p")

    assert text.startswith(f"plan p: 2 moves, and {left} left waiting\n")
    assert "U[0]" not in text
    assert f"U[0] {unplaced}" in explain("plan", "p", "-owide")


def test_what_bayplan_waits_for_comes_right_under_the_first_line(saved):
    answer = json.loads(explain("pod", "default/web-0", "-ojson", *saved()))
    answer["eviction"] |= {"proposed": False, "notEvaluated": [], "notProposed": []}
    answer["waiting"] = [Wait("node", "n1", "", NextStep("A pod moves in about 4 min.", 240)).as_json()]

    lines = [*render(answer, everything=False)]

    assert lines[1] == "A pod moves in about 4 min."
    assert "Reasons to move it" not in lines


def test_a_pending_pod_is_told_that_the_descheduler_is_not_reporting(api):
    unschedulable = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
    conditions = [unschedulable | {"lastTransitionTime": timestamp(NOW - 60)}]
    api.server.put(merged(api.server.find("pods", "large-0"), {"status": {"conditions": conditions}}))
    api.answers["configmaps"] = {"data": {"policy.yaml": POLICY.replace("solver: repaired", "trigger: stable-queue")}}
    api.answers["deschedulerreports"] = {"status": {"state": "acting", "staleAt": "2020-01-01T00:00:00Z"}}

    assert explain("pod", "default/large-0").splitlines()[1].startswith("Nothing moves, because the descheduler is not")


def test_a_memory_score_is_not_given_as_the_load_before_and_after(saved):
    record = replace(RECORD, evidence={"node.memory": 1.1})

    text = explain("eviction", "uid-gone", *saved(records=(record,)))

    assert "went from" not in text
    assert "its effect on overload was not measured" in text


@pytest.mark.parametrize(
    ("findings", "wide", "is_named"),
    [
        ({"eviction": {"verdict": "stays"}}, False, False),
        ({"eviction": {"verdict": "stays"}}, True, True),
        ({"eviction": {"verdict": "evictable"}}, False, True),
        ({"drain": {"pods": [{"withDrains": {"outcome": Outcome.GAP}}]}}, False, False),
        ({"drain": {"pods": [{"withDrains": {"outcome": Outcome.SURGES}}]}}, False, True),
    ],
)
def test_the_usual_gaps_are_named_only_if_they_could_change_the_answer(findings, wide, is_named):
    answer = findings | {"missing": {"anti-affinity": "not read"}}

    assert ("anti-affinity" in "".join(_gaps(answer, Detail(most=None, wide=wide)))) is is_named


def test_a_node_says_once_that_bayplan_only_observes(saved):
    snapshot, _ = saved()
    answer = json.loads(explain("node", "n1", "-ojson", snapshot))
    assert "only observes" in answer["enforce"]["message"]
    observing = because_of("observing", "Nothing will move, because Bayplan only observes.")
    answer["waiting"] = [Wait("node", "n1", "n1 is at 120% CPU", observing).as_json()]

    assert "\n".join(render(answer, everything=False)).count("only observes") == 1
