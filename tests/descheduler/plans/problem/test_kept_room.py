"""`plan.keepRoom` on snapshots: the setting, counting places, plans for room, their validation and `plan solve`."""

import json
import re
import threading
from dataclasses import replace

import pytest
from click.testing import CliRunner
from pydantic import ValidationError

from bayplan.cli import main
from descheduler.plans.problem.by_purpose import SolveInput
from descheduler.plans.requests import PlanRequest, PlanRequestQueue
from descheduler.plans.solve.request_solver import PlanSolver
from descheduler.solver.opening import in_process
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import kept_room
from policies.model.loading import dump, load
from policies.model.plan import DAY, KeepRoom
from policies.plans.purposes.registry import KEPT_ROOM
from policies.plans.validation import validate_plan, validate_step
from policies.values.cluster import Taint, WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.plans import KEEP_ROOM, Plan
from sources.runtime import SystemClock
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.plans.site import Site, plan_policy
from tests.descheduler.plans.under_way import attempts

WHOLE = {"requests": {"cpu": 4}}
VETO = {"bayplan.dev/no-evict": "true"}


def pod(name, node, cpu=1000, **changes):
    return make_pod(name, node=node, workload=name, cpu=cpu, **changes)


X, FIXED = pod("x", "a"), pod("fixed", "b", annotations=VETO)
PENDING = pod("big", None, 4000, unschedulable_since=NOW - 5)


