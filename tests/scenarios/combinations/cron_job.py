"""The descheduler as a CronJob, on virtual time."""

from descheduler.process.config import DeschedulerConfig
from descheduler.process.service import Process
from simulator.clock import CooperativeThreads
from simulator.kube.server import NonBlockingApi
from simulator.services import OWN
from sources.policy_file import PolicyFile

SCHEDULE = 120  # seconds, as in the chart
DEADLINE = 300
_RENEW_EVERY = 2


class CronJob:
    """Starts a new process every two minutes, and passes the result of each run to `on_result`."""

    def __init__(self, cluster, policy_path, on_result):
        self.abandons_lease = False  # set it, and the next run ends like a pod that is killed
        self._cluster = cluster
        self._clock = cluster.clock
        self._policy_path = policy_path
        self._on_result = on_result
        self._threads = CooperativeThreads(cluster.clock)
        self._runs = 0
        self._is_running = False
        self._clock.call_after(SCHEDULE - self._clock.now() % SCHEDULE, self._start_run)

    def close(self):
        """End the run that is under way."""
        self._threads.close()

    def _start_run(self):
        self._clock.call_after(SCHEDULE, self._start_run)
        if self._is_running:  # the chart's `concurrencyPolicy: Forbid`
            return
        self._is_running = True
        self._runs += 1
        self._threads.start(f"run-{self._runs}", self._run)

    def _run(self):
        stop = self._threads.stop
        process = Process(
            DeschedulerConfig(
                api=NonBlockingApi(self._cluster.server, "descheduler"),
                policy=PolicyFile(self._policy_path, once=True),
                open_signals=self._cluster.monitoring.for_descheduler(stop.wait),
                namespace=OWN,
                holder=f"run-{self._runs}",
                clock=self._clock,
                stop=stop,
            )
        )
        self._renew_on_virtual_time(process)
        if self.abandons_lease:
            self.abandons_lease = False
            process.elector.release = lambda: None
        began = self._clock.now()

        result = process.run_once()

        self._is_running = False
        assert self._clock.now() - began < DEADLINE
        if not stop.is_set():
            self._on_result(result)

    def _renew_on_virtual_time(self, process):
        """Put timers in place of the threads that renew the Lease and the slot for plans."""

        def start_renewing(plans, *, until):
            def renew():
                if until.is_set():
                    return
                process.elector.step()
                if plans is not None:
                    plans.deps.slot.renew()
                self._clock.call_after(_RENEW_EVERY, renew)

            self._clock.call_after(_RENEW_EVERY, renew)
            return []

        process._renewing = start_renewing
