"""`bayplan assess`: the options, and the answer on one screen."""

import json
import logging
import re
import shlex
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from itertools import count
from pathlib import Path
from typing import Final, Literal, TypedDict

import click
from click.core import ParameterSource

from bayplan.assess.advice import Invocation, next_commands, write_policy_text
from bayplan.assess.assessment import Assessment, assess_cluster
from bayplan.assess.export import as_csv, as_json
from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.images import how_to_push
from bayplan.assess.installation import with_installation
from bayplan.assess.report import render_report
from bayplan.assess.screen import screen_lines
from bayplan.assess.values_text import is_unedited, write_values_text
from bayplan.cluster.access import cluster_connection
from bayplan.cluster.policy_choice import ChosenPolicy, Origin, default_choice, given_policy
from bayplan.exits import Exit
from bayplan.fewer_nodes.search import DEFAULT_PAST_DAYS
from bayplan.gathering.inputs import AssessInputs, read_saved
from bayplan.gathering.reading import read_cluster, with_saved_installations
from bayplan.helm import VALUES_FILE, cluster_flags
from bayplan.options import (
    DEFAULT_NAMESPACE,
    POLICY_NAME,
    check_whole,
    checked_prometheus_url,
    duration,
    examples,
    html_option,
    in_writable_folder,
    kubeconfig_option,
    namespace_option,
    output_formats,
    refuse_overwriting,
    whole_option,
)
from bayplan.terminal import echo, echo_document
from policies.model.fields import duration_text
from policies.model.presets import DEFAULT_PRESET
from policies.model.signals import Prometheus
from policies.values.formatting import name_some
from sources.output_files import write_whole
from sources.prometheus.responses import QueryError

_LONGEST_PAST: Final = 90 * 86400.0
_STANDARD_INPUT: Final = Path("/dev/stdin")
_REGISTRY: Final = re.compile(r"([a-zA-Z0-9][\w.-]*|\[[0-9a-fA-F:]+\])(:\d+)?(/[a-z0-9][a-z0-9._-]*)*/?", re.ASCII)


class _Advice(TypedDict):
    policy: str
    commands: list[str]
    values: str | None


class _NoPrometheus(click.ClickException):
    exit_code = Exit.NO_SIGNALS


def _registry(_context: click.Context, _option: click.Parameter, value: str | None) -> str | None:
    if value and (value == "REGISTRY" or not _REGISTRY.fullmatch(value)):
        raise click.BadParameter(f"expected where you pushed the images, such as registry.example/team, got {value!r}")
    return value


