"""Rules, plans, consolidation and the fast model agree on where a pod may go, except where an intent says otherwise."""

from dataclasses import replace

import numpy as np
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bayplan.assess.mobility import PodVerdicts
from descheduler.plans.problem.builder import build
from descheduler.plans.solve.from_solution import to_plan
from descheduler.solver.checker.plan import check
from descheduler.solver.solution import Options
from evaluation.recorded.buoyancy_rule import BuoyancyStrategy
from policies.buoyancy.expected_overload import RiskModel
from policies.eviction.checks.order import under_plan
from policies.eviction.choosing import choose
from policies.eviction.forecast import forecast_cluster
from policies.eviction.reservations import reserve_destination
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import CONSOLIDATE
from policies.eviction.verdict.judging import recheck
from policies.eviction.verdict.nodes import allowed_nodes
from policies.eviction.verdict.surge_or_evict import surge_or_evict
from policies.explain.evaluation import EvictionCase, judge_eviction
from policies.model.policy import Policy
from policies.plans.purposes.registry import PENDING_PODS
from policies.plans.validation import check_awaited_room, validate_plan
from policies.scope import sick_nodes, workload_of
from policies.values.cluster import NodeCondition, Taint
from policies.values.evictions import Landing, Proposal, Victim
from policies.values.pods import Constraints, Preferences
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from policies.values.surges import Strategy
from policies.values.tolerances import Service, Tolerances
from simulator.estimate.cluster import ModelCluster
from simulator.estimate.history import ClusterHistory
from simulator.estimate.overload import OverloadStrategy
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.plans.problem import paper
from tests.descheduler.verdict_scene import SETTINGS, SINGLE_MOVES, Scene
from tests.policies.situations import (
    make_candidate,
    make_policy,
    make_record,
    make_replicas,
    make_situation,
    make_standings,
)

ZONE = "topology.kubernetes.io/zone"


def came_from(node, *, ago):
    return make_record(
        node=node, ago=ago, rule="nodeTaints", replacement="web-0", landed_on="n1", landing=Landing.MOVED, ready_ago=ago
    )


SPOILED = {
    "sick": {"n2": {"conditions": (NodeCondition(type="KernelDeadlock", status="True"),)}},
    "flapping": {"n2": {"ready_since": NOW - 20}},
    "overloaded": {"demands": {"n1": 4.6, "n2": 3.8, "n3": 1.5}},
    "unmeasured": {"demands": {"n1": 4.6, "n3": 1.5}},
    "left": {"records": [came_from("n2", ago=3000)]},
    "relieved": {"records": [make_record("other-0", workload="other", node="n2", ago=600, rule="memory")]},
}
TOLERATED = {
    ("unmeasured", "repair"): ["n3", "n2"],
    ("unmeasured", "restart"): ["n3", "n2"],
    ("relieved", "repair"): ["n3", "n2"],
    ("relieved", "restart"): ["n3", "n2"],
    ("left", "restart"): ["n2", "n3"],
}


@pytest.mark.parametrize("kind", SINGLE_MOVES)
@pytest.mark.parametrize("fault", SPOILED)
def test_rules_keep_off_the_same_nodes(fault, kind):
    assert Scene().ranked(kind) == ["n2", "n3"]
    assert Scene(**SPOILED[fault]).ranked(kind) == TOLERATED.get((fault, kind), ["n3"])


@pytest.mark.parametrize("fault", SPOILED)
def test_solvers_and_validation_keep_off_them_too(fault):
    built, spoiled = Scene().relief(), Scene(**SPOILED[fault])
    plan = to_plan(built, paper.solution(paper.placing(built, web_0="n2")), paper.TEMPLATE)

    assert (validate_plan(plan, built.context), Scene().consolidation()) == (None, ["n2", "n3"])
    assert "n2, the target of default/web-0, is ruled out" in validate_plan(plan, spoiled.context).message
    assert paper.eligible(spoiled.relief(), "web-0") == spoiled.consolidation() == ["n3"]


