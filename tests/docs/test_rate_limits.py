"""The examples of rate limits in configure.md bind the moves that the page says they bind."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from policies.eviction.checks.limits import allowances
from policies.eviction.checks.order import under_plan
from policies.model.loading import load
from policies.model.policy import Policy
from policies.values.plans import RELIEF, RULE
from tests.policies.situations import make_candidate, make_situation
from tests.samples import sections_in

PAGE = (Path(__file__).parents[2] / "docs/setup/configure.md").read_text()
FEWER, MORE = re.findall(r"(?s)```yaml\n(.*?)```", sections_in(PAGE)["Limit how many pods are evicted at once"])
DEFAULT = "policy: {}"
MOVE_FOR_LOAD, FIX = "expectedOverload", "nodeTaints"
TEN_MINUTES, HOUR, DAY = 600, 3600, 86400

type Limits = set[tuple[str, int, float]]


def policy_of(values: str) -> Policy:
    written = {"preset": "recommended-v2", "enforce": ["shop"]} | yaml.safe_load(values)["policy"]
    return load(yaml.safe_dump(written), file="policy.yaml").policy


def limits_on(rule: str, values: str) -> Limits:
    """Return the scope, maximum and window of each limit on a rule's or a plan's surge."""
    context = make_situation(policy=policy_of(values))
    if rule in {RULE, RELIEF}:
        context = replace(under_plan(context), purpose=rule)
    found = allowances(make_candidate(rule=rule, surge=True), context)
    # A plan leaves the last place of other moves' limits free, and is not bound by them otherwise.
    binding = (allowed.limit for allowed in found if (allowed.section, allowed.kept) != ("eviction", 1) or rule != RULE)
    return {(limit.scope, limit.max, limit.window) for limit in binding}


@pytest.mark.parametrize("rule", [MOVE_FOR_LOAD, "evenOut", FIX, RULE, RELIEF])
def test_a_stricter_limit_binds_every_row_but_consolidation(rule: str) -> None:
    assert limits_on(rule, FEWER) == limits_on(rule, DEFAULT) | {("cluster", 5, HOUR), ("workload", 1, HOUR)}


def test_consolidation_gets_its_own_stricter_limit() -> None:
    before, after = (policy_of(values).plan.consolidation.limits for values in (DEFAULT, FEWER))

    assert [(limit.scope, limit.max, limit.window) for limit in after if limit not in before] == [("cluster", 5, HOUR)]
    assert set(before) < set(after)


def test_a_rules_own_limit_slows_down_only_that_rule() -> None:
    assert limits_on("tooManyRestarts", FEWER) - limits_on(MOVE_FOR_LOAD, FEWER) == {("cluster", 1, DAY)}


@pytest.mark.parametrize(
    ("rule", "before", "after"),
    [
        (MOVE_FOR_LOAD, {"namespace": 5, "cluster": 10}, {"namespace": 15, "cluster": 30}),
        (RULE, {"cluster": 40}, {"cluster": 80}),
    ],
)
def test_the_replaced_lists_raise_only_the_named_limits(
    rule: str, before: dict[str, int], after: dict[str, int]
) -> None:
    usual, raised = limits_on(rule, DEFAULT), limits_on(rule, MORE)

    assert usual - raised == {(scope, most, TEN_MINUTES) for scope, most in before.items()}
    assert raised - usual == {(scope, most, TEN_MINUTES) for scope, most in after.items()}


def test_a_replaced_list_binds_fixes_too() -> None:
    assert limits_on(FIX, DEFAULT) == {("cluster", 50, TEN_MINUTES)}
    assert limits_on(FIX, MORE) == limits_on(MOVE_FOR_LOAD, MORE)
