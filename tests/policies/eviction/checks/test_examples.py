"""Every check refuses and accepts what its examples say; the examples are data in tests/cases/checks."""

import pytest

from policies.eviction.checks.order import SAFETY_CHECKS, first_refusal
from policies.values.pods import RELEVANT_ANNOTATIONS
from tests.policies.eviction.checks.examples import FOLDER, Example, names, read_examples
from tests.policies.situations import make_candidate, make_situation

EXAMPLES = read_examples()
BY_NAME = {check.name: check for check in SAFETY_CHECKS}


@pytest.mark.parametrize("example", EXAMPLES, ids=names(EXAMPLES))
def test_check_answers_as_its_example_says(example: Example) -> None:
    candidate, situation = example.set_up()

    refusal = BY_NAME[example.check].run(candidate, situation)

    if example.refused is None:
        assert refusal is None
        return
    assert refusal is not None
    assert refusal.check == example.check
    assert example.refused in refusal.message
    assert refusal.scope == example.data.get("scope", "pod")


@pytest.mark.parametrize("check", SAFETY_CHECKS, ids=[check.name for check in SAFETY_CHECKS])
def test_every_check_has_an_example_of_both_kinds(check: object) -> None:
    kinds = {example.refused is None for example in EXAMPLES if BY_NAME[example.check] == check}

    assert kinds == {True, False}


@pytest.mark.parametrize("example", [each for each in EXAMPLES if each.refused is not None], ids=str)
def test_annotations_that_protect_are_among_those_that_are_read_from_the_cluster(example: Example) -> None:
    candidate, situation = example.set_up()
    cluster = situation.cluster

    for one in (candidate.pod, *cluster.nodes.values(), *cluster.workloads.values()):
        assert one.annotations.keys() <= RELEVANT_ANNOTATIONS


def test_every_file_of_examples_belongs_to_a_check() -> None:
    assert {path.stem for path in FOLDER.glob("*.yaml")} == {check.name for check in SAFETY_CHECKS}


def test_an_ordinary_pod_passes_every_check() -> None:
    assert first_refusal(make_candidate(), make_situation()) is None


@pytest.mark.parametrize("example", EXAMPLES, ids=names(EXAMPLES))
def test_whatever_a_check_refuses_is_refused_in_the_whole_order(example: Example) -> None:
    candidate, situation = example.set_up()

    assert (first_refusal(candidate, situation) is not None) or example.refused is None