@pytest.mark.parametrize(
    ("kind", "problem", "nodes"),
    [("load", "", ["n3"]), ("repair", "", ["n3", "n2"]), ("load", "invalid", ["n3", "n2"])],
)
def test_a_suspect_is_the_last_resort_of_a_repair_and_of_a_disabled_objective(kind, problem, nodes):
    scene = Scene()
    known = Tolerances(services={workload_of(scene.pod): Service(problem=problem)}, suspects={"n2": NOW + 60})
    scene.context = replace(scene.context, tolerances=known)

    assert scene.ranked(kind) == nodes


def test_no_room_is_made_for_a_pending_pod_on_a_node_that_has_filled_up_meanwhile():
    pending = [make_pod("api-0", node=None, workload="api", cpu=4000)]
    cool, saturated = (Scene(pods=pending, demands={"n1": cores, "n2": 0.5, "n3": 0.5}) for cores in (1.0, 3.9))
    built = build(under_plan(cool.context))
    plan = to_plan(built, paper.solution(paper.placing(built, web_0="n2", api_0="n1")), paper.TEMPLATE)

    assert check_awaited_room(plan, "n1", cool.context, PENDING_PODS) is None
    assert check_awaited_room(plan, "n1", saturated.context, PENDING_PODS) == validate_plan(plan, saturated.context)
    assert "n1, the target of default/api-0, is ruled out" in validate_plan(plan, saturated.context).message


def test_pod_may_go_back_after_an_hour():
    assert Scene(records=[came_from("n2", ago=3700)]).ranked("load") == ["n2", "n3"]


def test_pending_pod_may_take_an_unmeasured_node_but_not_an_overloaded_one():
    def nodes(fault):
        scene = Scene(pods=[make_pod("api-0", node=None, workload="api")], **SPOILED[fault])
        return paper.eligible(build(under_plan(scene.context), measured=scene.measured), "api-0")

    assert (nodes("unmeasured"), nodes("overloaded"), nodes("sick")) == (["n2", "n3"], ["n3"], ["n3"])


@pytest.mark.parametrize(
    ("cores", "repair", "optional"), [(0.4, ["n2", "n3"], ["n2", "n3"]), (1.3, ["n2", "n3"], ["n2"]), (1.8, ["n2"], [])]
)
@pytest.mark.parametrize("measured", [True, False])
def test_pods_load_counts_whether_it_is_measured_or_requested(cores, repair, optional, measured):
    scene = Scene(demands={"n1": 2.0, "n2": 2.0, "n3": 2.5}, pod={"cpu": 100 if measured else round(cores * 1000)})
    use = {"cpu": cores / 4 if measured else None}

    assert (scene.ranked("repair", **use), scene.ranked("optional", **use)) == (repair, optional)


def test_optional_move_waits_while_its_node_is_about_to_be_relieved():
    assert (Scene().ranked("optional", recovering=()), Scene().ranked("repair", recovering=())) == ([], ["n2", "n3"])


def test_kept_room_is_the_last_resort_and_closed_to_optional_moves():
    scene = Scene(pods=[make_pod("db-0", workload="db")], plan={"keepRoom": [{"requests": {"cpu": "4"}}]})

    assert [scene.ranked(kind) for kind in ("load", "repair", "optional")] == [["n3", "n2"], ["n3", "n2"], ["n3"]]


_ON_N3 = NodeSelectorTerm((Requirement("kubernetes.io/hostname", Operator.IN, ("n3",)),))


@pytest.mark.parametrize("kind", ["load", "repair"])
@pytest.mark.parametrize(
    "wish",
    [
        {"pod": {"constraints": Constraints(preferences=Preferences(nodes=((1, _ON_N3),)))}},
        {"n2": {"taints": (Taint("spare", "", "PreferNoSchedule"),)}},
        {"n2": {"labels": {ZONE: "b"}}, "pods": [make_pod("web-1", node="n2")]},
        {"pods": [make_pod("web-1", node="n2")]},
    ],
    ids=["affinity", "taint", "zone", "sibling"],
)
def test_reservation_weighs_what_kube_scheduler_would(kind, wish):
    assert Scene(**wish).ranked(kind) == ["n3", "n2"]


