"""A removed key is dropped if it asks for what Bayplan always does. Anything else is an error with its remedy."""

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import field_at, load
from policies.model.presets import preset_names
from policies.model.removed import REMOVED_PRESETS, REMOVED_SETTINGS

HEADS = ["# short\npreset: recommended-v2\n", "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"]
PATCH = "---\nkind: PolicyPatch\n"


def error_of(text):
    with pytest.raises(PolicyErrors) as raised:
        load(text, file="p.yaml")
    (problem,) = raised.value.problems
    return problem


@pytest.mark.parametrize("head", HEADS)
@pytest.mark.parametrize(
    ("line", "path", "beside"),
    [
        ("eviction: {mode: observe}", "eviction.mode", ""),
        ("eviction: {mode: observe}", "eviction.mode", "enforce: []\ndrains: {enforce: []}"),
        ("eviction: {mode: enforce}", "eviction.mode", "enforce: [shop]"),
        ("eviction: {mode: enforce}", "eviction.mode", "enforce: []"),
        ("eviction: {mode: enforce}", "eviction.mode", PATCH + "enforce: [shop]"),
        ("eviction: {mode: null}", "eviction.mode", "enforce: [shop]"),
        ("adaptToSingleRuns: true", "adaptToSingleRuns", ""),
        ("signals: {countUnmeasurableNodes: false}", "signals.countUnmeasurableNodes", ""),
        ("signals: {estimatePressure: true}", "signals.estimatePressure", PATCH + "signals: {source: kubelet}"),
        ("signals: {estimatePressure: false}", "signals.estimatePressure", ""),
        ("steering: {sampleNodes: true}", "steering.sampleNodes", ""),
        ("plan: {alsoFor: [other-schedulers, daemon-sets, resizes, devices]}", "plan.alsoFor", ""),
        ("plan: {alsoFor: []}", "plan.alsoFor", PATCH + "plan: {trigger: off}"),
        ("plan: {alsoFor: []}", "plan.alsoFor", PATCH + "plan: {trigger: false}"),
    ],
)
def test_a_harmless_key_is_dropped_with_a_note(head, line, path, beside):
    written = load(f"{head}{line}\n{beside}", file="p.yaml")

    assert written.policy == load(head + beside, file="p.yaml").policy
    assert [(note.path, note.line, note.chosen) for note in written.warnings if "removed" in note.message] == [
        (path, 3, True)
    ]


@pytest.mark.parametrize("head", HEADS)
@pytest.mark.parametrize(
    ("line", "path", "beside"),
    [
        ("eviction: {mode: observe}", "eviction.mode", "enforce: [shop]"),
        ("eviction: {mode: observe}", "eviction.mode", "drains: {enforce: [shop]}"),
        ("eviction: {mode: observe}", "eviction.mode", PATCH + "enforce: ['*']"),
        ("eviction: {mode: enforce}", "eviction.mode", ""),
        ("eviction: {mode: [observe]}", "eviction.mode", ""),
        ("adaptToSingleRuns: false", "adaptToSingleRuns", ""),
        ("signals: {countUnmeasurableNodes: true}", "signals.countUnmeasurableNodes", ""),
        ("signals: {source: kubelet, estimatePressure: false}", "signals.estimatePressure", ""),
        ("steering: {sampleNodes: false}", "steering.sampleNodes", ""),
        ("plan: {trigger: periodic, alsoFor: [resizes]}", "plan.alsoFor", ""),
    ],
)
def test_any_other_value_is_an_error_with_its_line_and_remedy(head, line, path, beside):
    error = error_of(f"{head}{line}\n{beside}")

    assert str(error).startswith(f"p.yaml:3: {path}: was removed: ")
    assert "delete this line" in error.message


@pytest.mark.parametrize("name", REMOVED_PRESETS)
def test_a_removed_preset_is_an_error_with_both_ways_out(name):
    error = error_of(f"# mine\npreset: {name}")

    assert str(error).startswith(f"p.yaml:2: preset: the preset {name} was removed: write `preset: recommended-v2`")
    assert "`bayplan policy check FILE --effective`" in error.message


def test_no_removed_name_has_come_back():
    """A stored policy would silently get its new meaning."""
    assert not {*REMOVED_PRESETS} & {*preset_names()}
    assert [key.path for key in REMOVED_SETTINGS if field_at(tuple(key.path.split(".")))] == []
