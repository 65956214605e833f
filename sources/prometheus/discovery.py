"""Find the Services in a cluster that may answer PromQL, by the labels that the common charts give them."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from sources.kube.api import KubeApi
from sources.kube.listing import raw_pages

_NAME: Final = "app.kubernetes.io/name"
_COMPONENT: Final = "app.kubernetes.io/component"
_PORTS: Final = ("http-web", "web", "http", "http-metrics")  # by name, in order of preference


@dataclass(frozen=True, slots=True)
class _Flavour:
    """One kind of server: the values that its Service's name and component labels have, and its API's prefix."""

    names: tuple[str, ...]
    components: tuple[str, ...]
    prefix: str = ""


# A cluster's own Prometheus comes first, because the others may hold several clusters or need a tenant.
_FLAVOURS: Final = (
    _Flavour(("prometheus", "kube-prometheus-stack-prometheus", "kube-prometheus"), ("", "prometheus", "server")),
    _Flavour(("vmsingle", "victoria-metrics-single", "victoria-metrics"), ("", "server", "monitoring")),
    _Flavour(("vmselect",), ("", "monitoring"), "/select/0/prometheus"),
    _Flavour(("victoria-metrics-cluster",), ("vmselect",), "/select/0/prometheus"),
    _Flavour(("thanos-query", "thanos-querier", "thanos-query-frontend"), ("", "query", "query-layer", "query-cache")),
    _Flavour(("thanos",), ("query", "query-frontend")),
    _Flavour(("mimir", "grafana-mimir"), ("gateway", "nginx", "query-frontend"), "/prometheus"),
)


def find_prometheus_urls(api: KubeApi) -> list[str]:
    """Return the address within the cluster of each Service that looks like a Prometheus, the likeliest first.

    Raises:
        ApiError: the Services cannot be listed.
    """
    services = (raw for page in raw_pages(api, "/api/v1/services") for raw in page.items)
    return [url for *_, url in sorted(found for raw in services for found in _match(raw))]


def _match(service: Mapping[str, Any]) -> Iterator[tuple[int, bool, str]]:
    metadata = service["metadata"]
    spec = service.get("spec") or {}
    labels = metadata.get("labels") or {}
    ports = [port for port in spec.get("ports") or () if "grpc" not in port.get("name", "")]  # such as Thanos' sidecar
    app = labels.get("app", "")
    name = labels.get(_NAME) or app or metadata["name"]
    if labels.get("operated-prometheus") == "true" or name.endswith(("-prometheus", "prometheus-server")):
        name = "prometheus"  # the operator's own Service, and charts that were installed under another name
    component = labels.get(_COMPONENT) or labels.get("component") or (app if app in {"server", "vmselect"} else "")
    named = {port.get("name"): port for port in ports}
    port = next((named[port_name] for port_name in _PORTS if port_name in named), ports[0] if ports else None)
    for rank, flavour in enumerate(_FLAVOURS):
        if name in flavour.names and component in flavour.components and port is not None:
            host = f"{metadata['name']}.{metadata['namespace']}.svc"
            yield rank, spec.get("clusterIP") == "None", f"http://{host}:{port['port']}{flavour.prefix}"
