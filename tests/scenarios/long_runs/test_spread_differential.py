"""A few seeds of `make test-spread`, and proof that it notices each kind of loss and excuses only those for a risk."""

from contextlib import closing
from dataclasses import replace

import pytest

from evaluation.spread import __main__ as command
from evaluation.spread import manifests
from evaluation.spread.decisions import Move, Placement
from evaluation.spread.demand import DailyDemand
from evaluation.spread.drawing import draw_scene
from evaluation.spread.figures import Figure, measure
from evaluation.spread.judging import judge, judge_scene, judge_seed
from evaluation.spread.losses import find_losses
from evaluation.spread.risks import Risks
from evaluation.spread.runs import BayplanRun
from evaluation.spread.scenes import NODE_CORES, Constraint, Scene, Workload
from simulator.cluster import SimulatedCluster

# Nodes 1 and 4 share a zone, as do 2 and 5. Those with odd numbers are spot nodes.
WEB = Workload(name="web", replicas=2, request=1.0, usage=0.8)
PREFERS_SPOT = replace(WEB, constraint=Constraint.NODE_AFFINITY)
CALM = Scene(seed=1, nodes=5, peak=0.5, workloads=(WEB,), events=(), minutes=1)
BUSY = replace(CALM, peak=0.8)
SCORES = {"node-1": 100, "node-2": 300, "node-3": 200, "node-4": 150}
NO_COST = dict.fromkeys(Figure, 0.0)


def placed_on(node, *, workload=WEB, siblings=("node-1",), scores=SCORES, at_risk=()):
    return Placement(
        second=0,
        pod="web-new",
        workload=workload,
        node=node,
        siblings=siblings,
        stock_scores=scores,
        at_risk=frozenset(at_risk),
    )


def moved_off(source, *, rule="expectedOverload", has_risk):
    return Move(second=0, pod="web-old", source=source, rule=rule, replacement="web-new", has_risk=has_risk)


def verdicts(placement, *moves):
    return [loss.is_justified for loss in find_losses([placement], moves)]


def bayplan_run(*, node_hours=0.0, placements=(), moves=(), was_any_node_at_risk=False):
    return BayplanRun(
        figures=NO_COST | {Figure.NODE_HOURS: node_hours},
        placements=[*placements],
        moves=[*moves],
        was_any_node_at_risk=was_any_node_at_risk,
    )


def test_another_node_that_keeps_the_spread_is_no_loss():
    assert verdicts(placed_on("node-3")) == []


def test_any_node_of_a_tie_is_no_loss():
    assert verdicts(placed_on("node-1", scores={"node-1": 300, "node-2": 300})) == []


def test_joining_a_sibling_without_a_risk_loses_a_node_and_a_zone():
    losses = [*find_losses([placed_on("node-1")], [])]

    reason = "kube-scheduler alone would choose node-2, which is not at risk"
    assert [loss.text for loss in losses] == [
        f"at 0 s, web gave up a node with a pod on node-1; {reason}",
        f"at 0 s, web gave up a zone with a pod on node-1; {reason}",
    ]
    assert not any(loss.is_justified for loss in losses)


def test_leaving_the_preferred_nodes_without_a_risk_is_not_justified():
    placement = placed_on("node-2", workload=PREFERS_SPOT, scores={"node-2": 200, "node-3": 300})

    assert verdicts(placement) == [False]


def test_a_zone_may_be_given_up_if_all_nodes_of_the_other_zones_are_at_risk():
    assert verdicts(placed_on("node-4", at_risk={"node-2", "node-3"})) == [True]


def test_a_zone_may_not_be_given_up_while_another_zone_has_a_safe_node():
    assert verdicts(placed_on("node-4", at_risk={"node-2"})) == [False]


@pytest.mark.parametrize("has_risk", [True, False])
def test_a_move_may_give_up_a_zone_only_to_leave_a_node_at_risk(has_risk):
    placement = placed_on("node-4", at_risk={"node-3"})

    assert verdicts(placement, moved_off("node-2", has_risk=has_risk)) == [has_risk]


def test_a_move_may_not_give_up_a_zone_while_another_zone_has_a_safe_node():
    assert verdicts(placed_on("node-4"), moved_off("node-2", has_risk=True)) == [False]


def test_a_node_that_has_just_joined_is_a_choice_for_a_new_pod_but_not_for_a_move():
    placement = replace(placed_on("node-4", at_risk={"node-2"}), unmeasured=frozenset({"node-3"}))

    assert verdicts(placement) == [False]
    assert verdicts(placement, moved_off("node-2", has_risk=True)) == [True]


def test_a_figure_within_the_range_of_stock_passes():
    stock_runs = [NO_COST, NO_COST | {Figure.NODE_HOURS: 3.0}]

    assert judge(CALM, bayplan_run(node_hours=3.0), stock_runs).findings == []


@pytest.mark.parametrize(
    ("scene", "was_any_node_at_risk", "fails"),
    [(CALM, False, True), (CALM, True, True), (BUSY, False, True), (BUSY, True, False)],
)
def test_a_figure_beyond_that_range_passes_only_in_a_busy_cluster_with_a_risk(scene, was_any_node_at_risk, fails):
    run = bayplan_run(node_hours=3.0, was_any_node_at_risk=was_any_node_at_risk)

    findings = judge(scene, run, [NO_COST]).findings

    assert len(findings) == int(fails)
    assert all(finding.startswith("node-hours: 3, but at most 0 without Bayplan") for finding in findings)


