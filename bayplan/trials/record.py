"""`bayplan record`: save a cluster and its signals over time for `bayplan replay`."""

import json
import logging
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Final

import click

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.live_sources import LiveSources
from bayplan.exits import Exit, require_listed
from bayplan.interrupts import interruptible, stop_on_signals
from bayplan.options import (
    POLICY_NAME,
    check_destination,
    duration,
    env_option,
    examples,
    kubeconfig_option,
    namespace_option,
    output_option,
    refuse_overwriting,
)
from bayplan.terminal import echo, echo_document, progress
from policies.model.fields import duration_text
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from sources.kube.client import KubeClient
from sources.kube.decode.fields import rfc3339
from sources.kube.informers import ClusterWatch
from sources.kube.listing import list_cluster
from sources.recordings.format import MAX_DURATION
from sources.recordings.recorder import (
    ClusterRecorder,
    MetricsServerSampler,
    NoSignalsError,
    PrometheusSampler,
    RecordingTooLargeError,
    SignalSampler,
)
from sources.runtime import SystemClock

_DEFAULT_PAST: Final = 3600.0
_QUERY_TIMEOUT: Final = 30.0  # ranges over all pods take longer than the services' queries


@click.command(epilog=examples(f"bayplan record hour.jsonl --policy {DEFAULT_PRESET}"))
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option(
    "--past",
    callback=duration,
    metavar="DURATION",
    help="How much history of metrics to record. Default: 1h, or none with --watch.",
)
@click.option("--watch", callback=duration, metavar="DURATION", help="Record changes for this long, or until Ctrl-C.")
@click.option("--mask", "masked", is_flag=True, help="Anonymize all names, so that the file can be shared.")
@env_option(
    "--policy",
    "policies",
    multiple=True,
    type=POLICY_NAME,
    help="Policy file or preset whose queries to record. May be repeated. Default: the installed policy.",
)
@kubeconfig_option
@namespace_option
@output_option
def record(  # noqa: PLR0913  # one argument an option, as click has it
    file: Path,
    *,
    past: float | None,
    watch: float | None,
    masked: bool,
    policies: Sequence[Path],
    kubeconfig: Path | None,
    namespace: str,
    output: str,
) -> None:
    """Record the cluster and its metrics to FILE for `bayplan replay`.

    The command saves the present state and the past hour of metrics. If you pass `--policy`, Bayplan need not be
    installed.

    The file contains no Secrets, environment variables or messages of Events.
    """
    past = past or (0.0 if watch else _DEFAULT_PAST)
    if past + (watch or 0.0) > MAX_DURATION:
        raise click.UsageError(f"--past and --watch together must not exceed {duration_text(MAX_DURATION)}")
    check_destination(file)
    refuse_overwriting(file, inputs=(*policies, kubeconfig))
    logging.getLogger().addHandler(logging.NullHandler())  # the recorder reports failures itself
    with cluster_connection(kubeconfig) as api, ExitStack() as stack:
        samplers = [_sampler(api, stack, namespace=namespace, policy=path) for path in policies or (None,)]
        if past and any(isinstance(sampler, MetricsServerSampler) for sampler in samplers):
            raise click.UsageError("metrics-server keeps no history: record with --watch DURATION and without --past")
        recorder = ClusterRecorder(
            path=file,
            api=api,
            clock=SystemClock(),
            namespace=namespace,
            samplers=samplers,
            stop=stop_on_signals(),
            warn=_warn,
            masked=masked,
        )
        stack.callback(recorder.stop.set)
        _record(recorder, past=past, watch=watch)
    _print_summary(recorder, output)


def _warn(message: str) -> None:
    echo(f"warning: {message}", err=True)


