"""Kill the descheduler at random writes while it surges, and audit each run. Exits with 1 if anything is found."""

import argparse
import logging
import sys
from collections import Counter
from collections.abc import Sequence

from evaluation.crashes.runs import run


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.crashes", description=__doc__)
    parser.add_argument("--runs", type=int, default=2000, help="number of runs (default: 2000)")
    parser.add_argument("--seed", type=int, default=1, help="seed of the first run (default: 1)")
    parser.add_argument("--swaps", action="store_true", help="reserve destinations, and make pods trade places")
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    given = parser.parse_args(arguments)
    logging.basicConfig(level=logging.INFO if given.log else logging.CRITICAL)
    counts: Counter[str] = Counter()
    failed = 0
    for seed in range(given.seed, given.seed + given.runs):
        result = run(seed, swaps=given.swaps)
        counts += result.counts
        failed += bool(result.findings)
        for finding in result.findings:
            print(f"seed {seed}: {finding}", flush=True)
    for name, count in sorted(counts.items()):
        print(f"{count:7,} {name}")
    print(f"{failed:,} of {given.runs:,} runs had findings")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
