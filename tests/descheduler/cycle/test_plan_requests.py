"""When a cycle asks for a relief plan. Nodes have 4 cores."""

import pytest

from policies.model.plan import Plan
from policies.values.plans import RELIEF
from tests.descheduler.cycle.daily_load import site_of
from tests.descheduler.cycle.stuck_cluster import NODES, PODS


def with_relief(nodes):
    site = site_of(nodes, PODS)
    site.policy = site.policy.model_copy(update={"plan": Plan(relief=True)})
    return site


def test_a_pod_that_fits_by_requests_but_not_by_load_gets_a_request():
    process = with_relief(NODES).process()

    (line,) = process.run().decisions

    request = process.queue.peek(RELIEF)
    assert (line.rail, request.relief) == ("no-useful-move", {"uid-big-0"})
    assert (request.purpose.exchange.node, request.purpose.exchange.excess) == ("n1", pytest.approx(0.05))


def test_no_request_if_a_single_move_pays():
    process = with_relief(NODES | {"n3": 0.2}).process()

    process.run()

    assert process.queue.peek(RELIEF) is None


def test_searches_for_the_same_pods_grow_rarer():
    site = with_relief(NODES)
    signals = site.policy.signals.model_copy(update={"calm_step": 60.0})
    site.policy = site.policy.model_copy(update={"signals": signals})
    process = site.process()
    moments = set()

    for _ in range(120):
        process.run(after=15)
        moments.add(process.queue.peek(RELIEF).at)

    first, second, *_, earlier, last = sorted(moments)
    assert (second - first, last - earlier >= 240) == (60, True)
