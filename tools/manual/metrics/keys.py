"""Lists the annotations, labels and taints of Bayplan."""

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from manual.descriptions import Description, as_list, described_constants, source_files

_SERVICES: Final = tuple(
    f"{package}/**/*.py" for package in ("policies", "descheduler", "extender", "webhook", "sources")
)
_KEY: Final = re.compile(r"""["']((?:[a-z0-9-]+\.)+(?:dev|io|sh)/(?!v\d)[\w.-]+)["']""")
_SET_BY_USERS: Final = "Set this"
_OF_THE_CHART: Final = ("bayplan.dev/checked", "bayplan.dev/parent-chart", "bayplan.dev/layout")


def keys_in_source() -> set[str]:
    """Return each text in the shipped code that has the form of a key with a domain."""
    files = source_files(*_SERVICES, "bayplan/**/*.py")
    return {key for path in files for key in _KEY.findall(path.read_text(encoding="utf-8"))}


def sections() -> Iterator[str]:
    """Yield Bayplan's own keys with their docstrings."""
    own_keys = {key for key in keys_in_source() if "bayplan" in key}
    described = [found for found in described_constants(*_SERVICES, containing="bayplan") if found.word in own_keys]
    if missing := own_keys - {*_OF_THE_CHART} - {key.word for key in described}:
        raise ValueError(f"these keys need a constant with a docstring: {sorted(missing)}")
    described.sort(key=lambda key: key.word)
    yield "## Annotations, labels and taints"
    yield "### Those that you set"
    yield as_list([key for key in described if key.meaning.startswith(_SET_BY_USERS)])
    yield "Bayplan also respects [the opt-out annotations of other tools](reasons.md#veto)."
    yield "### Those that Bayplan writes"
    yield from _by_place([key for key in described if not key.meaning.startswith(_SET_BY_USERS)])
    notes = ", ".join(f"`{key}`" for key in _OF_THE_CHART)
    yield f"The chart also keeps notes for its next upgrade on the ConfigMap `bayplan-policy`: {notes}."


def _by_place(keys: list[Description]) -> Iterator[str]:
    """Yield a list for each place that several docstrings begin with, as in "On a node: ", and then the other keys."""
    by_place: dict[str, list[Description]] = {}
    for key in keys:
        by_place.setdefault(key.meaning.partition(": ")[0], []).append(key)
    for place, listed in by_place.items():
        if len(listed) > 1:
            yield f"{place}:"
            yield as_list([replace(key, meaning=key.meaning.removeprefix(f"{place}: ")) for key in listed])
    yield "Elsewhere:"
    yield as_list([listed[0] for listed in by_place.values() if len(listed) == 1])
