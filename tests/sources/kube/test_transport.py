"""The client reaches the API server as kubectl does: as the kubeconfig's user, through its proxy, and patiently."""

import base64
import selectors
import socket
import socketserver
import subprocess
import threading
from contextlib import contextmanager, suppress

import pytest
import yaml

from sources.kube import listing, transport
from sources.kube.api import Misconfigured, TooManyRequests, Unreachable
from sources.kube.client import connect
from sources.kube.extender_proxy import ExtenderPod, get_page
from sources.kube.reflector import Reflector
from tests.sources.http_fake import TLS, HttpFake, Reply, serve
from tests.sources.kube.connections import PODS, kubeconfig

AS_VIEWER = {"as": "viewer", "as-uid": "7", "as-groups": ["a", "b"], "as-user-extra": {"acme.test/why": ["audit"]}}


def busy(seconds, status=429):
    return Reply(status=status, body={"kind": "Status"}, headers={"Retry-After": str(seconds)})


def page(following=""):
    return Reply(body={"metadata": {"resourceVersion": "7", "continue": following}, "items": []})


class _Waits(threading.Event):
    """Records each wait instead of waiting."""

    def __init__(self, *, stop_after=None):
        super().__init__()
        self.seconds, self._stop_after = [], stop_after

    def wait(self, timeout=None):
        self.seconds.append(timeout)
        if len(self.seconds) == self._stop_after:
            self.set()
        return self.is_set()


@pytest.fixture
def waits(kube):
    kube._closed = _Waits()
    return kube._closed.seconds


def test_a_throttled_page_is_asked_for_again_after_the_wait(kube, server, waits):
    server.script(PODS, page("1"), busy(2), busy(32, status=503), page())

    assert len(list(listing.raw_pages(kube, PODS))) == 2
    assert [one.query.get("continue") for one in server.asked] == [None, "1", "1", "1"]
    assert waits == [2, 32]


@pytest.mark.parametrize(
    ("method", "reply", "requests"),
    [("GET", busy(1), 11), ("GET", busy(10), 1), ("GET", Reply(status=429), 1), ("POST", busy(1), 1)],
    ids=["ten retries", "longer than the timeout", "no Retry-After", "a write"],
)
def test_retries_end(kube, server, waits, method, reply, requests):
    server.script(PODS, reply)

    with pytest.raises(TooManyRequests):
        kube.request(method, PODS, timeout=10)
    assert (len(server.asked), len(waits)) == (requests, requests - 1)


def test_a_closed_client_does_not_wait(kube, server):
    server.script(PODS, busy(5))
    kube.close()

    with pytest.raises(TooManyRequests):
        kube.request("GET", PODS)
    assert len(server.asked) == 1


def test_a_throttled_watch_is_opened_again_after_the_wait(kube, server):
    server.script(PODS, page(), busy(4))
    stop = _Waits(stop_after=2)

    Reflector(kube, listing.PODS, lambda *_: None).run(stop)

    assert stop.seconds == [4, 4]
    assert ["watch" in one.query for one in server.asked] == [False, True, True]


def test_every_kind_of_call_impersonates_the_kubeconfigs_user(server, tmp_path):
    server.script(PODS, Reply(), Reply(lines=()))
    client = connect(kubeconfig(tmp_path, server.url, user={"token": "t", **AS_VIEWER}))

    client.request("POST", PODS, body={})
    list(client.stream(PODS, query={"watch": "1"}, timeout=5))
    with pytest.raises(Unreachable):
        get_page(client, ExtenderPod(namespace="ours", name="a", port=1), "/nodes")

    assert [one.path.rpartition("/")[2] for one in server.asked] == ["pods", "pods", "nodes", "portforward"]
    for asked in server.asked:
        assert (asked.headers["Impersonate-User"], asked.headers["Impersonate-Uid"]) == ("viewer", "7")
        assert asked.headers["Impersonate-Extra-acme.test%2Fwhy"] == "audit"
        assert asked.headers["Impersonate-Group"] == "a"  # the fake keeps the first line; joined, it would be "a, b"
    assert client.prepare(PODS).headers.getlist("Impersonate-Group") == ["a", "b"]


def test_a_forwarded_port_does_not_ask_the_kubelet_for_json(server, tmp_path):
    client = connect(kubeconfig(tmp_path, server.url))

    with pytest.raises(Unreachable):
        get_page(client, ExtenderPod(namespace="ours", name="a", port=1, loopback=True), "/nodes")

    assert [one.headers["Accept"] for one in server.asked] == ["*/*"]


@pytest.mark.parametrize(
    ("user", "words"),
    [({"as-groups": ["a"]}, "need a user name"), ({"as": "me", "as-groups": "a"}, "expected lists")],
)
def test_incomplete_impersonation_is_refused(tmp_path, user, words):
    with pytest.raises(Misconfigured, match=words):
        connect(kubeconfig(tmp_path, "http://127.0.0.1:1", user=user))


def test_a_context_is_chosen_by_name(server, tmp_path):
    file = kubeconfig(tmp_path, "http://127.0.0.1:1")
    content = yaml.safe_load(file.read_text())
    content["clusters"].append({"name": "other", "cluster": {"server": server.url}})
    content["contexts"].append({"name": "staging", "context": {"cluster": "other", "user": "u"}})
    file.write_text(yaml.safe_dump(content))

    assert connect(file, context="staging").prepare(PODS).url == server.url + PODS
    with pytest.raises(Misconfigured, match="there is no context prod; expected one of: c, staging"):
        connect(file, context="prod")


