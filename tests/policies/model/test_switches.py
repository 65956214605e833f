"""Whatever a preset sets can be switched off without `null`."""

import json
from functools import reduce

import pytest

from policies.model import switches
from policies.model.document import PolicyErrors
from policies.model.loading import field_at, load, load_preset, policy_to_dict
from policies.model.presets import preset_names
from policies.rules.registry import rules_for

HEAD = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"


def policy_of(settings):
    return load(json.dumps(settings), file="p.yaml").policy


def nested(at, value):
    return reduce(lambda inner, key: {key: inner}, reversed(at), value)


def without_default(settings, whole, above=()):
    """Yield the entries of mappings and the optional fields. Others can be set to false or to their default."""
    for key, value in settings.items():
        field = field_at(at := (*above, key), data=whole)
        if (field is None or field.default is None) and not isinstance(value, bool):
            yield at
        if isinstance(value, dict):
            yield from without_default(value, whole, at)


@pytest.mark.parametrize("preset", preset_names())
def test_off_stands_for_null_at_every_entry_of_a_preset(preset):
    whole, defaults = policy_to_dict(load_preset(preset).policy), policy_to_dict(load(HEAD, file="p.yaml").policy)
    places = {*without_default(whole, whole)} - {*without_default(defaults, defaults)}

    assert places
    for at in places:
        switches.expand(patch := nested(at, "off"), is_patch=True)
        assert patch == nested(at, {"enabled": False} if at[:-1] == ("rules",) else None)


@pytest.mark.parametrize("off", ["off", False])
def test_resources_and_queries_are_dropped(off):
    def with_word(word):
        return policy_of(
            {"preset": "recommended-v2", "signals": {"resources": {"io": word, "cpu": {"pressure": word}}}}
        )

    assert with_word(off) == with_word(None)


@pytest.mark.parametrize("preset", preset_names())
def test_every_rule_stops_even_a_built_in_one(preset):
    names = [*load_preset(preset).policy.rules, "buoyancy", "soft-slo"]

    assert not rules_for(policy_of({"preset": preset, "rules": dict.fromkeys(names, "off")}))


def test_a_whole_policy_and_a_patch_may_say_off():
    text = "objectives: {latency: {a/b: sensitive, a/c: sensitive, a/d: off}, histograms: {own: {metric: a_seconds}}}"
    text += "\n---\nkind: PolicyPatch\nobjectives: {latency: {a/b: off}, histograms: {own: off}}"

    objectives = load(HEAD + text, file="p.yaml").policy.objectives

    assert ([*objectives.latency], objectives.histograms) == (["a/c"], {})


@pytest.mark.parametrize(
    "path", ["rules.tooManyRestart", "scope.podSelector.matchLabels.moves", "eviction.misplacedFor"]
)
def test_off_hides_no_typo_and_widens_nothing(path):
    with pytest.raises(PolicyErrors, match=path):
        policy_of({"preset": "recommended-v2"} | nested(path.split("."), False))
