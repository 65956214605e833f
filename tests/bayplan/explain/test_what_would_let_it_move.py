"""`explain` lists the changes that satisfy the safety checks, and not the load that would give a reason to move."""

from pathlib import Path
from types import SimpleNamespace

from click.testing import CliRunner

from bayplan.cli import main
from bayplan.explain.text import moves
from policies.explain.evaluation import NOT_PROPOSED

SNAPSHOT = Path(__file__).parents[2] / "stored/inputs/snapshot-4ea31606.json"
CHANGES = [
    {"changes": ["80 s pass"], "lifts": ["min-age"], "leaves": ["limits", NOT_PROPOSED]},
    {"changes": ["cpu on n1 stays 26% higher"], "lifts": [NOT_PROPOSED], "leaves": ["limits", "min-age"]},
    {"changes": ["80 s pass", "a limit is raised"], "lifts": ["limits", "min-age"], "leaves": [NOT_PROPOSED]},
]


def test_only_the_changes_that_are_enough_are_shown():
    lines = [*moves._what_if(CHANGES, SimpleNamespace(wide=False))]

    assert lines == ["if 80 s pass", "  and a limit is raised: it may move"]


def test_wide_output_has_the_others_too():
    lines = [*moves._what_if(CHANGES, SimpleNamespace(wide=True))]

    assert lines[0] == "if 80 s pass: clears min-age; it still stays (limits)"
    assert lines[1].startswith("if cpu on n1 stays 26% higher")


def explain_saved(policy):
    arguments = ["explain", "pod", "shop/search-e78c7331-0001d", f"--snapshot={SNAPSHOT}", f"--policy={policy}"]
    return " ".join(CliRunner().invoke(main, arguments).stdout.split())


def test_a_pod_without_a_useful_move_is_not_told_to_pause_or_opt_out(tmp_path):
    policy = tmp_path / "policy.yaml"
    policy.write_text('preset: recommended-v2\nenforce: ["*"]\nscope: {schedulerNames: [default-scheduler]}\n')

    text = explain_saved(policy)

    assert "(no-useful-move)" in text
    assert "What would let it move none of the changes that were tested" in text


def test_the_name_of_the_preset_judges_the_pod_as_an_observed_one():
    text = explain_saved("recommended-v2")

    assert "Bayplan only observes moves in shop" in text
    assert "(no-useful-move)" in text
