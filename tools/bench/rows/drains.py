"""Row `drains`: the webhook's answers to 100 evictions a second among 5,000 nodes, and its memory."""

import itertools
import random
from collections.abc import Iterator
from contextlib import closing
from http.client import HTTPConnection
from typing import Final

from bench import population, setup
from bench.loads.drains import DETACHED, LARGE, SERVING, UNREADY, DrainsHandler
from bench.results import BenchResult
from bench.reviews import RATE, Call, ReviewCaller, cost_result, latency_result
from bench.setup import BenchEnvironment
from controlplane import objects

_SECONDS, _LISTING_SECONDS = 60, 10
_MAX_P99: Final = 0.02
_FIRST, _RETRY, _LARGE_RETRY, _PASS = "first requests", "retries", "retries among 3,000 replicas", "passes"
# No leader runs, who would give the holds their long deadline.
_POLICY: Final = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: standalone
eviction: {mode: enforce}
drains: {enabled: true, deadline: 5m, fullCapacity: true}
"""
_ANSWERS: Final = {
    _FIRST: b"a replacement starts first",
    _RETRY: b"its replacement is not Ready",
    _LARGE_RETRY: b"its replacement is not Ready",
    _PASS: b'"allowed":true',
}


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the latency in a steady state and during a new list of all pods, and the memory."""
    caller, mix = ReviewCaller(stage.run, "/evictions"), _mixed_calls(stage.seed)
    with (
        stage.module("drains", ready="/version"),
        stage.webhook(_POLICY, stage.plain_kubeconfig(stage.url("drains")), *caller.options) as webhook,
    ):
        pid = webhook.program.pid
        caller.send(_call(_FIRST, number) for number in DETACHED)
        before = setup.processor_time(pid)
        steady = caller.send(itertools.islice(mix, RATE * _SECONDS))
        cores, resident = (setup.processor_time(pid) - before) / _SECONDS, setup.tree_resident_bytes(pid)
        with closing(HTTPConnection("127.0.0.1", stage.run.port("drains"))) as stub:
            stub.request("POST", "/expire")
            stub.getresponse().read()
        listing = caller.send(itertools.islice(mix, RATE * _LISTING_SECONDS))
        peak = setup.tree_peak_bytes(pid)
    yield latency_result("drains", "eviction webhook, 100 calls a second", steady, target=_MAX_P99)
    yield latency_result("drains", "eviction webhook, while it lists all pods again", listing, target=None)
    yield cost_result("drains", "eviction webhook, memory and CPU", resident=resident, peak=peak, cores=cores)


def _mixed_calls(seed: int) -> Iterator[Call]:
    """Yield 30% first requests, a third of them in the namespace with many PDBs, 50% retries and 20% passes."""
    dice = random.Random(seed)  # noqa: S311  # it keeps no secret
    crowded = iter(SERVING[:: population.NAMESPACES])
    others = (number for number in SERVING if number % population.NAMESPACES)
    while True:
        calls = [_call(_FIRST, next(numbers)) for numbers in (crowded, others, others)]
        calls += [_call(_LARGE_RETRY if number in LARGE else _RETRY, number) for number in dice.sample(DETACHED, 5)]
        calls += [_call(_PASS, number) for number in dice.sample(UNREADY, 2)]
        yield from dice.sample(calls, len(calls))


def _call(kind: str, number: int) -> Call:
    pod = DrainsHandler.world.running(number)["metadata"]
    request = {
        "uid": pod["uid"],
        "kind": {"group": "policy", "version": "v1", "kind": "Eviction"},
        "namespace": pod["namespace"],
        "name": pod["name"],
        "object": objects.eviction(pod["name"], pod["namespace"]),
    }
    return Call.of(kind, request, expected=_ANSWERS[kind])
