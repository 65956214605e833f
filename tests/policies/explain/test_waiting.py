"""The line that says what Bayplan is waiting for. `tests/scenarios/combinations/test_waiting.py` checks its times."""

from dataclasses import replace

import pytest

from policies.explain.situation import BlockedMove, NodeOverload, Reported, Situation
from policies.explain.waiting import list_cluster_waits, why_no_room_is_made
from policies.model.loading import load
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase
from policies.values.resources import Resources
from policies.values.status import WAITS_FOR_REPLICA
from policies.values.tolerances import Service, Tolerances
from sources.kube.report.waiting import decode_reported
from tests.builders import NOW, make_pod
from tests.policies.rules.worlds import make_record

EVERYWHERE = "enforce: ['*']"
OVERLOADED = {"node-2": {"cpu": 1.2, "memory": 0.3}}
CALM = {"n1": {"cpu": 0.1}}
BUSY = {"node-2": {"cpu": 0.93}}
ACTING = Reported(
    state="acting",
    cycle_at=NOW,
    policy_hash="installed",
    interval=15.0,
    overload_wait=180.0,
    overloads={"node-2": NodeOverload(resource="cpu", score=1.2, since=NOW - 120)},
)
PENDING = make_pod("big-0", node=None, unschedulable_since=NOW - 60, scheduler_name="default-scheduler")


def waits(settings=EVERYWHERE, *, loads=OVERLOADED, pods=(), reported=ACTING, **known):
    policy = load(f"preset: recommended-v2\n{settings}", file="policy.yaml").policy
    situation = Situation(
        now=NOW, policy=policy, policy_hash="installed", own_namespace="bayplan-system", reported=reported, **known
    )
    return list_cluster_waits(situation, loads=loads, pods=pods)


def line(*settings, **known):
    (wait,) = waits(*settings, **known)
    return wait.message


def blocked(*blocks):
    return replace(ACTING, blocked=blocks)


def block(check, pod=None, message="", **more):
    return BlockedMove(rule="expectedOverload", check=check, message=message, node="node-2", pod=pod, **more)


def test_rare_scrapes_are_named_as_the_cause_of_a_longer_wait():
    (wait,) = waits(reported=replace(ACTING, overload_wait=360.0))

    message = (
        "node-2 has been overloaded for 2 min. A pod can move in about 4 min "
        "(the wait is 3 min longer because Prometheus scrapes about once a minute)."
    )
    assert wait.as_json() == {
        "kind": "node",
        "name": "node-2",
        "message": message,
        "inSeconds": 240,
        "outlook": message,
        "cronRun": None,
        "causes": [],
    }


def test_a_line_names_the_cause_that_it_quotes():
    (wait,) = waits(reported=blocked(block("pdb", "a/web", "PDB a/web allows 0")))

    assert wait.as_json()["causes"] == [{"reason": "pdb", "pod": "a/web"}]
    assert wait.message == f"node-2 is at 120% CPU. {wait.as_json()['outlook']}"


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        (EVERYWHERE, "New pods are meant to avoid it. Pods move off it only above 100%."),
        ("enforce: [shop]", "New pods in shop are meant to avoid it. Pods move off it only above 100%."),
        (f"{EVERYWHERE}\nsteering: {{by: webhook}}", "Moved pods avoid it. Pods move off it only above 100%."),
        ("enforce: []", "Pods would move off it only above 100%, and Bayplan only observes."),
    ],
)
def test_a_busy_node_says_who_avoids_it_and_when_pods_move(settings, expected):
    assert line(settings, loads=BUSY) == f"node-2 is at 93% CPU. {expected}"


def test_a_calm_cluster_waits_for_nothing_even_if_the_last_cycle_saw_an_overload():
    assert waits(loads={"node-2": {"cpu": 0.9}}, pods=[make_pod()]) == []


def test_a_policy_that_was_just_set_takes_the_two_minutes_that_the_manual_gives():
    observing = replace(ACTING, state="observing", observing=True, policy_hash="earlier")

    policy, node = waits(reported=observing, policy_changed_at=NOW)

    assert policy.message == "A new policy is on its way to the descheduler. It should take effect within 2 min."
    assert (policy.kind, policy.following.in_seconds) == ("policy", 105)
    assert node.message.endswith("What happens next depends on the new policy, which has not taken effect yet.")


