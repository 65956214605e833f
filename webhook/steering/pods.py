"""Reviews new pods: it asks `policies/placement/steering.py`, claims the move, and answers with a patch."""

import logging
from base64 import b64encode
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Final

import orjson
from prometheus_client import Counter

from policies.eviction.reservations import Reservation
from policies.placement.steering import awaiting, preference_for, revision_of, workload_key
from policies.values.pods import Pod
from policies.values.steering import GATE, PROBE_ANSWERED, PROBE_EVENT, ROLLS_BACK, Preference
from policies.values.surges import Rollback
from sources.kube.api import ApiError, TimedApi
from sources.kube.decode.pods import controller_of
from sources.kube.gates import may_lift_gates
from sources.kube.heartbeats import Replica, ReplicaLease
from sources.kube.preferred_terms import steered_fields, with_avoidance
from sources.runtime import Task
from webhook.reviewer import Response, ReviewerDependencies
from webhook.steering.claims import Claims
from webhook.steering.gates import GateController
from webhook.steering.moves import OpenMoves

_LOG: Final = logging.getLogger("webhook.pods")
_CLAIM_WITHIN: Final = 1.5  # seconds; the API server waits for 2
_Raw = Mapping[str, Any]


class PodReviewer:
    """The `Reviewer` of new pods. It allows every one."""

    def __init__(self, deps: ReviewerDependencies) -> None:
        self._moves = OpenMoves(deps)
        self.watch = self._moves.watch
        self._api = deps.api
        self._policy = deps.policy
        self._clock = self.watch.server_time
        api = TimedApi(deps.api, self._clock)
        replica = Replica(deps.namespace, deps.pod_name, "steering")
        self._lease = ReplicaLease(api, replica, clock=self._clock, word=self._moves)
        self._claims = Claims(api, deps.namespace, self._clock)
        self._gates = GateController(deps, self._moves)
        self._failed_claims = 0
        self._gated_for: set[tuple[str, Rollback]] = set()
        self._answers = Counter(
            "bayplan_webhook_pods",
            "New pods by answer: unchanged, steered, avoiding, gated or failed.",
            ("answer",),
            registry=deps.registry,
        )

    @property
    def failed_writes(self) -> int:
        """How many claims, nominations and liftings of gates have failed."""
        return self._failed_claims + self._gates.failed_writes

    def review(self, raw: _Raw) -> Response | Callable[[], Response]:
        """Answer at once, unless the pod may claim a move, or a place off the nodes that it should avoid."""
        if raw["kind"]["kind"] != "Pod":
            return self._answer_probe(raw)
        pod = _decode_new_pod(raw, now=self._clock.now())
        if raw.get("dryRun") or not self._serves(pod.namespace):
            return self._pass("unchanged")
        if (old := self._claim_rollback(pod)) is not None:
            self._answers.labels("gated").inc()
            return _patched(_gate_for_rollback(raw["object"], old))
        until = self._clock.monotonic() + _CLAIM_WITHIN
        if not (found := self._claims.unclaimed(awaiting(pod, self._moves.reservations()))):
            return self._avoid(raw["object"], pod, until=until)
        # Even a StatefulSet's pod claims: if a later admission step refuses our patch, the next try passes unchanged.
        return partial(self._claim, raw["object"], pod, found, until=until)

    def tasks(self) -> Mapping[str, Task]:
        """Return the heartbeat, the gate controller and the watch of the holds."""
        return {"lease": self._lease.run, "gates": self._gates.run, "holds": self._moves.watch_holds}

    def step(self) -> None:
        """Do once what the tasks would."""
        self._moves.step_holds()
        self._lease.step()
        self._gates.step()

    def flush(self) -> None:
        self._gates.flush()

    def why_unready(self) -> str | None:
        """Return a reason if the descheduler would not wait for this replica to hear of a move."""
        return None if self._lease.fresh else "its Lease is not renewed"

    def troubles(self) -> Iterable[str]:
        """Return why it steers no pod, or gates none."""
        unwanted = "" if self._policy.current.policy.steers_by_webhook else "steering.by is not webhook in the policy"
        return filter(None, (unwanted, self._lease.trouble, self._gates.trouble))

    def _serves(self, namespace: str) -> bool:
        """A reservation and the webhook's configuration can outlast a namespace's place in `enforce`."""
        return self._policy.current.policy.acts_in(namespace)

    def _claim_rollback(self, pod: Pod) -> str | None:
        """Return the UID of the detached pod whose rollback needs this new pod gated, or None.

        Each replica gates one pod for a rollback, so that a scale-up does not wait.
        """
        now = self._clock.now()
        waiting = [found for found in self._moves.rollbacks.awaiting(pod, now=now) if found not in self._gated_for]
        if not waiting or pod.node is not None:
            return None
        self._gated_for = {found for found in self._gated_for if now < found[1].until} | {waiting[0]}
        return waiting[0][0]

    def _answer_probe(self, raw: _Raw) -> Response:
        if raw.get("name") != PROBE_EVENT or not raw.get("dryRun") or not self._moves.steers:
            return {"allowed": True}
        if not self._serves(raw.get("namespace", "")):  # the descheduler may have read a new list first
            return {"allowed": True}
        labels = raw["object"]["metadata"].get("labels") or {}
        return _patched({"/metadata/labels": {**labels, PROBE_ANSWERED: "true"}})

    def _claim(self, raw: _Raw, pod: Pod, found: Sequence[Reservation], *, until: float) -> Response:
        try:
            own = self._claims.claim(found, until=until)
        except ApiError as error:
            self._failed_claims += 1
            _LOG.warning("the replacement of %s/%s is not steered: %s", pod.namespace, found[0].record.pod, error)
            return self._pass("failed")
        if own is None:
            answer = self._avoid(raw, pod, until=until)
            return answer() if callable(answer) else answer
        return self._steer(raw, pod, own, can_lift=own.record.surging and self._can_lift(pod, until))

    def _can_lift(self, pod: Pod, until: float) -> bool:
        """Ask each time: when gates are turned off, the policy's file and the watch outlast the rights."""
        left = until - self._clock.monotonic()
        ready = self._policy.current.policy.steering.gates and not self._gates.trouble
        return ready and left > 0 and may_lift_gates(self._api, pod.namespace, timeout=left)

    def _steer(self, raw: _Raw, pod: Pod, own: Reservation, *, can_lift: bool) -> Response:
        policy = self._policy.current.policy
        reservations = self._moves.reservations()
        preference = preference_for(pod, own, reservations, policy, can_lift=can_lift)
        self._answers.labels("gated" if preference.gated else "steered").inc()
        _LOG.info("the replacement of %s/%s prefers %s", pod.namespace, own.record.pod, preference.node)
        return _patched(_changes(raw, preference))

    def _avoid(self, raw: _Raw, pod: Pod, *, until: float) -> Response | Callable[[], Response]:
        if pod.node is not None or (avoidance := self._moves.avoidance(workload_key(pod))) is None:
            return self._pass("unchanged")
        group = f"{workload_key(pod)} {revision_of(pod)}"
        free = avoidance.free_places(revision_of(pod))
        if self._claims.places_taken(group, since=avoidance.counted_at) >= free:
            return self._pass("unchanged")

        def take_place() -> Response:
            try:
                if not self._claims.take_place(group, free=free, since=avoidance.counted_at, until=until):
                    return self._pass("unchanged")
            except ApiError as error:
                self._failed_claims += 1
                _LOG.warning("a new pod of %s avoids no node: %s", workload_key(pod), error)
                return self._pass("failed")
            self._answers.labels("avoiding").inc()
            return _patched({"/spec/affinity": with_avoidance(raw["spec"].get("affinity"), avoidance.nodes)})

        return take_place

    def _pass(self, answer: str) -> Response:
        self._answers.labels(answer).inc()
        return {"allowed": True}


