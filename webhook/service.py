"""One replica without its listeners: caches, reviewers, certificates and the threads that keep them going."""

import logging
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

from sources.kube.api import ApiError, KubeApi, TimedApi
from sources.policy_file import PolicyFile
from sources.runtime import Clock, Health, SystemClock, supervise
from webhook.budget import OwnBudget
from webhook.caches import Caches
from webhook.metrics import StateCollector, WebhookMetrics
from webhook.reviews import ReviewEndpoint
from webhook.rotation import LIFETIME, OwnCertificates
from webhook.routes import ROUTES, Route
from webhook.tls import CertificateFiles, CertificateSource, ServerTls

_LOG: Final = logging.getLogger("webhook.service")
_WRITERS: Final = 4  # 100 notes a second, if a write takes 40 ms
_RETRY_AFTER: Final = 2.0
_FLUSH_WITHIN: Final = 5.0


@dataclass(frozen=True, slots=True, kw_only=True)
class WebhookSettings:
    """How a replica is set up. Without `tls_dir` it makes certificates that last `lifetime` seconds."""

    namespace: str
    pod_name: str = ""
    tls_dir: Path | None = None
    client_ca: Path | None = None
    lifetime: float = LIFETIME
    routes: Sequence[Route] = ROUTES
    clock: Clock = field(default_factory=SystemClock)


class WebhookService:
    """Its `endpoints` answer at any time, and let everything pass until the caches are filled."""

    def __init__(self, api: KubeApi, policy: PolicyFile, settings: WebhookSettings) -> None:
        self.leaving = False
        self.metrics = WebhookMetrics()
        self.tls = ServerTls(settings.client_ca)
        self._policy = policy
        self._health = Health()
        self._stop = threading.Event()
        self._writers: list[threading.Thread] = []
        self._caches = Caches(api, policy, namespace=settings.namespace, clock=settings.clock, health=self._health)
        self._budget = OwnBudget(self._caches, settings.pod_name)
        self._certificates = self._choose_certificates(api, settings)
        self._certificate_trouble = ""
        reviewers = {
            route: route.reviewer(api, self._caches, clock=settings.clock, registry=self.metrics.registry)
            for route in settings.routes
        }
        self.endpoints = {route.path: ReviewEndpoint(route, one, self.metrics) for route, one in reviewers.items()}
        self._notes = {route.path: one.notes for route, one in reviewers.items()}
        self.metrics.registry.register(StateCollector(self.tls, self._notes, lambda: self.why_unready() is None))

    def start(self) -> None:
        """Start the background threads."""
        self._caches.watch.start(self._stop)
        self._supervise("policy", self._policy.run)
        self._supervise("certificates", self._keep_certificates)
        for path, notes in self._notes.items():
            self._writers += [self._supervise(f"notes {path} {number}", notes.run) for number in range(_WRITERS)]

    def close(self) -> None:
        """Stop the threads, and write the last notes unless that takes long."""
        self._stop.set()
        until = time.monotonic() + _FLUSH_WITHIN
        for thread in [*(_start_thread("flush", notes.flush) for notes in self._notes.values()), *self._writers]:
            thread.join(max(0.0, until - time.monotonic()))

    def why_unready(self) -> str | None:
        """Return why the Service should not send calls here, or None."""
        watch = self._caches.watch
        if self.leaving:
            return "shutting down"
        if self.tls.identity is None:
            return "there is no certificate"
        if self.tls.identity.expires_at <= watch.server_time.now():
            return "the certificate has expired"
        if not self._certificates.trusted:
            return "the certificate's CA is not in the caBundle"
        # A blind replica would let evictions pass that the other one holds.
        return "the caches are not synced" if watch.troubles() else self._budget.why_stepping_down()

    def troubles(self) -> list[str]:
        """Return everything that is wrong, whether or not it makes the replica unready."""
        unread = (f"{kind}: {why}" for kind, why in self._caches.watch.troubles().items())
        rejected = self._policy.trouble and "the policy file is invalid"
        return [one for one in (self._certificate_trouble, rejected, *unread, *self._health.troubles()) if one]

    def _choose_certificates(self, api: KubeApi, settings: WebhookSettings) -> CertificateSource:
        if settings.tls_dir is not None:
            return CertificateFiles(settings.tls_dir, self.tls)
        server_time = self._caches.watch.server_time
        return OwnCertificates(
            TimedApi(api, server_time),
            self.tls,
            namespace=settings.namespace,
            configurations={route.configuration for route in settings.routes},
            now=server_time.now,
            lifetime=settings.lifetime,
        )

    def _keep_certificates(self, stop: threading.Event) -> None:
        pause = 0.0
        while not stop.wait(pause):
            try:
                pause, trouble = self._certificates.refresh(), ""
            except (ApiError, OSError, ValueError) as error:
                pause, trouble = _RETRY_AFTER, f"failed to refresh the certificate: {error}"
                if trouble != self._certificate_trouble:
                    _LOG.warning("%s", trouble)
            self._certificate_trouble = trouble

    def _supervise(self, name: str, run: Callable[[threading.Event], None]) -> threading.Thread:
        task = partial(run, self._stop)
        return _start_thread(name, partial(supervise, name, task, stop=self._stop, health=self._health))


def _start_thread(name: str, run: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=run, name=name, daemon=True)
    thread.start()
    return thread
