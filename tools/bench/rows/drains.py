"""Row `drains`: the webhook's answers to 100 evictions a second among 5,000 nodes, and its memory."""

import asyncio
import itertools
import random
import ssl
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection
from typing import Final

import aiohttp
import orjson

from bench import population, setup
from bench.loads.drains import DETACHED, LARGE, SERVING, UNREADY, DrainsHandler
from bench.results import BenchResult, DurationSample
from bench.setup import BenchEnvironment
from controlplane import objects
from sources.runtime import COLLECTOR
from webhook.certificates import issue_identity

_RATE: Final = 100
_SECONDS, _LISTING_SECONDS = 60, 10
_MAX_P99: Final = 0.02
_FIRST, _RETRY, _LARGE_RETRY, _PASS = "first requests", "retries", "retries among 3,000 replicas", "passes"
# No leader runs, who would give the holds their long deadline.
_POLICY: Final = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: standalone
eviction: {mode: enforce}
drains: {enabled: true, deadline: 5m}
"""
_ANSWERS: Final = {
    _FIRST: b"a replacement starts first",
    _RETRY: b"its replacement is not Ready",
    _LARGE_RETRY: b"its replacement is not Ready",
    _PASS: b'"allowed":true',
}


@dataclass(frozen=True, slots=True)
class _Call:
    kind: str
    body: bytes


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the latency in a steady state and during a new list of all pods, and the memory."""
    identity = issue_identity(["127.0.0.1"], now=time.time(), lifetime=3600)
    stage.run.write("tls.crt", identity.certificate.decode())
    stage.run.write("tls.key", identity.key.decode())
    trust = ssl.create_default_context(cadata=identity.authority.decode())
    url, mix = f"https://127.0.0.1:{stage.run.port('webhook')}/evictions", _mixed_calls(stage.seed)

    def send(calls: Iterable[_Call]) -> list[tuple[str, float]]:
        with COLLECTOR.paused():
            return asyncio.run(_send(url, trust, list(calls)))

    options = f"--tls-dir={stage.run.folder}", "--linger=0"
    with (
        stage.module("drains", ready="/version"),
        stage.webhook(_POLICY, stage.plain_kubeconfig(stage.url("drains")), *options) as webhook,
    ):
        pid = webhook.program.pid
        send(_call(_FIRST, number) for number in DETACHED)
        before = setup.processor_time(pid)
        steady = send(itertools.islice(mix, _RATE * _SECONDS))
        cores, resident = (setup.processor_time(pid) - before) / _SECONDS, setup.tree_resident_bytes(pid) / 2**20
        with closing(HTTPConnection("127.0.0.1", stage.run.port("drains"))) as stub:
            stub.request("POST", "/expire")
            stub.getresponse().read()
        listing = send(itertools.islice(mix, _RATE * _LISTING_SECONDS))
        peak = setup.tree_peak_bytes(pid) / 2**20
    yield _latency_row("eviction webhook, 100 calls a second", steady, _MAX_P99)
    yield _latency_row("eviction webhook, while it lists all pods again", listing, None)
    what, seen = "eviction webhook, memory and CPU", f"{resident:.0f} MiB (peak {peak:.0f}), {cores:.2f} cores"
    yield BenchResult(row="drains", what=what, target="", seen=seen, met=None, cells=(what, seen))


def _mixed_calls(seed: int) -> Iterator[_Call]:
    """Yield 30% first requests, a third of them in the namespace with many PDBs, 50% retries and 20% passes."""
    dice = random.Random(seed)  # noqa: S311  # it keeps no secret
    crowded = iter(SERVING[:: population.NAMESPACES])
    others = (number for number in SERVING if number % population.NAMESPACES)
    while True:
        calls = [_call(_FIRST, next(numbers)) for numbers in (crowded, others, others)]
        calls += [_call(_LARGE_RETRY if number in LARGE else _RETRY, number) for number in dice.sample(DETACHED, 5)]
        calls += [_call(_PASS, number) for number in dice.sample(UNREADY, 2)]
        yield from dice.sample(calls, len(calls))


def _call(kind: str, number: int) -> _Call:
    pod = DrainsHandler.world.running(number)["metadata"]
    request = {
        "uid": pod["uid"],
        "operation": "CREATE",
        "kind": {"group": "policy", "version": "v1", "kind": "Eviction"},
        "namespace": pod["namespace"],
        "name": pod["name"],
        "userInfo": {"username": "admin"},
        "object": objects.eviction(pod["name"], pod["namespace"]),
    }
    return _Call(kind, orjson.dumps({"kind": "AdmissionReview", "request": request}))


async def _send(url: str, trust: ssl.SSLContext, calls: Sequence[_Call]) -> list[tuple[str, float]]:
    """Send each call when it is due, whether or not earlier ones are answered, and time it from then."""

    async def call_one(call: _Call, due: float) -> tuple[str, float]:
        async with session.post(url, data=call.body, ssl=trust) as response:
            body = await response.read()
        if _ANSWERS[call.kind] not in body:  # a webhook that fails open is fast
            raise RuntimeError(f"expected {_ANSWERS[call.kind]!r} for {call.body!r}, got {body!r}")
        return call.kind, time.monotonic() - due

    tasks, began = [], time.monotonic()
    async with aiohttp.ClientSession(headers={"Content-Type": "application/json"}) as session:
        for number, call in enumerate(calls):
            due = began + number / _RATE
            await asyncio.sleep(due - time.monotonic())
            tasks.append(asyncio.create_task(call_one(call, due)))
        return await asyncio.gather(*tasks)


def _latency_row(what: str, timed: Sequence[tuple[str, float]], target: float | None) -> BenchResult:
    whole = DurationSample([seconds for _, seconds in timed])
    kinds = {kind: DurationSample([seconds for one, seconds in timed if one == kind]) for kind in _ANSWERS}
    return BenchResult(
        row="drains",
        what=what,
        target="" if target is None else f"p99 ≤ {target * 1e3:g} ms",
        seen=str(whole),
        met=None if target is None else whole.at(99) <= target,
        remarks="; ".join([f"{len(timed)} calls", *(f"{kind} {one.brief}" for kind, one in kinds.items())]),
        cells=(what, whole.brief),
    )
