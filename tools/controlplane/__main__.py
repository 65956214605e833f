"""`python -m controlplane`: build the control-plane binaries and print their folder."""

import functools
import sys

from controlplane import build


def main() -> int:
    """Build what is missing; 1 if that fails."""
    try:
        binaries = build.ensure(functools.partial(print, flush=True))
    except (build.BuildError, build.ToolchainError) as error:
        print(f"control plane: {error}", file=sys.stderr)
        return 1
    print(f"control plane: {binaries.folder}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
