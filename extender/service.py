"""The wiring of one extender replica.

`ExtenderService` builds the caches, the handler that answers from them, and the workers that keep them current. It then
adds the two HTTP applications: one for kube-scheduler, and one for operators. `background.py` runs the workers, and
`readiness.py` reports on them.

The service is built after the worker process forks, since threads do not survive a fork.
"""

import sys
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any, Final

from flask import Flask

from extender.background import BackgroundWork
from extender.caches import CompiledPolicy
from extender.explanation import explain
from extender.gauges import Gauges
from extender.handler import ExtenderHandler
from extender.http.admin import AdminServer, create_admin_app
from extender.http.app import create_app
from extender.http.open_calls import OpenCalls
from extender.lease import PlanAcknowledgement
from extender.page.drains import HoldWatch
from extender.page.frames import FrameReader
from extender.page.live import LivePage
from extender.readiness import Readiness, only_shows_page
from extender.replica_state import ReplicaState, WatchDispatcher, watched_kinds
from extender.scores.polling import Poller, SignalExpirer, SignalSourceConfig, Sources
from extender.scores.standby import SchedulerLease, Standby
from extender.waiting.requeue import Waker
from extender.waiting.requeue_after_veto import VetoWaker
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.placement.explanation import describe_nodes
from policies.values.cluster import NODES, PLANS, PODS, RECORDS, SLOTS
from policies.values.drains import EvictionHold
from policies.values.pods import Pod
from sources.kube.api import ApiError, KubeApi, ServerTime, TimedApi
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.heartbeats import Replica, ReplicaLease
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.listing import LEAN_PODS, WatchedKind
from sources.policy_file import PolicyFile
from sources.prometheus.health_metric import CrashCollector, GuardedCollector
from sources.runtime import Clock, Health, SystemClock
from sources.signals.factory import keeps_reader
from sources.signals.prober import Prober, RunProbes
from sources.signals.probing import Targets
from sources.signals.reader import Inventory

# While another thread computes, a call waits this long for the GIL after each socket or numpy operation. A large call
# has dozens of those. It takes 17 ms with an interval of 0.5 ms, and 7 ms with 0.1 ms or less.
_SWITCH_EVERY: Final = 0.0001
# The kinds of object whose changes the replica confirms in its Lease, and those that can change where a pod may go.
_ACKNOWLEDGED: Final = frozenset({RECORDS, PLANS, SLOTS})
_PLACING: Final = _ACKNOWLEDGED | {NODES, PODS}
_WAKES_WITHIN: Final = 3.0  # commands wait 5 s for an answer, and then ask the next replica
_WAKING: Final = "this replica was on standby, and is still reading the nodes' load"


@dataclass(frozen=True, slots=True, kw_only=True)
class ExtenderDependencies:
    """The dependencies and settings of a replica.

    `identity` is the pod's name, or the host's outside a pod. `close` ends the API's open watches, so that their
    threads return. `tls_trouble` returns why kube-scheduler cannot connect, or an empty string. Without `admin_port`
    there is no admin listener, and without `run_probes` queries are not checked. With `page`, the admin listener also
    serves the live page. With `private_diagnostics`, it names pods only on loopback. `scheduler_lease` names the Lease
    of a kube-scheduler in the same pod.
    """

    api: KubeApi
    policy_file: PolicyFile
    open_sources: Callable[[SignalSourceConfig], Sources]
    namespace: str
    identity: str
    close: Callable[[], None]
    tls_trouble: Callable[[], str] = str
    admin_host: str = "127.0.0.1"
    admin_port: int | None = 0
    clock: Clock = field(default_factory=SystemClock)
    run_probes: RunProbes | None = None
    page: bool = False
    private_diagnostics: bool = False
    scheduler_lease: str | None = None


