"""`explain` lists changes that would let a pod move only if there is a reason to move it."""

from types import SimpleNamespace

from bayplan.explain import printing
from policies.explain.evaluation import NOT_PROPOSED

USELESS = [{"changes": ["80s pass"], "lifts": ["min-age"], "leaves": ["limits", NOT_PROPOSED]}]


def test_changes_that_cannot_help_are_left_out():
    lines = [*printing._what_if(USELESS, SimpleNamespace(wide=False))]

    assert lines == ["no change of the safety checks, because it has no reason to move now"]


def test_wide_output_keeps_them():
    lines = [*printing._what_if(USELESS, SimpleNamespace(wide=True))]

    assert lines == ["if 80s pass: clears min-age; it still stays (limits, no reason to move it)"]
