"""Play clusters whose usage misleads, without and with Bayplan. Exits with 1 if pods get less CPU or spread with it."""

import argparse
import sys
from collections.abc import Sequence
from statistics import fmean

from evaluation.seeds import play_seeds
from evaluation.spread.figures import Figure
from evaluation.troubles.judging import Judgement, judge_seed
from evaluation.troubles.scenes import Trouble


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the seeds, and print each finding and the totals."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.troubles", description=__doc__)
    parser.add_argument("--runs", type=int, default=30, help="number of seeds (default: 30)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--details", action="store_true", help="also print each move, and the losses that had a reason")
    parser.add_argument("--log", action="store_true", help="print the services' logs")
    parser.add_argument("--jobs", type=int, help="seeds at once (default: one per core)")
    options = parser.parse_args(arguments)

    seeds = range(options.seed, options.seed + options.runs)
    judgements = []
    failed = 0
    for seed, judgement, incidents in play_seeds(judge_seed, seeds, jobs=options.jobs, log=options.log):
        findings = [*judgement.findings, *incidents]
        failed += bool(findings)
        print(f"seed {seed}: {'failed' if findings else 'passed'} ({judgement.scene})")
        for finding in findings:
            print(f"  FINDING: {finding}")
        if options.details:
            _print_details(judgement)
        sys.stdout.flush()  # an interrupted run should still tell something
        judgements.append(judgement)
    print(f"\n{summarise(judgements)}\n\n{failed} of {len(judgements)} seeds had findings")
    return 1 if failed else 0


def summarise(judgements: Sequence[Judgement]) -> str:
    """Return a table with a row for each trouble. A seed with two troubles is in both rows."""
    groups = {str(trouble): [one for one in judgements if trouble in one.scene.troubles] for trouble in Trouble}
    lines = [
        f"{'':<28}{'% of wanted CPU':>18}{'% on fullest node':>20}",
        f"{'trouble':<14}{'seeds':>7}{'moves':>7}{'stock':>9}{'Bayplan':>9}{'stock':>11}{'Bayplan':>9}",
    ]
    for title, group in (groups | {"all": [*judgements]}).items():
        if group:
            arms = [one.stock for one in group], [one.bayplan for one in group]
            moves = sum(len(one.bayplan.moves) for one in group)
            got = "".join(f"{fmean(run.got for run in runs):>9.1f}" for runs in arms)
            piled = "".join(f"{fmean(run.spread[Figure.NODE_SHARE] for run in runs):>9.1f}" for runs in arms)
            lines.append(f"{title:<14}{len(group):>7}{moves:>7}{got}  {piled}")
    return "\n".join(lines)


def _print_details(judgement: Judgement) -> None:
    for name, run in (("stock", judgement.stock), ("Bayplan", judgement.bayplan)):
        print(f"  {name}: pods got {run.got:.2f}% of the CPU that they want, and {run.got_at_end:.2f}% at the end")
    for move in judgement.bayplan.moves:
        print(f"  move: at {move.second:.0f} s, {move.rule} moved {move.pod} off {move.source}")
    for loss in judgement.bayplan.losses:
        if loss.is_justified:
            print(f"  loss: {loss.text}")


if __name__ == "__main__":
    sys.exit(main())