def context(*pods, nodes="ab", records=(), **plan):
    section = {"keepRoom": [WHOLE], "eviction": {"minReadyReplicas": 0}} | plan
    policy = load(
        json.dumps({"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "enforce": ["*"], "plan": section}),
        file="p",
    ).policy
    cluster = make_cluster([make_node(one) if isinstance(one, str) else one for one in nodes], pods)
    return EvictionContext(cluster=cluster, policy=policy, observing=False, records=records)


def solve(situation):
    planner = PlanSolver(solver=lambda: in_process("bayplan"), clock=SystemClock())
    question = SolveInput(context=situation, time_limit=20.0, purpose=KEPT_ROOM)
    return planner.compute(question, Plan(name="p", trigger=KEEP_ROOM), threading.Event())


def moved(workload, *, ago, rule=KEEP_ROOM):
    ref = WorkloadRef("Deployment", "default", workload)
    names = {"name": "r", "pod_uid": "old", "pod": "old", "namespace": "default", "reason": ""}
    return (EvictionRecord(**names, node="b", destination="a", workload=ref, rule=rule, at=NOW - ago),)


@pytest.mark.parametrize(
    ("entry", "message"),
    [
        ({"requests": {}}, "at least one resource"),
        ({"requests": {"gpu": 8}}, "such as nvidia.com/gpu, got gpu"),
        ({"requests": {"cpu": 0}}, "a value above 0"),
        ({"requests": {"nvidia.com/gpu": 0.5}}, "expected a whole number, got 0.5"),
        (WHOLE | {"tolerations": [{}]}, "a key, or operator Exists"),
        (WHOLE | {"tolerations": [{"operator": "Exists", "value": "x"}]}, "with operator Exists, got x"),
    ],
)
def test_an_entry_that_no_pod_could_have_is_refused(entry, message):
    with pytest.raises(ValidationError, match=re.escape(message)):
        KeepRoom.model_validate(entry)


@pytest.mark.parametrize(
    ("keep", "message"), [([], "has no effect without plan.keepRoom"), ([WHOLE], "13 cannot be reached")]
)
def test_limits_without_effect_are_warned_of(keep, message):
    (warning,) = context(keepRoom=keep, room={"maxMoves": 13}).policy.plan.warnings()
    assert message in warning.message


def test_a_bad_request_is_not_also_reported_as_missing():
    with pytest.raises(Exception, match="a value above 0") as raised:
        context(keepRoom=[{"requests": {"cpu": "x"}}])
    assert "expected at least one resource" not in str(raised.value)


def test_entries_do_not_share_places():
    situation = context(FIXED, keepRoom=[WHOLE, {"requests": {"cpu": "1500m"}, "count": 3}])
    assert kept_room(situation).places == (("a",), ("b", "b"))


def test_nominated_pods_take_room_and_terminating_ones_do_not():
    situation = context(pod("x", None, nominated_node="a"), pod("y", "b", terminating=True))
    assert kept_room(situation).places == (("b",),)


def test_only_usable_selected_and_tolerated_nodes_count():
    pool = {"pool": "ml"}
    nodes = [make_node(name, labels=pool, taints=(Taint("team", name, "NoSchedule"),)) for name in "ab"]
    nodes += [make_node("c"), make_node("d", labels=pool, cordoned=True)]
    entry = WHOLE | {"count": 4, "nodeSelector": pool, "tolerations": [{"key": "team", "value": "b"}]}
    assert kept_room(context(nodes=nodes, keepRoom=[entry])).places == (("b",),)


MOVES = {
    "plain": context(X, FIXED),
    "frozen order": context(X, FIXED, order="frozen"),
    "a pod pending for long": context(X, FIXED, replace(PENDING, unschedulable_since=NOW - 601)),
    "moved yesterday": context(X, FIXED, records=moved("x", ago=DAY), room={"maxMovesPerDay": 1}),
    "not into kept room": context(X, FIXED, nodes="abc", keepRoom=[WHOLE | {"count": 2}]),
    "a bind on a small node": context(X, FIXED, pod("n", "c", bound_at=NOW), nodes=[*"ab", make_node("c", cpu=1000)]),
}


@pytest.mark.parametrize("case", MOVES)
def test_a_valid_move_makes_room(case):
    plan = solve(MOVES[case]).plan

    assert [entry.reason for entry in plan.entries] == ["makes room on a for a pod of cpu=4, and fits on b"]
    assert validate_plan(plan, MOVES[case]) is None


@pytest.mark.parametrize(
    ("situation", "why"),
    [
        (context(FIXED), "room-kept"),
        (context(X, FIXED, PENDING), "not-quiet"),
        (context(X, replace(FIXED, bound_at=NOW - 299)), "not-quiet"),
        (context(X, FIXED, records=moved("other", ago=9000), room={"maxMovesPerDay": 1}), "room-limits"),
        (context(X, FIXED, keepRoom=[{"requests": {"cpu": 5}}]), "no-suitable-node"),
        (context(X, pod("y", "a"), FIXED, room={"maxMoves": 1}), "nothing-better"),
        (context(X, FIXED, records=moved("x", ago=9000, rule="buoyancy")), "nothing-better"),
        (context(X, FIXED, eviction={}), "nothing-better"),
        (context(replace(X, priority=-9), nodes="a", evictForCount=True), "nothing-better"),
    ],
)
def test_nothing_is_moved_or_evicted(situation, why):
    computed = solve(situation)
    assert (computed.plan, computed.why_none) == (None, why)


@pytest.mark.parametrize(
    ("later", "word"),
    [
        (context(X, FIXED, PENDING), "pending-first"),
        (context(X, FIXED, nodes="abc"), "room-gain"),
        (context(X, FIXED, pod("new", "a")), "room-gain"),
    ],
)
def test_a_plan_stops_for_a_pending_pod_or_without_gain(later, word):
    plan = solve(context(X, FIXED)).plan
    assert validate_plan(plan, later).check == validate_step(plan, plan.entries[0], later).check == word


@pytest.mark.parametrize("changes", [{"room": {"maxMoves": 0}}, {"records": moved("x", ago=9000)}])
def test_validation_checks_the_limits_again(changes):
    assert validate_plan(solve(context(X, FIXED)).plan, context(X, FIXED, **changes)).check == "room-limits"


@pytest.mark.parametrize("others", [(), (PENDING,)], ids=["alone", "another pod is pending"])
def test_a_swap_is_finished_once_it_has_begun(others):
    pods, keep = (pod("x", "a", 2000), pod("y", "b", 1500)), [{"requests": {"cpu": "1500m"}}]
    fixed = (pod("f", "a", annotations=VETO), pod("g", "b", 2000, annotations=VETO))
    plan = solve(context(*pods, *fixed, keepRoom=keep)).plan
    by_pod = {entry.pod: entry for entry in plan.entries}

    begun = context(pod("x", None, 2000, uid="new", unschedulable_since=NOW), pods[1], *fixed, *others, keepRoom=keep)

    assert validate_step(plan, by_pod["y"], begun) is None


@pytest.mark.slow
@pytest.mark.parametrize("restart", [False, True], ids=["same process", "next run of the CronJob"])
def test_a_failed_plan_for_room_delays_the_next_one_and_no_other(restart):
    site = Site(policy=plan_policy(keepRoom=[{"requests": {"cpu": 1}}], room={"quietFor": "0s"}), replicas=())
    site.node("a", "b")
    site.workload("x", "a")
    site.workload("y", "b")
    site.solver.goes = {"x-0": "b", "keepRoom/0/0": "a"}
    process = site.process()
    loop = attempts(site, process)

    def serve(trigger):
        loop.queue.ask(PlanRequest(trigger=trigger))
        return loop.step(threading.Event(), timeout=0.0)

    assert serve(KEEP_ROOM).outcome == "Aborted"  # no extender is there to obey it
    assert serve("periodic").outcome == "nothing-pending"
    if restart:
        process.frozen = True
        loop = attempts(site, site.process("next"))
    site.wait(290)
    serve(KEEP_ROOM)
    assert len(site.plans()) == 1
    assert serve("periodic").outcome == "nothing-pending"

    site.replica("one")
    site.wait(15)
    assert serve(KEEP_ROOM).outcome == "Completed"


def test_other_requests_go_first_and_cancel_a_solve_for_room():
    queue = PlanRequestQueue()
    queue.ask(PlanRequest(trigger=KEEP_ROOM))
    queue.computing = KEEP_ROOM
    queue.ask(PlanRequest(trigger="periodic"))

    assert queue.is_set()
    assert queue.take(0.0, stop=threading.Event()).trigger == "periodic"


def test_plan_solve_tells_of_room(tmp_path):
    situation = context(X, replace(FIXED, bound_at=NOW - 10))
    write_snapshot(Snapshot(cluster=situation.cluster), tmp_path / "s.json")
    (tmp_path / "p.yaml").write_text(dump(situation.policy))
    command = ["plan", "solve", str(tmp_path / "s.json"), "--policy", str(tmp_path / "p.yaml")]

    text = CliRunner().invoke(main, command).stdout
    room = json.loads(CliRunner().invoke(main, [*command, "--output", "json"]).stdout)["room"]

    assert "room for cpu=4: 0 of 1; 1 once the plan has made room" in text
    assert "the plan would wait: default/fixed was bound to b 10 s ago" in text
    assert room["entries"] == [{"requests": {"cpu": "4"}, "count": 1, "nodes": [], "nodesAfter": ["a"]}]
