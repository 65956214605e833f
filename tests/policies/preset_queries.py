"""The presets, and the examples of their queries in tests/cases/preset_queries.yaml."""

from pathlib import Path

import yaml

from bayplan.policy.command import load_preset
from policies.model.loading import load
from policies.model.policy import Policy

CASES = yaml.safe_load((Path(__file__).parents[1] / "cases" / "preset_queries.yaml").read_text())
_RECIPE = Path(__file__).parents[2] / "deploy" / "recipes" / "hardware-counters.yaml"


def policy(name: str) -> Policy:
    """Return a preset, or the shipped one with the recipe `hardware-counters`."""
    if name != "hardware-counters":
        return load_preset(name).policy
    added = yaml.safe_load(_RECIPE.read_text())["policy"]
    return load(yaml.safe_dump({"preset": "recommended-v2"} | added), file="policy.yaml").policy
