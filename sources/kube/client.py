"""The HTTP implementation of `KubeApi`.

It uses the kubernetes client's configuration, but parses responses with orjson: the client's typed models cost 1.2 ms
per pod. Its timeouts also bound only the wait for the next byte, so a stalled server could hold up a cycle for ever.
Library exceptions are translated to `ApiError`.
"""

import contextlib
import logging
import re
import socket
import threading
import time
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.client import HTTPException
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlencode

import orjson
import urllib3
from kubernetes.client import Configuration
from urllib3.exceptions import (
    ConnectTimeoutError,
    DecodeError,
    HTTPError,
    LocationValueError,
    NewConnectionError,
    ProtocolError,
    ProxyError,
)
from urllib3.exceptions import TimeoutError as LibraryTimeoutError

from sources import deadlines
from sources.connections import http_date
from sources.deadlines import NotConnectedError
from sources.kube import credentials, transport
from sources.kube.api import (
    ApiResponse,
    Interrupted,
    ServerError,
    StatusError,
    TimedOut,
    TooManyRequests,
    Unauthorized,
    Undecodable,
    Unreachable,
    status_error,
)
from sources.kube.decode.trimming import is_one_cordoned_node, trimmed_list
from sources.runtime import COLLECTOR

_LOG = logging.getLogger(__name__)

_OK: Final = range(200, 300)
_NEVER_SENT: Final = (NotConnectedError, NewConnectionError, ConnectTimeoutError, LocationValueError, ProxyError)
# urllib3 names its connection, which the URL says already.
_VENDOR_OBJECT: Final = re.compile(r"^(\w+\(host='[^']*', port=\d+\)|<\S+ object at \w+>): ")
_NO_TLS: Final = "WRONG_VERSION_NUMBER"  # OpenSSL's error for a response that is not TLS
_LONG_LIST: Final = re.compile(rb'\{"kind":"(?:Pod|Node|Deployment|ReplicaSet)List"')
_CHUNK: Final = 2**16
_GZIP: Final = 16 + zlib.MAX_WBITS
_LARGEST_BUFFER: Final = 2**26  # caps the initial buffer, as the stated size is untrusted

_MOST_RETRIES: Final = 10  # of a read that is answered with Retry-After, as in client-go
_LONGEST_WAIT: Final = 60.0  # the API server asks for 32 s at most
_CONNECT_WITHIN: Final = 10.0  # for a watch, which has no deadline as a whole
_MIN_TIMEOUT: Final = 0.001  # urllib3 refuses a timeout of 0


@dataclass(frozen=True, slots=True, kw_only=True)
class PreparedApiRequest:
    """A request, ready to be sent."""

    method: str
    url: str
    headers: Mapping[str, str]
    body: bytes | None = None


def exchange(
    pool: urllib3.PoolManager, call: PreparedApiRequest, timeout: urllib3.Timeout, *, trim: bool = False
) -> ApiResponse:
    """Send a request and read the whole response.

    With `trim`, lists of pods, nodes and controllers keep only the fields that the decoders read.

    Raises:
        Unreachable, Unanswered, StatusError: the request failed.
    """
    response, payload = _read_whole(pool, call, timeout)
    if response.status not in _OK:
        raise _refusal(response, payload)
    return ApiResponse(response.status, json_object(payload, trim=trim), http_date(response.headers.get("Date")))


def _read_whole(
    pool: urllib3.PoolManager, call: PreparedApiRequest, timeout: urllib3.Timeout
) -> tuple[urllib3.BaseHTTPResponse, bytes]:
    with _translate_errors(call):
        response = _send(pool, call, timeout)
        try:
            payload = _body(response)
        except BaseException:
            response.close()
            raise
        response.release_conn()
    return response, payload


