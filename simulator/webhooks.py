"""Runs the shipped admission webhooks behind the simulated API server."""

import threading

from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer, Authorizer, NonBlockingApi
from simulator.services import OWN, WatchPollTrigger
from webhook.reviewer import CurrentPolicy, ReviewerDependencies
from webhook.routes import DRAINS, Route


class SimulatedWebhook:
    """One replica of a webhook. The API server calls its replicas in turn."""

    def __init__(
        self,
        server: ApiServer,
        policy: CurrentPolicy,
        *,
        route: Route = DRAINS,
        name: str = "webhook-0",
        rights: Authorizer | None = None,
    ) -> None:
        api = NonBlockingApi(server, name, rights)
        deps = ReviewerDependencies(api=api, policy=policy, namespace=OWN, pod_name=name, clock=server.clock)
        self.registry = deps.registry
        self.reviewer = route.reviewer(deps)
        self._server = server
        self._trigger = WatchPollTrigger(server)
        self._replicas = server.eviction_webhooks if route is DRAINS else server.pod_webhooks
        self.step()
        self._replicas.append(self.review)

    def review(self, request: Raw) -> Raw:
        """Return the response to the `request` of an AdmissionReview."""
        response = self.reviewer.review(request)
        if not callable(response):
            return response
        with self._server.admitting():
            return response()

    def step(self) -> None:
        """Do the background work, and again after polling the watches if that is due."""
        self.reviewer.step()
        if self._trigger.any():
            self.reviewer.watch.step(threading.Event())
            self.reviewer.step()

    def close(self) -> None:
        """Stop as SIGKILL would: what is not written yet is lost."""
        self._replicas.remove(self.review)
