"""The recipe hardware-counters.yaml on replayed expositions: nothing here was measured on hardware.

`expositions/README.md` has what each node and pod does a second; the scores below follow from it and from the recipe's
anchors (bandwidth 0 to 80 GB/s, misses 0.1 to 0.6). The expositions have no series of memory and IO, so the policy
leaves those out of the shipped preset.
"""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from typing import Any

import pytest
import yaml

from controlplane import objects
from controlplane.cluster import ControlPlane
from controlplane.exporter import Exporter
from controlplane.objects import NodeShape, PodShape
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from simulator.kube.objects import merged
from tests.e2e.replaying import Replay
from tests.e2e.scenes import Scene, is_ready
from tests.e2e.services import Services, installed, on_preset
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together
LETTERS = "abcdef"
PODS = {
    "grinder": "a",
    "sitter": "a",
    "streamer": "b",
    "writer": "b",
    "shuffler": "c",
    "scanner": "c",
    "web": "d",
    "cron": "e",
}
# CPU, bandwidth and cache misses of each node. Pressure counts only where the CPU's usage is high.
NODES: dict[str, dict[str, float | None]] = {
    "a": {"cpu": 1.2, "memory-bandwidth": 0.2, "llc": 0.1},
    "b": {"cpu": 0.4, "memory-bandwidth": 1.05, "llc": 0.2},
    "c": {"cpu": 0.46, "memory-bandwidth": 0.5, "llc": 1.1},
    "d": {"cpu": 0.25, "memory-bandwidth": 0.1, "llc": 0.2},
    "e": {"cpu": 0.08, "memory-bandwidth": 0.05, "llc": 0.04},
    "f": {"cpu": 0.18, "memory-bandwidth": None, "llc": None},
}
# Half of the six names may be refused. The others are not at risk, so they have the same score.
ANSWERS = {
    "a": ("refused", "cpu"),
    "b": ("refused", "memory-bandwidth"),
    "c": ("refused", "llc"),
    "d": ("feasible", "cpu"),
    "e": ("feasible", "cpu"),
    "f": ("feasible", "cpu"),
}
SCORES = {"d": 4, "e": 4, "f": 4}
# What the pods of the three nodes without headroom take: CPU, bandwidth, cache misses; ...
TAKES = {
    "grinder-0": {"cpu": 0.6, "memory-bandwidth": 0.175, "llc": 0.1},
    "sitter-0": {"cpu": 0.15, "memory-bandwidth": 0.0625, "llc": 0.1},
    "streamer-0": {"cpu": 0.25, "memory-bandwidth": 1.0, "llc": 0.2},
    "writer-0": {"cpu": 0.125, "memory-bandwidth": 0.3, "llc": 0.2},
    "shuffler-0": {"cpu": 0.3, "memory-bandwidth": 0.425, "llc": 1.2},
    "scanner-0": {"cpu": 0.15, "memory-bandwidth": 0.2, "llc": 0.8},
}
# ... and the order in which they would go.
ORDER = {"a": ["grinder-0", "sitter-0"], "b": ["streamer-0", "writer-0"], "c": ["shuffler-0", "scanner-0"]}
# Rates over the recording's first minutes, as many as it has series of them.
TOLD = {
    'count(rate(node_cpu_seconds_total{mode="idle"}[1m]))': 2 * len(LETTERS),
    'count(rate(container_perf_events_total{event="LLC-loads"}[1m]))': len(PODS),
}
MOVABLE = {"bayplan.dev/move-for-load": "true"}
# Otherwise the load of these new pods would be assumed on top of what the recording shows.
BOUND_LONG_AGO = {"type": "PodScheduled", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}
# Timestamps of whole milliseconds, and windows that end between two samples.
CLOSE = 0.005


@dataclass(frozen=True)
class Played:
    """The scene that the recording is played for; `nodes` by their letter."""

    scene: Scene
    services: Services
    nodes: dict[str, str]
    policy: dict[str, Any]


@pytest.fixture(scope="module")
def scene(module_plane: ControlPlane) -> Iterator[Scene]:
    """One scene for the tests of this file."""
    with closing(Scene(module_plane)) as made:
        yield made


