"""The background work of one extender replica, which keeps the caches current so that a call needs no I/O.

In a cluster, `start` gives each task a thread of its own, and `_tasks` lists them. In a simulation, `step` does the
work that is due in the calling thread.
"""

import gc
import threading
from dataclasses import dataclass
from functools import partial
from typing import Final

from extender.http.admin import AdminServer
from extender.idling import Idler
from extender.page.drains import HoldWatch
from extender.readiness import knows_cluster, only_shows_page
from extender.replica_state import ReplicaState
from extender.scores.polling import Poller, SignalExpirer
from extender.scores.standby import SchedulerLease
from extender.waiting.requeue import Waker
from sources.kube.heartbeats import ReplicaLease
from sources.kube.informers import ClusterWatch
from sources.policy_file import PolicyFile
from sources.runtime import COLLECTOR, Clock, Health, Task, supervised_thread
from sources.signals.prober import Prober

# A call about 5,000 nodes makes 5,000 short-lived objects, which should not start the garbage collector.
# Full collections are left to `_freeze_heap`.
_GC_THRESHOLDS: Final = (50_000, 20, 1_000_000)
_FREEZE_EVERY: Final = 60.0
# At the start, all pods are listed. Collecting them all at once would stall the first requests.
_FREEZE_WHILE_LISTING: Final = 0.5
_PLANS_EVERY: Final = 0.1
_PINS_EVERY: Final = 0.5
_LEASE_EVERY: Final = 0.02
# A replica that has just restarted does not know the running plan yet. If its Lease acknowledged no plan, that plan
# would be aborted. So the first renewal waits this long for the caches.
_SYNC_WITHIN: Final = 1.0


@dataclass(frozen=True, slots=True, kw_only=True)
class Workers:
    """The parts of a replica that have work to do between calls. None stands for one that is switched off."""

    watch: ClusterWatch  # follows pods, nodes and Bayplan's own objects
    poller: Poller  # reads the nodes' load
    expirer: SignalExpirer  # marks readings as stale when no poll replaces them
    prober: Prober  # checks that the policy's queries work
    policy_file: PolicyFile  # notices a changed policy
    lease: ReplicaLease  # tells the descheduler which plan this replica obeys
    waker: Waker  # makes kube-scheduler retry refused pods
    election: SchedulerLease | None  # follows whether the kube-scheduler in this pod is the leader
    holds: HoldWatch  # follows the drains, for their rollbacks and the page
    admin: AdminServer | None  # serves readiness, metrics and explanations


