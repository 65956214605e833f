"""The `bayplan` and `bayplan plan` command groups.

A subcommand is imported only when it runs, so that `--help` is quick and only solving needs OR-Tools.
"""

import atexit
import gc
import importlib
import os
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any, Final, cast

import click

from bayplan.interrupts import INTERRUPTED, interruptible
from bayplan.shipped import MANUAL, locate_files
from bayplan.terminal import end_if_output_closed, writing
from policies.values.formatting import printable
from sources.runtime import COLLECTOR


@dataclass(frozen=True, slots=True)
class LazyCommand:
    """A subcommand's import path and one-line help."""

    module: str
    attribute: str
    help: str


class LazyGroup(click.Group):
    """A group that finds its commands in a table: `@click.group(cls=LazyGroup, table=COMMANDS)`."""

    def __init__(self, *args: Any, table: Mapping[str, LazyCommand], **kwargs: Any) -> None:  # noqa: ANN401  # click's own
        super().__init__(*args, **kwargs)
        self.table = table

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002  # click's signature
        """Return the command names in the order of the table."""
        return list(self.table)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:  # noqa: ARG002  # click's signature
        lazy = self.table.get(cmd_name)
        if lazy is None:
            return None
        if lazy.module not in sys.modules:
            with COLLECTOR.paused():  # imports create many long-lived objects and little garbage
                importlib.import_module(lazy.module)
                gc.freeze()
        return cast("click.Command", getattr(sys.modules[lazy.module], lazy.attribute))

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:  # noqa: ARG002  # click's
        with formatter.section("Commands"):
            formatter.write_dl([(name, lazy.help) for name, lazy in self.table.items()])


