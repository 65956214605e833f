"""Policies of kubernetes-sigs/descheduler, and a way to run `bayplan import` on them."""

from pathlib import Path

import yaml
from click.testing import CliRunner

from bayplan.cli import main
from policies.model.loading import load

TAINTS, RESTARTS = "RemovePodsViolatingNodeTaints", "RemovePodsHavingTooManyRestarts"
SPREAD, LOW = "RemovePodsViolatingTopologySpreadConstraint", "LowNodeUtilization"
HIGH, NEARLY_EMPTY = "HighNodeUtilization", {"thresholds": {"cpu": 20}}
BALANCE = {SPREAD, LOW, HIGH, "RemoveDuplicates"}
HEAD = {"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy"}
THRESHOLDS = {"thresholds": {"cpu": 20}, "targetThresholds": {"cpu": 52.5}}
TOTAL = "maxNoOfPodsToEvictTotal"


def profile(name="default", **plugins):
    points = {"balance": [*plugins.keys() & BALANCE], "deschedule": [*plugins.keys() - BALANCE - {"DefaultEvictor"}]}
    return {
        "name": name,
        "pluginConfig": [{"name": plugin, "args": args} for plugin, args in plugins.items()],
        "plugins": {point: {"enabled": sorted(names) or None} for point, names in points.items()},
    }


def plain(*profiles, **top):
    return HEAD | top | {"profiles": list(profiles)}


def run(*documents, flags=(), encoding="utf-8"):
    text = "\n---\n".join(one if isinstance(one, str) else yaml.safe_dump(one) for one in documents)
    Path("old.yaml").write_text(text, encoding=encoding)
    return CliRunner().invoke(main, ["policy", "import", "old.yaml", *flags], catch_exceptions=False)


def imported(*documents, **options):
    """Return the policy as written and as loaded, and the report with single spaces."""
    result = run(*documents, **options)
    assert result.exit_code == 0, result.stderr
    policy = load(result.stdout, file="new.yaml").policy
    assert not policy.acts
    return yaml.safe_load(result.stdout), policy, " ".join(result.stderr.split())


SIMPLE = plain(profile(**{TAINTS: None}))
VALUES = {"deschedulerPolicy": {"profiles": SIMPLE["profiles"]}}
