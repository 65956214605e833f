"""`bayplan plan show` and `abort`: inspect the placement plans that a cluster has stored, and stop one."""

from pathlib import Path

import click

from bayplan.cluster.access import cluster_connection
from bayplan.helm import VALUES_FILE
from bayplan.options import kubeconfig_option, namespace_option, output_option
from bayplan.tables import console
from bayplan.terminal import echo, echo_document
from descheduler.plans.printing import plans_as_json, print_plan, print_plans
from descheduler.plans.store import PlanSlotStore, PlanStore
from policies.plans.purposes.registry import purpose_of
from policies.values.plans import Plan
from sources.kube.api import KubeApi, NotFound
from sources.runtime import SystemClock


@click.command()
@click.argument("name", required=False)
@kubeconfig_option
@namespace_option
@output_option
def show(name: str | None, *, kubeconfig: Path | None, namespace: str, output: str) -> None:
    """Show the plan NAME and its steps. Without NAME, list all plans, newest first."""
    with cluster_connection(kubeconfig) as api:
        store = PlanStore(api, namespace=namespace, clock=SystemClock())
        plans = tuple(reversed(store.all())) if name is None else (_read_plan(store, name, namespace),)
    if output == "json":
        echo_document(plans_as_json(plans))
    elif name is None:
        print_plans(plans, console())
    else:
        print_plan(plans[0], console())


@click.command()
@click.argument("name", required=False)
@click.option(
    "--reason",
    default="asked for on the command line",
    help="Reason to record in the plan's status.",
)
@kubeconfig_option
@namespace_option
def abort(name: str | None, *, reason: str, kubeconfig: Path | None, namespace: str) -> None:
    """Abort the plan NAME, or else the active plan, before its next eviction.

    Pods that were already evicted are scheduled as usual. Another plan may follow after five minutes; `bayplan pause`
    prevents that. You need permission to patch `placementplans` in Bayplan's namespace.
    """
    with cluster_connection(kubeconfig) as api:
        plan = request_plan_abort(api, namespace, name=name, reason=reason)
    switch_off = purpose_of(plan.trigger).switch_off
    echo(
        f"abort requested: plan {plan.name} ({plan.phase}) will evict no more pods. A new plan may start in 5 min; "
        f'to prevent that, write `trigger: "off"` and `relief: false` under `policy.plan` into {VALUES_FILE}'
        + (f", and {switch_off}" if switch_off else "")
    )


def request_plan_abort(api: KubeApi, namespace: str, *, name: str | None, reason: str) -> Plan:
    """Request an abort of the named plan, or of the active one, and return the plan.

    Raises:
        UsageError: there is no such plan, or it has already ended.
    """
    clock = SystemClock()
    store = PlanStore(api, namespace=namespace, clock=clock)
    if name is None:
        name = PlanSlotStore(api, namespace=namespace, holder="", clock=clock).read().plan
        if name is None:
            raise click.UsageError(f"no active plan in {namespace}; nothing to abort")
    plan = _read_plan(store, name, namespace)
    if not plan.phase.ended:
        try:
            plan = store.ask_to_abort(plan, reason)
        except NotFound as gone:
            raise click.UsageError(f"plan {name} has already ended: it found no improvement and was deleted") from gone
    if plan.phase.ended:  # it may have ended since it was read
        raise click.UsageError(f"plan {name} has already ended: {plan.phase}")
    return plan


def _read_plan(store: PlanStore, name: str, namespace: str) -> Plan:
    plan = store.read(name)
    if plan is None:
        raise click.UsageError(f"there is no plan {name!r} in {namespace}; `bayplan plan show` lists them")
    return plan
