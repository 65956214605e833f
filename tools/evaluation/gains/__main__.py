"""Compare the gain that Bayplan claims with the true one.

Exits with 1 if any claim is over a fifth too high, or if a service had an incident.
"""

import argparse
import sys
from collections import defaultdict
from collections.abc import Sequence
from functools import partial

from evaluation.gains.runs import Claim, judge_seed, layout_of
from evaluation.gains.scenes import kind_of
from evaluation.seeds import play_seeds


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each one's claims and the sums."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.gains", description=__doc__)
    parser.add_argument("--runs", type=int, default=42, help="number of seeds (default: 42)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--minutes", type=int, default=120, help="simulated time of a run (default: 120)")
    parser.add_argument("--jobs", type=int, help="seeds at once (default: one per core)")
    given = parser.parse_args(arguments)
    seeds, found = range(given.seed, given.seed + given.runs), defaultdict[str, list[Claim]](list)
    print("seconds claimed/true: overload and objectives when enforcing, then when observing; ! is too high")
    play = partial(judge_seed, minutes=given.minutes)
    had_incident = False
    for seed, claims, incidents in play_seeds(play, seeds, jobs=given.jobs, log=False):
        cells = (f"{one.claimed:6.0f}/{one.true:<6.0f}{'!' if one.is_too_high else ' '}" for one in claims)
        print(f"{seed:4} {kind_of(seed):11} {layout_of(seed):14}", *cells, flush=True)
        for incident in incidents:
            print(f"seed {seed}: {incident}")
            had_incident = True
        for one in claims:
            found[f"{one.figure}, {one.mode}"].append(one)
    for name, claims in found.items():
        claimed, true = sum(one.claimed for one in claims), sum(one.true for one in claims)
        share, too_high = f" ({claimed / true:.0%})" if true > 0 else "", sum(one.is_too_high for one in claims)
        print(f"{name}: {claimed:.0f} of {true:.0f} claimed{share}; too high in {too_high} runs")
    return int(had_incident or any(one.is_too_high for claims in found.values() for one in claims))


if __name__ == "__main__":
    sys.exit(main())
