"""Which of a workload's new pods each hold takes for its replacement."""

from dataclasses import replace
from itertools import permutations

import pytest

from policies.drains.replacements import with_earlier_pods, with_replacement
from policies.values.drains import HoldPhase
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import MARKS, make_context, make_hold, replacement, table


@pytest.mark.parametrize("names", [*permutations("abc")])
@pytest.mark.parametrize("turns", [(0, 1, 2), (1, 2, 0)])
def test_holds_of_one_second_each_find_their_own_replacement_whatever_its_name(names, turns):
    old = [make_pod(f"web-{at}", **MARKS) for at in range(3)]
    new = [replacement(name=name, created_at=NOW - 1) for name in names]
    context = make_context({"pod": None, "others": old + new, "workload": {"wanted": 3}})
    uids, surging = tuple(pod.uid for pod in new), {"phase": HoldPhase.SURGING, "replicas": 3}
    holds = [
        make_hold(pod_uid=pod.uid, started_at=NOW - 1 + at / 10, earlier=uids[:at], **surging)
        for at, pod in enumerate(old)
    ]

    for at in turns:
        holds[at] = with_replacement(holds[at], holds[:at] + holds[at + 1 :], context)

    assert tuple(one.replacement for one in holds) == names


A, B, C = (replacement(name=name, created_at=NOW - age) for name, age in (("a", 35), ("b", 34), ("c", 33)))
SURGING = {"phase": HoldPhase.SURGING, "started_at": NOW - 34.5, "replicas": 1}
HAS_A, HAS_C = ({"replacement": one.name, "replacement_uid": one.uid} for one in (A, C))
# Changes to the context and to the hold, and the hold of `web-1`, which is gone unless the row has it.
CHOICES = {
    "the youngest": ({}, {}, None, "c"),
    "a replica was added": ({"workload": {"wanted": 2}}, {}, None, "b"),
    "many were added": ({"workload": {"wanted": 9}}, {}, None, "a"),
    "one was removed": ({}, {"replicas": 2}, None, "c"),
    "unread workload": ({"cluster": {"workloads": {}}}, {}, None, "c"),
    "all are older": ({}, {"started_at": NOW - 32}, None, None),
    "noted as earlier": ({}, {"earlier": (C.uid,)}, None, "b"),
    "detached itself": ({"others": [A, replace(C, **MARKS)]}, {}, None, "a"),
    "named already": ({}, HAS_A, None, "a"),
    "which is terminating": ({"others": [A, replace(C, terminating=True)]}, HAS_C, None, "a"),
    "which another hold has too": ({}, HAS_C, HAS_C, "b"),
    "whose pod is terminating": ({"others": [B, C, make_pod("web-1", terminating=True)]}, {}, HAS_C, "b"),
    "whose pod is attached again": ({"others": [B, C, make_pod("web-1")]}, {}, HAS_C, "c"),
    "a hold of the same moment has none": ({}, {}, {}, "b"),
    "an earlier one has none": ({}, {}, {"started_at": NOW - 35}, "c"),
    "one that needs none": ({}, {}, {"phase": HoldPhase.PASSING}, "c"),
}


@table(("given", "own", "other", "expected"), CHOICES)
def test_choice(given, own, other, expected):
    others = [] if other is None else [make_hold(pod_uid="uid-web-1", **SURGING | other)]
    context = make_context({"pod": MARKS, "others": [A, B, C]} | given)

    assert with_replacement(make_hold(**SURGING | own), others, context).replacement == expected


def test_pods_of_the_detachments_second_are_noted_as_earlier():
    context = make_context({"others": [A, B, C]})

    assert with_earlier_pods(make_hold(started_at=NOW - 33.5), context).earlier == (B.uid, C.uid)
