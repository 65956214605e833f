"""Finds out which of a policy's powers are real: the rights that Bayplan has, and the enrolled namespaces."""

from concurrent.futures import Executor
from typing import Any

from bayplan.findings import CannotCheckError
from bayplan.installation.permissions import NeededRight, is_allowed, surge_namespaces
from bayplan.installation.reach import compare_lists, read_reach
from bayplan.installation.reader import DESCHEDULER, STEERING, InstallationReader
from bayplan.powers import RIGHTS, Right, eviction_namespaces
from policies.model.policy import Policy
from policies.scope import excluded_namespaces
from sources.kube.api import ApiError
from sources.kube.enrolment import read_enrolment
from sources.kube.listing import list_raw


def granted_rights(installation: InstallationReader, policy: Policy, pool: Executor) -> list[dict[str, Any]] | None:
    """Return Bayplan's rights to change pods and nodes: cluster-wide, or in the namespaces that are listed.

    Return None if the user may not create SubjectAccessReviews, or no workload names the ServiceAccount.
    """
    named = dict.fromkeys(filter(None, (*surge_namespaces(policy), *eviction_namespaces(policy))))

    def review(right: Right) -> dict[str, Any] | None:
        accounts = installation.accounts_of(STEERING if right.for_gates else DESCHEDULER)

        def allowed(namespace: str) -> bool:
            needed = NeededRight(right.verb, right.resource, namespace)
            return any(is_allowed(installation, account, needed) for account in accounts)

        if allowed(installation.namespace if right.own_namespace else ""):
            return right.as_json(())
        places = [*filter(allowed, named)] if right.namespaced else []
        return right.as_json(places) if places else None

    try:
        return [*filter(None, pool.map(review, RIGHTS))] if installation.accounts_of(DESCHEDULER) else None
    except ApiError:
        return None


def describe_admission_policy(installation: InstallationReader, policy: Policy | None) -> dict[str, Any]:
    """Return whether the API server lets Bayplan only undo its changes, and the lists by which it admits others.

    Both are None if they cannot be read. The lists are None too if the admission policy is not in force.
    """
    try:
        reach = read_reach(installation)
    except ApiError, CannotCheckError:
        return {"onlyUndoing": None, "fence": None}
    if reach is None or policy is None:
        return {"onlyUndoing": reach is not None and reach.only_undoing, "fence": None}
    lists = {
        "enforce": [] if reach.observing else sorted(reach.enforced),
        "drains": [] if reach.observing else sorted(reach.drained),
        "disagreements": [finding.seen for finding in compare_lists(policy, reach)],
    }
    return {"onlyUndoing": reach.only_undoing, "fence": lists}


def enrolled_namespaces(installation: InstallationReader, policy: Policy) -> list[str] | None:
    """Return the namespaces whose new pods get the second scheduler now, or None if that cannot be read."""
    try:
        enrolment = read_enrolment(installation.api, installation.namespace).value
        names = _opted_in(installation, policy)
    except ApiError:
        return None
    return sorted(filter(enrolment.covers, names)) if enrolment.admits and enrolment.working else []


def steered_namespaces(installation: InstallationReader, policy: Policy) -> list[str] | None:
    """Return the namespaces whose moves the webhook may steer, or None if they cannot be listed."""
    try:
        names = {*_opted_in(installation, policy)}
    except ApiError:
        return None
    return sorted(names.difference(excluded_namespaces(policy, installation.namespace)))


def _opted_in(installation: InstallationReader, policy: Policy) -> list[str]:
    names = (raw["metadata"]["name"] for raw in list_raw(installation.api, "/api/v1/namespaces").items)
    return [*filter(policy.acts_in, names)]
