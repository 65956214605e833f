"""`python -m controlplane.nodes`: build and fetch what real nodes run, unless this machine cannot run them.

With the argument `virtual`, it also fetches the kernel of virtual nodes.
"""

import functools
import sys

from controlplane import build
from controlplane.nodes import machine, software
from controlplane.processes import ProgramError


def main() -> int:
    """Build what is missing; 1 if that fails."""
    if reason := machine.unsupported():
        print(reason)
        return 0
    say = functools.partial(print, flush=True)
    try:
        built = software.ensure(say)
        if sys.argv[1:] == ["virtual"]:
            software.ensure_guest(say)
    except (build.BuildError, build.ToolchainError, ProgramError) as error:
        print(f"nodes: {error}", file=sys.stderr)
        return 1
    print(f"nodes: {built.kubernetes.folder}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
