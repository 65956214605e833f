"""Bayplan's decision logic, written as pure functions.

Nothing in this package may read a clock, a file, the environment or the network, start a thread or log. `now` and
random seeds are passed as arguments. Results are immutable and include their reasons.
"""

from policies import _compat

_compat.install()
