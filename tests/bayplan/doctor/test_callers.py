"""The `allowFrom` that `doctor` proposes, and when it proposes none."""

import copy
import json
import re

import pytest

from bayplan.doctor.caller_peers import CallPaths, propose_peers
from sources.kube.api import NotFound
from sources.kube.extender_proxy import AdminPage
from tests.bayplan.doctor.drains_installation import Draining
from tests.raw import raw_object

CALICO = {"projectcalico.org/IPv4VXLANTunnelAddr": "192.168.7.64"}
FLANNEL = {"flannel.alpha.coreos.com/backend-type": "vxlan"}
OPEN = "any pod may call the webhook"


def node(number, **metadata):
    return {
        "metadata": {"name": f"n{number}", **metadata},
        "spec": {"podCIDRs": [f"10.244.{number}.0/24"]},
        "status": {"addresses": [{"type": "InternalIP", "address": f"10.0.0.{number}"}]},
    }


def agent(key="k8s-app", **spec):
    status = {"podIPs": [{"ip": "10.244.2.9"}]}
    return {"metadata": {"labels": {key: "konnectivity-agent"}}, "spec": spec, "status": status}


def propose(*callers, annotations=None, more_nodes=(), **paths):
    """The API server runs on n1, and the webhook on n2."""
    nodes = [node(1, annotations=annotations or {}), node(2), *more_nodes]
    usual = {"api_servers": ["10.0.0.1"], "system_pods": []}
    return propose_peers(CallPaths(nodes=nodes, calls={"n2": callers}, **usual | paths))


@pytest.mark.parametrize(
    ("caller", "cluster", "expected"),
    [
        ("10.0.0.1", {}, "10.0.0.1/32"),
        ("fd00::1", {"api_servers": ["fd00::1", "fd00::2"]}, "fd00::1/128 fd00::2/128"),
        ("192.168.7.64", {"annotations": CALICO}, "10.0.0.1/32 192.168.7.64/32"),
        ("10.0.0.1", {"annotations": FLANNEL}, "10.0.0.1/32 10.244.1.0/31"),
        ("10.244.1.1", {}, "10.0.0.1/32 10.244.1.0/31"),
        ("10.0.0.1", {"annotations": dict.fromkeys(CALICO, "0.0.0.0/0")}, "10.0.0.1/32"),
        (
            "10.0.0.1",
            {"more_nodes": [node(3, labels={"node-role.kubernetes.io/control-plane": ""})]},
            "10.0.0.1/32 10.0.0.3/32",
        ),
    ],
)
def test_own_control_plane_is_admitted_with_its_tunnels(caller, cluster, expected):
    proposal = propose(caller, **cluster)

    assert [one["ipBlock"]["cidr"] for one in proposal.peers] == expected.split()
    assert proposal.confirmed


@pytest.mark.parametrize(("provider", "key"), [("GKE", "k8s-app"), ("AKS", "app")])
def test_konnectivity_agents_are_selected_in_their_namespace_only(provider, key):
    (peer,) = propose("10.244.2.9", system_pods=[agent(key)], provider=provider, cilium=True).peers

    assert peer == {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}},
        "podSelector": {"matchLabels": {key: "konnectivity-agent"}},
    }


@pytest.mark.parametrize(
    ("caller", "cluster", "remark"),
    [
        ("10.0.0.1", {"provider": "EKS"}, "whole subnets (aws eks describe-cluster"),
        ("10.0.0.1", {"cilium": True}, "CiliumNetworkPolicy"),
        ("10.244.2.9", {"system_pods": [agent(hostNetwork=True)]}, "call from any node"),
        ("172.16.0.2", {"system_pods": [agent()]}, "not every caller is a present Konnectivity agent"),
        ("100.64.0.2", {}, "calls came from 100.64.0.2, where no API server is known"),
        ("10.0.0.2", {"api_servers": []}, "has no endpoint"),
    ],
)
def test_nothing_is_proposed_that_would_cut_the_api_server_off(caller, cluster, remark):
    proposal = propose(caller, **cluster)

    assert not proposal.peers
    assert remark in proposal.remark


@pytest.mark.parametrize("callers", [(), ("10.0.0.2", "10.244.2.1"), ("127.0.0.6",)])
def test_calls_from_the_own_node_or_a_sidecar_confirm_nothing(callers):
    assert not propose(*callers).confirmed


class Called(Draining):
    """Drains under two API servers, of which one has called."""

    def __init__(self, **options):
        super().__init__(**options)
        servers = raw_object("discovery.k8s.io/v1", "EndpointSlice", "kubernetes", namespace="default")
        servers["endpoints"] = [{"addresses": ["172.16.0.1"]}, {"addresses": ["172.16.0.2"]}]
        self.objects = copy.deepcopy([*self.objects, servers])
        self.spec = self.named("Deployment", "bayplan-webhook")["spec"]["template"]["spec"]
        self.named("Pod", "webhook")["spec"] |= {"nodeName": "n1", "containers": self.spec["containers"]}

    def allow(self, peers):
        """Do what the chart's value does."""
        self.named("NetworkPolicy", "bayplan-webhook")["spec"]["ingress"][0]["from"] = peers

    def _page(self, pod, path):
        return AdminPage(200, b'{"callers": ["172.16.0.1"]}') if path == "/callers" else super()._page(pod, path)


def test_printed_value_ends_the_note_until_an_api_server_is_missing():
    installation = Called()
    report = installation.report("drains")
    assert f"note [drains] {OPEN}" in report
    assert "it admits all recent callers" in report
    peers = json.loads(re.findall(r"write `allowFrom: (.*)` under `drains` into values.yaml", report)[0])

    installation.allow(peers)
    assert installation.report("drains").startswith("No problems found.")

    installation.allow(peers[:1])
    assert "leaves out the API server at 172.16.0.2" in installation.report("drains")


def test_without_network_policies_the_value_alone_would_do_nothing():
    installation = Called()
    installation.objects = [raw for raw in installation.objects if raw["kind"] != "NetworkPolicy"]

    assert "write `enabled: true` under `networkPolicy`" in installation.report("drains")


def test_on_the_hosts_network_only_a_client_ca_helps():
    installation = Called()
    installation.allow([{"ipBlock": {"cidr": "172.16.0.0/28"}}])
    installation.spec["hostNetwork"] = True
    assert "has no effect on the host's network" in installation.report("drains")

    installation.spec["containers"][0]["args"].append("--tls-client-ca=ca.crt")
    assert OPEN not in installation.report("drains")


def test_failed_call_points_to_the_client_ca():
    installation = Called(reply=NotFound(404))
    installation.spec["containers"][0]["args"].append("--tls-client-ca=ca.crt")

    assert "the API server has no client certificate" in installation.report("drains")


@pytest.mark.parametrize("resource", ["networkpolicys", "endpointslices", "nodes"])
def test_missing_right_proposes_nothing_and_is_no_problem(resource):
    installation = Called()
    installation.forbidden = {resource}

    report = installation.report("drains")

    assert "No problems found." in report
    assert "`allowFrom: " not in report