def test_assess_counts_only_holds_that_last():
    def holds(*pods):
        verdicts = PodVerdicts(
            make_cluster([make_node("n1")], pods, [make_workload(wanted=len(pods))]),
            Policy.model_validate(SETTINGS | {"eviction": {"minReadyReplicas": 2}}),
            namespace="bayplan-system",
            enrolled=True,
            served=None,
        )
        return [hold.rail for hold in verdicts.count().holds]

    ready = make_replicas(nodes=["n1", "n1"])
    starting = make_pod("web-2", ready=False, created_at=NOW - 20)
    for_a_while, for_good = (
        make_pod("web-2", annotations={"karpenter.sh/do-not-disrupt": value}, started_at=NOW - 600)
        for value in ("2h", "true")
    )

    assert (holds(*ready, starting), holds(*ready, for_a_while)) == ([], [])
    assert (holds(*ready), holds(*ready, for_good)) == (["ready-floor"], ["veto"])


def test_node_outside_the_scope_of_the_rule_for_conditions_is_not_sick():
    nodes = {pool: make_node(pool, labels={"pool": pool}, **SPOILED["sick"]["n2"]) for pool in ("gpu", "web")}
    rule = SETTINGS["rules"]["nodeConditions"] | {"scope": {"nodeSelector": {"matchLabels": {"pool": "gpu"}}}}

    assert sick_nodes(nodes, Policy.model_validate(SETTINGS | {"rules": {"nodeConditions": rule}})) == {"gpu"}


def test_explain_counts_the_load_of_a_misplaced_pod():
    scene = Scene(demands={"n1": 3.0, "n2": 3.0, "n3": 3.0})
    proposal = Proposal(rule="nodeTaints", trouble="", candidates=(make_candidate(cpu=None, **SINGLE_MOVES["repair"]),))

    def destination(cores):
        use, settled = {"cpu": {scene.pod.uid: cores}}, {"nodeTaints": (proposal,)}
        case = EvictionCase(context=scene.context, standings=scene.standings, use=use, settled=settled)
        return judge_eviction(case, scene.pod.uid).destination

    assert (destination(0.1), destination(2.0)) == ("n2", None)


@pytest.mark.parametrize(
    ("start", "in_time"), [(5, True), (180, False), (3600, True)], ids=["quick", "slow", "flapped"]
)
def test_move_for_memory_surges_only_if_there_is_time(start, in_time):
    pods = make_replicas(bound_at=NOW - 7200, ready_since=NOW - 7200 + start)
    cluster = make_cluster(map(make_node, ["n1", "n2", "n3"]), pods, [make_workload(strategy=Strategy())])
    context = make_situation(cluster, policy=make_policy(surge={"enabled": True, "withoutProbe": True}))

    victim = surge_or_evict(
        make_candidate(pods[0], memory_lasts=150),
        context,
        lambda one: Victim(candidate=one, destination="n2"),
        surge_first=True,
    )

    assert ("its replacement cannot start first: memory runs out" in victim.candidate.reason) is not in_time


def test_restart_reserves_nothing():
    scene = Scene()
    move, restart = (make_record(destination="n2", evidence=facts) for facts in ({}, {"action.restart": 1.0}))

    assert reserve_destination(move, scene.pod, scene.context) != move
    assert reserve_destination(restart, scene.pod, scene.context) == restart


