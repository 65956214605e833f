"""`bayplan status` on a simulated cluster, and on one that is broken, absent or partly forbidden."""

import json
from contextlib import closing
from dataclasses import replace

import pytest

from bayplan.cluster.live_sources import LiveSources
from bayplan.cluster.load import LoadReader
from bayplan.exits import Exit
from policies.values.controls import Pause
from policies.values.evictions import Benefit, Landing, RecordState, Verdict, Verification
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase
from policies.values.surges import Surge, SurgePhase
from simulator.kube.objects import merged
from simulator.prometheus import SimulatedPrometheus
from simulator.replay.trial import ReplayTrial
from sources.kube.api import Forbidden, NotFound
from sources.kube.custom_resources import encode_plan, encode_record
from sources.kube.decode.fields import rfc3339
from sources.kube.leases import encode_pause
from sources.kube.listing import LEADER
from tests.bayplan.explain.commands import OWN
from tests.bayplan.fake_installation import REFUSED
from tests.bayplan.status.installation import ALONE, CRON_JOB, DEPLOYMENT, REPORT, listed, status, wide_status
from tests.builders import NOW
from tests.manifests import FILES, documents, rendered
from tests.policies.rules.worlds import make_record
from tests.raw import raw_lease, raw_namespace, raw_workload
from tests.recordings import cluster, policy, policy_text, record
from tests.reported_totals import month, report_with


def denied(verb, resource):
    return Forbidden(403, message=f'{resource} is forbidden: User "v" cannot {verb} resource "{resource}" in API group')


def put_moves(api, **moves):
    for name, changes in moves.items():
        made = replace(make_record(name, state=RecordState.ACCEPTED), **changes)
        api.server.put(encode_record(made, OWN))


def judged(verdict, removed):
    benefit = Benefit(verdict=verdict, removed=removed, seconds=3600, final=True)
    return {"verification": Verification(landing=Landing.MOVED, node="n2", before={"headroom": 0}, benefit=benefit)}


def test_a_hot_node_is_shown_with_its_top_user_and_the_refusal_of_the_real_descheduler(api, tmp_path, monkeypatch):
    changes = {"eviction": {"minReadyReplicas": 3}}
    trial = ReplayTrial(record(tmp_path / "r.jsonl", cluster(), past=15), policy(**changes))
    api.server, api.answers = trial.cluster.server, {"/version": {}, "cronjobs": listed(CRON_JOB)}
    api.answers["configmaps"] = {"data": {"policy.yaml": policy_text(**changes)}}
    monkeypatch.setattr(LiveSources, "prometheus", lambda _: SimulatedPrometheus(trial.policy, trial.cluster.scraper))
    monkeypatch.setattr(
        "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
    )  # no PromQL is evaluated
    with closing(trial.cluster):
        list(trial.steps())
        text = status()
        monkeypatch.setattr(LoadReader, "pod_use", lambda *_, **__: {})
        assert "is 3.\ndefault/web-0 uses 2 CPU, requests 0.1\n" in status()  # from the report

    assert text.startswith("State: acting")
    assert "Overloaded nodes: 1 of 3 above 90%\nn1 cpu 120%\nNo pod may move for now." in text
    assert "eviction.minReadyReplicas is 3.\ndefault/web-0 uses 2 CPU, requests 0.1\n" in text
    assert "Blocked in the last cycle\ndefault/web-0: 2 Ready replicas" in text
    assert "(safety check `ready-floor`)" in " ".join(text.split())
    assert "Could not read" not in text
    assert all(query.keys() & {"fieldSelector", "labelSelector"} for path, query in api.asked if path.endswith("/pods"))


@pytest.mark.usefixtures("api")
def test_the_descheduler_alone_lacks_nothing():
    text = wide_status()

    assert "Runs as: cronjob/d (*/5 * * * *)\nLast cycle: 20 s ago, nothing to move" in text
    assert "this policy measures no load" in text
    assert not any(word in text for word in ("extender", "Prometheus", "unknown", "Could not read"))


