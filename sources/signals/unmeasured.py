"""The `SignalReader` for `signals.source: none`, and for a source that this process cannot use."""

from collections.abc import Iterable

import numpy as np

from policies.values.signals import Grid, SignalHistory, Traces, UseHistory


class EmptyReader:
    """A reader without any series. `lost` says why, if the policy wants some."""

    def __init__(self, step: float, *, lost: str = "") -> None:
        self._step = step
        self._lost = lost

    def latest(self, at: float) -> SignalHistory:
        return SignalHistory(times=np.array([at]), step=self._step, failures=self.failures(), lost=self._lost)

    def history(self, at: float, *, span: float) -> SignalHistory:  # noqa: ARG002  # part of the interface
        return self.latest(at)

    def pods(self, resource: str, at: float) -> Grid:  # noqa: ARG002  # part of the interface
        return Grid.empty()

    def workloads(self, resource: str, at: float) -> Grid:  # noqa: ARG002  # part of the interface
        return Grid.empty()

    def traces(self, resource: str, at: float, *, span: float) -> Traces:  # noqa: ARG002  # part of the interface
        return Traces()

    def use_history(self, resource: str, at: float) -> UseHistory:  # noqa: ARG002  # part of the interface
        return UseHistory()

    def clusters(self, resources: Iterable[str], at: float) -> None:
        """Return None: there are no series of other clusters."""

    def failures(self) -> dict[str, str]:
        """Return why the source cannot be used, if there is one."""
        return {"source": self._lost} if self._lost else {}

    def close(self) -> None:
        """Do nothing."""
