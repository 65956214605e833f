"""Calls to scheduler extenders, encoded and interpreted as by kube-scheduler's `HTTPExtender`.

A `WsgiExtender` takes and returns the bytes of the protocol (`k8s.io/kube-scheduler/extender/v1`, with Go's field
names). It calls a WSGI application in this process, such as that of `extender.http.app.create_app`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from io import BytesIO
from typing import Any, Final
from wsgiref.types import WSGIApplication
from wsgiref.util import setup_testing_defaults

import numpy as np
import orjson

from simulator.kube.objects import Raw
from simulator.scheduling.cache import Cache
from simulator.scheduling.filters import Diagnosis
from simulator.scheduling.pods import PodInfo
from simulator.scheduling.preemption import DryRunCandidate
from simulator.scheduling.queue import EXTENDER
from simulator.scheduling.scores import FeasibleRows, Scores

TIMEOUT: Final = 5.0  # DefaultExtenderTimeout
_SCALE: Final = 10  # MaxNodeScore / MaxExtenderPriority
_HEAD: Final = frozenset({"apiVersion", "kind"})  # objects from an informer's cache have none


class ExtenderError(Exception):
    """A failed extender call, which kube-scheduler ignores. `seconds` is how long kube-scheduler waited for it."""

    def __init__(self, text: str, *, seconds: float = 0.0) -> None:
        super().__init__(text)
        self.seconds = seconds


@dataclass(kw_only=True)
class WsgiExtender:
    """An entry in the `extenders` list of a KubeSchedulerConfiguration, which is `nodeCacheCapable` and `ignorable`.

    A call raises `ExtenderError` unless it gets status 200 in time. `latency` is the virtual time that a call takes,
    during which the scheduler is blocked. While `down` is set, every call fails at once.
    """

    app: WSGIApplication
    weight: int = 1
    latency: float = 0.0
    timeout: float = TIMEOUT
    down: bool = False

    def filter(self, body: bytes) -> bytes:
        return self._post("filter", body)

    def prioritize(self, body: bytes) -> bytes:
        """Answer ExtenderArgs with a HostPriorityList."""
        return self._post("prioritize", body)

    def preempt(self, body: bytes) -> bytes:
        """Answer ExtenderPreemptionArgs with an ExtenderPreemptionResult."""
        return self._post("preempt", body)

    def _post(self, verb: str, body: bytes) -> bytes:
        if self.down:
            raise ExtenderError("connection refused")
        if self.latency > self.timeout:
            raise ExtenderError("context deadline exceeded", seconds=self.timeout)
        environ: dict[str, Any] = {
            "REQUEST_METHOD": "POST",
            "PATH_INFO": f"/v1/{verb}",
            "CONTENT_LENGTH": str(len(body)),
            "wsgi.input": BytesIO(body),
        }
        setup_testing_defaults(environ)
        status: list[str] = []

        def start(code: str, _headers: object, _problem: object = None) -> Any:  # noqa: ANN401  # `write` is never used
            status.append(code)

        reply = b"".join(self.app(environ, start))
        if not status[0].startswith("200 "):
            raise ExtenderError(status[0])
        return reply


class ExtenderChain:
    """A scheduler's extenders, in order. `waited` is the total time spent waiting for their responses."""

    def __init__(self, extenders: Sequence[WsgiExtender], cache: Cache) -> None:
        self._extenders = tuple(extenders)
        self._cache = cache
        self.waited = 0.0

    def filter(self, info: PodInfo, found: Diagnosis) -> None:
        """Remove the nodes that the extenders reject, calling them in order (`findNodesThatPassExtenders`)."""
        rows = self._cache.standing.rows
        for extender in self._extenders:
            if not found.open.any():
                return
            names = self._names(np.flatnonzero(found.open))
            try:
                kept, failed, lasting = self._ask_filter(info, names, extender)
            except ExtenderError as problem:
                self.waited += problem.seconds
                continue
            if len(kept) != len(names):
                found.plugins.add(EXTENDER)
            found.open = rows.named(kept)
            found.unresolvable |= rows.named(lasting)
            for text in {**failed, **lasting}.values():
                found.reasons[text] += 1

    def scores(self, info: PodInfo, chosen: FeasibleRows) -> Scores:
        """Return the sum of the extenders' weighted scores, on the plugins' scale. A failed call adds nothing."""
        rows = self._cache.standing.rows.row
        total = np.zeros(len(rows), np.int64)
        for extender in self._extenders:
            body = _args(info, self._names(chosen))
            try:
                reply = self._read(extender, extender.prioritize(body))
            except ExtenderError as problem:
                self.waited += problem.seconds
                continue
            for entry in reply or ():
                if entry["Host"] in rows:
                    total[rows[entry["Host"]]] += entry["Score"] * extender.weight * _SCALE
        return total[chosen]

    def preempt(self, info: PodInfo, candidates: Sequence[DryRunCandidate]) -> Sequence[DryRunCandidate]:
        """Return the candidates and victims as revised by the extenders (`callExtenders`)."""
        for extender in self._extenders:
            try:
                candidates = self._ask_preempt(info, candidates, extender)
            except ExtenderError as problem:
                self.waited += problem.seconds
            if not candidates:
                break
        return candidates

    def _ask_filter(
        self, info: PodInfo, names: Sequence[str], extender: WsgiExtender
    ) -> tuple[Sequence[str], Mapping[str, str], Mapping[str, str]]:
        """Call an extender's filter verb (`HTTPExtender.Filter`)."""
        reply = self._read(extender, extender.filter(_args(info, names)))
        if reply.get("Error"):
            raise ExtenderError(reply["Error"])
        kept: Sequence[str] = reply.get("NodeNames") or ()
        if not set(kept).issubset(names):
            raise ExtenderError("it passes a node that it was not offered")
        return kept, reply.get("FailedNodes") or {}, reply.get("FailedAndUnresolvableNodes") or {}

    def _ask_preempt(
        self, info: PodInfo, candidates: Sequence[DryRunCandidate], extender: WsgiExtender
    ) -> list[DryRunCandidate]:
        """Call an extender's preempt verb (`HTTPExtender.ProcessPreemption`)."""
        given = {candidate.node: _victims(candidate) for candidate in candidates}
        args = {"Pod": _plain(info.raw), "NodeNameToVictims": None, "NodeNameToMetaVictims": given}
        reply = self._read(extender, extender.preempt(orjson.dumps(args)))
        left = [
            DryRunCandidate(node, self._named(node, victims), victims.get("NumPDBViolations") or 0)
            for node, victims in (reply.get("NodeNameToMetaVictims") or {}).items()
        ]
        return [candidate for candidate in left if candidate.victims]

    def _named(self, node: str, victims: Raw) -> tuple[PodInfo, ...]:
        there = {resident.uid: resident for resident in self._cache.standing.residents(node)}
        uids = [victim["UID"] for victim in victims.get("Pods") or ()]
        if not there.keys() >= set(uids):
            raise ExtenderError(f"it names a victim that is not on {node}")
        return tuple(there[uid] for uid in uids)

    def _names(self, chosen: FeasibleRows) -> list[str]:
        nodes = self._cache.standing.rows.nodes
        return [nodes[row].name for row in chosen.tolist()]

    def _read(self, extender: WsgiExtender, reply: bytes) -> Any:  # noqa: ANN401  # any JSON value
        self.waited += extender.latency
        try:
            return orjson.loads(reply)
        except orjson.JSONDecodeError as problem:
            raise ExtenderError(str(problem)) from problem


def _args(info: PodInfo, names: Sequence[str]) -> bytes:
    """Encode ExtenderArgs."""
    return orjson.dumps({"Pod": _plain(info.raw), "Nodes": None, "NodeNames": names})


def _victims(candidate: DryRunCandidate) -> Raw:
    pods = [{"UID": victim.uid} for victim in candidate.victims]
    return {"Pods": pods, "NumPDBViolations": candidate.violations}


def _plain(raw: Raw) -> Raw:
    """Return an object in the form in which kube-scheduler caches it."""
    return {name: value for name, value in raw.items() if name not in _HEAD}
