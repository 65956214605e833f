"""The kubelets' tokens, as a real API server issues them under the component's rights and admission policy."""

import base64
import json
from contextlib import closing

import pytest
import yaml

from controlplane.waiting import wait_until
from sources.kube.api import Forbidden, may, who_am_i
from sources.kube.client import connect
from sources.kubelet.tokens import StatsTokens
from tests.e2e.charts import render
from tests.manifests import NAMESPACE, component

SERVICES = ("descheduler", "extender", "scheduler")


@pytest.fixture
def namespace(scene):
    """Another namespace than the usual one, with the services' accounts and the chart's objects for the kubelets."""
    for name in SERVICES:
        scene.plane.kubectl("-n", scene.namespace, "create", "serviceaccount", f"bayplan-{name}")
    names = {raw["metadata"]["name"] for raw in component("kubelet-stats")}
    found = render(scene.namespace, kubelets="verified")
    manifests = yaml.safe_dump_all(raw for (_, _, name), raw in found.items() if name in names)
    scene.plane.kubectl("apply", "-f", "-", given=manifests)
    yield scene.namespace
    scene.plane.kubectl("delete", "-f", "-", given=manifests)


def client(plane, token):
    return closing(connect(plane.kubeconfig("kubelet-tokens", token)))


def token_of(plane, namespace, service):
    """Return the token that a service would send, and check that it can request no other."""

    def refusal(account="kubelet-stats", **spec):
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/bayplan-{account}/token"
        try:
            api.request("POST", path, body={"spec": spec})
        except Forbidden as problem:
            return problem.message
        return ""

    with client(plane, plane.service_account_token(namespace, f"bayplan-{service}")) as api:
        wait_until(lambda: "ten minutes" in refusal(expirationSeconds=601), "the admission policy")
        assert "ten minutes" in refusal()
        secret = {"apiVersion": "v1", "kind": "Secret", "name": "any"}
        assert "bound to no object" in refusal(expirationSeconds=600, boundObjectRef=secret)
        assert all("cannot create" in refusal(other, expirationSeconds=600) for other in SERVICES)
        return StatsTokens(api).authorization().removeprefix("Bearer ")


def test_token_lasts_ten_minutes_and_reads_only_statistics(plane, namespace):
    for service in SERVICES:
        token = token_of(plane, namespace, service)

        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        assert claims["exp"] - claims["iat"] == 600
        with client(plane, token) as api:
            reader = "bayplan-kubelet-stats"
            assert who_am_i(api) == f"system:serviceaccount:{namespace}:{reader}"
            assert may(api, verb="get", resource="nodes", subresource="stats")
            assert may(api, verb="get", resource="nodes", subresource="proxy") is False
            assert may(api, verb="list", resource="pods", namespace=namespace) is False
            renewal = {"resource": "serviceaccounts", "subresource": "token", "namespace": namespace, "name": reader}
            assert may(api, verb="create", **renewal) is False


def test_chart_gives_the_account_no_cloud_identity():
    found = render(kubelets="verified", serviceAccount={"annotations": {"example.com/role": "metrics"}})

    assert "annotations" in found["ServiceAccount", NAMESPACE, "bayplan-descheduler"]["metadata"]
    assert "annotations" not in found["ServiceAccount", NAMESPACE, "bayplan-kubelet-stats"]["metadata"]
