"""`bayplan trace`: generate workload traces, and play them on the simulated cluster."""

import importlib.util
import json
import logging
from collections.abc import Callable
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Final

import click
from pydantic.alias_generators import to_camel
from rich.box import SIMPLE_HEAD
from rich.table import Table

from bayplan.cluster.policy_choice import given_policy
from bayplan.exits import BadSnapshot, NotInstalled, exit_on_unwritable
from bayplan.options import POLICY_NAME, duration, policy_file
from bayplan.tables import console
from bayplan.terminal import echo, echo_document, progress
from policies.model.policy import DEFAULT_SCHEDULER, Policy
from policies.values.formatting import INSTALL_OPTIMISER
from simulator.traces.files import (
    MAX_NODES,
    MAX_PODS,
    MAX_SECONDS,
    TraceFileError,
    encode_trace,
    generate_trace,
    read_trace,
)
from simulator.traces.generator import REPLICAS, SEEDS, Shape
from simulator.traces.monitor import TraceMetrics
from simulator.traces.playback import TRACE_PACE, TracePlayback
from sources.output_files import write_whole
from sources.policy_file import read_yaml_text

_FILE: Final = click.Path(exists=True, dir_okay=False, path_type=Path)
_OUTPUT: Final = click.Path(dir_okay=False, writable=True, allow_dash=True, path_type=Path)
_MAX_ARRIVALS: Final = MAX_PODS // (max(REPLICAS) + 1)
_TITLES: Final = {"default": "kube-scheduler alone", "bayplan": "with Bayplan"}
_ROWS: Final = (
    ("usage", "usage", ".2%"),
    ("usage_bound", "min(1, demand)", ".2%"),
    ("pods", "pods", ","),
    ("never_ran", "pods that never ran", ","),
    ("latency", "mean latency (s)", ".2f"),
    ("natural_ends", "pods that finished", ","),
    ("preemptions", "preemptions", ","),
    ("evictions", "evictions", ","),
    ("placed_by_plans", "pods placed by plans", ","),
    ("plans", "plans", ","),
    ("plans_repaired", "plans repaired", ","),
    ("plans_completed", "plans completed", ","),
)


@click.group()
def trace() -> None:
    """Generate workload traces and use them to benchmark the planner.

    A trace is a timeline of workloads that arrive and leave. No cluster is needed.
    """


@trace.command(context_settings={"show_default": True})
@click.argument("file", type=_OUTPUT)
@click.option(
    "--nodes", type=click.IntRange(1, MAX_NODES), default=32, help="Number of nodes, each with 1 CPU and 1 GiB."
)
@click.option("--priorities", type=click.IntRange(1, 100), default=4, help="Number of priority classes.")
@click.option("--gap", metavar="DURATION", default="8s", callback=duration, help="Mean time between workload arrivals.")
@click.option("--duration", "lasts", metavar="DURATION", default="2h", callback=duration, help="Length of the trace.")
@click.option("--seed", type=click.IntRange(0), default=SEEDS[0], help="Random seed, for reproducible traces.")
def generate(*, file: Path, nodes: int, priorities: int, gap: float, lasts: float, seed: int) -> None:
    """Generate a trace and write it to FILE (`-` for standard output).

    On average, the pods in the trace request 90% of the cluster's capacity.
    """
    if not 0 < lasts <= min(MAX_SECONDS, gap * _MAX_ARRIVALS):
        allowed = f"at most {MAX_SECONDS / 3600:.0f}h and {_MAX_ARRIVALS:,} times --gap"
        raise click.UsageError(f"expected a --duration of {allowed}, got {lasts:g}s with --gap {gap:g}s")
    try:
        with progress("generating the trace"):
            content = generate_trace(Shape(nodes=nodes, tiers=priorities, gap=gap, lasts=lasts), seed)
    except (RuntimeError, ValueError) as error:
        raise click.UsageError(
            f"cannot fill {nodes} nodes to 90% with an arrival every {gap:g}s and pod lifetimes of 2s to 24h; "
            "try another --gap or --seed, or a longer --duration"
        ) from error
    if str(file) == "-":
        echo_document(encode_trace(content))
        return
    with exit_on_unwritable(file):
        write_whole(encode_trace(content).encode(), file)


@trace.command(context_settings={"show_default": True})
@click.argument("file", type=_FILE)
@click.option("--policy", type=POLICY_NAME, help="Also run the trace with Bayplan, using this policy file or preset.")
@click.option("--preemption/--no-preemption", default=True, help="Enable kube-scheduler's DefaultPreemption plugin.")
@click.option("--output", "-o", type=click.Choice(["table", "json"]), default="table", help="Output format.")
def run(*, file: Path, policy: Path | None, preemption: bool, output: str) -> None:
    """Run the trace in FILE on a simulated cluster.

    Prints resource usage, scheduling latency and pod deletions.
    """
    try:
        content = read_trace(file)
    except TraceFileError as error:
        raise BadSnapshot(str(error)) from error
    logging.getLogger().addHandler(logging.NullHandler())
    runs = {"default": partial(TracePlayback, content, preemption=preemption)}
    if policy is not None:
        pace = replace(TRACE_PACE, seconds=_checked(policy).plan.time_limit)
        runs["bayplan"] = partial(
            TracePlayback, content, read_yaml_text(policy_file(policy)), preemption=preemption, pace=pace
        )
    results = {name: asdict(_play(name, open_playback)) for name, open_playback in runs.items()}
    if output == "json":
        named = {name: {to_camel(key): value for key, value in result.items()} for name, result in results.items()}
        echo_document(json.dumps(named, indent=2))
        return
    table = Table("", *(_TITLES[name] for name in results), box=SIMPLE_HEAD, pad_edge=False, show_edge=False)
    for key, label, spec in _ROWS:
        table.add_row(
            label, *("n/a" if result[key] is None else format(result[key], spec) for result in results.values())
        )
    console().print(table)


def _play(name: str, open_playback: Callable[[], TracePlayback]) -> TraceMetrics:
    with progress(_TITLES[name]) as task:
        playback = open_playback()
        task.share = lambda: playback.cluster.clock.monotonic() / playback.monitor.trace.seconds
        return playback.run()


def _checked(path: Path) -> Policy:
    """Read a policy, and warn if it cannot make plans for a trace."""
    policy = given_policy(path).policy
    if policy.plan.active and importlib.util.find_spec("ortools") is None:
        raise NotInstalled(f"the plan solver needs OR-Tools: {INSTALL_OPTIMISER}")
    needs = {
        "a plan.trigger": policy.plan.makes_room,
        "a namespace in enforce": policy.moves_pods,
        "plan.mode: enforce": policy.plan.mode == "enforce",
        f"{DEFAULT_SCHEDULER} in scope.schedulerNames": DEFAULT_SCHEDULER in policy.scope.scheduler_names,
    }
    if missing := [text for text, met in needs.items() if not met]:
        echo(f"warning: {path}: no plan will place a pod without {'; '.join(missing)}", err=True)
    return policy
