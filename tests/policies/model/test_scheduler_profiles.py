"""The values that each operator of an added node affinity accepts."""

import pytest

from policies.model.scheduler_profiles import NodeRequirement


@pytest.mark.parametrize(
    ("operator", "values", "messages"),
    [
        ("In", ("a",), []),
        ("NotIn", (), ["expected one value or more for operator NotIn, got []"]),
        ("Gt", ("-3",), []),
        ("Gt", ("1", "2"), ["expected one integer for operator Gt, got ['1', '2']"]),
        ("Lt", ("1.5",), ["expected one integer for operator Lt, got ['1.5']"]),
        ("Exists", (), []),
        ("DoesNotExist", ("a",), ["expected no values for operator DoesNotExist, got ['a']"]),
    ],
)
def test_values_must_suit_the_operator(operator, values, messages):
    requirement = NodeRequirement.model_construct(key="pool", operator=operator, values=values)

    assert [remark.message for remark in requirement.conflicts()] == messages
