"""Finds obstacles to a surge that a snapshot does not show.

It checks permissions, admission, Services, NetworkPolicies, quotas and autoscalers.
"""

from collections.abc import Mapping
from typing import Final

from descheduler.moves.surge import patches
from policies.eviction.checks.surge import why_adopted
from policies.eviction.checks.two_copies import why_selection_changes
from policies.values.cluster import WorkloadRef
from policies.values.messages import CheckCause, PatchCause, cause_of, with_cause
from policies.values.pods import Owner, Pod
from policies.values.surges import Autoscaler
from policies.values.workload_kinds import kind_by_hash
from sources.kube.api import ApiError, KubeApi, may_patch_pods
from sources.kube.decode.fields import MalformedObject
from sources.kube.surge.admission_policy import ADMISSION_POLICY, REACH, has_current_admission_policy, runs_cilium
from sources.kube.surge.hpa import read_autoscalers
from sources.kube.surge.related_objects import find_full_quota, find_scaled_budget, read_surroundings
from sources.runtime import Clock

_CACHED_FOR: Final = 60.0  # seconds; a surge that starts is checked again
PATCH_FAILED: Final = "a dry run of the patch failed"
NO_ADMISSION_POLICY: Final = (
    f"this release's admission policy {ADMISSION_POLICY} is missing; apply the chart with this policy"
)


class ObstacleFinder:
    """Checks whether a pod can surge, and caches the result per ReplicaSet.

    Each check takes about ten API requests.
    """

    def __init__(self, api: KubeApi, *, clock: Clock, namespace: str) -> None:
        self._api = api
        self._clock = clock
        self._namespace = namespace
        self._found: dict[tuple[Owner | None, bool], tuple[float, str | None]] = {}
        self._autoscalers: dict[str, tuple[float, Mapping[tuple[str, str], Autoscaler]]] = {}

    def find(self, pod: Pod, *, patching: bool, fresh: bool = False) -> str | None:
        """Return why a pod cannot surge, or None if it can.

        The patch is tried as a dry run if the caller may patch pods. With `patching`, it must have that right.
        Only the message of an error carries a cause.
        """
        now = self._clock.monotonic()
        key = (pod.owner, patching)
        found = {other: cached for other, cached in self._found.items() if now - cached[0] < _CACHED_FOR}
        if fresh or key not in found:
            try:
                tries = patching or may_patch_pods(self._api, pod.namespace) is True
                why = self.look(pod, patching=tries)
                if patching and why is None and not has_current_admission_policy(self._api):
                    why = with_cause(NO_ADMISSION_POLICY, CheckCause.API_ERROR)
                # An observer predicts what enforcing would do, and enforcing opens this admission policy.
                found[key] = now, None if not patching and cause_of(why) is PatchCause.OUT_OF_REACH else why
            except (ApiError, MalformedObject) as error:
                why = f"the objects needed to check the surge could not be read: {error}"
                found[key] = now, with_cause(why, CheckCause.API_ERROR)
        self._found = found
        return found[key][1]

    def obstacle(self, pod: Pod) -> str | None:
        """Return why this process cannot surge a pod, or None if it can."""
        return self.find(pod, patching=True)

    def look(self, pod: Pod, *, patching: bool) -> str | None:
        """Return why a pod cannot surge, or None if it can, bypassing the cache.

        Raises:
            ApiError, MalformedObject: something could not be read.
        """
        if patching and may_patch_pods(self._api, pod.namespace) is False:
            why = f"the descheduler lacks permission to patch pods in {pod.namespace}; apply the chart with this policy"
            return with_cause(why, CheckCause.API_ERROR)
        raw = patches.read_pod(self._api, pod)
        if raw is None or not patches.is_attached(raw):
            return with_cause(f"{pod} has changed or is gone", CheckCause.API_ERROR)
        if (obstacle := self.look_around(pod, raw)) is not None:
            return obstacle
        self._autoscalers_in(pod.namespace)  # an error must make the surge wait, and not pass for "no autoscaler"
        return self._try_patch(pod, raw) if patching else None

    def look_around(self, pod: Pod, raw: patches.RawPod) -> str | None:
        """Return which other object keeps a freshly read pod from surging, or None.

        Raises:
            ApiError, MalformedObject: something could not be read.
        """
        surroundings = read_surroundings(self._api, raw)
        why = (
            why_selection_changes(pod, surroundings.selectors)
            or why_adopted(pod, surroundings.controllers)
            or surroundings.full_quota
        )
        return why or (None if kind_by_hash(pod.labels).native else self._check_foreign_kind(pod))

    def check_quotas(self, pod: Pod, *, copies: int) -> str | None:
        """Return why a pod's namespace may lack the quota for so many more like it, or None."""
        try:
            raw = patches.read_pod(self._api, pod)
            return f"{pod} is gone" if raw is None else find_full_quota(self._api, raw, copies=copies)
        except (ApiError, MalformedObject) as error:
            return f"the quotas could not be read: {error}"

    def find_autoscaler(self, ref: WorkloadRef) -> Autoscaler | None:
        """Return a workload's autoscaler, or None if it has none or that cannot be read."""
        try:
            return self._autoscalers_in(ref.namespace).get((ref.kind, ref.name))
        except ApiError, MalformedObject:
            return None

    def _autoscalers_in(self, namespace: str) -> Mapping[tuple[str, str], Autoscaler]:
        now = self._clock.monotonic()
        found = {other: cached for other, cached in self._autoscalers.items() if now - cached[0] < _CACHED_FOR}
        if namespace not in found:
            found[namespace] = now, read_autoscalers(self._api, namespace)
        self._autoscalers = found
        return found[namespace][1]

    def _check_foreign_kind(self, pod: Pod) -> str | None:
        kind = kind_by_hash(pod.labels)
        if runs_cilium(self._api):
            return f"removing {kind.hash_label} would change its Cilium identity"
        if budget := find_scaled_budget(self._api, pod):
            return f"PDB {budget} would count the {kind.name}'s replicas twice, unless it sets minAvailable to a number"
        return None

    def _try_patch(self, pod: Pod, raw: patches.RawPod) -> str | None:
        move = f"{self._namespace}/{pod.uid}"
        if (stand_in := patches.read_stand_in(self._api, pod)) is None:
            return with_cause(f"the ReplicaSet of {pod} has changed or is gone", CheckCause.API_ERROR)
        try:
            patches.detach(self._api, raw, move=move, deadline=self._clock.now(), stand_in=stand_in, dry_run=True)
        except ApiError as error:
            return with_cause(f"{PATCH_FAILED}: {error}", _classify(error))
        return None


def _classify(error: ApiError) -> PatchCause:
    # Only the API server's words tell which of its admission plugins refused.
    if REACH in str(error):
        return PatchCause.OUT_OF_REACH
    if "ownerRef" in str(error):
        return PatchCause.OWNERS_REFUSED
    return PatchCause.WEBHOOK_DENIED if "denied the request" in str(error) else PatchCause.PATCH_FAILED
