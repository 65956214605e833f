"""Builds webhook requests as kube-scheduler sends them, and times them with the Go client."""

import random
import subprocess
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import orjson

from bench import population
from bench.population import ClusterSize
from bench.results import DurationSample
from bench.setup import BenchEnvironment

# Far beyond the numbers of the pods in the population.
_ASKING: Final = 0x0F00_0000


def filter_bodies(sizes: ClusterSize, *, names: int, count: int, seed: int) -> list[dict[str, Any]]:
    """Return `count` filter or prioritize bodies, each for a different pod with `names` shuffled node names."""
    chance = random.Random(seed)  # noqa: S311  # a repeatable load, no secret
    everybody = [population.node_name(number) for number in range(sizes.nodes)]
    return [
        {"Pod": _asking(number, sizes), "Nodes": None, "NodeNames": chance.sample(everybody, names)}
        for number in range(count)
    ]


@dataclass(frozen=True, slots=True)
class PreemptSize:
    """The size of a preempt request: candidate nodes, and victims per node."""

    candidates: int
    victims: int


def preempt_bodies(sizes: ClusterSize, offer: PreemptSize, *, count: int, seed: int) -> list[dict[str, Any]]:
    """Return `count` preempt bodies, each for a different pod.

    All candidates cost the same, which forces the extender to compute the gain of each. The victims are each node's
    last pods, because the stand-in deletes pods from the first upwards.
    """
    chance = random.Random(seed)  # noqa: S311  # a repeatable load, no secret
    return [
        {
            "Pod": _asking(number, sizes),
            "NodeNameToVictims": None,
            "NodeNameToMetaVictims": {
                population.node_name(node): {
                    "Pods": [
                        {"UID": population.uid(sizes.pods - turn * sizes.nodes + node)}
                        for turn in range(1, offer.victims + 1)
                    ],
                    "NumPDBViolations": 0,
                }
                for node in chance.sample(range(sizes.nodes), offer.candidates)
            },
        }
        for number in range(count)
    ]


def _asking(number: int, sizes: ClusterSize) -> dict[str, Any]:
    return population.pending_pod(_ASKING + number, sizes, now=0.0)


@dataclass(frozen=True, slots=True, kw_only=True)
class CallSeries:
    """Rounds of calls: each sends one body with every verb to every target."""

    bodies: Iterable[object]
    verbs: tuple[str, ...]
    targets: Mapping[str, str]
    rate: float
    rounds: int


@dataclass(frozen=True, slots=True)
class CallLatencies:
    """The latencies of one verb on one target, as measured by the client and as reported by the server."""

    client: DurationSample
    server: DurationSample


def call(stage: BenchEnvironment, series: CallSeries) -> dict[tuple[str, str], CallLatencies]:
    """Send the requests sequentially and return their latencies by target and verb."""
    bodies = _write(stage.run.folder / "bodies.jsonl", series.bodies)
    targets = [f"{name}={url}/v1" for name, url in series.targets.items()]
    command = [
        stage.go.calls,
        f"-bodies={bodies}",
        f"-verbs={','.join(series.verbs)}",
        f"-rate={series.rate:g}",
        f"-rounds={series.rounds}",
        *targets,
    ]
    patience = 60 + 3 * series.rounds / series.rate
    done = subprocess.run(command, stdout=subprocess.PIPE, check=True, timeout=patience)
    clients: dict[tuple[str, str], list[float]] = defaultdict(list)
    servers: dict[tuple[str, str], list[float]] = defaultdict(list)
    for line in done.stdout.splitlines():
        one = orjson.loads(line)
        clients[one["target"], one["verb"]].append(one["seconds"])
        servers[one["target"], one["verb"]].extend(float(told) for told in [one["server"]] if told)
    return {key: CallLatencies(DurationSample(values), DurationSample(servers[key])) for key, values in clients.items()}


def _write(file: Path, bodies: Iterable[object]) -> Path:
    file.write_bytes(b"".join(orjson.dumps(body) + b"\n" for body in bodies))
    return file
