"""The settings that would let more pods of a cluster move, each with the pods that it frees."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from bayplan.assess.mobility import PodVerdicts
from bayplan.assess.releases import with_released
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.checks.storage import LOCAL_STORAGE, kept_volumes
from policies.eviction.context import EvictionContext
from policies.rules.registry import typical_candidate
from policies.values.evictions import Candidate

_SWITCHES: Final = ("injected", "memory")


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A switch of `eviction.discardEmptyDirs`, and how many pods it frees `alone` and only `with_others`.

    They would lose `volumes` in a move.
    """

    setting: str
    alone: int
    with_others: int
    workloads: tuple[str, ...]
    volumes: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposals:
    """Of so many Ready `pods`, a preset lets some move, and all `settings` together free `more`."""

    pods: int = 0
    movable: int = 0
    more: int = 0
    settings: tuple[Proposal, ...] = ()


def propose_settings(verdicts: PodVerdicts) -> Proposals:
    """Try each setting on the pods that only emptyDirs hold."""
    trial = _Trial(verdicts)
    settings = [*_SWITCHES]
    by_all = trial.freed_by(settings)
    found = []
    for setting in reversed(_SWITCHES):
        others = [other for other in settings if other != setting]
        alone = trial.freed_by([setting])
        if freed := alone | (by_all - trial.freed_by(others)):
            found.append(_describe(setting, [trial.candidates[at] for at in freed], verdicts.context, alone=len(alone)))
        else:
            settings = others  # at once, or two settings that each make the other needless would both be dropped
    movable = len(verdicts.movable)
    return Proposals(pods=movable + len(verdicts.held), movable=movable, more=len(by_all), settings=(*found[::-1],))


class _Trial:
    """Asks all safety checks once about each held pod, and then only about its volumes for each choice of settings."""

    def __init__(self, verdicts: PodVerdicts) -> None:
        self._context = context = verdicts.context
        released = with_released(context, ["all"])
        checks = {LOCAL_STORAGE, *checks_with(Trait.LIFTED_BY_SURGE)}
        pods = [
            pod
            for pod, refusal in verdicts.held
            if refusal.check in checks and not any(verdicts.refusals(pod, released))
        ]
        self.candidates = [typical_candidate(pod, context) for pod in pods]

    def freed_by(self, settings: Sequence[str]) -> set[int]:
        """Return the positions of the candidates that these settings would let move."""
        context = with_released(self._context, settings)
        return {at for at, candidate in enumerate(self.candidates) if not kept_volumes(candidate, context)}


def _describe(setting: str, freed: Sequence[Candidate], context: EvictionContext, *, alone: int) -> Proposal:
    changed = with_released(context, [setting])
    lost = {
        name
        for candidate in freed
        for name in kept_volumes(candidate, context).keys() - kept_volumes(candidate, changed).keys()
    }
    workloads = {
        f"{candidate.workload.namespace}/{candidate.workload.name}" for candidate in freed if candidate.workload
    }
    return Proposal(
        setting=setting,
        alone=alone,
        with_others=len(freed) - alone,
        workloads=tuple(sorted(workloads)),
        volumes=tuple(sorted(lost)),
    )
