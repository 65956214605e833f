"""Learns how much load each service tolerates, and keeps what the report says about services current."""

import logging
from collections import deque
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from descheduler.cycle.state import CycleState
from descheduler.reporting.reporter import Reporter
from policies.explain.present_states import find_open_misses, with_present_states
from policies.explain.situation import OpenMiss
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.first_misses import with_first_misses
from policies.rules.objectives.learning import learn
from policies.rules.objectives.looks import is_look_due, look_interval
from policies.rules.objectives.replicas import cpu_use
from policies.values.resources import CPU
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from sources.kube.api import ApiError
from sources.kube.report.objective_limits import encode_tolerances

_LOG: Final = logging.getLogger("descheduler.reporting")
_LOOKS_COMPARED: Final = 2  # a latency is an average of rates, and so reaches two windows back


class ToleranceLearner:
    """Learns once in each rate window, so that no two samples of a pod overlap.

    `use` is the nodes' CPU use that the report must keep. It is None until the report has been read.
    """

    def __init__(self, reporter: Reporter) -> None:
        self.use: Mapping[str, float] | None = None
        self._reporter = reporter
        self._known = NO_TOLERANCES
        self._earlier_use = deque[Mapping[str, float]](maxlen=_LOOKS_COMPARED)

    def add_to(self, state: CycleState) -> CycleState:
        """Return the state with what is known, after learning from it if a sample is due."""
        if (seen := state.analysis) is None:
            return state
        signals = state.policy.signals
        now = state.cluster.now
        is_first = self.use is None
        recent = (_LOOKS_COMPARED + 1) * look_interval(signals)
        if is_first or abs(now - self._known.at) > recent:
            self._read_stored(use_since=now - recent)
        anchors = signals.resources[CPU].zero, signals.resources[CPU].full
        if self._known.cpu_anchors not in {None, anchors}:
            # The policy has changed the scale of CPU use, so every limit would mean another load.
            self._known = NO_TOLERANCES
            self._earlier_use.clear()
        if state.mixed is None:
            earlier_use = [*self._earlier_use]
            if is_look_due(signals, elapsed=now - self._known.at):
                self._known = replace(learn(self._known, seen, earlier_use=earlier_use), cpu_anchors=anchors)
                self._earlier_use.append(cpu_use(seen.saturation))
                if self.use is not None:
                    # A CronJob's next run compares the use. A loop remembers it, and keeps the report small.
                    self.use = self._earlier_use[-1] if is_first else {}
            self._known = with_first_misses(self._known, seen, earlier_use=earlier_use)
        return replace(state, analysis=replace(seen, tolerances=self._known))

    def _read_stored(self, *, use_since: float) -> None:
        try:
            stored, use = self._reporter.read_tolerances()
        except ApiError as error:
            _LOG.warning("failed to read from the report what services tolerate: %s", error)
            return
        if self.use is None or stored.at > self._known.at:
            self.use = use
            self._known = stored
            self._earlier_use.clear()
            if stored.at >= use_since:
                self._earlier_use.append(use)


class ServiceStates:
    """The services as the report shows them. `annotation` is None while the stored one must stay as it is.

    Every replica of the extender decodes a new annotation. So it changes only with a state, or with what was learned.
    """

    def __init__(self) -> None:
        self.annotation: str | None = None
        self.shown = NO_TOLERANCES
        self.misses: Mapping[str, OpenMiss] = {}

    def update(self, seen: SignalAnalysis | None, *, use: Mapping[str, float] | None) -> None:
        """Note a cycle's states. `use` is stored with them, and is None if the report has not been read yet."""
        if seen is None or not seen.policy.learns_tolerances:
            self.shown = NO_TOLERANCES
            self.misses = {}
            return
        present = with_present_states(seen)
        self.misses = find_open_misses(seen, before=self.misses)
        if use is not None and (self.annotation is None or _without_figures(present) != _without_figures(self.shown)):
            self.annotation = encode_tolerances(present, use)
        self.shown = present


def _without_figures(known: Tolerances) -> Tolerances:
    return replace(known, services={name: replace(service, worst="") for name, service in known.services.items()})
