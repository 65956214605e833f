"""Nominate planned pods to their nodes, and clear the nominations when the plan fails."""

import logging
from collections import Counter
from collections.abc import Iterator
from typing import Final

from descheduler.evictor import pod_path
from policies.plans.reservations import PlanKinds, PodKind, remaining_counts
from policies.values.cluster import Cluster
from policies.values.plans import Plan
from policies.values.pods import Pod
from sources.kube import api
from sources.kube.api import MERGE_PATCH, KubeApi

_LOG: Final = logging.getLogger("descheduler.planning.nominating")
_CALL_SECONDS: Final = 2.0


class Nominator:
    """Sets `status.nominatedNodeName` on planned pods, so that kube-scheduler tries their node first.

    This is off by default and matters only if kube-scheduler considers just a sample of the nodes. A pod without a
    nomination is then still placed, but later. Each pod is nominated only once, because kube-scheduler may clear a
    nomination on purpose.
    """

    def __init__(self, api: KubeApi, plan: Plan) -> None:
        self._api = api
        self._plan = plan
        self._tried: dict[str, str] = {}

    def nominate(self, cluster: Cluster) -> None:
        """Nominate the planned pods that are currently pending."""
        for pod, node in pending_nominations(self._plan, cluster):
            if pod.uid not in self._tried:
                self._tried[pod.uid] = node
                self._patch(pod, node)

    def take_back(self, cluster: Cluster) -> None:
        """Clear this plan's nominations from pods that are still pending.

        Otherwise, kube-scheduler would reserve the node's capacity forever for a pod with `preemptionPolicy: Never`.
        """
        for uid, node in self._tried.items():
            pod = cluster.pods.get(uid)
            if pod is not None and _waits(pod) and pod.nominated_node == node:
                self._patch(pod, None)

    def _patch(self, pod: Pod, node: str | None) -> None:
        body = {"metadata": {"uid": pod.uid}, "status": {"nominatedNodeName": node}}
        try:
            self._api.request(
                "PATCH",
                f"{pod_path(pod)}/status",
                body=body,
                content_type=MERGE_PATCH,
                timeout=_CALL_SECONDS,
            )
        except api.ApiError as error:
            _LOG.warning("failed to set the nominated node of %s to %s: %s", pod, node or "none", error)


def pending_nominations(plan: Plan, cluster: Cluster) -> Iterator[tuple[Pod, str]]:
    """Yield each pending planned pod with its target node, up to the number that the node still expects."""
    left: dict[PodKind, Counter[str]] = {}
    for place, count in remaining_counts(plan, cluster.pods.values()).items():
        left.setdefault(place.kind, Counter())[place.node] = count
    waiting = sorted((pod for pod in cluster.pods.values() if _waits(pod)), key=lambda pod: pod.uid)
    kinds = PlanKinds.of_plan(plan)
    for pod in waiting:
        kind = kinds.of(pod)
        if pod.nominated_node is not None and kind in left:
            left[kind][pod.nominated_node] -= 1
    for pod in waiting:
        node = _place(pod, kinds.of(pod), plan, left)
        if node is not None and pod.nominated_node is None:
            yield pod, node


def _place(pod: Pod, kind: PodKind | None, plan: Plan, left: dict[PodKind, Counter[str]]) -> str | None:
    if pod.uid in plan.pins:
        return plan.pins[pod.uid].target
    if kind is None or kind not in left or pod.nominated_node is not None:
        return None
    node = min((name for name, count in left[kind].items() if count > 0), default=None)
    if node is not None:
        left[kind][node] -= 1
    return node


def _waits(pod: Pod) -> bool:
    return pod.node is None and not (pod.ended or pod.terminating or pod.gated)