class ExtenderService:
    """One replica: `start` begins its tasks, `drain` marks it not ready, `stop` ends the tasks.

    With a simulated clock, call `step` instead of `start`.
    """

    def __init__(self, deps: ExtenderDependencies) -> None:
        # What all parts share.
        self._deps = deps
        self._replica = Replica(deps.namespace, deps.identity)
        self._draining = threading.Event()
        self.health = Health(deps.clock)
        self.memory = ReplicaState(self._compile(deps.policy_file.current))
        self._clock = ServerTime(deps.clock)
        self._api = TimedApi(deps.api, self._clock)

        # What decides about pods, and has the refused ones retried.
        self._handler = ExtenderHandler(self.memory, self._clock)
        self._waker = self._make_waker()

        # What keeps the memory current, and tells the descheduler what this replica knows.
        self._standby = Standby(deps.clock, spare=self._is_spare)
        self._election = self._make_election_watch()
        self._poller = self._make_poller()
        self._expirer = SignalExpirer(self.memory, clock=self._clock)
        self._watch = self._make_cluster_watch()
        self._holds = HoldWatch(
            self._api, self.memory, namespace=deps.namespace, clock=deps.clock, heard=self._heard_hold
        )
        self._prober = self._make_prober()
        self._lease = self._make_lease()

        # What kube-scheduler and operators call.
        calls = OpenCalls(deps.clock)
        self.readiness = self._make_readiness(calls)
        self._register_metrics()
        self.app: Flask = create_app(
            self._handler, self.memory.metrics, clock=deps.clock, on_call=self._standby.use, calls=calls
        )
        self.admin = None if deps.admin_port is None else self._make_admin_server(deps.admin_host, deps.admin_port)

        self._background = self._make_background_work()

    def start(self) -> None:
        """Start the threads that watch, poll, renew the Lease and serve the admin listener."""
        sys.setswitchinterval(_SWITCH_EVERY)
        self._deps.policy_file.listen(self.use_policy)
        self._background.start()

    def step(self) -> None:
        """Run the background work that is due, once, in the calling thread.

        This needs an API client whose watches return after delivering their queued events, instead of blocking.
        """
        self._background.step()

    def drain(self) -> None:
        """Report not ready, but keep answering."""
        self._draining.set()

    def stop(self, *, within: float = 1.0) -> None:
        self._draining.set()
        self._background.stop(within=within)
        self._poller.sources.close()
        self._deps.close()
        self._watch.join(within)

    def explain(self, namespace: str, name: str, scheduler: str = "") -> dict[str, Any] | None:
        """Return the filter and prioritize results for a pod on every known node; None if there is no such pod.

        `scheduler` overrides the pod's scheduler name.
        """
        path = f"/api/v1/namespaces/{namespace}/pods/{name}"
        try:
            pod = decode_checked(self._handler.decode_pod, self._api.request("GET", path, timeout=5.0).body)
        except ApiError, MalformedObject:
            return None
        if not self._refresh():
            return {"error": _WAKING}
        pod = replace(pod, scheduler_name=scheduler or pod.scheduler_name)
        known = explain(pod, dict(self.memory.cache.nodes), handler=self._handler, nodes=self.memory.scores)
        return known | {"policyHash": self.memory.compiled_policies.current.digest}

    def nodes(self) -> dict[str, Any]:
        """Describe every known node, independent of any pod."""
        if not self._refresh():
            return {"error": _WAKING}
        scores = self.memory.scores
        rows = describe_nodes(dict(self.memory.cache.nodes), scores.ratings, scores.standing)
        return {"nodes": rows, "policyHash": self.memory.compiled_policies.current.digest}

    def use_policy(self, loaded: LoadedPolicy) -> None:
        """Apply a changed policy: reopen its signal sources and recompute all scores."""
        old_sources = self._poller.sources
        old_policy = self.memory.compiled_policies.current.policy
        if not keeps_reader(old_policy, loaded.policy):
            self._poller.sources = self._open_sources(loaded)
        self.memory.compiled_policies.current = self._compile(loaded)
        # Consolidation needs more of each pod than the cache keeps otherwise.
        if old_policy.consolidates != loaded.policy.consolidates:
            self._watch.decode_again(self._pod_kind())
        self._standby.use()  # even a replica on standby tries a new policy's queries
        self._poller.hurry()
        self.memory.scores.follow(old_policy.signals, now=self._clock.now())
        self.memory.nudged.set()  # the new policy may let waiting pods pass
        self._background.stir()
        if old_sources is not self._poller.sources:
            old_sources.close()

    def _refresh(self) -> bool:
        """Have a replica on standby read the nodes' load, and return whether its scores are current."""
        return self._standby.refresh(within=_WAKES_WITHIN)

    def _compile(self, loaded: LoadedPolicy) -> CompiledPolicy:
        return CompiledPolicy.of(loaded.policy, digest=loaded.hash, own_namespace=self._deps.namespace)

    def _make_waker(self) -> Waker:
        vetoed = VetoWaker(
            self._api, self.memory, node_to_preempt_on=self._handler.node_to_preempt_on, clock=self._clock
        )
        return Waker(self._api, self._replica, self.memory, clock=self._clock, vetoed=vetoed)

    def _is_spare(self) -> bool:
        """Return whether no scheduler uses this replica's scores, so that it may go on standby and poll rarely."""
        # After a pause, Prometheus still has the readings that were missed. The other sources do not.
        if self.memory.compiled_policies.current.policy.signals.source != "prometheus":
            return False
        if only_shows_page(self.memory):
            return self._deps.admin_port is not None
        return self._election is not None and self._election.is_held_elsewhere()

    def _make_election_watch(self) -> SchedulerLease | None:
        deps = self._deps
        if not deps.scheduler_lease:
            return None
        own_pod = (deps.namespace, deps.identity)
        return SchedulerLease(
            self._api, deps.scheduler_lease, own_pod=own_pod, clock=deps.clock, on_leader_change=self._standby.use
        )

    def _make_poller(self) -> Poller:
        sources = self._open_sources(self._deps.policy_file.current)
        return Poller(self.memory, sources, clock=self._clock, asks_at=self._clock.latest, standby=self._standby)

    def _open_sources(self, loaded: LoadedPolicy) -> Sources:
        cache = self.memory.cache
        return self._deps.open_sources(
            SignalSourceConfig(
                policy=loaded.policy,
                inventory=lambda: Inventory(nodes=dict(cache.nodes), bound=cache.pods),
                pods=cache.pods,
                health=self.health,
                clock=self._clock,
                by_workload=self._deps.page,
                rests=self._standby.rests,
            )
        )

    def _make_cluster_watch(self) -> ClusterWatch:
        settings = WatchSettings(
            kinds=watched_kinds(self._deps.namespace, self._pod_kind()),
            server_time=self._clock,
            health=self.health,
            clock=self._deps.clock,
        )
        dispatch = WatchDispatcher(memory=self.memory, clock=self._clock, election=self._election)

        def on_change(change: ObjectChange) -> None:
            dispatch(change)
            if change.kind in _PLACING:
                self._background.placement_idler.stir()
            if change.kind in _ACKNOWLEDGED:
                self._background.lease_idler.stir()

        return ClusterWatch(self._api, settings=settings, on_change=on_change)

    def _pod_kind(self) -> WatchedKind[Pod]:
        return replace(LEAN_PODS, decode=self.memory.compiled_policies.current.decode_pod)

    def _make_prober(self) -> Prober:
        deps = self._deps
        return Prober(
            deps.run_probes,
            policy=lambda: deps.policy_file.current.policy,
            targets=self._probe_targets,
            clock=deps.clock,
        )

    def _probe_targets(self, policy: Policy) -> Targets | None:
        if not self._watch.synced or self._standby.outdated:
            return None
        cache = self.memory.cache
        return Targets.of(policy, nodes=dict(cache.nodes), pods=cache.pods(), at=self._clock.latest())

    def _make_lease(self) -> ReplicaLease:
        # Use the API server's clock, so that one read of the Lease shows whether this replica is alive.
        server_time = self._watch.server_time
        api = TimedApi(self._api, server_time)
        word = PlanAcknowledgement(self.memory, synced=lambda: self._watch.synced, clock=self._clock)
        return ReplicaLease(api, self._replica, clock=server_time, word=word)

    def _heard_hold(self, before: EvictionHold | None, after: EvictionHold | None) -> None:
        self.memory.rollbacks.heard(before, after, now=self._clock.now())
        if after is not None and after.rollback is not None:
            self._background.lease_idler.stir()

    def _make_readiness(self, calls: OpenCalls) -> Readiness:
        return Readiness(
            memory=self.memory,
            replica=self._replica,
            health=self.health,
            calls=calls,
            watch=self._watch,
            lease=self._lease,
            poller=self._poller,
            prober=self._prober,
            waker=self._waker,
            standby=self._standby,
            policy_file=self._deps.policy_file,
            tls_trouble=self._deps.tls_trouble,
            draining=self._draining,
            clock=self._clock,
        )

    def _register_metrics(self) -> None:
        gauges = Gauges(self.memory, self._deps.policy_file, clock=self._clock, standby=lambda: self._standby.outdated)
        registry = self.memory.metrics.registry
        registry.register(GuardedCollector(self.health, *gauges.groups()))
        registry.register(CrashCollector("extender", self.health))

    def _make_admin_server(self, host: str, port: int) -> AdminServer:
        app = create_admin_app(
            self.readiness,
            self.memory.metrics.registry,
            self.explain,
            nodes=self.nodes,
            private_diagnostics=self._deps.private_diagnostics,
        )
        if self._deps.page:
            reader = FrameReader(self.memory, paced=True, holds=self._holds)
            title = f"{self._deps.namespace}/{self._deps.identity}"
            page = LivePage(reader, title=title, clock=self._clock, warnings=self._page_warnings, on_view=self._refresh)
            app.register_blueprint(page.routes)
        return AdminServer(app, host=host, port=port)

    def _page_warnings(self) -> Iterator[str]:
        who = "page's process" if only_shows_page(self.memory) else "extender"
        yield from (f"The {who} is not ready; unmet condition: {name}" for name in self.readiness.lacking())
        yield from self.readiness.remarks()
        if self._standby.outdated:
            yield _WAKING.capitalize()

    def _make_background_work(self) -> BackgroundWork:
        return BackgroundWork(
            memory=self.memory,
            health=self.health,
            clock=self._deps.clock,
            server_clock=self._clock,
            watch=self._watch,
            poller=self._poller,
            expirer=self._expirer,
            prober=self._prober,
            policy_file=self._deps.policy_file,
            lease=self._lease,
            waker=self._waker,
            election=self._election,
            holds=self._holds,
            admin=self.admin,
        )
