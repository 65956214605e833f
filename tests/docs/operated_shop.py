"""The simulated cluster whose output the pages on configuring, watching and troubleshooting show."""

import json
import shlex
from contextlib import nullcontext

from click.testing import CliRunner

from bayplan.cli import main
from bayplan.cluster.live_sources import LiveSources
from simulator.kube.writes import NAMESPACES
from simulator.prometheus import SimulatedPrometheus
from sources.kube.api import ApiResponse, Forbidden, NotFound
from sources.kube.extender_proxy import AdminPage
from tests.bayplan.status.installation import DEPLOYMENT, listed
from tests.scenarios.steering.page_process import service_pod
from tests.scenarios.steering.site import SteeredSite, policy_text

_POLICY = {"enforce": ["shop"], "plan": {"trigger": "scheduling-failure"}, "drains": {"enabled": True}}  # as shipped
_COMMANDS = ("status.command", "explain.command", "report.command", "controls.pause", "cluster.access")
_DESCHEDULER = DEPLOYMENT | {"status": {"readyReplicas": 2}}
_ACCOUNT = {"metadata": {"name": "bayplan-descheduler", "namespace": "bayplan-system"}}
_ADMIN = {"status": {"userInfo": {"username": "alice"}}}


class OperatedShop(SteeredSite):
    """`encoder` overloads node-1 and can move. `orders-db` overloads node-2, and may not move."""

    def __init__(self, monkeypatch, **changes):
        super().__init__(nodes=[f"node-{number}" for number in range(1, 6)])
        self.is_tenant = False
        with self.server.writing() as writer:  # the pages' pod names and UIDs count the writes before them
            writer.add_namespace("shop")
            writer.patch(NAMESPACES, ("", "shop"), {"metadata": {"labels": {"team": "shop"}}})
        self.deploy("encoder", ["node-1"], uses=3)
        self.deploy("search", ["node-1"], cores=2, uses=4.7, pinned=True)
        self.deploy("mail-worker", ["node-3"], cores=1, uses=1.8, starts_in=None)
        self.deploy("orders-db", ["node-2"], cores=2, uses=7.7, kind="StatefulSet")
        self.deploy("web", ["node-3", "node-4", "node-5"], cores=3, uses=1, pinned=True)
        self._settings = _POLICY | changes
        self.start(**self._settings)
        self._connect(monkeypatch)

    def _connect(self, monkeypatch):
        process = self.cluster.descheduler.process
        self.server.put(service_pod("descheduler"), service_pod("steering"))
        monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
        monkeypatch.setattr("bayplan.status.reading.has_leader", lambda *_: True)
        monkeypatch.setattr("bayplan.status.reading.get_page", lambda *_: AdminPage(200, b"ok\n"))
        monkeypatch.setattr(
            "bayplan.cluster.signals.get_page",
            lambda *_, **__: AdminPage(200, json.dumps(process.describe_nodes()).encode()),
        )
        prometheus = SimulatedPrometheus(self.policy.current.policy, self.cluster.scraper)
        monkeypatch.setattr(LiveSources, "prometheus", lambda _: prometheus)
        monkeypatch.setattr("sources.signals.prometheus.narrowing.narrow", lambda query, *_: query)
        for module in _COMMANDS:
            monkeypatch.setattr(f"bayplan.{module}.cluster_connection", lambda _: nullcontext(self))

    def request(self, method, path, **options):
        """Answer a command as the API server, with the objects of an installation."""
        if self.is_tenant and "/namespaces/shop/" not in path:
            raise Forbidden(403)
        if "metrics.k8s.io" in path:
            raise NotFound(404)
        if "/services/" in path:
            raise Forbidden(403)
        if path == "/version" or "configmaps" in path:
            return ApiResponse(200, {"data": {"policy.yaml": policy_text(**self._settings)}})
        if path.endswith("bayplan-system/deployments"):
            return ApiResponse(200, listed(_DESCHEDULER))
        if path.endswith("/serviceaccounts"):
            return ApiResponse(200, listed(_ACCOUNT))
        if path.endswith("selfsubjectreviews"):
            return ApiResponse(201, _ADMIN)
        return self.server.request(method, path, **options)

    def output_of(self, command):
        """Run a command line of a page."""
        result = CliRunner().invoke(main, shlex.split(command)[1:], catch_exceptions=False)
        assert result.exit_code == 0, result.output
        return result.output
