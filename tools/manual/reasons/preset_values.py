"""Adds the preset's value to each number or duration that a description names, so that no docstring repeats one."""

import re
from functools import cache
from typing import Any, Final

from policies.model.loading import load_preset, policy_to_dict

_SETTING: Final = re.compile(r"`(\w+(?:\.\w+)+)`")
_AMOUNT: Final = re.compile(r"[\d.]+[smhd]?")


def with_preset_values(text: str) -> str:
    """Return a text in which each setting has its value where the text first names it."""
    seen: set[str] = set()

    def add_value(setting: re.Match[str]) -> str:
        path = setting[1]
        value = str(_preset_value(path))
        if path in seen or not _AMOUNT.fullmatch(value):
            return setting[0]
        seen.add(path)
        return f"{setting[0]} ({value})"

    return _SETTING.sub(add_value, text)


@cache
def _preset() -> dict[str, Any]:
    return policy_to_dict(load_preset("recommended-v2").policy)


def _preset_value(path: str) -> object:
    value: object = _preset()
    for key in path.split("."):
        value = value.get(key) if isinstance(value, dict) else None
    return value
