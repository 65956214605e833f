"""A load generator that measures the latency of a Deployment's pods, and the chart of what it measured."""

import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import NamedTuple

import numpy as np
from prometheus_client import CollectorRegistry, Histogram, generate_latest

from tests.e2e.plan_sights import app_of
from tests.e2e.scenes import is_ready
from tests.nodes.workloads import answers

REQUESTS_PER_SECOND, WORK_MS = 15, 20
CHART_WINDOW = 10


class Response(NamedTuple):
    """When a request ended (Unix seconds), how long after it was due, and whether it succeeded."""

    at: float
    seconds: float
    ok: bool


class LoadGenerator:
    """Sends requests to an app's Ready pods in turn, at a fixed rate however slowly they answer."""

    def __init__(self, app):
        self.responses = []
        self._app = app
        self._registry = CollectorRegistry()
        buckets = (0.025, 0.05, 0.075, 0.1, 0.15, 0.2, 0.3, 0.5, 1, 3)
        self._histogram = Histogram(
            "http_request_duration_seconds", "Latency.", ("namespace", "pod"), buckets=buckets, registry=self._registry
        )

    def exposition(self, _at):
        """Return the latency histogram of each pod."""
        return generate_latest(self._registry).decode()

    def p99(self, until, window):
        """Return the 99th percentile, in seconds, of the responses of all pods in a window."""
        return float(np.percentile([one.seconds for one in self.responses if until - window < one.at <= until], 99))

    @contextmanager
    def running(self, pod_observer):
        """Send requests within the block."""
        stop = threading.Event()
        with ThreadPoolExecutor(64) as pool:
            sending = pool.submit(self._send, pool, pod_observer, stop)
            try:
                yield
            finally:
                stop.set()
                sending.result()

    def _send(self, pool, pod_observer, stop):
        began = time.time()
        for number in itertools.count():
            due = began + number / REQUESTS_PER_SECOND
            if stop.wait(due - time.time()):
                return
            pods = [pod for pod in pod_observer.newest().values() if app_of(pod) == self._app and is_ready(pod)]
            pool.submit(self._request, pods[number % len(pods)], due)

    def _request(self, pod, due):
        ok = answers(pod["status"]["podIP"], f"/work?ms={WORK_MS}")
        now = time.time()
        self.responses.append(Response(now, now - due, ok))
        self._histogram.labels(pod["metadata"]["namespace"], pod["metadata"]["name"]).observe(now - due)


def draw(load, file, *, objective, noisy_at, evicted_at):
    """Draw the p99 over time, with the objective, the neighbours' load and the eviction."""
    # Imported late, since every run of the unit tests collects this module.
    from matplotlib import figure, rc_context  # noqa: PLC0415

    began = load.responses[0].at + CHART_WINDOW
    seconds = range(int(load.responses[-1].at - began))
    p99 = [1000 * load.p99(began + second, CHART_WINDOW) for second in seconds]
    top = 1.25 * max(p99)
    chart = figure.Figure(figsize=(8, 3), layout="constrained")
    axes = chart.subplots()
    axes.axvspan(noisy_at - began, seconds[-1], color="#fbeeee")
    axes.text(noisy_at - began + 1, 0.92 * top, "batch pods load node-1", color="#b03445")
    axes.axvline(evicted_at - began, color="#333", linewidth=1)
    axes.text(evicted_at - began + 1, 0.92 * top, "Bayplan evicts its web pod")
    axes.axhline(1000 * objective, color="#333", linewidth=1, linestyle="--")
    axes.text(1, 1000 * objective + 0.02 * top, "objective")
    axes.plot(seconds, p99, color="#2e6f95", linewidth=2)
    axes.set(xlabel="seconds", ylabel=f"p99 of the last {CHART_WINDOW} s (ms)", xlim=(0, seconds[-1]), ylim=(0, top))
    axes.set_title("A web server on real nodes, measured at its client", loc="left", weight="bold")
    axes.spines[["top", "right"]].set_visible(False)
    file.parent.mkdir(exist_ok=True)
    with rc_context({"svg.fonttype": "none"}):
        chart.savefig(file, metadata={"Date": None})
