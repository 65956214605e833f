"""`bayplan assess`: the options, and the answer on one screen."""

import json
import logging
import os
import shlex
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Final, Literal

import click
from click.core import ParameterSource

from bayplan.assess.advice import Invocation, next_commands
from bayplan.assess.assessment import PRESET, Assessment, assess_cluster, preset_to_write
from bayplan.assess.export import as_csv, as_json
from bayplan.assess.fewer_nodes import DEFAULT_PAST_DAYS
from bayplan.assess.inputs import AssessInputs
from bayplan.assess.installation import with_installation
from bayplan.assess.layout import Layout
from bayplan.assess.live_inputs import with_server_version
from bayplan.assess.policy_text import write_policy_text
from bayplan.assess.reading import read_cluster, read_files
from bayplan.assess.report import render_report
from bayplan.assess.screen import screen_lines
from bayplan.exits import Exit
from bayplan.live import ClusterAccess, cluster_connection
from bayplan.options import (
    DEFAULT_NAMESPACE,
    POLICY_NAME,
    check_whole,
    duration,
    html_option,
    in_writable_folder,
    kube_context,
    kubeconfig_unless_files_option,
    namespace_option,
    refuse_overwriting,
    whole_option,
)
from bayplan.policy import checked_prometheus_url
from bayplan.policy_choice import ChosenPolicy, given_policy
from bayplan.terminal import echo, echo_document
from policies.model.fields import duration_text
from policies.model.signals import Prometheus
from sources.output_files import write_whole
from sources.prometheus.responses import QueryError

_LONGEST_PAST: Final = 90 * 86400.0
_STANDARD_INPUT: Final = Path("/dev/stdin")


class _NoPrometheus(click.ClickException):
    exit_code = Exit.NO_SIGNALS


@click.command()
@click.argument("files", nargs=-1, type=click.Path(exists=True, allow_dash=True, path_type=Path), is_eager=True)
@click.option(
    "--past",
    callback=duration,
    metavar="DURATION",
    default=f"{DEFAULT_PAST_DAYS}d",
    show_default=True,
    help="How far to look back.",
)
@click.option("--prometheus-url", metavar="URL", help="Prometheus to query. Default: one that is found by its Service.")
@click.option(
    "--cloud-auth",
    type=click.Choice(["aws", "google", "azure"]),
    help="Sign queries to --prometheus-url with your login for this cloud.",
)
@click.option(
    "--write-policy",
    type=click.Path(dir_okay=False, path_type=Path),
    callback=in_writable_folder,
    help="Write a policy for this cluster to a new file.",
)
@click.option(
    "--policy",
    "policy_name",
    type=POLICY_NAME,
    help=f"Policy file or preset. Default: the installed policy, or else {PRESET}.",
)
@click.option(
    "--layout",
    type=click.Choice([one.value for one in Layout]),
    help="Layout to advise and estimate for. Default: the one that suits the cluster.",
)
@whole_option
@html_option
@kubeconfig_unless_files_option
@namespace_option
@click.option(
    "--output",
    "-o",
    type=click.Choice(["table", "json", "csv"], case_sensitive=False),
    default="table",
    show_default=True,
    help="Output format. csv has a row for each workload.",
)
def assess(  # noqa: PLR0913  # one argument an option, as click has it
    files: Sequence[Path],
    *,
    past: float,
    prometheus_url: str | None,
    cloud_auth: Literal["aws", "google", "azure"] | None,
    write_policy: Path | None,
    html: Path | None,
    kubeconfig: Path | None,
    output: str,
    policy_name: Path | None = None,
    layout: str | None = None,
    namespace: str = DEFAULT_NAMESPACE,
    whole: bool = False,
) -> None:
    """Show what Bayplan would do for a cluster, without installing or changing anything.

    Begins with what is down, and with the gain in three sentences: overload, cost and upgrades. The findings follow,
    and --html adds a row for each workload. Use comes from Prometheus, else from metrics-server; without either,
    requests are shown. It ends with the layout that suits the cluster, and the commands that install it.

    Where Bayplan is installed, its policy, enrolment and measurements are used.

    With FILES, reads the output of `kubectl get -o json`, `-o yaml` or `cluster-info dump`, or a snapshot, instead of a
    cluster. `-` is standard input.
    """
    if past > _LONGEST_PAST:
        raise click.UsageError(
            f"expected a --past of at most {duration_text(_LONGEST_PAST)}, got {duration_text(past)}"
        )
    if cloud_auth is not None and prometheus_url is None:
        raise click.UsageError("--cloud-auth needs --prometheus-url")
    check_whole(whole=whole, live=not files)
    _check_policy_file(write_policy, html)
    refuse_overwriting(html, inputs=(*files, kubeconfig, policy_name))
    prometheus = None
    if prometheus_url is not None:
        prometheus = Prometheus(url=checked_prometheus_url(prometheus_url)).model_copy(
            update={"cloud_auth": cloud_auth}
        )
    logging.getLogger().addHandler(logging.NullHandler())  # the assessment says what could not be read
    given = None if policy_name is None else given_policy(policy_name)
    with ExitStack() as stack:
        whence = ClusterAccess(kubeconfig=kubeconfig, namespace=namespace)
        inputs, chosen = _read(files, whence, stack, prometheus=prometheus, given=given, whole=whole)
        asked = None if layout is None else Layout(layout)
        assessment = assess_cluster(inputs, past=past, chosen=chosen, namespace=namespace, asked=asked)
    policy = write_policy_text(assessment, prometheus)
    invocation = _invocation(files, kubeconfig, prometheus, past=past, layout=layout)
    if (preset := preset_to_write(chosen)) != PRESET:
        invocation = replace(invocation, arguments=[*invocation.arguments, "--policy", preset])
    looking = _looking_commands(assessment, chosen, invocation, namespace)
    commands = looking or next_commands(assessment, write_policy, invocation)
    if (write_policy or not looking) and chosen.name != preset:
        echo(f"warning: this assessment is for {chosen}, but --write-policy writes another policy", err=True)
    try:  # files first, so that a closed pipe does not lose them
        if write_policy is not None:
            write_whole(policy.encode(), write_policy)
        if html is not None:
            write_whole(render_report(assessment, policy=policy, commands=commands).encode(), html)
    finally:
        _print(assessment, output, policy=policy, commands=commands)


