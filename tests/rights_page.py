"""Reads rights from the page Permissions and from RBAC objects, in one form: (resource, verb, where) by account."""

import re
from collections import defaultdict
from itertools import product

from tests.manifests import DEPLOY, NAMESPACE, identity

PAGE = (DEPLOY.parent / "docs/reference/permissions.md").read_text()
_OPERATIONS = {
    "create": "CREATE",
    "update": "UPDATE",
    "patch": "UPDATE",
    "delete": "DELETE",
    "deletecollection": "DELETE",
}
_RULE = re.compile(r"(?m)^\* (`.+?`) \(([a-z, ]+); (cluster|own)(?: namespace)?(; only .+?)?\): \S")
READS = {"get", "list", "watch"}
HOOKS = set(re.findall(r'"name" "(bayplan-[a-z-]+)"', (DEPLOY / "chart/templates/give-back.yaml").read_text()))


def documented():
    rights = defaultdict(set)
    for heading, text in re.findall(r"(?ms)^### (.*?)$(.*?)(?=^#)", PAGE):
        accounts = _quoted(heading) or HOOKS & set(_quoted(text))
        for resources, verbs, where, names in _RULE.findall(text):
            names_of_resources = [resource.removesuffix(".k8s.io") for resource in _quoted(resources)]
            places = [f"{where} `{name}`" for name in _quoted(names)] or [where]
            for account in accounts:
                rights[account] |= set(product(names_of_resources, verbs.split(", "), places))
    # The second scheduler nominates by Kubernetes' own role, so no manifest of Bayplan's grants it that.
    rights["bayplan-scheduler"] |= rights["bayplan-extender"] - {("pods/status", "patch", "cluster")}
    return rights


def granted(objects):
    """Return the rights of each subject. A role that is bound to nobody stands under its own name."""
    bindings = defaultdict(list)
    for raw in objects:
        if reference := raw.get("roleRef"):
            namespace = raw["metadata"]["namespace"] if reference["kind"] == "Role" else None
            subjects = [(one["name"], raw["metadata"].get("namespace")) for one in raw["subjects"]]
            bindings[reference["kind"], namespace, reference["name"]] += subjects
    rights = defaultdict(set)
    for role in (raw for raw in objects if raw["kind"] in {"Role", "ClusterRole"}):
        _, namespace, name = identity(role)
        for (account, bound_in), rule in product(bindings[identity(role)] or [(name, namespace)], role["rules"]):
            where = {None: "cluster", NAMESPACE: "own"}.get(bound_in, bound_in)
            suffix = ".metrics" if "metrics.k8s.io" in rule["apiGroups"] else ""
            places = [f"{where} `{one}`" for one in rule.get("resourceNames", ())] or [where]
            rights[account] |= set(product([one + suffix for one in rule["resources"]], rule["verbs"], places))
    return rights


def explained(account):
    """Return the resources for which the page says why no admission policy narrows an account's writes."""
    lists = re.findall(rf"(?m)^\* Only RBAC limits what `{account}` writes to (.+?`)\. \S", PAGE)
    return {name for listed in lists for name in _quoted(listed)}


def is_restricted(objects, account, verb, resource):
    """Return whether an admission policy among the objects judges a write, and is bound to deny."""
    policies = {raw["metadata"]["name"]: raw["spec"] for raw in objects if raw["kind"] == "ValidatingAdmissionPolicy"}

    def covers(match):
        rules = match.get("resourceRules")
        return not rules or any(
            resource in one["resources"] and _OPERATIONS[verb] in one["operations"] for one in rules
        )

    return any(
        "Deny" in binding["validationActions"]
        and covers(binding.get("matchResources", {}))
        and covers(policies[binding["policyName"]]["matchConstraints"])
        and applies_to(policies[binding["policyName"]], f"system:serviceaccount:ops:{account}")
        for binding in (raw["spec"] for raw in objects if raw["kind"] == "ValidatingAdmissionPolicyBinding")
    )


def applies_to(policy, user):
    """Return whether an admission policy's first condition, which must be about the account, matches a user."""
    (pattern,) = re.findall(
        r"^request.userInfo.username.matches\('([^']+)'\)", policy["matchConditions"][0]["expression"]
    )
    return bool(re.search(pattern, user))


def _quoted(text):
    return re.findall(r"`(.+?)`", text)
