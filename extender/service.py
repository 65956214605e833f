"""The wiring of one extender replica: its state, background tasks, and webhook and admin applications.

It is built after the worker process forks, since threads do not survive a fork.
"""

import gc
import sys
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import starmap
from typing import Any, Final

from flask import Flask

from extender.caches import CompiledPolicy
from extender.gauges import Gauges
from extender.handler import ExtenderHandler, HandlerState, explain
from extender.http.admin import AdminServer, Readiness, create_admin_app
from extender.http.app import create_app
from extender.idling import Idler
from extender.lease import PlanAcknowledgement
from extender.own_pdb import is_kept_in_vain
from extender.page.drains import HoldWatch
from extender.page.frames import FrameReader
from extender.page.live import LivePage
from extender.replica_state import ReplicaState, WatchDispatcher, watched_kinds
from extender.scores.polling import Poller, SignalExpirer, SignalSourceConfig, Sources
from extender.scores.standby import SchedulerLease, Standby
from extender.waiting.requeue import OwnPod, Waker
from extender.waiting.requeue_after_veto import VetoWaker
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.placement.explanation import describe_nodes
from policies.scope import owners
from policies.values.cluster import NODES, PLANS, PODS, RECORDS, SLOTS
from policies.values.messages import RemarkCause, cause_of, prefixed, with_cause
from policies.values.pods import Pod
from sources.kube.api import ApiError, KubeApi, ServerTime, TimedApi
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.heartbeats import Replica, ReplicaLease
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.listing import LEAN_PODS, WatchedKind
from sources.policy_file import PolicyFile
from sources.prometheus.health_metric import CrashCollector, GuardedCollector
from sources.runtime import COLLECTOR, Clock, Health, SystemClock, supervise
from sources.signals.factory import keeps_reader
from sources.signals.prober import Prober, RunProbes
from sources.signals.probing import Targets
from sources.signals.reader import Inventory

