"""`bayplan plan solve` and `bayplan plan replay`: run a solver without changing the cluster."""

import json
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, Literal

import click

from bayplan.cluster.access import cluster_connection, live_policy, live_snapshot
from bayplan.cluster.policy_choice import ChosenPolicy, as_if_installed, given_policy
from bayplan.exits import BadSnapshot
from bayplan.fewer_nodes.search import (
    DEFAULT_PAST_DAYS,
    Search,
    consolidate_inputs,
    needs_use,
    why_not_judged,
    why_requests_mislead,
)
from bayplan.gathering.inputs import read_saved
from bayplan.gathering.reading import read_cluster
from bayplan.interrupts import stop_on_signals
from bayplan.options import (
    check_whole,
    duration,
    examples,
    kubeconfig_option,
    namespace_option,
    policy_option,
    whole_option,
    wide_output_option,
)
from bayplan.plan import consolidation
from bayplan.solver import require_solver
from bayplan.tables import console
from bayplan.terminal import echo, echo_document, progress
from descheduler.plans.dry_run import DryRunner
from descheduler.plans.printing import as_json, print_room, print_tables
from descheduler.plans.problem.by_purpose import ComputedPlan
from descheduler.solver import protocol
from descheduler.solver.opening import replay as replay_lines
from descheduler.solver.solution import LARGEST
from policies.model.enforcing import describe_reach
from policies.model.policy import Policy
from policies.plans.observed import unlisted_in
from policies.values.formatting import printable
from sources.input_files import InputError, read_input
from sources.runtime import SystemClock
from sources.snapshots.reading import SnapshotErrors, read_snapshot
from sources.snapshots.snapshot import Snapshot

solver_option: Final = click.option(
    "--solver",
    type=click.Choice(("bayplan", "released", "repaired", "command"), case_sensitive=False),
    help="Solver to use. Default: the policy's `plan.solver`.",
)


def with_plan_overrides(policy: Policy, changes: Mapping[str, Any]) -> Policy:
    """Return the policy with command-line overrides applied to its `plan` section."""
    given = {name: value for name, value in changes.items() if value is not None}
    plan = policy.plan.model_copy(update=given)
    if plan.solver == "command" and not plan.command:
        raise click.UsageError("--solver command requires plan.command in the policy")
    return policy.model_copy(update={"plan": plan})


def _price(_ctx: click.Context, _param: click.Parameter, text: str | None) -> int | Literal["any"] | None:
    """Parse `--price`: a number of disruptions, or `any`."""
    if text is None:
        return None
    if text.lower() == "any":
        return "any"
    if not text.isdecimal() or int(text) > LARGEST:
        raise click.BadParameter(f"expected an integer from 0 to {LARGEST} or 'any', got {text!r}")
    return int(text)


