"""When a plain eviction beats a surge, and what protects a pod from both."""

from dataclasses import replace

import pytest

from policies.eviction.checks.order import CHECK_NAMED, RefusalDuration
from policies.eviction.verdict.surge_or_evict import (
    explain_no_surge,
    find_protections,
    release_for_plan,
    surge_or_evict,
)
from policies.values.evictions import Refusal, Victim
from tests.builders import HOUR, NOW, make_pod
from tests.policies.drains.cases import SIBLING, WEB, make_pdb
from tests.policies.eviction.scenes import HPA, SURGES, UNREAD, WEBHOOK, cases, scene

SPARE = {"others": [SIBLING, make_pod("web-2")]}
QUOTA = {"context": {"surge_obstacle": lambda _: "quota"}}
LIMITS = Refusal("limits", "")


def method(answer):
    return answer.check if isinstance(answer, Refusal) else "surge" if answer.candidate.surge else "plain"


def started_in(seconds, **pod):
    return {"memory_lasts": 61, "pod": {"bound_at": NOW - HOUR - seconds} | pod}


@pytest.mark.parametrize(
    ("given", "first", "plain_refused_by", "expected"),
    [
        ({"context": HPA}, True, None, "plain"),
        ({"context": HPA}, True, "pdb", "surge"),
        (WEBHOOK, False, "unsafe-landing", "surge"),
        (WEBHOOK, False, "limits", "limits"),
        (started_in(600), True, None, "plain"),
        (started_in(601), True, None, "surge"),
        (started_in(600, ready=False), True, None, "surge"),
        (started_in(600, ready_since=None), True, None, "surge"),
        (started_in(600, bound_at=None), True, None, "surge"),
    ],
)
def test_method(given, first, plain_refused_by, expected):
    def check(one):
        return (
            Refusal(plain_refused_by, "")
            if plain_refused_by and not one.surge
            else Victim(candidate=one, destination=None)
        )

    candidate, context = scene(SURGES | given | {"others": [replace(SIBLING, bound_at=None)]})

    assert method(surge_or_evict(candidate, context, check, surge_first=first)) == expected


def test_obstacle_is_named_only_if_a_surge_would_have_helped():
    assert surge_or_evict(*scene(SURGES | UNREAD), lambda _: LIMITS, surge_first=True).no_surge is None
    assert explain_no_surge(LIMITS, "quota") == LIMITS


@pytest.mark.parametrize(
    ("given", "options", "expected"),
    [
        (SPARE, {}, "plain"),
        (SPARE, {"resting": {(WEB.ref, "n1"): NOW + 1}}, "failed-plan"),
        (QUOTA, {}, "surge"),
        (QUOTA, {"asking": True}, "ready-floor"),
    ],
)
def test_plan_surges_only_if_it_must(given, options, expected):
    assert method(release_for_plan(*scene(SURGES | given), **options)) == expected


@cases(
    {
        "surge lifts the floor": ({}, [None]),
        "but no unknown PDB": ({"pdbs": [make_pdb(None)]}, [None, RefusalDuration.BRIEF]),
        "busy": ({"workload": {"rollout": "scaling"}}, [RefusalDuration.BRIEF]),
        "unsuited": (QUOTA, [RefusalDuration.LASTING]),
    }
)
def test_protection_lasts_as_long_as_the_obstacle_to_a_surge(given, expected):
    found = find_protections(
        *scene(SURGES | given), [CHECK_NAMED["ready-floor"], CHECK_NAMED["pdb"]], surge_first=False
    )

    assert [one.hold for one in found] == expected
