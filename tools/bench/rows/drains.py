"""Row `drains`: the webhook's answers to 100 evictions a second among 5,000 nodes, and its memory."""

import itertools
import random
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from typing import Final

from bench import metering, population
from bench.loads.drains import DETACHED, LARGE, SERVING, UNREADY, DrainsHandler
from bench.metering import MeteredService
from bench.results import BenchResult
from bench.reviews import RATE, Call, ReviewCaller, Timed, cost_result, latency_result, report_latency
from bench.setup import BenchEnvironment
from controlplane import objects
from webhook.routes import DRAINS

_SECONDS: Final = 60
_SECONDS_IN_PAIR: Final = 10
_LONGEST_CALLING: Final = 120  # seconds; there are pods for 200 s of first requests
_LONGEST_LIST: Final = 600
_MAX_LISTING_P99: Final = 0.2
_MAX_P99: Final = 0.02
_FIRST, _RETRY, _LARGE_RETRY, _PASS = "first requests", "retries", "retries among 3,000 replicas", "passes"
# No leader runs, who would give the holds their long deadline.
_POLICY: Final = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
enforce: ["*"]
signals: {source: none}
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
    mix = _mixed_calls(stage.seed)
    with _running_webhook(stage) as (webhook, caller):
        before = webhook.processor_time()
        steady = caller.send(itertools.islice(mix, RATE * _SECONDS))
        cores = (webhook.processor_time() - before) / _SECONDS
        resident = metering.tree_resident_bytes(webhook.program.pid)
        listing = _calls_during_new_list(stage, caller, mix)
        peak = metering.tree_peak_bytes(webhook.program.pid)
    yield latency_result("drains", "eviction webhook, 100 calls a second", steady, target=_MAX_P99)
    yield latency_result("drains", "eviction webhook, while it lists all pods again", listing, target=_MAX_LISTING_P99)
    yield cost_result("drains", "eviction webhook, memory and CPU", resident=resident, peak=peak, cores=cores)


def measure_side(stage: BenchEnvironment, _wanted: frozenset[str]) -> None:
    """Report the cost of a new list of all pods and of a call to a pair, and the latency during such a list."""
    side = stage.side
    mix = _mixed_calls(stage.seed)
    with _running_webhook(stage) as (webhook, caller):
        side.meet("a new list")
        before = webhook.processor_time()
        _list_again(stage)
        side.report("a new list of 150,000 pods, s", webhook.processor_time() - before)

        side.meet("steady calls")
        before = webhook.processor_time()
        steady = caller.send(itertools.islice(mix, RATE * _SECONDS_IN_PAIR))
        side.report(
            "a call, with its share of the watches, ms", (webhook.processor_time() - before) / len(steady) * 1e3
        )
        # `send` fails on any answer but the expected one, so both versions gave the same.
        side.report_decisions("expected answers", (f"{number}: {kind}" for number, (kind, _) in enumerate(steady)))

        with side.in_turn("calls during a new list"):
            listing = _calls_during_new_list(stage, caller, mix)
        report_latency(side, "a call during a new list", listing)


@contextmanager
def _running_webhook(stage: BenchEnvironment) -> Iterator[tuple[MeteredService, ReviewCaller]]:
    """Run a replica that already holds the evictions of the detached pods."""
    caller = ReviewCaller(stage.run, DRAINS)
    with (
        stage.module("drains", ready="/version"),
        stage.webhook(_POLICY, stage.plain_kubeconfig(stage.url("drains")), *caller.options) as webhook,
    ):
        caller.send(_call(_FIRST, number) for number in DETACHED)
        yield webhook, caller


def _list_again(stage: BenchEnvironment) -> None:
    """Make the webhook list all pods again, and wait until it has done so."""
    with closing(HTTPConnection("127.0.0.1", stage.run.port("drains"), timeout=_LONGEST_LIST)) as stub:
        for method, path in (("POST", "/expire"), ("GET", "/listed")):
            stub.request(method, path)
            stub.getresponse().read()


def _calls_during_new_list(stage: BenchEnvironment, caller: ReviewCaller, mix: Iterator[Call]) -> Timed:
    """Send calls for as long as a new list takes, but at most `_LONGEST_CALLING`, and wait for the list's end."""
    with ThreadPoolExecutor(1) as pool:
        listing = pool.submit(_list_again, stage)
        timed = caller.send_until(itertools.islice(mix, RATE * _LONGEST_CALLING), listing.done)
        listing.result()
    return timed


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
