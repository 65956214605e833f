"""The mock API server with open moves and unbound pods: `python -m bench.loads.steering --port P`."""

import argparse
import time
from typing import ClassVar, Final

import orjson

from bench import population
from bench.loads.kube import KubeHandler, StubCluster
from bench.loads.serving import serve
from bench.population import ClusterSize
from controlplane.objects import Object
from launching.cluster_objects import OWN
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.surges import Surge, SurgePhase
from sources.kube.custom_resources import encode_record

SIZES: Final = ClusterSize(nodes=5_000, pods=1_000, workloads=5_000)  # only the unbound pods
MOVING: Final = range(100)  # workloads
_RECORDS: Final = 2_000


class UnboundPods(StubCluster):
    """What a watch of the pods without a node sees."""

    def running(self, number: int) -> Object:
        """Return a pod that waits."""
        return population.pending_pod(number, SIZES, now=self.began)

    def pod_event(self, number: int) -> Object:
        """Return in turn the arrival of a pod, and the binding of the oldest."""
        turn, bound = divmod(number, 2)
        return {"type": "DELETED" if bound else "ADDED", "object": self.running(turn if bound else turn + SIZES.pods)}


def _record(number: int) -> Object:
    pod, moving = population.pending_pod(number, SIZES, now=0)["metadata"], number in MOVING
    source, *checked = (population.node_name(number * 11 % SIZES.nodes + step) for step in range(11))
    record = EvictionRecord(
        name=f"move-{number}",
        pod_uid=pod["uid"],
        pod=pod["name"],
        namespace=pod["namespace"],
        node=source,
        rule="memory",
        reason="",
        at=0,
        controller=WorkloadRef("ReplicaSet", pod["namespace"], pod["ownerReferences"][0]["name"]),
        destination=checked[0],
        alternatives=tuple(checked),
        surge=Surge(phase=SurgePhase.DETACHED if moving else SurgePhase.DONE),
    )
    raw = encode_record(record.noting(reserved_for=600), OWN)
    raw["metadata"]["creationTimestamp"] = population.stamp(time.time() - (0 if moving else 3600))
    return raw


class SteeringHandler(KubeHandler):
    """Serves one replica of the steering webhook."""

    world = UnboundPods(SIZES, rate=200.0)
    _claims: ClassVar[Object] = {"resourceVersion": "1"}

    def respond(self) -> None:
        """Serve the records, and keep the claims."""
        name = self.place.rpartition("/")[2]
        if name == "evictionrecords" and "limit" in self.query:
            self.answer_page(_record, _RECORDS)
        elif name == "bayplan-claims":
            self._claims.update(orjson.loads(self.body)["metadata"] if self.body else {})
            self.answer({"metadata": self._claims})
        else:
            super().respond()


if __name__ == "__main__":
    _parser = argparse.ArgumentParser(description=__doc__)
    _parser.add_argument("--port", type=int, required=True)
    serve(SteeringHandler, _parser.parse_args().port)
