"""The rule for memory on measured values: when it acts, what size it expects, and what it calls a leak."""

from dataclasses import replace

import numpy as np
import pytest

from descheduler.cycle.state import evaluate, propose
from descheduler.records.store import RecordList
from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.explain.evaluation import EvictionCase, judge_eviction
from policies.model.loading import load
from policies.rules import analysis
from policies.rules.registry import rules_for
from policies.values.evictions import Landing
from policies.values.resources import Resources
from policies.values.signals import ResourceReadings, SignalHistory, Traces
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU
from tests.policies.situations import make_record

GI = 2**30
TIMES = NOW - 15.0 * np.arange(52, -1, -1)
POLICY = make_policy(
    signals={"resources": {"memory": CPU | {"full": 0.95, "nodePer": "allocatable"}}},
    rules={"memory": {}},
    eviction={"minReadyReplicas": 0},
    steering={"requireExtender": False},
)
ROOM = Resources({"cpu": 64_000, "memory": 100 * GI, "pods": 110})


def pod(name, node, *, age=86_400):
    created = NOW - age
    return make_pod(
        name,
        workload=name.split("-")[0],
        node=node,
        created_at=created,
        bound_at=created,
        requests=Resources({"memory": GI}),
    )


def rising(to, *, per_minute):
    return lambda at: max(0.0, to + (at - NOW) / 60 * per_minute)


def measure(nodes, pods, *, cache=None):
    """Return cluster and signals, given the nodes' shares of 100Gi and a list of pods with their working sets in Gi.

    `cache` has the shares of page cache that are measured. By default, no node has any.
    """
    cache = dict.fromkeys(nodes, 0.0) if cache is None else cache
    grid = ScriptedSignals()._grid
    cluster = make_cluster([make_node(name, allocatable=ROOM) for name in nodes], [one for one, _ in pods])
    readings = ResourceReadings(node=grid(nodes, TIMES), cache=grid(cache, TIMES) if cache else None)
    history = SignalHistory(times=TIMES, step=15.0, resources={"memory": readings})
    past = grid({str(one): size for one, size in pods}, TIMES)
    return cluster, history, replace(past, values=past.values * GI)


def decide(nodes, pods, *, records=(), cache=None, failures=None):
    cluster, history, past = measure(nodes, pods, cache=cache)
    history = replace(history, failures=failures or {})
    state = evaluate(cluster, RecordList(records=records, now=NOW), history, POLICY)
    if (wanted := analysis.pods_to_size(state.analysis)) is not None:
        state = replace(
            state, analysis=analysis.with_memory(state.analysis, wanted, past, Traces(times=TIMES, use=past))
        )
    state = state.with_pod_use({"memory": past}).with_standings({})
    context = state.context(own_namespace="own")
    proposals = propose(state, rules_for(POLICY), context=context)
    return choose(proposals, context, state.standings, state.recovering)


def moves(outcomes):
    return [(one.victim.candidate.pod.name, one.victim.destination) for one in outcomes if one.victim]


@pytest.mark.parametrize(
    ("share", "reason"),
    [
        (0.94, None),
        (0.96, "n1's memory is 96% full and has been too full for 45 s"),
        (lambda at: 0.99 if at == NOW - 15 else 0.96 if at == NOW else 0.5, None),
        (lambda at: None if at == NOW - 15 else 0.96, None),
        (rising(0.92, per_minute=0.02), None),
        (rising(0.92, per_minute=0.05), "n1's memory is 92% full and rising by 5% a minute"),
        (rising(0.85, per_minute=0.1), None),
    ],
)
def test_one_pod_moves_if_the_node_stays_full_or_is_about_to_run_out(share, reason):
    outcomes = decide({"n1": share, "n2": 0.3}, [(pod("web-0", "n1"), 20)])

    assert [one.victim.candidate.reason.partition(". ")[0] for one in outcomes] == ([reason] if reason else [])


