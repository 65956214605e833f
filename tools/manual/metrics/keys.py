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
# How the docstrings begin of the keys by which Bayplan's own processes talk to each other.
_INTERNAL: Final = re.compile(
    r"On (?:the|an?) (?:[\w']+ )?(?:DeschedulerReport|Lease|EvictionHold|PlanSlots|admission)"
)


def keys_in_source() -> set[str]:
    """Return each text in the shipped code that has the form of a key with a domain."""
    files = source_files(*_SERVICES, "bayplan/**/*.py")
    return {key for path in files for key in _KEY.findall(path.read_text(encoding="utf-8"))}


def sections() -> Iterator[str]:
    """Yield the keys that Bayplan writes on the user's objects, with their docstrings."""
    own_keys = {key for key in keys_in_source() if "bayplan" in key}
    described = [found for found in described_constants(*_SERVICES, containing="bayplan") if found.word in own_keys]
    if missing := own_keys - {*_OF_THE_CHART} - {key.word for key in described}:
        raise ValueError(f"these keys need a constant with a docstring: {sorted(missing)}")
    described.sort(key=lambda key: key.word)
    yield "## Annotations, labels and taints"
    yield (
        "[For application teams](../setup/application-teams.md#what-you-can-set) lists those that you can set. "
        "Bayplan writes the ones below. The annotations on its own objects, such as its Leases, are internal."
    )
    written = [key for key in described if not key.meaning.startswith(_SET_BY_USERS)]
    yield from _by_place([key for key in written if not _INTERNAL.match(key.meaning)])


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
