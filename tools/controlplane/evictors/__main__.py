"""`python -m controlplane.evictors`: build VPA and the descheduler, install Ansible, and print their folders."""

import functools
import sys

from controlplane import build
from controlplane.evictors import ansible, software

if __name__ == "__main__":
    try:
        for ensure in (software.ensure, ansible.ensure):
            print(f"evictors: {ensure(functools.partial(print, flush=True))}")
    except (build.BuildError, build.ToolchainError) as error:
        sys.exit(f"evictors: {error}")
