"""One replica without its listeners: its reviewer, certificates, secret path and the threads that keep them going."""

import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

from sources.kube.api import ApiError, KubeApi, TimedApi
from sources.liveness import Liveness
from sources.policy_file import PolicyFile
from sources.prometheus.health_metric import CrashCollector, GuardedCollector
from sources.runtime import Clock, Health, SystemClock, Task, supervised_thread
from webhook.metrics import StateCollector, WebhookMetrics
from webhook.reviewer import ReviewerDependencies
from webhook.reviews import ReviewEndpoint
from webhook.rotation import LIFETIME, OwnCertificates
from webhook.routes import DRAINS, Route
from webhook.secret_path import SecretPath, without_secrets
from webhook.tls import CertificateFiles, ServerTls

_LOG: Final = logging.getLogger("webhook.service")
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
    route: Route = DRAINS
    clock: Clock = field(default_factory=SystemClock)


class WebhookService:
    """Its `endpoint` answers at any time, and lets everything pass until the caches are filled."""

    def __init__(self, api: KubeApi, policy: PolicyFile, settings: WebhookSettings) -> None:
        self.leaving = False
        self.path = SecretPath(api, settings.route)
        self.metrics = WebhookMetrics()
        self.tls = ServerTls(settings.client_ca)
        self._policy = policy
        self._health = Health(settings.clock)
        self.liveness = Liveness(self._health)
        self._stop = threading.Event()
        self._writers: list[threading.Thread] = []
        route = settings.route
        self._reviewer = reviewer = route.reviewer(
            ReviewerDependencies(
                api=api,
                policy=policy,
                namespace=settings.namespace,
                pod_name=settings.pod_name,
                clock=settings.clock,
                health=self._health,
                registry=self.metrics.registry,
            )
        )
        self._certificates = self._choose_certificates(api, settings)
        self._refresh_troubles = {"certificate": "", "secret path": ""}
        self.endpoint = ReviewEndpoint(route, reviewer, self.metrics)
        state = StateCollector(self.tls, route.path, reviewer, lambda: not self.why_unready())
        self.metrics.registry.register(GuardedCollector(self._health, state.collect))
        self.metrics.registry.register(CrashCollector("webhook", self._health))

    @property
    def policy_hash(self) -> str:
        """The hash of the policy in force. Replicas can differ for a while, as each gets it from its own kubelet."""
        return self._policy.current.hash

    def start(self) -> None:
        self._reviewer.watch.start(self._stop)
        self._supervise("policy", self._policy.run)
        self._supervise("certificates", partial(self._keep, "certificate", self._certificates.refresh))
        self._supervise("path", partial(self._keep, "secret path", self.path.refresh))
        self._writers = [self._supervise(name, task) for name, task in self._reviewer.tasks().items()]

    def close(self) -> None:
        """Stop the threads, and finish the last writes unless that takes long."""
        self._stop.set()
        until = time.monotonic() + _FLUSH_WITHIN
        flushing = threading.Thread(target=self._reviewer.flush, name="flush", daemon=True)
        flushing.start()
        for thread in [flushing, *self._writers]:
            thread.join(max(0.0, until - time.monotonic()))

    def why_unready(self) -> str | None:
        """Return why the Service should not send calls here, or None."""
        return self.why_unable() or self._reviewer.why_unready()

    def why_unable(self) -> str | None:
        """Return those reasons of `why_unready` that are cheap enough to look for in every call."""
        watch = self._reviewer.watch
        if self.leaving:
            return "shutting down"
        if self.tls.identity is None:
            return "there is no certificate"
        if self.tls.identity.expires_at <= watch.server_time.now():
            return "the certificate has expired"
        if not self._certificates.trusted:
            return "the certificate's CA is not in the caBundle"
        if not self.path.is_known:
            return "the webhook's configuration has no secret path"
        # A blind replica would let requests pass that the other one would act on.
        return "the caches are not synced" if watch.troubles() else None

    def troubles(self) -> list[str]:
        """Return everything that is wrong, whether or not it makes the replica unready."""
        unread = (f"{kind}: {why}" for kind, why in self._reviewer.watch.troubles().items())
        rejected = self._policy.trouble and "the policy file is invalid"
        stale = self._refresh_troubles.values()
        found = (*stale, rejected, *unread, *self._reviewer.troubles(), *self._health.troubles())
        return [trouble for trouble in found if trouble]

    def _choose_certificates(self, api: KubeApi, settings: WebhookSettings) -> CertificateFiles | OwnCertificates:
        if settings.tls_dir is not None:
            return CertificateFiles(settings.tls_dir, self.tls)
        server_time = self._reviewer.watch.server_time
        return OwnCertificates(
            TimedApi(api, server_time),
            self.tls,
            namespace=settings.namespace,
            route=settings.route,
            now=server_time.now,
            lifetime=settings.lifetime,
        )

    def _keep(self, what: str, refresh: Callable[[], float], stop: threading.Event) -> None:
        pause = 0.0
        while not stop.wait(pause):
            try:
                pause = refresh()
                trouble = ""
            except (ApiError, OSError, ValueError) as error:
                pause = _RETRY_AFTER
                trouble = without_secrets(f"failed to refresh the {what}: {error}")
                if trouble != self._refresh_troubles[what]:
                    _LOG.warning("%s", trouble)
            self._refresh_troubles[what] = trouble

    def _supervise(self, name: str, task: Task) -> threading.Thread:
        thread = supervised_thread(name, task, stop=self._stop, health=self._health)
        thread.start()
        return thread
