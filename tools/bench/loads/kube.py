"""A mock API server for a large, busy cluster: `python -m bench.loads.kube --port P --nodes N --pods N --plan FILE`.

Lists are paginated. The pod watch sends `rate` events per second, in groups of five: a new pod is created, bound and
Ready, then an old pod terminates and is deleted. Nodes report their status every five minutes, as kubelets do. FILE
holds an active plan and its slot, which is renewed every two seconds. Writes are accepted and discarded.

The pods are encoded before the server listens, so that a client's first list does not wait for that. A later list has
the pods that the watch has reported since, and unchanged pods keep their resource version.
"""

import argparse
import copy
import math
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Final

import orjson

from bench import population
from bench.loads.lists import FIRST_VERSION, encoded, list_body
from bench.loads.serving import Handler, serve
from bench.population import ClusterSize
from controlplane.objects import Object
from webhook.routes import DRAINS, STEERING, Route

_WEBHOOKS: Final = {route.configuration: route for route in (DRAINS, STEERING)}
_BOOKMARK_EVERY: Final = 60.0
_NODE_REPORTS_EVERY: Final = 300.0
_RENEWED_EVERY: Final = 2.0
_LIFE: Final = 5  # events of one pod made and one pod gone
_READY_STEP: Final = 2  # the event by which the new pod is Ready
_DAY: Final = 86_400.0
_SLOTS: Final = "planslots"
Make = Callable[[int], Object]


class StubCluster:
    """The stub's objects and watch events. Each event raises the resource version by one."""

    def __init__(self, population: ClusterSize, *, rate: float, active: Object | None = None) -> None:
        self.population = population
        self.rate = rate
        self.node_rate = population.nodes / _NODE_REPORTS_EVERY
        self.began = time.time()
        self._active = active
        self.lists: dict[str, list[Object]] = {}
        self._encoded_pods: dict[int, bytes] = {}
        self._pod_events_sent = 0

    def encode_pods(self) -> None:
        """Do the work of the first list of pods in advance."""
        for number in range(self.population.pods):
            self.encoded_pod(number)

    def encoded_pod(self, number: int) -> bytes:
        """Return a running pod as a list has it."""
        if number not in self._encoded_pods:
            turn = number - self.population.pods
            version = FIRST_VERSION if turn < 0 else version_after(turn * _LIFE + _READY_STEP)
            self._encoded_pods[number] = encoded(self.running(number), version=version)
        return self._encoded_pods[number]

    def pods_version(self) -> int:
        """Return the version for a list of pods that begins now. At that version no pod is starting or ending."""
        return FIRST_VERSION + math.ceil(self._pod_events_sent / _LIFE) * _LIFE

    def pods_at(self, version: int) -> range:
        """Return the numbers of the pods that exist at a list's version."""
        replaced = (version - FIRST_VERSION) // _LIFE
        return range(replaced, replaced + self.population.pods)

    def running(self, number: int) -> Object:
        """Return a pod of the initial population."""
        return population.running_pod(number, self.population, created=self.began - _DAY)

    def pod_event(self, number: int) -> Object:
        """Return the event of this number as of now."""
        self._pod_events_sent = max(self._pod_events_sent, number + 1)
        turn, step = divmod(number, _LIFE)
        now, new = time.time(), self.population.pods + turn
        if step == 0:
            return _event("ADDED", population.pending_pod(new, self.population, now=now))
        if step == 1:
            return _event("MODIFIED", population.bound_pod(new, self.population, now=now, created=now))
        if step == _READY_STEP:
            pod = population.running_pod(new, self.population, now=now, created=now)
            self._encoded_pods[new] = encoded(pod, version=version_after(number))
            return _event("MODIFIED", pod)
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


def version_after(event: int) -> int:
    """Return the resource version that the event of this number gives its object."""
    return FIRST_VERSION + event + 1


def events(make: Make, *, since_version: int, rate: float) -> Iterator[bytes]:
    """Yield the events after a resource version at a steady rate, as JSON."""
    began = time.monotonic()
    first = max(0, since_version - FIRST_VERSION)
    number = first
    while True:
        time.sleep(max(0.0, began + (number - first) / rate - time.monotonic()))
        event = make(number)
        event["object"]["metadata"]["resourceVersion"] = str(version_after(number))
        number += 1
        yield orjson.dumps(event)


