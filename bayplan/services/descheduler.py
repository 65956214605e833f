"""`bayplan descheduler run`: run the descheduler as a service or for a single cycle."""

import logging
import os
import socket
import threading
import uuid
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

import click

from bayplan.exits import EXPIRED_HINT, ClusterUnreachable, Exit, NoLease, exit_on_bad_policy, require_listed
from bayplan.interrupts import stop_on_signals
from bayplan.logs import set_up_logging
from bayplan.options import (
    ProcessSettings,
    common_options,
    diagnostics_access_option,
    duration,
    env_option,
    examples,
    host_option,
    output_option,
    port_option,
)
from bayplan.tables import console
from bayplan.terminal import echo, echo_document
from descheduler.process import printing
from descheduler.process.config import DeschedulerConfig
from descheduler.process.cycle_runner import NotLeading
from descheduler.process.rejected_policy import report_rejected_policy
from descheduler.process.service import CrdsMissing, Process
from descheduler.reporting.decisions import CycleResult
from policies.model.document import PolicyErrors
from sources.kube.api import ApiError, KubeApi, Unauthorized
from sources.kube.client import connect
from sources.metrics_server.past import UsagePast
from sources.policy_file import PolicyFile
from sources.runtime import keep_freed_memory
from sources.signals import reader
from sources.signals.factory import open_signals
from sources.signals.prober import probe_in_child

if TYPE_CHECKING:
    from descheduler.plans.solve.request_solver import PlanningResult


@click.group()
def descheduler() -> None:
    """Evict pods that would run better on another node."""


@descheduler.command(epilog=examples("bayplan descheduler run --once --policy policy.yaml --kubeconfig ~/.kube/config"))
@common_options
@click.option("--once", is_flag=True, help="Run a single cycle, print its decisions and exit.")
@env_option(
    "--interval",
    callback=duration,
    metavar="DURATION",
    help="Time between cycles. Default: the policy's `signals.step`.",
)
@host_option("--host", meaning="Address to listen on for probes and metrics.")
@port_option("--port", default=8889, meaning="Port for /healthz, /readyz and /metrics. Ignored with --once.")
@diagnostics_access_option("the details of /readyz")
@env_option(
    "--failed-solves",
    type=click.Path(file_okay=False, path_type=Path),
    help="Directory in which to save problems that the solver failed on, for `bayplan plan replay`. Default: none.",
)
@env_option(
    "--keeper-image",
    help="Image for `plan.keeper`, which its admission policy must allow. Default: Kubernetes' pause image.",
)
@output_option
def run(  # noqa: PLR0913  # one argument an option, as click has it
    process: ProcessSettings,
    *,
    once: bool,
    interval: float | None,
    host: str,
    port: int,
    failed_solves: Path | None,
    output: str,
    diagnostics_access: str = "any",
    keeper_image: str | None = None,
) -> None:
    """Run the descheduler, which moves pods as the policy says.

    On SIGTERM or SIGINT, it finishes its current work, and exits within 20 s.

    With `--once`, it runs one cycle, as in a CronJob. An enforcing run exits with 4 if another process is the leader,
    and with 5 if Bayplan's CRDs are missing. An observing run works in both cases: without the lead it writes only
    Events, and without the CRDs it writes nothing.
    """
    set_up_logging(process.log_level, process.log_format)
    keep_freed_memory()
    stop = stop_on_signals()
    with exit_on_bad_policy():
        policy = _read_policy(process, once=once)
    try:
        api = connect(process.kubeconfig, context=process.context, trim=True)
    except ApiError as problem:
        raise ClusterUnreachable(str(problem)) from problem
    setting = _setting(process, api, policy, stop=stop, interval=interval)
    made = Process(replace(setting, failed_solves=failed_solves, keeper_image=keeper_image))
    try:
        if once:
            with _mute_signal_warnings():
                result = _once(made)
            _print(result, made.planned, output)
            if not made.installed:
                echo(
                    "Bayplan's CRDs are not installed, so this run assumed no past evictions and wrote nothing",
                    err=True,
                )
            _require_listings(result)
            if "signals" in result.troubles:  # the reason has already been printed
                raise click.exceptions.Exit(Exit.NO_SIGNALS)
        else:
            made.run_loop(host=host, port=port, private_diagnostics=diagnostics_access == "loopback")
    finally:
        api.close()


def _read_policy(process: ProcessSettings, *, once: bool) -> PolicyFile:
    """Read the policy. If it is invalid, say so in the DeschedulerReport, which would otherwise go stale."""
    try:
        return PolicyFile(process.policy, once=once)
    except PolicyErrors as errors:
        cause = f"the descheduler cannot start: {errors.problems[0]}"
        with suppress(ApiError), closing(connect(process.kubeconfig, context=process.context)) as api:
            report_rejected_policy(api, cause, namespace=process.namespace, holder=_holder(process))
        raise


def _holder(process: ProcessSettings) -> str:
    # A restarted container keeps its pod's name, but must not mistake its predecessor's records for its own.
    return f"{process.pod_name or socket.gethostname()}_{uuid.uuid4()}"


def _setting(
    process: ProcessSettings, api: KubeApi, policy: PolicyFile, *, stop: threading.Event, interval: float | None
) -> DeschedulerConfig:
    return DeschedulerConfig(
        api=api,
        policy=policy,
        open_signals=partial(open_signals, api=api, past=UsagePast()),
        namespace=process.namespace,
        holder=_holder(process),
        stop=stop,
        interval=interval,
        seed=os.getpid(),
        run_probes=probe_in_child,
    )


@contextmanager
def _mute_signal_warnings() -> Iterator[None]:
    """Suppress the signal reader's warnings, which the printed result would repeat."""
    reader.LOG.addFilter(_no_warning)
    try:
        yield
    finally:
        reader.LOG.removeFilter(_no_warning)


def _no_warning(record: logging.LogRecord) -> bool:
    return record.levelno > logging.WARNING


def _once(made: Process) -> CycleResult:
    try:
        _require_authenticated(made.setting.api)
        return made.run_once()
    except NotLeading as problem:
        raise NoLease(str(problem)) from problem
    except (ApiError, CrdsMissing) as problem:
        raise ClusterUnreachable(str(problem)) from problem


def _require_authenticated(api: KubeApi) -> None:
    """Fail early if the credentials are rejected. Otherwise every step of the cycle would hit the same error."""
    try:
        api.request("GET", "/version")
    except Unauthorized as problem:
        raise ClusterUnreachable(f"{problem}; {EXPIRED_HINT}") from problem
    except ApiError:
        pass  # the cycle retries or reports other errors


def _require_listings(result: CycleResult) -> None:
    """Fail if nodes or pods could not be listed, so that such a run does not look successful."""
    require_listed({step.removeprefix("list/"): why for step, why in result.troubles.items()})


def _print(result: CycleResult, planned: PlanningResult | None, output: str) -> None:
    if output == "json":
        echo_document(printing.as_json(result, planned))
        return
    wide = console()
    printing.print_table(result, wide)
    if planned is not None:
        printing.print_planned(planned, wide)