def _body(response: urllib3.BaseHTTPResponse) -> bytes:
    """Read a response body, decompressing it if it is gzipped.

    The buffer is allocated at its final size, because urllib3 would copy each 3 MB page two more times.
    """
    if response.headers.get("Content-Encoding") != "gzip":
        return response.read()
    packed = response.read(decode_content=False)
    size = min(int.from_bytes(packed[-4:], "little"), _LARGEST_BUFFER)
    try:
        return zlib.decompress(packed, wbits=_GZIP, bufsize=size)
    except zlib.error as problem:
        raise DecodeError(f"the body is not gzip: {problem}") from problem


def json_lines(response: urllib3.BaseHTTPResponse, call: PreparedApiRequest) -> Iterator[dict[str, Any]]:
    """Decode and yield each line of a streaming response as it arrives.

    Raises:
        Unanswered: nothing came in time, or the connection broke.
        Undecodable: a line is not a JSON object.
    """
    rest: list[bytes] = []
    for chunk in _chunks(response, call):
        *lines, last = chunk.split(b"\n")
        for line in lines:
            rest.append(line)
            whole = b"".join(rest)
            rest = []
            if whole.strip():
                yield _object(whole, call)
        rest.append(last)


def _chunks(response: urllib3.BaseHTTPResponse, call: PreparedApiRequest) -> Iterator[bytes]:
    arriving = response.stream(_CHUNK)
    while True:
        with _translate_errors(call):
            chunk = next(arriving, None)
        if chunk is None:
            return
        yield chunk


def _object(line: bytes, call: PreparedApiRequest) -> dict[str, Any]:
    try:
        event = orjson.loads(line)
    except orjson.JSONDecodeError as problem:
        raise Undecodable(f"{call.method} {call.url}: {line[:80]!r} is not JSON") from problem
    if not isinstance(event, dict):
        raise Undecodable(f"{call.method} {call.url}: {line[:80]!r} is not a JSON object")
    return event


def _send(pool: urllib3.PoolManager, call: PreparedApiRequest, timeout: urllib3.Timeout) -> urllib3.BaseHTTPResponse:
    return pool.request(
        call.method,
        call.url,
        body=call.body,
        headers=call.headers,
        timeout=timeout,
        retries=False,
        redirect=False,
        preload_content=False,
    )


@contextmanager
def _translate_errors(call: PreparedApiRequest) -> Iterator[None]:
    place = f"{call.method} {call.url}"
    try:
        yield
    except _NEVER_SENT as problem:
        raise Unreachable(f"{place}: {_describe_connect_error(problem)}") from problem
    except (LibraryTimeoutError, TimeoutError) as problem:
        raise TimedOut(f"{place}: {problem}") from problem
    except (HTTPError, HTTPException, OSError) as problem:
        raise Interrupted(f"{place}: {_describe_interruption(call, problem)}") from problem


def _describe_connect_error(problem: Exception) -> str:
    """Describe a failure to connect, with a hint if the server does not speak TLS."""
    if _NO_TLS in str(problem):
        return "the response is not TLS; the server may speak http:// on this port"
    return _VENDOR_OBJECT.sub("", str(problem))


def _describe_interruption(call: PreparedApiRequest, problem: Exception) -> str:
    """Describe a broken connection, with a hint if the server may expect TLS."""
    if not isinstance(problem, ProtocolError):
        return f"{type(problem).__name__}: {problem}"
    likely = "; the server may speak https:// on this port" if call.url.startswith("http://") else ""
    return f"the connection broke: {problem.args[-1]}{likely}"


def _refusal(response: urllib3.BaseHTTPResponse, payload: bytes) -> StatusError:
    body = json_object(payload)
    if not body:
        body = {"message": payload[:200].decode(errors="replace").strip()}  # a proxy's page: enough to recognise it
    return status_error(response.status, body, retry_after=_delay(response.headers.get("Retry-After")))


def json_object(payload: bytes, *, trim: bool = False) -> dict[str, Any]:
    """Decode a JSON object. Anything else gives an empty one."""
    try:
        with COLLECTOR.paused():  # a page of a list is 3 MB
            if trim and (page := trimmed_list(payload)) is not None:
                return page
            long = _LONG_LIST.match(payload) and not is_one_cordoned_node(payload)
            body = _parse_list(payload) if long else orjson.loads(payload)
    except orjson.JSONDecodeError:
        return {}
    return body if isinstance(body, dict) else {}


