"""Plans under `recommended-v2`: one mode, and no cost unless a pod waits."""

import sys
from contextlib import contextmanager

import pytest
import yaml

from descheduler.cycle.signals import CycleSignals
from descheduler.process.config import DeschedulerConfig
from descheduler.process.service import Process
from simulator import services
from simulator.cluster import deployment
from simulator.prometheus import simulated_reader
from simulator.services import OWN, policy_file
from tests.scenarios.consolidation.closing import rights_with
from tests.scenarios.recommended import EVICTED_FIRST
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow


def policy(mode, **more):
    scope = {"schedulerNames": ["default-scheduler"], "enrolment": False}
    enforce = ["*"] if mode == "enforce" else []
    return yaml.safe_dump({"preset": "recommended-v2", "enforce": enforce, "scope": scope, **more})


@contextmanager
def scattered(mode, **more):
    """Five of eight cores are free on each node."""
    with Shop() as shop:
        shop.deploy("web", "n1", "n2", "n3", uses=0.5, requests=3, annotations=EVICTED_FIRST)
        shop.run(320)
        shop.cluster.install(policy(mode, **more))
        shop.run(30)
        yield shop


@pytest.fixture
def costs(monkeypatch):
    """The name of each costly call."""
    calls = []

    def count(owner, name):
        real = getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *args, **more: calls.append(name) or real(*args, **more))

    count(CycleSignals, "workload_use")
    count(CycleSignals, "add_use_history")
    count(services, "open_solver")
    count(services.GuardedSolver, "close")
    return calls


def reasons(shop, app):
    events = shop.server.all("events", "shop")
    return [
        one["reason"] for one in events if one["involvedObject"]["name"].startswith(app) and "Plan" in one["reason"]
    ]


def churn(shop, minutes):
    """Change the cluster every minute, so that no state is met twice."""
    for minute in range(minutes):
        shop.server.put(deployment("small", namespace="shop", replicas=1 + minute % 2, cores=0.01))
        shop.run(60)


def report(shop):
    return shop.server.all("deschedulerreports")[0]["status"]


def test_one_switch_seats_a_pod_and_the_cost_ends_with_the_plan(costs):
    with scattered("enforce") as shop:
        assert not costs

        shop.deploy("large", None, uses=1, requests=6)
        shop.run(150)

        assert None not in shop.places("large")
        assert {*costs} == {"workload_use", "add_use_history", "open_solver", "close"}
        costs.clear()
        shop.run(60)
        assert not costs


def test_an_idle_cluster_costs_the_api_what_it_does_without_plans():
    def calls(**more):
        with scattered("enforce", **more) as shop:
            shop.server.calls.clear()
            shop.run(60)
            return sorted((call.method, call.path) for call in shop.server.calls)

    assert calls() == calls(plan={"trigger": "off"})


@pytest.mark.parametrize(("mode", "more"), [("observe", {}), ("enforce", {"plan": {"mode": "observe"}})])
def test_an_observed_plan_is_told_once(mode, more):
    with scattered(mode, **more) as shop:
        shop.deploy("large", None, uses=1, requests=6)
        churn(shop, 6)

        assert reasons(shop, "large") == ["WouldPlan"]
        assert len(shop.server.all("placementplans")) == len(shop.server.all("evictionrecords")) == 1
        assert "noPlan" not in report(shop)
        assert not shop.evicted()


def test_a_pod_that_waits_for_good_is_seldom_tried_and_holds_up_no_other(costs):
    with scattered("enforce") as shop:
        shop.deploy("huge", None, uses=1, requests=60)
        shop.run(1200)
        costs.clear()

        churn(shop, 10)

        assert 1 <= costs.count("workload_use") <= 2
        shop.deploy("large", None, uses=1, requests=6)
        shop.run(10)
        assert reasons(shop, "large") == ["Planned"]


def test_without_a_solver_the_report_says_what_to_install(monkeypatch, costs):
    monkeypatch.setitem(sys.modules, "ortools", None)
    with scattered("enforce") as shop:
        shop.deploy("large", None, uses=1, requests=6)
        shop.run(30)

        assert "pipx inject bayplan 'ortools" in report(shop)["noPlan"]["reason"]
        assert not costs


def test_a_single_run_plans_only_if_a_pod_waits():
    def run_once(cluster):
        config = DeschedulerConfig(
            api=cluster.server.connect("once", rights_with("surge")),
            policy=policy_file(policy("observe")),
            open_signals=lambda given, seen: simulated_reader(given, cluster.scraper, seen, cluster.clock),
            namespace=OWN,
            holder="once",
            clock=cluster.clock,
            open_solver=lambda section: services.open_solver(section, resident=False),
        )
        (process := Process(config)).run_once()
        return process.planned and process.planned.outcome

    with Shop() as shop:
        shop.deploy("web", "n1", "n2", "n3", uses=0.5, requests=3)
        shop.run(320)
        assert run_once(shop.cluster) is None

        shop.deploy("large", None, uses=1, requests=6)
        shop.run(5)

        assert [run_once(shop.cluster), run_once(shop.cluster)] == ["observed", "same-state"]