Task = Callable[[threading.Event], None]
# While another thread computes, a call waits this long for the GIL after each socket or numpy operation, of which a
# large one has dozens: it takes 17 ms at 0.5 ms, and 7 ms at 0.1 ms or less.
_SWITCH_EVERY: Final = 0.0001
# A call about 5,000 nodes makes 5,000 short-lived objects, which should not trigger GC. `_freeze_heap` does full
# passes.
_COLLECT: Final = (50_000, 20, 1_000_000)
_SETTLE_EVERY: Final = 60.0
_SETTLE_WHILE_LISTING: Final = 0.5  # one collection of all pods would stall the first requests
_PLANS_EVERY: Final = 0.1
_PINS_EVERY: Final = 0.5
# A Lease that acknowledges no plan aborts the running one, so a restarted replica waits this long to sync first.
_KNOWS_WITHIN: Final = 1.0
_LOOKS_EVERY: Final = 0.02
# Two and a half bookmark intervals: a watch silent for longer may be out of date.
_SILENT_FOR: Final = 150.0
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
        self._deps = deps
        self._stopping = threading.Event()
        self._draining = threading.Event()
        self._threads: list[threading.Thread] = []
        self._stepped = False
        self.health = Health(deps.clock)
        self.memory = ReplicaState.under(self._compile(deps.policy_file.current))
        self._clock = ServerTime(deps.clock)
        self._api = TimedApi(deps.api, self._clock)
        self._handler = self._make_handler()
        self._waker = self._make_waker()
        self._standby = Standby(deps.clock, spare=self._is_spare)
        self._election = self._follow_election()
        sources = self._open(deps.policy_file.current)
        self._poller = Poller(
            self.memory, sources, clock=self._clock, asks_at=self._clock.latest, standby=self._standby
        )
        self._ager = SignalExpirer(self.memory, clock=self._clock)
        self._idler = Idler(deps.clock, busy=self._is_busy)
        self._lease_idler = Idler(deps.clock, busy=self._acknowledges)
        self._watch = self._follow()
        self._holds = HoldWatch(self._api, self.memory, namespace=deps.namespace, clock=deps.clock)
        self._prober = Prober(
            deps.run_probes,
            policy=lambda: deps.policy_file.current.policy,
            targets=self._targets,
            clock=deps.clock,
        )
        replica = Replica(deps.namespace, deps.identity)
        # Use the API server's clock, so that one read of the Lease shows whether this replica is alive.
        server_time = self._watch.server_time
        self._lease = ReplicaLease(
            TimedApi(self._api, server_time), replica, clock=server_time, word=self._make_acknowledgement()
        )
        self.readiness = self._make_readiness()
        gauges = Gauges(self.memory, deps.policy_file, clock=self._clock, standby=self.readiness.standby)
        self.memory.metrics.registry.register(GuardedCollector(self.health, *gauges.groups()))
        self.memory.metrics.registry.register(CrashCollector("extender", self.health))
        self.app: Flask = create_app(self._handler, self.memory.metrics, clock=deps.clock, on_call=self._standby.use)
        self.admin = None if deps.admin_port is None else self._listen(deps.admin_host, deps.admin_port)

    def start(self) -> None:
        """Start the threads that watch, poll, renew the Lease and serve the admin listener."""
        sys.setswitchinterval(_SWITCH_EVERY)
        self._deps.policy_file.listen(self.use_policy)
        self._watch.start(self._stopping)
        for name, task in self._tasks().items():
            thread = threading.Thread(target=self._supervise, args=(name, task), name=name, daemon=True)
            self._threads.append(thread)
            thread.start()

    def step(self) -> None:
        """Run the background work that is due, once, in the calling thread.

        This needs an API client whose watches return after delivering their queued events, instead of blocking.
        """
        self._watch.step(self._stopping)
        if self._election is not None:
            self._election.reflector.step(self._stopping)
        if self._watch.synced:
            if not self._stepped:
                self._stepped = True
                self.memory.siblings.read_watches = partial(self._watch.step, self._stopping)
                self._waker.wake_untracked_pods()
            self._poller.step()
        if self._deps.page:
            self._holds.step(self._stopping)
        self._ager.step()
        self.memory.plans.step(self._clock.monotonic())
        self.memory.room.step(synced=self._knows_cluster())
        self._index_pods()
        if not self._only_shows():
            self._lease.step()
        self._waker.step()

    def drain(self) -> None:
        """Report not ready, but keep answering."""
        self._draining.set()

    def stop(self, *, within: float = 1.0) -> None:
        """End all tasks."""
        self._draining.set()
        self._stopping.set()
        self._stir()
        for thread in self._threads:
            thread.join(within)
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
        except (ApiError, MalformedObject):
            return None
        if not self._refresh():
            return {"error": _WAKING}
        pod = replace(pod, scheduler_name=scheduler or pod.scheduler_name)
        objects = dict(self.memory.cache.nodes)
        known = explain(pod, list(objects), handler=self._handler, nodes=self.memory.scores, objects=objects)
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
        old = self._poller.sources
        before = self.memory.compiled_policies.current.policy
        if not keeps_reader(before, loaded.policy):
            self._poller.sources = self._open(loaded)
        self.memory.compiled_policies.current = self._compile(loaded)
        if before.consolidates != loaded.policy.consolidates:
            self._watch.decode_again(self._pod_kind())
        self._standby.use()  # every replica tries a new policy's queries
        self._poller.hurry()
        self.memory.scores.follow(before.signals, now=self._clock.now())
        self.memory.nudged.set()
        self._stir()
        if old is not self._poller.sources:
            old.close()

    def _stir(self) -> None:
        self._idler.stir()
        self._lease_idler.stir()

    def _is_busy(self) -> bool:
        plans = self.memory.plans
        return bool(
            plans.active_plan.obeyed or plans.waiting or plans.preempting or self.memory.waiting_pods.sleepers()
        )

    def _acknowledges(self) -> bool:
        """Return whether the Lease's annotations may change without a watch event."""
        return not (self._lease.idle or self._only_shows())

    def _tasks(self) -> dict[str, Task]:
        serving: dict[str, Task] = {} if self.admin is None else {"admin": self.admin.run}
        if self._deps.page:
            serving["drains"] = self._holds.run
        if self._election is not None:
            serving["election"] = self._election.reflector.run
        return serving | {
            "age": self._ager.run,
            "lease": self._keep_lease,
            "pins": self._step_pins,
            "plans": self._step_plans,
            "poll": self._poll,
            "policy": self._deps.policy_file.run,
            "queries": self._prober.run,
            "settle": self._freeze_heap,
            "wake": partial(self._waker.run, idler=self._idler),
        }

    def _supervise(self, name: str, task: Task) -> None:
        stop = self._stopping
        supervise(name, lambda: task(stop), stop=stop, health=self.health, clock=self._deps.clock)

    def _poll(self, stop: threading.Event) -> None:
        """Poll the signal sources, starting once the nodes are synced.

        An earlier poll would match no series and waste a whole polling interval.
        """
        self._await_sync(stop)
        if not stop.is_set():
            self._poller.poll()
            self._waker.wake_untracked_pods()
            self._poller.run(stop)

    def _keep_lease(self, stop: threading.Event) -> None:
        """Keep renewing the replica's Lease.

        The first renewal waits briefly for the caches to sync, so that a quick restart does not abort a plan.
        """
        ends = self._deps.clock.monotonic() + _KNOWS_WITHIN
        while not self._watch.synced and self._deps.clock.monotonic() < ends and not stop.wait(_LOOKS_EVERY):
            pass
        while not stop.is_set():
            if self._only_shows():
                self._lease_idler.wait(stop, _LOOKS_EVERY)
            else:
                self._lease.step()
                self._lease_idler.wait(stop, _LOOKS_EVERY, at_most=self._lease.due_in)
        if not self._only_shows():
            self._lease.give_up()

    def _only_shows(self) -> bool:
        """Return whether the webhook steers. No scheduler calls this replica then, and it writes nothing."""
        return self.memory.compiled_policies.current.policy.steers_by_webhook

    def _is_spare(self) -> bool:
        """Return whether only a viewer would use the scores. Other sources than Prometheus cannot make up for a gap."""
        if self.memory.compiled_policies.current.policy.signals.source != "prometheus":
            return False
        if self._only_shows():
            return self._deps.admin_port is not None
        return self._election is not None and self._election.is_held_elsewhere()

    def _refresh(self) -> bool:
        return self._standby.refresh(within=_WAKES_WITHIN)

    def _follow_election(self) -> SchedulerLease | None:
        deps = self._deps
        if not deps.scheduler_lease:
            return None
        pod = (deps.namespace, deps.identity)
        use = self._standby.use
        return SchedulerLease(self._api, deps.scheduler_lease, own_pod=pod, clock=deps.clock, on_handover=use)

    def _step_plans(self, stop: threading.Event) -> None:
        while not self._idler.wait(stop, _PLANS_EVERY):
            self.memory.plans.step(self._clock.monotonic())
            self.memory.room.step(synced=self._knows_cluster())

    def _step_pins(self, stop: threading.Event) -> None:
        """Track pinned and preferred nodes. Indexing all pods takes seconds, for which an active plan must not wait."""
        while not self._idler.wait(stop, _PINS_EVERY):
            if not self._only_shows():
                self._index_pods()

    def _index_pods(self) -> None:
        self.memory.pins.step(synced=self._knows_cluster(), now=self._clock.monotonic())
        samples = self.memory.compiled_policies.current.policy.steering.sample_nodes
        self.memory.detours.preferences.step(wanted=bool(samples) and self._watch.synced)

    def _knows_cluster(self) -> bool:
        return self._watch.synced and self._watch.stale_for() < _SILENT_FOR

    def _await_sync(self, stop: threading.Event) -> None:
        while not self._watch.synced and not stop.wait(0.1):
            pass

    def _freeze_heap(self, stop: threading.Event) -> None:
        """Periodically run the garbage collector and `gc.freeze()` the surviving objects.

        This keeps later collections short. A long collection would stall every request.
        """
        gc.set_threshold(*_COLLECT)
        while True:
            pause = _SETTLE_EVERY if self._watch.synced else _SETTLE_WHILE_LISTING
            COLLECTOR.set_aside()
            if stop.wait(pause):
                return

    def _compile(self, loaded: LoadedPolicy) -> CompiledPolicy:
        return CompiledPolicy.of(loaded.policy, digest=loaded.hash, own_namespace=self._deps.namespace)

    def _open(self, loaded: LoadedPolicy) -> Sources:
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

    def _targets(self, policy: Policy) -> Targets | None:
        if not self._watch.synced or self._standby.outdated:
            return None
        cache = self.memory.cache
        return Targets.of(policy, nodes=dict(cache.nodes), pods=cache.pods(), at=self._clock.latest())

    def _pod_kind(self) -> WatchedKind[Pod]:
        return replace(LEAN_PODS, decode=self.memory.compiled_policies.current.decode_pod)

    def _follow(self) -> ClusterWatch:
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
                self._idler.stir()
            if change.kind in _ACKNOWLEDGED:
                self._lease_idler.stir()

        return ClusterWatch(self._api, settings=settings, on_change=on_change)

    def _listen(self, host: str, port: int) -> AdminServer:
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
            page = LivePage(reader, title=title, clock=self._clock, warnings=self._warnings, on_view=self._refresh)
            app.register_blueprint(page.routes)
        return AdminServer(app, host=host, port=port)

    def _warnings(self) -> Iterator[str]:
        who = "page's process" if self._only_shows() else "extender"
        yield from (f"The {who} is not ready; unmet condition: {name}" for name in self.readiness.lacking())
        yield from self.readiness.remarks()
        if self._standby.outdated:
            yield _WAKING.capitalize()

    def _make_handler(self) -> ExtenderHandler:
        memory = self.memory
        return ExtenderHandler(
            HandlerState(
                compiled_policies=memory.compiled_policies,
                nodes=memory.scores,
                node_objects=memory.cache.nodes,
                congests=lambda pod, node: memory.scores.congests(pod, node, records=memory.ledger.of(owners(pod))),
                ledger=memory.ledger,
                waiting_pods=memory.waiting_pods,
                plans=memory.plans,
                clock=self._clock,
                nudged=memory.nudged,
                refused_at=memory.cache.refused_at,
                kept_room=lambda pod: memory.room.kept.closed_to(pod),  # noqa: PLW0108  # `kept` is replaced
                replicas=memory.replicas,
                siblings=memory.siblings,
                vetoes=memory.vetoes,
                reservations=memory.reservations,
                detours=memory.detours,
                pins=memory.pins,
            )
        )

    def _make_waker(self) -> Waker:
        own_pod = OwnPod(self._deps.namespace, self._deps.identity)
        vetoed = VetoWaker(
            self._api, self.memory, node_to_preempt_on=self._handler.node_to_preempt_on, clock=self._clock
        )
        return Waker(self._api, own_pod, self.memory, clock=self._clock, vetoed=vetoed)

    def _make_acknowledgement(self) -> PlanAcknowledgement:
        return PlanAcknowledgement(
            self.memory.plans,
            synced=lambda: self._watch.synced,
            clock=self._clock,
            schedulers=lambda: self.memory.compiled_policies.current.policy.scope.scheduler_names,
            reservations=self._known_reservations,
            enforce=lambda: self.memory.compiled_policies.current.policy.enforce,
        )

    def _known_reservations(self) -> list[str] | None:
        names = self.memory.reservations.known(now=self._clock.now())
        return names if self.memory.compiled_policies.current.policy.steering.reserve_destination else None

    def _make_readiness(self) -> Readiness:
        return Readiness(
            compiled_policies=self.memory.compiled_policies,
            health=self.health,
            conditions={
                "nodes and pods are known": self._knows_cluster,
                "own Lease is renewed": lambda: self._only_shows() or self._lease.fresh,
                "TLS files can be used": lambda: not self._deps.tls_trouble(),
                "not stopping": lambda: not self._draining.is_set(),
                "own PDB blocks no drain": lambda: (
                    not is_kept_in_vain(self.memory.cache, namespace=self._deps.namespace, name=self._deps.identity)
                ),
            },
            remarks=lambda: dict.fromkeys(self._remarks()),
            plan=lambda: self.memory.plans.active_plan.version,
            resources=lambda: self.memory.scores.coverage.describe(self._resources()),
            awaits_signals=self._awaits_signals,
            standby=lambda: self._standby.outdated,
        )

    def _awaits_signals(self) -> bool:
        scores = self.memory.scores
        if scores.readings.history.failures or self._poller.sources.troubles() or self._prober.findings():
            return False
        known = scores.coverage.ever.union(scores.coverage.unsupported)
        return self._prober.findings() is None or not known.issuperset(self._resources())

    def _resources(self) -> list[str]:
        return [*self.memory.compiled_policies.current.policy.signals.resources]

    def _remarks(self) -> Iterator[str]:
        if not self._only_shows():
            yield from self.memory.plans.active_plan.remarks()
            yield from self.memory.plans.sampling.remarks(self._clock.monotonic())
        yield from (f"{kind}: {words}" for kind, words in self._watch.troubles().items())
        failures = (*self.memory.scores.readings.history.failures.items(), *self._poller.sources.troubles().items())
        unmeasured = self.memory.scores.coverage.remarks(self._resources())
        of_signals = (*starmap(prefixed, failures), *self._prober.remarks(), *unmeasured)
        for text in () if self._standby.outdated else of_signals:
            yield with_cause(text, cause_of(text) or RemarkCause.SIGNALS)
        troubles = (self._deps.policy_file.trouble, self._waker.trouble, self._lease.trouble)
        yield from (text for text in (*troubles, self._waker.nomination_trouble, self._deps.tls_trouble()) if text)
