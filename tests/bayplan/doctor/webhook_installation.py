"""An installation in the layout `webhook`, for `doctor` to examine."""

import json

from policies.values.steering import PROBE_ANSWERED
from simulator.kube.objects import merged
from sources.kube.api import ApiResponse, NotFound
from sources.kube.decode.fields import rfc3339
from sources.kube.extender_proxy import AdminPage
from tests.bayplan.assess.objects import workload
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.manifests import rendered
from tests.raw import raw_lease, raw_namespace
from tests.scenarios.steering.page_process import service_pod
from tests.scenarios.steering.site import SHIPPED

CONFIGURATION = ("MutatingWebhookConfiguration", "zzz-bayplan-steering")
POLICY = SHIPPED | {"enforce": ["default"], "signals": {"source": "kubelet"}, "plan": {"trigger": "off"}}


class Steered(FakeInstallation):
    """The layout with `more` components and `objects`, and `without` one object by kind and name."""

    def __init__(self, *, without=None, more=(), objects=(), entry=(), probe=PROBE_ANSWERED, **policy):
        super().__init__("webhook", **merged(POLICY, policy))
        self.probe, self.fresh = probe, 1
        self.admit, self.may_create = lambda pod: pod, True
        found = [
            *rendered("webhook", "descheduler-deployment", "surge", "kubelet-stats", *more),
            *(raw for raw in self.objects if raw is not self.pod and raw["kind"] != "CronJob"),
            *workload(nodes=["n1"] * 3),
            *map(service_pod, ("steering", "descheduler", "page")),
            raw_namespace("default"),
            raw_lease("bayplan-steering-a", renewTime=rfc3339(NOW)),
            *objects,
        ]
        named = {(raw["kind"], raw["metadata"]["name"]): raw for raw in found}
        named[CONFIGURATION]["webhooks"][0].update(entry)
        self.objects = [
            merged({"metadata": {"uid": key[1], "resourceVersion": "1", "creationTimestamp": rfc3339(NOW)}}, raw)
            for key, raw in named.items()
            if key != without
        ]

    def request(self, method, path, **options):
        """Also answer the probe."""
        if "openshift" in path or "cilium" in path:
            raise NotFound(404)
        if method == "POST" and path.endswith("/events"):
            assert options["query"] == {"dryRun": "All"}
            if isinstance(self.probe, Exception):
                raise self.probe
            return ApiResponse(201, {"metadata": {"labels": {self.probe: "true"}}})
        if method == "POST" and path.endswith("/pods"):
            assert options["query"] == {"dryRun": "All"}
            return ApiResponse(201, self.admit(options["body"]))
        if path.endswith("/selfsubjectaccessreviews"):
            return ApiResponse(201, {"status": {"allowed": self.may_create}})
        return super().request(method, path.replace("policies", "policys"), **options)

    def _page(self, pod, _path):
        resources = {name: {"fresh": self.fresh, "nodes": 1} for name in ("cpu", "memory", "io")}
        said = {"leading": True, "policy": self.run["policyHash"], "resources": resources}
        return AdminPage(200, json.dumps(said | ({"signals": {}, "remarks": []} if pod.loopback else {})).encode())
