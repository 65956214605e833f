"""Query a Prometheus inside the cluster from outside: through the API server's proxy, or else a forwarded port."""

import re
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from typing import Final
from urllib.parse import quote, urlencode

from policies.model.signals import Prometheus
from sources.kube.api import (
    ApiError,
    ApiResponse,
    GatewayTimeout,
    KubeApi,
    StatusError,
    TimedOut,
    Unreachable,
    status_error,
)
from sources.kube.client import KubeClient, json_object
from sources.kube.port_forward import PodPort, forward_get
from sources.progress import PROGRESS
from sources.prometheus.client import require_complete
from sources.prometheus.responses import (
    AnswerMalformed,
    DateHeader,
    QueryError,
    QueryRefused,
    Series,
    SourceTimedOut,
    SourceUnreachable,
    Span,
    matrix,
    vector,
)
from sources.prometheus.service import PrometheusService, find_service
from sources.runtime import SystemClock

# Takes the endpoint, its parameters and a timeout.
type _Route = Callable[[str, Mapping[str, str], float], ApiResponse]
_OF_PROMETHEUS: Final = frozenset({400, 422, 503})  # a bad query, too many samples, its own timeout
_FIRST_WAIT: Final = 2.0  # a firewall drops the proxy's packets, so only a timeout reveals it
_LATER_WAIT: Final = 5.0
_RETRY_AFTER: Final = 10.0  # so that the queries of one round do not each wait for every route


class ProxiedPrometheus:
    """A `QuerySource` for a Prometheus whose URL names a Service, reached by `services/proxy` or `pods/portforward`.

    Both pass on Prometheus' Date header, so `api` must not be a `TimedApi`.
    """

    def __init__(self, api: KubeApi, service: PrometheusService, *, timeout: float) -> None:
        self._api = api
        self._timeout = timeout
        self._service = service
        self._clock = SystemClock()
        self._lock = threading.Lock()
        self._route: _Route | None = None
        self._failure = ""
        self._retry_at = self._clock.monotonic()
        self.dated: DateHeader | None = None

    @staticmethod
    def find(api: KubeApi, settings: Prometheus, *, own_namespace: str) -> ProxiedPrometheus | None:
        """Create a proxied client, or return None if the URL's host is not a Service in this cluster."""
        service = find_service(api, settings, own_namespace=own_namespace)
        if service is None:
            return None
        return ProxiedPrometheus(api, service, timeout=settings.timeout)

    def connect(self, at: float) -> None:
        """Find a route with a trial query for the time `at`. Otherwise the first query does so.

        Raises:
            SourceUnreachable: none works; the message has the error of each.
        """
        self._working_route(at)

    def instant(self, query: str, at: float) -> Sequence[Series]:
        return vector(self._result("query", query=query, time=f"{at:.3f}"))

    def range(self, query: str, span: Span) -> Sequence[Series]:
        times = {"start": f"{span.start:.3f}", "end": f"{span.end:.3f}", "step": f"{span.step:g}"}
        return matrix(self._result("query_range", query=query, **times))

    def close(self) -> None:
        """Do nothing: the connections belong to the API client."""

    def _result(self, endpoint: str, **query: str) -> object:
        try:
            response = self._working_route(self._clock.now())(endpoint, query, self._timeout)
            if response.date is not None:
                self.dated = DateHeader(response.date, self._clock.monotonic())
            require_complete(response.body)
            return response.body["data"]["result"]
        except ApiError as error:
            raise self._query_error(error) from error
        except (KeyError, TypeError) as error:
            raise AnswerMalformed(f"Service {self._service} did not return a Prometheus response") from error
        finally:
            PROGRESS.note()

    def _query_error(self, error: ApiError) -> QueryError:
        if isinstance(error, TimedOut | GatewayTimeout):
            return SourceTimedOut(f"no complete response from Service {self._service} within {self._timeout:g} s")
        if isinstance(error, StatusError) and error.status in _OF_PROMETHEUS and not error.reason:
            return QueryRefused(error.status, error.message)
        self._route = None  # the pod may have been replaced
        return SourceUnreachable(f"Service {self._service} through the API server: {_cause(error)}")

    def _working_route(self, at: float) -> _Route:
        with self._lock:
            if route := self._route:
                return route
            if self._clock.monotonic() < self._retry_at:
                raise SourceUnreachable(self._failure)
            try:
                route = self._route = self._choose_route(at)
            except SourceUnreachable as error:
                self._failure = str(error)
                self._retry_at = self._clock.monotonic() + _RETRY_AFTER
                raise
            return route

    def _choose_route(self, at: float) -> _Route:
        try:
            return self._tested(self._proxied, _FIRST_WAIT, at)
        except ApiError as error:
            of_proxy = error
        try:
            return self._tested(self._forwarding(), _LATER_WAIT, at)
        except ApiError as error:
            causes = f"{_cause(of_proxy)}; through a forwarded port: {_cause(error)}"
        if isinstance(of_proxy, TimedOut):
            with suppress(ApiError):  # it may only be slow
                return self._tested(self._proxied, _LATER_WAIT, at)
        raise SourceUnreachable(f"Service {self._service} through the API server: {causes}")

    def _tested(self, route: _Route, wait: float, at: float) -> _Route:
        PROGRESS.note()  # the search for a route is not part of the first query's time
        query = {"query": "vector(1)", "time": f"{at:.3f}"}
        if "data" not in route("query", query, min(wait, self._timeout)).body:
            raise Unreachable("it did not return a Prometheus response")
        PROGRESS.note()
        return route

    def _proxied(self, endpoint: str, query: Mapping[str, str], timeout: float) -> ApiResponse:
        return self._api.request("GET", f"{self._service.proxy_path}/api/v1/{endpoint}", query=query, timeout=timeout)

    def _forwarding(self) -> _Route:
        service = self._service
        if service.spec is None or not isinstance(self._api, KubeClient):
            raise Unreachable("the Service cannot be read")
        if service.scheme != "http":
            raise Unreachable("only plain HTTP is forwarded")
        if not (backends := service.backends(self._api)):
            raise Unreachable(f"no Ready pod serves port {service.port}")
        to = PodPort(service.namespace, backends[0].pod, backends[0].port)
        return partial(_forwarded, client=self._api, to=to, prefix=quote(service.prefix, safe="/%:"))


def _forwarded(
    endpoint: str, query: Mapping[str, str], timeout: float, *, client: KubeClient, to: PodPort, prefix: str
) -> ApiResponse:
    response = forward_get(client, to, f"{prefix}/api/v1/{endpoint}?{urlencode(query)}", timeout=timeout)
    body = json_object(response.body)
    if response.status != HTTPStatus.OK:
        raise status_error(response.status, body or {"message": response.body[:200].decode(errors="replace").strip()})
    return ApiResponse(response.status, body, response.date)


def _cause(error: ApiError) -> str:
    """Describe an error without its URL, which holds the whole query."""
    return "no answer in time" if isinstance(error, TimedOut) else re.sub(r"^GET \S+ ", "", str(error))
