"""The Service that a Prometheus' URL names, and the pods and ports behind it."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from policies.model.signals import Prometheus
from sources.kube.api import Forbidden, KubeApi, NotFound
from sources.kube.listing import list_raw


@dataclass(frozen=True, slots=True)
class Backend:
    """A Ready pod behind a Service, and the port on which it listens."""

    pod: str
    port: int
    labels: Mapping[str, str]
    annotations: Mapping[str, str] = field(default_factory=dict)
    containers: Sequence[Mapping[str, Any]] = ()

    def is_port(self, port: int | str) -> bool:
        """Return whether a number or a name means the port on which this pod listens."""
        return self.port == (_named_port(self.containers, port) if isinstance(port, str) else port)


@dataclass(frozen=True, slots=True, kw_only=True)
class PrometheusService:
    """One port of a Service, and the prefix of the query API there. `spec` is None if it may not be read."""

    namespace: str
    name: str
    scheme: str
    port: int
    prefix: str
    spec: Mapping[str, Any] | None

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"

    @property
    def proxy_path(self) -> str:
        """Where the API server proxies it."""
        return f"/api/v1/namespaces/{self.namespace}/services/{self.scheme}:{self.name}:{self.port}/proxy{self.prefix}"

    @property
    def target_port(self) -> int | str | None:
        """The number or name of the pods' port, or None if that is not known."""
        ports = (self.spec or {}).get("ports") or ()
        return next((port.get("targetPort") or self.port for port in ports if port["port"] == self.port), None)

    def backends(self, api: KubeApi) -> list[Backend]:
        """Return the Ready pods that serve this port.

        Raises:
            ApiError: the pods cannot be listed.
        """
        selector = ",".join(f"{key}={value}" for key, value in ((self.spec or {}).get("selector") or {}).items())
        if not selector:
            return []
        pods = list_raw(api, f"/api/v1/namespaces/{self.namespace}/pods", select={"labelSelector": selector}).items
        return [backend for pod in pods if _is_serving(pod) and (backend := self._backend_in(pod))]

    def _backend_in(self, pod: Mapping[str, Any]) -> Backend | None:
        metadata = pod["metadata"]
        containers = (*pod["spec"].get("containers", ()), *(pod["spec"].get("initContainers") or ()))
        port = _named_port(containers, self.target_port) if isinstance(self.target_port, str) else self.target_port
        if not port:
            return None
        labels = metadata.get("labels") or {}
        return Backend(metadata["name"], port, labels, metadata.get("annotations") or {}, containers)


def _named_port(containers: Sequence[Mapping[str, Any]], name: str) -> int | None:
    ports = (port for container in containers for port in container.get("ports") or ())
    return next((int(port["containerPort"]) for port in ports if port.get("name") == name), None)


def _is_serving(pod: Mapping[str, Any]) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or ()
    ready = any((condition["type"], condition["status"]) == ("Ready", "True") for condition in conditions)
    return ready and not pod["metadata"].get("deletionTimestamp")


def find_service(api: KubeApi, settings: Prometheus, *, own_namespace: str) -> PrometheusService | None:
    """Return the Service in the URL, or None if its host is not a Service in this cluster.

    Raises:
        ApiError: the API server does not answer.
    """
    url = urlsplit(settings.url if "://" in settings.url else f"http://{settings.url}")
    name, dotted, _ = (url.hostname or "").partition(".")
    namespace = settings.namespace if dotted else own_namespace
    if namespace is None or name == "localhost" or ":" in name:
        return None
    spec = None
    try:
        with suppress(Forbidden):  # the right to proxy is a separate one
            spec = api.request("GET", f"/api/v1/namespaces/{namespace}/services/{name}").body.get("spec") or {}
    except NotFound:
        return None
    port = url.port or (443 if url.scheme == "https" else 80)
    prefix = url.path.rstrip("/")
    return PrometheusService(namespace=namespace, name=name, scheme=url.scheme, port=port, prefix=prefix, spec=spec)
