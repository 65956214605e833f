"""A policy under which the simulated services enforce everything."""

import yaml

from bayplan.policy.command import preset_text


def policy() -> str:
    """Return a preset that enforces everything."""
    raw = yaml.safe_load(preset_text("cadvisor-resctrl-perf"))
    raw["scope"]["schedulerNames"] = ["default-scheduler"]
    raw["eviction"]["mode"] = "enforce"
    raw["plan"] |= {"trigger": "scheduling-failure", "mode": "enforce"}
    return yaml.safe_dump(raw)
