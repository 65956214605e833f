"""Send one HTTP request to a pod through `pods/portforward`, which goes by the kubelet and not by the pod network."""

import io
import threading
from collections.abc import Iterator
from http.client import HTTPException, HTTPResponse
from queue import Empty, SimpleQueue
from typing import Any, Final, NamedTuple

from websocket import WebSocketBadStatusException, WebSocketException, create_connection

from sources.connections import http_date
from sources.kube.api import ApiError, Interrupted, TimedOut, Unreachable, status_error
from sources.kube.client import KubeClient, PreparedApiRequest, json_object

_DATA: Final = 0  # the first channel of a forwarded port; the second carries errors
_PORT_PREFIX: Final = 2  # each channel begins with the port's number, in this many bytes


class PodPort(NamedTuple):
    """A port of one pod."""

    namespace: str
    pod: str
    port: int


class PodResponse(NamedTuple):
    """What a pod answered, whatever the status. `date` is its Date header in Unix seconds."""

    status: int
    body: bytes
    date: float | None = None


def forward_get(client: KubeClient, to: PodPort, target: str, *, timeout: float) -> PodResponse:
    """GET a path, with its query, from a pod's port.

    Raises:
        ApiError: the port cannot be forwarded, or no whole response came in time.
    """
    call = client.prepare(f"/api/v1/namespaces/{to.namespace}/pods/{to.pod}/portforward?ports={to.port}")
    result: SimpleQueue[PodResponse | ApiError] = SimpleQueue()
    # In a thread, because a socket's timeout bounds only the wait for the next byte.
    threading.Thread(target=lambda: result.put(_tunnel(client, call, target, timeout + 1)), daemon=True).start()
    try:
        found = result.get(timeout=timeout)
    except Empty:
        raise TimedOut(f"no answer within {timeout:g} s") from None
    if isinstance(found, ApiError):
        raise found
    return found


def _tunnel(client: KubeClient, call: PreparedApiRequest, target: str, timeout: float) -> PodResponse | ApiError:

    request = f"GET {target} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
    # The kubelet gets these headers too, and answers a request for JSON with 406.
    headers = [(name, "*/*" if name == "Accept" else value) for name, value in call.headers.items()]
    try:
        link: Any = create_connection(
            call.url.replace("http", "ws", 1),
            socket=client.open_socket(call, timeout=timeout),
            header=[f"{name}: {value}".encode("latin-1").decode() for name, value in headers],
            subprotocols=["v4.channel.k8s.io"],
            redirect_limit=0,
        )
        try:
            link.settimeout(timeout)
            link.send_binary(bytes([_DATA]) + request.encode())
            return _read_response(iter(link.recv, ""))
        finally:
            link.shutdown()
    except WebSocketBadStatusException as error:
        return status_error(error.status_code, json_object(error.resp_body or b""))
    except (ApiError, WebSocketException, OSError) as error:
        return Unreachable(str(error))


def _read_response(frames: Iterator[bytes]) -> PodResponse | ApiError:
    try:
        with HTTPResponse(_DataChannel(frames)) as response:  # type: ignore[arg-type]  # it only calls `makefile`
            response.begin()
            return PodResponse(response.status, response.read(), http_date(response.getheader("Date")))
    except Unreachable as error:
        return error
    except HTTPException:
        return Interrupted("the connection ended before the response was complete")


class _DataChannel(io.RawIOBase):
    """The bytes that the pod sent. Reading raises `Unreachable` once the kubelet reports an error."""

    def __init__(self, frames: Iterator[bytes]) -> None:
        self._frames = filter(None, frames)
        self._data = bytearray()
        self._errors = bytearray()

    def makefile(self, _mode: str) -> io.BufferedIOBase:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:  # noqa: ANN401  # any writable buffer
        while len(self._data) <= _PORT_PREFIX and (frame := next(self._frames, None)):
            (self._data if frame[0] == _DATA else self._errors).extend(frame[1:])
            if error := self._errors[_PORT_PREFIX:]:
                raise Unreachable(error.decode(errors="replace"))
        taken = self._data[_PORT_PREFIX : _PORT_PREFIX + len(buffer)]
        buffer[: len(taken)] = taken
        del self._data[_PORT_PREFIX : _PORT_PREFIX + len(taken)]
        return len(taken)