def test_the_figures_of_the_report_are_shown(api):
    assert status("-ojson")["totals"] is None
    api.answers["deschedulerreports"] = report_with(month(NOW), **REPORT)

    done, observed = (line for line in wide_status().splitlines() if line.startswith("In the past "))

    assert done in " ".join(status().split())
    assert "5 overloads ended (est. 6.5 node-hours)" in done
    assert "Bayplan made 12 moves, 1 did not help, 1 downtime (20 s), 5 min added to drains. Gain: " in done
    assert "Bayplan would have made " in observed
    assert ". Estimated gain: " in observed
    assert status("-ojson")["totals"]["done"]["total"]["moves"] == 12


def test_moves_are_shown_with_their_progress_or_effect(api):
    put_moves(
        api,
        waits={"destination": "n3"},
        surges={"state": RecordState.INTENT, "surge": Surge(phase=SurgePhase.DETACHED, message="not Ready yet")},
        good=judged(Verdict.HELPED, {"cpu": 240.0}),
        bad=judged(Verdict.IN_VAIN, {}),
        back={"verification": Verification(landing=Landing.RETURNED, node="n1")},
    )

    text, moves = status(), status("-ojson")["moves"]

    assert "default/waits n1 -> n3\nevicted; waiting for a Ready replacement" in text
    assert "default/surges n1\nnot Ready yet" in text
    assert "default/good n1 -> n2 helped\nlowered CPU overload over 1 h (an estimate)" in text
    assert "did not help\nremoved no overload in 1 h" in text
    assert "did not help\nthe replacement came back to the same node" in text
    assert "default/good n1 -> n2 buoyancy helped\n" in wide_status()
    assert (len(moves["underWay"]), moves["outcomes"]) == (2, {"in vain": 2, "helped": 1})


def test_a_limit_that_is_used_up_says_when_it_allows_the_next_eviction(api):
    limits = "limits: [{scope: node, max: %d, window: 1h}]"
    text = f"{ALONE}eviction: {{{limits % 5}}}\nrules: {{nodeTaints: {{{limits % 1}}}}}"
    api.answers["configmaps"] = {"data": {"policy.yaml": text}}
    put_moves(api, one={"rule": "nodeTaints"}, other={})

    assert "1 per node in 1 h (rules.nodeTaints) n1 used up; next in 1 h\n5 per node in 1 h n1 3 left" in wide_status()
    assert status().endswith("Rate limits in use\n1 per node in 1 h (rules.nodeTaints) n1 used up; next in 1 h")


def test_the_last_places_of_a_limit_are_said_to_be_for_urgent_moves(api):
    text = "preset: recommended-v2\neviction: {limits: [{scope: node, max: 4, window: 1h}]}"
    api.answers["configmaps"] = {"data": {"policy.yaml": text}}
    put_moves(api, one={}, other={})

    assert "4 per node in 1 h n1 2 left, only for urgent moves" in status()


@pytest.mark.parametrize(
    ("report", "first"),
    [
        (REPORT | {"staleAt": rfc3339(NOW - 1)}, "State: stale (the descheduler has stopped reporting; it was last"),
        (REPORT | {"state": "blind", "cause": "no data"}, "State: blind (no data); run `bayplan doctor`"),
        ({}, "State: unknown (the descheduler has not finished a cycle yet)"),
    ],
)
def test_a_descheduler_that_does_not_work_is_not_said_to_act(api, report, first):
    api.answers |= {"deschedulerreports": {"status": report}, "cronjobs": listed(), "deployments": listed(DEPLOYMENT)}

    text = status()

    assert text.startswith(first)
    assert "Not Ready: deployment/d (1/2 Ready)" in text


