"""Which pods could move if the policy released more emptyDir volumes."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.eviction.checks.storage import kept_volumes
from policies.eviction.context import EvictionContext
from policies.explain.evaluation import lasting_refusals
from policies.rules.registry import typical_candidate
from policies.values.pods import Pod

_CHOICES: Final = (("injected",), ("memory",), ("injected", "memory"))


@dataclass(frozen=True, slots=True, kw_only=True)
class Release:
    """The pods that switches of `eviction.discardEmptyDirs` would free, and the volumes lost, the commonest first."""

    settings: tuple[str, ...]
    pods: int
    names: tuple[str, ...]
    volumes: tuple[str, ...]

    def __str__(self) -> str:
        return f"discardEmptyDirs: {{{', '.join(f'{name}: true' for name in self.settings)}}}"


def find_releases(held: Sequence[Pod], context: EvictionContext) -> Iterator[Release]:
    """Yield each switch that frees some of these pods from every check, and both if they free more than either."""
    candidates = [typical_candidate(pod, context) for pod in held]
    most = 0
    for settings in _CHOICES:
        changed = _with_released(context, settings)
        # Asking all safety checks is slow, and needless for a pod that still has volumes to lose.
        without_volumes = [candidate.pod for candidate in candidates if not kept_volumes(candidate, changed)]
        freed = [pod for pod in without_volumes if next(lasting_refusals(pod, changed), None) is None]
        if len(freed) > (most if len(settings) > 1 else 0):
            lost = Counter(name for pod in freed for name in kept_volumes(typical_candidate(pod, context), context))
            volumes = tuple(sorted(lost, key=lambda name: (-lost[name], name)))
            yield Release(settings=settings, pods=len(freed), names=tuple(sorted(map(str, freed))), volumes=volumes)
        most = max(most, len(freed))


def _with_released(context: EvictionContext, settings: Sequence[str]) -> EvictionContext:
    """Return a context whose policy has these switches of `eviction.discardEmptyDirs` on."""
    policy = context.policy
    before = policy.eviction.discard_empty_dirs
    discarded = before.model_copy(update=dict.fromkeys(settings, True))
    eviction = policy.eviction.model_copy(update={"discard_empty_dirs": discarded})
    return replace(context, policy=policy.model_copy(update={"eviction": eviction}))
