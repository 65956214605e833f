"""Soak a disturbed cluster with every feature on, and with the preset alone.

Even seeds leave a namespace out of the list enforce.
Exits with 1 on any finding. A missed goal is only printed.
"""

import argparse
import sys
from collections.abc import Callable, Sequence
from functools import partial

from evaluation.seeds import play_seeds
from evaluation.soak.comparison import SoakPair, run_pair, totals
from evaluation.soak.runs import Soak, run
from evaluation.soak.setting import STEERINGS
from evaluation.tally import Tally


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.soak", description=__doc__)
    parser.add_argument("--runs", type=int, default=20, help="number of seeds (default: 20)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--minutes", type=float, default=180, help="how long disturbances begin (default: 180)")
    parser.add_argument("--no-comparison", action="store_true", help="skip the runs under the preset alone")
    parser.add_argument("--steering", choices=STEERINGS, default="extender", help="what steers (default: extender)")
    parser.add_argument("--story", action="store_true", help="print the disturbances, moves, plans and nodes")
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    parser.add_argument("--jobs", type=int, help="seeds at once (default: one per core)")
    given = parser.parse_args(arguments)
    seeds = range(given.seed, given.seed + given.runs)
    tally, pairs = Tally(), list[SoakPair]()
    # A worker that is not forked cannot import a function from `__main__`.
    runner: Callable[..., Soak | SoakPair] = run if given.no_comparison else run_pair
    play = partial(runner, minutes=given.minutes, steering=given.steering)
    for seed, played, incidents in play_seeds(play, seeds, jobs=given.jobs, log=given.log):
        lines = [*played.story] if given.story else []
        if isinstance(played, SoakPair):
            pairs.append(played)
            lines += (f"note: {one}" for one in played.setbacks())
        for line in lines:
            print(f"seed {seed}: {line}")
        tally.add(seed, [*played.findings, *incidents], played.counts)
    for total in totals(pairs) if pairs else ():
        print(f"goal {'met' if total.met else 'missed'}: {total.text}")
    return tally.finish()


if __name__ == "__main__":
    sys.exit(main())
