"""What each exit code of `bayplan` means."""

from collections.abc import Mapping
from typing import Final

from bayplan.exits import Exit

MEANINGS: Final[Mapping[Exit, str]] = {
    Exit.OK: "Success, possibly with warnings. A service also exits with 0 after SIGTERM.",
    Exit.INTERNAL: "A bug, a port that is in use, or a full disk. Also, a check of `demo` failed, or `give-back` left "
    "something behind.",
    Exit.USAGE: "The arguments are wrong, the named object does not exist, or the solver is not installed.",
    Exit.BAD_POLICY: "The policy or scenario is invalid or unreadable. Each error is printed as "
    "`file:line: path: message`.",
    Exit.NO_LEASE: "`descheduler run --once` did nothing, because another process is the leader.",
    Exit.UNREACHABLE: "The Kubernetes API is unreachable or denies the request, or a part of Bayplan that the command "
    "needs is not installed. The services wait for the API instead.",
    Exit.BAD_SNAPSHOT: "An input file is invalid, or `replay` got only a part of a cluster.",
    Exit.NO_SIGNALS: "No metric could be read. Check `signals.prometheus`. `descheduler run --once` still makes plans.",
    Exit.BAD_SIGNALS: "`policy check --live` found an unusable metric, or `replay` needs a query that was not "
    "recorded.",
    Exit.UNHEALTHY: "`doctor` found an error.",
    Exit.UNCHECKED: "`doctor` found no error, but could not run every check.",
    Exit.INTERRUPTED: "You pressed Ctrl-C. `record` and `plan solve` instead keep what they have, and exit with 0.",
    Exit.OUTPUT_CLOSED: "The reader closed the output, as `head` does in a pipe.",
}
