"""Which token a kubelet gets, and when it is renewed."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from policies.model.kubelet import Kubelet
from simulator.clock import ManualClock
from sources.kube.api import IDENTITY_PATH, ApiResponse, Misconfigured, Unreachable
from sources.kube.client import connect
from sources.kubelet.client import SUMMARY_PATH, Endpoint, KubeletError, connect_kubelets
from sources.kubelet.tokens import StatsTokens
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig
from tests.sources.kubelet.fake import START, FakeKubelet

IDENTITY = {"status": {"userInfo": {"username": "system:serviceaccount:ours:bayplan-scheduler"}}}
REQUEST_PATH = "/api/v1/namespaces/ours/serviceaccounts/bayplan-kubelet-stats/token"


class Issuer:
    """An API server whose tokens are the numbers of the requests."""

    def __init__(self):
        self.asked, self.down, self.clock = 0, False, ManualClock()
        self.tokens = StatsTokens(self, self.clock)

    def request(self, _method, path, **_):
        """Answer a review or a TokenRequest."""
        self.asked += path == REQUEST_PATH
        if self.down:
            raise Unreachable("no route")
        return ApiResponse(201, IDENTITY if path == IDENTITY_PATH else {"status": {"token": str(self.asked)}})

    def poll(self, after):
        """Return what 50 kubelets get some seconds later."""
        self.clock.advance(after)
        with ThreadPoolExecutor(4) as pool:
            return set(pool.map(lambda _: self.tokens.authorization(), range(50)))


def test_one_token_serves_all_kubelets_until_it_is_renewed():
    issuer = Issuer()

    assert issuer.poll(0) == issuer.poll(119) == {"Bearer 1"}
    issuer.poll(2)
    assert issuer.poll(0) == {"Bearer 2"}


def test_token_is_used_through_an_outage_until_it_expires():
    issuer = Issuer()
    issuer.poll(0)
    issuer.down = True

    assert issuer.poll(590) == {"Bearer 1"}
    with pytest.raises(Misconfigured, match="no token of the ServiceAccount bayplan-kubelet-stats: no route"):
        issuer.poll(15)
    issuer.down = False
    assert issuer.poll(15) == {"Bearer 4"}  # one request for each poll


def test_outage_at_the_start_is_not_remembered():
    issuer = Issuer()
    issuer.down = True
    with pytest.raises(Misconfigured, match="no answer from the API server"):
        issuer.poll(0)
    issuer.down = False

    assert issuer.poll(15) == {"Bearer 1"}


@pytest.fixture
def kubelet():
    with serve(HttpFake(), tls=True) as fake:
        fake.script(SUMMARY_PATH, Reply(body=FakeKubelet("n1").document(START)))
        yield fake


def read_from_a_pod(kubelet, issued, folder):
    with serve(HttpFake()) as server, closing(connect(kubeconfig(folder, server.url))) as api:
        server.script(IDENTITY_PATH, Reply(body=IDENTITY))
        server.script(REQUEST_PATH, issued)
        api.configuration.in_cluster = True
        with closing(connect_kubelets(Kubelet(insecure_skip_verify=True), api)) as client:
            client.summary(Endpoint(node="n1", url=kubelet.url, cores=4))


def test_kubelet_gets_the_requested_token(kubelet, tmp_path):
    read_from_a_pod(kubelet, Reply(body={"status": {"token": "stats"}}), tmp_path)

    assert [one.headers["Authorization"] for one in kubelet.asked] == ["Bearer stats"]


@pytest.mark.parametrize(
    ("issued", "said"),
    [(Reply(status=403), "values.yaml"), (Reply(status=404), "chart"), (Reply(body={}), "has no token")],
)
def test_no_kubelet_is_asked_without_that_token(kubelet, tmp_path, issued, said):
    with pytest.raises(KubeletError, match=said):
        read_from_a_pod(kubelet, issued, tmp_path)

    assert kubelet.asked == []
