"""One run as text: API writes, refusals and solver problems as they occur, then the records, plans and holds."""

import base64
import dataclasses
import json
import math
import random
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from typing import Any, Final
from unittest import mock

from evaluation.behaviour.seeds import scene_of
from evaluation.crashes.drains import DRAIN
from evaluation.stage import Stage, app_of
from simulator.kube.faults import RecordedCall, Serve
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange
from simulator.scheduling.extenders import WsgiExtender
from simulator.services import PacedSolver
from simulator.webhooks import SimulatedWebhook
from sources.kube.api import ApiResponse

# What real time, an unrelated write or a new setting would change.
_UNSTABLE: Final = frozenset({"resourceVersion", "renewTime", "timings", "policyHash"})
_GENERATION: Final = re.compile(r'"generation": \d+')
_POLICY_HASH: Final = re.compile(r"\(policy [0-9a-f]+\)")


def _plain(value: Any) -> Any:  # noqa: ANN401  # anything that is recorded
    """Return a value as JSON data, without class names and in an order that no hash seed affects."""
    if dataclasses.is_dataclass(value):
        value = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, Mapping):
        return {str(key): _plain(one) for key, one in value.items() if key not in _UNSTABLE}
    if isinstance(value, set | frozenset):
        return sorted(map(_plain, value))
    if isinstance(value, list | tuple):
        return [*map(_plain, value)]
    return float(f"{value:.13g}") if isinstance(value, float) else value  # a sum's order changes its last digits


def _text(value: object) -> str:
    return _POLICY_HASH.sub("(policy)", json.dumps(_plain(value), sort_keys=True, default=str))