class BackgroundWork:
    """Runs a replica's workers. `server_clock` follows the API server's time, and `clock` is the local one."""

    def __init__(
        self, workers: Workers, memory: ReplicaState, *, health: Health, clock: Clock, server_clock: Clock
    ) -> None:
        self._workers = workers
        self._memory = memory
        self._health = health
        self._clock = clock
        self._server_clock = server_clock
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._has_stepped = False
        # In a quiet cluster, the loops would wake many times a second for nothing. These let them sleep until stirred.
        self.placement_idler = Idler(clock, busy=self._has_plan_or_waiting_pods)
        self.lease_idler = Idler(clock, busy=self._lease_may_change)

    def start(self) -> None:
        """Start the watches, and a thread for each task."""
        self._workers.watch.start(self._stopping)
        for name, task in self._tasks().items():
            thread = supervised_thread(name, task, stop=self._stopping, health=self._health)
            self._threads.append(thread)
            thread.start()

    def step(self) -> None:
        """Run the work that is due, once, in the calling thread."""
        workers = self._workers
        workers.watch.step(self._stopping)
        if workers.election is not None:
            workers.election.reflector.step(self._stopping)
        if workers.watch.synced:
            if not self._has_stepped:
                self._has_stepped = True
                self._memory.siblings.read_watches = partial(workers.watch.step, self._stopping)
                workers.waker.wake_untracked_pods()
            workers.poller.step()
        workers.holds.step(self._stopping)
        workers.expirer.step()
        self._update_plan_and_kept_room()
        self._index_pods()
        if not only_shows_page(self._memory):
            workers.lease.step()
        workers.waker.step()

    def stir(self) -> None:
        """Wake the loops that sleep."""
        self.placement_idler.stir()
        self.lease_idler.stir()

    def stop(self, *, within: float) -> None:
        """Tell all tasks to end, and wait at most `within` seconds for each."""
        self._stopping.set()
        self.stir()
        for thread in self._threads:
            thread.join(within)

    def _tasks(self) -> dict[str, Task]:
        """Return the tasks by the names that their threads and crash reports have."""
        workers = self._workers
        optional: dict[str, Task] = {}
        if workers.admin is not None:
            optional["admin"] = workers.admin.run
        if workers.election is not None:
            optional["election"] = workers.election.reflector.run
        return optional | {
            "age": workers.expirer.run,
            "drains": workers.holds.run,
            "lease": self._keep_lease,
            "pins": self._follow_pins,
            "plans": self._follow_plans,
            "poll": self._poll,
            "policy": workers.policy_file.run,
            "queries": workers.prober.run,
            "settle": self._freeze_heap,
            "wake": partial(workers.waker.run, idler=self.placement_idler),
        }

    def _has_plan_or_waiting_pods(self) -> bool:
        plans = self._memory.plans
        waiting_pods = self._memory.waiting_pods
        return bool(plans.active_plan.obeyed or plans.waiting or plans.preempting or waiting_pods.sleepers())

    def _lease_may_change(self) -> bool:
        """Return whether the Lease's annotations may change without a watch event."""
        return not (self._workers.lease.idle or only_shows_page(self._memory))

    def _poll(self, stop: threading.Event) -> None:
        """Poll the signal sources, starting once the nodes are synced.

        An earlier poll would match no series and waste a whole polling interval.
        """
        workers = self._workers
        while not workers.watch.synced and not stop.wait(0.1):
            pass
        if not stop.is_set():
            workers.poller.poll()
            workers.waker.wake_untracked_pods()
            workers.poller.run(stop)

    def _keep_lease(self, stop: threading.Event) -> None:
        """Keep renewing the replica's Lease, and give it up at the end."""
        lease = self._workers.lease
        self._wait_briefly_for_sync(stop)
        while not stop.is_set():
            if only_shows_page(self._memory):
                self.lease_idler.wait(stop, _LEASE_EVERY)
            else:
                lease.step()
                self.lease_idler.wait(stop, _LEASE_EVERY, at_most=lease.due_in)
        if not only_shows_page(self._memory):
            lease.give_up()

    def _wait_briefly_for_sync(self, stop: threading.Event) -> None:
        deadline = self._clock.monotonic() + _SYNC_WITHIN
        while not self._workers.watch.synced and self._clock.monotonic() < deadline and not stop.wait(_LEASE_EVERY):
            pass

    def _follow_plans(self, stop: threading.Event) -> None:
        while not self.placement_idler.wait(stop, _PLANS_EVERY):
            self._update_plan_and_kept_room()

    def _update_plan_and_kept_room(self) -> None:
        self._memory.plans.step(self._server_clock.monotonic())
        self._memory.room.step(synced=knows_cluster(self._workers.watch))

    def _follow_pins(self, stop: threading.Event) -> None:
        """Track pinned and preferred nodes.

        Indexing all pods takes seconds. An active plan must not wait for that, so this has its own thread.
        """
        while not self.placement_idler.wait(stop, _PINS_EVERY):
            if not only_shows_page(self._memory):
                self._index_pods()

    def _index_pods(self) -> None:
        memory = self._memory
        watch = self._workers.watch
        memory.pins.step(synced=knows_cluster(watch), now=self._server_clock.monotonic())
        memory.detours.preferences.step(wanted=watch.synced)

    def _freeze_heap(self, stop: threading.Event) -> None:
        """Periodically run the garbage collector and `gc.freeze()` the surviving objects.

        This keeps later collections short. A long collection would stall every request.
        """
        gc.set_threshold(*_GC_THRESHOLDS)
        while True:
            pause = _FREEZE_EVERY if self._workers.watch.synced else _FREEZE_WHILE_LISTING
            COLLECTOR.set_aside()
            if stop.wait(pause):
                return
