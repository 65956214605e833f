"""Query a Prometheus inside the cluster from outside, through the API server's proxy for Services."""

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Final
from urllib.parse import urlsplit

from policies.model.signals import Prometheus
from sources.kube.api import ApiError, Forbidden, KubeApi, NotFound, StatusError
from sources.prometheus.client import require_complete
from sources.prometheus.responses import (
    AnswerMalformed,
    DateHeader,
    QueryRefused,
    Series,
    SourceUnreachable,
    Span,
    matrix,
    vector,
)
from sources.runtime import SystemClock

_BAD_QUERY: Final = frozenset({400, 422})


class ProxiedPrometheus:
    """A `QuerySource` for a Prometheus whose URL names a Service, reached by the API server's `services/proxy`.

    The proxy passes on Prometheus' Date header, so `api` must not be a `TimedApi`.
    """

    def __init__(self, api: KubeApi, path: str, *, name: str, timeout: float) -> None:
        self._api, self._path, self._name, self._timeout = api, path, name, timeout
        self.dated: DateHeader | None = None

    @staticmethod
    def find(api: KubeApi, settings: Prometheus, *, own_namespace: str) -> "ProxiedPrometheus | None":
        """Create a proxied client, or return None if the URL's host is not a Service in this cluster."""
        url = urlsplit(settings.url if "://" in settings.url else f"http://{settings.url}")
        name, dotted, _ = (url.hostname or "").partition(".")
        namespace = settings.namespace if dotted else own_namespace
        if namespace is None or name == "localhost" or ":" in name:
            return None
        services = f"/api/v1/namespaces/{namespace}/services"
        try:
            with suppress(Forbidden):  # the right to proxy is a separate one
                api.request("GET", f"{services}/{name}")
        except NotFound:
            return None
        port = url.port or (443 if url.scheme == "https" else 80)
        path = f"{services}/{url.scheme}:{name}:{port}/proxy{url.path.rstrip('/')}"
        return ProxiedPrometheus(api, path, name=f"{namespace}/{name}", timeout=settings.timeout)

    def instant(self, query: str, at: float) -> Sequence[Series]:
        """Run an instant query at the given time."""
        return vector(self._result("query", query=query, time=f"{at:.3f}"))

    def range(self, query: str, span: Span) -> Sequence[Series]:
        """Run a range query over the given span."""
        times = {"start": f"{span.start:.3f}", "end": f"{span.end:.3f}", "step": f"{span.step:g}"}
        return matrix(self._result("query_range", query=query, **times))

    def close(self) -> None:
        """Do nothing: the connections belong to the API client."""

    def _result(self, route: str, **query: str) -> object:
        path = f"{self._path}/api/v1/{route}"
        try:
            response = self._api.request("GET", path, query=query, timeout=self._timeout)
            if response.date is not None:
                self.dated = DateHeader(response.date, SystemClock().monotonic())
            require_complete(response.body)
            return response.body["data"]["result"]
        except ApiError as error:
            if isinstance(error, StatusError) and error.status in _BAD_QUERY and not error.reason:
                raise QueryRefused(error.status, error.message) from error
            cause = re.sub(r"^GET \S+ ", "", str(error))  # the URL holds the whole query
            raise SourceUnreachable(f"Service {self._name} through the API server: {cause}") from error
        except (KeyError, TypeError) as error:
            raise AnswerMalformed(f"Service {self._name} did not return a Prometheus response") from error