@pytest.mark.parametrize("figure", [Figure.PENDING, Figure.OVERLOADED_MINUTES])
def test_neither_a_risk_nor_a_delayed_drain_excuses_pending_pods_or_more_overload(figure):
    run = replace(bayplan_run(was_any_node_at_risk=True), figures=NO_COST | {figure: 1})

    assert len(judge(BUSY, run, [NO_COST], undelayed=bayplan_run()).findings) == 1


@pytest.mark.parametrize(("node_hours", "fails"), [(0.02, False), (0.03, True)])
def test_a_delayed_drain_may_keep_its_node_for_90_seconds(node_hours, fails):
    scene = replace(CALM, min_nodes=CALM.nodes)

    judgement = judge(scene, bayplan_run(node_hours=node_hours), [NO_COST], undelayed=bayplan_run())

    assert bool(judgement.findings) == fails


@pytest.mark.parametrize(
    ("scene", "move", "fails"),
    [
        (CALM, moved_off("node-1", has_risk=True), True),
        (CALM, moved_off("node-1", rule="evenOut", has_risk=False), False),
        (CALM, moved_off("node-1", rule="objectives", has_risk=False), True),
        (CALM, moved_off("node-1", rule="objectives", has_risk=True), False),
        (BUSY, moved_off("node-1", has_risk=False), True),
        (BUSY, moved_off("node-1", has_risk=True), False),
    ],
)
def test_a_move_for_load_needs_a_busy_cluster_and_a_node_at_risk(scene, move, fails):
    assert bool(judge(scene, bayplan_run(moves=[move]), [NO_COST]).findings) == fails


def test_a_loss_without_a_reason_fails_a_busy_scene():
    run = bayplan_run(placements=[placed_on("node-4")], was_any_node_at_risk=True)

    assert len(judge(BUSY, run, [NO_COST]).findings) == 1


def test_figures_count_nodes_zones_and_preferences():
    scene = replace(CALM, workloads=(PREFERS_SPOT,))

    figures = measure(scene, {"web": ["node-1", "node-4"]}, pending=0, node_hours=1)

    assert figures[Figure.NODE_SHARE] == 50
    assert figures[Figure.ZONE_SHARE] == 100
    assert figures[Figure.ON_ONE_NODE] == 0
    assert figures[Figure.IN_ONE_ZONE] == 1
    assert figures[Figure.PREFERENCES_MISSED] == 1


@pytest.mark.parametrize(
    ("load", "has_objective", "is_at_risk"),
    [(0.78, False, False), (0.82, False, True), (0.65, True, False), (0.7, True, True)],
)
def test_a_node_is_at_risk_by_its_true_load_with_the_new_pod(load, has_objective, is_at_risk):
    new_workload = replace(WEB, has_objective=has_objective)  # adds 5% of a node
    neighbour = Workload(name="neighbour", replicas=1, request=1.0, usage=load * NODE_CORES)
    demand = DailyDemand(workloads={"web": new_workload, "neighbour": neighbour}, peak_at=0)
    with closing(SimulatedCluster(loads=demand)) as cluster:
        cluster.server.put(manifests.node(CALM, "node-1"), manifests.deployment(neighbour))
        cluster.step()

        at_risk = Risks(cluster.server, demand).at_risk_with(new_workload, pod="web-new")

    assert at_risk == ({"node-1"} if is_at_risk else set())


def test_seventy_seeds_cover_every_kind_of_scene():
    scenes = [draw_scene(seed) for seed in range(1, 71)]

    assert len({(scene.nodes, scene.peak) for scene in scenes}) == 3 * 5
    assert len({(scene.constraint, scene.most_allocated, scene.is_calm) for scene in scenes}) == 5 * 2 * 2
    assert len({(scene.source, scene.is_calm) for scene in scenes}) == 2 * 2


@pytest.mark.slow
def test_nothing_is_found_if_bayplan_acts_in_another_namespace(monkeypatch):
    scene = draw_scene(2)
    policy = manifests.policy_text(scene).replace(manifests.NAMESPACE, "elsewhere")
    monkeypatch.setattr(manifests, "policy_text", lambda _scene: policy)

    judgement = judge_scene(scene)

    assert judgement.findings == []
    assert judgement.bayplan.placements
    for placement in judgement.bayplan.placements:
        assert placement.stock_scores[placement.node] == max(placement.stock_scores.values())


@pytest.mark.slow
# In 17 and 21, an HPA has added replicas. In 24, a drain sends pods of four workloads at once.
@pytest.mark.parametrize("seed", [2, 3, 4, 5, 6, 7, 8, 17, 21, 24])
def test_bayplan_places_no_worse_than_kube_scheduler_alone(seed):
    assert judge_seed(seed).findings == []


@pytest.mark.slow
def test_a_busy_node_costs_no_workload_its_second_zone():
    judgement = judge_seed(23, with_drain_webhook=False)

    assert judgement.bayplan.figures[Figure.IN_ONE_ZONE] == judgement.stock[Figure.IN_ONE_ZONE]


@pytest.mark.slow
def test_the_command_prints_each_seed_and_the_totals(capsys):
    exit_code = command.main(["--seed", "1", "--runs", "1", "--jobs", "1"])

    printed = capsys.readouterr().out
    assert printed.startswith("seed 1: passed (3 nodes, peak 20%, ")
    assert printed.endswith("0 of 1 seeds had findings\n")
    assert exit_code == 0
