"""`bayplan pause` and `bayplan resume`: stop and restart all evictions. Neither reads the policy.

Both write first and ask afterwards, so that no failing or slow read delays them.
"""

import re
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

import click

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.installations import Activity, Installations, find_installations, read_activity
from bayplan.exits import ClusterUnreachable
from bayplan.options import examples, kubeconfig_option, namespace_option
from bayplan.terminal import echo, progress
from policies.values.controls import Pause
from policies.values.drains import HoldPhase
from policies.values.formatting import format_count, format_duration
from policies.values.status import CauseKind, State
from sources.kube import leases
from sources.kube.api import ApiError, Conflict, Forbidden, KubeApi, NotFound, Undecodable, who_am_i
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.holds import decode_hold, holds_path

_WAIT: Final = 20.0  # seconds; a little more than the default interval between cycles
_POLL_SECONDS: Final = 0.5
_READ_SECONDS: Final = 3.0
_UNDECODED_BYTE: Final = re.compile("[\udc80-\udcff]")

_wait_option = click.option(
    "--wait",
    type=click.FloatRange(0, 600),
    default=_WAIT,
    show_default=True,
    metavar="SECONDS",
    help="How long to wait for a running descheduler to confirm. The change applies without it.",
)


class _NoInstallation(click.ClickException):
    """The namespace has no descheduler, and no other one is obviously meant."""

    exit_code = click.UsageError.exit_code


@click.command(epilog=examples('bayplan pause --reason "database migration"'))
@click.option(
    "--reason",
    default="",
    help="Reason for the pause, which `explain` and `doctor` show.",
)
@_wait_option
@kubeconfig_option
@namespace_option
def pause(*, reason: str, kubeconfig: Path | None, namespace: str, wait: float = _WAIT) -> None:
    """Pause all of Bayplan's evictions until `bayplan resume`.

    Bayplan rolls back its unfinished moves, and removes its taints from nodes. Scheduling goes on. Node drains go on
    too, but Bayplan no longer delays their evictions.

    The pause is the Lease `bayplan-pause`, so you need permission to create Leases in Bayplan's namespace.

    If Bayplan is not in `--namespace`, the command pauses the cluster's only installation. It exits with 2 if there is
    none, or more than one.
    """
    with cluster_connection(kubeconfig) as api:
        wanted = Pause(by=who_am_i(api) or "", reason=_as_text(reason))
        try:
            created = _create(api, namespace, wanted)
            refusal = None
        except (Forbidden, NotFound) as error:  # as expected in a wrong namespace
            created = None
            refusal = error
        found = _search(api, namespace, done="" if refusal else f"the Lease {leases.PAUSE} exists", refusal=refusal)
        target = found.choose(namespace)
        if target != namespace and target is not None:
            if created is not None and namespace not in found.former:
                _withdraw(api, namespace)
            echo(f"No descheduler was found in {namespace}, but one is in {target}", err=True)
            created = _create(api, target, wanted)
        elif isinstance(refusal, Forbidden) and (target or not found.current):
            raise refusal
        elif target is None or refusal is not None:
            also = " or run with --once" if namespace in found.former else ""
            kept = (
                f". The pause is stored in {namespace}, and applies to a descheduler that is later installed there"
                f"{also}; `bayplan resume -n {namespace}` removes it"
            )
            raise _NoInstallation(f"nothing was paused: {_describe_miss(found, namespace)}{'' if refusal else kept}")
        current = created or _read_pause(api, target)
        already = "" if created else "already "
        echo(f"Evictions by the Bayplan in {target} are {already}{current or 'paused'}")
        if others := sorted(found.current - {target}):
            echo(f"warning: this does not pause the Bayplan in {', '.join(others)}", err=True)
        _warn_of_drains(api, target)
        _confirm_pause(api, target, current, wait=wait)


@click.command()
@_wait_option
@kubeconfig_option
@namespace_option
def resume(*, kubeconfig: Path | None, namespace: str, wait: float = _WAIT) -> None:
    """Resume evictions after `bayplan pause`.

    This does not override `eviction.paused` in the policy. The command finds the installation as `bayplan pause` does.
    """
    with cluster_connection(kubeconfig) as api:
        try:
            ended = _delete(api, namespace)
            refusal = None
        except Forbidden as error:
            ended = None
            refusal = error
        found = _search(api, namespace, done="" if refusal else f"the Lease {leases.PAUSE} is gone", refusal=refusal)
        target = found.choose(namespace)
        if target != namespace and ended is not None:
            # That Lease may be all that the user meant, so another installation's pause stays.
            echo(f"Removed the pause in {namespace}")
            if found.current:
                raise _NoInstallation(f"nothing was resumed: {_describe_miss(found, namespace)}")
            return
        if target != namespace and target is not None:
            echo(f"No descheduler was found in {namespace}, but one is in {target}", err=True)
            ended = _delete(api, target)
        elif refusal is not None and (target or not found.current):
            raise refusal
        elif target is None:
            raise _NoInstallation(f"nothing was resumed: {_describe_miss(found, namespace)}")
        if ended is None:
            echo(f"There is no pause in {target}")
        else:
            echo(f"Evictions by the Bayplan in {target} may resume; they were {ended}")
        _confirm_resume(api, target, wait=wait)


# ---------------------------------------------------------------------- the Lease


def _as_text(argument: str) -> str:
    """Read the bytes of an argument that are not UTF-8 as Latin-1. An encoding must not prevent a pause."""
    return _UNDECODED_BYTE.sub(lambda byte: chr(ord(byte[0]) & 0xFF), argument)


