"""The `bayplan report` command."""

import json
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

import click

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.period import parse_since, period_in
from bayplan.exits import ClusterUnreachable
from bayplan.installation.reader import InstallationReader
from bayplan.options import (
    examples,
    html_option,
    kubeconfig_option,
    namespace_option,
    output_option,
    refuse_overwriting,
)
from bayplan.report.moves import MoveHistory
from bayplan.report.printing import report_html, report_lines
from bayplan.terminal import echo, echo_document
from descheduler.records.store import RecordStore, RecordsUnreadable
from policies.totals.wording import USUAL_DAYS
from sources.kube.api import Forbidden
from sources.kube.extender_proxy import get_page
from sources.kube.report.objective_limits import decode_tolerances
from sources.kube.report.totals import DAILY_TOTALS
from sources.output_files import write_whole


def _checked_since(_ctx: click.Context, _param: click.Parameter, text: str) -> str:
    """Refuse a typing error before the cluster is asked for the time."""
    try:
        parse_since(text, now=0.0)
    except ValueError as problem:
        raise click.BadParameter(str(problem)) from problem
    return text


@click.command(epilog=examples("bayplan report --since 7d"))
@click.option(
    "--since",
    callback=_checked_since,
    metavar="PERIOD",
    default=f"{USUAL_DAYS}d",
    show_default=True,
    help="How far to look back: 7d, 2w, 3mo, a date such as 2026-12-01, today or all.",
)
@html_option
@kubeconfig_option
@namespace_option
@output_option
def report(*, since: str, html: Path | None, kubeconfig: Path | None, namespace: str, output: str) -> None:
    """Show what Bayplan has gained and what that cost, in total and by namespace.

    For namespaces that Bayplan only observes, the report says what it would have done. The figures are daily totals,
    which the cluster keeps for 90 days.
    """
    refuse_overwriting(html, inputs=(kubeconfig,))
    with cluster_connection(kubeconfig) as api:
        installation = InstallationReader(api, namespace, get_page=partial(get_page, api))
        stored = installation.report
        now = installation.clock.now()
        lists_moves = stored and (output != "json" or html is not None)
        history = _read_history(installation, stored) if lists_moves else MoveHistory()
    if (asked := parse_since(since, now=now)) > now:
        raise click.UsageError(f"expected a --since in the past, got {since!r}")
    if (period := period_in(stored, now=now, asked=asked)) is None:
        raise ClusterUnreachable(_why_no_totals(stored, namespace))
    try:  # the file first, so that a closed pipe does not lose it
        if html is not None:
            write_whole(report_html(period, history).encode(), html)
    finally:
        if output == "json":
            echo_document(json.dumps(period.as_json(detailed=True), indent=2))
        else:
            echo(*report_lines(period, history))


def _read_history(installation: InstallationReader, stored: Mapping[str, Any]) -> MoveHistory:
    """Read the EvictionRecords. The totals are worth showing without them, so a failure is only noted."""
    namespace = installation.namespace
    store = RecordStore(installation.api, namespace=namespace, writer="", clock=installation.clock)
    try:
        return MoveHistory(records=store.read().records, services=decode_tolerances(stored).services)
    except RecordsUnreadable as error:
        if isinstance(error.__cause__, Forbidden):
            return MoveHistory(why_unread=f"you may not list evictionrecords in the namespace {namespace}")
        return MoveHistory(why_unread=str(error))


def _why_no_totals(stored: Mapping[str, Any], namespace: str) -> str:
    if not stored:
        return (
            f"Bayplan is not installed in namespace {namespace}, or has not finished a cycle yet. If it runs in "
            "another, pass --namespace. To see what it would do for this cluster, run `bayplan assess`"
        )
    if DAILY_TOTALS in ((stored.get("metadata") or {}).get("annotations") or {}):
        return f"the annotation {DAILY_TOTALS} of the DeschedulerReport is damaged, so the totals are not known"
    return (
        "this installation has no totals yet. If it is older than this command, upgrade it; "
        "counting begins with its next cycle. `bayplan status` shows the last moves"
    )
