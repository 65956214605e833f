"""A large cluster in which one node in fifty is overloaded, and a mock API server with what the descheduler reads.

`python -m bench.loads.fleet --port P --nodes N [--records N]`.
Records, reports and Leases are stored; events are discarded.
"""

import argparse
import itertools
import re
import threading
import time
from collections import defaultdict
from collections.abc import Iterable
from http import HTTPStatus
from typing import ClassVar, Final

import orjson

from bench import metering, population
from bench.loads.kube import KubeHandler, Make, StubCluster, version_after
from bench.loads.lists import FIRST_VERSION
from bench.loads.serving import serve
from bench.loads.traits import holding_record, old_records, with_traits
from bench.population import ClusterSize
from controlplane.objects import Object
from descheduler.records.store import OBSERVED_PREFIX, PERIOD_LABEL

PODS_PER_NODE: Final = 30
CORES: Final = 32
HOT_EVERY: Final = 50
HOLD: Final = "/hold"  # a request here uses up the limit of every overloaded node, for its window from now
MOVES: Final = "/moves"  # `bench.moves` is the client
_GIB: Final = 2**30
STEADY_VALUES: Final = {  # by query
    "cpu.history": 0.4,
    "memory.node": 20 * _GIB,
    "memory.available": 100 * _GIB,
    "memory.pod": 20 * _GIB / PODS_PER_NODE,
}
_EVENTS_PER_POD: Final = 0.002  # a second; 300 at 150,000 pods
_SUFFIX: Final = "bcdfghjklmnpqrstvwxz2456789"  # the letters that the API server ends a generated name with
_STORED: Final = ("/apis/bayplan.dev/", "/apis/coordination.k8s.io/")


def sizes_of(nodes: int) -> ClusterSize:
    """Return the size of a cluster with as many workloads as nodes."""
    return ClusterSize(nodes=nodes, pods=nodes * PODS_PER_NODE, workloads=nodes)


def node_of(pod: int) -> int:
    """Return the number of a pod's node. The replicas of a workload are on different nodes."""
    return pod // PODS_PER_NODE


def is_hot(node: int) -> bool:
    """Return whether a node is saturated. Their spacing is uneven, so that they hold different workloads."""
    return node % HOT_EVERY == node // HOT_EVERY % HOT_EVERY


def cores_of(pod: int) -> float:
    """Return a pod's use. On an overloaded node, one pod takes a quarter of the CPUs and the pods together 97%."""
    if is_hot(node_of(pod)):
        return 7.8 if pod % PODS_PER_NODE == node_of(pod) // HOT_EVERY % PODS_PER_NODE else 0.8
    return 0.15 + node_of(pod) % 10 * 0.05


def pods_on(node: int) -> range:
    """Return the numbers of a node's pods."""
    return range(node * PODS_PER_NODE, (node + 1) * PODS_PER_NODE)


def use_of(node: int) -> float:
    """Return the share of a node's CPUs that its pods use."""
    return sum(map(cores_of, pods_on(node))) / CORES


def pressure_of(node: int) -> float:
    """Return a node's CPU pressure."""
    return 0.3 if is_hot(node) else 0.02