@click.command(epilog=examples("bayplan assess", "bayplan assess --html report.html", "bayplan assess cluster.json"))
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
    "--write-values",
    type=click.Path(dir_okay=False, path_type=Path),
    callback=in_writable_folder,
    help="Write the chart's values for this cluster. A file with your edits is never replaced.",
)
@click.option(
    "--registry",
    metavar="HOST/PATH",
    callback=_registry,
    help="Where you pushed Bayplan's images, for the values. Pass '' if the nodes have them.",
)
@click.option(
    "--policy",
    "policy_name",
    type=POLICY_NAME,
    help=f"Policy file or preset. Default: the installed policy, or else {DEFAULT_PRESET}.",
)
@click.option(
    "--layout",
    type=click.Choice([layout.value for layout in Layout]),
    help="Layout to advise and estimate for. Default: the one that suits the cluster.",
)
@whole_option
@html_option
@kubeconfig_option
@namespace_option
@output_formats("table", "json", "csv", remark="csv has a row for each workload.")
def assess(  # noqa: PLR0913  # one argument an option, as click has it
    files: Sequence[Path],
    *,
    past: float,
    prometheus_url: str | None,
    cloud_auth: Literal["aws", "google", "azure"] | None,
    html: Path | None,
    kubeconfig: Path | None,
    output: str,
    policy_name: Path | None = None,
    layout: str | None = None,
    namespace: str = DEFAULT_NAMESPACE,
    whole: bool = False,
    write_values: Path | None = None,
    registry: str | None = None,
) -> None:
    """Show what Bayplan would do for a cluster, without installing or changing anything.

    The answer says what you would gain in overload, cost and upgrades. It ends with the commands that install a
    suitable layout.

    Usage comes from Prometheus, or else from metrics-server. Without either, you see only requests. If Bayplan is
    already installed, the command uses its policy and its measurements.

    To assess a saved cluster, pass FILES: a snapshot, or the output of `kubectl get -o json`, `-o yaml` or
    `cluster-info dump`. `-` is standard input.
    """
    if past > _LONGEST_PAST:
        raise click.UsageError(
            f"expected a --past of at most {duration_text(_LONGEST_PAST)}, got {duration_text(past)}"
        )
    check_whole(whole=whole, live=not files)
    if write_values is not None:
        _refuse_edited(write_values)
        if html is not None and write_values.resolve() == html.resolve():
            raise click.UsageError(
                f"expected different files for --write-values and --html, got {write_values} for both"
            )
    refuse_overwriting(html, inputs=(*files, kubeconfig, policy_name))
    prometheus = _given_prometheus(prometheus_url, cloud_auth)
    logging.getLogger().addHandler(logging.NullHandler())  # the assessment says what could not be read
    given = None if policy_name is None else given_policy(policy_name)
    with ExitStack() as stack:
        try:
            if files:
                inputs, chosen = _read_files(files, stack, prometheus=prometheus, given=given, whole=whole)
            else:
                api = stack.enter_context(cluster_connection(kubeconfig))
                inputs, chosen = read_cluster(api, stack, namespace=namespace, given=given, prometheus=prometheus)
                inputs = with_installation(inputs, api, chosen, namespace=namespace)
        except QueryError as error:
            raise _NoPrometheus(f"--prometheus-url cannot be used: {error}") from error
        asked = None if layout is None else Layout(layout)
        assessment = assess_cluster(inputs, past=past, chosen=chosen, namespace=namespace, asked=asked)
    invocation = Invocation(
        arguments=_repeated_arguments(files, prometheus, past=past, layout=layout, namespace=namespace),
        namespace=namespace,
        registry=registry,
        values=write_values or _free_values_file(),
        wrote_values=write_values is not None and not assessment.layout.obstacle,
    )
    _answer(assessment, invocation, prometheus, output=output, html=html)
    if write_values is not None and assessment.layout.obstacle:
        raise click.UsageError(f"{write_values} was not written: {assessment.layout.obstacle}")


def _given_prometheus(url: str | None, cloud_auth: str | None) -> Prometheus | None:
    if url is not None:
        return Prometheus(url=checked_prometheus_url(url)).model_copy(update={"cloud_auth": cloud_auth})
    if cloud_auth is not None:
        raise click.UsageError("--cloud-auth needs --prometheus-url")
    return None


def _refuse_edited(values: Path) -> None:
    if values.is_file() and not is_unedited(values):
        raise click.UsageError(f"{values} exists and may hold your changes; remove it or choose another file")


def _free_values_file() -> Path:
    files = (Path(VALUES_FILE if number == 1 else f"values-{number}.yaml") for number in count(1))
    return next(file for file in files if not file.exists())


def _answer(
    assessment: Assessment,
    given: Invocation,
    prometheus: Prometheus | None,
    *,
    output: str,
    html: Path | None,
) -> None:
    """Write the files, and print the assessment."""
    looking = _looking_commands(assessment, given)
    values = write_values_text(assessment, prometheus, registry=given.registry)
    advice = _Advice(
        policy=write_policy_text(assessment, prometheus),
        commands=looking or next_commands(assessment, given),
        values=None if looking or assessment.layout.obstacle else values,
    )
    try:  # files first, so that a closed pipe does not lose them
        if given.wrote_values:
            _refuse_edited(given.values)  # it may have been edited while the cluster was read
            write_whole(values.encode(), given.values)
        if html is not None:
            write_whole(render_report(assessment, **advice).encode(), html)
    finally:
        _print(assessment, output, advice, wrote_values=given.wrote_values)
    for warning in _warnings(assessment, given, installs=not looking):
        echo(f"warning: {warning}", err=True)


