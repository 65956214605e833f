"""Keeps what the report says about services current."""

from collections.abc import Mapping
from dataclasses import replace

from policies.explain.present_states import find_open_misses, with_present_states
from policies.explain.situation import OpenMiss
from policies.rules.analysis import SignalAnalysis
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from sources.kube.report.objective_limits import encode_tolerances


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
