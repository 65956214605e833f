"""Unwraps an AdmissionReview for its reviewer, and wraps the answer. Whatever goes wrong, the request is allowed."""

import asyncio
import logging
import math
import time
from typing import Any, Final

import orjson

from sources.json_density import is_too_dense, most_values
from webhook.metrics import WebhookMetrics
from webhook.reviewer import Reviewer
from webhook.routes import Route

LARGEST_BODY: Final = 2**20  # aiohttp's own limit
_LOG: Final = logging.getLogger("webhook.reviews")
_LOG_EVERY: Final = 10.0  # seconds; a fault would repeat with every request


class ReviewEndpoint:
    """One route's request bodies in, and response bodies out."""

    def __init__(self, route: Route, reviewer: Reviewer, metrics: WebhookMetrics) -> None:
        self._route = route
        self._reviewer = reviewer
        self._seconds = metrics.seconds.labels(route.path)
        self._failures = {cause: metrics.failures.labels(route.path, cause) for cause in ("malformed", "error")}
        self._logged_at = dict.fromkeys(self._failures, -math.inf)

    async def answer(self, body: bytes) -> bytes:
        """Return the AdmissionReview that answers one."""
        with self._seconds.time():
            uid = ""
            try:
                request = _decode(body)["request"]
                uid = request["uid"] if isinstance(request["uid"], str) else ""
                self._check(request)
            except ValueError, KeyError, TypeError, AttributeError:
                return self._allow(uid, "malformed")
            try:
                response = self._reviewer.review(request)
                return _encode(uid, await asyncio.to_thread(response) if callable(response) else response)
            except Exception:  # noqa: BLE001  # no fault of ours may stop a request
                return self._allow(uid, "error")

    def _check(self, request: dict[str, Any]) -> None:
        operation = request["operation"]
        kind = request["kind"]["kind"]
        if operation != "CREATE" or kind not in self._route.kinds:
            got = (operation, kind)
            raise ValueError(f"expected a review of a new {self._route.kinds[0]}, got {got!r:.100}")

    def _allow(self, uid: str, cause: str) -> bytes:
        self._failures[cause].inc()
        if (now := time.monotonic()) - self._logged_at[cause] >= _LOG_EVERY:
            self._logged_at[cause] = now
            _LOG.exception("allowed a request to %s without a review (%s)", self._route.path, cause)
        return _encode(uid, {"allowed": True})


def _decode(body: bytes) -> Any:  # noqa: ANN401  # any JSON
    if is_too_dense(body, size_limit=LARGEST_BODY):
        raise ValueError(f"expected at most {most_values(LARGEST_BODY)} JSON values in the body, got more")
    return orjson.loads(body)


def _encode(uid: str, response: dict[str, Any]) -> bytes:
    review = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": {**response, "uid": uid}}
    return orjson.dumps(review)
