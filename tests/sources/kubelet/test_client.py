"""Requests to a kubelet on the loopback interface, and polls of several."""

import threading
from contextlib import closing

import pytest

from policies.model.kubelet import Kubelet
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.kube.client import connect
from sources.kubelet.client import SUMMARY_PATH, Endpoint, KubeletClient, KubeletError, list_endpoints
from sources.kubelet.polling import KubeletPoller
from sources.signals.factory import open_signals
from sources.signals.reader import Inventory
from tests.builders import make_node
from tests.raw import raw_node
from tests.sources.http_fake import SLOW, TLS, HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig
from tests.sources.kubelet.fake import POLICY, START, FakeKubelet, FakeKubelets

DOCUMENT = FakeKubelet("n1").document(START)


@pytest.fixture(scope="module")
def server():
    with serve(HttpFake(), tls=True) as fake:
        yield fake


def ask(server, reply, *, ca="ca.pem", **settings):
    server.asked.clear()
    server.script(SUMMARY_PATH, reply)
    client = KubeletClient(Kubelet(**settings), authorization=lambda: "Bearer secret", cluster_ca=str(TLS / ca))
    with closing(client):
        return client.summary(Endpoint(node="n1", url=server.url, cores=4))[0]


def test_token_does_not_go_to_an_unverified_kubelet(server):
    with pytest.raises(KubeletError, match="have the cluster sign them"):
        ask(server, Reply(body=DOCUMENT), ca="other-ca.pem")

    assert server.asked == []


@pytest.mark.parametrize(
    "trust",
    [{}, {"ca": "other-ca.pem", "ca_file": str(TLS / "ca.pem")}, {"ca": "other-ca.pem", "insecure_skip_verify": True}],
)
def test_trusted_kubelet_is_asked_with_the_token(server, trust):
    assert ask(server, Reply(body=DOCUMENT), **trust).at == START
    assert server.asked[0].headers["Authorization"] == "Bearer secret"


@pytest.mark.parametrize(
    ("reply", "message"),
    [
        (Reply(status=403), "needs `get` on `nodes/stats`"),
        (Reply(status=401), "authentication.webhook"),
        (Reply(status=302, headers={"Location": "/elsewhere"}), "302"),
        (Reply(body=b"<html>"), "malformed summary"),
        (Reply(body={"node": {"nodeName": "n1"}}), "no sample"),
        (Reply(body=FakeKubelet("n2").document(START)), "answered for the node n2"),
    ],
)
def test_unusable_answer_is_explained(server, reply, message):
    with pytest.raises(KubeletError, match=message):
        ask(server, reply)

    assert len(server.asked) == 1


def test_answer_that_drips_ends_at_the_timeout(server):
    with pytest.raises(KubeletError, match=r"time|within"):
        ask(server, SLOW["drips the body"], timeout=0.2)


def test_address_and_port_come_from_the_nodes_status():
    addresses = [{"type": "Hostname", "address": "n1"}, {"type": "InternalIP", "address": "fd00::1"}]
    status = {"addresses": addresses, "capacity": {"cpu": "8"}, "daemonEndpoints": {"kubeletEndpoint": {"Port": 11250}}}
    api = ApiServer(ManualClock())
    api.put(raw_node("n1", patch={"status": status}), raw_node("without-port"))

    assert list_endpoints(api) == {"n1": Endpoint(node="n1", url="https://[fd00::1]:11250", cores=8, host_name="n1")}


@pytest.mark.parametrize(
    ("addresses", "host"),
    [
        ({"Hostname": "n1", "ExternalIP": "192.0.2.1"}, "192.0.2.1"),
        ({"InternalDNS": "n1.invalid", "ExternalIP": "192.0.2.1", "InternalIP": "192.0.2.2"}, "192.0.2.2"),
        ({"ExternalDNS": "n1.invalid", "Hostname": "n1"}, "n1"),
    ],
)
def test_addresses_come_before_names(addresses, host):
    listed = [{"type": kind, "address": address} for kind, address in addresses.items()]
    status = {"addresses": listed, "capacity": {"cpu": "8"}, "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}}}
    api = ApiServer(ManualClock())
    api.put(raw_node("n1", patch={"status": status}), raw_node("n2", patch={"status": status | {"addresses": []}}))

    assert [one.url for one in list_endpoints(api).values()] == [f"https://{host}:10250"]


def test_certificate_may_name_the_host_instead_of_the_address(server):
    server.asked.clear()
    server.script(SUMMARY_PATH, Reply(body=DOCUMENT))
    url = server.url.replace("127.0.0.1", "127.1")  # the same server, in a spelling that its certificate lacks
    client = KubeletClient(Kubelet(), authorization=lambda: "Bearer secret", cluster_ca=str(TLS / "ca.pem"))
    with closing(client):
        for name in ("", "other.invalid", "other.invalid"):
            with pytest.raises(KubeletError, match="certificate"):
                client.summary(Endpoint(node="n1", url=url, cores=4, host_name=name))
        assert server.asked == []

        named = Endpoint(node="n1", url=url, cores=4, host_name="localhost")
        assert [client.summary(named)[0].at for _ in range(2)] == [START, START]


def test_credentials_of_a_kubeconfig_are_not_used(tmp_path):
    with serve(HttpFake()) as fake, closing(connect(kubeconfig(tmp_path, fake.url))) as api:
        reader = open_signals(POLICY, lambda: Inventory(nodes={"n1": make_node()}), api=api)

        assert "only from a pod" in reader.latest(START).lost
        assert fake.asked == []


def test_hanging_kubelet_is_waited_for_once_and_holds_up_no_other():
    released = threading.Event()

    class Hanging(FakeKubelets):
        def summary(self, endpoint):
            answer = super().summary(endpoint)
            if endpoint.node == "slow":
                released.wait()
            return answer

    kubelets = Hanging(FakeKubelet("slow"), FakeKubelet("n1"), FakeKubelet("down"))
    nodes = {name: make_node(name, ready=name != "down") for name in kubelets}
    with closing(KubeletPoller(kubelets, kubelets.endpoints, timeout=0.05)) as poller:
        answered = []
        try:
            while len(answered) < 3:
                answered += [one.endpoint.node for one in poller.poll(nodes, START)]
        finally:
            released.set()

    assert set(answered) == {"n1"}
    assert poller.errors["slow"] == "no answer within 0.05 s"
    assert (kubelets.asked["slow"], kubelets.asked["down"]) == (1, 0)
