"""Resource amounts, quantities and selectors."""

import dataclasses
import pickle
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.values.resources import (
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    QuantityError,
    Requirement,
    Resources,
    milli,
    parse_quantity,
    total,
    whole,
)

AMOUNTS = st.dictionaries(st.sampled_from(["cpu", "memory", "pods", "example.com/gpu"]), st.integers(0, 10**12))


def test_a_resource_that_is_not_named_is_none_of_it() -> None:
    assert Resources({"cpu": 5})["memory"] == 0


def test_sum_difference_and_maximum_go_over_all_names() -> None:
    left, right = Resources({"cpu": 500, "pods": 1}), Resources({"cpu": 200, "memory": 7})

    assert (left + right).amounts == {"cpu": 700, "pods": 1, "memory": 7}
    assert (left - right).amounts == {"cpu": 300, "pods": 1, "memory": -7}
    assert left.largest_with(right).amounts == {"cpu": 500, "pods": 1, "memory": 7}


def test_what_is_lacking_is_named_in_order() -> None:
    wanted = Resources({"memory": 9, "cpu": 5, "pods": 1})

    assert wanted.lacking(Resources({"cpu": 4, "pods": 1})) == ("cpu", "memory")


def test_a_request_of_nothing_fits_a_node_over_its_capacity() -> None:
    assert Resources({"cpu": 0}).lacking(Resources({"cpu": -3})) == ()


@given(AMOUNTS, AMOUNTS)
def test_what_was_added_can_be_taken_off(left: dict[str, int], right: dict[str, int]) -> None:
    back = Resources(left) + Resources(right) - Resources(right)

    assert all(back[name] == Resources(left)[name] for name in left.keys() | right.keys())


@given(AMOUNTS, AMOUNTS)
def test_more_room_never_lacks_more(wanted: dict[str, int], room: dict[str, int]) -> None:
    more = total((Resources(room), Resources({"cpu": 1, "memory": 1, "pods": 1})))

    assert set(Resources(wanted).lacking(more)) <= set(Resources(wanted).lacking(Resources(room)))


def test_equal_amounts_are_one_key_in_whatever_order_they_were_named() -> None:
    assert hash(Resources({"cpu": 5, "pods": 1})) == hash(Resources({"pods": 1, "cpu": 5}))


def test_a_hash_that_is_kept_goes_nowhere_with_the_value() -> None:
    value = Resources({"cpu": 5})
    kept = hash(value)

    copied = pickle.loads(pickle.dumps(value))  # noqa: S301  # our own bytes

    assert hash(value) == kept
    assert dataclasses.asdict(value) == {"amounts": {"cpu": 5}}
    assert copied == value
    assert not hasattr(copied, "_hash")


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("250m", Fraction(1, 4)),
        ("1.5Gi", Fraction(3 * 2**29)),
        ("12e6", Fraction(12_000_000)),
        ("1E", Fraction(10**18)),
        ("1E2", Fraction(100)),
        ("100n", Fraction(1, 10**7)),
        ("-2", Fraction(-2)),
        (".5", Fraction(1, 2)),
        ("5.", Fraction(5)),
        (2, Fraction(2)),
    ],
)
def test_value_is_exact(text: str | float, value: Fraction) -> None:
    assert parse_quantity(text) == value


@pytest.mark.parametrize("text", ["", "much", "1Xi", "1 Gi", "0x10", "NaN", "1e", "1mi", "--1"])
def test_other_forms_are_refused_with_what_was_seen(text: str) -> None:
    with pytest.raises(QuantityError) as refused:
        parse_quantity(text)

    assert repr(text) in str(refused.value)
    assert "expected a number" in str(refused.value)


def test_requests_are_rounded_up() -> None:
    assert milli("100u") == 1
    assert whole("1500m") == 2


@given(st.integers(0, 10**15))
def test_a_number_of_milli_units_reads_back(number: int) -> None:
    assert milli(f"{number}m") == number
    assert whole(f"{number}m") == -(-number // 1000)


LABELS = {"tier": "web", "cores": "16", "odd": "many"}


@pytest.mark.parametrize(
    ("requirement", "met"),
    [
        (Requirement("tier", Operator.IN, ("web", "db")), True),
        (Requirement("tier", Operator.IN, ("db",)), False),
        (Requirement("none", Operator.IN, ("db",)), False),
        (Requirement("tier", Operator.NOT_IN, ("web",)), False),
        (Requirement("none", Operator.NOT_IN, ("web",)), True),
        (Requirement("tier", Operator.EXISTS), True),
        (Requirement("none", Operator.EXISTS), False),
        (Requirement("tier", Operator.DOES_NOT_EXIST), False),
        (Requirement("none", Operator.DOES_NOT_EXIST), True),
        (Requirement("cores", Operator.GREATER, ("15",)), True),
        (Requirement("cores", Operator.GREATER, ("16",)), False),
        (Requirement("cores", Operator.LESS, ("17",)), True),
        (Requirement("cores", Operator.LESS, ("16",)), False),
        (Requirement("odd", Operator.GREATER, ("1",)), False),
        (Requirement("none", Operator.LESS, ("1",)), False),
        (Requirement("cores", Operator.LESS), False),
    ],
    ids=lambda value: f"{value.key} {value.operator}" if isinstance(value, Requirement) else str(value),
)
def test_requirement(requirement: Requirement, met: bool) -> None:  # noqa: FBT001  # parametrized
    assert requirement.matches(LABELS) is met


def test_an_empty_selector_matches_everything() -> None:
    assert LabelSelector().matches({})


def test_every_requirement_must_hold() -> None:
    both = LabelSelector((Requirement("tier", Operator.EXISTS), Requirement("none", Operator.EXISTS)))

    assert not both.matches(LABELS)


def test_a_term_without_requirements_matches_no_node() -> None:
    assert not NodeSelectorTerm().matches(LABELS, "n1")


def test_a_term_may_name_the_node() -> None:
    named = NodeSelectorTerm(fields=(Requirement("metadata.name", Operator.IN, ("n1",)),))

    assert named.matches({}, "n1")
    assert not named.matches({}, "n2")


def test_expressions_and_fields_must_both_hold() -> None:
    term = NodeSelectorTerm(
        expressions=(Requirement("tier", Operator.IN, ("web",)),),
        fields=(Requirement("metadata.name", Operator.IN, ("n1",)),),
    )

    assert term.matches(LABELS, "n1")
    assert not term.matches({}, "n1")