class Recording:
    """The `lines` of a run, and the kinds of things that `occurred` in it."""

    def __init__(self, stage: Stage) -> None:
        self.lines: list[str] = []
        self.occurred: set[str] = set()
        self._stage = stage
        self._last_write: dict[str, str] = {}  # by path
        self._last_cycle: list[str] = []
        stage.on_call = self._note_call
        stage.on_start = lambda descheduler: descheduler.on_cycle(self._note_cycle)
        stage.server.join(self)
        stage.server.faults.add(self, user=DRAIN, times=math.inf)

    def meet(self, call: RecordedCall, serve: Serve, **_: Any) -> ApiResponse:  # noqa: ANN401  # the fault protocol
        """Note a call of a drainer, the extender or a webhook, and its failure."""
        return self._note_call(call, serve)

    def react(self, change: StoreChange, writer: object) -> None:  # noqa: ARG002  # the controller protocol
        """Note where a pod is bound, which is what the extender decides."""
        if change.kind.plural == "pods" and change.before and app_of(change.now):
            node = change.now["spec"].get("nodeName")
            if node != change.before["spec"].get("nodeName"):
                self._note(f"bound {change.now['metadata']['name']} to {node}")

    @contextmanager
    def hearing_solvers(self) -> Iterator[None]:
        """Note every problem that is given to a solver."""

        def heard(method: Callable[..., object]) -> Callable[..., object]:
            def solve(solver: PacedSolver, problem: object, options: object, stop: object) -> object:
                self._note(f"{method.__name__} {_text(problem)} {_text(options)}")
                self.occurred.add(f"solver: {method.__name__}")
                return method(solver, problem, options, stop)

            return solve

        with mock.patch.multiple(
            PacedSolver, solve=heard(PacedSolver.solve), consolidate=heard(PacedSolver.consolidate)
        ):
            yield

    @contextmanager
    def hearing_extender(self) -> Iterator[None]:
        """Note the extender's writes and its answers. A binding alone would hide the scores of the other nodes."""
        self._stage.server.faults.add(self, user="extender-*", times=math.inf)

        def heard(verb: str) -> Callable[[WsgiExtender, bytes], bytes]:
            call = getattr(WsgiExtender, verb)

            def answer(extender: WsgiExtender, body: bytes) -> bytes:
                reply: bytes = call(extender, body)
                pod_name = json.loads(body)["Pod"]["metadata"]["name"]
                self._note(f"{verb} {pod_name} {_text(json.loads(reply))}")
                self.occurred.add(f"extender: {verb}")
                return reply

            return answer

        with mock.patch.multiple(
            WsgiExtender, filter=heard("filter"), prioritize=heard("prioritize"), preempt=heard("preempt")
        ):
            yield

    @contextmanager
    def hearing_webhooks(self) -> Iterator[None]:
        """Note the admission webhooks' writes, and what they change in new pods."""
        for user in ("steering-*", "webhook-*"):
            self._stage.server.faults.add(self, user=user, times=math.inf)
        review = SimulatedWebhook.review

        def heard(webhook: SimulatedWebhook, request: Raw) -> Raw:
            response = review(webhook, request)
            if "patch" in response and request["kind"]["kind"] == "Pod":
                patch = json.loads(base64.b64decode(response["patch"]))
                self._note(f"steered {request['name']} {_text(patch)}")
                self.occurred.add("webhook: steered")
            return response

        with mock.patch.object(SimulatedWebhook, "review", heard):
            yield

    def note_stored(self) -> None:
        """Note the records, plans and holds as they are at the end."""
        stored = {
            "evictionrecords": _kinds_of_record,
            "placementplans": _kinds_of_plan,
            "evictionholds": _kinds_of_hold,
        }
        for plural, kinds in stored.items():
            for raw in self._stage.server.all(plural):
                self._note(f"stored {_text(raw)}")
                self.occurred.update(kinds(raw))

    def _note(self, line: str) -> None:
        self.lines.append(f"{self._stage.clock.monotonic():7.2f} {line}")

    def _note_call(self, call: RecordedCall, serve: Serve) -> ApiResponse:
        if call.method == "GET":
            return serve()
        line = f"{call.method} {call.path} {_text(call.query)} {_text(call.body)}"
        gist = _GENERATION.sub("", line)
        if call.resource != "leases" or self._last_write.get(call.path) != gist:  # not a mere renewal
            self._note(line)
        self._last_write[call.path] = gist
        try:
            return serve()
        except Exception as error:
            self._note(f"failed: {error}")
            raise

    def _note_cycle(self, result: Any) -> None:  # noqa: ANN401  # naming its class would tie this to a module
        lines = [f"state {result.status}"]
        for one in result.decisions:
            subject = f"{one.kind} [{one.rule}] {one.pod or one.workload} {one.node} -> {one.destination}"
            lines.append(f"{subject} ({one.reason or one.trouble}) {one.check}: {one.message}")
            self.occurred.update([f"refusal: {one.check}"] if one.check else [])
        for line in ["cycle as before"] if lines == self._last_cycle else lines:
            self._note(line)
        self._last_cycle = lines


def _kinds_of_record(raw: Raw) -> Iterator[str]:
    status = raw.get("status") or {}
    yield f"record by rule: {raw['spec']['rule']}"
    yield f"record in state: {status.get('state')}"
    if surge := status.get("surge"):
        yield f"surge: {surge.get('phase')} {surge.get('cause', '')}".strip()


def _kinds_of_plan(raw: Raw) -> Iterator[str]:
    yield f"plan: {raw['spec'].get('trigger')}, {(raw.get('status') or {}).get('phase')}"


def _kinds_of_hold(raw: Raw) -> Iterator[str]:
    yield f"hold: {raw['status']['phase']} {raw['status'].get('cause', '')}".strip()


def record(seed: int) -> Recording:
    """Play the scene of a seed, and return its recording."""
    with closing(Stage(seed)) as stage:
        recording = Recording(stage)
        with recording.hearing_solvers(), recording.hearing_extender(), recording.hearing_webhooks():
            scene_of(seed)(stage, random.Random(seed))  # noqa: S311  # repeatable by design
        recording.note_stored()
    return recording
