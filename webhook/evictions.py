"""Reviews calls of `pods/eviction`: it decodes the request, asks `policies/drains/answers.py` and notes the result."""

import logging
from collections.abc import Mapping
from functools import partial
from http import HTTPStatus
from typing import Any, Final

from prometheus_client import CollectorRegistry, Counter

from policies.drains.answers import Answer, answer_eviction
from policies.values.drains import HOLD, HOLDS, PROBE_ANSWER, PROBE_POD, EvictionRequest
from sources.kube.api import KubeApi
from sources.kube.holds import HoldStore
from sources.runtime import Clock
from webhook.caches import Caches
from webhook.notes import HoldNotes

_LOG: Final = logging.getLogger("webhook.evictions")


class EvictionReviewer:
    """Answers the `request` of an AdmissionReview with its `response`. The caller runs or flushes `notes`."""

    def __init__(self, api: KubeApi, caches: Caches, *, clock: Clock, registry: CollectorRegistry) -> None:
        self.notes = HoldNotes(HoldStore(api, caches.namespace), partial(caches.watch.get, HOLDS), clock)
        self._caches = caches
        self._answers = Counter(
            "bayplan_webhook_evictions", "Evictions, by answer and reason.", ("answer", "reason"), registry=registry
        )

    def review(self, raw: Mapping[str, Any]) -> dict[str, Any]:
        """Return the response, without its `uid`.

        Raises:
            KeyError, TypeError, AttributeError: the request is malformed.
        """
        request = decode_request(raw)
        answer = self._answer(request)
        self._answers.labels("held" if answer.held else "passed", answer.reason).inc()
        _LOG.debug("eviction of %s/%s by %s: %s", request.namespace, request.pod, request.caller, answer.message)
        if answer.note is not None:
            self.notes.note(answer.note)
        if not answer.held:
            return {"allowed": True}
        # Without Retry-After, on which client-go would retry by itself and hide the message.
        status = {"code": HTTPStatus.TOO_MANY_REQUESTS.value, "reason": "TooManyRequests", "message": answer.message}
        return {"allowed": False, "status": status}

    def _answer(self, request: EvictionRequest) -> Answer:
        if request.dry_run and request.pod == PROBE_POD:
            return Answer("probe", f"{PROBE_ANSWER}: {self._caches.why_idle() or 'evictions are held'}", held=True)
        pod = self._caches.index.find_pod(request.namespace, request.pod)
        if pod is None or request.uid not in {"", pod.uid}:
            return Answer("not-held", "the pod is not known")
        if self.notes.is_lost(pod.uid):
            return Answer("blind", "its EvictionHold could not be written")
        hold = self.notes.find(pod.uid)
        context = self._caches.context_of(pod, hold)
        return answer_eviction(request, context.cluster.pods[pod.uid], hold, context)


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
    )
