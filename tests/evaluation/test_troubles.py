"""A few seeds of `make test-troubles`, and proof that it notices lost CPU and lost spread."""

from dataclasses import replace

import pytest

from evaluation.spread.figures import Figure
from evaluation.spread.losses import Loss
from evaluation.troubles import __main__ as command
from evaluation.troubles.judging import Judgement, judge, judge_seed
from evaluation.troubles.runs import Run, play_stock
from evaluation.troubles.scenes import Trouble, draw_scene

STOCK = Run(got=90.0, got_at_end=90.0, spread={Figure.ON_ONE_NODE: 0})
PILED_UP = replace(STOCK, spread={Figure.ON_ONE_NODE: 1})


@pytest.mark.parametrize(
    ("bayplan", "expected"),
    [
        pytest.param(STOCK, [], id="the same"),
        pytest.param(replace(STOCK, got=89.8, got_at_end=89.8), [], id="within the tolerance"),
        pytest.param(replace(STOCK, got=89.7, got_at_end=99.0), ["in the whole run"], id="less CPU"),
        pytest.param(replace(STOCK, got=95.0, got_at_end=89.7), ["at the end"], id="less CPU for good"),
        pytest.param(replace(STOCK, got=89.7, was_any_node_at_risk=True), ["in the whole run"], id="CPU, at a risk"),
        pytest.param(PILED_UP, [Figure.ON_ONE_NODE], id="less spread"),
        pytest.param(
            replace(PILED_UP, was_any_node_at_risk=True, losses=[Loss(text="a loss", is_justified=True)]),
            [],
            id="spread given up for a risk",
        ),
        pytest.param(
            replace(PILED_UP, was_any_node_at_risk=True, losses=[Loss(text="a loss", is_justified=False)]),
            ["a loss"],
            id="spread given up beside a risk",
        ),
    ],
)
def test_the_judge_finds_what_is_worse_than_without_bayplan(bayplan, expected):
    findings = judge(bayplan, [STOCK])

    assert all(map(str.startswith, findings, expected, strict=True))


def test_what_another_way_to_break_ties_would_lose_is_no_finding():
    unlucky = replace(PILED_UP, got=80.0, got_at_end=80.0)

    assert judge(unlucky, [STOCK, unlucky]) == []


def test_thirty_seeds_have_each_trouble_with_each_layout_and_source():
    scenes = map(draw_scene, range(1, 31))

    kinds = {(scene.troubles[0], scene.layout, scene.ordinary.source, scene.has_pod_pressure) for scene in scenes}

    assert len(kinds) == 30


@pytest.mark.parametrize(("findings", "incidents", "code"), [([], [], 0), (["less CPU"], [], 1), ([], ["a crash"], 1)])
def test_the_command_sums_up_each_trouble_and_fails_for_any_finding(monkeypatch, capsys, findings, incidents, code):
    spread = {Figure.NODE_SHARE: 50.0}
    judgement = Judgement(
        scene=replace(draw_scene(1), troubles=(Trouble.STEAL,)),
        stock=replace(STOCK, spread=spread),
        bayplan=replace(STOCK, got=95.0, spread=spread),
        findings=findings,
    )
    monkeypatch.setattr(command, "play_seeds", lambda *_, **__: [(1, judgement, incidents)])

    assert command.main([]) == code
    assert "stolen CPU 1 0 90.0 95.0 50.0 50.0" in " ".join(capsys.readouterr().out.split())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("seed", "trouble", "costs_cpu"),
    [(21, Trouble.STEAL, True), (12, Trouble.LIMITS, True), (30, Trouble.NO_STARTS, True), (3, Trouble.JOBS, False)],
)
def test_a_trouble_alone_costs_the_deployments_cpu_unless_it_is_a_job(seed, trouble, costs_cpu):
    scene = draw_scene(seed)

    run = play_stock(scene, variant=0)

    assert trouble in scene.troubles
    assert not scene.is_overloaded
    assert (run.got < 99.5) == costs_cpu


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(1, 6))  # one for each trouble
def test_pods_get_no_less_cpu_and_spread_with_bayplan(seed):
    judgement = judge_seed(seed)

    assert judgement.findings == []
    if judgement.scene.is_overloaded:
        assert judgement.bayplan.got > judgement.stock.got + 1