def _check_policy_file(file: Path | None, html: Path | None) -> None:
    if file is not None and file.is_file():
        raise click.UsageError(f"{file} exists and may hold your changes; remove it or choose another file")
    if file is not None and html is not None and file.resolve() == html.resolve():
        raise click.UsageError(f"expected different files for --write-policy and --html, got {file} for both")


def _print(assessment: Assessment, output: str, *, policy: str, commands: list[str]) -> None:
    if output == "json":
        echo_document(json.dumps(as_json(assessment, policy=policy, commands=commands), indent=2))
    elif output == "csv":
        for caveat in filter(None, (assessment.partial, *assessment.unknown)):
            echo(f"warning: {caveat}", err=True)
        echo_document(as_csv(assessment.workloads))
    else:
        echo(*screen_lines(assessment, commands))


def _read(
    files: Sequence[Path],
    whence: ClusterAccess,
    stack: ExitStack,
    *,
    prometheus: Prometheus | None,
    given: ChosenPolicy | None,
    whole: bool,
) -> tuple[AssessInputs, ChosenPolicy]:
    """Read the files or the cluster, and choose the policy to judge it by."""
    try:
        if files:
            paths = [_STANDARD_INPUT if str(one) == "-" else one for one in files]
            return read_files(paths, stack, given=given, prometheus=prometheus, whole=whole)
        api, namespace = stack.enter_context(cluster_connection(whence.kubeconfig)), whence.namespace
        inputs, chosen = read_cluster(api, stack, namespace=namespace, given=given, prometheus=prometheus)
        inputs = with_server_version(inputs, api)
    except QueryError as error:
        raise _NoPrometheus(f"--prometheus-url cannot be used: {error}") from error
    return with_installation(inputs, api, chosen, namespace=namespace) if chosen.installed else inputs, chosen


def _looking_commands(assessment: Assessment, chosen: ChosenPolicy, given: Invocation, namespace: str) -> list[str]:
    """Return the next commands if the cluster has Bayplan, where installing it anew would replace its policy."""
    if not chosen.installed and namespace not in chosen.installations:
        return [f"bayplan assess{given.cluster_options()} -n {one}" for one in chosen.installations]
    options = given.cluster_options() + (f" -n {namespace}" if namespace != DEFAULT_NAMESPACE else "")
    nodes = [shlex.quote(one.node) for one in assessment.hot_now or assessment.overloads][:1]
    return [f"bayplan status{options}", *(f"bayplan explain node {node}{options}" for node in nodes)]


def _invocation(
    files: Sequence[Path], kubeconfig: Path | None, prometheus: Prometheus | None, *, past: float, layout: str | None
) -> Invocation:
    def typed(name: str) -> bool:
        return click.get_current_context().get_parameter_source(name) is ParameterSource.COMMANDLINE

    arguments = [*map(str, files), *(("--past", duration_text(past)) if typed("past") else ())]
    arguments += ["--layout", layout] if layout else []
    arguments += ["--whole"] if typed("whole") else []
    if prometheus is not None:
        arguments += ["--prometheus-url", prometheus.url]
        arguments += ["--cloud-auth", prometheus.cloud_auth] if prometheus.cloud_auth else []
    ours_alone = typed("kubeconfig") or os.environ.get("BAYPLAN_KUBECONFIG")  # helm and kubectl find the others
    return Invocation(arguments=arguments, kubeconfig=kubeconfig if ours_alone else None, context=kube_context())
