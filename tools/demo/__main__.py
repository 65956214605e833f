"""`python -m demo`: builds and starts what is needed, tells the story, ends everything; 1 if it did not come true."""

import argparse
import sys
from collections.abc import Sequence
from typing import Final

from rich.console import Console

from controlplane.api import ApiRefusedError
from controlplane.build import BuildError, ToolchainError
from controlplane.processes import ProgramError
from controlplane.waiting import NotInTimeError
from demo import display
from demo.display import DemoClock
from demo.results import Results
from demo.setup import LiveDemoCluster, start_environment
from demo.story import ClusterDemoScenario

_INTERRUPTED: Final = 130


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the demonstration; 0 if all came true, 1 if not, 130 after Ctrl-C."""
    parser = argparse.ArgumentParser(prog="python -m demo", description=__doc__)
    parser.add_argument("--plain", action="store_true", help="print lines even on a terminal")
    parser.add_argument("--keep", action="store_true", help="keep the folder with all logs, and say where it is")
    given = parser.parse_args(arguments)
    console, clock = display.console(), DemoClock()
    try:
        found = _run(console, clock, plain=given.plain, keep=given.keep)
    except KeyboardInterrupt:
        console.print("interrupted; everything that was started has been ended")
        return _INTERRUPTED
    except (BuildError, ToolchainError, ProgramError, NotInTimeError, ApiRefusedError, OSError) as error:
        console.print(f"the demonstration ended early: {error}", markup=False)
        return 1
    console.print(display.ending(found))
    console.print(verdict(found), markup=False)
    return 0 if found.came_true else 1


def _run(console: Console, clock: DemoClock, *, plain: bool, keep: bool) -> Results:
    lines = display.LineDisplay(console, clock)
    with start_environment(lines.tell, keep=keep) as built:
        with display.display(console, clock, plain=plain) as shown:
            found = ClusterDemoScenario(LiveDemoCluster(built), shown, clock).tell()
        lines.tell("ending everything that was started")
    return found


def verdict(found: Results) -> str:
    """Return the last line."""
    if found.failure:
        return f"The story broke off after {found.seconds:.0f} s: {found.failure}"
    told = f"told in {found.seconds:.0f} s"
    return f"All of it came true, {told}." if found.came_true else f"Not all of it came true, {told}: see FALSE above."


if __name__ == "__main__":
    sys.exit(main())
