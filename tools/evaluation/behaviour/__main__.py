"""Record seeded runs, one text file each. `diff -r` of two folders shows every change of behaviour."""

import argparse
import logging
import sys
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from evaluation.behaviour.recording import record
from evaluation.behaviour.seeds import USUAL_SEEDS, scene_of
from evaluation.incidents import watching


def _seeds(text: str) -> range:
    first, *rest = map(int, text.split(":"))
    return range(first, *rest or [first + 1])


def main(arguments: Sequence[str] | None = None) -> int:
    """Record the seeds, and print in how many runs each thing occurred. Return 1 if a service had an incident."""
    parser = argparse.ArgumentParser(prog="python -m evaluation.behaviour", description=__doc__)
    parser.add_argument("folder", type=Path, help="where to write the recordings")
    end = USUAL_SEEDS.stop
    about = f"each a SEED or FIRST:END[:STEP]; 0:{end}:5 is a sample of every scene (default: 0:{end})"
    parser.add_argument("--seeds", type=_seeds, nargs="+", default=[USUAL_SEEDS], help=about)
    given = parser.parse_args(arguments)
    logging.disable(logging.WARNING)
    given.folder.mkdir(parents=True, exist_ok=True)
    counts: Counter[str] = Counter()
    seeds = sorted(set().union(*given.seeds))
    had_incident = False
    for seed in seeds:
        with watching() as collector:
            recording = record(seed)
            for incident in collector.take():
                print(f"seed {seed}: {incident}")
                had_incident = True
        (given.folder / f"{seed:03}-{scene_of(seed).__name__}.txt").write_text("\n".join([*recording.lines, ""]))
        counts.update(recording.occurred)
    for name, count in sorted(counts.items()):
        print(f"{count:4} {name}")
    print(f"recorded {len(seeds)} runs in {given.folder}")
    return int(had_incident)


if __name__ == "__main__":
    sys.exit(main())
