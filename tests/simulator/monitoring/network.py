"""The way between a service and its sources of load, on which answers take virtual time or get lost."""

import random
from concurrent.futures import Executor, Future
from enum import Enum

TIMEOUT = 5.0  # seconds, as in the preset


class Loss(Enum):
    """How an answer gets lost."""

    OVERLOADED = "503"
    TIMED_OUT = "timeout"


class Network:
    """Each answer takes `latency` seconds, and the share `lost_share` of them is lost.

    A service sends the requests of one round from a pool of threads. Here they run one after the other, so that a
    run can be repeated exactly. The service then waits once, for as long as the slowest of them took.
    """

    def __init__(self, seed):
        self.latency = 0.0
        self.lost_share = 0.0
        self._random = random.Random(seed)
        self._running_jobs = []  # for each, the seconds that it has taken and who waits for it

    def carry(self, wait):
        """Let one answer travel. Return how it was lost, or None if it arrives."""
        loss = None
        if self._random.random() < self.lost_share:
            loss = self._random.choice(list(Loss))
        self.spend(TIMEOUT if loss is Loss.TIMED_OUT else self.latency, wait)
        return loss

    def spend(self, seconds, wait):
        """Wait for some seconds. In a job of a pool, only add them to the job's time."""
        if not seconds:
            return
        if self._running_jobs:
            seconds_so_far, _ = self._running_jobs[-1]
            self._running_jobs[-1] = seconds_so_far + seconds, wait
        else:
            wait(seconds)

    def run_job(self, job):
        """Run a job without waiting. Return the seconds that it would have taken, and who waits for it."""
        self._running_jobs.append((0.0, None))
        try:
            job()
        finally:
            seconds, wait = self._running_jobs.pop()
        return seconds, wait

    def thread_pool(self, *_, **__):
        """Stand in for `ThreadPoolExecutor`."""
        return _Pool(self)


class _Pool(Executor):
    """Runs each job at once. The time of the slowest passes when the first result is taken."""

    def __init__(self, network):
        self._network = network
        self._slowest = 0.0, None

    def submit(self, function, /, *arguments):
        future = _Result(self._wait_for_slowest)

        def job():
            try:
                future.set_result(function(*arguments))
            except Exception as error:  # noqa: BLE001  # `result` raises it, as with a real pool
                future.set_exception(error)

        seconds, wait = self._network.run_job(job)
        if seconds > self._slowest[0]:
            self._slowest = seconds, wait
        return future

    def _wait_for_slowest(self):
        seconds, wait = self._slowest
        self._slowest = 0.0, None
        self._network.spend(seconds, wait)


class _Result(Future):
    def __init__(self, before_result):
        super().__init__()
        self._before_result = before_result

    def result(self, timeout=None):
        self._before_result()
        return super().result(timeout)
