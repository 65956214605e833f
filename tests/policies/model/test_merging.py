"""Short policies and patches: what is merged, and which line an error names."""

import pytest

from policies.model.differences import changed_settings
from policies.model.document import PolicyErrors
from policies.model.loading import dump, load, load_preset
from policies.model.presets import preset_names, preset_text

SHORT = "preset: cautious\n"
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

    assert changed_settings(load_preset("cautious").policy, policy).keys() == {
        "scope.namespaces.exclude",
        "signals.resources.io.full",
    }
    assert policy.scope.namespaces.exclude == ("ops",)


def test_null_drops_an_entry_or_restores_a_default():
    policy = loaded("preset: recommended\nscope: {enrolment: null}\nsignals: {resources: {io: null}}").policy

    assert (policy.scope.enrolment, list(policy.signals.resources)) == (False, ["cpu", "memory"])


def test_another_source_brings_its_own_resources():
    policy = loaded("preset: paper\n" + PATCH + "signals: {source: metrics-server}").policy

    assert (policy.signals.resources, policy.slos) == (load_preset("metrics-server").policy.signals.resources, ())


def test_dropping_an_entry_that_is_not_there_warns():
    (warning,) = loaded(SHORT + "signals: {resources: {oi: null}}").warnings

    assert str(warning) == "p.yaml:2: signals.resources.oi: nothing to drop; the entries are: cpu, memory, io"


def test_a_dump_is_whole_and_names_no_preset():
    short = loaded(SHORT + "eviction: {mode: enforce}")

    again = loaded(dump(short.policy))

    assert (again.hash, again.preset, short.preset) == (short.hash, None, "cautious")


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("# mine\npreset: cautios", "p.yaml:2: preset: expected one of cadvisor-resctrl-perf, cautious,"),
        ("preset: [cautious]", "p.yaml:1: preset: expected one of"),
        (SHORT + "\neviction:\n  mode: on", "p.yaml:4: eviction.mode: expected 'observe' or 'enforce', got 'on'"),
        (SHORT + "eviction:\n  mod: null", "p.yaml:3: eviction.mod: unknown key; did you mean mode?"),
        (SHORT + "eviction:\n  # mode: enforce", "p.yaml:2: eviction: expected a value, got nothing"),
        (SHORT + "buoyancy:\n  maxHold: 1m\n  descheduleBelow: 0.09", "p.yaml:4: buoyancy.filterBelow: "),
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
    assert any("did you mean preset?" in error for error in errors("presets: cautious"))


def test_a_patch_changes_a_whole_policy_and_keeps_its_strings():
    whole = preset_text("cautious").replace("podSelector: {}", "podSelector: {matchLabels: {bayplan: on}}")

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


SCRATCH = "preset: recommended\neviction: {discardEmptyDirs: {matching: %s}}\n"


def test_add_keeps_the_list_of_the_preset():
    result = loaded(SCRATCH % "{add: [{paths: [/work]}]}")

    *kept, added = result.policy.eviction.discard_empty_dirs.matching
    assert tuple(kept) == load_preset("recommended").policy.eviction.discard_empty_dirs.matching
    assert (added.paths, result.warnings) == (("/work",), ())


@pytest.mark.parametrize("head", ["preset: standalone\n", "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"])
def test_add_extends_a_default_and_then_what_came_before(head):
    limit = "{scope: cluster, max: 50, window: 1d}"
    text = f"{head}eviction: {{protectedNamespaces: {{add: [a]}}, limits: {{add: [{limit}]}}}}\n"

    eviction = loaded(text + PATCH + "eviction: {protectedNamespaces: {add: [a, b]}}").policy.eviction

    assert eviction.protected_namespaces == ("kube-system", "bayplan-system", "monitoring", "a", "b")
    assert [one.max for one in eviction.limits] == [1, 5, 1, 10, 50]


def test_add_reaches_the_lists_of_rules():
    own = "preset: standalone\nrules: {mine: {states: {add: [Pending]}, type: podLifetime}}\n"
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
        (SCRATCH % "[{paths: [/work]}]", "4 of its entries"),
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
    text = "preset: standalone\neviction: {limits: [{scope: cluster, max: 9, window: 1m}]}"

    assert "drops the limit per workload, namespace, node" in str(load(text, file="policy.yaml").warnings)


@pytest.mark.parametrize(
    "changes",
    [
        "signals: {source: kubelet}",
        "signals: {source: none}",
        "rules: {memory: null}",
        "scope: {namespaces: {exclude: {add: [pay]}}}",
        "eviction: {limits: [{scope: cluster, max: 3, window: 10m}]}",
    ],
)
def test_changes_to_a_derived_preset_reach_the_settings_of_its_base(changes: str) -> None:
    added = {"objectives": True, "signals": {"calm_step"}, "steering": {"sample_nodes"}}
    added |= {"drains": True, "plan": True, "rules": {"objectives", "evenOut"}}
    added |= {"eviction": {"like_rolling_update"}, "adapt_to_single_runs": True}

    base, derived = (loaded(f"preset: {name}\n{changes}") for name in ("recommended", "recommended-v2"))

    assert derived.policy.model_dump(exclude=added) == base.policy.model_dump(exclude=added)
    assert {one for one in base.warnings if one.only_with != "single-run"} <= set(derived.warnings)
    assert (derived.preset, "objectives" in derived.policy.rules) == ("recommended-v2", True)
