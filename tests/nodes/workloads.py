"""Pods that run the test workload (`tools/controlplane/nodes/workload`)."""

import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection

from controlplane.nodes.images import WORKLOAD_IMAGE
from controlplane.objects import PodShape

REQUESTS_PER_SECOND = 20
PRE_STOP = {"preStop": {"sleep": {"seconds": 5}}}


def workload(*flags, cpu="10m", memory="16Mi", image=WORKLOAD_IMAGE, limits=None, lifecycle=None, **spec):
    """Return the shape of a pod that serves with these flags; `spec` are further fields of its spec."""
    container = {
        "name": "main",
        "image": image,
        "args": ["-serve", *flags],
        "resources": {"requests": {"cpu": cpu, "memory": memory}, "limits": limits or {}},
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}, "periodSeconds": 2, "timeoutSeconds": 10},
        "lifecycle": lifecycle,
    }
    return PodShape(spec={"containers": [container], **spec})


def answers(address, path="/ready", timeout=10):
    """Return whether the workload at an address answers a request with success."""
    try:
        with closing(HTTPConnection(address, 8080, timeout=timeout)) as connection:
            connection.request("GET", path)
            return connection.getresponse().status == 200
    except OSError:
        return False


@contextmanager
def steady_requests(address):
    """Yield a list that gets whether each request succeeded. Each has a new connection, 2 s and no retry."""
    results, stop = [], threading.Event()

    def send():
        began = time.monotonic()
        for number in itertools.count():
            if stop.wait(began + number / REQUESTS_PER_SECOND - time.monotonic()):
                return
            pool.submit(lambda: results.append(answers(address, "/work?ms=1", timeout=2)))

    with ThreadPoolExecutor(64) as pool:
        sending = pool.submit(send)
        try:
            yield results
        finally:
            stop.set()
            sending.result()
