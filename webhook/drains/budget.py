"""Keeps the webhook's own PDB from delaying a drain in vain.

The PDB keeps the last Ready replica until another has started, which may be never. It lets an unready one go.
"""

import itertools
from typing import Final

from policies.drains.deadlines import deadline_of
from policies.drains.eligibility import is_evictable, why_not_held
from policies.drains.notices import is_draining
from policies.eviction.context import EvictionContext
from policies.values.cluster import PODS
from policies.values.drains import HOLDS
from policies.values.pods import Pod
from webhook.drains.caches import Caches

_ASKED_WITHIN: Final = 25.0  # seconds in which kubectl asks for the 110 pods of a full node
_MOST_PODS: Final = 300  # no eviction is answered meanwhile


class OwnBudget:
    """Tells when the replica in the pod `pod_name` should report not ready. Ask it regularly."""

    def __init__(self, caches: Caches, pod_name: str) -> None:
        self._caches = caches
        self._pod_name = pod_name
        self._kept_since: float | None = None
        self._stepped_down = False

    def why_stepping_down(self) -> str | None:
        """Return a reason if the PDB keeps this replica on a draining node in vain, or has for `drains.deadline`."""
        pod = self._caches.index.find_pod(self._caches.namespace, self._pod_name)
        context = None if pod is None else self._caches.context_with(pod, None)
        if pod is None or context is None or not _is_last_on_draining_node(pod, context):
            self._kept_since = None
            self._stepped_down = False
            return None
        kept = pod.ready and not is_evictable(pod, context)
        if not self._stepped_down:
            self._kept_since = (self._kept_since or context.now) if kept else None
            overdue = context.now - (self._kept_since or context.now) >= context.policy.drains.deadline
            self._stepped_down = kept and (overdue or not self._is_needed(pod, context))
        if not self._stepped_down:
            return None
        return f"no other replica is Ready, and the PDB would keep this one on {pod.node}, which is being drained"

    def _is_needed(self, own: Pod, context: EvictionContext) -> bool:
        """Return whether an eviction is held, or a drain has yet to ask for a pod that may be."""
        caches = self._caches
        if caches.why_idle():
            return False
        holds = filter(None, (caches.watch.get(HOLDS, uid) for uid in caches.drains.holding()))
        held = (hold.pod_uid for hold in holds if context.now < deadline_of(hold, context.policy.drains))
        if any((pod := caches.watch.get(PODS, uid)) and not pod.terminating for uid in held):
            return True
        if context.now - (self._kept_since or context.now) >= _ASKED_WITHIN:
            return False
        nodes = dict.fromkeys([own.node or "", *reversed(dict(caches.drains.closures))])
        pods = itertools.islice((pod for node in nodes for pod in caches.pods_on(node)), _MOST_PODS)
        unasked = (pod for pod in pods if caches.watch.get(HOLDS, pod.uid) is None)
        return any(why_not_held(pod, caches.context_with(pod, ())) is None for pod in unasked)


def _is_last_on_draining_node(pod: Pod, context: EvictionContext) -> bool:
    others = (other for other in context.cluster.pods.values() if other.uid != pod.uid and not other.terminating)
    node = context.cluster.nodes.get(pod.node or "")
    return node is not None and (is_draining(node) or not node.ready) and not any(other.ready for other in others)
