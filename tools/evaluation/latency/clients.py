"""Requests to the web server's Service at a fixed rate, however slowly it answers, and what they show."""

import socket
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import Final, NamedTuple

import numpy as np
from prometheus_client import CollectorRegistry, Histogram, generate_latest

from evaluation.experiments import Figures
from evaluation.latency.servers import POD_HEADER, PORT, WEB_ADDRESS

OBJECTIVE: Final = 0.02  # seconds; about three times the median without neighbours
METRIC: Final = "http_server_request_duration_seconds"  # OpenTelemetry's name
_RATE: Final = 20
_TIMEOUT: Final = 5.0
_BUCKETS: Final = (0.005, 0.01, 0.015, OBJECTIVE, 0.03, 0.05, 0.1, 0.2, 0.5, 1)


class Response(NamedTuple):
    """How long after it was due a request ended, and whether it succeeded."""

    seconds: float
    ok: bool


def call(address: str, path: str, *, body: bytes | None = None) -> str | None:
    """Send one request on a new connection. Return the pod that says it has answered, or None if the request failed."""
    try:
        with closing(HTTPConnection(address, PORT, timeout=_TIMEOUT)) as connection:
            connection.request("GET" if body is None else "PUT", path, body, {"Accept-Encoding": "gzip"})
            response = connection.getresponse()
            response.read()
            return response.getheader(POD_HEADER, "") if response.status == HTTPStatus.OK else None
    except OSError, HTTPException:
        return None


def timed_get(address: str, path: str, due: float) -> Response:
    """Send a request as `call` does, but with less work for the CPUs that the sender shares with the nodes."""
    try:
        with socket.socket() as connection:
            connection.settimeout(_TIMEOUT)
            connection.connect((address, PORT))
            headers = "Host: server\r\nAccept-Encoding: gzip\r\nConnection: close"
            connection.sendall(f"GET {path} HTTP/1.1\r\n{headers}\r\n\r\n".encode())
            ok = b"".join(iter(lambda: connection.recv(65_536), b"")).startswith(b"HTTP/1.1 200")
    except OSError:
        ok = False
    return Response(time.monotonic() - due, ok)


def send_at_random(request: Callable[[float], Response], seconds: float, *, rate: int, seed: int) -> list[Response]:
    """Call `request` at random times, each with the time at which it was due, and return all responses."""
    offsets = np.sort(np.random.default_rng(seed).uniform(0, seconds, round(seconds * rate)))
    with ThreadPoolExecutor(round(rate * _TIMEOUT)) as pool:
        began, sent = time.monotonic(), []
        for due in (began + offsets).tolist():
            time.sleep(max(0.0, due - time.monotonic()))
            sent.append(pool.submit(request, due))
    return [one.result() for one in sent]


class RequestGenerator:
    """Sends the requests, and keeps the histogram by pod that a proxy in front of the pods would export."""

    def __init__(self, namespace: str) -> None:
        self._namespace, self._registry = namespace, CollectorRegistry()
        self._histogram = Histogram(METRIC, "Latency.", ("namespace", "pod"), buckets=_BUCKETS, registry=self._registry)

    def exposition(self, _at: float) -> str:
        """Return the histogram for Prometheus."""
        return generate_latest(self._registry).decode()

    def send(self, seconds: float, *, seed: int) -> list[Response]:
        """Send requests at random times for this long, and return all responses."""
        return send_at_random(self._request, seconds, rate=_RATE, seed=seed)

    def _request(self, due: float) -> Response:
        pod, seconds = call(WEB_ADDRESS, "/page"), time.monotonic() - due
        if pod:
            self._histogram.labels(self._namespace, pod).observe(seconds)
        return Response(seconds, pod is not None)


def figures_of(responses: list[Response]) -> Figures:
    """Return the percentage of slow requests, which includes the failed ones, and percentiles in milliseconds."""
    median, p99 = np.percentile([one.seconds for one in responses], [50, 99]).tolist()
    return {
        "slow": 100 * sum(one.seconds > OBJECTIVE or not one.ok for one in responses) / len(responses),
        "p50": 1e3 * median,
        "p99": 1e3 * p99,
        "failed": sum(not one.ok for one in responses),
    }