def _warnings(assessment: Assessment, given: Invocation, *, installs: bool) -> Iterator[str]:
    chosen = assessment.judged_by
    if installs and chosen.name != DEFAULT_PRESET:
        warning = f"this assessment is for {chosen}, but --write-values writes the preset {DEFAULT_PRESET}"
        if chosen.origin is Origin.FILE:
            warning += ". To install your file instead, put its text into the values, below `policyText: |`"
        yield warning
    if given.wrote_values and (chosen.installed or chosen.installations):
        yield f"{given.values} has none of the installation's own settings: copy them from `helm get values`"
    if given.wrote_values and given.lacks_registry:
        yield (
            f"{given.values} lacks image.registry, which only a release can omit. Push the images with "
            f"{how_to_push()}, then run this again with --registry HOST/PATH"
        )


def _print(assessment: Assessment, output: str, advice: _Advice, *, wrote_values: bool) -> None:
    if output == "json":
        echo_document(json.dumps(as_json(assessment, **advice), indent=2))
    elif output == "csv":
        objectives = (f"{name}: {problem}" for name, problem in assessment.unreadable_objectives.items())
        for caveat in filter(None, (assessment.partial, *assessment.unknown, *objectives)):
            echo(f"warning: {caveat}", err=True)
        echo_document(as_csv(assessment.workloads))
    else:
        echo(*screen_lines(assessment, advice["commands"], wrote_values=wrote_values))


def _read_files(
    files: Sequence[Path], stack: ExitStack, *, prometheus: Prometheus | None, given: ChosenPolicy | None, whole: bool
) -> tuple[AssessInputs, ChosenPolicy]:
    paths = [_STANDARD_INPUT if str(file) == "-" else file for file in files]
    inputs = read_saved(paths, stack, prometheus=prometheus, whole=whole)
    chosen = with_saved_installations(given or default_choice(), inputs)
    if chosen.installations and given is None:
        unused = f"the policy of the installation in {name_some(chosen.installations)}"
        echo(f"warning: files are judged by a preset, not {unused}; pass that with --policy", err=True)
    return inputs, chosen


def _looking_commands(assessment: Assessment, given: Invocation) -> list[str]:
    """Return the next commands if the cluster has Bayplan, where installing it anew would replace its policy."""
    chosen = assessment.judged_by
    namespace = given.namespace
    if not chosen.installed and namespace not in chosen.installations:
        return [f"bayplan assess{cluster_flags()} -n {other}" for other in chosen.installations]
    if given.wrote_values:
        return []
    options = cluster_flags() + (f" -n {namespace}" if namespace != DEFAULT_NAMESPACE else "")
    nodes = [shlex.quote(overload.node) for overload in assessment.overloaded_now or assessment.overloads][:1]
    return [f"bayplan status{options}", *(f"bayplan explain node {node}{options}" for node in nodes)]


def _repeated_arguments(
    files: Sequence[Path], prometheus: Prometheus | None, *, past: float, layout: str | None, namespace: str
) -> list[str]:
    def typed(name: str) -> bool:
        return click.get_current_context().get_parameter_source(name) is ParameterSource.COMMANDLINE

    arguments = [*map(str, files), *(("--past", duration_text(past)) if typed("past") else ())]
    arguments += ["--layout", layout] if layout else []
    arguments += ["-n", namespace] if namespace != DEFAULT_NAMESPACE else []
    arguments += ["--whole"] if typed("whole") else []
    if prometheus is not None:
        arguments += ["--prometheus-url", prometheus.url]
        arguments += ["--cloud-auth", prometheus.cloud_auth] if prometheus.cloud_auth else []
    return arguments
