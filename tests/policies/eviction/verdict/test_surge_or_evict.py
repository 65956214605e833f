"""Which of a surge and a plain eviction is tried, in which order, and which is chosen."""

from dataclasses import replace

import pytest

from policies.eviction.verdict.intents import NO_DESTINATION, UNSAFE_LANDING
from policies.eviction.verdict.surge_or_evict import surge_or_evict
from policies.values.evictions import Action, Refusal, Victim
from policies.values.surges import SURGE
from tests.policies.situations import make_policy
from tests.policies.surge.candidates import situation

PLAIN_FIRST, FLOOR = {"surge_first": False}, {"plain": "ready-floor"}
OPTS_OUT = {"pod": {"annotations": {SURGE: "false"}}}
# `plain` and `surge` name the safety check that refuses that method.
CASES = {
    "surge": ({}, "surge", "surge"),
    "clean-up": ({"candidate": {"action": Action.CLEAN_UP}}, "plain", "plain"),
    "restart": ({"candidate": {"action": Action.RESTART}}, "surge", "surge"),
    "restart of an unready pod": ({"candidate": {"action": Action.RESTART}, "pod": {"ready": False}}, "plain", "plain"),
    "switched off": ({"context": {"policy": make_policy()}}, "plain", "plain"),
    "plain first": (PLAIN_FIRST, "plain", "plain"),
    "surge lifts the floor": (PLAIN_FIRST | FLOOR, "plain surge", "surge"),
    "surge lifts no limit": (PLAIN_FIRST | {"plain": "limits"}, "plain", "limits"),
    "surge lands no better": (PLAIN_FIRST | {"plain": UNSAFE_LANDING}, "plain", UNSAFE_LANDING),
    "opts out": (OPTS_OUT, "plain", "plain, explained"),
    "opts out at the floor": (OPTS_OUT | PLAIN_FIRST | FLOOR, "plain", "ready-floor, explained"),
    "no quota": ({"obstacle": "quota"} | PLAIN_FIRST | FLOOR, "plain surge", "ready-floor, explained"),
    "surge is refused": ({"surge": "limits"}, "surge", "limits"),
    "no node for two copies": ({"surge": NO_DESTINATION}, "surge plain", "plain, explained"),
    "neither": ({"surge": NO_DESTINATION} | PLAIN_FIRST | FLOOR, "plain surge", NO_DESTINATION),
    "memory runs out": ({"candidate": {"memory_lasts": 60}}, "plain", "plain, explained"),
    "memory lasts": ({"candidate": {"memory_lasts": 61}}, "surge", "surge"),
    "memory runs out at the floor": ({"candidate": {"memory_lasts": 60}} | FLOOR, "plain surge", "surge"),
}


@pytest.mark.parametrize(("given", "order", "expected"), CASES.values(), ids=list(CASES))
def test_method(given, order, expected):
    candidate, context = situation(obstacle=given.get("obstacle"), **given.get("pod", {}))
    candidate, context = replace(candidate, **given.get("candidate", {})), replace(context, **given.get("context", {}))
    tried = []

    def method(one):
        return "surge" if one.surge else "plain"

    def check(one):
        tried.append(method(one))
        return Refusal(given[method(one)], "") if method(one) in given else Victim(candidate=one, destination=None)

    answer = surge_or_evict(candidate, context, check, surge_first=given.get("surge_first", True))

    outcome = answer.check if isinstance(answer, Refusal) else method(answer.candidate)
    assert (" ".join(tried), outcome + ", explained" * ("cannot start first:" in str(answer))) == (order, expected)
