"""An API server on which the roles and admission policies of one installation after another are in force."""

import json
from contextlib import ExitStack, contextmanager
from itertools import count

from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from sources.kube.leases import REPLICA_PREFIX, STEERING_PREFIX, leases_path
from tests.e2e.rights.rows import OWN, Row
from tests.e2e.rights.samples import ADMISSION, create_samples, named, pod
from tests.manifests import FILES, NAMESPACE

_PLURALS = {
    **{kind: f"{kind.lower()}s" for kind in ("Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding")},
    "ValidatingAdmissionPolicy": "validatingadmissionpolicies",
    "ValidatingAdmissionPolicyBinding": "validatingadmissionpolicybindings",
}


class RightsServer:
    """Each account calls with the token of a pod of its own, which never runs."""

    def __init__(self, plane, stack):
        self.plane, self._stack = plane, stack
        self._applied, self._callers, self._turns = {}, {}, count()
        plane.kubectl("apply", "-f", str(FILES / "components/drains/crd.yaml"))
        plane.wait_established()
        create_samples(plane.admin)
        self.caller("bayplan-descheduler")

    def install(self, objects):
        """Replace the last roles and admission policies by these, and return the accounts among the objects."""
        api, wanted = self.plane.admin, {_path(raw): raw for raw in objects if raw["kind"] in _PLURALS}
        for path, raw in [*self._applied.items()]:
            if wanted.get(path) != raw:
                api.delete(path)
                del self._applied[path]
        for path in wanted.keys() - self._applied.keys():
            api.create(path.rpartition("/")[0], wanted[path])
            self._applied[path] = wanted[path]
        accounts = [raw["metadata"]["name"] for raw in objects if raw["kind"] == "ServiceAccount"]
        for account in accounts:
            self.caller(account)
        self._wait_in_force()
        return accounts

    def _wait_in_force(self):
        """The API server learns of policies in order, so all are in force once a later one is."""
        api, name = self.plane.admin, f"turn-{next(self._turns)}"
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}
        policy = {
            "matchConstraints": {"resourceRules": [rule | {"resourceNames": [name]}]},
            "validations": [{"expression": "false", "reason": "Forbidden"}],
        }
        api.create(f"{ADMISSION}/validatingadmissionpolicies", named(name, spec=policy))
        binding = {"policyName": name, "validationActions": ["Deny"]}
        api.create(f"{ADMISSION}/validatingadmissionpolicybindings", named(name, spec=binding))
        wait_until(
            lambda: self.refusal(api, Row("", "POST", f"{OWN}/configmaps", named(name))), "the admission policies"
        )

    def caller(self, account):
        """Return an account's connection."""
        if account not in self._callers:
            api, name = self.plane.admin, f"{account}-0"
            api.create(f"{OWN}/serviceaccounts", named(account))
            api.create(f"{OWN}/pods", pod(name, serviceAccountName=account))
            for prefix in (REPLICA_PREFIX, STEERING_PREFIX):
                api.create(leases_path(NAMESPACE), named(prefix + name))
            bound = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": name}}
            token = api.create(f"{OWN}/serviceaccounts/{account}/token", {"spec": bound})["status"]["token"]
            self._callers[account] = self._stack.enter_context(self.plane.connect(token))
        return self._callers[account]

    def ask(self, account, row):
        """Return why an account is refused, or "" if it is not."""
        return self.refusal(self.caller(account), row, f"{account}-0")

    def refusal(self, api, row, own_pod=""):
        """Return why RBAC or an admission policy refuses a dry run, or "".

        An invalid request or a broken expression raises.
        """
        path, body = json.loads(json.dumps([row.path, row.body]).replace("SELF", own_pod))
        if row.method == "PUT":
            body = self.plane.admin.get(path) | body
        kind = "application/merge-patch+json" if row.method == "PATCH" else "application/json"
        try:
            api.call(row.method, path, body, content_type=kind, dryRun="All")
        except ApiRefusedError as error:
            status = json.loads(error.body)
            if status["reason"] == "Forbidden":
                return status["message"]
            if status["reason"] != "AlreadyExists":  # storage comes after admission
                raise
        return ""


@contextmanager
def rights_server(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False)) as plane, ExitStack() as stack:
        yield RightsServer(plane, stack)


def _path(raw):
    metadata = raw["metadata"]
    within = f"namespaces/{metadata['namespace']}/" if raw["kind"].startswith("Role") else ""
    return f"/apis/{raw['apiVersion']}/{within}{_PLURALS[raw['kind']]}/{metadata['name']}"
