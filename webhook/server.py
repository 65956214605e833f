"""The two listeners, on one event loop, where a slow client or handshake takes up no thread."""

import asyncio
import logging
import signal
import ssl
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from typing import Any, Final, cast

from aiohttp import web
from prometheus_client import CONTENT_TYPE_LATEST, generate_latest

from sources.listening import is_wildcard, listen
from sources.loopback import REMARKS_WITHHELD, is_loopback_request
from webhook.connections import Connection, IdleCloser
from webhook.pauses import keep_pauses_short
from webhook.reviews import LARGEST_BODY
from webhook.service import WebhookService

_LOG: Final = logging.getLogger("webhook.server")
_JSON: Final = "application/json"
_IDLE_FOR: Final = 120.0  # the API server closes after 90 s; if we were first, a call could meet the closing
_FINISH_WITHIN: Final = 2.0
_Handler = Callable[[web.BaseRequest], Awaitable[web.StreamResponse]]


@dataclass(frozen=True, slots=True, kw_only=True)
class Listeners:
    """Where to listen. `linger` is how many seconds it goes on answering once it is told to stop."""

    host: str
    port: int
    admin_port: int
    linger: float
    read_within: float = 10.0


async def serve_until_signalled(service: WebhookService, listeners: Listeners) -> None:
    """Take over the process, and serve until SIGTERM or SIGINT."""
    stop = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    collecting = asyncio.create_task(keep_pauses_short())
    await serve(service, listeners, stop)
    collecting.cancel()


async def serve(service: WebhookService, listeners: Listeners, stop: asyncio.Event) -> None:
    """Run the service until `stop` is set and the Service's endpoints have had time to drop this replica."""
    closer = IdleCloser(service.why_unready)
    review = partial(_answer, service, listeners, closer)
    async with (
        _listening(partial(_report, service), listeners, listeners.admin_port, None),
        _listening(review, listeners, listeners.port, service.tls.context) as server,
    ):
        service.start()
        closer.watch(server)
        _LOG.info("listening on port %d of %s", listeners.port, listeners.host)
        await stop.wait()
        service.leaving = True
        await asyncio.sleep(listeners.linger)
        closer.stop()
    service.close()


@asynccontextmanager
async def _listening(
    handler: _Handler, listeners: Listeners, port: int, tls: ssl.SSLContext | None
) -> AsyncIterator[web.Server]:
    server = web.Server(handler)
    loop = asyncio.get_running_loop()
    connect = partial(
        Connection,
        server,
        loop=loop,
        access_log=None,  # type: ignore[arg-type]  # aiohttp documents None
        keepalive_timeout=_IDLE_FOR,
        auto_decompress=False,
    )
    handshake = None if tls is None else listeners.read_within
    host = listeners.host
    where: dict[str, Any] = {"sock": listen(host, port)} if is_wildcard(host) else {"host": host, "port": port}
    listener = await loop.create_server(connect, ssl=tls, backlog=1024, ssl_handshake_timeout=handshake, **where)
    try:
        yield server
    finally:
        listener.close()
        server.pre_shutdown()
        await server.shutdown(_FINISH_WITHIN)


async def _answer(
    service: WebhookService, listeners: Listeners, closer: IdleCloser, request: web.BaseRequest
) -> web.Response:
    """Answer a call, and then close its connection if the replica is unready."""
    try:
        response = await _review(service, listeners, request)
    finally:
        cast("Connection", request.protocol).calling = False
    # The full check is repeated only while it fails, so that a replica that has recovered keeps its connections.
    if service.why_unready() if closer.unready else service.why_unable():
        response.force_close()
    return response


async def _review(service: WebhookService, listeners: Listeners, request: web.BaseRequest) -> web.Response:
    """Answer a call. The API server takes any status but 200 for a failure, which its `failurePolicy` ignores."""
    if not service.path.matches(request.path) or request.method != "POST":
        raise web.HTTPNotFound
    if request.content_type != _JSON:
        raise web.HTTPUnsupportedMediaType
    if (length := request.content_length or 0) > LARGEST_BODY:
        raise web.HTTPRequestEntityTooLarge(LARGEST_BODY, length)
    try:
        async with asyncio.timeout(listeners.read_within):
            body = await request.read()  # 413 once a chunked body exceeds the limit
    except OSError:  # too slow, or gone
        raise web.HTTPRequestTimeout from None
    return web.Response(body=await service.endpoint.answer(body), content_type=_JSON)


async def _report(service: WebhookService, request: web.BaseRequest) -> web.Response:
    """Answer a request on the admin port."""
    try:
        return _admin_page(service, request)
    except web.HTTPException:
        raise
    except Exception:  # noqa: BLE001  # commands tell our errors from those of the API server's proxy by their JSON
        _LOG.exception("failed to answer a request on the admin port")
        return web.json_response({"error": "500 Internal Server Error"}, status=HTTPStatus.INTERNAL_SERVER_ERROR)


def _admin_page(service: WebhookService, request: web.BaseRequest) -> web.Response:
    trusted = is_loopback_request(request.remote, request.headers.get("Host", ""))
    match request.path:
        case "/healthz":
            answer = service.liveness.check()
            if not answer.failing:
                return web.Response(text="ok\n")
            return web.json_response(answer.as_json(with_messages=trusted), status=answer.status)
        case "/readyz":
            why = service.why_unready()
            state = {
                "ready": why is None,
                "reason": why or "",
                "troubles": service.troubles() if trusted else service.troubles() and [REMARKS_WITHHELD],
                "policyHash": service.policy_hash,
            }
            return web.json_response(state, status=HTTPStatus.SERVICE_UNAVAILABLE if why else HTTPStatus.OK)
        case "/metrics":
            headers = {"Content-Type": CONTENT_TYPE_LATEST}
            return web.Response(body=generate_latest(service.metrics.registry), headers=headers)
    raise web.HTTPNotFound
