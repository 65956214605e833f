"""What an installation has to fit, beyond the cluster's nodes and pods."""

from dataclasses import dataclass, field

from sources.snapshots.kubectl import ObjectsByKind


@dataclass(frozen=True, slots=True, kw_only=True)
class Surroundings:
    """What was found beside the cluster. `saved` has the objects of the files, if files were read."""

    saved: ObjectsByKind = field(default_factory=dict)