@pytest.mark.parametrize(
    ("kind", "changes", "cause"),
    [
        ("cronjobs", {"spec": {"suspend": True}}, "cronjob/d is suspended"),
        ("deployments", {"spec": {"replicas": 0}}, "deployment/d is scaled to zero"),
        ("deployments", {"status": {"readyReplicas": 0}}, "deployment/d has no Ready pod"),
        ("daemonsets", None, "no Deployment or CronJob runs the descheduler"),
    ],
)
def test_a_fresh_report_counts_only_while_something_runs_the_descheduler(api, monkeypatch, kind, changes, cause):
    workloads = [merged(CRON_JOB if kind == "cronjobs" else DEPLOYMENT, changes)] if changes else []
    api.answers |= {"cronjobs": listed(), kind: listed(*workloads)}

    def renew(holder, age):
        renewed = rfc3339(NOW - age)
        api.answers[f"leases/{LEADER}"] = raw_lease(LEADER, holder=holder, renewTime=renewed, leaseDurationSeconds=15)

    for holder, age, age_after_a_wait, first in (
        ("a", 60, 60, f"State: not-running ({cause}; it was last acting)"),
        ("", 1, 0, "State: not-running"),
        ("just-uninstalled", 1, 1, "State: not-running"),
        ("elsewhere", 1, 0, "State: acting"),
    ):
        renew(holder, age)
        monkeypatch.setattr("time.sleep", lambda _, holder=holder, age=age_after_a_wait: renew(holder, age))
        assert status().startswith(first)


@pytest.mark.parametrize(
    "run", [{"at": rfc3339(NOW - 20)}, {"summary": "done"}, {"mode": "enforce", "decisions": None}]
)
def test_an_incomplete_last_run_is_shown_as_far_as_it_goes(api, run):
    api.answers["deschedulerreports"] = {"status": REPORT | {"lastRun": run}}

    assert f"Last cycle: {'20 s ago' if 'at' in run else 'undated'}, {run.get('summary', 'no summary')}" in status()


def test_what_may_act_is_shown_with_the_real_rights_and_enrolment(api):
    text = "preset: recommended-v2\nsignals: {source: kubelet}\nenforce: [shop]\n"
    text += "scope: {namespaces: {include: [shop]}}"
    grants = {("create", "pods", "shop"), ("patch", "nodes", "")}

    def review(body):
        asked = body["spec"]["resourceAttributes"]
        return {"status": {"allowed": (asked["verb"], asked["resource"], asked["namespace"]) in grants}}

    enrolment = {"metadata": {}, "spec": {"enabled": True, "include": ["shop"]}, "status": {"working": True}}
    api.answers |= {"configmaps": {"data": {"policy.yaml": text}}, "accessreviews": review, "enrolments": enrolment}
    api.server.put(*(raw_namespace(name) for name in ("shop", "unlisted")))

    assert "What may act, in shop; all else in scope is observed\nmoves for load enforce" in wide_status()
    assert "enrolled now: shop\n" in wide_status()
    assert wide_status().endswith(
        "permissions granted evict pods in shop; patch nodes cluster-wide\n"
        "permissions lacking patch pods, delete pods in shop"
    )
    assert "Bayplan lacks permission to patch pods, delete pods in shop; run `bayplan doctor`" in status()

    api.answers["accessreviews"] = denied("create", "subjectaccessreviews")
    assert wide_status().endswith("permissions needed evict pods, patch pods, delete pods in shop")
    assert status("-ojson")["mayAct"]["rightsGranted"] is None


@pytest.mark.parametrize(("enforce", "state"), [("[shop]", "no-right-to-evict"), ("[]", "acting")])
def test_admission_policy_that_is_set_to_observe_is_shown(api, enforce, state):
    text = f"preset: recommended-v2\nsignals: {{source: kubelet}}\nenforce: {enforce}"
    admission_policy, binding = (raw for raw in rendered("base") if raw["metadata"]["name"] == "bayplan-reach")
    admission_policy["spec"]["variables"][0]["expression"] = "true"
    api.answers |= {"configmaps": {"data": {"policy.yaml": text}}, "accessreviews": {"status": {"allowed": True}}}
    del admission_policy["spec"]["matchConditions"]  # this CronJob runs under another account
    api.answers |= {"admissionpolicies": admission_policy, "admissionpolicybindings": binding}

    assert "restricted these rights can only undo Bayplan's own changes" in wide_status().splitlines()
    assert status("-ojson")["state"] == state


