"""`python -m controlplane.autoscaler`: build Cluster Autoscaler and print its path."""

import functools
import sys

from controlplane import build
from controlplane.autoscaler import software


def main() -> int:
    """Build it if it is missing; 1 if that fails."""
    try:
        binary = software.ensure(functools.partial(print, flush=True))
    except (build.BuildError, build.ToolchainError) as error:
        print(f"autoscaler: {error}", file=sys.stderr)
        return 1
    print(f"autoscaler: {binary}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
