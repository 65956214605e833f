"""The `rules` section: names, types, errors, the hash and time windows."""

from datetime import datetime

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import dump, load
from policies.model.rules.catalog import RULE_TYPES
from policies.model.rules.windows import TimeWindow
from policies.rules.registry import BUILDERS, RULES, rules_for


def loaded(rules, more=""):
    return load(f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nrules: {{{rules}}}\n{more}", file="p")


def test_every_type_of_rule_can_be_built():
    assert {name for name, kind in RULE_TYPES.items() if kind not in BUILDERS} == {rule.name for rule in RULES}


@pytest.mark.parametrize(
    ("rules", "more", "names"),
    [
        ("", "", ["soft-slo", "buoyancy"]),
        ("buoyancy: {enabled: false}, failedPods: {enabled: false}", "", ["soft-slo"]),
        ("b: {type: failedPods}, a: {type: failedPods}", "", ["soft-slo", "buoyancy", "a", "b"]),
        ("failedPods: {}", "signals: {source: none}", ["failedPods"]),
    ],
)
def test_a_policy_s_rules(rules, more, names):
    assert [rule.name for rule in rules_for(loaded(rules, more).policy)] == names


def test_the_hash_ignores_order_and_defaults_and_survives_a_dump():
    one = loaded("failedPods: {}, old: {type: podLifetime, olderThan: 1d}")
    same = loaded("old: {olderThan: 24h, type: podLifetime}, failedPods: {olderThan: 1h, enabled: true}")

    assert one.hash == same.hash == load(dump(one.policy), file="p").hash != loaded("failedPods: {}").hash


@pytest.mark.parametrize(
    ("rules", "message"),
    [
        ("failedPod: {}", "rules.failedPod: unknown rule type 'failedPod'; did you mean failedPods?"),
        ("dev: {type: tooManyRestarts, treshold: 3}", "rules.dev.treshold: unknown key; did you mean threshold?"),
        ("failedPods: {type: tooManyRestarts}", "expected type failedPods for the rule of that name"),
        ("relief: {type: failedPods}", "the name relief is reserved for plans"),
        ("memory: {withoutDestination: true}", "expected false, because memory moves a pod only to a better node"),
        ("a/b: {type: failedPods}", "invalid rule name 'a/b'"),
        ("podLifetime: {}", "expected at least one of olderThan, states, conditions and exitCodes"),
        ("failedPods: {windows: [{start: 9}]}", "windows[0].start: invalid time 9: expected 00:00 to 23:59"),
        ("failedPods: {windows: [{timeZone: ../Mars}]}", "unknown time zone '../Mars'"),
        ("failedPods: {scope: {priorityBelow: 1.5}}", "expected a whole number or the name of a PriorityClass"),
    ],
)
def test_a_mistake_in_a_rule_gives_one_error(rules, message):
    with pytest.raises(PolicyErrors) as errors:
        loaded(rules)

    assert [message in str(problem) for problem in errors.value.problems] == [True]


@pytest.mark.parametrize(
    ("start", "end", "now", "hours"),
    [
        ("09:00", "17:00", "2027-03-27T08:00Z", 23),  # the night has only 23 hours
        ("02:00", "03:00", "2027-03-28T00:00Z", 168),  # that hour does not exist on this Sunday
        ("22:00", "06:00", "2027-03-29T03:59Z", 0),
    ],
)
def test_a_window_follows_the_change_to_summer_time(start, end, now, hours):
    window = TimeWindow(days=("Sun",), start=start, end=end, time_zone="Europe/Berlin")

    assert window.opens_in(datetime.fromisoformat(now).timestamp()) == hours * 3600
