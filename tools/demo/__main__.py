"""Run the demo on a real control plane, then shut everything down. Exits with status 1 if a check fails."""

import argparse
import sys
from collections.abc import Sequence
from typing import Final

from rich.console import Console

from controlplane.api import ApiRefusedError
from controlplane.build import BuildError, ToolchainError
from controlplane.incidents.collecting import IncidentError, collecting, fail_on
from controlplane.processes import ProgramError
from controlplane.waiting import NotInTimeError
from demo import display
from demo.display import DemoClock
from demo.results import Results
from demo.setup import LiveDemoCluster, start_environment
from demo.story import ClusterDemoScenario

_INTERRUPTED: Final = 130


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the demo; return 0 if all checks pass, 1 if not, and 130 after Ctrl-C."""
    parser = argparse.ArgumentParser(prog="python -m demo", description=__doc__)
    parser.add_argument("--plain", action="store_true", help="print plain lines instead of live tables")
    parser.add_argument("--keep", action="store_true", help="keep the log folder and print its path")
    given = parser.parse_args(arguments)
    console, clock = display.console(), DemoClock()
    try:
        with collecting() as collector:
            found = _run(console, clock, plain=given.plain, keep=given.keep)
            fail_on(collector.take(), during="the demo")
    except KeyboardInterrupt:
        console.print("interrupted; all processes have been stopped")
        return _INTERRUPTED
    except (BuildError, ToolchainError, ProgramError, NotInTimeError, IncidentError, ApiRefusedError, OSError) as error:
        console.print(f"the demo failed: {error}", markup=False)
        return 1
    console.print(display.ending(found))
    console.print(verdict(found), markup=False)
    return 0 if found.came_true else 1


def _run(console: Console, clock: DemoClock, *, plain: bool, keep: bool) -> Results:
    lines = display.LineDisplay(console, clock)
    with start_environment(lines.tell, keep=keep) as built:
        with display.display(console, clock, plain=plain) as shown:
            found = ClusterDemoScenario(LiveDemoCluster(built), shown, clock).tell()
        lines.tell("stopping all processes")
    return found


def verdict(found: Results) -> str:
    """Return the last line."""
    if found.failure:
        return f"The demo failed after {found.seconds:.0f} s: {found.failure}"
    return f"All checks passed in {found.seconds:.0f} s." if found.came_true else "Some checks failed: see FALSE above."


if __name__ == "__main__":
    sys.exit(main())
