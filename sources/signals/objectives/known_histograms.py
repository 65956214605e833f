"""The latency histograms that Bayplan finds by itself, best first. docs/reference/reasons.md lists them."""

from dataclasses import dataclass
from typing import Final

from sources.signals.objectives.real_requests import (
    LeftOut,
    grpc_probes,
    grpc_streams,
    probe_controllers,
    probe_routes,
    probe_views,
    websockets,
)


@dataclass(frozen=True, slots=True, kw_only=True)
class KnownHistogram:
    """A histogram under each name that it may have, without `_bucket`.

    A name ends in its unit, unless `unit` gives that in seconds. For a name that does not, the buckets tell it.

    `served` are matchers for the requests that a pod answers, where the histogram also has those that it sends.
    If it is `pushed`, it usually comes by OTLP, and only `target_info` may name its pod.
    If it is `common`, its first name is tried even where Prometheus cannot list a pod's histograms.
    If it `refines` another histogram, it has the same requests in finer buckets, but cannot tell probes apart.
    """

    metrics: tuple[str, ...]
    left_out: LeftOut
    unit: float | None = None
    served: str = ""
    pushed: bool = False
    common: bool = False
    refines: str = ""


def _otlp_names(name: str, *suffixes: str) -> tuple[str, ...]:
    """Return what stores make of an OpenTelemetry name, the usual first. Some keep its dots, and some add no unit."""
    return tuple(spelling + suffix for suffix in suffixes for spelling in (name.replace(".", "_"), name))


_USUALLY_SECONDS: Final = ("_seconds", "_milliseconds", "")
ISTIO_METRIC: Final = "istio_request_duration_milliseconds"
ISTIO_INBOUND: Final = 'reporter="destination"'
# Ruby's client library uses OpenTelemetry's name, with the label `path`.
_OPENTELEMETRY: Final = probe_routes("http.route", "url.path", "path") | websockets("http.response.status_code")
_OLDER_OPENTELEMETRY: Final = probe_routes("http.route", "http.target") | websockets("http.status_code")
_MICROMETER: Final = probe_routes("uri") | websockets("status")
_RPC: Final = grpc_probes("rpc.service", "rpc.method")
_GRPC_MIDDLEWARE: Final = grpc_probes("grpc_service") | grpc_streams("grpc_type")
_STATUSES: Final = websockets("code", "status", "status_code")
# Under the Prometheus Operator, a library's own label `endpoint` becomes `exported_endpoint`.
_ENDPOINTS: Final = probe_routes("endpoint", "exported_endpoint")
_CLIENT_LIBRARIES: Final = (
    probe_routes("handler", "path", "route", "url", "uri") | _ENDPOINTS | probe_controllers("controller") | _STATUSES
)
ANY_HISTOGRAM: Final = _CLIENT_LIBRARIES | probe_routes("http.route") | _GRPC_MIDDLEWARE

KNOWN_HISTOGRAMS: Final = {
    "istio": KnownHistogram(
        metrics=(ISTIO_METRIC,),
        served=ISTIO_INBOUND,
        left_out=websockets("response_code"),
        common=True,
    ),
    "linkerd": KnownHistogram(
        metrics=("response_latency_ms",),
        served='direction="inbound"',
        left_out={"target_port": "4191", "route_name": "probe"} | websockets("status_code"),  # 4191 is the proxy's
        common=True,
    ),
    "opentelemetry": KnownHistogram(
        metrics=_otlp_names("http.server.request.duration", *_USUALLY_SECONDS),
        left_out=_OPENTELEMETRY | {"http.request.method": "CONNECT"},  # a WebSocket over HTTP/2
        pushed=True,
        common=True,
    ),
    "micrometer": KnownHistogram(
        metrics=_otlp_names("http.server.requests", "_seconds"), left_out=_MICROMETER, pushed=True, common=True
    ),
    "opentelemetry-ms": KnownHistogram(
        metrics=_otlp_names("http.server.duration", "_milliseconds", "_seconds", ""),
        left_out=_OLDER_OPENTELEMETRY,
        pushed=True,
        common=True,
    ),
    "micrometer-ms": KnownHistogram(
        metrics=_otlp_names("http.server.requests", "_milliseconds", ""),
        left_out=_MICROMETER,
        pushed=True,
        common=True,
    ),
    "beyla-grpc": KnownHistogram(metrics=_otlp_names("rpc.server.duration", "_seconds"), left_out=_RPC, common=True),
    "client-library": KnownHistogram(
        metrics=("http_request_duration_seconds", "http_requests_duration_seconds"),
        left_out=_CLIENT_LIBRARIES,
        common=True,
    ),
    "client-library-ms": KnownHistogram(
        metrics=("http_request_duration_milliseconds", "http_request_duration_ms"),
        left_out=_CLIENT_LIBRARIES,
    ),
    "web-framework": KnownHistogram(
        metrics=(
            "axum_http_requests_duration_seconds",
            "echo_request_duration_seconds",
            "fastapi_requests_duration_seconds",
            "flask_http_request_duration_seconds",
            "gin_request_duration_seconds",
            "rails_request_duration_seconds",
            "rocket_http_requests_duration_seconds",
            "rr_http_request_duration_seconds",  # RoadRunner, for PHP
            "ruby_http_request_duration_seconds",
            "starlette_request_duration_seconds",
        ),
        left_out=_CLIENT_LIBRARIES,
    ),
    "django": KnownHistogram(
        metrics=("django_http_requests_latency_seconds_by_view_method",), unit=1.0, left_out=probe_views("view")
    ),
    "opentelemetry-rpc": KnownHistogram(
        metrics=_otlp_names("rpc.server.call.duration", *_USUALLY_SECONDS), left_out=_RPC, pushed=True, common=True
    ),
    "opentelemetry-rpc-ms": KnownHistogram(
        metrics=_otlp_names("rpc.server.duration", "_milliseconds", ""),
        left_out=_RPC,
        pushed=True,
    ),
    "grpc-middleware": KnownHistogram(
        metrics=("grpc_server_handling_seconds", "grpc_server_handled_latency_seconds"), left_out=_GRPC_MIDDLEWARE
    ),
    "grpc-opentelemetry": KnownHistogram(
        metrics=_otlp_names("grpc.server.call.duration", *_USUALLY_SECONDS),
        left_out=grpc_probes("grpc.method"),
        pushed=True,
    ),
    "grpc-micrometer": KnownHistogram(
        metrics=("grpc_server_processing_duration_seconds",),
        left_out=grpc_probes("service", "exported_service") | grpc_streams("methodType"),
    ),
    "fastapi-fine": KnownHistogram(
        metrics=("http_request_duration_highr_seconds",), left_out={}, common=True, refines="client-library"
    ),
}
