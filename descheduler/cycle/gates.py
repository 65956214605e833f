"""Lifts the scheduling gates that the steering webhook has left behind, also in a dry run and on a standby."""

import logging
from typing import Final

from policies.model.policy import Policy
from policies.placement.steering import is_gated_for_rollback
from policies.values.cluster import PODS, Cluster
from policies.values.pods import Pod
from policies.values.steering import NOMINATED_WITHIN, ROLLS_BACK, STEERED_TO
from sources.kube.api import ApiError, KubeApi
from sources.kube.decode.fields import MalformedObject
from sources.kube.gates import lift_gate, list_gated

_LOG: Final = logging.getLogger("descheduler.gates")
_MARKS: Final = frozenset({STEERED_TO, ROLLS_BACK})


def lift_forgotten_gates(api: KubeApi, cluster: Cluster | None, policy: Policy) -> None:
    """Lift our gate from the pods that the webhook has had its time for. Without a snapshot, lift it from all."""
    if cluster is not None and PODS not in cluster.unreadable:
        suspected = any(pod.gated and not _MARKS.isdisjoint(pod.annotations) for pod in cluster.pods.values())
    else:
        suspected = policy.steering.gates or policy.steers_by_webhook
    try:
        gated = list_gated(api) if suspected else []
    except ApiError as error:
        _LOG.debug("failed to list the gated pods: %s", error)
        return
    for unbound in gated:
        if cluster is None or _is_forgotten(unbound.pod, cluster):
            try:
                lift_gate(api, unbound)
            except (ApiError, MalformedObject) as error:
                _LOG.warning("failed to lift the scheduling gate of %s: %s", unbound.pod, error)
            else:
                _LOG.warning("lifted the scheduling gate of %s, which the steering webhook had left", unbound.pod)


def _is_forgotten(pod: Pod, cluster: Cluster) -> bool:
    old = cluster.pods.get(pod.annotations.get(ROLLS_BACK, ""))
    if old is not None and old.detached and not old.terminating and is_gated_for_rollback(pod, now=cluster.now):
        return False
    return cluster.now - pod.created_at > NOMINATED_WITHIN
