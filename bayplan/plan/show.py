"""`bayplan plan show`: list and inspect a cluster's placement plans."""

from pathlib import Path

import click

from bayplan.cluster.access import cluster_connection
from bayplan.options import kubeconfig_option, namespace_option, output_option
from bayplan.tables import console
from bayplan.terminal import echo_document
from descheduler.plans.printing import plans_as_json, print_plan, print_plans
from descheduler.plans.store import PlanStore
from policies.values.plans import Plan
from sources.kube.api import KubeApi
from sources.runtime import SystemClock


@click.command()
@click.argument("name", required=False)
@kubeconfig_option
@namespace_option
@output_option
def show(name: str | None, *, kubeconfig: Path | None, namespace: str, output: str) -> None:
    """Show the plan NAME and its steps. Without NAME, list all plans, newest first."""
    with cluster_connection(kubeconfig) as api:
        plans = find_plans(api, namespace, name)
    output_plans(plans, single=name is not None, output=output)


def find_plans(api: KubeApi, namespace: str, name: str | None) -> tuple[Plan, ...]:
    """Return the named plan, or all plans, newest first.

    Raises:
        UsageError: there is no plan of that name.
    """
    store = PlanStore(api, namespace=namespace, clock=SystemClock())
    if name is None:
        return tuple(reversed(store.all()))
    plan = store.read(name)
    if plan is None:
        raise click.UsageError(f"there is no plan {name!r} in {namespace}; `bayplan plan show` lists them")
    return (plan,)


def output_plans(plans: tuple[Plan, ...], *, single: bool, output: str) -> None:
    """Print plans as JSON or as a table. With `single`, print the first plan in detail."""
    if output == "json":
        echo_document(plans_as_json(plans))
    elif single:
        print_plan(plans[0], console())
    else:
        print_plans(plans, console())
