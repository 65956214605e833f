"""Tells users' requests from probes, scrapes and streams, by the labels that a histogram has.

A probe may be slow on any node, and a stream counts as one request that takes minutes. Neither says how users fare.
"""

import json
import re
from collections.abc import Mapping
from typing import Final

from sources.prometheus.responses import label_name

# By label, a regular expression for the values that are left out.
type LeftOut = Mapping[str, str]

_API: Final = r"((api|v\d+)/)*"
_INTERNAL: Final = "((internal|management|-|_|q|sys|monitoring|probes?)/)"
# What may follow `/health`: a kind of probe, a dependency, or a placeholder for either.
_CHECKS: Final = (
    "(a?live|read[iy]|start|check|detail)[a-z]*|status|ping|deep|full|all|db|database|redis|cache|[*]+|[{]check}"
)
_PROBE_WORDS: Final = "_*(healthy|ready|is.?(ready|alive)|ping|(lb)?heartbeat|hc|ht)_*"
_ORDINARY_WORDS: Final = "a?live|start(ed|up)|status|up|metrics|prometheus"
_GRPC_SERVICES: Final = "grpc[.](health|reflection)[.].*"
# A word counts only as a whole part of the path. The more ordinary it is, the fewer prefixes it may have:
# `/shop/health` and `/api/ping` are probes, but `/patients/{id}/health` and `/orders/status` are not.
# Some libraries put a function's name into the same labels, such as `main.healthz` or `HealthHandler`.
# Keep this short: a query repeats it for each label, and some stores limit a query's length.
_PATHS: Final = "|".join(
    (
        "(.*[/.:])?((healthz|livez|readyz|actuator|socket.io)(/.*)?|sse|stream|websocket)",
        rf"([-\w]+[/.:])*_*(health|(readi|live)ness)(.?(check|probe|handler))?(/({_CHECKS}))?",
        f"({_API}{_INTERNAL}+)?({_API}{_PROBE_WORDS}|{_ORDINARY_WORDS})",
        _GRPC_SERVICES,
    )
)
# Go's router puts the method first, and Django's routes may be regular expressions.
_ROUTES: Final = f"(?i)(GET )?[/^]?({_PATHS})[/$]*"
# The Prometheus Operator writes the name of the scraped port, such as `metrics`, into the label `endpoint`.
_ROUTES_WITH_SLASH: Final = f"(?i)/({_PATHS})/?"
_CONTROLLERS: Final = "(?i)(.*/)?(health(z|_?checks?)?|(readi|live)ness|ping)|health(_?check)?[:/].*"
# The last part of a view's name counts: `shop.views.healthz`, `core:health`, `ReadinessView`.
_VIEWS: Final = (
    f"(?i)(.*[.:])?(_*(healthz?|(readi|live)ness|livez|readyz)|{_PROBE_WORDS})"
    "(.?(check|probe)s?)?(.?(api)?view)?"
    f"|{_ORDINARY_WORDS}|health(z|_?checks?)?[:/].*|prometheus-django-metrics|django_prometheus[.].*"
)
_LABEL_OF_MATCHER: Final = re.compile(
    r"""([A-Za-z_]\w*|"[^"]+")\s*[=!]~?=?\s*("(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`)"""
)


def probe_routes(*labels: str) -> dict[str, str]:
    """Leave out probes, scrapes and streams by labels that hold a path, such as `/healthz`."""
    return {label: _ROUTES_WITH_SLASH if label == "endpoint" else _ROUTES for label in labels}


def probe_controllers(*labels: str) -> dict[str, str]:
    """Leave out probes by labels that name a controller, such as `checks/health`."""
    return dict.fromkeys(labels, _CONTROLLERS)


def probe_views(*labels: str) -> dict[str, str]:
    """Leave out probes and scrapes by labels that name one of Django's views."""
    return dict.fromkeys(labels, _VIEWS)


def websockets(*labels: str) -> dict[str, str]:
    """Leave out WebSockets by labels that hold the status, which is 101 for them."""
    return dict.fromkeys(labels, "101")


def grpc_probes(*labels: str) -> dict[str, str]:
    """Leave out gRPC's health checks and reflection, by labels that begin with the service's name."""
    return dict.fromkeys(labels, f"/?{_GRPC_SERVICES}")


def grpc_streams(*labels: str) -> dict[str, str]:
    """Leave out streams by labels that hold the type of a gRPC call, such as `server_stream`."""
    return dict.fromkeys(labels, "(?i).*stream.*")


def unless_matched(left_out: LeftOut, matchers: str) -> dict[str, str]:
    """Drop the labels that a user's matchers are about. Whoever writes `path="/status"` wants that path to count."""
    matched = {found[1].strip('"').replace(".", "_") for found in _LABEL_OF_MATCHER.finditer(matchers)}
    return {label: values for label, values in left_out.items() if label.replace(".", "_") not in matched}


def as_matchers(left_out: LeftOut, *, metric: str, keep_dots: bool) -> str:
    """Write PromQL's matchers. A store that keeps the dots of a metric's name keeps those of `http.route` too."""
    separators = "_" if not keep_dots else "." if "." in metric else "_."
    spelled = {label.replace(".", dot): values for label, values in left_out.items() for dot in separators}
    return ",".join(f"{label_name(label)}!~{json.dumps(values)}" for label, values in spelled.items())
