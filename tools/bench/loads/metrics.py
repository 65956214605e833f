"""A stand-in for metrics-server. Its time is virtual: a GET of `/set?at=SECONDS&hot=NODES` moves it on."""

import argparse
from collections.abc import Iterable, Iterator
from typing import ClassVar, Final

import orjson

from bench.loads.serving import Handler, serve
from bench.population import node_name, stamp

PODS_PER_NODE: Final = 30
_NAMESPACES: Final = 50
_NOW: Final = "<now>"


def placed_pods(nodes: int) -> Iterator[tuple[str, str, str]]:
    """Yield each pod's namespace, name and node. There is a workload for each node."""
    for workload in range(nodes):
        for replica in range(PODS_PER_NODE):
            node = node_name((workload + 167 * replica) % nodes)
            yield f"team-{workload % _NAMESPACES}", f"service-{workload}-7d9c5b6f48-{replica:05}", node


def _item(metadata: dict[str, str], *, labels: int, **usage: object) -> bytes:
    rest = {
        "creationTimestamp": _NOW,
        "labels": {f"app.example.com/label-{one}": "some-value" for one in range(labels)},
    }
    return orjson.dumps({"metadata": {**metadata, **rest}, "timestamp": _NOW, "window": "15.012s", **usage})


def _usage(cores: float, gibibytes: int, salt: int) -> dict[str, str]:
    return {"cpu": f"{int(cores * 1e9) + salt}n", "memory": f"{gibibytes * 2**20 + salt}Ki"}


class _Metrics(Handler):
    pods: ClassVar[dict[str, dict[str, bytes]]] = {}
    state: ClassVar[dict[str, int]] = {}

    def respond(self) -> None:
        if self.place == "/set":
            self.state.update({name: int(value) for name, value in self.query.items()})
            self.answer({})
            return
        items = b",".join(self._items()).replace(_NOW.encode(), stamp(self.state["at"]).encode())
        self.answer(b'{"apiVersion":"metrics.k8s.io/v1beta1","metadata":{},"items":[%b]}' % items)

    def _items(self) -> Iterable[bytes]:
        if self.place.endswith("/nodes"):
            return (
                _item({"name": node_name(one)}, labels=15, usage=_usage(31 if one < self.state["hot"] else 13, 70, one))
                for one in range(self.state["nodes"])
            )
        if "/namespaces/" not in self.place:
            return (item for pods in self.pods.values() for item in pods.values())
        pods, name = self.pods[self.place.split("/")[-2]], self.query.get("fieldSelector", "").partition("=")[2]
        return [pods[name]] if name else pods.values()


def main() -> None:
    """Serve until the process is ended."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--nodes", type=int, required=True)
    given = parser.parse_args()
    _Metrics.state["nodes"] = given.nodes
    for number, (namespace, name, _) in enumerate(placed_pods(given.nodes)):
        containers = [{"name": one, "usage": _usage(0.2, 1, number)} for one in ("main", "proxy")]
        item = _item({"name": name, "namespace": namespace}, labels=5, containers=containers)
        _Metrics.pods.setdefault(namespace, {})[name] = item
    serve(_Metrics, given.port)


if __name__ == "__main__":
    main()
