"""When a node is closed, which of its moves come next, and when it is opened."""

import math
from dataclasses import replace

import pytest

from policies.consolidation.batches import next_moves, seconds_needed
from policies.consolidation.quiet import Trouble, unquiet_nodes
from policies.consolidation.reopening import why_abandoned, why_overdue
from policies.eviction.checks.order import first_refusal
from policies.values.cluster import CLOSED_TAINT
from policies.values.consolidation import Move
from policies.values.evictions import Candidate, RecordState
from policies.values.handover import format_time, rests_until
from policies.values.plans import CONSOLIDATION
from policies.values.pods import CLOSED_BY, CLOSED_UNTIL, NO_EVICT, OPENED_AT, OPENED_BECAUSE, Constraints
from policies.values.resources import Resources
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.descheduler.consolidation.clusters import ANY_POD, HOST, cluster_of, context_of, term
from tests.policies.rules.worlds import make_record

LAYOUT = {"n1": "web web api", "n2": "web web api api db", "n3": "web api db db"}


def moves(context, **targets):
    """Return the moves of pods such as `web_0`."""
    pods = {pod.name.replace("-", "_"): pod for pod in context.cluster.pods.values()}
    workload_of = context.cluster.workload_of
    return [
        Move(uid=pods[name].uid, pod=name, workload=workload_of[pods[name].uid], source=pods[name].node, target=target)
        for name, target in targets.items()
    ]


def next_of(context, **targets):
    found = next_moves(moves(context, **targets), context)
    return [move.pod for move in found.moves], found.refusal and found.refusal.check


def limit(scope, most):
    return {"limits": [{"scope": scope, "max": most, "window": "10m"}]}


def test_resource_that_kube_scheduler_ignores_holds_up_no_move():
    cluster = cluster_of(LAYOUT, pods={"api-0": {"requests": Resources({"cpu": 100, "example.com/licence": 1})}})
    ignoring = context_of(cluster, scheduler={"ignoredResources": ["example.com/licence"]})

    assert (next_of(ignoring, api_0="n3"), next_of(context_of(cluster), api_0="n3")[0]) == ((["api_0"], None), [])


def test_pod_moves_only_after_its_partner_has_arrived():
    near = {"constraints": Constraints(affinity=(term(HOST, "web"),))}
    cluster = cluster_of({"n1": "web api", "n2": "web api", "n3": "db"}, pods={"api": near})

    assert next_of(context_of(cluster), web_0="n3", api_0="n3") == (["web_0"], "affinity")


def test_plan_takes_one_pod_of_each_workload():
    assert next_of(context_of(cluster_of(LAYOUT)), web_0="n2", web_1="n3", api_0="n3") == (
        ["web_0", "api_0"],
        "in-flight",
    )


def test_move_waits_for_room_that_another_move_has_yet_to_free():
    context = context_of(cluster_of(LAYOUT, nodes={"n2": {"cpu": 2400}}, pods={"logs": {"cpu": 0}}))

    assert next_of(context, db_0="n3", api_0="n2") == (["db_0"], "resources")


def test_no_pod_moves_while_another_is_held_for_a_reason_of_its_own():
    context = context_of(cluster_of(LAYOUT, pods={"api-0": {"annotations": {NO_EVICT: "true"}}}))

    assert next_of(context, web_0="n2", api_0="n3") == ([], "veto")


def test_single_replica_is_not_evicted_even_if_other_plans_may():
    context = context_of(cluster_of({"n1": "solo", "n2": ""}), plan=ANY_POD, consolidation={"mode": "enforce"})

    assert next_of(context, solo_0="n2") == ([], "ready-floor")


def test_refused_eviction_holds_the_moves_but_is_no_failure():
    cluster = cluster_of(LAYOUT)
    context = context_of(cluster, records=(make_record("web-0", ago=5, state=RecordState.REFUSED),))

    found = next_moves(moves(context, web_0="n2", api_0="n3"), context)

    assert (found.moves, found.refusal.check, found.failure) == ((), "refused-lately", None)


