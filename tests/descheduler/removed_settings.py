"""Settings that an older policy may have, for the tests of what each service does with them."""

import pytest
import yaml

from simulator.kube.objects import merged

HARMLESS = {"adaptToSingleRuns": True, "eviction": {"mode": "enforce"}}

with_harmful_settings = pytest.mark.parametrize(
    ("settings", "remedy"),
    [
        pytest.param({"preset": "kubelet-psi"}, "write `preset: recommended-v2`", id="preset"),
        pytest.param({"eviction": {"mode": "observe"}}, "write `enforce: []` for a dry run", id="mode"),
    ],
)


def write_policy(path, policy, settings=None):
    """Write a policy file from a document and further settings, and return its path."""
    path.write_text(yaml.safe_dump(merged(policy, settings or {})))
    return path
