"""Since when pods have been seen misplaced. Kubernetes keeps no time for a label that is taken off a node."""

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Self

from policies.values.evictions import Candidate


def sighting_key(candidate: Candidate) -> str:
    """Return a short digest of a candidate's rule and pod, so that thousands fit into one annotation."""
    return hashlib.blake2s(f"{candidate.rule}/{candidate.pod.uid}".encode(), digest_size=5).hexdigest()


@dataclass(frozen=True, slots=True, kw_only=True)
class Sightings:
    """What the cycle at the time `at` saw. `since` says, by `sighting_key`, from when on every cycle has seen it."""

    at: float = 0.0
    since: Mapping[str, float] = field(default_factory=dict)

    def first_of(self, candidate: Candidate) -> float:
        """Return since when a candidate has been proposed without a break."""
        return self.since.get(sighting_key(candidate), self.at)

    def continued(self, candidates: Iterable[Candidate], *, now: float) -> Self:
        """Return the sightings of the next cycle. A pod that it does not propose is forgotten."""
        keys = map(sighting_key, candidates)
        return type(self)(at=now, since={key: min(self.since.get(key, now), now) for key in keys})
