"""Requests the tokens that kubelets get: short-lived, and of an account that may read only their statistics.

A kubelet accepts no token that the API server would refuse, so a separate audience cannot replace that account.
"""

import math
import threading
from typing import Final

from sources.kube.api import ApiError, Forbidden, KubeApi, Misconfigured, NotFound, Undecodable, who_am_i
from sources.runtime import Clock, SystemClock

STATS_ACCOUNT: Final = "bayplan-kubelet-stats"
_LIFETIME: Final = 600  # seconds: the least that the API server issues, and the most that the admission policy allows
# A kubelet caches a token's review for this long, so early renewal costs little. It soon mends a re-created account.
_RENEW_AFTER: Final = 120.0
_RETRY_AFTER: Final = 5.0  # long enough that a poll of all kubelets makes one attempt
_TIMEOUT: Final = 3.0  # below a poll's default
_INSTALL: Final = "; apply this version's chart, with the policy in values.yaml"


class StatsTokens:
    """A thread-safe cache of one token. It never hands out the credentials of `api`."""

    def __init__(self, api: KubeApi, clock: Clock | None = None) -> None:
        self._api = api
        self._clock = clock or SystemClock()
        self._lock = threading.Lock()
        self._path = self._token = self._failure = ""
        self._renew_at = self._expires_at = -math.inf

    def authorization(self) -> str:
        """Return the value of the Authorization header for a kubelet.

        Raises:
            Misconfigured: no token was issued, or the last one has expired.
        """
        # While the token is valid, a slow API server holds up only the thread that renews it.
        if self._lock.acquire(blocking=self._clock.monotonic() >= self._expires_at):
            try:
                self._renew_if_due()
            finally:
                self._lock.release()
        if self._clock.monotonic() >= self._expires_at:
            raise Misconfigured(f"no token of the ServiceAccount {STATS_ACCOUNT}: {self._failure}")
        return f"Bearer {self._token}"

    def _renew_if_due(self) -> None:
        if (now := self._clock.monotonic()) < self._renew_at:
            return
        try:
            self._token = self._request()
        except ApiError as problem:
            self._failure = f"{problem}{_INSTALL if isinstance(problem, Forbidden | NotFound) else ''}"
            self._renew_at = self._clock.monotonic() + _RETRY_AFTER
        else:
            self._renew_at = now + _RENEW_AFTER
            self._expires_at = now + _LIFETIME

    def _request(self) -> str:
        self._path = self._path or self._find_path()
        body = {
            "apiVersion": "authentication.k8s.io/v1",
            "kind": "TokenRequest",
            "spec": {"expirationSeconds": _LIFETIME},
        }
        match self._api.request("POST", self._path, body=body, timeout=_TIMEOUT).body:
            case {"status": {"token": str(token)}} if token:
                return token
        raise Undecodable("the API server's answer has no token")

    def _find_path(self) -> str:
        user = who_am_i(self._api) or "no answer from the API server"
        match user.split(":"):
            case ["system", "serviceaccount", namespace, _]:
                return f"/api/v1/namespaces/{namespace}/serviceaccounts/{STATS_ACCOUNT}/token"
        raise Misconfigured(f"expected the name of this pod's ServiceAccount, got {user}")