def _parse_list(payload: bytes) -> object:
    """Parse a list without its items' `managedFields`, which are unused and double the parsing time.

    `managedFields` contains no nested array, so it ends at the first `]`. If that bracket is inside a string, the
    result is invalid JSON and the original payload is parsed instead.
    """
    head, *items = payload.split(b',"managedFields":[')
    try:
        return orjson.loads(b"".join([head, *(item.partition(b"]")[2] for item in items)]))
    except orjson.JSONDecodeError:
        return orjson.loads(payload)


def _delay(text: str | None) -> float | None:
    """Parse a Retry-After header as seconds. If it holds a date, which only proxies send, it is ignored."""
    return float(text) if text and text.isascii() and text.isdigit() else None


def connect(kubeconfig: Path | None = None, *, trim: bool = False, context: str | None = None) -> KubeClient:
    """Create a client from a kubeconfig file or the pod's ServiceAccount, without sending a request.

    With `trim`, lists of pods, nodes and controllers keep only the fields that the decoders read.

    Raises:
        Misconfigured: no usable credentials were found.
    """
    return KubeClient(kubeconfig, trim=trim, context=context)


class _ApiSession:
    """The client's configuration and connection pools, which are replaced when the credentials are reloaded."""

    def __init__(self, configuration: credentials.KubeConfiguration) -> None:
        self.configuration = configuration
        self.host: str = configuration.host.rstrip("/")
        self.token: str | None = None  # the Authorization header sent last
        self.calls = deadlines.enforce_deadlines(transport.open_pools(configuration, proxy=configuration.proxy_url))
        self.watches = transport.open_pools(configuration, proxy=configuration.proxy_url)

    def call(
        self, method: str, path: str, query: Mapping[str, str] | None, body: bytes | None = None, content_type: str = ""
    ) -> PreparedApiRequest:
        headers = urllib3.HTTPHeaderDict({"Accept": "application/json", "User-Agent": "bayplan"})
        headers.extend(self.configuration.impersonation)  # one line for each group
        if body is not None:
            headers["Content-Type"] = content_type
        if query and "limit" in query:
            # The server streams a list in small chunks, which cost more to receive than the whole does to inflate.
            headers["Accept-Encoding"] = "gzip"
        self.token = credentials.authorization(self.configuration)
        if self.token is not None:
            headers["Authorization"] = self.token
        url = self.host + path + (f"?{urlencode(query)}" if query else "")
        return PreparedApiRequest(method=method, url=url, headers=headers, body=body)