@click.command(epilog=examples("bayplan plan solve --live", "bayplan plan solve --live --consolidate --max-nodes 2"))
@click.argument("snapshot", type=click.Path(exists=True, path_type=Path), required=False)
@click.option(
    "--live",
    is_flag=True,
    is_eager=True,
    help="Read the live cluster instead of a snapshot.",
)
@click.option(
    "--consolidate", is_flag=True, help="Find the nodes that could be emptied, instead of placing pending pods."
)
@click.option("--max-nodes", type=click.IntRange(min=1), metavar="N", help="With --consolidate, empty at most N nodes.")
@whole_option
@policy_option
@kubeconfig_option
@namespace_option
@click.option(
    "--time-limit",
    callback=duration,
    metavar="DURATION",
    help="Time limit per solve. Default: the policy's `plan.timeLimit`.",
)
@click.option(
    "--order",
    type=click.Choice(["placement-first", "frozen"], case_sensitive=False),
    help="Whether a pod may move for one of lower priority (`placement-first`) or not. Default: the policy's "
    "`plan.order`.",
)
@click.option(
    "--price",
    callback=_price,
    metavar="PODS",
    help="The most moves that scheduling one more pod may take, or `any`. Default: the policy's `plan.price`.",
)
@solver_option
@click.option(
    "--seed",
    type=click.IntRange(0, LARGEST),
    default=1,
    show_default=True,
    help="Random seed for the solver. Results may still vary if the time limit is reached.",
)
@click.option(
    "--no-curve",
    "alone",
    is_flag=True,
    help="Skip the comparison with other values of --price, which only -o wide and -o json show.",
)
@wide_output_option
def solve(  # noqa: PLR0913  # one parameter an option, all by keyword
    snapshot: Path | None,
    *,
    live: bool,
    consolidate: bool,
    max_nodes: int | None,
    policy: Path | None,
    kubeconfig: Path | None,
    namespace: str,
    time_limit: float | None,
    order: str | None,
    price: int | Literal["any"] | None,
    solver: str | None,
    seed: int,
    alone: bool,
    output: str,
    whole: bool = False,
) -> None:
    """Compute and print a plan for SNAPSHOT or the live cluster (dry run).

    The plan shows which pods would move so that Pending pods fit, or to free the capacity of `plan.keepRoom`. `-o wide`
    adds the solver's figures, and the result at other values of `--price`.

    The command needs the extra `optimiser`.
    """
    if (snapshot is None) == (not live):
        given = "both" if live else "neither"
        raise click.UsageError(f"expected either SNAPSHOT or --live, got {given}")
    check_whole(whole=whole, live=live)
    if consolidate:
        _refuse_with_consolidate({"--order": order, "--price": price, "--solver": solver, "--no-curve": alone or None})
        search = Search(namespace=namespace, seed=seed, most_nodes=max_nodes, time_limit=time_limit)
        _consolidate(snapshot, kubeconfig, search, policy=policy, whole=whole, output=output)
        return
    if max_nodes is not None:
        raise click.UsageError("--max-nodes needs --consolidate")
    changes = {"time_limit": time_limit, "order": order, "price": price, "solver": solver}
    chosen = live_policy(policy, kubeconfig=kubeconfig, namespace=namespace) if live else given_policy(policy)
    chosen = as_if_installed(chosen)
    wanted = with_plan_overrides(_runnable_here(chosen), changes)
    if snapshot:
        taken = _read(snapshot, whole=whole)
    else:
        query = policy is not None or chosen.installed  # the default preset's address of Prometheus is only an example
        taken = live_snapshot(
            wanted, kubeconfig=kubeconfig, namespace=namespace, installed=chosen.installed, query=query
        )
    curve = not alone and output != "table"
    _plan(taken, wanted, namespace=namespace, seed=seed, curve=curve, output=output)


def _plan(snapshot: Snapshot, policy: Policy, *, namespace: str, seed: int, curve: bool, output: str) -> None:
    if snapshot.partial:
        _withhold(as_json(ComputedPlan(), ()), "No plan is made", snapshot.partial, output=output)
        return
    if policy.steers_by_webhook and not policy.plan.makes_room:
        echo("warning: steering.by is webhook, so such a plan needs a plan.trigger other than off", err=True)
    stop = stop_on_signals()
    bench = DryRunner(
        snapshot=snapshot,
        policy=policy,
        own_namespace=namespace,
        solver=require_solver(policy),
        clock=SystemClock(),
        seed=seed,
    )
    with progress("solving"):
        computed = bench.attempt(stop)
        verdict = bench.explain(computed, stop)
        points = tuple(bench.curve(computed, stop)) if computed.solution is not None and curve else ()
        room = bench.attempt_room(stop)
    why = bench.why_observed(computed)
    if output == "json":
        whole = json.loads(as_json(computed, points, verdict, room=room))
        unlisted = unlisted_in(computed.plan, policy) if computed.plan else []
        whole |= {"enforce": policy.enforce, "unlisted": unlisted, "whyObserved": why}
        echo_document(json.dumps(whole, indent=2))
    else:
        echo(describe_reach(policy) + (f". This plan would not be carried out: {why}" if why else "") + ".", "")
        print_tables(computed, points, console(), verdict, wide=output == "wide")
        if room is not None:
            print_room(room, console())


