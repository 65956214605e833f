"""Derives from a pod's name the name under which its workload's use is measured.

Metrics name pods only. The API server cuts the prefix of a generated name to 58 characters, so a long Deployment's pods
lack the dash before their last five characters, and some or all of the template's hash. From 57 characters on, the
workload's own name cannot be told any more: it is measured under a shorter one, which others may share.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Container
from typing import Final

_GENERATED: Final = "[bcdfghjklmnpqrstvwxz2456789]"
_LONGEST_PREFIX: Final = 58
_LONGEST_HASH: Final = 10
SHORTEST_CUT: Final = _LONGEST_PREFIX - _LONGEST_HASH - 1  # the shortest name of a Deployment whose pods' are cut

# The presets' queries hold these two. Ordinals have five digits at most, so that no cut hash is taken for one.
_WHOLE: Final = rf"(.+?)(?:-{_GENERATED}{{6,10}})?-(?:{_GENERATED}{{5}}|[0-9]{{1,5}})"
_CUT: Final = rf"(.{{{SHORTEST_CUT},{_LONGEST_PREFIX}}}?)(?:-{_GENERATED}{{1,10}})?{_GENERATED}{{5}}"
POD_NAME: Final = re.compile(f"{_WHOLE}|{_CUT}")


def measured_name_of_pod(pod: str) -> str:
    """Return a pod's `namespace/name` without its generated suffixes, as the presets' queries do."""
    namespace, _, name = pod.partition("/")
    found = POD_NAME.fullmatch(name)
    return pod if found is None else f"{namespace}/{found[1] or found[2]}"


def measured_name(workload: str) -> str:
    """Return the `namespace/name` under which the presets' queries measure a workload."""
    namespace, _, name = workload.partition("/")
    if len(name) + len("-") < _LONGEST_PREFIX:
        return workload
    return measured_name_of_pod(f"{namespace}/{f'{name}-'[:_LONGEST_PREFIX]}xxxxx")


def full_names(workloads: Collection[str], *, measured: Container[str]) -> dict[str, str | None]:
    """Return the workload behind each shortened name in `measured`, or None where several share it.

    A workload that is measured under its own name, as by a query that reads a label, claims no other.
    """
    claims: defaultdict[str, list[str]] = defaultdict(list)
    for workload in workloads:
        if len(workload) >= _LONGEST_PREFIX and workload not in measured:
            claims[measured_name(workload)].append(workload)
    return {
        name: None if len(owners) > 1 or name in workloads else owners[0]
        for name, owners in claims.items()
        if name in measured
    }
