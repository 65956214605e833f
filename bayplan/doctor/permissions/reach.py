"""Checks that the admission policy `bayplan-reach` lets the descheduler act exactly where the policy does."""

from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, note, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.permissions import ADMISSION_API, NeededRight, is_allowed, why_unrestricted
from bayplan.installation.reach import STILL_OBSERVING, Reach, compare_lists, is_from_overlay, read_reach
from bayplan.installation.reader import DESCHEDULER, FOLLOW_POLICY, REAPPLY, InstallationReader
from policies.scope import protected_namespaces
from sources.kube.api import Forbidden
from sources.kube.surge.admission_policy import REACH

_BOUND_BY: Final = ("surge", "consolidation", "extender-nominate", "plan-keeper", "plan-nominate", "steering-gates")


def _denies(installation: InstallationReader, name: str) -> bool:
    binding = installation.find(f"{ADMISSION_API}/validatingadmissionpolicybindings/{name}")
    return binding is not None and "Deny" in binding["spec"].get("validationActions", ())


def check_reach(installation: InstallationReader) -> Iterator[Finding]:
    """Report an admission policy that refuses what the policy asks for, and note one that admits more."""
    policy = installation.policy
    yield from _check_existence(installation)
    if is_from_overlay(installation):  # the check `installation` reports it
        return
    try:
        reach = read_reach(installation)
    except Forbidden:  # no failure: without a component, no other check needs that right
        yield note(
            f"you may not read the admission policy {REACH}", "run `bayplan doctor` as an administrator to check it"
        )
        return
    if reach is None:
        yield note(
            f"the admission policy {REACH} is not in force, so only the policy limits where the descheduler acts",
            REAPPLY,
        )
        return
    if reach.observing and policy.acts:
        yield error(STILL_OBSERVING, FOLLOW_POLICY)
    else:
        yield from compare_lists(policy, reach)
    if policy.acts:
        yield from _check_protected(installation, reach)
    for component in _BOUND_BY:
        if _denies(installation, f"bayplan-{component}") and not _denies(installation, f"{REACH}-{component}"):
            yield warning(
                f"the ValidatingAdmissionPolicyBinding {REACH}-{component} is missing or does not deny", REAPPLY
            )


def _check_existence(installation: InstallationReader) -> Iterator[Finding]:
    policy = installation.policy
    for name in installation.absent_namespaces(policy):
        key = "enforce" if name in policy.enforce else "drains.enforce"
        fix = f"create the namespace, or correct `{key}` in {VALUES_FILE}"
        yield warning(f"{key}: the namespace {name} does not exist", fix)


def _check_protected(installation: InstallationReader, reach: Reach) -> Iterator[Finding]:
    policy = installation.policy
    wanted = protected_namespaces(policy, installation.namespace)
    if refused := sorted(filter(policy.acts_in, reach.protected - wanted)):
        yield error(
            f"the policy moves pods in {', '.join(refused)}, but the admission policy {REACH} refuses that",
            FOLLOW_POLICY,
        )
    unnamed = wanted - {*policy.drains.enforce}
    admitted = {*filter(reach.admits_moves, wanted), *filter(reach.admits_drains, unnamed)}
    if unrestricted := sorted(admitted if reach.has_lists else wanted - reach.protected):
        yield note(
            f"the policy protects {', '.join(unrestricted)}, but the admission policy {REACH} does not", FOLLOW_POLICY
        )


def check_nominations(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the right which `plan.nominate` needs has come without its admission policy."""
    policy = installation.policy
    if not policy.plan.nominate:
        return
    rights = [NeededRight("patch", "pods/status", namespace) for namespace in policy.scope.namespaces.include or ("",)]
    for account in installation.accounts_of(DESCHEDULER):
        try:
            why = why_unrestricted(installation, account, admission_policy="bayplan-plan-nominate")
        except Forbidden:  # `check_reach` has a note about that
            return
        if why and any(is_allowed(installation, account, right) for right in rights):
            yield warning(
                f"{account} may rewrite a pod's status and labels: {why}",
                REAPPLY,
            )
