"""`bayplan simulate` and `bayplan replay`: run one or two policies on a scenario or a recording."""

import importlib.util
import json
import os
from collections.abc import Callable, Sequence
from contextlib import closing
from pathlib import Path
from threading import Event

import click

from bayplan.cluster.policy_choice import given_policy
from bayplan.exits import BadSnapshot, Exit, NotInstalled, exit_on_bad_policy, exit_on_unwritable
from bayplan.interrupts import interruptible, stop_on_signals
from bayplan.logs import LogFormat, LogLevel, set_up_logging
from bayplan.options import (
    POLICY_NAME,
    env_option,
    examples,
    html_option,
    output_option,
    refuse_overwriting,
    whole_option,
)
from bayplan.tables import console
from bayplan.terminal import echo, echo_document, progress
from bayplan.trials.printing import TrialReport, print_report, report_as_dict, total_rows
from policies.model.fields import EVERYWHERE
from policies.model.loading import dump, load_preset
from policies.model.policy import Policy, enforcing_in
from policies.model.presets import DEFAULT_PRESET
from policies.values.formatting import INSTALL_OPTIMISER
from simulator.loads import BANDWIDTH, CACHE
from simulator.page import PageRecorder, RunSummary, write_page
from simulator.replay.trial import ReplayTrial, recording_notes
from simulator.scenarios.model import ScenarioSpec, read_scenario, shipped_scenarios
from simulator.scenarios.objectives import describe_unreadable_objectives
from simulator.scenarios.trial import AUTOSCALER_NOTE, SCENARIO_NOTES, ScenarioTrial
from simulator.trials.outcome import OutcomeCollector, Trial
from sources.policy_file import read_yaml_text
from sources.recordings.reading import read_recording
from sources.snapshots.reading import SnapshotErrors

_PRESET_WITH_COUNTERS = "paper"  # it has the queries for the cache and the memory bandwidth

_compare_option = click.option("--compare", type=POLICY_NAME, help="A second policy to compare with the first.")
_enforce_option = click.option("--enforce", is_flag=True, help="Enforce what the policy only observes, for this run.")
_seed_option = click.option(
    "--seed",
    type=click.IntRange(0, 2**31 - 1),
    default=1,
    show_default=True,
    help="Random seed, for reproducible runs.",
)


@click.command(epilog=examples("bayplan simulate", "bayplan simulate misplaced-pods"))
@click.argument("scenario", required=False)
@click.option(
    "--policy",
    type=POLICY_NAME,
    help=f"Policy file or preset. Without it, Bayplan enforces {DEFAULT_PRESET} in every namespace. A scenario "
    "with an autoscaler also gets consolidation.",
)
@_compare_option
@_enforce_option
@_seed_option
@click.option("--print", "print_only", is_flag=True, help="Validate and print the scenario without running it.")
@html_option
@output_option
def simulate(  # noqa: PLR0913  # one argument an option, as click has it
    scenario: str | None,
    *,
    policy: Path | None,
    compare: Path | None,
    enforce: bool,
    seed: int,
    print_only: bool,
    html: Path | None,
    output: str,
) -> None:
    """Try a policy on a simulated cluster.

    SCENARIO is a YAML file, or the name of a built-in scenario. Leave it out to list those. The command compares the
    result with kube-scheduler alone, or with the policy in `--compare`.
    """
    if scenario is None:
        if policy or compare or html or print_only:
            echo("warning: nothing was run; pass a scenario file or one of these names", err=True)
        _list_scenarios(output)
        return
    path = _scenario_path(scenario)
    with exit_on_bad_policy():
        loaded = read_scenario(path)
    if print_only:
        for warning in describe_unreadable_objectives(loaded):
            echo(f"warning: {warning}", err=True)
        echo_document(read_yaml_text(path))
        return
    refuse_overwriting(html, inputs=(path, policy, compare))
    scales = loaded.autoscaler is not None
    notes = [*SCENARIO_NOTES, AUTOSCALER_NOTE] if scales else [*SCENARIO_NOTES]
    if not policy:
        notes.insert(0, _describe_default_policy(loaded))
    first = _named_policy(policy, enforce=enforce) if policy else ("Bayplan", _default_policy(loaded))
    second = _named_policy(compare, enforce=enforce) if compare else ("kube-scheduler alone", None)
    holds = any(tried is not None and tried.drains.enabled for _, tried in (first, second))
    report = TrialReport(
        source=scenario,
        seed=seed,
        duration=loaded.duration,
        notes=notes,
        description=loaded.description,
    )

    def open_trial(tried: Policy | None) -> Trial:
        return ScenarioTrial(loaded, tried or first[1], seed=seed, installed=tried is not None, downtime=holds)

    _run_and_print(report, [first, second], open_trial, html=html, output=output)


@click.command(epilog=examples("bayplan replay hour.jsonl --enforce"))
@click.argument("file", type=click.Path(exists=True, path_type=Path))
@env_option(
    "--policy",
    type=POLICY_NAME,
    default=DEFAULT_PRESET,
    show_default=True,
    help="Policy file or preset.",
)
@_compare_option
@_enforce_option
@click.option("--keep-schedulers", is_flag=True, help="Leave out pods whose scheduler is not in the policy's scope.")
@whole_option
@_seed_option
@html_option
@output_option
def replay(  # noqa: PLR0913  # one argument an option, as click has it
    file: Path,
    *,
    policy: Path,
    compare: Path | None,
    enforce: bool,
    keep_schedulers: bool,
    seed: int,
    html: Path | None,
    output: str,
    whole: bool = False,
) -> None:
    """Replay a recording to see what a policy would have done.

    FILE comes from `bayplan record`, `bayplan snapshot save` or kubectl. Bayplan runs on a simulated copy of the
    cluster, and does not contact the real one.
    """
    refuse_overwriting(html, inputs=(file, policy, compare))
    policies = [_named_policy(path, enforce=enforce) for path in (policy, compare) if path is not None]
    try:
        with progress(f"reading {file}"):
            recording = read_recording(file, whole=whole)
    except SnapshotErrors as errors:
        raise BadSnapshot(str(errors)) from errors
    report = TrialReport(
        source=str(file),
        seed=seed,
        start=recording.start,
        duration=recording.end - recording.start,
        notes=[*recording_notes(recording)],
    )

    def open_trial(tried: Policy) -> Trial:
        return ReplayTrial(recording, tried, seed=seed, enrol_all=not keep_schedulers)

    _run_and_print(report, policies, open_trial, html=html, output=output)
    if not recording.from_snapshot and any(outcome.missing_queries for outcome in report.outcomes):
        raise click.exceptions.Exit(Exit.BAD_SIGNALS)


