"""What `doctor` says about `allowFrom` and `clientCA`."""

import copy

import pytest

from sources.kube.api import NotFound
from tests.bayplan.doctor.drains_installation import Draining
from tests.raw import raw_object

FIRST = [{"ipBlock": {"cidr": "172.16.0.1/32"}}]
HEALTHY = "No problems found."


class Called(Draining):
    """Drains under two API servers."""

    def __init__(self, **options):
        super().__init__(**options)
        servers = raw_object("discovery.k8s.io/v1", "EndpointSlice", "kubernetes", namespace="default")
        servers["endpoints"] = [{"addresses": ["172.16.0.1"]}, {"addresses": ["172.16.0.2"]}]
        self.objects = copy.deepcopy([*self.objects, servers])
        self.spec = self.named("Deployment", "bayplan-webhook")["spec"]["template"]["spec"]

    def allow(self, peers):
        """Do what the chart's value does."""
        self.named("NetworkPolicy", "bayplan-webhook")["spec"]["ingress"][0]["from"] = peers


@pytest.mark.parametrize(
    "peers", [[], [{"ipBlock": {"cidr": "172.16.0.0/28"}}], [{"podSelector": {}}], [{"ipBlock": {"cidr": "fd00::/64"}}]]
)
def test_list_with_all_api_servers_or_none_is_no_finding(peers):
    installation = Called()
    installation.allow(peers)

    assert "[drains]" not in installation.report("drains")


def test_api_server_that_is_left_out_is_named_unless_network_policies_have_no_effect():
    installation = Called()
    installation.allow(FIRST)
    assert "leaves out the API server at 172.16.0.2" in installation.report("drains")

    installation.spec["hostNetwork"] = True
    assert HEALTHY in installation.report("drains")


def test_failed_call_points_to_the_client_ca():
    installation = Called(reply=NotFound(404))
    installation.spec["containers"][0]["args"].append("--tls-client-ca=ca.crt")

    assert "the API server has no client certificate" in installation.report("drains")


@pytest.mark.parametrize("resource", ["networkpolicys", "endpointslices"])
def test_missing_right_is_no_problem(resource):
    installation = Called()
    installation.allow(FIRST)
    installation.forbidden = {resource}

    assert HEALTHY in installation.report("drains")
