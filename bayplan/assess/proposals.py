"""The settings that would let more pods of a cluster move, each with the pods that it frees."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final, TypeAlias

from pydantic import ValidationError

from bayplan.assess.hold_reasons import sign_of
from bayplan.assess.mobility import PodVerdicts
from bayplan.assess.releases import with_released
from bayplan.assess.remedies import seems_to_keep_data
from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import Trait, rails_with
from policies.eviction.rails.storage import LOCAL_STORAGE, kept_volumes
from policies.eviction.remedies import with_surge
from policies.model.scratch import MountMatch
from policies.rules.registry import typical_candidate
from policies.values.evictions import Candidate
from policies.values.pods import Pod
from policies.values.workload_kinds import DEPLOYMENT

WITHOUT_PROBE: Final = "withoutProbe"
_SWITCHES: Final = ("injected", "memory")
_MOST_MATCHES: Final = 10

Setting: TypeAlias = str | MountMatch
"""`withoutProbe`, a switch of `eviction.discardEmptyDirs`, or an entry of its list `matching`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A setting, and how many pods it frees `alone` and only `with_others`. They would lose `volumes` in a move."""

    setting: Setting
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
    """Try each setting on the pods that only emptyDirs or a missing probe hold."""
    trial = _Trial(verdicts)
    # Under `likeRollingUpdate`, `withoutProbe` would free just the pods that have a sign of state.
    probes = [] if verdicts.context.policy.eviction.like_rolling_update else [WITHOUT_PROBE]
    settings: list[Setting] = [*probes, *_SWITCHES, *_common_mounts(trial.candidates, verdicts.context)]
    by_all = trial.freed_by(settings)
    found = []
    for setting in [*reversed(settings)]:
        others = [other for other in settings if other is not setting]
        alone = trial.freed_by([setting])
        if freed := alone | (by_all - trial.freed_by(others)):
            found.append(_describe(setting, [trial.candidates[at] for at in freed], verdicts.context, alone=len(alone)))
        else:
            settings = others  # at once, or two settings that each make the other needless would both be dropped
    movable = len(verdicts.movable)
    return Proposals(pods=movable + len(verdicts.held), movable=movable, more=len(by_all), settings=(*found[::-1],))


class _Trial:
    """Asks all rails once about each held pod, and then only about its volumes for each choice of settings."""

    def __init__(self, verdicts: PodVerdicts) -> None:
        self._context = context = verdicts.context
        released = replace(context, policy=with_released(context.policy, ["all"]))
        widest = with_surge(released, without_probe=True)
        rails = {LOCAL_STORAGE, *rails_with(Trait.LIFTED_BY_SURGE)}
        pods = [
            pod for pod, refusal in verdicts.held if refusal.rail in rails and not any(verdicts.refusals(pod, widest))
        ]
        self.candidates = [typical_candidate(pod, context) for pod in pods]
        self._unprobed = {at for at, pod in enumerate(pods) if any(verdicts.refusals(pod, released))}

    def freed_by(self, settings: Sequence[Setting]) -> set[int]:
        """Return the positions of the candidates that these settings would let move."""
        context = _with_discarded(self._context, settings)
        freed = {at for at, candidate in enumerate(self.candidates) if not kept_volumes(candidate, context)}
        return freed if WITHOUT_PROBE in settings else freed - self._unprobed


def _with_discarded(context: EvictionContext, settings: Sequence[Setting]) -> EvictionContext:
    switches = [switch for switch in _SWITCHES if switch in settings]
    matching = [setting for setting in settings if isinstance(setting, MountMatch)]
    return replace(context, policy=with_released(context.policy, switches, matching=matching))


def _common_mounts(candidates: Sequence[Candidate], context: EvictionContext) -> Iterator[MountMatch]:
    """Yield the narrowest entries for the emptyDirs of Deployments that no switch covers and that may be scratch."""
    switched = _with_discarded(context, _SWITCHES)
    counts = Counter[tuple[tuple[str, ...], tuple[str, ...]]]()
    for candidate in candidates:
        kept = kept_volumes(candidate, switched)
        if kept and all(kept.values()) and _may_be_scratch(candidate.pod, switched):
            counts[tuple(sorted(kept)), tuple(sorted({path for paths in kept.values() for path in paths}))] += 1
    for (names, paths), _ in counts.most_common(_MOST_MATCHES):
        with suppress(ValidationError):  # a policy cannot name every path that a pod can
            yield MountMatch.model_validate({"names": [*names], "paths": [*paths], "ownerKinds": [DEPLOYMENT.name]})


def _may_be_scratch(pod: Pod, context: EvictionContext) -> bool:
    has_state = seems_to_keep_data(pod, context) or sign_of(pod, context)
    return context.cluster.workload_of[pod.uid].kind == DEPLOYMENT.name and not has_state


def _describe(setting: Setting, freed: Sequence[Candidate], context: EvictionContext, *, alone: int) -> Proposal:
    changed = _with_discarded(context, [setting])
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
