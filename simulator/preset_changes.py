"""Describes how the policy of a demo, scenario or experiment differs from the one that it is based on."""

import json
from typing import Final

from policies.model.differences import changed_settings
from policies.model.loading import load_preset
from policies.model.plan import Plan
from policies.model.policy import Policy

_LONGEST: Final = 40  # characters of a value that is shown; queries are longer


def describe_changes(base: Policy, policy: Policy) -> list[str]:
    """Return one phrase for each setting that differs, such as `enforce: [shop]`."""
    values = {path: value for path, (_, value) in changed_settings(base, policy).items()}
    if policy.plan == Plan() != base.plan:  # it would take twenty lines to say that the section is gone
        values = {path: value for path, value in values.items() if not path.startswith("plan.")} | {"plan": None}
    if "slos" in values:
        values["slos"] = [slo.name for slo in policy.slos]
    return [f"{path}: {_shown(value)}" for path, value in values.items()]


def describe_policy(preset: str, policy: Policy) -> str:
    """Return a phrase that names a preset and all that the policy changes in it."""
    changes = "; ".join(describe_changes(load_preset(preset).policy, policy))
    return f"the preset {preset}, {f'except for {changes}' if changes else 'unchanged'}"


def _shown(value: object) -> str:
    text = "removed" if value is None else json.dumps(value).replace('"', "")
    return text if len(text) <= _LONGEST else "changed"
