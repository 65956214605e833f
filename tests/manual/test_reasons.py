"""The page Reasons explains every word that the code gives as a reason, and names only settings that exist."""

import ast
import importlib
import re

import pytest

from descheduler.solver.solution import Proof
from manual.descriptions import ROOT, members, source_files
from manual.pages import FOLDER
from manual.reasons.preset_values import with_preset_values
from policies.eviction.checks.two_copies import Copies
from policies.model.loading import field_at
from policies.model.policy import Policy
from policies.placement.filter_reasons import TEXTS, Reason
from policies.plans.purposes.registry import PURPOSES
from policies.values.consolidation import StayReason
from policies.values.drains import PassCause
from policies.values.handover import OpenCause
from policies.values.service_states import ServiceState
from policies.values.status import State
from policies.values.surges import Cause

PAGE = (FOLDER / "reasons.md").read_text()
EXPLAINED = set(re.findall(r"(?m)^(?:### |\* \*\*)`([a-z-]+)`", PAGE))
# The calls that take a reason, with its keyword. None stands for the first argument.
TAKE_A_REASON = {
    "Refusal": None,
    "Answer": None,
    "Predicate": None,
    "StopReason": "word",
    "PlanEnd": "word",
    "UnwrittenResult": "word",
    "PlanningResult": "outcome",
    "ComputedPlan": "why_none",
}


def reason_arguments(text):
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in TAKE_A_REASON:
            keyword = TAKE_A_REASON[node.func.id]
            yield from node.args[:1] if keyword is None else ()
            yield from (given.value for given in node.keywords if given.arg == (keyword or "check"))


def words_in(expression, module):
    """Yield the texts that an expression can have, as far as they are literals or constants."""
    match expression:
        case ast.Constant(value=str(word)):
            yield word
        case ast.IfExp(body=first, orelse=second):
            yield from words_in(first, module)
            yield from words_in(second, module)
        case ast.Name() | ast.Attribute():
            value = module
            for name in ast.unparse(expression).split("."):
                value = getattr(value, name, None)
            if isinstance(value, str):
                yield value


def test_every_reason_that_the_code_gives_is_explained():
    call = re.compile(rf"\b(?:{'|'.join(TAKE_A_REASON)})\(")
    words = set()
    for path in source_files("policies/**/*.py", "descheduler/**/*.py", "extender/**/*.py", "webhook/**/*.py"):
        text = path.read_text()
        if call.search(text):
            module = importlib.import_module(".".join(path.relative_to(ROOT).with_suffix("").parts))
            words |= {word for argument in reason_arguments(text) for word in words_in(argument, module)}

    assert len(words) > 140
    assert words - EXPLAINED - {""} == set(), 'give its constant a docstring with "What to do:", and run make docs'


def test_every_reason_for_which_a_purpose_gives_up_is_explained():
    assert {word for purpose in PURPOSES for word in purpose.overtaken_by} <= EXPLAINED


@pytest.mark.parametrize("enum", [Cause, OpenCause, PassCause, Reason, ServiceState, State, StayReason])
def test_every_member_says_what_to_do(enum):
    assert [member.word for member in members(enum) if not member.advice] == []
    assert set(enum) <= EXPLAINED


def test_every_obstacle_to_a_surge_says_what_to_do():
    assert sum(bool(member.advice) for member in members(Copies)) == len(Copies)


def test_both_results_without_a_plan_are_explained():
    assert {Proof.NOTHING_BETTER, Proof.NOTHING_FOUND} <= EXPLAINED


@pytest.mark.parametrize("reason", Reason)
def test_text_of_a_filtered_node_can_be_searched_for(reason):
    assert f'* **`{reason}`**: "{TEXTS[reason]}"' in PAGE


def test_named_settings_exist():
    sections = "|".join(field.alias for field in Policy.model_fields.values())
    paths = {path.removesuffix(".add") for path in re.findall(rf"`((?:{sections})(?:\.\w+)+)[`:]", PAGE)}

    assert len(paths) > 40
    assert [path for path in paths if field_at(tuple(path.split("."))) is None] == []


def test_a_setting_gets_the_presets_value_once():
    text = "`eviction.minPodAge`, `eviction.minPodAge`, `eviction.limits`, `values.yaml`"

    assert (
        with_preset_values(text) == "`eviction.minPodAge` (5m), `eviction.minPodAge`, `eviction.limits`, `values.yaml`"
    )
