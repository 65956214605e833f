"""What a replica of the webhook knows without asking: the policy, the pause and the watched objects."""

import math
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from policies.drains.eligibility import find_drain_halt, is_observed
from policies.drains.holds import steady_after, why_waiting
from policies.eviction.context import EvictionContext, live_context
from policies.eviction.known_load import KnownLoad
from policies.values.cluster import LEASES, PODS
from policies.values.controls import Controls
from policies.values.drains import EvictionHold
from policies.values.messages import IdleCause, with_cause
from policies.values.pods import Pod
from policies.values.status import State
from sources.kube.api import KubeApi
from sources.kube.holds import holds_of
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.leases import PAUSE, decode_pause, leases_path
from sources.kube.listing import WatchedKind, by_name
from sources.kube.workload_index import INDEXED_KINDS, WorkloadIndex, workload_name
from sources.runtime import Clock, Health
from webhook.drains.index import DrainIndex
from webhook.reviewer import CurrentPolicy

_DISCREET: Final = {State.PAUSED: "Bayplan is paused", State.POLICY_REJECTED: "the newest policy was rejected"}
_ROUNDING: Final = 0.001
_PAGE: Final = 200  # pods; no answer is given while a page is parsed


class Caches:
    """The caches of one replica. The caller starts or steps `watch`."""

    def __init__(self, api: KubeApi, policy: CurrentPolicy, *, namespace: str, clock: Clock, health: Health) -> None:
        select = {"fieldSelector": f"metadata.name={PAUSE}"}
        pause = WatchedKind(name=LEASES, path=leases_path(namespace), decode=decode_pause, key=by_name, select=select)
        indexed = (replace(kind, page=_PAGE) if kind.name == PODS else kind for kind in INDEXED_KINDS)
        settings = WatchSettings(kinds=(*indexed, holds_of(namespace), pause), clock=clock, health=health)
        self.namespace = namespace
        self.policy = policy
        self.watch = ClusterWatch(api, settings=settings, on_change=self._heard)
        self.index = WorkloadIndex(self.watch)
        self.drains = DrainIndex(self.watch.server_time.now)

    def pods_on(self, node: str) -> Iterator[Pod]:
        return (pod for uid in self.drains.pods_on(node) if (pod := self.watch.get(PODS, uid)) is not None)

    def context_of(self, pod: Pod, hold: EvictionHold | None) -> EvictionContext:
        """Return a context whose cluster has only a pod, its workload, its replacement and one other detached pod.

        The other replicas may be thousands, so they are added only if they may make the replacement needless.
        """
        uids = (hold.replacement_uid, self.index.find_drained_sibling(pod, self.namespace)) if hold else ()
        context = self.context_with(pod, filter(None, uids))
        workload = context.cluster.workloads.get(hold.workload) if hold and hold.workload else None
        if hold is None or workload is None or pod.detached is None or why_waiting(hold, pod, context) is None:
            return context
        seconds = steady_after(hold, pod, context)
        before = context.now - seconds + _ROUNDING if seconds else math.inf
        whole = self.index.count_ready(pod.namespace, workload_name(pod), before=before) >= (workload.wanted or 0)
        return self.context_with(pod, None) if whole else context

    def context_with(self, pod: Pod, siblings: Iterable[str] | None) -> EvictionContext:
        """Return a context whose cluster has a pod, its workload and the siblings of these UIDs (None: all)."""
        policy = self.policy.current.policy
        cluster = self.index.cut_pod(pod, siblings)
        return live_context(
            replace(cluster, unreadable={**cluster.unreadable, **self.watch.troubles()}),
            policy,
            observing=is_observed(policy, pod.namespace),
            own_namespace=self.namespace,
            controls=self._controls(),
            load=KnownLoad(measured=cluster.nodes),
            records=None,
            lookups=None,
        )

    def why_idle(self) -> str | None:
        """Return why this replica lets every eviction pass, or None. Any team can ask, so it quotes nobody."""
        if kind := next(iter(self.watch.troubles()), None):
            return with_cause(f"{kind} could not be read", IdleCause.BLIND)
        if (halt := find_drain_halt(self.policy.current.policy, self._controls())) is None:
            return None
        return with_cause(_DISCREET.get(halt.state, halt.message), IdleCause.HALTED)

    def _controls(self) -> Controls:
        return Controls(pause=self.watch.get(LEASES, PAUSE), rejection=self.policy.trouble)

    def _heard(self, change: ObjectChange) -> None:
        self.index.heard(change)
        self.drains.heard(change)