def _decode_new_pod(request: _Raw, *, now: float) -> Pod:
    """Decode what tells a replacement or a service's pod. A new pod has no UID yet, and usually no name."""
    metadata = request["object"]["metadata"]
    spec = request["object"]["spec"]
    return Pod(
        namespace=request["namespace"],
        name=metadata.get("name") or "",
        uid="",
        labels=metadata.get("labels") or {},
        owner=controller_of(metadata),
        node=spec.get("nodeName") or None,
        gated=bool(spec.get("schedulingGates")),
        created_at=now,
    )


def _changes(raw: _Raw, preference: Preference) -> dict[str, object]:
    parts = steered_fields(raw, preference).items()
    return {f"/{part}/{name}": value for part, fields in parts for name, value in fields.items()}


def _gate_for_rollback(raw: _Raw, old: str) -> dict[str, object]:
    gates = [gate for gate in raw["spec"].get("schedulingGates") or () if gate["name"] != GATE]
    return {
        "/metadata/annotations": {**(raw["metadata"].get("annotations") or {}), ROLLS_BACK: old},
        "/spec/schedulingGates": [*gates, {"name": GATE}],
    }


def _patched(changes: Mapping[str, object]) -> Response:
    """Return a response that sets whole fields, which cannot fail. A patch that fails refuses the pod."""
    patch = orjson.dumps([{"op": "add", "path": path, "value": value} for path, value in changes.items()])
    return {"allowed": True, "patchType": "JSONPatch", "patch": b64encode(patch).decode()}
