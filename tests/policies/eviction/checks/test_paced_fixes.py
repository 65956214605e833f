"""Which moves skip the preset's rate limits, and which limits they use up."""

from dataclasses import replace

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from policies.eviction.checks.limits import check_limits
from policies.model.eviction import PRESET_LIMITS
from policies.model.loading import load
from policies.values.evictions import Victim
from tests.builders import make_pod
from tests.policies.situations import make_calm_cluster, make_candidate, make_situation

FIXES = ("nodeTaints", "nodeAffinity", "podAffinity", "podAntiAffinity", "topologySpread")
ONE_PER_NODE = {"scope": "node", "max": 1, "window": "1m"}


def preset(**settings):
    return load(yaml.safe_dump({"preset": "recommended-v2", "enforce": ["*"]} | settings), file="policy.yaml").policy


def move(rule, *, name="new", surge=True):
    return replace(make_candidate(make_pod(name, node="n1")), rule=rule, surge=surge)


def refusal(candidate, *, after, count=1, **settings):
    """Ask the limits, once `count` moves like `after` have left the same node."""
    earlier = (replace(after, pod=make_pod(f"old-{at}", node="n1")) for at in range(count))
    victims = tuple(Victim(candidate=one, destination=None) for one in earlier)
    return check_limits(
        candidate, replace(make_situation(make_calm_cluster(), policy=preset(**settings)), victims=victims)
    )


def test_the_skipped_limits_are_those_of_the_preset():
    assert set(preset().eviction.limits) == PRESET_LIMITS


@pytest.mark.parametrize("rule", FIXES)
def test_a_rule_may_surge_50_pods_in_ten_minutes(rule):
    assert refusal(move(rule), after=move(rule), count=49) is None
    assert f"limit of 50 per 10 min for fixes by {rule}" in refusal(move(rule), after=move(rule), count=50).message


@pytest.mark.parametrize("candidate", [move("memory"), move("tooManyRestarts"), move("nodeTaints", surge=False)])
def test_other_moves_keep_the_presets_limits_and_fixes_do_not_use_those_up(candidate):
    assert refusal(candidate, after=candidate) is not None
    assert refusal(candidate, after=move("nodeTaints"), count=20) is None


def test_a_fix_that_has_begun_does_not_wait_for_other_moves():
    begun = replace(move("nodeTaints", surge=False), replacement="uid")

    assert preset().is_paced_fix(begun)


@pytest.mark.parametrize("rule", ["nodeTaints", "memory"])
@pytest.mark.parametrize("limits", [{"add": [ONE_PER_NODE]}, [ONE_PER_NODE]])
def test_a_written_limit_binds_and_counts_fixes_even_if_it_is_looser_than_the_default(rule, limits):
    found = refusal(move(rule), after=move("nodeTaints"), eviction={"limits": limits})

    assert "node limit of 1 per" in found.message


def test_a_written_list_may_allow_more_than_50_fixes():
    generous = {"limits": [{"scope": "cluster", "max": 1000, "window": "10m"}]}

    assert refusal(move("nodeTaints"), after=move("nodeTaints"), count=60, eviction=generous) is None


@pytest.mark.parametrize(("limits", "is_said"), [({"add": []}, True), ([ONE_PER_NODE], False)])
def test_policy_check_names_the_limit_of_fixes(limits, is_said, tmp_path):
    policy = {"preset": "recommended-v2", "rules": {"nodeTaints": {"enabled": True}}, "eviction": {"limits": limits}}
    (tmp_path / "policy.yaml").write_text(yaml.safe_dump(policy))

    printed = CliRunner().invoke(main, ["policy", "check", str(tmp_path / "policy.yaml")]).output

    assert "Summary" in printed
    assert ("fixes by a surge" in printed) is is_said