@pytest.mark.parametrize(
    ("rule", "relief", "consolidation"), [(CONSOLIDATION, None, "limits"), ("other", "limits", "limits")]
)
def test_its_moves_leave_the_limits_of_relief_alone(rule, relief, consolidation):
    records = (make_record(rule=rule),)
    context = context_of(
        cluster_of(LAYOUT), records=records, consolidation=limit("cluster", 1), eviction=limit("cluster", 1)
    )
    pod = context.cluster.pods["uid-web-0"]

    refusal = first_refusal(Candidate(pod=pod, node="n1", rule="buoyancy", reason=""), context)

    assert (refusal and refusal.check, next_of(context, web_0="n2")[1]) == (relief, consolidation)


@pytest.mark.parametrize(
    ("settings", "records", "wait"),
    [
        (limit("cluster", 3), (), None),
        (limit("cluster", 1), (), 1200),
        (limit("workload", 1), (), 600),
        (limit("cluster", 3), (make_record(ago=100),), 500),
        (limit("node", 0), (), math.inf),
    ],
)
def test_time_for_a_node_counts_the_limits_and_what_has_used_them(settings, records, wait):
    context = context_of(cluster_of(LAYOUT), consolidation=settings, records=records)
    one_plan = seconds_needed(moves(context, api_0="n3"), context_of(context.cluster))

    needed = seconds_needed(moves(context, web_0="n2", web_1="n3", api_0="n3"), context)

    assert needed == one_plan + (one_plan if wait is None else wait)


def opened(cause, ago):
    return {"annotations": {OPENED_AT: format_time(NOW - ago), OPENED_BECAUSE: cause}}


@pytest.mark.parametrize(
    ("node", "pending_for", "remembered", "expected"),
    [
        ({}, None, {}, None),
        ({"created_at": NOW - 60}, None, {}, "n1 was added 1 min ago, plan.consolidation.quietFor is 10m"),
        (opened("paused", 599), None, {}, "n1 was opened"),
        (opened("paused", 600), None, {}, None),
        (opened("not-removed", 3600), None, {}, "no node is closed for another 11 h"),
        (opened("not-removed", 12 * 3600), None, {}, None),
        ({}, 30, {}, "default/late became unschedulable 30 s ago"),
        ({}, 7200, {}, None),
        ({}, None, {"a pod was unschedulable": NOW - 30}, "a pod was unschedulable 30 s ago"),
    ],
)
def test_quiet_time(node, pending_for, remembered, expected):
    more = [] if pending_for is None else [make_pod("late", node=None, unschedulable_since=NOW - pending_for)]

    troubles = [Trouble(*pair) for pair in remembered.items()]
    unquiet = unquiet_nodes(context_of(cluster_of(nodes={"n1": node}, more=more)), troubles)
    why = next(iter(unquiet.values()), None)

    assert why is None if expected is None else expected in why


def test_only_a_failed_closing_rests_the_node():
    rests = [rests_until(make_node(**opened(cause, 0))) for cause in ("not-removed", "cannot-empty", "pod-pending")]

    assert rests == [NOW + 48 * 3600, NOW + 6 * 3600, None]


def closed(by, until):
    return make_node(taints=(CLOSED_TAINT,), annotations={CLOSED_BY: by, CLOSED_UNTIL: until})


@pytest.mark.parametrize(
    ("by", "until", "opens"),
    [
        ("own/earlier", format_time(NOW + 600), True),
        ("other/a", format_time(NOW + 600), False),
        ("other/a", format_time(NOW - 600), True),
        ("other/a", "soon", True),
        ("", "", True),
    ],
)
def test_node_of_another_installation_is_left_alone_until_its_deadline(by, until, opens):
    assert (why_abandoned(closed(by, until), namespace="own", now=NOW) is not None) is opens


