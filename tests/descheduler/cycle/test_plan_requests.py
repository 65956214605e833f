"""When a cycle asks for a relief plan. Nodes have 4 cores."""

from dataclasses import replace

import pytest

from descheduler.cycle.plan_requests import PlanRequester
from policies.buoyancy.contention import NodeContention
from policies.model.plan import Plan
from policies.values.plans import RELIEF
from tests.descheduler.cycle.daily_load import site_of
from tests.descheduler.cycle.stuck_cluster import NODES, PODS


def with_relief(nodes, pods=PODS, *, calm_step=60.0):
    site = site_of(nodes, pods)
    signals = site.policy.signals.model_copy(update={"calm_step": calm_step})
    site.policy = site.policy.model_copy(update={"plan": Plan(relief=True), "signals": signals})
    return site


def test_a_pod_that_fits_by_requests_but_not_by_load_gets_a_request():
    process = with_relief(NODES).process()

    (line,) = process.run().decisions

    request = process.queue.peek(RELIEF)
    assert (line.check, request.relief) == ("no-useful-move", {"uid-big-0"})
    assert (request.purpose.exchange.node, request.purpose.exchange.excess) == ("n1", pytest.approx(0.05))


@pytest.mark.parametrize(("differs", "sizes"), [("nothing", {2}), ("rule", {1}), ("resource", {1})])
def test_a_request_covers_the_nodes_of_one_rule_and_resource(differs, sizes, monkeypatch):
    request_relief = PlanRequester._request_relief

    def with_another_cause(self, stuck, *others, **options):
        first, second = stuck
        with monkeypatch.context() as patch:
            if differs == "rule":
                second = replace(second, proposal=replace(second.proposal, rule="memory"))
            if differs == "resource":
                patch.setattr(NodeContention, "contested_on", lambda _, node: "cpu" if node == "n1" else "memory")
            request_relief(self, [first, second], *others, **options)

    monkeypatch.setattr(PlanRequester, "_request_relief", with_another_cause)
    process = with_relief({"n1": 1.03, "n2": 0.6, "n3": 1.03}, PODS | {"large": ("n3", 1.5)}, calm_step=0.0).process()
    asked = []

    for _ in range(2):
        process.run(after=15)
        asked.append(process.queue.peek(RELIEF).relief)

    assert {*map(len, asked)} == sizes
    assert asked[0] | asked[1] == {"uid-big-0", "uid-large-0"}


def test_no_request_if_a_single_move_pays():
    process = with_relief(NODES | {"n3": 0.2}).process()

    process.run()

    assert process.queue.peek(RELIEF) is None


def test_searches_for_the_same_pods_grow_rarer():
    process = with_relief(NODES).process()
    moments = set()

    for _ in range(120):
        process.run(after=15)
        moments.add(process.queue.peek(RELIEF).at)

    first, second, *_, earlier, last = sorted(moments)
    assert (second - first, last - earlier >= 240) == (60, True)
