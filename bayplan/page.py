"""`bayplan page`: serve an extender's live page on this machine, by port forwarding through the API server."""

import threading
import webbrowser
from collections.abc import Iterator, Mapping
from dataclasses import replace
from http import HTTPStatus
from pathlib import Path
from typing import Final

import click
from flask import Flask, Response, redirect, request

from bayplan.exits import ClusterUnreachable
from bayplan.helm import write_value
from bayplan.interrupts import stop_on_signals
from bayplan.options import kube_context, kubeconfig_option, namespace_option
from bayplan.terminal import echo
from extender.http.admin import AdminServer
from extender.page.live import error_response, loopback_blueprint
from sources.kube.api import ApiError, Forbidden, Unreachable
from sources.kube.client import KubeClient, connect
from sources.kube.extender_proxy import AdminPage, ExtenderPod, ForwardingForbidden, find_replicas, get_page

_HOST: Final = "127.0.0.1"
_TIMEOUT: Final = 10.0
_SWITCH_ON: Final = f"{write_value('page.enabled', 'true')}, and apply it the way you installed Bayplan"
_NO_PAGE: Final = f"no pod serves the page: {_SWITCH_ON}"
_RIGHTS: Final = "You need `list` on pods, and `get` and `create` on pods/portforward; see the Role bayplan-page"


class PageForwarder:
    """Forwards page requests to one extender replica, and fails over to another if needed."""

    def __init__(self, client: KubeClient, namespace: str) -> None:
        self.replica: ExtenderPod | None = None
        self._client = client
        self._namespace = namespace

    def get(self, path: str, query: Mapping[str, str] | None = None) -> AdminPage:
        """Return the response to `/page/<path>`.

        Raises:
            ApiError: no replica serves the page; the message has the reason for each.
        """
        errors: dict[str, str | ApiError] = {}
        for replica in self._candidates():
            if replica.name in errors:
                continue
            try:
                # Only a forwarded port arrives on the pod's loopback; pods/proxy would be refused.
                answer = get_page(
                    self._client, replace(replica, loopback=True), f"/page/{path}", query=query, timeout=_TIMEOUT
                )
            except ApiError as error:
                errors[replica.name] = error
                continue
            if answer.status != HTTPStatus.NOT_FOUND:
                self.replica = replica
                return answer
            errors[replica.name] = f"the page is disabled in extender {replica}: {_SWITCH_ON}"
        none = f"there is no extender pod in namespace {self._namespace}; set Bayplan's namespace with --namespace"
        if not errors and find_replicas(self._client, self._namespace, service="steering"):
            none = _NO_PAGE
        forbidden = any(isinstance(error, Forbidden | ForwardingForbidden) for error in errors.values())
        raise (ForwardingForbidden if forbidden else Unreachable)("\n".join(map(str, errors.values())) or none)

    def _candidates(self) -> Iterator[ExtenderPod]:
        if self.replica is not None:
            yield self.replica
        yield from find_replicas(self._client, self._namespace)
        yield from find_replicas(self._client, self._namespace, service="page")


def create_forwarding_app(forwarder: PageForwarder) -> Flask:
    """Return an application that forwards the page's three routes, but no other route of the admin port."""
    routes = loopback_blueprint()

    @routes.get("/")
    @routes.get("/<any(frame, pods):path>")
    def forward(path: str = "") -> Response:
        try:
            answer = forwarder.get(path, request.args)
        except ApiError as error:
            return error_response(HTTPStatus.BAD_GATEWAY, str(error))
        return Response(answer.body, status=answer.status, mimetype="application/json" if path else "text/html")

    app = Flask("bayplan-page", static_folder=None)
    app.register_blueprint(routes)
    app.add_url_rule("/", "root", lambda: redirect("/page/"))
    return app


@click.command()
@kubeconfig_option
@namespace_option
@click.option("--port", type=click.IntRange(0, 65535), default=0, help="Local port. Default: any free port.")
@click.option("--no-browser", is_flag=True, help="Print the URL without opening a browser.")
def page(*, kubeconfig: Path | None, namespace: str, port: int, no_browser: bool) -> None:
    """Open the web UI: nodes, workloads, decisions and plans, live and read-only.

    The command forwards a port on 127.0.0.1 to Bayplan through the API server, until you press Ctrl-C. It needs the
    chart's value `page.enabled`.
    """
    forwarder = _connect(kubeconfig, namespace)
    try:
        server = AdminServer(create_forwarding_app(forwarder), host=_HOST, port=port)
    except OSError as error:
        raise click.ClickException(f"cannot listen on {_HOST} port {port}; omit --port to use any free port") from error
    stop = stop_on_signals()
    url = f"http://{_HOST}:{server.port}/page/"
    echo(f"The page of {forwarder.replica} is at {url} (press Ctrl-C to stop)")
    if not no_browser:
        # In a thread, because some browsers' commands return only when their window is closed.
        threading.Thread(target=webbrowser.open, args=(url,), daemon=True).start()
    server.run(stop)


def _connect(kubeconfig: Path | None, namespace: str) -> PageForwarder:
    try:
        forwarder = PageForwarder(connect(kubeconfig, context=kube_context()), namespace)
        answer = forwarder.get("")
    except (Forbidden, ForwardingForbidden) as error:
        raise ClusterUnreachable(f"{error}\n{_RIGHTS}") from error
    except ApiError as error:
        raise ClusterUnreachable(str(error)) from error
    if answer.status != HTTPStatus.OK:
        raise ClusterUnreachable(f"{forwarder.replica} answered {answer.status}: {answer.text[:200]}")
    return forwarder