def test_a_policy_that_is_long_overdue_is_not_said_to_be_on_its_way():
    message = line(loads={"n1": {"cpu": 0.1}}, reported=replace(ACTING, policy_hash="old"), policy_changed_at=NOW - 600)

    assert message.startswith("The policy was changed 10 min ago, but the descheduler still uses another one.")


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ("paused", "Nothing moves while Bayplan is paused."),
        ("stale", "Nothing moves, because the descheduler is not reporting."),
        ("blind", "Bayplan lacks metrics or other data that moves need."),
        ("stopped", "A safety check has stopped all moves."),
        ("no-right-to-evict", "Nothing moves, because Bayplan may not evict pods."),
        (None, "Nothing moves until the descheduler reports."),
    ],
)
def test_no_time_is_stated_while_the_descheduler_cannot_act(state, expected):
    (wait,) = waits(reported=replace(ACTING, state=state))

    assert wait.message.startswith(f"node-2 is at 120% CPU. {expected}")
    assert wait.following.in_seconds is None


def test_missing_metrics_do_not_look_like_a_calm_cluster():
    assert line(loads={}, reported=Reported(state="blind")).startswith("Bayplan lacks metrics")
    assert waits(loads={}, reported=Reported(state="blind", cause_kind="listing")) == []


def test_an_observer_says_that_nothing_will_move():
    message = line("enforce: []", reported=replace(ACTING, state="observing", observing=True))

    assert message == "node-2 is at 120% CPU. Nothing will move, because Bayplan only observes (enforce is empty)."


@pytest.mark.parametrize("enforce", ["[]", "[shop]"])
def test_an_old_observed_move_is_named_while_the_cycles_still_choose_its_pod(enforce):
    record = make_record("web-0", node="node-2", state=RecordState.OBSERVED, at=NOW - 3600)
    still_chosen = blocked(block("local-state", "default/mail-0"), block("recorded", "default/web-0"))

    def message(reported):
        return line(f"enforce: {enforce}", records=[record], reported=replace(reported, observing=enforce == "[]"))

    assert "Bayplan would move default/web-0, but only observes" in message(still_chosen)
    assert "would move" not in message(blocked(block("local-state", "default/web-0")))


def test_an_observed_move_is_not_blamed_on_the_rate_limit_that_it_used_up():
    record = make_record("web-0", node="node-2", state=RecordState.OBSERVED)

    message = line("enforce: [shop]", records=[record], reported=blocked(block("limits", until=NOW + 540)))

    assert message.endswith("Bayplan would move default/web-0, but only observes (default is not in enforce).")


def test_the_pod_that_came_closest_to_moving_is_named():
    reported = blocked(block("daemonset", "a/agent"), block("bare", "a/bare"), block("no-destination", "a/web"))

    assert line(reported=reported).endswith("No pod may move for now. a/web stays: no other node can take it.")


def test_what_rules_out_the_best_node_is_named():
    why = "the node with the most room, n3, is ruled out: not fully measured"
    reported = blocked(block("no-useful-move", "a/web", f"{why}; the pod fits on 2 of 2 nodes"))

    assert line(reported=reported).endswith(f"a/web stays: {why}.")


def test_a_long_message_of_a_safety_check_is_cut_off():
    message = line(reported=blocked(block("pdb", "a/web", "many words " * 40)))

    assert message.endswith(" ...")
    assert len(message) <= 400 + len("node-2")


def test_a_cron_job_gets_no_exact_time():
    (wait,) = waits(reported=replace(ACTING, interval=None))

    assert wait.message.endswith("A pod can move at the CronJob's first run after another 1 min.")
    assert wait.following.in_seconds is None


