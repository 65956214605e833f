"""Plants faults in a service's background tasks."""

import json
from contextlib import closing
from http.client import HTTPConnection

PRIVATE_POD = "shop/web-0"


def crash_repeatedly(health, task, *, times=5, every=15, error=None):
    """Let a task crash several times on the manual clock of `health`."""
    for _ in range(times):
        health.clock.advance(every)
        health.crashed(task, error or KeyError(PRIVATE_POD))


def probe(port, path="/healthz", *, host="localhost"):
    """Return the status and the body of a page on loopback. With another `host`, the caller counts as remote."""
    with closing(HTTPConnection("127.0.0.1", port, timeout=10)) as connection:
        connection.request("GET", path, headers={"Host": host})
        response = connection.getresponse()
        text = response.read().decode()
    return response.status, json.loads(text) if text.startswith("{") else text
