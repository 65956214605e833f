"""`bayplan pause` and `bayplan resume`: stop and restart all evictions. Neither reads the policy."""

from pathlib import Path
from typing import Final

import click

from bayplan.common import kubeconfig_option, namespace_option
from bayplan.live import cluster_connection
from bayplan.terminal import echo
from policies.values.controls import Pause
from sources.kube import leases, reviews
from sources.kube.api import AlreadyExists, ApiError, Conflict, KubeApi, NotFound

_LEADER_LEASE: Final = "bayplan-descheduler"
_NAMESPACE_HINT: Final = "set Bayplan's namespace with --namespace"


@click.command()
@click.option(
    "--reason", default="", help="Reason for the pause, shown by `explain`, `doctor` and the DeschedulerReport."
)
@kubeconfig_option
@namespace_option
def pause(*, reason: str, kubeconfig: Path | None, namespace: str) -> None:
    """Pause all evictions, including those made by plans, until `bayplan resume`.

    Scheduling is not affected. Uses your credentials to create the Lease bayplan-pause, which the descheduler checks
    before every eviction. An existing pause is left unchanged.
    """
    with cluster_connection(kubeconfig) as api:
        body = leases.encode_pause(Pause(by=reviews.who_am_i(api) or "", reason=reason), namespace)
        try:
            created = api.request("POST", leases.leases_path(namespace), body=body).body
        except (AlreadyExists, Conflict):
            echo(f"Evictions are already {_read_pause(api, namespace) or 'paused'}")
        except NotFound as error:
            raise click.UsageError(f"nothing was paused: {error.message}; {_NAMESPACE_HINT}") from error
        else:
            echo(f"Evictions are {leases.decode_pause(created)}")
        _warn_if_no_descheduler(api, namespace)


@click.command()
@kubeconfig_option
@namespace_option
def resume(*, kubeconfig: Path | None, namespace: str) -> None:
    """Resume evictions after `bayplan pause`. Does not override `eviction.paused` in the policy."""
    with cluster_connection(kubeconfig) as api:
        ended = _read_pause(api, namespace)
        try:
            api.request("DELETE", leases.leases_path(namespace, leases.PAUSE))
        except NotFound:
            echo(f"There is no pause in {namespace}")
        else:
            echo(f"Evictions may resume; they were {ended or 'paused'}")


def _read_pause(api: KubeApi, namespace: str) -> Pause | None:
    """Return the current pause, or None if it cannot be read.

    A failed read is not an error, so that `pause` and `resume` work without permission to read the Lease.
    """
    try:
        return leases.decode_pause(api.request("GET", leases.leases_path(namespace, leases.PAUSE)).body)
    except ApiError:
        return None


def _warn_if_no_descheduler(api: KubeApi, namespace: str) -> None:
    """Warn if no descheduler has run in the namespace, because a pause there has no effect."""
    try:
        api.request("GET", leases.leases_path(namespace, _LEADER_LEASE))
    except NotFound:
        echo(f"warning: no descheduler has ever run in {namespace}; {_NAMESPACE_HINT}", err=True)
    except ApiError:
        pass  # the pause holds either way