def _create(api: KubeApi, namespace: str, wanted: Pause) -> Pause | None:
    """Create the pause and return it as stored, or None if there already is one."""
    try:
        body = api.request("POST", leases.leases_path(namespace), body=leases.encode_pause(wanted, namespace)).body
    except Conflict:
        return None
    return _decode(body)


def _decode(body: dict[str, Any]) -> Pause:
    with suppress(KeyError, TypeError, AttributeError):
        if body["metadata"]["name"] == leases.PAUSE:
            return leases.decode_pause(body)
    raise Undecodable(f"the pause is not confirmed: expected the Lease {leases.PAUSE}, got {str(body)[:80]}")


def _delete(api: KubeApi, namespace: str) -> str | None:
    """Delete the pause and describe it. Return None if there was none."""
    ended = _read_pause(api, namespace)
    try:
        body = api.request("DELETE", leases.leases_path(namespace, leases.PAUSE)).body
    except NotFound:
        return None
    if body.get("kind") not in ("Status", "Lease"):
        raise Undecodable(f"the end of the pause is not confirmed: expected a Status or Lease, got {str(body)[:80]}")
    return str(ended or "paused")


def _withdraw(api: KubeApi, namespace: str) -> None:
    """Delete the pause that this command has just created in a wrong namespace. A leftover does no harm."""
    with suppress(ApiError):
        api.request("DELETE", leases.leases_path(namespace, leases.PAUSE), timeout=_READ_SECONDS)


def _read_pause(api: KubeApi, namespace: str) -> Pause | None:
    """Return the current pause, or None if it cannot be read.

    A failed read is not an error, so that `pause` and `resume` work without permission to read the Lease.
    """
    try:
        return _decode(api.request("GET", leases.leases_path(namespace, leases.PAUSE), timeout=_READ_SECONDS).body)
    except ApiError:
        return None


# ---------------------------------------------------------------------- the installation


def _search(api: KubeApi, namespace: str, *, done: str, refusal: ApiError | None) -> Installations:
    try:
        return find_installations(api, namespace)
    except ApiError as error:
        if refusal is not None:
            raise refusal from error
        raise ClusterUnreachable(
            f"{done} in {namespace}, but Bayplan could not be looked for there: {error}"
        ) from error


def _describe_miss(found: Installations, namespace: str) -> str:
    if not found.current:
        left = f" (one was uninstalled from {', '.join(sorted(found.former))})" if found.former else ""
        others = "no other namespace has one" if found.complete else "you may not search the other namespaces"
        return f"found no descheduler in {namespace}{left}, and {others}; set Bayplan's namespace with --namespace"
    return f"found no descheduler in {namespace}, but in {', '.join(sorted(found.current))}; choose with --namespace"


def _warn_of_drains(api: KubeApi, namespace: str) -> None:
    """Say what a pause means for the drains under way, if the user may read them."""
    try:
        items = api.request("GET", holds_path(namespace), timeout=_READ_SECONDS).body.get("items") or ()
        holds = [decode_checked(decode_hold, raw) for raw in items]
    except ApiError, MalformedObject:
        return
    if opened := [hold for hold in holds if not (hold.ended or hold.observed or hold.phase is HoldPhase.EVICTED)]:
        nodes = ", ".join(sorted({hold.node for hold in opened}))
        echo(
            f"warning: a pause stops no drain: {format_count(len(opened), 'pod')} on {nodes} may now be evicted "
            "without a Ready replacement. A detached pod that its PDB keeps is given back after about "
            f"{format_duration(max(hold.retries_within for hold in opened))}",
            err=True,
        )


def _await(api: KubeApi, namespace: str, confirms: Callable[[Activity], bool], *, wait: float) -> Activity:
    """Poll the report until it confirms a change, no leader is left to do so, or the time is up."""
    ends = time.monotonic() + wait
    with progress("waiting for the descheduler to confirm"):
        while True:
            seen = read_activity(api, namespace)
            if seen.state is None or seen.leader == "" or confirms(seen) or not time.monotonic() < ends:
                return seen
            time.sleep(_POLL_SECONDS)


def _confirm_pause(api: KubeApi, namespace: str, current: Pause | None, *, wait: float) -> None:
    def confirms(seen: Activity) -> bool:
        # The report may still show an earlier pause.
        return _shows_lease(seen) and (current is None or seen.pause in {"", current.checksum})

    seen = _await(api, namespace, confirms, wait=wait)
    if seen.leader == "":
        echo("No descheduler is running now; the next one will see the pause before it evicts anything")
    elif confirms(seen):
        echo(f"The descheduler{f' {seen.leader}' if seen.leader else ''} has seen the pause")
    elif seen.state is None:
        echo(f"Whether the descheduler has seen the pause is unknown: {seen.trouble}. It checks before every eviction")
    else:
        echo("The descheduler has not confirmed the pause yet. It checks before every eviction; see `bayplan status`")


def _confirm_resume(api: KubeApi, namespace: str, *, wait: float) -> None:
    seen = _await(api, namespace, lambda activity: not _shows_lease(activity), wait=wait)
    if seen.state is None:
        echo(f"The descheduler's state is unknown: {seen.trouble}")
    elif seen.leader == "":
        last = (
            f"; the last one was paused: {seen.cause}" if seen.state == State.PAUSED and not _shows_lease(seen) else ""
        )
        echo(f"No descheduler is running now{last}")
    elif _shows_lease(seen) or not seen.state:
        echo("The descheduler has not confirmed this yet; see `bayplan status`")
    else:
        echo(f"The descheduler's state is {seen.state}: {seen.cause}")


def _shows_lease(seen: Activity) -> bool:
    """Return whether the report shows a pause by the Lease, rather than one by the policy."""
    return seen.state == State.PAUSED and seen.kind is CauseKind.PAUSE_COMMAND
