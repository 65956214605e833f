"""Short policies and patches: what is merged, and which line an error names."""

import pytest

from policies.model.differences import changed_settings
from policies.model.document import PolicyErrors
from policies.model.loading import dump, load, load_preset
from policies.model.presets import preset_names, preset_text

SHORT = "preset: recommended-v2\n"
PATCH = "---\nkind: PolicyPatch\n"


def loaded(text):
    return load(text, file="p.yaml")


def errors(text):
    with pytest.raises(PolicyErrors) as raised:
        loaded(text)
    return [str(one) for one in raised.value.problems]


@pytest.mark.parametrize("name", preset_names())
def test_a_preset_by_name_is_the_same_policy_as_its_copy(name):
    assert loaded(f"preset: {name}").hash == loaded(preset_text(name)).hash


def test_mappings_merge_and_lists_replace():
    policy = loaded(SHORT + "scope: {namespaces: {exclude: [ops]}}\nsignals: {resources: {io: {full: 0.5}}}").policy

    assert changed_settings(load_preset("recommended-v2").policy, policy).keys() == {
        "scope.namespaces.exclude",
        "signals.resources.io.full",
    }
    assert policy.scope.namespaces.exclude == ("ops",)


def test_null_drops_an_entry_or_restores_a_default():
    policy = loaded("preset: recommended-v2\nscope: {enrolment: null}\nsignals: {resources: {io: null}}").policy

    assert (policy.scope.enrolment, list(policy.signals.resources)) == (False, ["cpu", "memory"])


def test_another_source_brings_its_own_resources():
    policy = loaded("preset: paper\n" + PATCH + "signals: {source: metrics-server}").policy

    figures = {name: resource.node for name, resource in policy.signals.resources.items()}
    assert (figures, policy.slos) == ({"cpu": "usage", "memory": "workingSet"}, ())


def test_dropping_an_entry_that_is_not_there_warns():
    (warning,) = loaded(SHORT + "signals: {resources: {oi: null}}").warnings

    assert str(warning) == "p.yaml:2: signals.resources.oi: nothing to drop; the entries are: cpu, memory, io"


def test_a_dump_is_whole_and_names_no_preset():
    short = loaded(SHORT + "enforce: [shop]")

    again = loaded(dump(short.policy))

    assert (again.hash, again.preset, short.preset) == (short.hash, None, "recommended-v2")


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("# mine\npreset: papre", "p.yaml:2: preset: expected one of paper, recommended-v2, got"),
        ("preset: [paper]", "p.yaml:1: preset: expected one of"),
        (SHORT + "\nplan:\n  mode: on", "p.yaml:4: plan.mode: expected 'observe' or 'enforce', got 'on'"),
        (SHORT + "plan:\n  mod: null", "p.yaml:3: plan.mod: unknown key; did you mean mode?"),
        (SHORT + "eviction:\n  # paused: true", "p.yaml:2: eviction: expected a value, got nothing"),
        (SHORT + "buoyancy:\n  maxHold: 1m\n  descheduleBelow: 0.09", "p.yaml:4: buoyancy.clearAbove: "),
        (SHORT + "signals:\n  resources:\n    gpu: {full: 2, age: a}", "p.yaml:4: signals.resources.gpu"),
        (SHORT + "buoyancy: {filterBelow: '0.2'}", "p.yaml:2: buoyancy.filterBelow: expected a number"),
        (SHORT + PATCH + "plan: {price: many}", "p.yaml:4: plan.price: "),
        (SHORT + PATCH + "preset: paper", "p.yaml:4: preset: a patch cannot change the preset"),
        (SHORT + PATCH + "scope: {podSelector: {matchLabels: {a: false}}}", "p.yaml:4: scope.podSelector.matchLabels"),
        (SHORT + PATCH + "buoyancy: {filterBelow: '1.5'}", "p.yaml:4: buoyancy.filterBelow: expected at most 1"),
        (SHORT + "---\n- a", "p.yaml:3: expected one Policy (a mapping), got a list"),
    ],
)
def test_an_error_names_the_line_that_the_user_wrote(text, error):
    assert errors(text)[0].startswith(error)


def test_a_mistyped_preset_key_is_recognised():
    assert any("did you mean preset?" in error for error in errors("presets: paper"))


def test_a_patch_changes_a_whole_policy_and_keeps_its_strings():
    whole = preset_text("recommended-v2").replace("podSelector: {}", "podSelector: {matchLabels: {bayplan: on}}")

    policy = loaded(whole + PATCH + "eviction: {paused: true}").policy

    assert (policy.eviction.paused, policy.scope.pod_selector.match_labels) == (True, {"bayplan": "on"})


def test_a_patch_may_hold_what_helm_makes_of_fractions_and_of_off():
    patch = """
buoyancy: {filterBelow: "0.2", includeSlack: false}
eviction: {onlyIfNodeBelow: false, paused: false}
scope: {podSelector: {matchLabels: {version: "0.2"}}}
slos: [{name: web, selector: {}, indicator: q, atMost: "0.25"}]
"""

    policy = loaded(SHORT + PATCH + patch).policy

    assert (policy.buoyancy.filter_below, policy.slos[0].at_most) == (0.2, 0.25)
    assert (policy.buoyancy.include_slack, policy.eviction.only_if_node_below) == ("off", "off")
    assert (policy.eviction.paused, policy.scope.pod_selector.match_labels) == (False, {"version": "0.2"})


SCRATCH = "preset: recommended-v2\neviction: {discardEmptyDirs: {matching: %s}}\n"


