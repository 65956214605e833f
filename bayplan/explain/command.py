"""The arguments and options of `bayplan explain`."""

import logging
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Final

import click
import orjson

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.policy_choice import NoInstalledPolicy
from bayplan.exits import BadSnapshot
from bayplan.explain import answers
from bayplan.explain.inputs import Inputs, Json, LiveInputs, SavedInputs
from bayplan.explain.printing import render
from bayplan.options import (
    DEFAULT_NAMESPACE,
    check_whole,
    examples,
    kubeconfig_option,
    namespace_option,
    policy_option,
    whole_option,
    wide_output_option,
)
from bayplan.terminal import echo, echo_document, progress
from policies.model.presets import DEFAULT_PRESET
from sources.kube.api import Forbidden
from sources.runtime import COLLECTOR

_FORMS: Final = {
    "pod": "NAMESPACE/NAME",
    "node": "NAME",
    "workload": "NAMESPACE/NAME",
    "eviction": "UID",
    "plan": "NAME",
}
_KUBECTL: Final = {"po": "pod", "no": "node", "evictionrecord": "eviction", "placementplan": "plan"} | dict.fromkeys(
    ("deployment", "deploy", "statefulset", "sts", "replicaset", "rs", "daemonset", "ds", "job"), "workload"
)
_NAME: Final = re.compile(r"[a-z0-9]([-.a-z0-9]*[a-z0-9])?")
_POD_METRICS: Final = "PodMetrics.metrics.k8s.io"
_PARALLEL_REQUESTS: Final = 16


class _SubjectChoice(click.Choice[str]):
    """The kinds of object that `explain` accepts. For a kubectl-style spelling, the error shows the correct form."""

    def convert(self, value: str, param: click.Parameter | None, ctx: click.Context | None) -> str:
        word = value.lower().partition("/")[0]
        meant = _KUBECTL.get(word) or _KUBECTL.get(word.removesuffix("s"), word.removesuffix("s"))
        if meant in _FORMS and meant != value.lower():
            raise click.UsageError(f"expected `explain {meant} {_FORMS[meant]}`, got {value!r}", ctx)
        return super().convert(value, param, ctx)


@click.command(
    epilog=examples(
        "bayplan explain pod shop/web-0",
        "bayplan explain node node-2 -o wide",
        "bayplan explain node node-2 --snapshot cluster.json",
    )
)
@click.argument("subject", type=_SubjectChoice(list(_FORMS), case_sensitive=False))
@click.argument("name")
@click.option(
    "--snapshot",
    type=click.Path(exists=True, path_type=Path),
    is_eager=True,
    help="Work offline from a file saved by `bayplan snapshot save`, or from kubectl's output. A file has no "
    f"policy, so the preset {DEFAULT_PRESET} applies, unless you pass `--policy`.",
)
@whole_option
@policy_option
@click.option("--kind", help="Kind of the workload, if several workloads share the name.")
@click.option(
    "--all", "everything", is_flag=True, help="Show all nodes, pods and eviction records, instead of the first few."
)
@kubeconfig_option
@namespace_option
@wide_output_option
def explain(  # noqa: PLR0913  # one parameter an option, all by keyword
    subject: str,
    name: str,
    *,
    snapshot: Path | None,
    policy: Path | None,
    kind: str | None,
    everything: bool,
    kubeconfig: Path | None,
    namespace: str,
    output: str,
    whole: bool = False,
) -> None:
    """Explain why a pod is Pending, was evicted or stays where it is.

    \b
    pod NAMESPACE/NAME       why it is Pending, evicted or left in place, what
                             would change that, and which nodes would accept it
    node NAME                its load, who causes it, which pods could go, and
                             what a drain would do
    workload NAMESPACE/NAME  its pods and evictions, and where a new pod may go
    eviction UID             why a pod was evicted, and whether that helped
    plan NAME                its steps, the reason for each, and the outcome

    `-o wide` adds the numbers behind the answer. Unlike in kubectl, `-n` is Bayplan's namespace, not the pod's.

    If you have permissions in only one namespace, `pod` and `workload` still tell you what happened there.
    """  # noqa: D301  # \b keeps click from rewrapping
    parts = name.split("/")
    if len(parts) != _FORMS[subject].count("/") + 1 or not all(map(_NAME.fullmatch, parts)):
        hint = "" if name == name.lower() else "; names must be lowercase"
        if "/" in _FORMS[subject] and "/" not in name:
            hint += f"; -n is Bayplan's namespace, not the {subject}'s"
        raise click.UsageError(f"expected `explain {subject} {_FORMS[subject]}`, got {name!r}{hint}")
    if parts[1:] and parts[0] == namespace != DEFAULT_NAMESPACE:
        echo(f"warning: -n is Bayplan's namespace; leave -n out unless Bayplan runs in {namespace}", err=True)
    if kind is not None and subject != "workload":
        raise click.UsageError(f"--kind applies only to `explain workload`, not `explain {subject}`")
    check_whole(whole=whole, live=snapshot is None)
    with _inputs(snapshot, kubeconfig, namespace=namespace, policy=policy, whole=whole) as inputs:
        try:
            found = _explain(inputs, subject, name, kind=kind)
        except NoInstalledPolicy as error:
            if not (parts[1:] and isinstance(error.__cause__, Forbidden) and isinstance(inputs, LiveInputs)):
                raise
            reader = inputs.within(parts[0])
            found = reader.explain_pod(parts[1]) if subject == "pod" else reader.explain_workload(parts[1], kind=kind)
    answer = {"kind": subject, "name": name, "waiting": [], **found, "missing": inputs.missing}
    if output == "json":
        echo_document(orjson.dumps(answer, option=orjson.OPT_INDENT_2))
    else:
        echo(*render(answer, everything=everything, wide=output == "wide"))


def _explain(inputs: Inputs, subject: str, name: str, *, kind: str | None) -> Json:
    match subject:
        case "pod":
            return answers.explain_pod(inputs, *name.split("/"))
        case "workload":
            return answers.explain_workload(inputs, *name.split("/"), kind=kind)
        case "node":
            return answers.explain_node(inputs, name)
        case "eviction":
            return answers.explain_eviction(inputs, name)
        case _:
            return answers.explain_plan(inputs, name)


@contextmanager
def _inputs(
    snapshot: Path | None, kubeconfig: Path | None, *, namespace: str, policy: Path | None, whole: bool
) -> Iterator[Inputs]:
    if snapshot is None:
        # Failed queries are part of the answer; without a handler they would also go to standard error.
        logging.getLogger("sources.signals").addHandler(logging.NullHandler())
        with cluster_connection(kubeconfig) as api, ThreadPoolExecutor(_PARALLEL_REQUESTS) as pool, COLLECTOR.paused():
            yield LiveInputs(api, pool, namespace=namespace, policy=policy)
        return
    # Not needed for a live cluster.
    from sources.snapshots.reading import SnapshotErrors, read_snapshot_with_objects  # noqa: PLC0415

    try:
        with progress(f"reading {snapshot}"):
            saved, objects = read_snapshot_with_objects(snapshot, whole=whole)
    except SnapshotErrors as errors:
        raise BadSnapshot(str(errors)) from errors
    if saved.partial:  # also where the object that is asked for is among the missing
        echo(f"warning: {saved.partial}", err=True)
    yield SavedInputs(saved, namespace=namespace, policy=policy, pod_metrics=objects.get(_POD_METRICS, ()))
