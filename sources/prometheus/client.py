"""A wrapper around prometheus-api-client with per-query deadlines, rotating credentials and its own exceptions.

The library parses responses with `json`, which holds the GIL for half a second on 150,000 series, so the session
decodes them itself. The library's retries are disabled: they stretch a timeout of 1 s to 10 s.
"""

import logging
import re
import ssl
import threading
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any, Final, Literal
from urllib.parse import urlencode

import orjson
import requests
import urllib3
from prometheus_api_client.exceptions import MetricValueConversionError, PrometheusApiClientException
from prometheus_api_client.prometheus_connect import PrometheusConnect
from requests.adapters import HTTPAdapter
from requests.auth import HTTPBasicAuth
from urllib3.exceptions import HTTPError, InsecureRequestWarning, InvalidHeader
from urllib3.exceptions import TimeoutError as LibraryTimeoutError
from urllib3.util.retry import Retry

from policies.model.fields import without_login
from policies.model.signals import Prometheus
from sources import deadlines
from sources.connections import accept_like_go, http_date
from sources.progress import PROGRESS
from sources.prometheus.cloud import CloudAuth
from sources.prometheus.columns import ColumnarSeries, decode_columns
from sources.prometheus.responses import (
    AnswerMalformed,
    AnswerPartial,
    DateHeader,
    QueryError,
    QueryRefused,
    Series,
    SourceTimedOut,
    SourceUnreachable,
    Span,
    matrix,
    vector,
    without_annotations,
)
from sources.prometheus.usage import METER, QueryUsage
from sources.runtime import COLLECTOR, Clock, SystemClock
from sources.text_files import read_secret, read_token, reject_bom

_LOG = logging.getLogger("sources.prometheus.adapter")
_NO_RETRY: Final = Retry(total=0, connect=0, read=False, redirect=False, status=0)
_CONNECTIONS: Final = 72  # at most: 16 queries in 4 parts each, and 8 for scrape intervals
_DECODING: Final = threading.Lock()
_OK: Final = 200
_URL_TOO_LONG: Final = frozenset({413, 414, 431})  # proxies disagree on the status
_STRICT: Final = frozenset({400, 403})  # how a server or a proxy refuses a parameter that it does not know
_SHORT_QUERY: Final = 4_000  # characters that any proxy lets pass
_SAMPLES_KEY: Final = b'"totalQueryableSamples"'
_SAMPLES: Final = re.compile(_SAMPLES_KEY + rb"\s*:\s*(\d{1,18})\s*[,}]")
_SHOWN: Final = 300  # characters of warnings: each store may send a long one
# What the library raises, deliberately or not, on a response of an unexpected shape.
_MALFORMED_RESPONSE_ERRORS: Final = (
    PrometheusApiClientException,
    MetricValueConversionError,
    LookupError,
    TypeError,
    ValueError,
    AttributeError,
)
_TIMEOUTS: Final = (requests.Timeout, LibraryTimeoutError, TimeoutError)


