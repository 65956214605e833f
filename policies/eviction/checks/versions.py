"""Keeps a move from changing the version of a program."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.checks.surge import require_opt_in
from policies.eviction.checks.surge_history import find_version_change
from policies.eviction.context import EvictionContext
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import Pod

FLOATING_TAG: Final = "floating-tag"
OTHER_VERSION: Final = "other-version"


def check_floating_tag(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """One of the pod's images has no digest, and its tag is missing or is `latest`, `stable` or `main`.

    What to do: Name a fixed version in the image, or annotate the workload with `bayplan.dev/move-for-load: "true"`.
    """
    if not (tag := candidate.pod.floating_tag):
        return None
    why = f'an image has the tag "{tag}", so a new pod may get another version'
    return require_opt_in(FLOATING_TAG, why, "pin the image, or", candidate, context)


def check_other_version(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod's siblings run other image digests than it does, or an earlier replacement did.

    A tag has moved since the pod started, or a webhook now injects another sidecar.

    What to do: When you want the new version, run `kubectl rollout restart` on the workload.
    """
    if not candidate.pod.version or not context.policy.eviction.only_safe_moves:
        return None
    why = next(_other_versions(candidate, context), None)
    return None if why is None else Refusal(OTHER_VERSION, f"{candidate.pod}: {why}, so a move may change its version")


def _other_versions(candidate: Candidate, context: EvictionContext) -> Iterator[str]:
    pod = candidate.pod
    ref = context.ref(candidate)

    def one_of_each_version() -> list[Pod]:
        return [*{(sibling.owner, sibling.version): sibling for sibling in context.view.pods_in(ref)}.values()]

    for sibling in context.view.memo((_other_versions, ref), one_of_each_version):
        if sibling.owner == pod.owner and runs_other_version(pod, sibling):
            yield f"{sibling.name} runs other image digests"
    if (record := find_version_change(pod, context.view)) is not None:
        yield f"the replacement of {record.pod} ran other image digests"


def runs_other_version(pod: Pod, other: Pod) -> bool:
    """Return whether two pods are known to run different images, though not all containers may have started."""
    if not pod.version or not other.version or pod.version == other.version:
        return False
    ours, theirs = pod.version.split(","), other.version.split(",")
    return len(ours) != len(theirs) or any(one and two and one != two for one, two in zip(ours, theirs, strict=True))