def bookmarks() -> Iterator[bytes]:
    """Yield the bookmarks of an idle watch."""
    while True:
        time.sleep(_BOOKMARK_EVERY)
        yield orjson.dumps(_event("BOOKMARK", {"metadata": {"resourceVersion": str(FIRST_VERSION)}}))


def secret_path(route: Route) -> str:
    """Return the path that a webhook finds in its configuration."""
    return f"{route.path}/{'0' * 32}"


class KubeHandler(Handler):
    """Serves the part of the Kubernetes API that Bayplan uses."""

    world: StubCluster

    def respond(self) -> None:
        """Serve lists and watches, and answer any other request with a placeholder object."""
        sizes = self.world.population
        made: dict[str, tuple[Make, Make, int, float]] = {
            "/api/v1/pods": (self.world.running, self.world.pod_event, sizes.pods, self.world.rate),
            "/api/v1/nodes": (self.world.node, self.world.node_event, sizes.nodes, self.world.node_rate),
        }
        kind = self.place.rpartition("/")[2]
        plans = self.world.plans(kind)
        if plans:
            rate = 1 / _RENEWED_EVERY if kind == _SLOTS else 0.0
            made[self.place] = (plans.__getitem__, self.world.renewal, 1, rate)
        make, event, count, rate = made.get(self.place, (population.node, population.node, 0, 0.0))
        if "/proxy/" in self.place:
            self.answer(_proxied(self.path))
        elif self.place in _WEBHOOKS:
            self.answer({"webhooks": [{"clientConfig": {"service": {"path": secret_path(_WEBHOOKS[self.place])}}}]})
        elif self.place in self.world.lists:
            self.answer_list(_selected(self.world.lists[self.place], self.query))
        elif "watch" in self.query:
            version = int(self.query.get("resourceVersion") or 0)
            self.lines(events(event, since_version=version, rate=rate) if rate else bookmarks())
        elif kind in {"pods", "nodes"} and "fieldSelector" in self.query:
            self.answer_list(_selected(self.world.lists.get(kind, []), self.query))
        elif found := [pod for pod in self.world.lists.get("pods", ()) if pod["metadata"]["name"] == kind]:
            self.answer(found[0])
        elif "limit" in self.query and self.place == "/api/v1/pods":
            self._answer_page_of_pods()
        elif "limit" in self.query:
            self.answer_page(make, count)
        else:
            self.answer({"metadata": {"name": self.place.rpartition("/")[2], "uid": "bench"}})

    def answer_list(self, objects: Iterable[Object], *, version: int = FIRST_VERSION) -> None:
        """Send a whole list."""
        self.answer(list_body(self.place, map(encoded, objects), version=version))

    def answer_page(self, make: Make, count: int) -> None:
        """Send the requested page of a list of `count` objects, as they were before the first event."""
        start = int(self.query.get("continue", 0))
        end = min(count, start + int(self.query["limit"]))
        items = (encoded(make(number)) for number in range(start, end))
        self.answer(list_body(self.place, items, next_page=str(end) if end < count else ""))

    def _answer_page_of_pods(self) -> None:
        """Send the requested page. The token for the next one holds the list's version and the position in it."""
        token = self.query.get("continue") or f"{self.world.pods_version()}-0"
        version, start = map(int, token.split("-"))
        numbers = self.world.pods_at(version)
        end = start + int(self.query["limit"])
        next_page = f"{version}-{end}" if end < len(numbers) else ""
        items = map(self.world.encoded_pod, numbers[start:end])
        self.answer(list_body(self.place, items, version=version, next_page=next_page))


def _proxied(path: str) -> bytes:
    """Answer a request for `pods/NAME:PORT/proxy/…` from that port of loopback."""
    pod, _, target = path.partition("/proxy")
    with closing(HTTPConnection("127.0.0.1", int(pod.rpartition(":")[2]))) as connection:
        connection.request("GET", target)
        return connection.getresponse().read()


def _selected(objects: list[Object], query: dict[str, str]) -> list[Object]:
    field, _, name = query.get("fieldSelector", "").partition("=")
    return [one for one in objects if field != "metadata.name" or one["metadata"]["name"] == name]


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
    KubeHandler.world.encode_pods()
    serve(KubeHandler, given.port)


if __name__ == "__main__":
    main()