def pod_name(number: int, sizes: ClusterSize) -> str:
    """Return a name from which the preset's queries can tell the workload."""
    suffix = "".join(_SUFFIX[number // len(_SUFFIX) ** place % len(_SUFFIX)] for place in range(5))
    return f"{population.replica_set_name(number % sizes.workloads)}-{suffix}"


def policy(prometheus: str) -> Object:
    """Return the preset, which only observes."""
    return {"preset": "recommended-v2", "signals": {"prometheus": {"url": prometheus}}}


class Fleet(StubCluster):
    """A cluster whose pods stay, and keep reporting their status."""

    def __init__(self, population: ClusterSize, *, rate: float) -> None:
        super().__init__(population, rate=rate)
        # By pod, so that a list agrees with the watch.
        self._restarts: dict[int, int] = {}
        self._versions: dict[int, int] = {}
        self._newest_version = FIRST_VERSION

    def pods_version(self) -> int:
        """Return the version of the last change."""
        return self._newest_version

    def pods_at(self, version: int) -> range:  # noqa: ARG002  # no pod comes or goes
        """Return the numbers of all pods."""
        return range(self.population.pods)

    def pod_number(self, name: str) -> int:
        """Return the number of the pod that has this name."""
        return sum(_SUFFIX.index(letter) * len(_SUFFIX) ** place for place, letter in enumerate(name[-5:]))

    def pods_on(self, node: int) -> Iterable[int]:
        """Return the numbers of a node's pods."""
        return pods_on(node)

    def controllers(self, workload: int) -> tuple[Object, Object]:
        """Return a workload's Deployment and ReplicaSet."""
        return population.stored_controllers(workload, self.population.pods // self.population.workloads)

    def running(self, number: int) -> Object:
        """Return a pod."""
        pod = super().running(number)
        pod["metadata"]["name"] = pod_name(number, self.population)
        pod["metadata"]["resourceVersion"] = str(self._versions.get(number, FIRST_VERSION))
        pod["spec"]["nodeName"] = population.node_name(node_of(number))
        pod["status"]["containerStatuses"][0]["restartCount"] = self._restarts.get(number, 0)
        return with_traits(pod, number % self.population.workloads)

    def pod_event(self, number: int) -> Object:
        """Return a change that decisions can see: a pod's container has restarted."""
        pod = number * 7 % self.population.pods
        version = version_after(number)
        if version > self._versions.get(pod, FIRST_VERSION):  # a second watch repeats the event
            self._restarts[pod] = self._restarts.get(pod, 0) + 1
            self._versions[pod] = version
            self._newest_version = max(self._newest_version, version)
            self._encoded_pods.pop(pod, None)
        return {"type": "MODIFIED", "object": self.running(pod)}


class FleetHandler(KubeHandler):
    """Serves the descheduler."""

    world: Fleet
    _timed_pid: ClassVar[int | None] = None
    _moves: ClassVar[list[Object]] = []
    _objects: ClassVar[defaultdict[str, dict[str, Object]]] = defaultdict(dict)
    _versions = itertools.count(1)
    _lock = threading.Lock()

    @classmethod
    def fill_records(cls, records: Iterable[Object]) -> None:
        """Store the records of earlier moves."""
        for one in records:
            name, at = one["metadata"]["name"], population.stamp(one["status"]["endedAt"])
            one["metadata"] |= {"uid": name, "resourceVersion": str(next(cls._versions)), "creationTimestamp": at}
            cls._objects["evictionrecords"][name] = one

    def respond(self) -> None:
        """Serve lists and single objects of workloads, and keep what the descheduler writes."""
        name, sizes = self.place.rpartition("/")[2], self.world.population

        def controller(which: int) -> Make:
            return lambda number: self.world.controllers(number)[which]

        lists: dict[str, tuple[Make, int]] = {
            "/api/v1/namespaces": (_namespace, population.NAMESPACES),
            "/api/v1/services": (population.service, sizes.workloads),
            "/apis/apps/v1/deployments": (controller(0), sizes.workloads),
            "/apis/apps/v1/replicasets": (controller(1), sizes.workloads),
        }
        if "watch" in self.query:
            super().respond()
        elif self.place == HOLD:
            with self._lock:
                self.fill_records(holding_record(node, now=time.time()) for node in range(sizes.nodes) if is_hot(node))
            self.answer({})
        elif self.place == MOVES:
            with self._lock:
                self._answer_about_moves()
        elif self.place.startswith(_STORED):
            with self._lock:
                self._store()
        elif self.command == "POST":
            self.answer(orjson.loads(self.body) | {"status": {"allowed": True}}, status=HTTPStatus.CREATED)
        elif selector := self.query.get("fieldSelector") or self.query.get("labelSelector"):
            version = self.world.pods_version() if name == "pods" else FIRST_VERSION
            self.answer_list(self._selected(name, selector), version=version)
        elif self.place in lists:
            self.answer_page(*lists[self.place])
        elif self.place.startswith("/api/v1/namespaces/") and "/pods/" in self.place:
            self.answer(self.world.running(self.world.pod_number(name)))
        else:
            super().respond()

    def _selected(self, kind: str, selector: str) -> list[Object]:
        """Return the objects of one node or workload, whose number is the first in the selector."""
        found, sizes = re.search(r"(?:node|service)-(\d+)", selector), self.world.population
        if found is None:
            return []
        number = int(found[1])
        if kind == "pods":
            numbers = (
                self.world.pods_on(number) if "nodeName" in selector else range(number, sizes.pods, sizes.workloads)
            )
            return [*map(self.world.running, numbers)]
        return [self.world.node(number) if kind == "nodes" else self.world.controllers(number)[kind == "replicasets"]]

    def _answer_about_moves(self) -> None:
        """A PUT names the process to time. A POST takes the moves so far."""
        if self.command == "PUT":
            FleetHandler._timed_pid = orjson.loads(self.body)["pid"]
            self.answer({})
        else:
            self.answer({"moves": self._moves})
            self._moves.clear()

    def _note_move(self, spec: Object) -> None:
        processor = None
        if self._timed_pid is not None:
            processor = metering.exact_processor_time(self._timed_pid)
        self._moves.append({"pod": spec["pod"]["name"], "destination": spec.get("destination"), "processor": processor})

    def _store(self) -> None:
        parts = self.place.split("/")[6:]
        kept, name = self._objects[parts[0] if parts else self.place], parts[1] if parts[1:] else ""
        body = orjson.loads(self.body or b"{}")
        if self.command == "POST":
            name = body["metadata"]["name"]
            body["metadata"] |= {"uid": name, "creationTimestamp": population.stamp(time.time())}
            kept[name] = body
            if parts == ["evictionrecords"]:
                self._note_move(body["spec"])
        elif not name and self.command == "DELETE":  # a benchmark wants the same moves again
            for observed in [one for one in kept if one.startswith(OBSERVED_PREFIX)]:
                del kept[observed]
            self.answer({})
            return
        elif not name:
            skipped = {*re.findall(r"\d+", self.query.get("labelSelector", "").partition(" notin ")[2])}
            items = [one for one in kept.values() if one["metadata"].get("labels", {}).get(PERIOD_LABEL) not in skipped]
            self.answer_list(items)
            return
        elif name not in kept:
            missing = {"kind": "Status", "reason": "NotFound", "code": 404, "message": f'"{name}" not found'}
            self.answer(missing, status=HTTPStatus.NOT_FOUND)
            return
        if self.command != "GET":
            kept[name] |= body | {"metadata": kept[name]["metadata"] | {"resourceVersion": str(next(self._versions))}}
        self.answer(kept.pop(name) if self.command == "DELETE" else kept[name])


def _namespace(number: int) -> Object:
    return {"metadata": {"name": population.namespace(number)}}


if __name__ == "__main__":
    _parser = argparse.ArgumentParser(description=__doc__)
    _parser.add_argument("--port", type=int, required=True)
    _parser.add_argument("--nodes", type=int, required=True)
    _parser.add_argument("--records", type=int, default=0)
    _given = _parser.parse_args()
    _sizes = sizes_of(_given.nodes)
    FleetHandler.world = Fleet(_sizes, rate=_sizes.pods * _EVENTS_PER_POD)
    FleetHandler.fill_records(old_records(_given.records, _sizes, now=time.time()))
    FleetHandler.world.encode_pods()
    serve(FleetHandler, _given.port)
