"""A policy under which the simulated services enforce everything."""

import yaml

from policies.model.presets import DEFAULT_PRESET, preset_text


def policy() -> str:
    """Return the shipped preset, enforced everywhere for the pods of the default scheduler."""
    raw = yaml.safe_load(preset_text(DEFAULT_PRESET))
    raw["enforce"] = ["*"]
    raw["scope"] |= {"schedulerNames": ["default-scheduler"], "enrolment": False}
    return yaml.safe_dump(raw)
