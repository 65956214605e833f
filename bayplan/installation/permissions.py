"""Finds out what Bayplan's ServiceAccounts may do, and whether admission policies narrow that."""

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from bayplan.installation.reader import InstallationReader
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy

ADMISSION_API: Final = "/apis/admissionregistration.k8s.io/v1"
_BY_NAME: Final = re.compile(r"request\.userInfo\.username\.matches\('([^']+)'\)")
_REVIEWS: Final = "/apis/authorization.k8s.io/v1/subjectaccessreviews"


def why_unrestricted(installation: InstallationReader, account: str, *, admission_policy: str) -> str | None:
    """Return why an admission policy does not restrict an account, or None if it does."""
    policy = installation.find(f"{ADMISSION_API}/validatingadmissionpolicies/{admission_policy}")
    if policy is None:
        return f"the ValidatingAdmissionPolicy {admission_policy} does not exist"
    binding = (installation.find(f"{ADMISSION_API}/validatingadmissionpolicybindings/{admission_policy}") or {}).get(
        "spec", {}
    )
    if "Deny" not in binding.get("validationActions", ()):
        return f"the ValidatingAdmissionPolicyBinding {admission_policy} is missing or does not deny"
    if binding.get("policyName") != admission_policy:
        return (
            f"the ValidatingAdmissionPolicyBinding {admission_policy} names another policy, {binding.get('policyName')}"
        )
    if _leaves_out(policy, f"system:serviceaccount:{installation.namespace}:{account}"):
        conditions = f"the matchConditions of the ValidatingAdmissionPolicy {admission_policy}"
        return f"{conditions} leave out the ServiceAccount {account}"
    return None


def _leaves_out(policy: Mapping[str, Any], user: str) -> bool:
    """Return whether a condition of the shipped form does not match a user. Other conditions are trusted."""
    for condition in policy["spec"].get("matchConditions", ()):
        with suppress(re.error):  # RE2 has syntax that Python lacks
            if (pattern := _BY_NAME.fullmatch(condition["expression"])) and not re.search(pattern[1], user):
                return True
    return False


@dataclass(frozen=True, slots=True)
class NeededRight:
    """A permission: a verb on a resource, in kubectl's notation (`resource.group/subresource`).

    Without a namespace, the permission is needed in all namespaces.
    """

    verb: str
    resource: str
    namespace: str = ""
    name: str = ""

    def attributes(self) -> dict[str, str]:
        """Return the permission as the `resourceAttributes` of a SubjectAccessReview."""
        qualified, _, subresource = self.resource.partition("/")
        resource, _, group = qualified.partition(".")
        what = {"group": group, "resource": resource, "subresource": subresource}
        return what | {"verb": self.verb, "namespace": self.namespace, "name": self.name}


def surge_namespaces(policy: Policy) -> tuple[str, ...]:
    """Return where the rights to surge are needed: in the scope, and in the namespaces that are named for drains."""
    included = policy.scope.namespaces.include
    named = (
        namespace
        for namespace in policy.drains.enforce
        if policy.drains.enabled and namespace not in {EVERYWHERE, *included}
    )
    return (*included, *named) if included else ("",)


def is_allowed(installation: InstallationReader, account: str, right: NeededRight) -> bool:
    """Return whether a ServiceAccount in Bayplan's namespace has a permission."""
    spec = {
        "user": f"system:serviceaccount:{installation.namespace}:{account}",
        "groups": [
            "system:serviceaccounts",
            f"system:serviceaccounts:{installation.namespace}",
            "system:authenticated",
        ],
        "resourceAttributes": right.attributes(),
    }
    review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview", "spec": spec}
    return bool(installation.api.request("POST", _REVIEWS, body=review).body.get("status", {}).get("allowed"))