def test_the_report_of_an_earlier_release_gives_a_line_without_a_time():
    run = {"at": "2026-01-01T00:00:00Z", "mode": "enforce", "policyHash": "installed"}

    (wait,) = waits(reported=decode_reported({"state": "acting", "lastRun": run}, now=NOW))

    assert wait.message.endswith("A pod can move once that has lasted 3 min, or longer if scrapes are rare.")
    assert wait.following.in_seconds is None


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        (EVERYWHERE, "Bayplan checks whether moving other pods would help."),
        ("enforce: [shop]", "Bayplan will not make room for it: it only observes (default is not in enforce)."),
        (f"{EVERYWHERE}\nplan: {{trigger: 'off'}}", "Bayplan will not make room for it: plan.trigger is off."),
    ],
)
def test_a_pending_pod_is_told_whether_bayplan_makes_room(settings, expected):
    assert line(settings, loads={"n1": {"cpu": 0.1}}, pods=[PENDING]) == f"default/big-0 is Pending. {expected}"


def test_a_pod_that_is_tied_to_its_node_gets_room_although_its_namespace_is_not_in_enforce():
    tied = replace(PENDING, node="n1", deferred=Resources({"cpu": 1000}))
    policy = load("preset: recommended-v2\nenforce: [shop]", file="policy.yaml").policy

    assert why_no_room_is_made(PENDING, policy) == "it only observes (default is not in enforce)"
    assert why_no_room_is_made(tied, policy) is None


def test_a_plan_is_named_for_the_pod_that_it_places_and_the_node_that_it_relieves():
    place = PlanEntry(action=PlanAction.PLACE, namespace="default", pod="big-0", uid=PENDING.uid, target="node-2")
    move = PlanEntry(action=PlanAction.MOVE, namespace="default", pod="web-0", uid="web", source="node-2", target="n1")

    node, pod = waits(pods=[PENDING], plan=Plan(name="p", phase=PlanPhase.EVICTING, entries=(place, move)))

    assert node.message.endswith("Plan p is moving pods off it.")
    assert pod.message.endswith("Plan p is making room for it (0 of 1 moves done).")


def test_the_most_urgent_lines_come_first():
    services = {"a/slow": Service(measured=2, missing=1), "a/fast": Service(measured=2)}
    loads = {"n1": {"cpu": 0.95}, "n2": {"cpu": 1.1}, "n3": {"cpu": 1.5}}

    found = waits(loads=loads, pods=[PENDING], tolerances=Tolerances(services=services))

    assert [wait.name for wait in found] == ["a/slow", "n3", "n2", "default/big-0", "n1"]


def overloaded_for(seconds, **reported):
    return replace(
        ACTING, overloads={"node-2": NodeOverload(resource="cpu", score=1.2, since=NOW - seconds)}, **reported
    )


def test_an_overload_that_has_outlasted_the_wait_is_not_said_to_wait():
    assert line(reported=overloaded_for(285)) == (
        "node-2 has been overloaded for at least 4 min. The last cycle moved no pod off it. "
        "Run `bayplan explain node node-2`."
    )


@pytest.mark.parametrize("blocks", [(), (block("limits", until=NOW + 540),)])
@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ({"state": "resting"}, "Bayplan is backing off"),
        ({"causeKind": "namespace-stopped"}, "A safety check has stopped moves in a namespace"),
        ({"cause": f"a replica lags, {WAITS_FOR_REPLICA}"}, "A replica of Bayplan has not read the new policy"),
    ],
)
def test_no_time_is_stated_while_some_moves_are_held_back(status, expected, blocks):
    reported = decode_reported({"state": "acting", **status}, now=NOW)
    timed = replace(reported, cycle_at=NOW, interval=15.0, overload_wait=180.0, overloads=ACTING.overloads)

    (wait,) = waits(reported=replace(timed, blocked=blocks))

    assert wait.message.startswith(f"node-2 is at 120% CPU. {expected}")
    assert wait.following.in_seconds is None


def test_a_cron_job_moves_at_its_next_run_once_the_wait_is_over():
    reported = overloaded_for(240, interval=None, cycle_at=NOW - 200)

    assert line(reported=reported).endswith("A pod can move at the CronJob's next run.")