class PrometheusSource:
    """A thread-safe client for instant and range queries against one Prometheus server."""

    def __init__(self, settings: Prometheus, *, clock: Clock | None = None) -> None:
        self.url = (settings.url if "://" in settings.url else f"http://{settings.url}").rstrip("/")
        self._seconds = settings.timeout
        # Whether the server takes the parameter `stats`; None until it has answered. Google bills no samples.
        self._takes_stats = False if settings.cloud_auth == "google" else None
        self._session = _session(settings)
        self._client = PrometheusConnect(
            self.url,
            session=self._session,
            auth=_auth(settings),  # type: ignore[arg-type]  # handed to requests, which takes any callable
            headers=dict(settings.headers),
            retry=_NO_RETRY,
        )
        self._transport = _Transport(clock or SystemClock())
        self._session.mount(self.url, self._transport)  # replaces the adapter that the library mounted

    @property
    def dated(self) -> DateHeader | None:
        """Return the most recent Date header, or None if no response has had one."""
        return self._transport.dated

    def instant(self, query: str, at: float) -> Sequence[Series]:
        """Evaluate a query at one moment.

        Raises:
            QueryError: the query failed.
        """
        exact = {"time": f"{at:.3f}", "timeout": _duration(self._seconds)}
        result = self._with_stats(query, partial(self._client.custom_query, query), exact)
        return result if isinstance(result, ColumnarSeries) else vector(result)

    def range(self, query: str, span: Span) -> Sequence[Series]:
        """Evaluate a query at every step of a span.

        Raises:
            QueryError: the query failed.
        """
        # The library rounds times to whole seconds; `params` overrides them with exact values.
        exact = {
            "start": f"{span.start:.3f}",
            "end": f"{span.end:.3f}",
            "step": f"{span.step:g}",
            "timeout": _duration(self._seconds),
        }
        start, end = (datetime.fromtimestamp(moment, UTC) for moment in (span.start, span.end))
        ask = partial(self._client.custom_query_range, query, start, end, exact["step"])
        result = self._with_stats(query, ask, exact)
        return result if isinstance(result, ColumnarSeries) else matrix(result)

    def close(self) -> None:
        self._session.close()

    def _with_stats(self, query: str, ask: Callable[..., object], params: dict[str, str]) -> object:
        """Ask for the number of samples too, unless the server has shown that it answers only without."""
        if (takes := self._takes_stats) is None and len(query) > _SHORT_QUERY:  # a refusal could be for either
            return self._asked(query, partial(ask, params))
        if takes is not False:
            try:
                result = self._asked(query, partial(ask, params | {"stats": "all"}))
            except QueryRefused as refusal:
                if not _may_be_about_stats(refusal, taken_before=bool(takes)):
                    raise
            else:
                self._takes_stats = True
                return result
        result = self._asked(query, partial(ask, params))
        self._takes_stats = False
        return result

    def _asked(self, query: str, ask: Callable[..., object]) -> object:
        posted = len(query) >= self._session.posts_from
        try:
            return self._counted(ask)
        except QueryRefused as refusal:
            if posted or refusal.status not in _URL_TOO_LONG:
                raise
            self._session.posts_from = min(self._session.posts_from, len(query))
            return self._asked(query, ask)
        except QueryError:
            raise
        except (requests.RequestException, HTTPError, OSError) as problem:
            raise self._transport_error(problem) from problem
        except _MALFORMED_RESPONSE_ERRORS as problem:
            raise AnswerMalformed(
                f"{self.url} did not return a Prometheus response: {type(problem).__name__}: {problem}"
            ) from problem
        finally:
            PROGRESS.note()

    def _counted(self, ask: Callable[..., object]) -> object:
        result = None
        last = self._transport.last
        last.samples = None
        try:
            result = ask(timeout=urllib3.Timeout(total=self._seconds))
        finally:
            series = len(result) if isinstance(result, ColumnarSeries | list) else 0
            METER.add(QueryUsage(1, series, last.samples or 0, uncounted=int(last.samples is None)))
        return result

    def _transport_error(self, problem: Exception) -> QueryError:
        wrapped = _chain(problem)
        connected = not any(isinstance(exception, deadlines.NotConnectedError) for exception in wrapped)
        if connected and any(isinstance(exception, _TIMEOUTS) for exception in wrapped):
            return SourceTimedOut(f"no complete response from {self.url} within {self._seconds:g} s")
        return SourceUnreachable(f"Prometheus at {self.url} cannot be reached: {_cause(wrapped)}")