@pytest.mark.slow
@example(faults=set(), others={"n2": 3.5625, "n3": 0.5}, kind="load")  # n2 has headroom, but not with the pod
@given(
    faults=st.sets(st.sampled_from(["sick", "flapping", "left"])),
    others=st.dictionaries(st.sampled_from(["n2", "n3"]), st.floats(0.1, 4.4), min_size=1),
    kind=st.sampled_from([*SINGLE_MOVES]),
)
def test_every_move_that_a_search_proposes_passes_the_verdict(faults, others, kind):
    spoiled = {key: value for fault in sorted(faults) for key, value in SPOILED[fault].items()}
    partners = [make_pod(f"{app}-0", node=node, workload=app) for app, node in (("api", "n2"), ("db", "n3"))]
    scene = Scene(pods=partners, demands={"n1": 4.6, **others}, **spoiled)
    context, standings, built = scene.context, scene.standings, scene.relief()
    forecast = forecast_cluster(context, standings, ["n1"])

    def verdict_allows(pod, intent):
        return {node for node, at in forecast.occupancy.rows.row.items() if allowed_nodes(intent, forecast)(pod)[at]}

    proposal = Proposal(rule="", trouble="", candidates=(make_candidate(scene.pod, **SINGLE_MOVES[kind]),))
    (outcome,) = choose([proposal], context, standings, ["n1"])
    assert outcome.victim is None or recheck(outcome.victim, context, standings, ["n1"]) is None

    for node in set(paper.eligible(built, "web-0")) - {"n1"}:
        moved = paper.placing(built, web_0=node)
        if not check(built.problem, moved, Options()):  # to a solver, headroom is capacity
            assert validate_plan(to_plan(built, paper.solution(moved), paper.TEMPLATE), built.context) is None
    assert set(scene.consolidation()) <= verdict_allows(scene.pod, CONSOLIDATE)


_DEMANDS = st.lists(st.floats(0.05, 2.5), min_size=9, max_size=9)


@pytest.mark.slow
@pytest.mark.parametrize("strategy", [BuoyancyStrategy, OverloadStrategy])
@given(demands=st.lists(_DEMANDS, min_size=2, max_size=3))
def test_every_move_of_the_fast_model_passes_the_verdict(strategy, demands):
    policy, passed = Policy.model_validate(SETTINGS), []

    class Judged(ModelCluster):
        def evict(self, pod, destination, *, checked):
            names = [f"n{at}" for at in range(3)]
            own = make_pod(node=names[self.node[pod]])
            left = [move for move in self.moves if move.pod == pod]
            lineage = [*(f"old-{at}" for at in range(len(left))), own.name]
            records = [
                make_record(old, node=names[move.source], ago=300.0 * (self.now - move.slot), replacement=new)
                for move, old, new in zip(left, lineage, lineage[1:], strict=False)
            ]
            context = make_situation(make_cluster(map(make_node, names), [own]), policy=policy, records=tuple(records))
            standings = make_standings(**dict(zip(names, (4 * self.load).tolist(), strict=True)))
            found = search_destinations(
                make_candidate(own, cpu=self.use[pod] / 4), forecast_cluster(context, standings, ())
            )
            passed.append(names[checked] in [one.node for one in found.ranked])
            super().evict(pod, destination, checked=checked)

    history = ClusterHistory(
        allocatable=np.full((3, 1), 4.0),
        requests=np.full((9, 1), 0.1),
        demand=np.repeat(demands, 4, axis=0),
        node=np.array([0, 0, 0, 0, 1, 1, 1, 2, 2]),
        workload=np.arange(9),
        movable=np.ones(9, np.bool_),
    )
    eager = policy.model_copy(update={"buoyancy": policy.buoyancy.model_copy(update={"deschedule_below": 0.05})})
    Judged(history, strategy(eager)).run()

    assert all(passed)


@pytest.mark.parametrize(("others", "moves"), [(2.2, 1), (2.6, 0)])
def test_fast_model_overloads_no_destination(others, moves):
    history = ClusterHistory(
        allocatable=np.full((6, 1), 4.0),
        requests=np.full((7, 1), 0.1),
        demand=np.tile([1.2, 2.8, *[others] * 5], (3, 1)),
        node=np.array([0, *range(6)]),
        workload=np.arange(7),
        movable=np.arange(7) == 0,
    )
    policy = Policy.model_validate(SETTINGS | {"buoyancy": {"descheduleBelow": 0.05, "clearAbove": 0.08}})
    cluster = ModelCluster(history, OverloadStrategy(policy, RiskModel(price=0.001)))

    cluster.run()

    assert len(cluster.moves) == moves
