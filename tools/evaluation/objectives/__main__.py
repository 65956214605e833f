"""Plays one run of the experiments on objectives, and prints its figures without saving them."""

import gc

import click

from controlplane.incidents.collecting import IncidentError
from evaluation.experiments import ExperimentRun, ResultsError
from evaluation.incidents import failing_on_incidents
from evaluation.objectives.runs import ARMS, HOURS, measure
from evaluation.recorded.traces import TRACES


@click.command()
@click.argument("arm", type=click.Choice([*ARMS]))
@click.argument("trace", type=click.Choice([*TRACES]))
@click.option("--seed", type=click.IntRange(0), default=3, show_default=True, help="Seeds 0 to 2 are published.")
@click.option("--hours", type=click.FloatRange(0, HOURS, min_open=True), default=HOURS, show_default=True)
def main(*, arm: str, trace: str, seed: int, hours: float) -> None:
    """Play one arm on one trace."""
    run = ExperimentRun(settings={"arm": arm, "hours": hours, "trace": trace}, seed=seed)
    try:
        with failing_on_incidents(str(run)):
            figures = measure(run)
    except (IncidentError, ResultsError) as error:
        raise click.ClickException(str(error)) from error
    click.echo(f"{run}: {' '.join(f'{name}={value:.4g}' for name, value in figures.items())}")


if __name__ == "__main__":
    gc.freeze()  # as in `make evaluate`
    gc.set_threshold(100_000)
    main()
