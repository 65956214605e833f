"""A mock API server for a large, busy cluster: `python -m bench.loads.kube --port P --nodes N --pods N --plan FILE`.

Lists are paginated. The pod watch sends `rate` events per second, in groups of five: a new pod is created, bound and
Ready, then an old pod terminates and is deleted. Nodes report their status every five minutes, as kubelets do. FILE
holds an active plan and its slot, which is renewed every two seconds. Writes are accepted and discarded.
"""

import argparse
import copy
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Final

import orjson

from bench import population
from bench.loads.serving import Handler, serve
from bench.population import ClusterSize
from controlplane.objects import Object

_BOOKMARK_EVERY: Final = 60.0
_NODE_REPORTS_EVERY: Final = 300.0
_RENEWED_EVERY: Final = 2.0
_LIFE: Final = 5  # events of one pod made and one pod gone
_DAY: Final = 86_400.0
_SLOTS: Final = "planslots"
Make = Callable[[int], Object]


class StubCluster:
    """The stub's objects and watch events; event numbers serve as resource versions."""

    def __init__(self, population: ClusterSize, *, rate: float, active: Object | None = None) -> None:
        self.population = population
        self.rate = rate
        self.began = time.time()
        self._active = active
        self.lists: dict[str, list[Object]] = {}

    def running(self, number: int) -> Object:
        """Return a pod of the initial population."""
        return population.running_pod(number, self.population, created=self.began - _DAY)

    def pod_event(self, number: int) -> Object:
        """Return the event of this number as of now."""
        turn, step = divmod(number, _LIFE)
        now, new = time.time(), self.population.pods + turn
        if step == 0:
            return _event("ADDED", population.pending_pod(new, self.population, now=now))
        if step == 1:
            return _event("MODIFIED", population.bound_pod(new, self.population, now=now, created=now))
        if step == 2:  # noqa: PLR2004  # the third event of a life
            return _event("MODIFIED", population.running_pod(new, self.population, now=now, created=now))
        old = self.running(turn)
        old["metadata"]["deletionTimestamp"] = population.stamp(now + 30)
        return _event("DELETED" if step == _LIFE - 1 else "MODIFIED", old)

    def plans(self, kind: str) -> list[Object]:
        """Return the active plan or its slot; empty for other kinds, or without a plan."""
        return [copy.deepcopy(self._active[kind])] if self._active is not None and kind in self._active else []

    def renewal(self, number: int) -> Object:
        """Return a renewal event of the slot."""
        (slot,) = self.plans(_SLOTS)
        slot["spec"]["renewal"] = number
        return _event("MODIFIED", slot)

    def node(self, number: int) -> Object:
        """Return a node."""
        return population.node(number)

    def node_event(self, number: int) -> Object:
        """Return a node status update."""
        return _event("MODIFIED", self.node(number % self.population.nodes))


def _event(kind: str, body: Object) -> Object:
    return {"type": kind, "object": body}


def events(make: Make, *, first: int, rate: float) -> Iterator[bytes]:
    """Yield events at a steady rate, as JSON."""
    began, number = time.monotonic(), first
    while True:
        time.sleep(max(0.0, began + (number - first) / rate - time.monotonic()))
        event = make(number)
        number += 1
        event["object"]["metadata"]["resourceVersion"] = str(number)
        yield orjson.dumps(event)


def bookmarks() -> Iterator[bytes]:
    """Yield the bookmarks of an idle watch."""
    while True:
        time.sleep(_BOOKMARK_EVERY)
        yield orjson.dumps(_event("BOOKMARK", {"metadata": {"resourceVersion": "0"}}))


class KubeHandler(Handler):
    """Serves the part of the Kubernetes API that Bayplan uses."""

    world: StubCluster

    def respond(self) -> None:
        """Serve lists and watches, and answer any other request with a placeholder object."""
        sizes = self.world.population
        made: dict[str, tuple[Make, Make, int, float]] = {
            "/api/v1/pods": (self.world.running, self.world.pod_event, sizes.pods, self.world.rate),
            "/api/v1/nodes": (self.world.node, self.world.node_event, sizes.nodes, sizes.nodes / _NODE_REPORTS_EVERY),
        }
        kind = self.place.rpartition("/")[2]
        plans = self.world.plans(kind)
        if plans:
            rate = 1 / _RENEWED_EVERY if kind == _SLOTS else 0.0
            made[self.place] = (plans.__getitem__, self.world.renewal, 1, rate)
        one, event, count, rate = made.get(self.place, (population.node, population.node, 0, 0.0))
        if "/proxy/" in self.place:
            self.answer(_proxied(self.path))
        elif self.place in self.world.lists:
            self.answer({"metadata": {}, "items": _selected(self.world.lists[self.place], self.query)})
        elif "watch" in self.query:
            first = int(self.query.get("resourceVersion") or 0)
            self.lines(events(event, first=first, rate=rate) if rate else bookmarks())
        elif kind in {"pods", "nodes"} and "fieldSelector" in self.query:
            self.answer({"metadata": {}, "items": _selected(self.world.lists.get(kind, []), self.query)})
        elif found := [pod for pod in self.world.lists.get("pods", ()) if pod["metadata"]["name"] == kind]:
            self.answer(found[0])
        elif "limit" in self.query:
            self.answer(page(one, count, start=int(self.query.get("continue", 0)), size=int(self.query["limit"])))
        else:
            self.answer({"metadata": {"name": self.place.rpartition("/")[2], "uid": "bench"}})


def _proxied(path: str) -> bytes:
    """Answer a request for `pods/NAME:PORT/proxy/…` from that port of loopback."""
    pod, _, target = path.partition("/proxy")
    with closing(HTTPConnection("127.0.0.1", int(pod.rpartition(":")[2]))) as connection:
        connection.request("GET", target)
        return connection.getresponse().read()


def _selected(objects: list[Object], query: dict[str, str]) -> list[Object]:
    field, _, name = query.get("fieldSelector", "").partition("=")
    return [one for one in objects if field != "metadata.name" or one["metadata"]["name"] == name]


def page(one: Make, count: int, *, start: int, size: int) -> bytes:
    """Return one page of a list at the version before the first event."""
    end = min(count, start + size)
    metadata = {"resourceVersion": "0", "continue": str(end) if end < count else ""}
    return orjson.dumps({"metadata": metadata, "items": [_listed(one(number)) for number in range(start, end)]})


def _listed(body: Object) -> Object:
    body["metadata"]["resourceVersion"] = "0"
    return body


def main() -> None:
    """Serve until ended."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--nodes", type=int, default=5_000)
    parser.add_argument("--pods", type=int, default=150_000)
    parser.add_argument("--workloads", type=int, default=5_000)
    parser.add_argument("--rate", type=float, default=300.0)
    parser.add_argument("--plan", type=Path)
    parser.add_argument("--lists", type=Path, help="file with the objects for each list path, and selector results")
    given = parser.parse_args()
    sizes = ClusterSize(nodes=given.nodes, pods=given.pods, workloads=given.workloads)
    active = None if given.plan is None else orjson.loads(given.plan.read_bytes())
    KubeHandler.world = StubCluster(sizes, rate=given.rate, active=active)
    if given.lists is not None:
        KubeHandler.world.lists = orjson.loads(given.lists.read_bytes())
    serve(KubeHandler, given.port)


if __name__ == "__main__":
    main()
