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


@dataclass(kw_only=True)
class BackgroundWork:
    """Runs the parts of a replica that have work to do between calls. None stands for one that is switched off."""

    memory: ReplicaState
    health: Health
    clock: Clock  # the local one
    server_clock: Clock  # follows the API server's time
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

    def __post_init__(self) -> None:
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._has_stepped = False
        # In a quiet cluster, the loops would wake many times a second for nothing. These let them sleep until stirred.
        self.placement_idler = Idler(self.clock, busy=self._has_plan_or_waiting_pods)
        self.lease_idler = Idler(self.clock, busy=self._lease_may_change)

    def start(self) -> None:
        """Start the watches, and a thread for each task."""
        self.watch.start(self._stopping)
        for name, task in self._tasks().items():
            thread = supervised_thread(name, task, stop=self._stopping, health=self.health)
            self._threads.append(thread)
            thread.start()

    def step(self) -> None:
        """Run the work that is due, once, in the calling thread."""
        self.watch.step(self._stopping)
        if self.election is not None:
            self.election.reflector.step(self._stopping)
        if self.watch.synced:
            if not self._has_stepped:
                self._has_stepped = True
                self.memory.siblings.read_watches = partial(self.watch.step, self._stopping)
                self.waker.wake_untracked_pods()
            self.poller.step()
        self.holds.step(self._stopping)
        self.expirer.step()
        self._update_plan_and_kept_room()
        self._index_pods()
        if not only_shows_page(self.memory):
            self.lease.step()
        self.waker.step()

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
        optional: dict[str, Task] = {}
        if self.admin is not None:
            optional["admin"] = self.admin.run
        if self.election is not None:
            optional["election"] = self.election.reflector.run
        return optional | {
            "age": self.expirer.run,
            "drains": self.holds.run,
            "lease": self._keep_lease,
            "pins": self._follow_pins,
            "plans": self._follow_plans,
            "poll": self._poll,
            "policy": self.policy_file.run,
            "queries": self.prober.run,
            "settle": self._freeze_heap,
            "wake": partial(self.waker.run, idler=self.placement_idler),
        }

    def _has_plan_or_waiting_pods(self) -> bool:
        plans = self.memory.plans
        waiting_pods = self.memory.waiting_pods
        return bool(plans.active_plan.obeyed or plans.waiting or plans.preempting or waiting_pods.sleepers())

    def _lease_may_change(self) -> bool:
        """Return whether the Lease's annotations may change without a watch event."""
        return not (self.lease.idle or only_shows_page(self.memory))

    def _poll(self, stop: threading.Event) -> None:
        """Poll the signal sources, starting once the nodes are synced.

        An earlier poll would match no series and waste a whole polling interval.
        """
        while not self.watch.synced and not stop.wait(0.1):
            pass
        if not stop.is_set():
            self.poller.poll()
            self.waker.wake_untracked_pods()
            self.poller.run(stop)

    def _keep_lease(self, stop: threading.Event) -> None:
        """Keep renewing the replica's Lease, and give it up at the end."""
        self._wait_briefly_for_sync(stop)
        while not stop.is_set():
            if only_shows_page(self.memory):
                self.lease_idler.wait(stop, _LEASE_EVERY)
            else:
                self.lease.step()
                self.lease_idler.wait(stop, _LEASE_EVERY, at_most=self.lease.due_in)
        if not only_shows_page(self.memory):
            self.lease.give_up()

    def _wait_briefly_for_sync(self, stop: threading.Event) -> None:
        deadline = self.clock.monotonic() + _SYNC_WITHIN
        while not self.watch.synced and self.clock.monotonic() < deadline and not stop.wait(_LEASE_EVERY):
            pass

    def _follow_plans(self, stop: threading.Event) -> None:
        while not self.placement_idler.wait(stop, _PLANS_EVERY):
            self._update_plan_and_kept_room()

    def _update_plan_and_kept_room(self) -> None:
        self.memory.plans.step(self.server_clock.monotonic())
        self.memory.room.step(synced=knows_cluster(self.watch))

    def _follow_pins(self, stop: threading.Event) -> None:
        """Track pinned and preferred nodes.

        Indexing all pods takes seconds. An active plan must not wait for that, so this has its own thread.
        """
        while not self.placement_idler.wait(stop, _PINS_EVERY):
            if not only_shows_page(self.memory):
                self._index_pods()

    def _index_pods(self) -> None:
        self.memory.pins.step(synced=knows_cluster(self.watch), now=self.server_clock.monotonic())
        self.memory.detours.preferences.step(wanted=self.watch.synced)

    def _freeze_heap(self, stop: threading.Event) -> None:
        """Periodically run the garbage collector and `gc.freeze()` the surviving objects.

        This keeps later collections short. A long collection would stall every request.
        """
        gc.set_threshold(*_GC_THRESHOLDS)
        while True:
            pause = _FREEZE_EVERY if self.watch.synced else _FREEZE_WHILE_LISTING
            COLLECTOR.set_aside()
            if stop.wait(pause):
                return