def test_a_longer_wait_names_no_scrape_interval_that_is_not_known():
    message = line(reported=replace(ACTING, overload_wait=240.0))

    assert message.endswith("(the wait is 1 min longer because the metrics are averages over 2 min).")


def test_io_is_written_in_capitals():
    assert "% IO. " in line(loads={"node-2": {"io": 0.95}})


def test_the_rate_limits_are_counted_once_for_all_nodes(monkeypatch):
    counted = []
    monkeypatch.setattr("policies.explain.next_steps.limit_usage", lambda limit, *_, **__: counted.append(limit) or {})
    overloads = {f"n{number}": ACTING.overloads["node-2"] for number in range(20)}

    found = waits(loads={node: {"cpu": 1.2} for node in overloads}, reported=replace(ACTING, overloads=overloads))

    assert len(found) == 20
    assert 0 < len(counted) == len({*map(id, counted)})


@pytest.mark.parametrize(
    ("no_plan", "expected"),
    [
        ("shop/other: needs a GPU", "Bayplan checks whether moving other pods would help."),
        ("default/big-0: needs a GPU; shop/other: is gated", "The last search for room gave no plan: needs a GPU."),
        (
            "full; shop/web stays: too new",
            "The last search for room gave no plan: full; shop/web stays: too new.",
        ),
        ("the time ran out", "The last search for room gave no plan: the time ran out."),
        (
            "default/big-0: larger than each of the 1 eligible nodes even when empty",
            "It is too large for every node that it may run on, so moving other pods cannot help.",
        ),
    ],
)
def test_a_pending_pod_gets_only_its_own_reason(no_plan, expected):
    reported = replace(ACTING, no_plan=no_plan, no_plan_at=NOW)

    assert line(loads=CALM, pods=[PENDING], reported=reported) == f"default/big-0 is Pending. {expected}"


def test_the_new_pods_of_a_rollout_are_no_trouble():
    pods = [
        make_pod("new", node=None, created_at=NOW - 5),
        make_pod("forgotten", node=None, created_at=NOW - 30),
        make_pod("refused", node=None, created_at=NOW - 5, unschedulable_since=NOW - 4),
    ]

    assert [wait.name for wait in waits(loads=CALM, pods=pods)] == ["default/forgotten", "default/refused"]


def test_only_fifty_pending_pods_get_a_line():
    pods = [make_pod(f"big-{number}", node=None, unschedulable_since=NOW - 60) for number in range(60)]

    assert len(waits(loads=CALM, pods=pods)) == 50


def test_a_miss_under_slos_gets_a_line_although_the_report_lists_no_services():
    slo = "{name: p99, selector: {}, indicator: latency, atMost: 0.25}"
    settings = f"preset: paper\nenforce: ['*']\nslos: [{slo}]"
    policy = load(settings, file="policy.yaml").policy
    record = make_record("web-0", node="node-2", rule="soft-slo", workload=WorkloadRef("Deployment", "default", "web"))
    refusal = BlockedMove(rule="soft-slo", check="no-history", message="", texts=("", "", str(record.workload)))
    situation = Situation(now=NOW, policy=policy, policy_hash="installed", own_namespace="own", reported=ACTING)

    (stuck,) = list_cluster_waits(replace(situation, reported=blocked(refusal)), loads=CALM, pods=())
    (moving,) = list_cluster_waits(replace(situation, records=[record]), loads=CALM, pods=())

    missed = "default/web missed its objective."
    assert stuck.message == f"{missed} No pod moves for now: Bayplan has not measured for long enough."
    assert moving.message.startswith(f"{missed} default/web-0 is moving")


def test_a_worker_is_named_once_and_the_advice_is_not_cut():
    pod = "shop/mail-worker-ddd74d78-0001c"
    why = (
        '"worker" in its name, image or command suggests work in progress, and it used up to 4.70 cores in the last '
        '5 min (idle is below 0.15); to move it anyway, annotate it bayplan.dev/move-for-load: "true"'
    )
    worker = replace(block("work-in-progress", pod), message=f"{pod}: {why}")

    assert line(reported=blocked(worker)).endswith(f"No pod may move for now. {pod} stays: {why}.")