def _withhold(empty: str, what: str, partial: str, *, output: str) -> None:
    """Say that nothing follows from part of a cluster. `empty` is the JSON of an answer without moves."""
    why = f"{what}, because the room on the nodes is not known"
    if output == "json":
        echo(f"warning: {partial}", err=True)
        echo_document(json.dumps(json.loads(empty) | {"why": why, "partial": partial}, indent=2))
    else:
        echo(f"{why}.", partial)


def _runnable_here(chosen: ChosenPolicy) -> Policy:
    """Drop an installed policy's `plan.command`: a ConfigMap must not start a program on this machine."""
    plan = chosen.policy.plan
    if not chosen.installed or not plan.command:
        return chosen.policy
    echo("warning: plan.command is run only for a policy that is given with --policy", err=True)
    return with_plan_overrides(
        chosen.policy, {"command": (), "solver": "bayplan" if plan.solver == "command" else None}
    )


def _refuse_with_consolidate(options: Mapping[str, object]) -> None:
    for name, value in options.items():
        if value is not None:
            raise click.UsageError(f"{name} applies to plans for pending pods, not to --consolidate")


def _consolidate(
    path: Path | None, kubeconfig: Path | None, search: Search, *, policy: Path | None, whole: bool, output: str
) -> None:
    chosen = given_policy(policy)
    with ExitStack() as stack:
        if path is None:
            api = stack.enter_context(cluster_connection(kubeconfig))
            inputs, chosen = read_cluster(api, stack, namespace=search.namespace, given=chosen if policy else None)
        else:
            inputs = read_saved([path], stack, prometheus=None, whole=whole)
        chosen.announce()
        with progress("reading the nodes' use"):
            use = inputs.source.of_nodes(DEFAULT_PAST_DAYS * 86400.0, lambda _: None) if needs_use(inputs) else None
    echo(*(f"warning: {problem}" for problem in (*inputs.unknown, *(use.problems if use else ()))), err=True)
    stop_on_signals(search.stop)
    with progress("solving"):
        answer = consolidate_inputs(inputs, chosen, search, use=use)
    if why := why_not_judged(inputs):
        _withhold(consolidation.as_json(answer, inputs.cluster), "No node is judged", why, output=output)
        return
    if answer.failure:
        raise click.ClickException(f"the search failed: {answer.failure}")
    if why := why_requests_mislead(answer, inputs.cluster):
        answer = replace(answer, notes=(f"Whether the other nodes could bear it is not known: {why}", *answer.notes))
    if policy is None and not chosen.installed:
        answer = replace(answer, notes=(f"This uses {chosen}; --policy chooses another", *answer.notes))
    if output == "json":
        echo_document(consolidation.as_json(answer, inputs.cluster))
    else:
        echo(*consolidation.answer_lines(answer, chosen.policy))


def _read(path: Path, *, whole: bool) -> Snapshot:
    try:
        with progress(f"reading {path}"):
            snapshot = read_snapshot(path, whole=whole)
    except SnapshotErrors as errors:
        raise BadSnapshot(str(errors)) from errors
    echo(*(f"warning: {kind}: {why}" for kind, why in snapshot.lacks.items()), err=True)
    return snapshot


@click.command()
@click.argument("problem", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@policy_option
@solver_option
def replay(problem: Path, *, policy: Path | None, solver: str | None) -> None:
    """Run the solver again on a saved problem, and validate the result.

    PROBLEM is a file from `bayplan descheduler run --failed-solves`. The descheduler's log names it, and its Deployment
    keeps it in /dev/shm/failed-solves until the pod is deleted. The command also validates the solution that was
    rejected.
    """
    try:
        saved = protocol.decode_rejected(read_input(problem))
    except InputError as error:
        raise BadSnapshot(printable(f"{problem}: {error}")) from error
    except protocol.MalformedError as malformed:
        raise BadSnapshot("\n".join(printable(f"{problem}: {fault}") for fault in malformed.faults)) from malformed
    wanted = with_plan_overrides(given_policy(policy).policy, {"solver": solver})
    with progress("solving"):
        for line in replay_lines(saved, require_solver(wanted), stop_on_signals()):
            echo(line)
