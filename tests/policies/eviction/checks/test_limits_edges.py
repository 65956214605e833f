"""Which evictions count against which limit, who gets its last places, and what a PDB allows."""

from dataclasses import replace

import pytest

from policies.eviction.checks import limits
from policies.model.eviction import Limit
from policies.values.evictions import as_evidence
from policies.values.pods import Phase
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import SIBLING, WEB, make_pdb
from tests.policies.eviction.scenes import (
    CLEAN_UP,
    CLEANED,
    ENDED,
    OPTIONAL,
    REFUSED,
    REPAIR,
    RESTART,
    UNREAD,
    UNREADY,
    assert_says,
    cases,
    scene,
    surged,
    victim,
)
from tests.policies.situations import make_record

ONE = Limit(scope="cluster", max=1, window=600.0)
CONSOLIDATION = {"rule": "consolidation"}
IN_PLAN = {"surge": {"plan": "plan-1"}}
BACKUP = {"evidence": as_evidence(is_backup=True)}


def limit(most, scope="cluster", **more):
    return {"limits": [{"scope": scope, "max": most, "window": "10m"} | more]}


def own_limit(most):
    return {"policy": {"rules": {"nodeTaints": limit(most)}}}


def after(*records, most=1):
    return {"eviction": limit(most), "records": records}


@pytest.mark.parametrize(
    ("scope", "key"), [("workload", WEB.ref), ("namespace", "default"), ("node", "n1"), ("cluster", None)]
)
def test_usage_is_grouped_by_scope_within_the_window(scope, key):
    records = make_record(ago=600), make_record(ago=599)

    assert limits.limit_usage(Limit(scope=scope, max=1, window=600.0), records, now=NOW) == {key: [NOW - 599]}


@cases(
    {
        "own rule": ({"records": [make_record()], "victims": [victim()]}, 2),
        "other rule": ({"records": [make_record(**REPAIR)], "victims": [victim(**REPAIR)]}, 0),
        "clean-ups for a move": ({"records": [make_record(**CLEANED)], "victims": [victim(**CLEAN_UP)]}, 0),
        "clean-ups": (CLEAN_UP | {"records": [make_record(**CLEANED)], "victims": [victim(**CLEAN_UP)]}, 2),
    }
)
def test_what_counts(given, expected):
    candidate, context = scene(given)

    assert_says(len(limits.evictions_in_window(candidate, ONE, context, rule="buoyancy")), expected)


@cases(
    {
        "consolidation has its own": (
            after(make_record(**CONSOLIDATION)) | {"victims": [victim(**CONSOLIDATION)]},
            None,
        ),
        "and they are named": (after(most=0) | CONSOLIDATION, "in plan.consolidation.limits"),
        "overtakes a repair": (after(surged("Detached", **REPAIR)), None),
        "but not a plan's": (after(surged("Detached", **REPAIR, **IN_PLAN)), "1 used"),
        "nor for a purpose": (after(surged("Detached", **REPAIR)) | {"context": {"purpose": "relief"}}, "1 used"),
        "nor as a plan": (after(surged("Detached", **REPAIR)) | {"context": {"section": "plan.eviction"}}, "1 used"),
        "nor in a larger limit": (after(surged("Detached", **REPAIR), make_record(), most=2), "2 used"),
        "repair was undone": (after(surged(cause="refused", **REPAIR)), None),
        "repair is done": (after(surged("Done", **REPAIR)), "1 used"),
        "place is kept": (after(make_record(), most=2) | REPAIR, "1 kept for more urgent moves, next in 10 min"),
        "rule's own": (own_limit(0) | REPAIR, "in rules.nodeTaints.limits"),
        "relief for a rule": (own_limit(0) | {"context": {"for_rule": "nodeTaints"}}, "in rules.nodeTaints.limits"),
        "newly saturated node, wide limit": (after() | REPAIR | {"context": {"newly_saturated": {"n1"}}}, None),
        "newly saturated node, two places": (
            REPAIR | {"eviction": limit(2, "node"), "context": {"newly_saturated": {"n1"}}},
            None,
        ),
    }
)
def test_new_move(given, expected):
    assert_says(limits.check_limits(*scene(given)), expected)


@cases(
    {
        "to an urgent move": (after(make_record(ago=600), make_record("a")), True),
        "of two places": (after(make_record(), make_record("a"), most=2), False),
        "outside the window": (after(make_record(ago=600), make_record("a", **REPAIR)), False),
        "that was refused": (after(make_record(**REFUSED), make_record("a", **REPAIR)), False),
        "in another scope": (
            after(make_record(node="n2"), make_record("a", **REPAIR)) | {"eviction": limit(1, "node")},
            False,
        ),
        "to a backup": (after(surged("Detached", **BACKUP)), False),
        "to another node's backup": (after(surged("Detached", node="n2", **BACKUP)), True),
        "to an equal": (after(surged("Done", **REPAIR)), False),
        "to a lesser surge that evicts": (after(surged("Evicting", **OPTIONAL)), True),
        "to a lesser plan": (after(surged("Evicting", **OPTIONAL, **IN_PLAN)), False),
        "to a lesser eviction": (after(make_record(**OPTIONAL)), False),
    }
)
def test_begun_surge_loses_only_a_single_place(given, expected):
    assert_says(bool(limits.check_limits(*scene(REPAIR | {"replacement": "uid-new"} | given))), expected)


