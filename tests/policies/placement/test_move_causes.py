"""The cause that a replacement carries."""

from dataclasses import replace

import pytest

from policies.model.loading import load
from policies.model.rules.catalog import RULE_TYPES
from policies.placement.move_causes import _CAUSES, describe_cause
from policies.values.evictions import EvictionRecord

TEXT = "{apiVersion: bayplan.dev/v1alpha1, kind: Policy, preset: recommended-v2, rules: {mine: {type: nodeTaints}}}"
RECORD = EvictionRecord(name="a", pod_uid="a", pod="a", namespace="shop", node="n1", rule="", reason="bank/db", at=0)


def test_every_type_of_rule_has_words():
    assert RULE_TYPES.keys() <= _CAUSES.keys()


@pytest.mark.parametrize(
    ("rule", "facts", "words"),
    [
        ("mine", {}, "the pod did not tolerate a taint of the node"),
        ("removed", {}, "the policy asked for it"),
        ("plan", {}, "a waiting pod needed room"),
        ("objectives", {"sufferers": {"uid": 1}}, "a neighbour missed its objective there"),
    ],
)
def test_the_cause_names_no_other_namespace(rule, facts, words):
    record = replace(RECORD, rule=rule).noting(**facts)

    assert describe_cause(record, load(TEXT, file="p").policy) == f"moved off n1: {words} (rule {rule})"
