"""The HorizontalPodAutoscaler's default behaviour for a target on CPU utilisation."""

import math
from collections import deque
from dataclasses import dataclass, field
from typing import Final

_TOLERANCE: Final = 0.1
_STABILISATION: Final = 300.0  # seconds for which the highest recommendation holds
_MOST_ADDED: Final = 4  # pods in one step, or as many as there are, if that is more


@dataclass(slots=True, kw_only=True)
class ReplicaAutoscaler:
    """Decides the replicas of one workload. `target` is the cores that each pod should use."""

    target: float
    min_replicas: int
    max_replicas: int
    _recommended: deque[tuple[float, int]] = field(default_factory=deque)

    def decide(self, *, replicas: int, cores: float, now: float) -> int:
        """Return the replicas that a workload should have when its pods together use `cores`."""
        near = abs(cores / (replicas * self.target) - 1) <= _TOLERANCE
        wanted = replicas if near else math.ceil(cores / self.target)
        self._recommended.append((now, wanted))
        while self._recommended[0][0] <= now - _STABILISATION:
            self._recommended.popleft()
        if wanted < replicas:
            wanted = min(replicas, max(count for _, count in self._recommended))
        return max(self.min_replicas, min(wanted, replicas + max(replicas, _MOST_ADDED), self.max_replicas))
