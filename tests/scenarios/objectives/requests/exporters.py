"""The latency histograms that common exporters publish by default: their names, buckets and labels."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, auto

Labels = Mapping[str, str]


class Kind(Enum):
    """Who sends a request, and for what."""

    USER = auto()
    PROBE = auto()
    SCRAPE = auto()
    WEBSOCKET = auto()
    EVENT_STREAM = auto()


@dataclass(frozen=True, kw_only=True)
class Exporter:
    """`bounds` are in the histogram's own unit, which is `unit` seconds long.

    `labels` has the labels of each kind of request. The exporter does not count a kind that is missing there.
    """

    metric: str
    bounds: tuple[float, ...]
    labels: Mapping[Kind, Labels]
    unit: float = 1.0
    pod_labels: tuple[str, str] = ("namespace", "pod")
    bound_format: str = "{:.10g}"


def _http(route: str, status: str, **common: str) -> dict[Kind, Labels]:
    """Return the labels of an exporter that has a label for the route, and one for the status."""
    return {
        Kind.USER: common | {route: "/orders", status: "200"},
        Kind.PROBE: common | {route: "/readyz", status: "200"},
        Kind.SCRAPE: common | {route: "/metrics", status: "200"},
        Kind.WEBSOCKET: common | {route: "/chat", status: "101"},
        Kind.EVENT_STREAM: common | {route: "/sse", status: "200"},
    }


def _micrometer_bounds() -> tuple[float, ...]:
    """Return the bounds from 1 ms to 30 s. In nanoseconds, they rise from each power of 4 in thirds of that power."""
    nanoseconds = [4**power + thirds * (4**power // 3) for power in range(9, 18) for thirds in range(9)]
    return (0.001, *(bound / 1e9 for bound in nanoseconds if 1e6 < bound < 30e9), 30.0)


_OPENTELEMETRY_BOUNDS = (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10)
_CLIENT_LIBRARY_BOUNDS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
_ISTIO_BOUNDS = (0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1e3, 2500, 5e3, 1e4, 3e4, 6e4, 3e5, 6e5, 1.8e6, 3.6e6)
_ISTIO_INBOUND = {"reporter": "destination", "request_protocol": "http"}
_LINKERD_INBOUND = {"direction": "inbound", "target_port": "8080", "route_name": "default", "status_code": "200"}

# Istio has no label for the route. Its agent answers probes and scrapes, so the proxy does not count them.
ISTIO = Exporter(
    metric="istio_request_duration_milliseconds",
    unit=1e-3,
    bounds=_ISTIO_BOUNDS,
    labels={
        Kind.USER: _ISTIO_INBOUND | {"response_code": "200"},
        Kind.WEBSOCKET: _ISTIO_INBOUND | {"response_code": "101"},
        Kind.EVENT_STREAM: _ISTIO_INBOUND | {"response_code": "200"},
    },
)
# Linkerd stops its clock at the first byte of a response, so a long stream does not look slow.
LINKERD = Exporter(
    metric="response_latency_ms",
    unit=1e-3,
    bounds=tuple(digit * 10**power for power in range(5) for digit in range(1, 6)),
    labels={
        Kind.USER: _LINKERD_INBOUND,
        Kind.PROBE: _LINKERD_INBOUND | {"route_name": "probe"},
        Kind.SCRAPE: _LINKERD_INBOUND | {"target_port": "4191"},
    },
)
OPENTELEMETRY = Exporter(
    metric="http_server_request_duration_seconds",
    bounds=_OPENTELEMETRY_BOUNDS,
    labels=_http("http_route", "http_response_status_code", http_request_method="GET"),
)
# Beyla runs once on each node, and names the pod that it watches in labels of its own.
BEYLA = Exporter(
    metric="http_server_request_duration_seconds",
    bounds=(0, *_OPENTELEMETRY_BOUNDS),
    labels=_http("http_route", "http_response_status_code", namespace="beyla", pod="beyla-x7k2p"),
    pod_labels=("k8s_namespace_name", "k8s_pod_name"),
)
MICROMETER = Exporter(
    metric="http_server_requests_seconds",
    bounds=_micrometer_bounds(),
    bound_format="{!r}",  # such as 30.0
    labels=_http("uri", "status", method="GET")
    | {
        Kind.PROBE: {"method": "GET", "uri": "/actuator/health/**", "status": "200"},
        Kind.SCRAPE: {"method": "GET", "uri": "/actuator/prometheus", "status": "200"},
    },
)
CLIENT_LIBRARY = Exporter(
    metric="http_request_duration_seconds",
    bounds=_CLIENT_LIBRARY_BOUNDS,
    labels=_http("handler", "code", method="GET"),
)

EXPORTERS = {
    "istio": ISTIO,
    "linkerd": LINKERD,
    "opentelemetry": OPENTELEMETRY,
    "beyla": BEYLA,
    "micrometer": MICROMETER,
    "client-library": CLIENT_LIBRARY,
}
