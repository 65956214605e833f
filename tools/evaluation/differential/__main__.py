"""Play the same evictions without and with Bayplan. Exits with 1 on any harm that is no named exception."""

import argparse
import sys
from collections import Counter
from collections.abc import Sequence
from functools import partial

from evaluation.differential.judging import judge_seed
from evaluation.seeds import play_seeds
from evaluation.tally import Tally


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.differential", description=__doc__)
    parser.add_argument("--runs", type=int, default=500, help="number of seeds (default: 500)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--drains-only", action="store_true", help="play a policy that only holds drains")
    parser.add_argument("--timeline", action="store_true", help="print each scene, and what happened in both runs")
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    parser.add_argument("--jobs", type=int, help="seeds at once (default: one per core)")
    given = parser.parse_args(arguments)
    seeds, tally = range(given.seed, given.seed + given.runs), Tally()
    play = partial(judge_seed, whole_preset=not given.drains_only)
    for seed, result, incidents in play_seeds(play, seeds, jobs=given.jobs, log=given.log):
        if given.timeline:
            print(result.timeline)
        for name, text in result.exceptions:
            print(f"seed {seed}: exception ({name}): {text}")
        exceptions = Counter(f"exceptions: {name}" for name, _ in result.exceptions)
        tally.add(seed, [*result.findings, *incidents], result.counts + exceptions)
    return tally.finish()


if __name__ == "__main__":
    sys.exit(main())
