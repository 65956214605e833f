"""Lets moves go on while only the queries for IO fail, under a policy that moves no pod for IO.

Nodes then count as measured by their CPU and memory, as they do with metrics-server. A node whose disks were busy at
the last reading stays unmeasured, so it gets no pod.
"""

from collections.abc import Collection, Container
from itertools import compress
from typing import Final

import numpy as np

from policies.buoyancy.saturation import Anchors, normalise
from policies.model.kubelet import IO
from policies.model.policy import Policy
from policies.values.signals import Floats
from sources.signals.grids import SampleTable
from sources.signals.stores import SignalStore

IO_QUERIES: Final = (f"{IO}.node", f"{IO}.age")
_STORED_AS: Final = "busy-disks"
_NEAR: Final = 0.2  # of a score, below the one at which a node is refused


def io_moves_no_pod(policy: Policy) -> bool:
    """Return whether IO can never overload a node. It is a share of time, so it is at most 1."""
    signal = policy.signals.resources.get(IO)
    if signal is None or signal.pressure is not None or signal.full <= signal.zero:
        return False
    return _scores(np.ones(1), policy).item() <= 1.0 - policy.buoyancy.deschedule_below


class BusyDisks:
    """Remembers the nodes that were near the limit for IO when they were last read."""

    def __init__(self) -> None:
        self._nodes = frozenset[str]()
        self._store: SignalStore | None = None

    def keep_in(self, store: SignalStore) -> None:
        """Go on with what an earlier process knew, and leave each change for the next."""
        self._store = store
        self._nodes = frozenset((store.load(_STORED_AS) or b"").decode(errors="replace").split())

    def note(self, stalls: SampleTable, policy: Policy, *, existing: Container[str]) -> None:
        """Take the newest values of some nodes."""
        scores = _scores(stalls.values[:, -1], policy)
        near_limit = 1.0 - policy.buoyancy.filter_below - _NEAR
        busy = compress(stalls.objects, (scores >= near_limit).tolist())
        calm = compress(stalls.objects, (scores < near_limit).tolist())
        still_busy = self._nodes.difference(calm) if self._nodes else ()
        nodes = frozenset(node for node in (*still_busy, *busy) if node in existing)
        if nodes != self._nodes and self._store is not None:
            self._store.save(_STORED_AS, " ".join(sorted(nodes)).encode())
        self._nodes = nodes

    def others(self, nodes: Collection[str]) -> frozenset[str]:
        """Return those of `nodes` that were not busy."""
        return frozenset(nodes) - self._nodes


def _scores(stalled_shares: Floats, policy: Policy) -> Floats:
    signal = policy.signals.resources[IO]
    return normalise(stalled_shares, Anchors(signal.zero, signal.full))