class KubeClient:
    """A thread-safe HTTP client that implements `KubeApi`."""

    def __init__(self, kubeconfig: Path | None, *, trim: bool = False, context: str | None = None) -> None:
        self._load = partial(credentials.load, kubeconfig, context=context)
        self._trim = trim
        self._link = _ApiSession(self._load())
        self._lock = threading.Lock()
        self._streams: set[urllib3.BaseHTTPResponse] = set()
        self._closed = threading.Event()

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, str] | None = None,
        body: object = None,
        content_type: str = "application/json",
        timeout: float = 10.0,
    ) -> ApiResponse:
        until = time.monotonic() + timeout
        payload = None if body is None else orjson.dumps(body)

        def once(link: _ApiSession) -> ApiResponse:
            call = link.call(method, path, query, payload, content_type)
            left = max(_MIN_TIMEOUT, until - time.monotonic())
            return exchange(link.calls, call, urllib3.Timeout(total=left), trim=self._trim)

        for _ in range(_MOST_RETRIES if method == "GET" else 0):
            try:
                return self._with_fresh_credentials(once, repeatable=True)
            except (TooManyRequests, ServerError) as refusal:
                wait = refusal.retry_after
                if wait is None or wait > _LONGEST_WAIT:
                    raise
                if query and "continue" in query:  # giving up would mean asking for all earlier pages again
                    until += wait
                if time.monotonic() + wait >= until or self._closed.wait(wait):
                    raise
        return self._with_fresh_credentials(once, repeatable=method == "GET")

    @property
    def configuration(self) -> Configuration:
        """The API server's address and TLS settings."""
        return self._link.configuration

    def prepare(self, path: str) -> PreparedApiRequest:
        """Return a GET request with the current credentials."""
        return self._link.call("GET", path, None)

    def open_socket(self, call: PreparedApiRequest, *, timeout: float) -> socket.socket:
        """Return a connection of its own for a request that switches protocols. The caller sends it, and closes it.

        Raises:
            Unreachable, Unanswered: there is no connection.
        """
        with _translate_errors(call):
            return transport.open_socket(self._link.watches, call.url, timeout=timeout)

    def get_bytes(self, path: str, *, timeout: float) -> tuple[int, bytes]:
        """GET a path, and return the status and the undecoded body whatever the status is.

        Raises:
            Unreachable, Unanswered: there was no response.
        """

        def once(link: _ApiSession) -> tuple[int, bytes]:
            response, payload = _read_whole(link.calls, link.call("GET", path, None), urllib3.Timeout(total=timeout))
            return response.status, payload

        return self._with_fresh_credentials(once, repeatable=True)

    def get_chunks(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[bytes]:
        """GET a path, and yield its body as that arrives.

        Raises:
            ApiError: the request failed, or the body was not whole after `timeout` seconds.
        """
        until = time.monotonic() + timeout
        response, call = self._open(path, query, urllib3.Timeout(total=timeout))
        try:
            for chunk in _chunks(response, call):
                if time.monotonic() > until:
                    raise TimedOut(f"GET {call.url}: no whole response within {timeout:g} s")
                yield chunk
            response.release_conn()
        finally:
            response.close()

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[dict[str, Any]]:
        patience = urllib3.Timeout(connect=min(timeout, _CONNECT_WITHIN), read=timeout)
        response, call = self._open(path, query, patience)
        self._streams.add(response)
        try:
            if self._closed.is_set():
                raise Interrupted(f"GET {call.url}: the client is closed")
            yield from json_lines(response, call)
        finally:
            self._streams.discard(response)
            response.close()

    def close(self) -> None:
        """End all watches and waits, to unblock their threads. Ordinary requests still work afterwards."""
        self._closed.set()
        for response in tuple(self._streams):
            with contextlib.suppress(RuntimeError, ValueError, OSError):  # it has just closed by itself
                response.shutdown()

    def _open(
        self, path: str, query: Mapping[str, str], patience: urllib3.Timeout
    ) -> tuple[urllib3.BaseHTTPResponse, PreparedApiRequest]:
        def once(link: _ApiSession) -> tuple[urllib3.BaseHTTPResponse, PreparedApiRequest]:
            call = link.call("GET", path, query)
            with _translate_errors(call):
                response = _send(link.watches, call, patience)
                if response.status in _OK:
                    return response, call
                payload = response.read()
                response.release_conn()
            raise _refusal(response, payload)

        return self._with_fresh_credentials(once, repeatable=True)

    def _with_fresh_credentials[R](self, once: Callable[[_ApiSession], R], *, repeatable: bool) -> R:
        link = self._link
        try:
            return once(link)
        except Unauthorized:
            renewed = self._renewed(link)
            token = credentials.authorization(renewed.configuration)
            if token is not None and token == link.token:
                raise  # the same token would be refused again
            _LOG.info("credentials for %s were rejected; reloading them", link.host)
            return once(renewed)  # 401 is answered before anything is carried out
        except Interrupted:
            if not repeatable:
                raise
            return once(link)  # the server closed an idle connection as we reused it; a GET is safe to repeat

    def _renewed(self, link: _ApiSession) -> _ApiSession:
        with self._lock:
            if self._link is link:
                self._link = _ApiSession(self._load())
            return self._link
