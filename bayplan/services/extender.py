"""`bayplan extender run`: serve kube-scheduler's extender calls."""

import socket
from pathlib import Path
from typing import Final

import click

from bayplan.exits import ClusterUnreachable, exit_on_bad_policy
from bayplan.logs import set_up_logging
from bayplan.options import (
    ProcessSettings,
    common_options,
    diagnostics_access_option,
    env_option,
    host_option,
    port_option,
)
from extender.http.server import ExtenderServer, ListenerConfig
from extender.scores.polling import signal_source_opener
from extender.service import ExtenderDependencies, ExtenderService
from sources.kube.api import Misconfigured
from sources.kube.client import connect
from sources.policy_file import PolicyFile
from sources.signals.prober import probe_in_child

_FILE: Final = click.Path(exists=True, dir_okay=False, path_type=Path)


@click.group()
def extender() -> None:
    """Serve kube-scheduler's filter, prioritize and preempt calls."""


@extender.command()
@common_options
@host_option("--host", meaning="Address to listen on for kube-scheduler's calls. A non-loopback address requires TLS.")
@port_option("--port", default=8888, meaning="Port for kube-scheduler's calls.")
@host_option("--admin-host", meaning="Address for probes, metrics and explanations.")
@port_option("--admin-port", default=8889, meaning="Port for probes, metrics and explanations.")
@diagnostics_access_option("/explain, /nodes and the details of /readyz")
@env_option(
    "--page",
    is_flag=True,
    help="Serve the web UI for `bayplan page` on the admin port (loopback clients only).",
)
@env_option(
    "--scheduler-lease",
    metavar="NAME",
    help="Leader Lease of a kube-scheduler in the same pod. While another pod holds it, Prometheus is rarely asked.",
)
@env_option(
    "--tls-certificate",
    type=_FILE,
    help="Server certificate (PEM).",
)
@env_option("--tls-key", type=_FILE, help="Server private key (PEM).")
@env_option(
    "--tls-client-ca",
    type=_FILE,
    help="CA certificate (PEM). If set, clients must present a certificate signed by this CA.",
)
def run(  # noqa: PLR0913  # one parameter an option, all by keyword
    *,
    process: ProcessSettings,
    host: str,
    port: int,
    admin_host: str,
    admin_port: int,
    tls_certificate: Path | None,
    tls_key: Path | None,
    tls_client_ca: Path | None,
    page: bool = False,
    diagnostics_access: str = "any",
    scheduler_lease: str | None = None,
) -> None:
    """Run the extender, which advises kube-scheduler on each new pod.

    On SIGTERM, it reports not ready, finishes its requests and exits within 20 s. It reloads the TLS files for each
    connection, so you can rotate certificates without a restart.
    """
    set_up_logging(process.log_level, process.log_format)
    try:
        listening = ListenerConfig(
            host=host, port=port, certificate=tls_certificate, key=tls_key, client_ca=tls_client_ca
        )
    except ValueError as problem:
        raise click.UsageError(str(problem)) from problem
    if port == admin_port != 0:
        raise click.UsageError(f"--port and --admin-port must differ, got {port} for both")
    with exit_on_bad_policy():
        policy_file = PolicyFile(process.policy)
    _check_api(process)

    def open_service() -> ExtenderService:
        policy_file.poll()  # a restarted worker must start with the current policy
        api = connect(process.kubeconfig, context=process.context, trim=True)
        dependencies = ExtenderDependencies(
            api=api,
            policy_file=policy_file,
            open_sources=signal_source_opener(api),
            namespace=process.namespace,
            identity=process.pod_name or socket.gethostname(),
            close=api.close,
            tls_trouble=listening.tls_trouble,
            admin_host=admin_host,
            admin_port=admin_port,
            page=page,
            private_diagnostics=diagnostics_access == "loopback",
            run_probes=probe_in_child,
            scheduler_lease=scheduler_lease,
        )
        return ExtenderService(dependencies)

    ExtenderServer(listening, open_service).run()


def _check_api(process: ProcessSettings) -> None:
    """Reject unusable credentials before the worker is forked, while the command can still set its exit code."""
    try:
        connect(process.kubeconfig, context=process.context).close()
    except Misconfigured as problem:
        raise ClusterUnreachable(str(problem)) from problem