def _list_scenarios(output: str) -> None:
    described = {name: read_scenario(path).description for name, path in shipped_scenarios().items()}
    lines = (f"{name:<17}{text}" for name, text in described.items())
    if output == "json":
        echo_document(json.dumps(described, indent=2))
    else:
        echo(*lines)


def _scenario_path(name: str) -> Path:
    shipped = shipped_scenarios()
    if name in shipped:
        return shipped[name]
    if not os.path.lexists(name):
        raise click.UsageError(f"there is no file {name}; the shipped scenarios are {', '.join(shipped)}")
    return Path(name)


def _named_policy(path: Path, *, enforce: bool) -> tuple[str, Policy]:
    policy = given_policy(path).policy
    return str(path), _enforcing(policy) if enforce else policy


def _enforcing(policy: Policy) -> Policy:
    enforcing = enforcing_in(policy, EVERYWHERE)
    return _consolidating(enforcing) if policy.plan.consolidation.enabled else enforcing


def _consolidating(policy: Policy) -> Policy:
    consolidation = policy.plan.consolidation.model_copy(update={"mode": "enforce"})
    return policy.model_copy(update={"plan": policy.plan.model_copy(update={"consolidation": consolidation})})


def _describe_default_policy(scenario: ScenarioSpec) -> str:
    """Name the policy that runs without `--policy`, and what it gains for the scenario."""
    additions = ["consolidation"] if scenario.autoscaler is not None else []
    if scenario.uses_hardware_counters:
        additions.append("metrics of the cache and the memory bandwidth")
    more = f", with {' and '.join(additions)}" if additions else ""
    return f"Bayplan enforces the preset {DEFAULT_PRESET}{more}; --policy chooses another."


def _default_policy(scenario: ScenarioSpec) -> Policy:
    policy = _enforcing(load_preset(DEFAULT_PRESET).policy)
    if scenario.uses_hardware_counters:
        policy = _with_hardware_counters(policy)
    return policy if scenario.autoscaler is None else _consolidating(policy)


def _with_hardware_counters(policy: Policy) -> Policy:
    known = load_preset(_PRESET_WITH_COUNTERS).policy.signals.resources
    resources = policy.signals.resources | {name: known[name] for name in (CACHE, BANDWIDTH)}
    return policy.model_copy(update={"signals": policy.signals.model_copy(update={"resources": resources})})


def _run_and_print[Tried: Policy | None](
    report: TrialReport,
    policies: Sequence[tuple[str, Tried]],
    open_trial: Callable[[Tried], Trial],
    *,
    html: Path | None,
    output: str,
) -> None:
    solves = any(
        policy is not None and policy.keeps_planner_ready and policy.plan.solver != "command" for _, policy in policies
    )
    if solves and importlib.util.find_spec("ortools") is None:
        raise NotInstalled(f"plans need OR-Tools: {INSTALL_OPTIMISER}, or use a policy with plans disabled")
    set_up_logging(LogLevel.ERROR, LogFormat.TEXT)  # the report has the decisions; a crashed cycle must still show
    stop = stop_on_signals()
    pages = []
    for name, policy in policies:
        with interruptible(), progress(f"{name}: setting up"):
            trial = open_trial(policy)
        with closing(trial.cluster):
            collector = OutcomeCollector(trial, name=name, policy=policy)
            if html is not None:
                pages.append(PageRecorder(trial.cluster, name=name, policy=None if policy else dump(trial.policy)))
            _run(trial, name, page=pages[-1] if pages else None, stop=stop)
            report.outcomes.append(collector.finish())
            if isinstance(trial, ReplayTrial) and trial.overload.measured:
                report.outcomes[-1].overload = trial.overload
    try:
        if html is not None:  # first, so that a closed pipe does not lose the page
            _write_page(html, pages, report)
    finally:
        if output == "json":
            echo_document(json.dumps(report_as_dict(report), indent=2))
        else:
            print_report(report, console())


def _write_page(html: Path, pages: Sequence[PageRecorder], report: TrialReport) -> None:
    totals = [*total_rows(report.outcomes)]
    description = report.description or " ".join(report.conclusions())
    summary = RunSummary(description=description, totals=totals, warnings=[*report.warnings()])
    with exit_on_unwritable(html):
        write_page(html, pages, title=Path(report.source).name, notes=report.notes, summary=summary)


def _run(trial: Trial, name: str, *, page: PageRecorder | None, stop: Event) -> None:
    clock = trial.cluster.clock
    began = clock.monotonic()
    with progress(name) as task:
        task.share = lambda: (clock.monotonic() - began) / max(1.0, trial.duration)
        for events in trial.steps():
            if stop.is_set():
                raise click.exceptions.Exit(Exit.INTERRUPTED)
            if page is not None:
                page.capture(events)
            trial.cluster.server.calls.clear()  # the log would grow with the length of the trial
