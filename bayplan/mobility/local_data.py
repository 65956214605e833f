"""Tells whether a pod seems to keep data on its node. No change that would lose such data is advised."""

import re
from typing import Final

from policies.eviction.checks import storage
from policies.eviction.context import EvictionContext
from policies.rules.registry import typical_candidate
from policies.values.pods import Pod, has_lasting_volume

_DATA_WORDS: Final = re.compile(
    r"(?<![a-z])(\w*data|db|database|storage|uploads?|backups?|wal)(?![a-z])|^/var/(lib/|www|\w+_home)"
)


def seems_to_keep_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's image, or the name or path of a volume that the policy protects, speaks of data."""
    kept = storage.kept_volumes(typical_candidate(pod, context), context)
    return bool(pod.data_store) or any(
        _DATA_WORDS.search(name_or_path) for name in kept for name_or_path in (name, *kept[name])
    )


def loses_data(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod seems to keep data, and has no volume that its replacement would get."""
    return not has_lasting_volume(pod) and seems_to_keep_data(pod, context)
