"""The `SignalReader` for `signals.source: none`. It contacts nothing and never fails."""

from collections.abc import Iterable

import numpy as np

from policies.values.signals import Grid, SignalHistory, Traces, UseHistory


class EmptyReader:
    """A reader without any series."""

    def __init__(self, step: float) -> None:
        self._step = step

    def latest(self, at: float) -> SignalHistory:
        """Return one evaluation without readings."""
        return SignalHistory(times=np.array([at]), step=self._step)

    def history(self, at: float, *, span: float) -> SignalHistory:  # noqa: ARG002  # part of the interface
        """Return one evaluation without readings."""
        return self.latest(at)

    def pods(self, resource: str, at: float) -> Grid:  # noqa: ARG002  # part of the interface
        """Return nothing."""
        return Grid.empty()

    def workloads(self, resource: str, at: float) -> Grid:  # noqa: ARG002  # part of the interface
        """Return nothing."""
        return Grid.empty()

    def traces(self, resource: str, at: float, *, span: float) -> Traces:  # noqa: ARG002  # part of the interface
        """Return nothing."""
        return Traces()

    def use_history(self, resource: str, at: float) -> UseHistory:  # noqa: ARG002  # part of the interface
        """Return nothing."""
        return UseHistory()

    def clusters(self, resources: Iterable[str], at: float) -> None:
        """Return None: there are no series of other clusters."""

    def failures(self) -> dict[str, str]:
        """Return nothing."""
        return {}

    def close(self) -> None:
        """Do nothing."""