def test_rights_and_admission_policy_are_shown_by_the_list(api):
    text = "preset: recommended-v2\nsignals: {source: kubelet}\nenforce: [shop, blog]"
    admission_policy, binding = (raw for raw in rendered("base") if raw["metadata"]["name"] == "bayplan-reach")
    del admission_policy["spec"]["matchConditions"]
    (enforced,) = (one for one in admission_policy["spec"]["variables"] if one["name"] == "enforced")
    enforced["expression"] = '["shop"]'

    def review(body):
        asked = body["spec"]["resourceAttributes"]
        return {"status": {"allowed": (asked["subresource"], asked["namespace"]) == ("eviction", "shop")}}

    api.answers |= {"configmaps": {"data": {"policy.yaml": text}}, "accessreviews": review}
    api.answers |= {"admissionpolicies": admission_policy, "admissionpolicybindings": binding}

    assert (
        "permissions granted evict pods in shop\nrestricted to moves in shop; elsewhere to undoing\n"
        "mismatch the policy moves pods in blog, but the admission policy bayplan-reach refuses that\n"
    ) in wide_status()
    assert "The admission policy differs: the policy moves pods in blog" in status()


@pytest.mark.parametrize(
    ("where", "line"), [("bayplan-system", "permissions granted"), ("shop", "permissions lacking")]
)
def test_the_keepers_right_counts_only_in_bayplans_namespace(api, where, line):
    text = "preset: recommended-v2\nsignals: {source: kubelet}\nenforce: [shop]\nplan: {keeper: true}\n"
    text += "scope: {namespaces: {include: [shop]}}"

    def review(body):
        asked = body["spec"]["resourceAttributes"]
        return {"status": {"allowed": (asked["group"], asked["namespace"]) == ("batch", where)}}

    api.answers |= {"configmaps": {"data": {"policy.yaml": text}}, "accessreviews": review}

    powers = wide_status().partition("What may act")[2]
    (found,) = (one for one in powers.splitlines() if "create keeper Jobs in Bayplan's namespace" in one)
    assert found.startswith(line)


def test_a_pause_shows_before_the_next_cycle_reports_it(api):
    api.server.put(encode_pause(Pause(by="oncall", reason="etcd upgrade"), OWN))

    assert status().startswith("State: paused by oncall at 2027-01-15T08:00:00Z: etcd upgrade")


def test_an_invalid_policy_hides_only_what_depends_on_it(api):
    api.answers["configmaps"] = {"data": {"policy.yaml": ALONE + "eviction: {paused: maybe}"}}

    found = status("-ojson")

    assert (found["state"], found["budgets"], found["moves"]["last"]) == ("acting", None, [])
    assert "eviction.paused" in found["missing"]["policy"]


@pytest.mark.parametrize(("text", "remedy"), REFUSED)
def test_a_removed_preset_or_value_is_shown_with_its_whole_remedy(api, text, remedy):
    api.answers["configmaps"] = {"data": {"policy.yaml": text}}

    assert remedy in " ".join(status().split())


def test_what_a_viewer_may_not_read_is_unknown_and_not_empty(api):
    api.answers |= {kind: denied("list", kind) for kind in ("deschedulerreports", "evictionrecords", "leases", "nodes")}
    api.answers["configmaps"] = {"data": {"policy.yaml": policy_text()}}

    text = status()

    parts = ("State", "Overloaded nodes", "Moves", "Rate limits", "Blocked moves")
    assert all(f"{part}: unknown" in text for part in parts)
    assert "moves: you may not list evictionrecords" in text
    assert "overloaded nodes: no extender pod is Ready in bayplan-system, and you may not list nodes" in text
    assert "hot nodes" in status("-ojson")["missing"]


