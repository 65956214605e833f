"""The presets, and the examples of their queries in tests/cases/preset_queries.yaml."""

from pathlib import Path

import yaml

from bayplan.policy.command import load_preset
from policies.model.policy import Policy

CASES = yaml.safe_load((Path(__file__).parents[1] / "cases" / "preset_queries.yaml").read_text())


def policy(name: str) -> Policy:
    return load_preset(name).policy
