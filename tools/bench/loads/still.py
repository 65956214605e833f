"""The mock API server of `fleet`, for a cluster that never changes: `python -m bench.loads.still --objects FILE`.

FILE is JSON with the lists `nodes` and `pods`, and the numbers of `workloads` and of earlier `records`.
"""

import argparse
import time
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

import orjson

from bench import population
from bench.loads.fleet import Fleet, FleetHandler
from bench.loads.serving import serve
from bench.loads.traits import old_records
from bench.population import ClusterSize
from controlplane.objects import Object


class StillCluster(Fleet):
    """Given nodes and pods, of which no watch reports anything."""

    def __init__(self, *, nodes: list[Object], pods: list[Object], workloads: int) -> None:
        super().__init__(ClusterSize(nodes=len(nodes), pods=len(pods), workloads=workloads), rate=0.0)
        self.node_rate = 0.0
        self._nodes = nodes
        self._pods = pods
        self._numbers = {pod["metadata"]["name"]: number for number, pod in enumerate(pods)}
        self._pods_by_node: defaultdict[str, list[int]] = defaultdict(list)
        for number, pod in enumerate(pods):
            self._pods_by_node[pod["spec"]["nodeName"]].append(number)

    def node(self, number: int) -> Object:
        """Return a node."""
        return self._nodes[number]

    def running(self, number: int) -> Object:
        """Return a pod."""
        return self._pods[number]

    def pod_number(self, name: str) -> int:
        """Return the number of the pod that has this name."""
        return self._numbers[name]

    def pods_on(self, node: int) -> Iterable[int]:
        """Return the numbers of a node's pods."""
        return self._pods_by_node[population.node_name(node)]


def main() -> None:
    """Serve until ended."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--objects", type=Path, required=True)
    given = parser.parse_args()
    saved = orjson.loads(given.objects.read_bytes())
    cluster = StillCluster(nodes=saved["nodes"], pods=saved["pods"], workloads=saved["workloads"])
    cluster.encode_pods()
    FleetHandler.world = cluster
    FleetHandler.fill_records(old_records(saved["records"], cluster.population, now=time.time()))
    serve(FleetHandler, given.port)


if __name__ == "__main__":
    main()