def _sampler(api: KubeClient, stack: ExitStack, *, namespace: str, policy: Path | None) -> SignalSampler:
    inputs = LiveSources(api, stack.enter_context(ThreadPoolExecutor(1)), namespace=namespace, policy=policy)
    inputs.chosen.announce()
    if inputs.loaded.policy.signals.source == "kubelet":
        raise click.UsageError(
            "the kubelets cannot be recorded, since only Bayplan's pods read them: pass a --policy for Prometheus, "
            "or one for metrics-server with --watch"
        )
    chosen = inputs.loaded.policy
    if chosen.signals.source == "metrics-server" and not chosen.reads_prometheus:
        return MetricsServerSampler(chosen, api)
    source = stack.enter_context(closing(inputs.prometheus(min_timeout=_QUERY_TIMEOUT)))
    sampler = PrometheusSampler(chosen, source, SystemClock())
    return MetricsServerSampler(chosen, api, beside=sampler) if chosen.signals.source == "metrics-server" else sampler


def _record(recorder: ClusterRecorder, *, past: float, watch: float | None) -> None:
    with interruptible():
        cluster = list_cluster(recorder.api)
    require_listed(cluster.unreadable)
    try:
        with interruptible(), progress("reading the signals") as task:
            task.share = lambda: (recorder.end - recorder.start) / past if past else 0.0
            recorder.begin(cluster, past=past)
        if watch:
            _watch(recorder, watch)
    except KeyboardInterrupt:
        if not recorder.size:
            raise
        _warn("interrupted; the file has what was read so far")
    except NoSignalsError as error:
        echo(f"Error: every query failed, so nothing was written: {error}", err=True)
        raise click.exceptions.Exit(Exit.NO_SIGNALS) from error
    except RecordingTooLargeError as error:
        if not recorder.size:
            raise click.UsageError(f"too large: {error}") from error
        _warn(f"stopped early: {error}")
    except OSError as error:
        raise click.UsageError(f"{recorder.path} cannot be written: {error.strerror or error}") from error


def _watch(recorder: ClusterRecorder, seconds: float) -> None:
    watch = ClusterWatch(recorder.api)
    watch.start(recorder.stop)
    while not watch.synced and not recorder.stop.wait(0.1):
        pass
    echo(f"recording for {duration_text(seconds)}; Ctrl-C stops it and keeps the file", err=True)
    with progress("recording") as task:
        task.share = lambda: (time.monotonic() - task.began) / seconds
        recorder.watch(watch.snapshot, seconds=seconds)


def _names_in(policy: Policy) -> Iterator[str]:
    """Yield the namespaces, labels and scheduler names by which a policy selects pods."""
    scope = policy.scope
    yield from (*scope.namespaces.include, *scope.namespaces.exclude, *scope.scheduler_names)
    yield from policy.eviction.protected_namespaces
    yield from (name for name in (*policy.enforce, *policy.drains.enforce) if name != "*")
    yield from (name for slo in policy.slos for name in slo.namespaces)
    yield from (name for name in (*policy.objectives.namespaces, *policy.objectives.latency) if name != "*")
    for selector in (scope.pod_selector, policy.drains.namespace_selector, *(slo.selector for slo in policy.slos)):
        yield from (
            name for requirement in selector.compiled().requirements for name in (requirement.key, *requirement.values)
        )


def _print_summary(recorder: ClusterRecorder, output: str) -> None:
    cluster = recorder.state.cluster
    names = (name for sampler in recorder.samplers for name in _names_in(sampler.policy))
    tokens = {name: token for name in names if (token := recorder.name_in_file(name)) != name}
    if recorder.without_samples:
        _warn(f"no samples of {', '.join(recorder.without_samples)}; run `bayplan policy check --live` to find out why")
    if output == "json":
        summary = {
            "file": str(recorder.path),
            "start": rfc3339(recorder.start),
            "end": rfc3339(recorder.end),
            "nodes": len(cluster.nodes),
            "pods": len(cluster.pods),
            "changes": recorder.changes,
            "bytes": recorder.size,
            "queriesWithoutSamples": recorder.without_samples,
            "maskedNames": tokens,
        }
        echo_document(json.dumps(summary, indent=2))
        return
    length = duration_text(round(recorder.end - recorder.start))
    echo(f"{len(cluster.nodes)} nodes and {len(cluster.pods)} pods over {length} recorded to {recorder.path}")
    if tokens:
        echo("These names were masked. To replay the file, replace them in the policy (but not in its queries):")
        echo(*(f"  {name}: {token}" for name, token in tokens.items()))