class _Transport(HTTPAdapter):
    """An adapter that enforces deadlines, raises `QueryRefused` on any status but 200, and decodes the body."""

    def __init__(self, clock: Clock) -> None:
        self.dated: DateHeader | None = None
        self.last = threading.local()  # `samples`: how many the server read for this thread's last answer
        self._clock = clock
        super().__init__(pool_connections=1, pool_maxsize=_CONNECTIONS, max_retries=_NO_RETRY)

    def init_poolmanager(self, *args: Any, **kwargs: Any) -> None:  # noqa: ANN401  # passed on as they are
        super().init_poolmanager(*args, **kwargs)
        deadlines.enforce_deadlines(accept_like_go(self.poolmanager))

    def cert_verify(self, conn: Any, url: str, verify: Any, cert: Any) -> None:  # noqa: ANN401  # passed on as they are
        """Reject a CA file with a byte order mark, which OpenSSL would read only in part."""
        if isinstance(verify, str) and url.lower().startswith("https:"):
            try:
                reject_bom(Path(verify))
            except ValueError as problem:
                raise SourceUnreachable(f"caFile {problem}") from problem
        super().cert_verify(conn, url, verify, cert)  # type: ignore[no-untyped-call]  # the stubs leave it out

    def build_response(self, req: requests.PreparedRequest, resp: urllib3.BaseHTTPResponse) -> requests.Response:
        response = super().build_response(req, resp)
        if response.status_code != _OK:
            raise QueryRefused(response.status_code, _reason(response), retry_after=_retry_after(resp))
        ranged = (req.url or "").partition("?")[0].endswith("/query_range")
        response.json = lambda **_: self._read(resp, ranged=ranged)  # type: ignore[method-assign]  # see the module
        date = http_date(response.headers.get("Date"))
        if date is not None:
            self.dated = DateHeader(date, self._clock.monotonic())
        return response

    def _read(self, response: urllib3.BaseHTTPResponse, *, ranged: bool) -> object:
        """Read a response in one piece, rather than in requests' 10 kB chunks."""
        body = response.read(decode_content=True)
        # Not left to the decoder, so that statistics of an unknown shape cannot fail a query.
        found = _SAMPLES.match(body, max(0, body.rfind(_SAMPLES_KEY)))
        self.last.samples = int(found[1]) if found else None
        return _decoded(body, ranged=ranged)


def _may_be_about_stats(refusal: QueryRefused, *, taken_before: bool) -> bool:
    words = str(refusal)
    return refusal.status in _STRICT and ("stats" in words if taken_before else "parse error" not in words)


def _duration(seconds: float) -> str:
    """Format a duration for Prometheus, which requires whole numbers (`2500ms` rather than `2.5s`)."""
    return f"{seconds:.0f}s" if seconds % 1 == 0 else f"{max(1, round(seconds * 1000))}ms"


def _retry_after(response: urllib3.BaseHTTPResponse) -> float:
    try:
        return _NO_RETRY.get_retry_after(response) or 0.0
    except InvalidHeader, ValueError, OverflowError:
        return 0.0


def _decoded(body: bytes, *, ranged: bool) -> object:
    """Decode a response under a lock.

    Decoding concurrently would be no faster and would multiply peak memory.
    """
    with _DECODING, COLLECTOR.paused():
        series = decode_columns(body, "matrix" if ranged else "vector")
        answer = orjson.loads(body) if series is None else {"data": {"result": series}}
    require_complete(answer)
    return answer


def require_complete(answer: object) -> None:
    """Raise `AnswerPartial` if a decoded response says that series are missing.

    Thanos and Prometheus report this in warnings, whereas a VictoriaMetrics cluster sets `isPartial`.
    """
    if not isinstance(answer, dict):
        return
    if warnings := without_annotations(map(str, answer.get("warnings") or ())):
        raise AnswerPartial(f"some series are missing: {'; '.join(warnings)[:_SHOWN]}")
    if answer.get("isPartial") is True:
        raise AnswerPartial("some series are missing: the server set isPartial in its response")


def _with_token(file: str, request: requests.PreparedRequest) -> requests.PreparedRequest:
    request.headers["Authorization"] = f"Bearer {_secret(read_token, file)}"
    return request


