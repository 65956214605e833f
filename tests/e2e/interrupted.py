"""`bayplan descheduler` that stops at a chosen moment of its work: `python -m tests.e2e.interrupted`.

The first argument says when: `stop-before` or `stop-after` its first eviction, its second (`stop-before:2`), or the
write that gives a plan a phase (`stop-before:Evicting`), the patch that detaches a pod (`stop-after:detach`), or the
third write to a pod, record or hold (`stop-after:write-3`). `lose-after` loses the answer instead of stopping, and
commas separate several moments. The rest is the command line. The signal is real: the kernel stops the process in the
middle of its work.
"""

import functools
import os
import signal
import sys
import time
from pathlib import Path
from typing import Any

from bayplan import cli
from bayplan.services import descheduler
from sources.kube.api import ApiResponse, TimedOut
from sources.kube.client import KubeClient

# How a test starts this in the place of the command `bayplan`.
INTERRUPTED = (sys.executable, "-m", "tests.e2e.interrupted")
# Another thread may take the signal, and this one would go on until the whole process has stopped.
_TAKES_EFFECT = 0.1


class Interrupted(KubeClient):
    """The API client, with a signal to ourselves at each of some moments."""

    def __init__(self, kubeconfig: Path | None, moment: str, *, trim: bool, context: str | None) -> None:
        super().__init__(kubeconfig, trim=trim, context=context)
        self._moments = [_Moment(words) for words in moment.split(",")]

    def request(self, method: str, path: str, **options: Any) -> ApiResponse:
        """Make the call, and be interrupted where it is the one."""
        reached = [moment for moment in self._moments if moment.is_reached(method, path, options)]
        for moment in reached:
            moment.interrupt("before")
        answer = super().request(method, path, **options)
        for moment in reached:
            moment.interrupt("after")
        return answer


class _Moment:
    """Before or after one call, which is found by counting the calls of its kind."""

    def __init__(self, moment: str) -> None:
        words, _, what = moment.partition(":")
        self._how, _, self._when = words.partition("-")
        self._what, _, number = ("", "", what) if what.isdigit() else what.partition("-")
        self._calls = int(number or 1)

    def is_reached(self, method: str, path: str, options: dict[str, Any]) -> bool:
        meant = self._is_meant(method, path, options)
        self._calls -= meant
        return meant and self._calls == 0

    def _is_meant(self, method: str, path: str, options: dict[str, Any]) -> bool:
        writes = method != "GET" and "dryRun" not in (options.get("query") or {})
        match self._what:
            case "" | "eviction":
                return path.endswith("/eviction")
            case "detach":
                return writes and method == "PATCH" and "/pods/" in path
            case "write":
                return writes and ("/pods/" in path or "/evictionrecords" in path or "/evictionholds" in path)
        return self._writes_phase(path, options.get("body"))

    def _writes_phase(self, path: str, body: Any) -> bool:
        written = body.get("status") if isinstance(body, dict) and "/placementplans" in path else None
        return isinstance(written, dict) and written.get("phase") == self._what

    def interrupt(self, when: str) -> None:
        if when == self._when:
            if self._how == "lose":
                raise TimedOut("the answer was lost")
            os.kill(os.getpid(), signal.SIGSTOP)
            time.sleep(_TAKES_EFFECT)


def main(moment: str, arguments: list[str]) -> None:
    """Run the command with the interrupted client."""
    # the command looks its way to the API up by this name; there is no other way into a process that starts by itself
    vars(descheduler)["connect"] = functools.partial(Interrupted, moment=moment)
    cli.main(arguments)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
