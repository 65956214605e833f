"""The reference names every safety check, in order, and says what to do about it."""

import pytest

from manual.reasons.safety_checks import render
from policies.eviction.checks.order import PLAN_CHECKS, SafetyCheck


def section_of(name: str) -> str:
    return render().partition(f"### `{name}`\n")[2].partition("\n#")[0]


def test_every_check_has_a_section_in_the_order_in_which_it_is_asked() -> None:
    sections = [line.removeprefix("### ").strip("`") for line in render().splitlines() if line.startswith("### `")]

    assert sections == [check.name for check in PLAN_CHECKS]


@pytest.mark.parametrize("check", PLAN_CHECKS, ids=lambda check: check.name)
def test_every_check_says_what_it_means_and_what_to_do(check: SafetyCheck) -> None:
    meaning, _, rest = (check.run.__doc__ or "").partition("What to do:")
    advice = " ".join(rest.partition("\n\n")[0].split())

    assert len(meaning) > 40
    assert advice, 'give the docstring a paragraph that begins "What to do:"'
    assert (advice in section_of(check.name)) == (advice not in {"Wait.", "Nothing."})


def test_no_two_checks_share_a_name() -> None:
    assert len({check.name for check in PLAN_CHECKS}) == len(PLAN_CHECKS)


def test_paragraphs_after_the_advice_are_left_out() -> None:
    (check,) = [check for check in PLAN_CHECKS if check.name == "pdb"]

    assert "SyncFailed" in (check.run.__doc__ or "")
    assert "SyncFailed" not in section_of("pdb")


def test_the_checks_that_a_clean_up_skips_are_listed() -> None:
    skipped = render().partition("Removing a pod that has ended skips:")[2]

    assert "`ready-floor`" in skipped
    assert "`veto`" not in skipped
