"""The report's time saved, against the clients' log of the same story with and without Bayplan.

Requests are counted in a real Prometheus, which scrapes every 30 s. The layout is `webhook`.
"""

from dataclasses import replace
from functools import partial

import pytest

from bayplan.cluster.period import period_in
from bayplan.report.moves import MoveHistory, list_moves
from policies.values.pods import LATENCY
from policies.values.totals import Figure
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.drains import SimulatedDrain
from sources.kube.report.objective_limits import decode_tolerances
from tests.scenarios.objectives.requests.exporters import EXPORTERS
from tests.scenarios.objectives.requests.metered import Requests, metered
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.monitoring.sources import Sources

pytestmark = [pytest.mark.promtool, pytest.mark.slow]

OBJECTIVE = 0.1
IDLE = 0.01  # seconds
SCRAPE = 30
LAG = 240  # seconds until a move shows in the signals, in which the report counts nothing
HOG_CORES = 4.6  # of 8
WEBHOOK = {"scope": {"enrolment": False, "schedulerNames": ["default-scheduler"]}, "steering": {"by": "webhook"}}


class LoggedShop(RecommendedShop):
    """A service beside a hog on n1. `missed` has the seconds for which its pods were too slow for their clients."""

    def __init__(self, *, nodes, replicas, moves):
        super().__init__(nodes=nodes)
        self.missed = 0
        annotations = {LATENCY: "p99 <= 100ms"} | ({} if moves == "web" else PINNED)
        self.deploy("web", *replicas, uses=0.3, spec=pod_spec(), annotations=annotations)
        self.use["web"] = replace(self.use["web"], latency=IDLE)
        self.deploy("base", *(f"n{at + 1}" for at in range(nodes)), uses=0.4, annotations=PINNED)
        self.deploy("hog", "n1", uses=0.1, spec=pod_spec(), annotations={} if moves == "hog" else PINNED)
        self.deploy("second", "n2", uses=0.1, spec=pod_spec(), annotations=PINNED)

    def traffic(self, _pod, p99):
        """Log a pod's latency since the last scrape, and return its requests."""
        seconds = IDLE * (p99 / IDLE) ** 2  # as steep as for a server with a low request
        self.missed += SCRAPE * (seconds > OBJECTIVE)
        return [Requests(EXPORTERS["client-library"], per_second=10, p99=seconds)]

    def minutes(self, count):
        """Let time pass."""
        for _ in range(count * 12):
            self.cluster.step()
            self.cluster.clock.advance(5)

    def roll_out(self, app, *, closed=()):
        """Replace an app's pods, while some nodes take none."""
        for node in closed:
            self.edit(node, spec={"taints": [{"key": "example.com/full", "effect": "NoSchedule"}]})
        template = {"metadata": {"annotations": {"release": str(self.cluster.clock.now())}}}
        with self.server.writing() as writer:
            writer.patch(DEPLOYMENTS, ("shop", app), {"spec": {"template": template}})
        self.minutes(1)
        for node in closed:
            self.edit(node, spec={"taints": []})

    def drain(self, node):
        """Drain a node, and open it again."""
        drain = SimulatedDrain(server=self.server, node=node, timeout=120)
        self.minutes(2)
        drain.uncordon()

    def report(self):
        """Return the seconds that the report says were saved, and what it says of each move."""
        (stored,) = self.server.all("deschedulerreports")
        (balance,) = period_in(stored, now=self.cluster.clock.now()).balances
        history = MoveHistory(records=tuple(self.records()), services=decode_tolerances(stored).services)
        moves, _ = list_moves(history, balance, start=0, most=10)
        return balance.figures[Figure.OBJECTIVE_SECONDS], [move.result for move in moves]


def nothing(_shop):
    pass


def hog_rests(shop):
    shop.uses("hog", 0.1)


def second_hog(shop):
    shop.uses("second", HOG_CORES)


def rolling_out(app, *closed):
    return partial(LoggedShop.roll_out, app=app, closed=closed)


def draining(node):
    return partial(LoggedShop.drain, node=node)


ONE, THREE = ("n1",), ("n1", "n2", "n3")
# The nodes, the service's replicas, who may move, and what happens ten minutes after the hog has begun.
STORIES = {
    "one of three replicas moves": (4, THREE, "web", nothing),
    "the hog rests": (2, ONE, "web", hog_rests),
    "a second hog meets the moved replica": (2, ONE, "web", second_hog),
    "a rollout brings the replica back": (2, ONE, "web", rolling_out("web", "n2")),
    "a rollout would have escaped the hog anyway": (2, ONE, "hog", rolling_out("web")),
    "a rollout brings the service to the hog": (2, ONE, "hog", rolling_out("web", "n1")),
    "a drain brings the service to the hog": (2, ONE, "hog", draining("n1")),
}
# The new pod is well where the hog was, but the report cannot know that it would be there without the move.
DOUBTFUL = (2, ONE, "hog", rolling_out("web", "n2"))


def play(story, monkeypatch, *, with_bayplan):
    """Return the seconds missed, whether the service misses at the end, and the report."""
    nodes, replicas, moves, event = story
    with LoggedShop(nodes=nodes, replicas=replicas, moves=moves) as shop, monkeypatch.context() as patch:
        Sources(shop.cluster, patch, scrape_interval=SCRAPE)
        with metered(shop.cluster, shop.traffic, interval=SCRAPE):
            shop.enforce(**WEBHOOK) if with_bayplan else shop.wait(330)
            shop.minutes(3)
            shop.uses("hog", HOG_CORES)
            shop.minutes(10)
            event(shop)
            shop.minutes(14)
            earlier = shop.missed
            shop.minutes(1)
        return shop.missed, shop.missed > earlier, shop.report() if with_bayplan else None


@pytest.mark.parametrize("name", STORIES)
def test_the_report_agrees_with_the_log(name, monkeypatch):
    without, *_ = play(STORIES[name], monkeypatch, with_bayplan=False)
    left, still_misses, (claimed, results) = play(STORIES[name], monkeypatch, with_bayplan=True)

    saved = without - left
    assert saved - LAG * len(results) <= claimed <= saved + 2 * SCRAPE
    assert results
    assert all(("misses its objective now" in result) == still_misses for result in results)


def test_the_report_keeps_what_was_saved_until_a_rollout(monkeypatch):
    *_, (claimed, _) = play(DOUBTFUL, monkeypatch, with_bayplan=True)

    assert 0 < claimed < 600
