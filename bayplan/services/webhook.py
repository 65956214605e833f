"""`bayplan webhook serve` and `steer`: answer the API server's admission reviews."""

import asyncio
import socket
from contextlib import closing
from functools import partial
from pathlib import Path

import click

from bayplan.exits import ClusterUnreachable, exit_on_bad_policy
from bayplan.logs import set_up_logging
from bayplan.options import ProcessSettings, common_options, env_option, host_option, port_option
from sources.kube.api import ApiError
from sources.kube.client import connect
from sources.policy_file import PolicyFile
from webhook.rotation import LIFETIME
from webhook.routes import DRAINS, STEERING, Route
from webhook.server import Listeners, serve_until_signalled
from webhook.service import WebhookService, WebhookSettings


@click.group()
def webhook() -> None:
    """Run the admission webhooks for drains and moves."""


@click.command()
@common_options
@host_option("--host", meaning="Address to listen on, with both ports.")
@port_option("--port", default=10250, meaning="Port for the API server's calls (TLS).")
@port_option("--admin-port", default=8080, meaning="Port for probes and metrics.")
@env_option(
    "--tls-dir",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="Directory with tls.crt and tls.key, which are reloaded. Default: the webhook makes its own certificates.",
)
@env_option(
    "--tls-client-ca",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="CA certificate (PEM). If set, clients must present a certificate signed by this CA.",
)
# In seconds, for tests.
@click.option("--certificate-lifetime", type=click.IntRange(min=5), default=int(LIFETIME), hidden=True)
@click.option("--linger", type=click.IntRange(min=0), default=10, hidden=True)
def _run(  # noqa: PLR0913  # one parameter an option, all by keyword
    *,
    route: Route,
    process: ProcessSettings,
    host: str,
    port: int,
    admin_port: int,
    tls_dir: Path | None,
    tls_client_ca: Path | None,
    certificate_lifetime: int,
    linger: int,
) -> None:
    set_up_logging(process.log_level, process.log_format)
    if port == admin_port != 0:
        raise click.UsageError(f"--port and --admin-port must differ, got {port} for both")
    with exit_on_bad_policy():
        policy = PolicyFile(process.policy)
    try:
        api = connect(process.kubeconfig, context=process.context, trim=True)
    except ApiError as problem:
        raise ClusterUnreachable(str(problem)) from problem
    settings = WebhookSettings(
        namespace=process.namespace,
        pod_name=process.pod_name or socket.gethostname(),
        route=route,
        tls_dir=tls_dir,
        client_ca=tls_client_ca,
        lifetime=certificate_lifetime,
    )
    listeners = Listeners(host=host, port=port, admin_port=admin_port, linger=linger)
    with closing(api):
        try:
            service = WebhookService(api, policy, settings)
        except ValueError as error:
            raise click.BadParameter(str(error), param_hint="--tls-client-ca") from error
        asyncio.run(serve_until_signalled(service, listeners))


def _add_command(name: str, route: Route, summary: str) -> None:
    assert _run.callback is not None  # noqa: S101  # narrows the type
    text = f"{summary}\n\nOn SIGTERM, it reports not ready, keeps answering for 10 s and exits within 20 s."
    webhook.add_command(
        click.Command(name, params=_run.params, callback=partial(_run.callback, route=route), help=text)
    )


_add_command("serve", DRAINS, "Delay a drain's evictions until the new pods are Ready.")
_add_command("steer", STEERING, "Send the new pod of each move to its chosen node.")
