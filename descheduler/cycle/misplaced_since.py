"""Remembers since when pods are misplaced: between cycles in memory, and between processes in the report.

One cycle that finds a pod well placed restarts its wait. A CronJob needs two runs, and cannot tell whether the
violation paused between them. `assess` and snapshots do not wait.
"""

import logging
from collections.abc import Callable, Iterable
from typing import Final

from descheduler.reporting.reporter import Reporter
from policies.eviction.checks.workload import JUST_MISPLACED, wait_of
from policies.eviction.context import EvictionContext
from policies.values.evictions import Outcome, Proposal
from policies.values.sightings import Sightings, sighting_key
from sources.kube.api import ApiError
from sources.kube.report.misplaced_since import encode_sightings

_LOG: Final = logging.getLogger("descheduler.reporting")
_MISSED_CYCLES: Final = 3  # arbitrary; after a longer gap, another leader may have seen the trouble pass


class SightingTracker:
    """Carries the sightings from one cycle to the next, whichever process ran it."""

    def __init__(self, reporter: Reporter, *, leads: Callable[[], bool]) -> None:
        self._reporter = reporter
        self._leads = leads
        self._seen = Sightings()

    def note(self, proposals: Iterable[Proposal], context: EvictionContext) -> Sightings | None:
        """Note a cycle's proposals, and return since when each misplaced pod has been proposed.

        Observing gets None, and so does not wait, at its very first look and while it does not lead: a single dry run
        must show its moves.
        """
        if context.observing and not self._leads():
            return None
        misplaced = [
            candidate
            for proposal in proposals
            if wait_of(proposal.rule, context.policy)
            for candidate in proposal.candidates
        ]
        latest = self._read_latest(context) if misplaced else self._seen
        self._seen = latest.continued(misplaced, now=context.now)
        return None if context.observing and not latest.at else self._seen

    def encode(self, outcomes: Iterable[Outcome]) -> str:
        """Return what the report must keep. Pods that wait come first, so that immovable ones do not crowd them out."""
        waiting = (
            candidate
            for outcome in outcomes
            for candidate, refusal in outcome.refused
            if refusal.check == JUST_MISPLACED
        )
        return encode_sightings(self._seen, first={*map(sighting_key, waiting)})

    def _read_latest(self, context: EvictionContext) -> Sightings:
        own = self._seen
        try:
            stored = self._reporter.read_sightings()
        except ApiError as error:
            _LOG.warning("failed to read from the report since when pods are misplaced: %s", error)
            return own if context.now - own.at <= _MISSED_CYCLES * context.policy.signals.step else Sightings()
        if abs(stored.at - own.at) < 1:  # the same cycle, of which the report may hold only a part
            return Sightings(at=own.at, since={**own.since, **stored.since})
        return stored if stored.at > own.at else own
