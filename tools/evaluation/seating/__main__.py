"""Plays single cases without saving them."""

from collections.abc import Sequence

import click

from evaluation.experiments import ExperimentRun, ResultsError
from evaluation.incidents import failing_on_incidents
from evaluation.seating.runs import CLUSTERS, LAYOUTS, draw_case, measure


@click.command()
@click.argument("cluster", type=click.Choice([*CLUSTERS]))
@click.argument("seeds", type=int, nargs=-1, required=True)
@click.option("--layout", type=click.Choice(LAYOUTS), default=LAYOUTS[0], show_default=True, help="What steers.")
def main(*, cluster: str, seeds: Sequence[int], layout: str) -> None:
    """Print each seed's workloads, Bayplan's Events and the figures."""
    for seed in seeds:
        try:
            case = draw_case(cluster, seed)
        except ResultsError as error:
            raise click.ClickException(str(error)) from error
        for index, app in enumerate(case.apps):
            click.echo(f"app{index}: {app}")
        click.echo(f"waiting: {case.waiting}, on nodes of {case.node}")
        run = ExperimentRun(settings={"cluster": cluster, "layout": layout}, seed=seed)
        with failing_on_incidents(str(run)):
            click.echo(f"{run}: {measure(run, click.echo)}")


if __name__ == "__main__":
    main()