@pytest.mark.parametrize(("cache", "moved"), [(0.13, []), (0.03, []), (0.01, [("web-0", "n2")])])
def test_page_cache_is_no_load(cache, moved):
    outcomes = decide({"n1": 0.97, "n2": 0.3}, [(pod("web-0", "n1"), 20)], cache={"n1": cache, "n2": 0.0})

    assert (moves(outcomes), len(outcomes)) == (moved, len(moved))


def test_a_node_that_is_full_of_page_cache_is_a_destination():
    outcomes = decide({"n1": 0.97, "n2": 0.97}, [(pod("web-0", "n1"), 20)], cache={"n1": 0.0, "n2": 0.7})

    assert moves(outcomes) == [("web-0", "n2")]


@pytest.mark.parametrize("cache", [{}, {"n2": 0.0}], ids=["by no query", "on this node"])
def test_only_a_rising_working_set_moves_a_pod_where_cache_is_not_measured(cache):
    pods = [(pod("web-0", "n1"), 20)]

    (level,) = decide({"n1": 0.97, "n2": 0.3}, pods, cache=cache)

    assert str(level.proposal.refusal).startswith("page-cache: the working set of n1 is not rising")
    assert moves(decide({"n1": rising(0.97, per_minute=0.02), "n2": 0.3}, pods, cache=cache)) == [("web-0", "n2")]


@pytest.mark.parametrize(("measured", "moved"), [("n1", [("web-0", "n2")]), ("n2", [])])
def test_a_faulty_series_of_page_cache_holds_back_only_nodes_without_a_value(measured, moved):
    failures = {"memory.cache": "1 of 2 series do not identify their node"}

    outcomes = decide({"n1": 0.97, "n2": 0.3}, [(pod("web-0", "n1"), 20)], cache={measured: 0.01}, failures=failures)

    assert moves(outcomes) == moved


def test_a_policy_that_measures_memory_as_a_share_does_not_ask_for_cache():
    text = "preset: recommended-v2\nsignals: {resources: {memory: {node: share, nodePer: null, available: null}}}"

    assert "cache" not in load(text, file="policy.yaml").policy.signals.queries("memory")


def with_arrival(share):
    """Return a node's share of memory of which 15% came with the newest sample."""
    return lambda at: share(at) - 0.15 * (at < NOW)


@pytest.mark.parametrize("size", [10, 30])
def test_one_jump_to_below_the_limit_moves_nothing(size):
    assert decide({"n1": with_arrival(lambda _: 0.91), "n2": 0.3}, [(pod("web-0", "n1"), size)]) == ()


def test_growth_is_judged_without_the_jump_that_a_new_pod_causes():
    share = with_arrival(rising(0.98, per_minute=0.02))

    (outcome,) = decide({"n1": share, "n2": 0.3}, [(pod("web-0", "n1"), 10)])

    assert "rising by 2% a minute" in outcome.victim.candidate.reason


@pytest.mark.parametrize("late", [0, 15])
def test_growth_is_no_jump_if_scrapes_are_rarer_than_evaluations(late):
    share = rising(0.98, per_minute=0.12)

    (outcome,) = decide({"n1": lambda at: share(at - (at - NOW + late) % 30), "n2": 0.3}, [(pod("web-0", "n1"), 3)])

    assert outcome.victim is None


@pytest.mark.parametrize(("sibling", "expected"), [(10, [("web-0", "n2")]), (30, [])])
def test_the_replacement_must_fit_at_the_size_of_its_siblings(sibling, expected):
    pods = [(pod("web-0", "n1"), 10), (pod("web-1", "n2"), sibling)]

    assert moves(decide({"n1": 0.97, "n2": 0.6}, pods)) == expected


@pytest.mark.parametrize(("age", "expected"), [(86_400, [("web-0", "n2")]), (300, [])])
def test_a_destination_keeps_room_for_its_young_pods_to_grow(age, expected):
    pods = [(pod("web-0", "n1"), 10), (pod("api-0", "n2", age=age), 2), (pod("api-1", "n3"), 25)]

    assert moves(decide({"n1": 0.97, "n2": 0.6, "n3": 0.9}, pods)) == expected