def test_add_keeps_the_list_of_the_preset():
    result = loaded(SCRATCH % "{add: [{paths: [/work]}]}")

    *kept, added = result.policy.eviction.discard_empty_dirs.matching
    assert tuple(kept) == load_preset("recommended-v2").policy.eviction.discard_empty_dirs.matching
    assert (added.paths, result.warnings) == (("/work",), ())


@pytest.mark.parametrize("head", [SHORT, "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"])
def test_add_extends_a_default_and_then_what_came_before(head):
    limit = "{scope: cluster, max: 50, window: 1d}"
    text = f"{head}eviction: {{protectedNamespaces: {{add: [a]}}, limits: {{add: [{limit}]}}}}\n"

    eviction = loaded(text + PATCH + "eviction: {protectedNamespaces: {add: [a, b]}}").policy.eviction

    assert eviction.protected_namespaces == ("kube-system", "bayplan-system", "monitoring", "a", "b")
    assert [one.max for one in eviction.limits] == [1, 5, 1, 10, 50]


def test_add_reaches_the_lists_of_rules():
    own = SHORT + "rules: {mine: {states: {add: [Pending]}, type: podLifetime}}\n"
    patch = "rules: {mine: {states: {add: [Failed]}}, tooManyRestarts: {states: {add: [Running]}}}"

    rules = loaded(own + PATCH + patch).policy.rules

    assert (rules["mine"].states, rules["tooManyRestarts"].states) == (
        ("Pending", "Failed"),
        ("CrashLoopBackOff", "Running"),
    )


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (
            SHORT + "scope:\n  namespaces:\n    exclude:\n      add:\n      - monitoring\n      - Not_a_name",
            "p.yaml:7: scope.namespaces.exclude[3]: ",
        ),
        (SHORT + "eviction: {limits: {add: 3}}", "p.yaml:2: eviction.limits: expected a list after `add`, as in"),
        (SHORT + "eviction: {limits: {add: [], replace: []}}", "p.yaml:2: eviction.limits: expected a list"),
        (SHORT + "eviction: {coolDown: {add: [1]}}", "p.yaml:2: eviction.coolDown.add: unknown key"),
    ],
)
def test_a_wrong_addition_is_refused_at_its_line(text, error):
    assert errors(text)[0].startswith(error)


def test_a_misspelt_addition_is_told_the_right_words():
    (error,) = errors(SHORT + "scope: {namespaces: {exclude: {ad: [shop]}}}")

    assert error.endswith("exclude: expected a list, {add: [...]} or {replace: [...]}, got a mapping with 'ad'")


def test_adding_is_not_suggested_inside_an_entry():
    (error,) = errors(SCRATCH % "{add: [{paths: {add: [/work]}}]}")

    assert error.endswith("paths: expected a list, got a mapping with 1 key")


@pytest.mark.parametrize(
    ("text", "lost"),
    [
        (SCRATCH % "[{paths: [/work]}]", "5 of its entries"),
        (SCRATCH % "{replace: [{paths: [/work]}]}", None),
        (SCRATCH % "[]", None),
        (SHORT + "scope: {namespaces: {exclude: [ops]}}", "kube-system, monitoring"),
        (SHORT + "scope: {namespaces: {exclude: [kube-system, ops, monitoring]}}", None),
        (SHORT + "eviction: {protectedNamespaces: [vault]}", "kube-system, monitoring"),
        (SHORT + "eviction: {protectedNamespaces: {add: [vault]}}", None),
        (SHORT + "scope: {schedulerNames: [default-scheduler]}", None),
        (
            SHORT + "eviction: {limits: [{scope: cluster, max: 1, window: 1h}]}",
            "the limit per workload, namespace, node",
        ),
    ],
)
def test_a_list_that_drops_entries_of_the_preset_warns_unless_that_is_meant(text, lost):
    found = [(one.line, one.message.partition(":")[0]) for one in loaded(text).warnings]

    assert found == ([(2, f"replaces the preset's list, and so drops {lost}")] if lost else [])


def test_adding_is_not_advised_for_a_limit_that_the_preset_has():
    warnings = loaded(SHORT + "eviction: {limits: [{scope: cluster, max: 100, window: 10m}]}").warnings

    (warning,) = (one for one in warnings if one.path == "eviction.limits")
    assert warning.message.endswith(
        "node: list the limits that you want to keep as well, or write {replace: [...]} if this is meant"
    )


def test_replacing_a_list_that_the_preset_takes_from_the_defaults_is_a_warning():
    text = "preset: paper\neviction: {protectedNamespaces: [vault]}"

    assert "drops kube-system, monitoring" in str(load(text, file="policy.yaml").warnings)


@pytest.mark.parametrize(
    ("blank", "advice", "value"),
    [
        ("enforce:", "write a list; [] is the empty one", "[]"),
        ("drains:\n  enforce:", "write a list; [] is the empty one", "[]"),
        ("rules:\n  memory:", "write off to switch it off", "off"),
        ("signals:\n  prometheus:\n    selector:", "write off to switch it off", "off"),
        ("eviction:\n  minPodAge:", "give it a value", "1m"),
    ],
)
def test_a_blank_key_is_advised_a_value_that_it_accepts(blank, advice, value):
    (error,) = errors(SHORT + blank)

    assert error.endswith(f"expected a value, got nothing: remove this line, or {advice}")
    assert loaded(f"{SHORT}{blank} {value}").preset == "recommended-v2"