@pytest.mark.parametrize(
    ("left", "pods", "empty_for", "cause"),
    [(1, 0, 900, None), (0, 2, 0, "not-emptied"), (0, 0, 60, "not-emptied"), (0, 0, 900, "not-removed")],
)
def test_autoscaler_is_blamed_only_if_it_had_its_time(left, pods, empty_for, cause):
    node = closed("own/a", format_time(NOW + left))

    opening = why_overdue(node, make_policy(), now=NOW, pods=pods, empty_for=empty_for)

    assert (opening and opening.cause) == cause


GPU = Constraints(node_selector=(("pool", "gpu"),))


@pytest.mark.parametrize(
    ("pod", "gpu_node", "expected"),
    [
        (make_pod("job", node=None, unschedulable_since=NOW - 30, constraints=GPU), {}, {"gpu"}),
        (make_pod("job", node=None, unschedulable_since=NOW - 30), {}, {"gpu", "n1"}),
        (make_pod("job", node=None, unschedulable_since=NOW - 30, cpu=99_000), {}, set()),
        (make_pod("job", node="gpu", constraints=GPU), {"created_at": NOW - 60}, {"gpu"}),
        (make_pod("job", node="gpu"), {"created_at": NOW - 60}, {"gpu", "n1"}),
    ],
    ids=["other pool", "any pool", "too large", "added for its pool", "added for any pool"],
)
def test_trouble_unsettles_only_the_nodes_that_could_help(pod, gpu_node, expected):
    cluster = make_cluster([make_node("n1"), make_node("gpu", labels={"pool": "gpu"}, **gpu_node)], [pod])

    assert unquiet_nodes(context_of(cluster), ()).keys() == expected


@pytest.mark.parametrize(("cause", "expected"), [("hot-node", {"gpu"}), ("paused", {"gpu", "n1"})])
def test_a_node_that_was_opened_for_a_pod_unsettles_only_the_nodes_that_could_help(cause, expected):
    cluster = make_cluster([make_node("n1"), make_node("gpu", labels={"pool": "gpu"}, **opened(cause, 590))])
    job = Trouble("a job had no destination", NOW - 601, [make_pod("job", constraints=GPU)])

    assert unquiet_nodes(context_of(cluster), [job]).keys() == expected


def test_a_pod_that_is_gone_explains_the_empty_node_that_was_added_for_it():
    cluster = make_cluster([make_node("n1"), make_node("gpu", labels={"pool": "gpu"}, created_at=NOW - 590)])
    job = Trouble("a job waited", NOW - 700, [make_pod("job", node=None, constraints=GPU)])

    assert unquiet_nodes(context_of(cluster), [job]).keys() == {"gpu"}


@pytest.mark.parametrize(("ago", "kept"), [(5, {"n1"}), (31, set())])
def test_node_stays_open_for_its_pending_pod_without_a_quiet_time(ago, kept):
    marks = {OPENED_AT: format_time(NOW - ago), OPENED_BECAUSE: "pod-pending"}
    context = context_of(cluster_of(LAYOUT, nodes={"n1": {"annotations": marks}}))
    policy = make_policy(plan={"consolidation": {"quietFor": "0s"}})

    assert unquiet_nodes(replace(context, policy=policy), ()).keys() == kept


@pytest.mark.parametrize("most", [0, 1, 2])
def test_no_more_pods_move_at_once_than_a_plan_may_disrupt(most):
    context = context_of(cluster_of(LAYOUT), plan={"maxDisruptions": most})

    assert next_of(context, web_0="n2", api_0="n3") == (["web_0", "api_0"][:most], None)
    assert math.isinf(seconds_needed(moves(context, web_0="n2"), context)) == (most == 0)


def test_a_pod_that_waits_for_a_siblings_replacement_does_not_hold_up_the_others():
    cluster = cluster_of(LAYOUT)
    record = make_record(ago=5, rule=CONSOLIDATION, workload=cluster.workload_of["uid-web-0"])

    assert next_of(context_of(cluster, records=(record,)), web_0="n2", api_0="n3")[0] == ["api_0"]
