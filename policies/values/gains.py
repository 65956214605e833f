"""What is remembered about moves for load, so that their gain can be counted for longer than their records last."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple

HOT: Final = 0.9  # the share of a node above which it counts as overloaded, in estimates and in results


class PodUse(NamedTuple):
    """The scores of a pod and of its node at one moment."""

    pod: float
    node: float


class Miss(NamedTuple):
    """The load at which a service missed its objective. `resource` is empty if no use that adds up explains that."""

    resource: str
    load: float


@dataclass(frozen=True, slots=True, kw_only=True)
class FollowedMove:
    """A pod that is on `destination` with Bayplan, and on `source` without it.

    `pod` is the UID of the one that runs: the replacement, or an observed pod itself. It is empty until the move shows
    in the signals, at `settled_at`. `use` is by resource, and `misses` by the services that missed on the source.
    `at` is the time of the pod's first move, and `measured_at` that of its latest move or measurement.
    `destination` is empty again once the source has been drained.
    """

    at: float
    observed: bool
    source: str
    was_overloaded: bool = False
    destination: str = ""
    pod: str = ""
    settled_at: float = 0.0
    measured_at: float = 0.0
    use: Mapping[str, PodUse] = field(default_factory=dict)
    misses: Mapping[str, Miss] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class Followed:
    """The moves by record name, whose gain is counted up to `at`, and when each trouble was last seen to be ended."""

    at: float = 0.0
    moves: Mapping[str, FollowedMove] = field(default_factory=dict)
    ended: Mapping[str, float] = field(default_factory=dict)
