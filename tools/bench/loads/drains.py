"""The mock API server with workloads, PDBs and EvictionHolds: `python -m bench.loads.drains --port P`.

Holds are stored and watched. A POST to `/expire` ends the pod watch with 410, so that its client lists all pods again.
A GET of `/listed` then answers as soon as that client has finished the list and watches again.
"""

import argparse
import threading
from collections.abc import Iterator
from dataclasses import replace
from queue import Empty, SimpleQueue
from typing import ClassVar, Final

import orjson

from bench import population
from bench.loads.kube import KubeHandler, Make, StubCluster, events
from bench.loads.serving import serve
from bench.population import ClusterSize
from controlplane.objects import Object

SIZES: Final = ClusterSize(nodes=5_000, pods=150_000, workloads=5_000)
# Pods by number. The stub replaces pods from 0 upwards, and does not get this far.
DETACHED: Final = range(146_800, 147_050)  # as many as surge at once; a fifth are of the large workload
LARGE: Final = range(147_000, 150_000)  # they belong to workload 0
UNREADY: Final = range(140_000, 145_000)
SERVING: Final = range(40_000, 140_000)
_MORE_PDBS: Final = 2_000  # in the namespace of the large workload
_REPLICAS: Final = SIZES.pods // SIZES.workloads
_QUIET_FOR: Final = 30.0


class DrainedCluster(StubCluster):
    """A busy cluster in which some pods are surging."""

    def node(self, number: int) -> Object:
        """Return a node that Karpenter removes."""
        return population.node(number) | {
            "spec": {"taints": [{"key": "karpenter.sh/disrupted", "effect": "NoSchedule"}]}
        }

    def running(self, number: int) -> Object:
        """Return a pod of the initial population."""
        sizes = replace(SIZES, workloads=1) if number in LARGE else SIZES
        pod = population.running_pod(number, sizes, created=self.began - 86_400)
        pod["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
        if number in UNREADY:
            pod["status"]["conditions"][-1]["status"] = "False"
        if number in DETACHED:
            metadata = pod["metadata"]
            metadata["labels"]["bayplan.dev/detached"] = metadata["labels"].pop("pod-template-hash")
            metadata["ownerReferences"][0]["controller"] = False
        return pod


def _controllers(number: int) -> tuple[Object, Object]:
    return population.stored_controllers(number, _REPLICAS + (0 if number else len(LARGE)))


def _pdb(number: int) -> Object:
    name, workload = population.workload_name(number), number if number < SIZES.workloads else 0
    return {
        "metadata": {"name": name, "namespace": population.namespace(workload), "generation": 1},
        "spec": {"maxUnavailable": 1, "selector": {"matchLabels": {"app": name}}},
        "status": {"observedGeneration": 1, "disruptionsAllowed": 1, "currentHealthy": 30, "desiredHealthy": 29},
    }


_LISTS: Final[dict[str, tuple[Make, int]]] = {
    "namespaces": (lambda number: {"metadata": {"name": population.namespace(number)}}, population.NAMESPACES),
    "services": (population.service, SIZES.workloads),
    "deployments": (lambda number: _controllers(number)[0], SIZES.workloads),
    "replicasets": (lambda number: _controllers(number)[1], SIZES.workloads),
    "poddisruptionbudgets": (_pdb, SIZES.workloads + _MORE_PDBS),
}


class DrainsHandler(KubeHandler):
    """Serves one replica of the webhook."""

    world = DrainedCluster(SIZES, rate=300.0)
    _holds: ClassVar[dict[str, Object]] = {}
    _changes: ClassVar[SimpleQueue[bytes]] = SimpleQueue()
    _expired = threading.Event()
    _watching = threading.Event()

    def respond(self) -> None:
        """Serve what the webhook needs beyond nodes and pods."""
        name = self.place.rpartition("/")[2]
        watches = {"evictionholds": self._hold_events, "pods": self._pod_events}
        if name == "expire":
            self._watching.clear()
            self._expired.set()
            self.answer({})
        elif name == "listed":
            self._watching.wait()
            self.answer({})
        elif self.command != "GET":
            self._store(name, orjson.loads(self.body))
        elif "watch" in self.query and name in watches:
            self.lines(watches[name]())
        elif "limit" in self.query and name in _LISTS:
            self.answer_page(*_LISTS[name])
        else:
            super().respond()

    def _store(self, name: str, body: Object) -> None:
        hold = self._holds.setdefault(body["metadata"]["name"] if self.command == "POST" else name, body)
        hold["spec"] |= body["spec"]
        hold["metadata"]["resourceVersion"] = "1"
        self._changes.put(orjson.dumps({"type": "MODIFIED", "object": hold}))
        self.answer(hold)

    def _hold_events(self) -> Iterator[bytes]:
        while True:
            try:
                yield self._changes.get(timeout=_QUIET_FOR)
            except Empty:
                yield orjson.dumps({"type": "BOOKMARK", "object": {}})

    def _pod_events(self) -> Iterator[bytes]:
        stream = events(self.world.pod_event, since_version=int(self.query["resourceVersion"]), rate=self.world.rate)
        self._watching.set()
        while not self._expired.is_set():
            yield next(stream)
        self._expired.clear()
        yield orjson.dumps({"type": "ERROR", "object": {"code": 410, "reason": "Expired"}})


if __name__ == "__main__":
    _parser = argparse.ArgumentParser(description=__doc__)
    _parser.add_argument("--port", type=int, required=True)
    DrainsHandler.world.encode_pods()
    serve(DrainsHandler, _parser.parse_args().port)