@pytest.mark.parametrize("left_behind", [{}, REPORT, REPORT | {"staleAt": rfc3339(NOW - 1)}])
def test_without_an_installation_assess_is_suggested(api, left_behind):
    api.answers |= {"cronjobs": listed(), "configmaps": NotFound(404), "deschedulerreports": {"status": left_behind}}

    text = status(code=Exit.UNREACHABLE)

    assert "not installed in namespace bayplan-system" in text
    assert "`bayplan assess`" in text


def test_a_busy_cluster_fits_on_the_screen_and_reads_only_the_pods_of_the_hottest_nodes(api, monkeypatch):
    rows = [{"node": f"n{at}", "resources": {"cpu": {"score": 2 - at / 100, "assumed": 0.1}}} for at in range(1, 200)]
    monkeypatch.setattr(LiveSources, "placement", lambda *_: {"nodes": rows})
    api.server.put(*raw_workload("web", nodes=("n1", "n2", "n3") * 4))
    sample = {"metadata": {"namespace": "", "name": ""}, "timestamp": rfc3339(NOW)}
    api.answers["metrics.k8s.io"] = sample | {"containers": [{"usage": {"cpu": "1500m"}}]}
    text = "preset: recommended-v2\nsignals: {source: metrics-server}\nplan: {trigger: stable-queue}"
    api.answers["configmaps"] = {"data": {"policy.yaml": text}}
    run = REPORT["lastRun"] | {"refusals": {f"rail-{at}": at for at in range(1, 9)}}
    api.answers["deschedulerreports"] = {"status": REPORT | {"lastRun": run}}
    step = PlanEntry(action=PlanAction.EVICT, namespace="default", pod="gone", uid="uid-gone")
    api.server.put(encode_plan(Plan(name="p", trigger="relief", phase=PlanPhase.EVICTING, entries=(step,)), OWN))
    put_moves(api, **{f"m{at}": judged(Verdict.HELPED, {"cpu": 60.0}) if at % 2 else {} for at in range(12)})

    text = status()

    assert "Overloaded nodes: 99 of 199 above 90%" in text
    assert "n1 cpu 189%\ndefault/m0 is moving" in text
    assert "to be Ready.\ndefault/web-0 uses 1.5 CPU" in text
    assert "Plan p (relief): Evicting, 0 of 1 steps done" in text
    assert "safety check `rail-8`, 8 times" in text
    pod_lists = [path for path, _ in api.asked if path.endswith("/pods")]
    assert sorted(pod_lists) == [f"/api/v1/namespaces/{OWN}/pods", *["/api/v1/pods"] * 4]
    assert [query.get("fieldSelector") for _, query in api.asked].count("spec.nodeName=") == 1  # the Pending pods

    api.answers["metrics.k8s.io"] = NotFound(404)
    assert "top users: metrics-server is not installed" in status()


@pytest.mark.parametrize(("account", "line"), [("bayplan-steering", "granted"), ("default", "lacking")])
def test_rights_for_gates_are_those_of_the_steering_webhook(api, account, line):
    text = "preset: recommended-v2\nsignals: {source: kubelet}\nscope: {namespaces: {include: [shop]}}\n"
    text += "steering: {by: webhook, reserveDestination: true, gates: true}"
    api.answers |= {
        "configmaps": {"data": {"policy.yaml": text}},
        "deployments": listed(*documents(FILES / "layouts/webhook/deployment.yaml")),
        "accessreviews": lambda body: {"status": {"allowed": body["spec"]["user"].endswith(account)}},
    }

    assert f"permissions {line} patch pods, patch pods/status cluster-wide for gates" in wide_status()


