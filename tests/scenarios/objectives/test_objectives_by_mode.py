"""The rule `objectives` in a dry run, and in the single runs of a CronJob."""

from dataclasses import replace

import pytest

from descheduler.process.service import Process
from policies.eviction.benefit import verdict_of
from policies.values.evictions import RecordState, Verdict
from policies.values.pods import LATENCY
from simulator.services import policy_file
from sources.kube.report.objective_limits import decode_tolerances
from tests.scenarios.objectives.services import deploy_database
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


class _CronShop(RecommendedShop):
    """Also stands for the stop event of its runs, so that the cluster goes on while they wait."""

    def install(self, mode="enforce"):
        self.enforce(enforce=["*"] if mode == "enforce" else [])
        self._setting = replace(self.cluster.descheduler.process.setting, stop=self)
        self.cluster.descheduler.close()
        self.cluster.descheduler = None
        self.wait(15)

    def is_set(self):
        return False

    def wait(self, seconds):
        super().wait(max(3, int(seconds)))

    def run_jobs(self, times=1, *, every=120):
        for _ in range(times):
            began = self.cluster.clock.now()
            Process(self._setting).run_once()
            self.wait(began + every - self.cluster.clock.now())


def learned(shop):
    return decode_tolerances(*shop.server.all("deschedulerreports")).services["shop/db"]


def deploy_neighbours(shop):
    deploy_database(shop)
    shop.deploy("batch", "n1", uses=0.1, spec=pod_spec())


def crowd(shop):
    shop.uses("batch", 4.5)


def assert_only_observed(shop):
    assert [(one.rule, one.workload.name, one.state) for one in shop.records()] == [
        ("objectives", "batch", RecordState.OBSERVED)
    ]
    assert [pod["spec"]["nodeName"] for pod in shop.pods("batch")] == ["n1"]
    told = {(one["reason"], one["involvedObject"]["name"]) for one in shop.server.all("events")}
    assert ("WouldMoveNeighbour", "db") in told
    assert learned(shop).tolerates == pytest.approx(0.7, abs=0.02)


def test_an_observed_cure_moves_nothing_and_does_not_delay_the_real_one():
    with RecommendedShop(nodes=2) as shop:
        deploy_neighbours(shop)
        shop.enforce(enforce=[])
        shop.wait(60)
        crowd(shop)
        shop.wait(300)
        assert_only_observed(shop)

        shop.policy = shop.policy.replace("enforce: []", "enforce: [shop]")
        shop.cluster.kill_extender()
        shop.cluster.install_extender(policy_file(shop.policy))
        shop.restart()

        assert shop.until(shop.evicted, 90), shop.refusals


def test_single_runs_observe_a_cure():
    with _CronShop(nodes=2) as shop:
        deploy_neighbours(shop)
        shop.install("observe")
        shop.run_jobs()
        crowd(shop)

        shop.run_jobs(3)

        assert_only_observed(shop)


def test_single_runs_cure_a_miss_and_add_to_what_is_learned():
    with _CronShop(nodes=2) as shop:
        deploy_neighbours(shop)
        shop.install()
        shop.run_jobs()
        crowd(shop)

        shop.run_jobs(6)

        (record,) = shop.records()
        assert (record.rule, record.workload.name, verdict_of(record)) == ("objectives", "batch", Verdict.HELPED)
        assert [learned(shop).curve[end].use for end in (0, -1)] == pytest.approx([0.25, 0.81], abs=0.02)


def test_single_runs_wait_out_a_miss_that_load_does_not_explain():
    with _CronShop() as shop:
        shop.deploy("db", "n1", "n2", uses=1, spec=pod_spec(), annotations={LATENCY: "p99 <= 180ms"})
        shop.use["db"] = replace(shop.use["db"], latency=0.03)
        shop.deploy("hog", "n1", uses=0.1, annotations=PINNED)
        shop.use["hog"] = replace(shop.use["hog"], bandwidth=0.95 * shop.cluster.scraper.machine.bandwidth)
        shop.install()

        shop.run_jobs(2)
        assert not shop.records()
        shop.run_jobs(2)

        (record,) = shop.records()
        assert "this service is fast on other nodes" in record.reason


@pytest.mark.parametrize("ago", [30, 45])
def test_a_single_run_does_not_learn_from_a_load_that_has_just_changed(ago):
    with _CronShop(nodes=2) as shop:
        deploy_database(shop)
        shop.deploy("batch", "n1", uses=5, annotations=PINNED)
        shop.install()
        shop.run_jobs(every=120 - ago)

        shop.uses("batch", 0.1)
        shop.wait(ago)
        shop.run_jobs(every=0)

        assert learned(shop).tolerates == pytest.approx(0.7, abs=0.02)
