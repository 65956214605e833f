"""Sends requests to a Service at random times, however slowly it answers, and reads the log of them.

`python -m tests.nodes.latency.client ADDRESS RATE` prints a line for each. It is a process of its own with real-time
priority, or it would measure its own waits.
"""

import json
import os
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import NamedTuple

import numpy as np

from evaluation.latency.clients import call

OBJECTIVE = 0.1  # seconds
_WORK_MS = 5


class Response(NamedTuple):
    """When a request was due (Unix seconds), how long after that it ended, and who answered. None is a failure."""

    at: float
    seconds: float
    pod: str | None

    @property
    def is_slow(self):
        """Whether it took longer than the objective."""
        return self.seconds > OBJECTIVE


def read_log(file):
    """Return the responses in the order of their requests, without an incomplete last line."""
    return sorted((Response(*json.loads(line)) for line in file.read_text().split("\n")[:-1]), key=lambda its: its.at)


def between(responses, start, end):
    """Return the responses to the requests of a period."""
    return [response for response in responses if start <= response.at < end]


def p99(responses):
    """Return their 99th percentile, in seconds."""
    return float(np.percentile([response.seconds for response in responses], 99))


def _request(address, due):
    pod = call(address, f"/work?ms={_WORK_MS}")
    os.write(sys.stdout.fileno(), f"{json.dumps(Response(due, time.time() - due, pod))}\n".encode())


def _send(address, rate):
    with suppress(PermissionError):  # a container may have no real-time budget
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    chance, due = random.Random(0), time.time()
    with ThreadPoolExecutor(200) as pool:
        while True:
            due += chance.expovariate(rate)
            time.sleep(max(0.0, due - time.time()))
            pool.submit(_request, address, due)


if __name__ == "__main__":
    _send(sys.argv[1], float(sys.argv[2]))