@pytest.mark.parametrize(("enforce", "first"), [("[default]", "helped"), ("[]", "only observed")])
def test_observed_moves_do_not_crowd_out_real_ones_while_it_acts(api, enforce, first):
    api.answers["configmaps"] = {"data": {"policy.yaml": f"{ALONE}enforce: {enforce}"}}
    observed = {f"seen-{number}": {"state": RecordState.OBSERVED, "ended_at": NOW + 1} for number in range(25)}
    put_moves(api, real=judged(Verdict.HELPED, {}), **observed)

    assert status("-ojson")["moves"]["last"][0]["outcome"] == first


def test_a_move_keeps_its_reason_whatever_became_of_it(api):
    landed = {"verification": Verification(landing=Landing.MOVED, node="n2", before={"headroom": 0})}
    moves = {"waits": {}, "new": landed, "good": judged(Verdict.HELPED, {}), "seen": {"state": RecordState.OBSERVED}}
    put_moves(api, **{name: changes | {"reason": f"{name} uses 75%"} for name, changes in moves.items()})

    text = wide_status()

    assert "not judged\nmoved, but its effect is not measured so far\nreason: new uses 75%" in text
    assert [text.count(f"{name} uses 75%") for name in moves] == [1] * 4


@pytest.mark.parametrize(
    ("kind", "once", "starts"),
    [("listing", False, True), ("no-history", False, True), ("no-history", True, False), ("run-error", False, False)],
)
def test_a_fresh_start_is_no_fault(api, kind, once, starts):
    container = {"name": "descheduler", "args": ["descheduler", "run", *["--once"] * once]}
    runs = merged(DEPLOYMENT, {"spec": {"template": {"spec": {"containers": [container]}}}})
    report = REPORT | {"state": "blind", "causeKind": kind}
    api.answers |= {"deschedulerreports": {"status": report}, "cronjobs": listed(), "deployments": listed(runs)}

    text = status()

    assert ("State: starting (the descheduler " in text, "bayplan doctor" in text) == (starts, not starts)
    assert status("-ojson")["state"] == "blind"


@pytest.mark.parametrize(("age", "starts"), [(30, True), (180, False)])
def test_a_new_installation_has_time_for_its_first_cycle(api, age, starts):
    new = merged(DEPLOYMENT, {"metadata": {"creationTimestamp": rfc3339(NOW - age)}, "status": {"readyReplicas": 0}})
    api.answers |= {"deschedulerreports": {}, "cronjobs": listed(), "deployments": listed(new)}

    text = status()

    assert ("State: starting" in text, "bayplan doctor" in text) == (starts, not starts)


@pytest.mark.parametrize("reviews", [{"status": {"allowed": True}}, denied("create", "subjectaccessreviews")])
@pytest.mark.parametrize(
    ("admission_policy", "said"), [(NotFound(404), "not to undoing"), (denied("get", "it"), "not checked")]
)
def test_the_rights_of_an_observer_never_stand_without_a_word_on_the_admission_policy(
    api, reviews, admission_policy, said
):
    api.answers["configmaps"] = {"data": {"policy.yaml": "preset: recommended-v2\nsignals: {source: kubelet}"}}
    api.answers |= {"accessreviews": reviews, "admissionpolicies": admission_policy}

    assert f"\nrestricted {said}" in wide_status()


@pytest.mark.parametrize("once", [True, False])
def test_single_runs_say_what_they_leave_out(api, once):
    workload = json.loads(json.dumps(DEPLOYMENT))
    workload["spec"]["template"]["spec"]["containers"][0]["args"] = ["descheduler", "run", *["--once"] * once]
    text = "preset: recommended-v2\nsignals: {source: kubelet}"
    api.answers |= {
        "configmaps": {"data": {"policy.yaml": text}},
        "deployments": listed(workload),
        "cronjobs": listed(),
    }

    assert ("a living process: moves for load and objectives, holding drains" in wide_status()) == once