def test_a_single_replica_that_was_just_moved_is_expected_to_grow_back():
    record = make_record(
        "db-9",
        workload="db",
        node="n3",
        ago=300,
        landing=Landing.MOVED,
        replacement="db-0",
        evidence={"workingSet": 25 * GI},
    )
    pods = [(pod("web-0", "n1"), 10), (pod("db-0", "n2", age=300), 2)]

    assert moves(decide({"n1": 0.97, "n2": 0.6}, pods, records=(record,))) == []


def test_a_leak_is_named_and_neither_it_nor_its_neighbours_move():
    pods = [(pod("web-0", "n1"), rising(30, per_minute=0.1)), (pod("web-1", "n2"), 5), (pod("api-0", "n1"), 10)]

    (outcome,) = decide({"n1": 0.97, "n2": 0.2}, pods)

    assert str(outcome.proposal.refusal).startswith("memory-leak: default/web-0 seems to leak memory")
    assert "to 30Gi (it requests 1Gi, its siblings use 5Gi)" in outcome.proposal.refusal.message


def test_a_small_leak_does_not_keep_the_others_on_a_full_node():
    pods = [(pod("web-0", "n1"), rising(3, per_minute=0.1)), (pod("web-1", "n2"), 2), (pod("api-0", "n1"), 2.5)]

    assert moves(decide({"n1": 0.98, "n2": 0.2}, pods)) == [("api-0", "n2")]


@pytest.mark.parametrize(
    ("size", "sibling"),
    [(30, 5), (rising(30, per_minute=0.1), 28), (lambda at: 30 + at % 90 / 30, 5)],
    ids=["large but steady", "grows with its siblings", "sawtooth"],
)
def test_size_or_growth_alone_is_no_leak(size, sibling):
    pods = [(pod("web-0", "n1"), size), (pod("web-1", "n2"), sibling)]

    assert moves(decide({"n1": 0.97, "n2": 0.3}, pods)) == [("web-0", "n2")]


def test_a_pod_that_outgrows_the_one_that_was_moved_for_memory_is_not_moved_again():
    moved = {"rule": "memory", "landing": Landing.MOVED, "replacement": "web-0", "evidence": {"workingSet": 20 * GI}}
    record = make_record(node="n2", ago=7200, **moved)

    (outcome,) = decide({"n1": 0.97, "n2": 0.2}, [(pod("web-0", "n1"), rising(30, per_minute=0.1))], records=(record,))

    assert "its predecessor was moved at 20Gi" in outcome.proposal.refusal.message


def test_explain_names_the_leak():
    pods = [(pod("web-0", "n1"), rising(30, per_minute=0.1)), (pod("web-1", "n2"), 5)]
    cluster, history, past = measure({"n1": 0.97, "n2": 0.2}, pods)
    context = EvictionContext(cluster=cluster, policy=POLICY, observing=False)
    signals = {"history": history, "pod_use": {"memory": past}, "past_memory": Traces(times=TIMES, use=past)}

    verdict = judge_eviction(EvictionCase(context=context, measured=("n1",), **signals), "uid-web-0")

    assert [one.refusal.check for one in verdict.declined] == ["memory-leak"]


@pytest.mark.parametrize(("verified", "node", "share"), [(True, "n2", 0.2), (False, "n2", 0), (True, "gone", 0)])
def test_a_young_pods_growth_counts_if_sizes_are_verified_and_its_node_is_known(verified, node, share):
    pods = [(pod("web-0", "n1"), 20), (pod("web-1", node, age=60), 1)]
    cluster, history, past = measure({"n1": 0.97, "n2": 0.3}, pods)
    seen = analysis.analyse_signals(cluster, history, records=(), policy=POLICY)

    seen = analysis.with_memory(seen, analysis.pods_to_size(seen), replace(past, verified=verified), None)

    assert analysis.with_memory_growth(seen, np.zeros((1, 2)))[0] == pytest.approx([0, share])
