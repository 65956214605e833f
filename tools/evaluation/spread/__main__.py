"""Play the same cluster and events without and with Bayplan. Exits with 1 if Bayplan places worse without a reason."""

import argparse
import sys
from collections.abc import Sequence
from functools import partial

from evaluation.seeds import play_seeds
from evaluation.spread.judging import Judgement, judge_seed
from evaluation.spread.summary import summarise


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.spread", description=__doc__)
    parser.add_argument("--runs", type=int, default=35, help="number of seeds (default: 35)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--details", action="store_true", help="also print each move, and the losses that had a reason")
    parser.add_argument(
        "--no-drain-webhook", action="store_true", help="do not delay the autoscaler's drains, to see placement alone"
    )
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    parser.add_argument("--jobs", type=int, help="seeds at once (default: one per core)")
    options = parser.parse_args(arguments)

    seeds = range(options.seed, options.seed + options.runs)
    play = partial(judge_seed, with_drain_webhook=not options.no_drain_webhook)
    judgements = []
    has_failed = False
    for seed, judgement, incidents in play_seeds(play, seeds, jobs=options.jobs, log=options.log):
        findings = [*judgement.findings, *incidents]
        has_failed = has_failed or bool(findings)
        print(f"seed {seed}: {'failed' if findings else 'passed'} ({judgement.scene})")
        for finding in findings:
            print(f"  FINDING: {finding}")
        if options.details:
            _print_details(judgement)
        sys.stdout.flush()  # an interrupted run should still tell something
        judgements.append(judgement)
    print(summarise(judgements))
    return 1 if has_failed else 0


def _print_details(judgement: Judgement) -> None:
    for move in judgement.bayplan.moves:
        print(f"  move: at {move.second:.0f} s, {move.rule} moved {move.pod} off {move.source}")
    for loss in judgement.losses:
        if loss.is_justified:
            print(f"  loss: {loss.text}")


if __name__ == "__main__":
    sys.exit(main())
