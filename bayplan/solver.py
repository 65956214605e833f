"""Opens the solver for the commands that compute a plan. It is slow to import."""

from bayplan.exits import NotInstalled
from descheduler.solver.opening import GuardedSolver, open_solver
from policies.model.policy import Policy
from policies.values.formatting import INSTALL_OPTIMISER


def require_solver(policy: Policy) -> GuardedSolver:
    """Return the policy's solver, or raise `NotInstalled` if it needs OR-Tools and OR-Tools is missing."""
    try:
        return open_solver(policy.plan, resident=False)
    except ModuleNotFoundError as missing:
        if (missing.name or "").partition(".")[0] != "ortools":
            raise
        raise NotInstalled(
            f"solver {policy.plan.solver} needs OR-Tools, which is not installed; "
            f"{INSTALL_OPTIMISER}, or choose --solver command"
        ) from missing
