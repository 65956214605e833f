"""What the client of one service sees while a hog slows it down, and afterwards."""

import time

from tests.nodes.latency.client import between, p99
from tests.nodes.latency.shop import wait

MEASURED_FOR = 60  # seconds


class Story:
    """`p99` has the seconds by phase, and `figures` all else that is worth recording."""

    def __init__(self, shop, read_log):
        self.p99, self.figures = {}, {}
        self._shop, self._read_log = shop, read_log
        self._earlier = len(shop.evictions())
        self._noisy_from = 0.0

    def measure(self, phase):
        """Note the p99 of the next minute's requests."""
        start = time.time()
        time.sleep(MEASURED_FOR + 1)
        self.p99[phase] = p99(between(self._read_log(), start, start + MEASURED_FOR))

    def wake_hog(self, app):
        """Measure the quiet node, and then let an app load it."""
        self.measure("before")
        self._noisy_from = time.time()
        self._shop.hog(app)

    def end_trouble(self, event, at):
        """Note the p99 from the hog's start until an event, and how long that came after the first slow request."""
        responses = between(self._read_log(), self._noisy_from, at)
        self.p99["during"] = p99(responses)
        first_slow = next(response for response in responses if response.is_slow)
        self.figures[f"seconds to {event}"] = round(at - first_slow.at)

    def await_move(self):
        """Wait for an eviction, and measure once its pod has gone. Return the call to the Eviction API."""
        eviction, *_ = wait(self.evictions, "an eviction")
        self.end_trouble("eviction", eviction.at)
        path = f"/api/v1/namespaces/{eviction.namespace}/pods/{eviction.name}"
        wait(lambda: self._shop.plane.admin.find(path) is None, "the evicted pod to end")
        self.measure("after")
        return eviction

    def evictions(self):
        """Return the evictions since the story began."""
        return self._shop.evictions()[self._earlier :]

    def responses(self):
        """Return the client's log."""
        return self._read_log()

    def failed(self):
        """Return the requests that have failed."""
        return [response for response in self._read_log() if response.pod is None]

    def __str__(self):
        figures = {f"p99 {phase}": f"{1000 * seconds:.0f} ms" for phase, seconds in self.p99.items()} | self.figures
        figures["failed requests"] = f"{len(self.failed())} of {len(self._read_log())}"
        return "; ".join(f"{name}: {figure}" for name, figure in figures.items())
