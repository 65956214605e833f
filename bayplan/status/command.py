"""The `bayplan status` command."""

import logging
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Final

import click
import orjson

from bayplan.cluster.access import cluster_connection
from bayplan.exits import ClusterUnreachable
from bayplan.options import examples, kubeconfig_option, namespace_option, wide_output_option
from bayplan.status.printing import render
from bayplan.status.reading import StatusReader
from bayplan.terminal import echo, echo_document
from sources.runtime import COLLECTOR

_PARALLEL_REQUESTS: Final = 16


@click.command(epilog=examples("bayplan status", "bayplan status -o wide"))
@kubeconfig_option
@namespace_option
@wide_output_option
def status(*, kubeconfig: Path | None, namespace: str, output: str) -> None:
    """Show on one screen what needs attention, and what Bayplan is doing about it.

    With `-o wide`, you also see how much of each rate limit is used, which features may act in which namespaces, and
    Bayplan's permissions. To check those permissions, you need `create` on `subjectaccessreviews`.

    The command exits with 0 in every state of Bayplan.
    """
    # Failed queries are part of the answer; without a handler they would also go to standard error.
    logging.getLogger("sources.signals").addHandler(logging.NullHandler())
    with cluster_connection(kubeconfig) as api, ThreadPoolExecutor(_PARALLEL_REQUESTS) as pool, COLLECTOR.paused():
        reader = StatusReader(api, pool, namespace=namespace)
        found = reader.read()
    if found is None:
        raise ClusterUnreachable(
            f"Bayplan is not installed in namespace {namespace}. If it runs in another, pass --namespace. "
            "To see what it would do for this cluster, run `bayplan assess`"
        )
    if output == "json":
        echo_document(orjson.dumps(found, option=orjson.OPT_INDENT_2))
    else:
        echo(*render(found, reader.phrases, wide=output == "wide"))
