"""Reviews calls of `pods/eviction`: it decodes the request, asks `policies/drains/answers.py` and notes the result."""

import logging
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from typing import Any, Final

from prometheus_client import Counter

from policies.drains import answer_reasons
from policies.drains.answers import Answer, answer_eviction
from policies.values.drains import HOLD, HOLDS, PROBE_ANSWER, PROBE_POD, EvictionRequest
from policies.values.messages import IdleCause, cause_of, with_cause
from policies.values.other_namespaces import confined_to
from sources.kube.api import ApiError
from sources.kube.decode.fields import MalformedObject
from sources.kube.holds import HoldStore
from sources.runtime import Task
from webhook.drains.budget import OwnBudget
from webhook.drains.caches import Caches
from webhook.drains.notes import HoldNotes
from webhook.drains.room import RivalFinder
from webhook.drains.stranded import StrandedFinder
from webhook.drains.surroundings import ReadNeeded, Replica, WatchedSurroundings
from webhook.reviewer import Response, ReviewerDependencies

_LOG: Final = logging.getLogger("webhook.evictions")
_KUBECTL_RETRIES_AFTER: Final = 5  # seconds; its own pace
_WRITERS: Final = 4  # 100 notes a second, if a write takes 40 ms


class EvictionReviewer:
    """The `Reviewer` of evictions."""

    def __init__(self, deps: ReviewerDependencies) -> None:
        self.caches = Caches(deps.api, deps.policy, namespace=deps.namespace, clock=deps.clock, health=deps.health)
        self.watch = self.caches.watch
        self._notes = HoldNotes(HoldStore(deps.api, deps.namespace), partial(self.watch.get, HOLDS), deps.clock)
        room = RivalFinder(self.caches)
        self._replica = Replica(deps.api, self.caches, self._notes, deps.clock, room, StrandedFinder(self.caches, room))
        self._budget = OwnBudget(self.caches, deps.pod_name)
        self._answers = Counter(
            "bayplan_webhook_evictions",
            "Eviction requests including retries, by answer (held or passed) and reason.",
            ("answer", "reason"),
            registry=deps.registry,
        )

    @property
    def failed_writes(self) -> int:
        """How many notes could not be written."""
        return self._notes.failed_writes

    def review(self, raw: Mapping[str, Any]) -> Response | Callable[[], Response]:
        """Return the response, without its `uid`, or a function that returns it after asking the API.

        Raises:
            KeyError, TypeError, AttributeError: the request is malformed.
        """
        request = decode_request(raw)
        try:
            return self._respond(request, self._answer(request, may_read=False))
        except ReadNeeded:
            return partial(self._review_reading, request)

    def _review_reading(self, request: EvictionRequest) -> Response:
        return self._respond(request, self._answer_reading(request))

    def _answer_reading(self, request: EvictionRequest) -> Answer:
        try:
            return self._answer(request, may_read=True)
        except (ApiError, MalformedObject) as error:
            with suppress(ReadNeeded):  # the watch may have caught up meanwhile
                return self._answer(request, may_read=False)
            return Answer(answer_reasons.BLIND, f"the API could not be read: {error}")

    def _respond(self, request: EvictionRequest, answer: Answer) -> Response:
        self._answers.labels("held" if answer.held else "passed", answer.reason).inc()
        level = logging.INFO if answer.reason == answer_reasons.NO_RETRIES else logging.DEBUG  # shows the user's name
        _LOG.log(level, "eviction of %s/%s by %s: %s", request.namespace, request.pod, request.caller, answer.message)
        if answer.note is not None:
            self._notes.note(answer.note)
        if not answer.held:
            return {"allowed": True}
        message = confined_to(request.namespace, answer.message, self.watch.namespaces_seen())
        status: dict[str, Any] = {
            "code": HTTPStatus.TOO_MANY_REQUESTS.value,
            "reason": "TooManyRequests",
            # kubectl puts "error when evicting" before it.
            "message": f"only a delay: {message}" if answer.reason == answer_reasons.WAITING else message,
        }
        if answer.quiet:  # client-go then retries ten times within the one call, and under that call's timeout
            status["details"] = {"retryAfterSeconds": _KUBECTL_RETRIES_AFTER}
        if isinstance(cause := cause_of(answer.message), IdleCause):
            details = {"causes": [{"reason": cause.value, "message": str(answer.message)}]}
            status |= {"message": f"{PROBE_ANSWER}: {answer.message}", "details": details}
        return {"allowed": False, "status": status}

    def tasks(self) -> Mapping[str, Task]:
        """Return the writers of notes."""
        return {f"notes {number}": self._notes.run for number in range(_WRITERS)}

    def flush(self) -> None:
        self._notes.flush()

    step = flush

    def why_unready(self) -> str | None:
        """Return a reason if the replica's own PDB holds up a drain."""
        return self._budget.why_stepping_down()

    def troubles(self) -> tuple[str, ...]:
        """Return nothing: a note that is lost lets its eviction pass."""
        return ()

    def _answer(self, request: EvictionRequest, *, may_read: bool) -> Answer:
        if request.dry_run and request.pod == PROBE_POD:
            state = self.caches.why_idle() or with_cause("evictions are held", IdleCause.NOT_IDLE)
            return Answer(answer_reasons.PROBE, state, held=True)
        pod = self.caches.index.find_pod(request.namespace, request.pod)
        if pod is None or request.uid not in {"", pod.uid}:
            return Answer(answer_reasons.NOT_HELD, "the pod is not known")
        if self._notes.is_lost(pod.uid):
            return Answer(answer_reasons.BLIND, "its EvictionHold could not be written")
        hold = self._notes.find(pod.uid)
        context = self.caches.context_of(pod, hold)
        pod = context.cluster.pods[pod.uid]
        surroundings = WatchedSurroundings(self._replica, request, pod, context, may_read=may_read)
        return answer_eviction(request, pod, hold, context, surroundings)


def decode_request(raw: Mapping[str, Any]) -> EvictionRequest:
    """Decode the `request` of an AdmissionReview. kubectl marks a dry run only in the Eviction's `deleteOptions`."""
    eviction = raw.get("object") or {}
    options = eviction.get("deleteOptions") or {}
    return EvictionRequest(
        namespace=raw["namespace"],
        pod=raw["name"],
        caller=raw["userInfo"].get("username") or "",
        uid=(options.get("preconditions") or {}).get("uid") or "",
        dry_run=bool(raw.get("dryRun") or options.get("dryRun")),
        opts_out=((eviction.get("metadata") or {}).get("annotations") or {}).get(HOLD) == "false",
        grace_seconds=options.get("gracePeriodSeconds"),
        has_options=eviction.get("deleteOptions") is not None,
    )
