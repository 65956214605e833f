"""Reads the policy file that a command is given, which may be Helm's values file by mistake."""

from pathlib import Path
from typing import Final

from policies.model.document import PolicyErrors, PolicyProblem
from policies.model.loading import LoadedPolicy
from sources.policy_file import read_policy

# Top-level values of the chart. Those that could be a misplaced setting of a policy, such as `surge`, are left out.
_CHART_VALUES: Final = frozenset(
    {"assessed", "layout", "policy", "policyText", "image", "descheduler", "extender", "kubelets", "monitoring", "page"}
)
_NOT_A_POLICY: Final = (
    "this key belongs in Helm's values.yaml, but the command expects a policy file. "
    "`helm upgrade` checks the policy in values.yaml before it applies anything. "
    "To use this command, copy `preset`, `enforce` and the settings below `assessed:` and `policy:` "
    "to the top level of a new file"
)


def read_given_policy(path: Path) -> LoadedPolicy:
    """Read and validate a policy file.

    Raises:
        PolicyErrors: the file is invalid. A values file gets one error, since the others only follow from that.
    """
    try:
        return read_policy(path)
    except PolicyErrors as errors:
        first = next((problem for problem in errors.problems if problem.path in _CHART_VALUES), None)
        if first is None:
            raise
        mistake = PolicyProblem(file=first.file, line=first.line, path=first.path, message=_NOT_A_POLICY)
        raise PolicyErrors([mistake]) from errors
