"""The shipped manifests in a fake API, for tests of the commands that read an installation."""

import json

import yaml

from bayplan.doctor.command import CHECKS, diagnose
from bayplan.installation.reader import InstallationReader
from controlplane.objects import collection
from evaluation.rbac import rights_of
from policies.model.loading import load
from policies.model.removed import describe_removed_preset
from sources.kube.api import ApiResponse, Forbidden, NotFound, Unreachable
from sources.kube.decode.fields import rfc3339
from sources.kube.extender_proxy import AdminPage
from sources.kube.surge.admission_policy import REACH
from sources.loopback import REMARKS_WITHHELD
from tests.builders import NOW
from tests.manifests import NAMESPACE, rendered
from tests.raw import raw_lease, raw_node, raw_object, raw_pod, raw_server

ACTING = {"enforce": ["*"]}
PLANS = ACTING | {"plan": {"trigger": "periodic"}}
REPAIRS = {"signals": {"source": "none"}, "rules": {"nodeTaints": {}, "failedPods": {"olderThan": "1d"}}}
REFUSED = [  # policies that Bayplan 0.3.0 accepted, each with its remedy
    ("preset: cadvisor-resctrl-perf", describe_removed_preset("cadvisor-resctrl-perf")),
    ("preset: recommended-v2\neviction: {mode: enforce}", "list in `enforce` the namespaces whose pods may move"),
]
NONE_ALLOWED = {"limits": [{"scope": "cluster", "max": 0, "window": "1m"}]}
FRESH = 'bayplan_extender_signal_nodes{resource="cpu",state="fresh"} 1\n'


class FakeInstallation:
    """A layout with one extender, a node and a workload, served as a `KubeApi`."""

    def __init__(self, layout="base", **policy):
        self.objects = rendered(layout)
        for raw in self.objects:
            raw["metadata"] |= {"uid": raw["metadata"]["name"], "creationTimestamp": rfc3339(NOW - 3600)}
        text = yaml.safe_dump({"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", **policy})
        self.named("ConfigMap", "bayplan-policy")["data"]["policy.yaml"] = text
        loaded = load(text, file="")
        digest = loaded.hash
        self.restrict_as(loaded.policy)
        self.readyz, self.metrics, self.forbidden = {"policyHash": digest}, FRESH, set()
        self.run = {"at": rfc3339(NOW), "policyHash": digest}
        self.pod = raw_pod("e", namespace=NAMESPACE, labels={"app.kubernetes.io/component": "scheduler"})
        self.pod["spec"]["containers"][0] |= {"name": "extender", "ports": [{"name": "admin", "containerPort": 1}]}
        report = raw_object("bayplan.dev/v1alpha1", "DeschedulerReport", "descheduler", namespace=NAMESPACE)
        lease = raw_lease("n1", namespace="kube-node-lease", renewTime=rfc3339(NOW))
        lease["metadata"]["managedFields"] = [{"time": rfc3339(NOW), "fieldsV1": {"f:spec": {"f:renewTime": {}}}}]
        self.objects += [self.pod, report | {"status": {"lastRun": self.run}}, raw_node(), lease]
        self.objects += raw_server(nodes=["n1"] * 3)

    def named(self, kind, name):
        """Return an object, to be changed in place."""
        return next(raw for raw in self.objects if (raw["kind"], raw["metadata"]["name"]) == (kind, name))

    def admission_policy(self, **expressions):
        """Set variables of the admission policy `bayplan-reach`."""
        for variable in self.named("ValidatingAdmissionPolicy", REACH)["spec"]["variables"]:
            variable["expression"] = expressions.get(variable["name"], variable["expression"])

    def restrict_as(self, policy):
        """Give the admission policy `bayplan-reach` the lists of a policy, as the chart does."""
        narrowed = "*" in policy.enforce and policy.scope.namespaces.include
        self.admission_policy(
            protected=json.dumps(sorted({NAMESPACE, *policy.eviction.protected_namespaces})),
            enforced=json.dumps(narrowed or policy.enforce),
            drained=json.dumps(policy.drains.enforce),
        )

    def request(self, method, path, *, body=None, **_):
        """Answer a GET or a review."""
        if method != "GET":
            return ApiResponse(201, {"status": {"allowed": self._allowed(body["spec"])}})
        parts = path.split("/")[3 if path.startswith("/api/") else 4 :]
        namespace, (resource, *name) = (parts[1], parts[2:]) if parts[2:] else (None, parts)
        if {resource, path} & self.forbidden:
            raise Forbidden(403, message=f"{resource} is forbidden")
        found = [
            raw
            for raw in self.objects
            if collection(raw, "").endswith(f"/{resource}".replace("policies", "policys"))
            and namespace in {None, raw["metadata"].get("namespace")}
            and name in ([], [raw["metadata"]["name"]])
        ]
        if name and not found:
            raise NotFound(404)
        return ApiResponse(200, found[0] if name else {"metadata": {}, "items": found}, NOW)

    def _allowed(self, review):
        asked = review["resourceAttributes"]
        return any(
            grant.namespace in {None, asked["namespace"]}
            and asked["group"] in grant.groups
            and asked["verb"] in grant.verbs
            and f"{asked['resource']}/{asked['subresource']}".rstrip("/") in grant.resources
            and (not grant.names or asked["name"] in grant.names)
            for grant in rights_of(self.objects, review["user"].split(":")[-1], namespace=NAMESPACE).grants
        )

    def _page(self, pod, path):
        if self.readyz is None or (pod.loopback and "pods/portforward" in self.forbidden):
            raise Unreachable("no route")
        withheld = {"remarks": [REMARKS_WITHHELD]} if self.readyz.get("remarks") and not pod.loopback else {}
        if withheld and "remarkCauses" in self.readyz:
            withheld = {"remarks": ["reworded"], "remarkCauses": ["withheld"]}
        return AdminPage(200, (json.dumps(self.readyz | withheld) if path == "/readyz" else self.metrics).encode())

    def report(self, *checks, namespace=NAMESPACE):
        """Return the text of these checks."""
        site = InstallationReader(self, namespace, get_page=self._page)
        return "\n".join(diagnose(site, skip=set(CHECKS) - set(checks)).lines())
