"""Kill the services at random writes during surges and drains. Exits with 1 on any finding."""

import argparse
import sys
from collections.abc import Sequence
from functools import partial

from evaluation.crashes.runs import run
from evaluation.seeds import play_seeds
from evaluation.tally import Tally


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.crashes", description=__doc__)
    parser.add_argument("--runs", type=int, default=2000, help="number of runs (default: 2000)")
    parser.add_argument("--seed", type=int, default=1, help="seed of the first run (default: 1)")
    parser.add_argument("--relief", action="store_true", help="reserve destinations, and make pods trade places")
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    parser.add_argument("--jobs", type=int, help="runs at once (default: one per core)")
    given = parser.parse_args(arguments)
    seeds, tally = range(given.seed, given.seed + given.runs), Tally()
    play = partial(run, relief=given.relief)
    for seed, result, incidents in play_seeds(play, seeds, jobs=given.jobs, log=given.log):
        tally.add(seed, [*result.findings, *incidents], result.counts)
    return tally.finish()


if __name__ == "__main__":
    sys.exit(main())