@pytest.fixture(scope="module")
def played(scene: Scene) -> Iterator[Played]:
    """Nodes and pods as in the recording, and a Prometheus that has six minutes of it."""
    plane = scene.plane
    nodes = dict(zip(LETTERS, scene.nodes(len(LETTERS), NodeShape(cpu="2")), strict=True))
    for app, letter in PODS.items():
        fixed = {"nodeName": nodes[letter], "schedulerName": "bayplan-scheduler"}
        scene.create(objects.stateful_set(app, 1, PodShape(cpu="0", annotations=MOVABLE, spec=fixed)))
    wait_until(lambda: [is_ready(pod) for pod in scene.pods()] == [True] * len(PODS), "all pods to be Ready")
    for app in PODS:
        path = f"/api/v1/namespaces/{scene.namespace}/pods/{app}-0/status"
        change = {"status": {"conditions": [BOUND_LONG_AGO]}}
        scene.api.call("PATCH", path, change, content_type="application/strategic-merge-patch+json")
    names = {f"node-{letter}": name for letter, name in nodes.items()} | {"recorded": scene.namespace}
    jobs = ("cadvisor", "node-exporter")
    with installed(plane) as services, Exporter() as exporter:
        for job in jobs:
            exporter.put(job, Replay(job, names=names, history=360).exposition)
        scrapes = [scrape(job, exporter.address, path=f"/metrics/{job}") for job in jobs]
        with PrometheusProcess(plane.run, scrapes, interval="5s", name="prometheus-replay") as prometheus:
            wait_until(lambda: all(prometheus.value(query) == all_ for query, all_ in TOLD.items()), "the recording")
            yield Played(scene, services, nodes, with_recipe(prometheus.url))


def with_recipe(url: str) -> dict[str, Any]:
    """Return the shipped preset with the recipe's settings."""
    recipe = yaml.safe_load((DEPLOY / "recipes/hardware-counters.yaml").read_text())["policy"]
    policy = merged(recipe, on_preset(signals={"prometheus": {"url": url}}))
    policy["signals"]["resources"] |= {"memory": None, "io": None}
    return policy | {"rules": {"memory": None}}


def test_replayed_counters_give_the_expected_scores_and_answers(played: Played) -> None:
    scene = played.scene
    scene.create(objects.pod("asking", PodShape(scheduler="bayplan-scheduler")))

    with played.services.extender(played.policy) as extender:
        pod = f"{scene.namespace}/asking"
        d = played.nodes["d"]
        wait_until(lambda: extender.nodes(pod)[d]["confidence"] == "full", "the first poll")
        answers = extender.nodes(pod)

    found = {letter: answers[name] for letter, name in played.nodes.items()}
    for letter, expected in NODES.items():
        scores = {name: one["score"] for name, one in found[letter]["resources"].items()}
        assert scores == pytest.approx(expected, abs=CLOSE), found[letter]
        known = [score for score in expected.values() if score is not None]
        assert found[letter]["headroom"] == pytest.approx(1 - max(known), abs=CLOSE), letter
    assert {letter: (one["verdict"], one["contested"]) for letter, one in found.items()} == ANSWERS
    assert {letter: found[letter]["score"] for letter in SCORES} == SCORES
    assert {letter: one["confidence"] for letter, one in found.items()} == dict.fromkeys("abcde", "full") | {
        "f": "partial"
    }


def test_replayed_counters_name_the_pod_that_takes_most_of_what_is_contested(played: Played) -> None:
    printed = played.services.once(played.policy | {"enforce": []})

    letters = {name: letter for letter, name in played.nodes.items()}
    order: dict[str, list[str]] = {letter: [] for letter in ORDER}
    for line in printed["decisions"]:
        name = line["pod"].partition("/")[2]
        order[letters[line["node"]]].append(name)
        takes = {key.removeprefix("pod."): one for key, one in line["evidence"].items() if key.startswith("pod.")}
        assert takes == pytest.approx(TAKES[name], abs=CLOSE), name
    assert order == ORDER, printed
    # Every template names its node, so a replacement could only return.
    assert {line["rail"] for line in printed["decisions"]} == {"template"}
