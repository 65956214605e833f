"""The policy of a live cluster and its sources of load, for `explain`, `status`, `assess` and `record`."""

from collections.abc import Sequence
from concurrent.futures import Executor
from functools import cached_property
from pathlib import Path
from typing import Any

from bayplan.cluster.load import LoadReader
from bayplan.cluster.policy_choice import ChosenPolicy, NoInstalledPolicy, given_policy, installed_policy
from bayplan.cluster.signals import NoExtenderError, ask_for_scores, ask_service, connect_prometheus
from policies.model.loading import LoadedPolicy
from policies.scope import next_scheduler
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.client import KubeClient
from sources.kube.enrolment import EnrolmentReader
from sources.kube.listing import named
from sources.kube.related import RelatedObjects
from sources.runtime import SystemClock
from sources.signals.prometheus.reader import QuerySource

type Json = dict[str, Any]


class LiveSources:
    """Reads the policy, the services' scores and the metrics. `missing` maps each unavailable input to the reason."""

    def __init__(self, api: KubeClient, pool: Executor, *, namespace: str, policy: Path | None) -> None:
        self.namespace = namespace
        self.missing: dict[str, str] = {}
        self._api = api
        self._pool = pool
        self._policy_file = policy
        self._objects = RelatedObjects(api, pool)

    @cached_property
    def chosen(self) -> ChosenPolicy:
        """The policy passed on the command line, or else the one in the cluster's ConfigMap."""
        if self._policy_file is not None:
            return given_policy(self._policy_file)
        try:
            return installed_policy(self._api, self.namespace)
        except NoInstalledPolicy as error:
            self.missing["policy"] = error.cause
            raise

    @property
    def loaded(self) -> LoadedPolicy:
        """The chosen policy with its hash."""
        return self.chosen.loaded

    @cached_property
    def load(self) -> LoadReader:
        """A reader for the present load of nodes and pods."""
        return LoadReader(self._api, self._pool, self.loaded.policy, self.prometheus)

    def prometheus(self, *, min_timeout: float = 0.0) -> QuerySource:
        """Connect to the policy's Prometheus. From outside a pod, a Service is reached through the API server."""
        settings = self.loaded.policy.signals.prometheus
        settings = settings.model_copy(update={"timeout": max(settings.timeout, min_timeout)})
        return connect_prometheus(self._api, settings, namespace=self.namespace, installed=self.chosen.installed)

    def placement(self, pod: Pod | None) -> Json | None:
        """Return the extender's verdict on every node for a pod, or the node scores if `pod` is None.

        Where the webhook steers there are no verdicts, so this returns only the scores.
        """
        if self.loaded.policy.steers_by_webhook:
            return self._node_scores()
        path, query = ("/nodes", None) if pod is None else ("/explain", {"pod": str(pod)})
        if pod is not None and (scheduler := next_scheduler(pod, self._enrolled([pod]))) != pod.scheduler_name:
            query = {"pod": str(pod), "scheduler": scheduler}
        try:
            page = ask_service(self._api, self.namespace, "extender", path, query)
        except NoExtenderError as error:
            if self.loaded.policy.needs_extender:
                self.missing["node verdicts"] = str(error)
            return None
        if page["policyHash"] != self.loaded.hash:
            self.missing["policy"] = f"the extender uses policy {page['policyHash']}, not {self.loaded.hash}"
        return page

    def _node_scores(self) -> Json | None:
        if not self.loaded.policy.needs_steering:
            return None
        try:
            page = ask_for_scores(self._api, self.namespace, self.loaded.policy)
        except NoExtenderError as error:
            self.missing["node scores"] = str(error)
            return None
        if page["policyHash"] != self.loaded.hash:
            self.missing["policy"] = f"the nodes were scored by policy {page['policyHash']}, not {self.loaded.hash}"
        return page

    def _enrolled(self, pods: Sequence[Pod]) -> Cluster:
        """Return the cluster as read so far, with the enrolment state of these pods' namespaces."""
        policy = self.loaded.policy
        if policy.enrols or policy.steers_by_webhook:
            self._objects.read(named(listing.NAMESPACES, name) for name in {pod.namespace for pod in pods})
        return EnrolmentReader(self._api, self.namespace, SystemClock()).add_to(self._objects.cluster(), policy)
