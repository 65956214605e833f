"""A rule that needs no signals and has a gain of its own, through whole cycles."""

from dataclasses import replace

import numpy as np
import pytest

from descheduler.moves.rereading import ListedClusters
from policies.rules.registry import Rule
from policies.values.evictions import Candidate, PlacementGain, Proposal
from policies.values.signals import SignalHistory
from tests.descheduler.cycles import refusals
from tests.descheduler.site import EXTENDER, OWN, Site


def on_old_nodes(given):
    for pod in given.cluster.pods.values():
        if given.cluster.nodes[pod.node].labels.get("pool") == "old":
            candidate = Candidate(pod=pod, node=pod.node, rule="pool", reason="runs in the old pool")
            yield Proposal(rule="pool", trouble="old pool", node=pod.node, candidates=(candidate,))


NEW_POOL = PlacementGain("not in the new pool", lambda _pod, node: node.labels.get("pool") == "new")
RULE = Rule(name="pool", propose=on_old_nodes, needs_signals=False, gain=NEW_POOL)


def label(site, **pools):
    for node, pool in pools.items():
        site.edit("nodes", node, {"metadata": {"labels": {"pool": pool}}})


@pytest.fixture
def ship(monkeypatch):
    """Return a function that makes a rule the only built-in one."""
    return lambda rule: monkeypatch.setattr("policies.rules.registry.RULES", (rule,))


@pytest.fixture
def site(ship):
    ship(RULE)
    site = Site()
    site.add("web", "n1", "rest", "rest")
    label(site, n1="old", n3="new")
    return site


@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_a_pod_moves_to_where_its_rule_gains_although_nothing_is_measured(site):
    (line,) = site.process().run().decisions

    assert (site.evictions(), line.rule, line.destination) == (["web-0"], "pool", "n3")
    assert "headroom" not in str(site.server.all("evictionrecords")).lower()


@pytest.mark.parametrize(("needs_signals", "evicted"), [(True, []), (False, ["web-0"])])
@pytest.mark.expects_blind("returned no data")
def test_only_a_rule_that_needs_no_signals_acts_without_any_history(site, ship, needs_signals, evicted):
    site.signals.history = lambda *_, **__: SignalHistory(times=np.empty(0), step=15.0)
    ship(replace(RULE, needs_signals=needs_signals))

    site.process().run()

    assert site.evictions() == evicted


@pytest.mark.parametrize(("needs_signals", "evicted"), [(True, []), (False, ["web-0"])])
def test_only_a_rule_that_needs_no_signals_acts_without_an_extender(site, ship, needs_signals, evicted):
    site.demands = {"web": 0.1}
    site.server.remove("leases", EXTENDER, OWN)
    ship(replace(RULE, needs_signals=needs_signals))

    site.process().run()

    assert site.evictions() == evicted


@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_a_gain_in_headroom_needs_measured_nodes(site, ship):
    ship(replace(RULE, gain=None))

    assert refusals(site.process()) == {"web-0": "no-useful-move"}


@pytest.mark.parametrize(("cores", "evicted"), [(0.5, ["web-0"]), (3.9, [])])
def test_a_node_that_is_measured_as_overloaded_is_no_destination(site, cores, evicted):
    site.demands, site.others = {"web": 0.1}, {"n3": cores}

    site.process().run()

    assert site.evictions() == evicted


def test_checks_hold_for_every_rule(site):
    site.demands = {"web": 0.1}
    site.edit("pods", "web-0", {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}})

    assert refusals(site.process()) == {"web-0": "veto"}


@pytest.mark.parametrize(("node", "check"), [("n1", "no-longer-proposed"), ("n3", "no-useful-move")])
def test_reason_and_gain_are_checked_again_before_the_eviction(site, node, check):
    site.demands = {"web": 0.1}

    class Relabelled(ListedClusters):
        def fresh(self, _victim):
            label(site, **{node: "other"})
            return self.snapshot()

    process = site.process(clusters=Relabelled(site.server, site.clock))

    assert (refusals(process), site.evictions()) == ({"web-0": check}, [])
