"""The stand-in API server lists objects as a real one does."""

import threading
from contextlib import closing
from http.client import HTTPConnection
from http.server import ThreadingHTTPServer
from itertools import islice

import orjson
import pytest

from bench.loads.kube import KubeHandler, StubCluster, events
from bench.population import ClusterSize
from sources.kube.decode.trimming import trimmed_list


@pytest.fixture
def world():
    return StubCluster(ClusterSize(nodes=2, pods=7, workloads=2), rate=1e9)


@pytest.fixture
def get(world):
    handler = type("Handler", (KubeHandler,), {"world": world})
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.001,), daemon=True).start()
        with closing(HTTPConnection("127.0.0.1", server.server_port)) as connection:

            def request(path):
                connection.request("GET", path)
                return connection.getresponse().read()

            yield request
        server.shutdown()


def list_pods(get):
    """Return the list's version and its pods by name."""
    pods = {}
    token = ""
    while True:
        page = orjson.loads(get(f"/api/v1/pods?limit=3&continue={token}"))
        pods |= {pod["metadata"]["name"]: pod for pod in page["items"]}
        token = page["metadata"]["continue"]
        if not token:
            return int(page["metadata"]["resourceVersion"]), pods


@pytest.mark.parametrize("resource", ["pods", "nodes"])
def test_bayplan_can_trim_a_list(get, resource):
    page = trimmed_list(get(f"/api/v1/{resource}?limit=2"))

    assert len(page["items"]) == 2


def test_a_second_list_agrees_with_the_first_and_the_watch(world, get):
    first_version, expected = list_pods(get)
    for line in islice(events(world.pod_event, since_version=first_version, rate=world.rate), 10):
        event = orjson.loads(line)
        name = event["object"]["metadata"]["name"]
        expected[name] = event["object"]
        if event["type"] == "DELETED":
            del expected[name]

    version, pods = list_pods(get)

    assert version == first_version + 10
    assert pods == expected