@pytest.mark.parametrize("scope", ["workload", "namespace"])
def test_urgent_move_in_another_scope_overtakes_nothing(scope):
    records = make_record(workload="api", namespace="other"), make_record("a", **REPAIR)
    given = REPAIR | {"replacement": "uid-new", "eviction": limit(1, scope), "records": records}

    assert limits.check_limits(*scene(given)) is None


@pytest.mark.parametrize(
    ("scope", "given", "most"),
    [
        ("workload", {"workload": {"wanted": 7}}, 7),
        ("workload", {"workload": {"wanted": None}}, 1),
        ("workload", UNREAD, 1),
        ("namespace", {}, 2),
        ("node", {}, 3),
        ("cluster", {}, 4),
    ],
)
def test_share_is_taken_of_the_bound_pods_in_scope(scope, given, most):
    others = [
        SIBLING,
        make_pod("unbound", node=None),
        *(make_pod(name, namespace="other", owner=None) for name in "ab"),
    ]
    share = Limit(scope=scope, max=1, window=600.0, or_share=1.0)

    assert limits.sized_limit(share, *scene(given | {"others": others})).max == most


def test_urgent_part_is_a_whole_number():
    assert [limits.urgent_part(most) for most in (1, 3, 4, 14, 15)] == [0, 1, 2, 2, 3]


@cases(
    {
        "load": ({}, [0, 1]),
        "memory": ({"rule": "memory"}, [0, 0]),
        "memory is off": ({"policy": {"rules": {"memory": {"enabled": False}, "buoyancy": {}}}}, [0, 0]),
        "no rule": ({"rule": ""}, [0, 0]),
        "plan": ({"context": {"section": "plan.eviction"}}, [0, 0]),
        "repair": (REPAIR, [1, 2]),
        "clean-up": (REPAIR | CLEAN_UP, [0, 0]),
    }
)
def test_places_kept_of_three_and_four(given, expected):
    candidate, context = scene(given)

    assert_says([limits.kept_places(most, candidate, context) for most in (3, 4)], expected)


@cases(
    {
        "one": (after(), False),
        "zero": (after(most=0), True),
        "rule's own": (own_limit(0) | REPAIR, True),
        "relief for that rule": (own_limit(0) | {"context": {"for_rule": "nodeTaints"}}, True),
        "of single moves only": ({"context": {"single_limits": (Limit(scope="node", max=0, window=60.0),)}}, False),
    }
)
def test_only_a_limit_of_zero_lasts(given, expected):
    assert_says(limits.limits_never_allow(*scene(given)), expected)


def test_ended_pod_is_not_a_nodes_victim_of_the_cycle():
    assert limits.check_per_cycle(*scene({"victims": [victim(pod=ENDED)]})) is None


LAST = {"pdbs": [make_pdb(1)], "victims": [victim()]}


@cases(
    {
        "restart of a Pending pod": (RESTART | {"pod": {"phase": Phase.PENDING}}, None),
        "restart": (RESTART, "allows 0"),
        "move of a Pending pod": ({"pod": {"phase": Phase.PENDING}}, "allows 0"),
        "unready, enough are healthy": ({"pod": UNREADY, "pdbs": [make_pdb(healthy=1, desired_healthy=1)]}, None),
        "unready, none is wanted": ({"pod": UNREADY}, "allows 0"),
        "victim runs": (LAST | {"others": [SIBLING]}, "1 used"),
        "victim is gone": (LAST, None),
        "victim has ended": (LAST | {"others": [replace(SIBLING, **ENDED)]}, None),
        "victim of another budget": (LAST | {"others": [SIBLING], "victims": [victim(pod={"labels": {}})]}, None),
    }
)
def test_pdb(given, expected):
    assert_says(limits.check_pdb(*scene({"pdbs": [make_pdb()]} | given)), expected)


@cases(
    {
        "spare pod": ({"pdbs": [make_pdb(desired_healthy=1)], "others": [SIBLING]}, False),
        "spare pod has ended": ({"pdbs": [make_pdb(desired_healthy=1)], "others": [replace(SIBLING, **ENDED)]}, True),
        "several": ({"pdbs": [make_pdb(), make_pdb(name="b")]}, True),
        "failed": ({"pdbs": [make_pdb(failure="no scale")]}, True),
        "by its spec": ({"pdbs": [make_pdb(never_allows=True)]}, True),
    }
)
def test_pdb_that_never_allows(given, expected):
    assert_says(limits.pdb_never_allows(*scene(given)), expected)
