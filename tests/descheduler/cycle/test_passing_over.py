"""A node that can give no pod costs no query for its pods, and few Events."""

from dataclasses import replace

import pytest

from descheduler.moves.rereading import ListedClusters
from policies.model.policy import enforcing_in
from policies.rules.registry import RULES
from tests.descheduler.cycles import refusals, saturated_site
from tests.descheduler.site import Site, policy

NODE_LIMIT = [{"scope": "node", "max": 1, "window": "3m"}]
VETO = {"metadata": {"annotations": {"karpenter.sh/do-not-disrupt": "true"}}}


def steady(*, calm_step: float = 0.0, **eviction: object) -> Site:
    site = saturated_site(**eviction)
    signals = site.policy.signals.model_copy(update={"calm_step": calm_step})
    site.policy = site.policy.model_copy(update={"signals": signals})
    site.measured()
    site.demands = {}
    return site


def looks(process, cycles: int) -> int:
    process.site.signals.asked.clear()
    for _ in range(cycles):
        process.run(after=15)
    return process.site.signals.asked.count("pods cpu")


def stuck(*, calm_step: float = 60.0):
    """Return a process that has just looked at a node whose pods have been protected for some minutes."""
    site = steady(calm_step=calm_step)
    for pod in ("web-0", "api-0"):
        site.edit("pods", pod, VETO)
    process = site.process()
    process.run()
    process.run(after=300 - site.clock.now() % 60)
    return process


@pytest.mark.parametrize("scope", ["node", "cluster"])
def test_a_used_limit_refuses_the_node_once_and_no_pod_is_queried(scope):
    site = steady(enforce=[], limits=[{"scope": scope, "max": 1, "window": "3m"}])
    process = site.process()
    first = process.run()
    site.signals.asked.clear()

    result = process.run(after=15)

    assert [(one.node, one.pod, one.check) for one in result.decisions] == [("n1", None, "limits")]
    assert f"{scope} limit of 1 per 3 min" in result.summary()
    assert site.signals.asked == ["history"]
    assert [where for where, _ in site.events("EvictionRefused")] == ["Node/n1"]
    assert result.top_users == first.top_users != ()


@pytest.mark.parametrize("scope", ["node", "cluster"])
def test_a_node_without_listed_pods_costs_what_it_costs_an_observer(scope):
    site = steady(limits=[{"scope": scope, "max": 1, "window": "3m"}])
    site.policy = enforcing_in(site.policy, "other")
    process = site.process()
    assert process.run().evictable == 1
    site.signals.asked.clear()

    result = process.run(after=15)

    assert site.signals.asked == ["history"]
    assert [(one.node, one.pod, one.check) for one in result.decisions] == [("n1", None, "limits")]
    assert [where for where, _ in site.events("EvictionRefused")] == ["Node/n1"]
    assert "limit" not in result.status.cause


@pytest.mark.slow
def test_an_observed_move_does_not_end_the_wait_of_a_stuck_node():
    site = steady(calm_step=60, limits=[])
    site.policy = enforcing_in(site.policy, "other")
    for pod in ("web-0", "api-0"):
        site.edit("pods", pod, VETO)
    process = site.process()
    process.run()
    site.edit("pods", "web-0", {"metadata": {"annotations": None}})
    assert process.run(after=300 - site.clock.now() % 60).evictable == 1

    assert looks(process, 8) == 3


def test_a_single_run_asks_the_limits_first_too_and_its_state_names_them():
    site = steady(limits=[{"scope": "cluster", "max": 0, "window": "3m"}])

    result = site.process().run()

    assert site.signals.asked == ["history"]
    assert "cluster limit of 0" in result.status.cause


def test_the_pods_are_looked_at_as_soon_as_the_limit_is_free():
    process = steady(enforce=[], limits=NODE_LIMIT).process()
    process.run()

    assert process.run(after=165).top_users == ()
    assert process.run(after=16).evictable == 1


@pytest.mark.slow
def test_a_late_check_works_through_no_node_but_that_of_its_pod(monkeypatch):
    others = {"n1": 3.1, "n2": 3.1, "rest": -5.0}
    site, proposed = Site(policy=policy(), demands={"web": 1.5, "api": 1.5}, others=others), []
    site.add("web", "n1", "rest", "rest")
    site.add("api", "n2", "rest", "rest")
    rule = next(one for one in RULES if one.name == "buoyancy")

    def propose(given):
        proposals = [*rule.propose(given)]
        proposed.append([one.node for one in proposals])
        return proposals

    class Slow(ListedClusters):
        def fresh(self, _victim):
            process.pause(site.policy.signals.stale_after + 1)
            return self.snapshot()

    monkeypatch.setattr("policies.rules.registry.RULES", (replace(rule, propose=propose),))
    process = site.process(clusters=Slow(site.server, site.clock))
    process.run()

    # The cycle asks twice: to find the pods that it can pass over, and to choose.
    assert (proposed, site.evictions()) == ([["n1", "n2"], ["n1", "n2"], ["n1"]], ["web-0"])


def test_a_node_that_is_drained_is_refused_once():
    site = steady(maxUnusableNodes="50%")
    site.edit("nodes", "n1", {"spec": {"unschedulable": True}})

    assert site.process().run().refusals() == {"source-node": 1}
    assert site.signals.asked == ["history"]


@pytest.mark.slow
@pytest.mark.parametrize(("calm_step", "after", "expected"), [(0, 0, 20), (60, 0, 5), (60, 3600, 1)])
def test_a_stuck_node_is_looked_at_less_often_and_its_refusals_stay_reported(calm_step, after, expected):
    process = stuck(calm_step=calm_step)
    process.run(after=after)

    assert looks(process, 20) == expected
    assert refusals(process, after=15) == {"web-0": "veto", "api-0": "veto"}


CHANGES = {
    "nothing": lambda _: None,
    "veto": lambda site: site.edit("pods", "web-0", {"metadata": {"annotations": None}}),
    "pod": lambda site: site.add("new", "n1"),
    "load": lambda site: site.signals.nodes.update(n1=1.4),
    "policy": lambda site: setattr(site, "policy_hash", "other"),
}


@pytest.mark.slow
@pytest.mark.parametrize("change", CHANGES)
def test_a_change_ends_the_wait_of_a_stuck_node(change):
    process = stuck()

    CHANGES[change](process.site)

    assert looks(process, 1) == (change != "nothing")


@pytest.mark.slow
@pytest.mark.parametrize(("others", "check"), [(0.85, "no-useful-move"), (lambda _: None, "coverage")])
@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_a_node_that_waits_for_other_nodes_never_waits_longer_than_a_calm_step(others, check):
    site = steady(calm_step=60)
    site.signals.nodes.update(n2=others, n3=others)
    process = site.process()
    process.run()
    assert check in process.run(after=3900 - site.clock.now() % 300).refusals()

    site.signals.nodes.update(n2=0.1, n3=0.1)

    assert process.run(after=60).evictable == 1


@pytest.mark.slow
def test_top_users_are_reported_for_as_long_as_their_refusals():
    process = stuck()
    first = process.run(after=3900 - process.site.clock.now() % 300)

    assert process.run(after=240).top_users == first.top_users != ()
