"""Compare two policies setting by setting."""

from collections.abc import Iterator
from typing import Any

from policies.model.document import path_text
from policies.model.fields import Location
from policies.model.loading import policy_to_dict
from policies.model.policy import Policy


def changed_settings(first: Policy, second: Policy) -> dict[str, tuple[object, object]]:
    """Return the two values of each setting that differs, keyed by YAML path. A missing setting is None."""
    return dict(_changed(policy_to_dict(first), policy_to_dict(second), ()))


def _changed(first: Any, second: Any, at: Location) -> Iterator[tuple[str, tuple[object, object]]]:  # noqa: ANN401  # YAML values
    if isinstance(first, list) and isinstance(second, list) and len(first) == len(second):
        first = dict(enumerate(first))
        second = dict(enumerate(second))
    if isinstance(first, dict) and isinstance(second, dict):
        for key in first | second:
            yield from _changed(first.get(key), second.get(key), (*at, key))
    elif first != second:
        yield path_text(at), (first, second)
