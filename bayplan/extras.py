"""Says how to install an optional dependency, in a way that works for this copy of the command."""

import shlex

from bayplan.checkout import find_checkout
from bayplan.helm import is_published
from policies.values.formatting import INSTALL_OPTIMISER


def how_to_install_solver() -> str:
    """Return the step that adds the extra `optimiser` to this command."""
    if is_published():
        return "run `pipx install --force 'bayplan[optimiser]'`"
    checkout = find_checkout()
    if checkout is None:
        return INSTALL_OPTIMISER
    return f"run `pipx install --force {shlex.quote(f'{checkout}[optimiser]')}`"