class _Tunnel(socketserver.StreamRequestHandler):
    """An HTTP or SOCKS5 proxy that notes the login, and connects every client to the test's server."""

    rbufsize = 0

    def handle(self):
        self.server.logins.append(self.greet_socks() if self.rfile.read(1) == b"\x05" else self.greet_http())
        with socket.create_connection(self.server.target) as far, selectors.DefaultSelector() as ends:
            ends.register(far, selectors.EVENT_READ, self.request)
            ends.register(self.request, selectors.EVENT_READ, far)
            with suppress(OSError):
                while data := (key := ends.select()[0][0]).fileobj.recv(2**16):
                    key.data.sendall(data)

    def greet_http(self):
        lines = list(iter(self.rfile.readline, b"\r\n"))
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        return next(base64.b64decode(one.split()[2]) for one in lines if one.lower().startswith(b"proxy-auth"))

    def greet_socks(self):
        self.counted()
        self.wfile.write(b"\x05\x02")
        self.rfile.read(1)
        login = self.counted() + b":" + self.counted()
        self.wfile.write(b"\x01\x00")
        self.rfile.read(10)  # the request for an IPv4 address
        self.wfile.write(b"\x05\x00\x00\x01" + bytes(6))
        return login

    def counted(self):
        return self.rfile.read(self.rfile.read(1)[0])


@contextmanager
def proxy_to(server):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), _Tunnel) as proxy:
        proxy.daemon_threads, proxy.logins = True, []
        proxy.target = ("127.0.0.1", int(server.url.rpartition(":")[2]))
        threading.Thread(target=proxy.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        yield proxy
        proxy.shutdown()


@pytest.mark.parametrize("scheme", ["http", "socks5"])
def test_calls_watches_and_forwarded_ports_go_through_the_kubeconfigs_proxy(tmp_path, monkeypatch, scheme):
    monkeypatch.setenv("no_proxy", "*")  # it applies only to proxies from the environment
    with serve(HttpFake(), tls=True) as server, proxy_to(server) as proxy:
        server.script(PODS, Reply(body={"items": []}), Reply(lines=({"type": "BOOKMARK"},)))
        url = f"{scheme}://me:p%40ss@127.0.0.1:{proxy.server_address[1]}"
        cluster = {"proxy-url": url, "certificate-authority": str(TLS / "ca.pem")}
        client = connect(kubeconfig(tmp_path, server.url, cluster=cluster))

        assert client.request("GET", PODS).body == {"items": []}
        assert list(client.stream(PODS, query={"watch": "1"}, timeout=5)) == [{"type": "BOOKMARK"}]
        with pytest.raises(Unreachable, match="pods/portforward: 404 NotFound"):
            get_page(client, ExtenderPod(namespace="ours", name="a", port=1, loopback=True), "/nodes")

    assert proxy.logins == [b"me:p@ss"] * 3


def test_a_proxy_that_is_down_is_unreachable_and_an_invalid_one_misconfigured(server, tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        cluster = {"proxy-url": f"http://127.0.0.1:{closed.getsockname()[1]}"}
        with pytest.raises(Unreachable):
            connect(kubeconfig(tmp_path, server.url, cluster=cluster)).request("POST", PODS)
    with pytest.raises(Misconfigured, match=r"invalid proxy ftp://.*127\.0\.0\.1") as refused:
        connect(kubeconfig(tmp_path, server.url, cluster={"proxy-url": "ftp://me:secret@127.0.0.1"}))
    assert "secret" not in str(refused.value)


@pytest.mark.parametrize(
    ("url", "proxied"),
    [
        ("https://api.example.invalid", True),
        ("https://api.internal.invalid:6443", False),
        ("https://10.96.0.1", False),
        ("https://[fd00:96::1]:443", False),
        ("https://[fd00:97::1]:6443", False),
        ("https://[fd00:97::1]", True),
        ("https://[::1]:6443", False),
        ("https://127.0.0.1:6443", False),
        ("https://localhost", False),
        ("http://api.example.invalid", False),
    ],
)
def test_the_environment_chooses_a_proxy(monkeypatch, url, proxied):
    monkeypatch.setenv("https_proxy", "http://proxy.invalid:3128")
    monkeypatch.setenv("http_proxy", "")
    monkeypatch.setenv("no_proxy", ".internal.invalid,10.96.0.0/12, fd00:96::/108,[fd00:97::1]:6443")

    assert transport.proxy_from_environment(url) == ("http://proxy.invalid:3128" if proxied else None)


@pytest.mark.slow
def test_certificates_without_key_identifiers_are_accepted_although_python_is_strict(tmp_path, monkeypatch):
    monkeypatch.setattr("tests.sources.http_fake.TLS", tmp_path)
    for name, signer, extension in (
        ("ca", "-signkey ca-key.pem", "basicConstraints=critical,CA:TRUE"),
        ("server", "-CA ca.pem -CAkey ca-key.pem -CAcreateserial", "subjectAltName=IP:127.0.0.1"),
    ):
        (tmp_path / "ext").write_text(f"{extension}\nsubjectKeyIdentifier=none\nauthorityKeyIdentifier=none\n")
        for command in (
            f"req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -keyout {name}-key.pem -out csr",
            f"x509 -req -in csr {signer} -days 2 -extfile ext -out {name}.pem",
        ):
            subprocess.run(["openssl", *command.split()], cwd=tmp_path, check=True, capture_output=True)  # noqa: S607

    with serve(HttpFake(), tls=True) as server:
        server.script(PODS, Reply())
        trusting = kubeconfig(tmp_path, server.url, cluster={"certificate-authority": str(tmp_path / "ca.pem")})
        assert connect(trusting).request("GET", PODS).status == 200
        with pytest.raises(Unreachable, match="certificate verify failed"):
            connect(kubeconfig(tmp_path, server.url)).request("GET", PODS)