class _RootGroup(LazyGroup):
    """The outermost group, which lists the commands by task and gives them all the same endings."""

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:  # noqa: ARG002  # click's
        width = max(map(len, self.table))  # one column for all sections
        for task, commands in _TASKS.items():
            with formatter.section(task):
                formatter.write_dl([(name.ljust(width), lazy.help) for name, lazy in commands.items()])

    def format_epilog(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:  # noqa: ARG002  # click's
        """Say where the pages are that Helm's notes, values files and logs name."""
        formatter.write(locate_files(f"\nThe manual begins at {MANUAL}\n"))

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        with _plain_endings():  # `--help` is printed from here
            return super().parse_args(ctx, args)

    def invoke(self, ctx: click.Context) -> Any:  # noqa: ANN401  # click's signature
        with _plain_endings():
            return super().invoke(ctx)


@contextmanager
def _plain_endings() -> Iterator[None]:
    """End quietly on Ctrl-C or a closed pipe, and with one harmless line on an error such as a full disk."""
    try:
        yield
    except KeyboardInterrupt:
        raise click.exceptions.Exit(INTERRUPTED) from None
    except click.ClickException as error:
        end_if_output_closed(error.__cause__)
        if type(error).show in {click.ClickException.show, click.UsageError.show}:  # others print several lines
            error.message = printable(locate_files(error.message))  # type: ignore[misc]  # its class decides the status
        raise
    except OSError as error:
        end_if_output_closed(error)
        with suppress(click.ClickException), writing():
            sys.stdout.flush()  # it may be what failed
        cause = ": ".join(str(part) for part in (error.filename, error.strerror or error) if part)
        raise click.ClickException(printable(cause)) from error


_TASKS: Final = {
    "See what there is to gain": {
        "assess": LazyCommand(
            "bayplan.assess.command", "assess", "Show what Bayplan would do for a cluster (read-only)."
        ),
        "demo": LazyCommand("bayplan.demo", "demo", "Run a demo on a simulated cluster."),
    },
    "See what it is doing": {
        "status": LazyCommand("bayplan.status.command", "status", "Show the state, overloaded nodes and recent moves."),
        "report": LazyCommand("bayplan.report.command", "report", "Show what Bayplan has gained, and what that cost."),
        "explain": LazyCommand(
            "bayplan.explain.command", "explain", "Explain why a pod is Pending, evicted or left in place."
        ),
        "page": LazyCommand("bayplan.page", "page", "Open the web UI: nodes, workloads, decisions and plans."),
        "doctor": LazyCommand("bayplan.doctor.command", "doctor", "Diagnose an installation and suggest fixes."),
    },
    "Stop and undo": {
        "pause": LazyCommand("bayplan.controls.pause", "pause", "Pause all evictions, including those made by plans."),
        "resume": LazyCommand("bayplan.controls.pause", "resume", "Resume evictions after a pause."),
        "give-back": LazyCommand(
            "bayplan.controls.give_back", "give_back", "Roll back unfinished moves, and remove Bayplan's taints."
        ),
        "enrolment": LazyCommand(
            "bayplan.controls.enrolment", "enrolment", "Stop or resume assigning pods to the second scheduler."
        ),
    },
    "Make room, or run fewer nodes": {
        "plan": LazyCommand("bayplan.cli", "plan", "Solve, show and abort placement plans."),
    },
    "Write and try a policy": {
        "policy": LazyCommand(
            "bayplan.policy.command", "policy", "Validate or import a policy, or print a preset or the schema."
        ),
        "simulate": LazyCommand("bayplan.trials.commands", "simulate", "Try a policy on a simulated cluster."),
        "record": LazyCommand(
            "bayplan.trials.record", "record", "Record a cluster and its metrics for `bayplan replay`."
        ),
        "replay": LazyCommand(
            "bayplan.trials.commands", "replay", "Replay a recording to see what a policy would have done."
        ),
        "snapshot": LazyCommand("bayplan.snapshot", "snapshot", "Save the cluster's state for offline analysis."),
        "trace": LazyCommand(
            "bayplan.trace", "trace", "Generate workload traces and use them to benchmark the planner."
        ),
    },
    "Run a service (the chart does this for you)": {
        "descheduler": LazyCommand(
            "bayplan.services.descheduler", "descheduler", "Evict pods that would run better on another node."
        ),
        "extender": LazyCommand(
            "bayplan.services.extender", "extender", "Serve kube-scheduler's filter, prioritize and preempt calls."
        ),
        "webhook": LazyCommand(
            "bayplan.services.webhook", "webhook", "Serve the admission webhooks for drains and moves."
        ),
    },
}
COMMANDS: Final = {name: lazy for commands in _TASKS.values() for name, lazy in commands.items()}


@click.group(cls=_RootGroup, table=COMMANDS, context_settings={"help_option_names": ["-h", "--help"]})
@click.version_option(package_name="bayplan", prog_name="bayplan")
def main() -> None:
    """Move running pods to keep latency objectives, rebalance nodes, make room and drain without downtime.

    Bayplan works with an unmodified kube-scheduler. Begin with `bayplan assess`, which changes nothing in your cluster.
    """


def run() -> None:
    """Run `main` as a standalone process. This is the entry point of the installed command."""
    # OpenBLAS starts a spinning thread for each core of the node, whatever the pod's limit; our arrays are small.
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
    os.environ.setdefault("PYDANTIC_DISABLE_PLUGINS", "1")  # looking for them reads every installed package's metadata
    if "--once" in sys.argv:  # a single run keeps most of what it makes until it exits
        gc.set_threshold(300_000)
    atexit.register(gc.freeze)  # otherwise the interpreter scans every object several times as it exits
    with interruptible():  # a service installs handlers of its own
        main(prog_name="kubectl bayplan" if sys.argv[0].endswith("kubectl-bayplan") else None)


PLAN_COMMANDS: Final[dict[str, LazyCommand]] = {
    "solve": LazyCommand("bayplan.plan.solve", "solve", "Compute a plan for a snapshot or a live cluster (dry run)."),
    "replay": LazyCommand("bayplan.plan.solve", "replay", "Run the solver again on a saved problem."),
    "show": LazyCommand("bayplan.plan.stored", "show", "Show the cluster's plans and their progress."),
    "abort": LazyCommand("bayplan.plan.stored", "abort", "Stop a plan before its next eviction."),
}


@click.group(cls=LazyGroup, table=PLAN_COMMANDS)
def plan() -> None:
    """Solve, replay, show and abort placement plans."""
