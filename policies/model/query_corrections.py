"""Corrections to the queries of released presets.

They are applied to saved copies of a preset, and reverted to find a query's results in an earlier release's recording.
Only the presets' own spelling is recognised, so other queries are asked as they were written.
"""

import re
from functools import lru_cache
from typing import Final, NamedTuple

from policies.model.workload_names import POD_NAME


class _Correction(NamedTuple):
    """Two spellings of a part of a query. A space stands for any white space, and `%name%` for one of `_VARIABLES`."""

    released: str
    corrected: str


_VARIABLES: Final = {
    "range": r"""(?:\{(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`|[^"'`}])*\})?\[[$\w]+\]""",  # with its matchers
    "pressure": r"node_pressure_(?:cpu|memory|io)_waiting_seconds_total",
    "wrap": r"\s*",
}
_IO_PRESSURE: Final = (
    "rate(node_pressure_io_waiting_seconds_total%range%) "
    'or label_replace( deriv(node_pressure_io_waiting_seconds_total%range%), "of", "slope", "", "")'
)
_CORRECTIONS: Final = (
    # The API server cuts the names of a long Deployment's pods.
    _Correction(
        '"$1", "pod", "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]+)"',
        f'"$1$2", "pod", "{POD_NAME.pattern}"',
    ),
    # rate() takes a counter to stand still where samples are missing: the node seems busy, but without pressure.
    _Correction(
        "1 - avg by (node, instance) (sum without (mode) (%wrap%rate(node_cpu_seconds_total%range%)))",
        "1 - max by (node, instance) ( "
        "avg by (node, instance) (sum without (mode) (%wrap%rate(node_cpu_seconds_total%range%))) "
        "or label_replace(avg by (node, instance) (sum without (mode) ( "
        'deriv(node_cpu_seconds_total%range%))), "of", "slope", "", ""))',
    ),
    _Correction(
        "max by (node, instance) (rate(%pressure%%range%))",
        "max by (node, instance) (rate(%pressure%%range%) "
        'or label_replace( deriv(%pressure%%range%), "of", "slope", "", ""))',
    ),
    # Linux reports an idle wait in io_uring as IO pressure.
    _Correction(
        f"max by (node, instance) ({_IO_PRESSURE})",
        f"min by (node, instance) (max without (of) ({_IO_PRESSURE}) "
        "or label_replace(sum without (device) ( "
        'rate(node_disk_io_time_seconds_total%range%)), "of", "disks", "", ""))',
    ),
)


@lru_cache(maxsize=256)  # every poll and cycle expands the same queries
def apply_corrections(query: str) -> str:
    """Return a query as today's presets spell it."""
    for correction in _CORRECTIONS:
        query = _replace(query, correction.released, correction.corrected)
    return query


def revert_corrections(query: str) -> str:
    """Return a query as the released presets spelled it."""
    for correction in reversed(_CORRECTIONS):
        query = _replace(query, correction.corrected, correction.released)
    return query


def _replace(query: str, old: str, new: str) -> str:
    pattern = r"\s+".join(map(re.escape, old.split()))
    for name, variable in _VARIABLES.items():
        pattern = pattern.replace(f"%{name}%", f"(?P<{name}>{variable})", 1).replace(f"%{name}%", f"(?P={name})")
        new = new.replace(f"%{name}%", rf"\g<{name}>")
    return re.sub(pattern, new, query)
