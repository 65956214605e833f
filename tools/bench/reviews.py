"""Sends AdmissionReviews to one replica of a webhook at a steady rate over TLS, and checks and times its answers."""

import asyncio
import ssl
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from itertools import takewhile
from typing import Final, Self

import aiohttp
import orjson

from bench.loads.kube import secret_path
from bench.pairs.side import Side
from bench.results import BenchResult, DurationSample
from controlplane.objects import Object
from controlplane.processes import RunSandbox
from sources.runtime import COLLECTOR
from webhook.certificates import issue_identity
from webhook.routes import Route

RATE: Final = 100
Timed = Sequence[tuple[str, float]]  # the kind of each call, and its seconds


@dataclass(frozen=True, slots=True)
class Call:
    """A request, and a part of the answer that it must get."""

    kind: str
    body: bytes
    expected: bytes

    @classmethod
    def of(cls, kind: str, request: Object, *, expected: bytes) -> Self:
        """Return the review of an object's creation."""
        request = {"operation": "CREATE", "userInfo": {"username": "admin"}} | request
        return cls(kind, orjson.dumps({"kind": "AdmissionReview", "request": request}), expected)


class ReviewCaller:
    """Calls the replica that was started with `options`."""

    def __init__(self, run: RunSandbox, route: Route) -> None:
        identity = issue_identity(["127.0.0.1"], now=time.time(), lifetime=3600)
        run.write("tls.crt", identity.certificate.decode())
        run.write("tls.key", identity.key.decode())
        self.options = f"--tls-dir={run.folder}", "--linger=0"
        self._trust = ssl.create_default_context(cadata=identity.authority.decode())
        self._urls = [f"https://127.0.0.1:{run.port('webhook')}{path}" for path in (secret_path(route), route.path)]

    def send(self, calls: Iterable[Call]) -> Timed:
        """Send each call when it is due, whether or not earlier ones are answered, and time it from then."""
        with COLLECTOR.paused():
            return asyncio.run(self._send(list(calls)))

    def send_until(self, calls: Iterable[Call], done: Callable[[], bool]) -> Timed:
        """Send calls in the same way, but only until something is done."""
        with COLLECTOR.paused():
            return asyncio.run(self._send(takewhile(lambda _: not done(), calls)))

    async def _send(self, calls: Iterable[Call]) -> Timed:
        async def call_one(call: Call, due: float) -> tuple[str, float]:
            async with session.post(url, data=call.body, ssl=self._trust) as response:
                body = await response.read()
            if call.expected not in body:  # a webhook that fails open is fast
                raise RuntimeError(f"expected {call.expected!r} for {call.body!r}, got {body!r}")
            return call.kind, time.monotonic() - due

        async with aiohttp.ClientSession(headers={"Content-Type": "application/json"}) as session:
            url = await self._find_url(session)
            tasks, began = [], time.monotonic()
            for number, call in enumerate(calls):
                due = began + number / RATE
                await asyncio.sleep(due - time.monotonic())
                tasks.append(asyncio.create_task(call_one(call, due)))
            return await asyncio.gather(*tasks)

    async def _find_url(self, session: aiohttp.ClientSession) -> str:
        """Ask with something that is no review. The older side of a pair may still have the fixed path."""
        secret, fixed = self._urls
        async with session.post(secret, headers={"Content-Type": "text/plain"}, ssl=self._trust) as response:
            return fixed if response.status == HTTPStatus.NOT_FOUND else secret


def latency_result(row: str, what: str, timed: Timed, *, target: float | None) -> BenchResult:
    """Return the latency of all calls, with that of each kind as a remark."""
    whole = DurationSample([seconds for _, seconds in timed])
    kinds = {kind: DurationSample([seconds for one, seconds in timed if one == kind]) for kind in sorted(dict(timed))}
    return BenchResult(
        row=row,
        what=what,
        target="" if target is None else f"p99 ≤ {target * 1e3:g} ms",
        seen=str(whole),
        met=None if target is None else whole.at(99) <= target,
        remarks="; ".join([f"{len(timed)} calls", *(f"{kind} {one.brief}" for kind, one in kinds.items())]),
        cells=(what, whole.brief),
    )


def report_latency(side: Side, what: str, timed: Timed) -> None:
    """Report the latency of all calls to a pair."""
    latencies = DurationSample([seconds for _, seconds in timed])
    side.report(f"{what}, p50, ms", latencies.at(50) * 1e3)
    side.report(f"{what}, p99, ms", latencies.at(99) * 1e3)


def cost_result(row: str, what: str, *, resident: int, peak: int, cores: float) -> BenchResult:
    """Return a replica's memory, given in bytes, and its use of CPU."""
    seen = f"{resident / 2**20:.0f} MiB (peak {peak / 2**20:.0f}), {cores:.2f} cores"
    return BenchResult(row=row, what=what, target="", seen=seen, met=None, cells=(what, seen))