def _with_password(username: str, file: str, request: requests.PreparedRequest) -> requests.PreparedRequest:
    # Pass bytes: requests would encode strings as Latin-1, which Prometheus does not expect.
    HTTPBasicAuth(username.encode(), _secret(read_secret, file).encode())(request)  # sets the header
    return request


def _secret(read: Callable[[Path], str], file: str) -> str:
    try:
        return read(Path(file))
    except OSError as problem:
        raise SourceUnreachable(f"cannot read the credentials in {file}: {problem}") from problem
    except ValueError as problem:
        raise SourceUnreachable(str(problem)) from problem


def _auth(settings: Prometheus) -> Callable[[requests.PreparedRequest], requests.PreparedRequest] | None:
    """Return what adds credentials to a request. Files are read each time, so that a rotation takes effect at once."""
    if settings.bearer_token_file is not None:
        return partial(_with_token, settings.bearer_token_file)
    if settings.basic_auth is not None:
        return partial(_with_password, settings.basic_auth.username, settings.basic_auth.password_file)
    return None if settings.cloud_auth is None else CloudAuth(settings)


class _Session(requests.Session):
    """A session that sends the query in the URL, or in the body of a POST if it has `posts_from` characters.

    GET comes first because some proxies admit nothing else.
    """

    posts_from = 32_768

    def prepare_request(self, request: requests.Request) -> requests.PreparedRequest:
        # The query is added last, or requests would parse and quote several kilobytes of PromQL three times.
        query = urlencode(request.params)
        auth = request.auth
        posts = len(request.params.get("query", "")) >= self.posts_from
        request.params = {}
        request.auth = None
        prepared = super().prepare_request(request)
        if posts:
            prepared.method = "POST"
            prepared.headers["Content-Type"] = "application/x-www-form-urlencoded"
            prepared.prepare_body(query, files=None)
        else:
            prepared.url = f"{prepared.url}?{query}"
        if auth is not None:
            prepared.prepare_auth(auth)  # a signature covers the query
        return prepared


def _session(settings: Prometheus) -> _Session:
    session = _Session()
    session.stream = True  # `_Transport` reads the body itself
    session.trust_env = False  # proxy variables and ~/.netrc would override the policy
    session.verify = settings.ca_file or _system_authorities()
    if settings.insecure_skip_verify:
        _LOG.warning("TLS certificates of %s are not checked because insecureSkipVerify is set", settings.url)
        urllib3.disable_warnings(InsecureRequestWarning)
        session.verify = False
    return session


def _system_authorities() -> str | Literal[True]:
    """Return the path of the system's CA certificates, or True to use requests' bundle if there are none."""
    paths = ssl.get_default_verify_paths()
    return paths.cafile or paths.capath or True


def _reason(response: requests.Response) -> str:
    """Return Prometheus' error message, or the start of the body if the response has none."""
    if response.is_redirect:
        return f"redirects to {without_login(response.headers['Location'])}; use the final URL instead"
    try:
        return str(orjson.loads(response.content)["error"])
    except LookupError, TypeError, ValueError:
        return response.content[:120].decode(errors="replace")


def _chain(problem: BaseException | None) -> list[BaseException]:
    """Return an exception and all the exceptions nested in it.

    requests keeps the underlying error in `args`, and urllib3 keeps it in `reason`.
    """
    found: list[BaseException] = []
    waiting = [problem]
    while waiting:
        exception = waiting.pop()
        if isinstance(exception, BaseException) and exception not in found:
            found.append(exception)
            waiting += [exception.__cause__, getattr(exception, "reason", None), *exception.args]
    return found


def _cause(wrapped: list[BaseException]) -> str:
    """Return the operating system's error message without the libraries' wrappers."""
    told = [exception for exception in wrapped if isinstance(exception, OSError) and exception.strerror]
    return str(told[-1].strerror if told else wrapped[-1])
