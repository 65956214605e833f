"""The listeners over real sockets, in front of a simulated cluster."""

import asyncio
import json
import os
import signal
import socket
import ssl
import threading
import time
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from bayplan import cli
from bayplan.exits import Exit
from controlplane import waiting
from controlplane.processes import RunSandbox
from launching.services import AdminClient, Launch
from policies.model.loading import load
from simulator.cluster import node
from simulator.services import OWN
from sources.kube.api import Forbidden
from sources.kube.informers import ClusterWatch
from sources.policy_file import PolicyFile
from tests.crashing import PRIVATE_POD, probe
from tests.descheduler.removed_settings import with_harmful_settings, write_policy
from tests.scenarios.drains.site import POLICY, DrainSite
from tests.webhook.installed import EMPTY_SECRET, HOST, RIGHTS, bundle, shipped, with_path
from webhook.certificates import issue_identity
from webhook.drains import notes
from webhook.drains.evictions import EvictionReviewer
from webhook.server import Listeners, serve
from webhook.service import WebhookService, WebhookSettings
from webhook.tls import ServerTls

JSON = {"Content-Type": "application/json"}
NOT_FOUND = 404, b"404: Not Found"
SECRET = "0123456789abcdef" * 2
PATH = f"/evictions/{SECRET}"


def review(name="bayplan-probe", **changes):
    request = {"uid": "call-1", "operation": "CREATE", "kind": {"kind": "Eviction"}, "userInfo": {"username": "ops"}}
    pod = {"namespace": "default", "name": name, "dryRun": name == "bayplan-probe", "object": {"deleteOptions": {}}}
    return json.dumps({"request": request | pod | changes})


def connect(port, authority, *credentials):
    context = ssl.create_default_context(cadata=authority.decode())
    if credentials:
        context.load_cert_chain(*credentials)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    context.verify_flags |= 0x200000  # OpenSSL's NO_CHECK_TIME: the cluster's clock is simulated
    connection = HTTPConnection("127.0.0.1", port)
    connection.sock = context.wrap_socket(socket.create_connection(("127.0.0.1", port), 10), server_hostname=HOST)
    return closing(connection)


def ask(connection, body):
    connection.request("POST", f"{PATH}?timeout=3s", body, JSON)
    return json.load(connection.getresponse())["response"]


def post(connection, path, body):
    connection.request("POST", path, body, JSON)
    with connection.getresponse() as response:
        return response.status, response.read()


def write_files(folder):
    identity = issue_identity([HOST], now=time.time(), lifetime=1e9)
    (folder / "tls.crt").write_bytes(identity.certificate)
    (folder / "tls.key").write_bytes(identity.key)
    return identity


class Served:
    """A replica in a thread of this process."""

    def __init__(self, stack, settings):
        run, self.site = stack.enter_context(RunSandbox()), DrainSite().add()
        self.server = stack.enter_context(closing(self.site.cluster)).server
        self.site.run(15)
        self.server.put(node("n2"))
        self.site.cordon(by="kubectl")
        self.server.put(*shipped(EMPTY_SECRET), with_path(PATH))
        self.port, admin = run.port("tls"), run.port("admin")
        self.admin = stack.enter_context(closing(AdminClient(f"http://127.0.0.1:{admin}")))
        self.policy_path = run.write("policy.yaml", yaml.safe_dump(POLICY))
        self.policy = PolicyFile(self.policy_path)
        settings = WebhookSettings(namespace=OWN, clock=self.server.clock, **settings)
        self.service = WebhookService(self.server.connect("webhook", RIGHTS), self.policy, settings)
        self.listeners = Listeners(host="127.0.0.1", port=self.port, admin_port=admin, linger=0, read_within=1)

    def connect(self):
        """Connect as the API server would."""
        return connect(self.port, bundle(self.server))


@contextmanager
def serving(**settings):
    with ExitStack() as stack, closing(asyncio.new_event_loop()) as loop:
        stack.enter_context(pytest.MonkeyPatch.context()).setattr(notes, "_IDLE", 0.05)
        served, stop = Served(stack, settings), asyncio.Event()
        thread = threading.Thread(target=loop.run_until_complete, args=[serve(served.service, served.listeners, stop)])
        thread.start()
        try:
            waiting.wait_until(lambda: served.service.why_unready() is None, "readiness", seen=served.service.troubles)
            yield served
        finally:
            loop.call_soon_threadsafe(stop.set)
            thread.join()


@pytest.fixture(scope="module")
def served():
    with serving() as made:
        yield made


def test_eviction_is_held_and_noted_on_a_kept_connection(served):
    with served.connect() as connection:
        answers = [ask(connection, review(*served.site.names())) for _ in range(2)]

    assert [(one["uid"], one["allowed"], one["status"]["code"]) for one in answers] == [("call-1", False, 429)] * 2
    assert [one.caller for one in waiting.wait_until(served.site.holds, "the hold")] == ["ops"]
    assert served.admin.metric("bayplan_webhook_review_seconds_count", path="/evictions") >= 2
    policy_hash = load(yaml.safe_dump(POLICY), file="policy.yaml").hash
    assert served.admin.readyz() == {"ready": True, "reason": "", "troubles": [], "policyHash": policy_hash}


MALFORMED = [
    *("", "{", "[]", '{"request": null}'),
    review(operation="DELETE"),
    review(kind={"kind": "Pod"}),
    review(object="text"),
    review(dense=[{}] * 2**16),
]


@pytest.mark.parametrize("body", MALFORMED, ids=range(len(MALFORMED)))
@pytest.mark.expects_traceback("without a review (malformed)", "'str' object has no attribute 'get'")
def test_malformed_review_is_allowed_and_counted(served, body):
    before = served.admin.metric("bayplan_webhook_failed_reviews_total")

    with served.connect() as connection:
        assert ask(connection, body)["allowed"]

    assert served.admin.metric("bayplan_webhook_failed_reviews_total") == before + 1


def test_fault_of_a_reviewer_allows_the_request(served, monkeypatch):
    monkeypatch.setattr(EvictionReviewer, "review", lambda *_: 1 / 0)

    with served.connect() as connection:
        assert ask(connection, review()) == {"allowed": True, "uid": "call-1"}


@pytest.mark.parametrize(
    ("path", "size", "headers", "status"),
    [("/metrics", 1, JSON, 404), (PATH, 1, {}, 415), (PATH, 2**20 + 1, JSON, 413)],
)
def test_what_is_no_review_is_turned_away(served, path, size, headers, status):
    with served.connect() as connection:
        connection.request("POST", path, b" " * size, headers)
        with connection.getresponse() as response:
            assert response.status == status


def test_body_that_announces_more_than_the_limit_is_not_waited_for(served):
    with served.connect() as connection:
        connection.request("POST", PATH, b"{", JSON | {"Content-Length": str(2**20 + 1)})
        with connection.getresponse() as response:
            assert response.status == 413
        connection.send(b" " * 2**20)  # or the server would still wait for it when the tests end


@pytest.mark.parametrize(
    "path", ["/", "/evictions", "/evictions/", PATH[:-1], f"{PATH}0", f"{PATH}/", PATH.upper(), "/%C3%A4", "/%FF"]
)
def test_review_without_the_secret_path_is_not_read(served, path):
    before = served.admin.metric("bayplan_webhook_review_seconds_count")

    with served.connect() as connection:
        assert post(connection, path, review(*served.site.names())) == NOT_FOUND

    assert served.admin.metric("bayplan_webhook_review_seconds_count") == before


@pytest.mark.expects_traceback("without a review (malformed)")
def test_no_admin_page_and_no_log_has_the_secret(caplog, monkeypatch):
    def refuse(*_):
        raise Forbidden(403, message=f"a policy denies the path {PATH}")

    caplog.set_level("DEBUG")
    with serving() as served, served.connect() as connection:
        ask(connection, review())
        ask(connection, "{")
        monkeypatch.setattr(served.service.path, "_settle", refuse)
        waiting.wait_until(served.service.troubles, "the refusal")
        pages = [probe_page(served, page) for page in ("/healthz", "/readyz", "/metrics")]

    assert "a policy denies the path /evictions/..." in pages[1]
    assert SECRET not in "".join([*pages, caplog.text])


def probe_page(served, page):
    with closing(HTTPConnection("127.0.0.1", served.listeners.admin_port)) as admin:
        admin.request("GET", page)
        return admin.getresponse().read().decode()


def test_slow_clients_hold_up_nobody_and_time_out(served):
    with ExitStack() as stack:
        silent = [stack.enter_context(socket.create_connection(("127.0.0.1", served.port), 10)) for _ in range(20)]
        halting = stack.enter_context(served.connect())
        halting.request("POST", PATH, "{", JSON | {"Content-Length": "2"})

        with served.connect() as connection:
            status = ask(connection, review())["status"]
            assert status["message"] == f"probe answered: {status['details']['causes'][0]['message']}"

        assert stack.enter_context(halting.getresponse()).status == 408
        assert {one.recv(1) for one in silent} == {b""}
        halting.send(b"}")


def test_tls_dir_is_reloaded_and_a_broken_pair_is_ignored(tmp_path):
    old = write_files(tmp_path)
    with serving(tls_dir=tmp_path) as served:
        (tmp_path / "tls.key").write_text("half")
        waiting.wait_until(served.service.troubles, "the broken key to be noticed")
        with connect(served.port, old.authority) as before:
            new = write_files(tmp_path)
            served.service._certificates.refresh()

            with connect(served.port, new.authority) as after:
                assert ask(before, review()) == ask(after, review())
        assert not bundle(served.server)


def test_client_ca_turns_away_a_caller_without_a_certificate():
    files = Path(__file__).parents[1] / "extender/tls"

    with serving(client_ca=files / "client-ca.pem") as served:
        with pytest.raises((ssl.SSLError, ConnectionError)), served.connect() as connection:
            ask(connection, review())
        with connect(served.port, bundle(served.server), files / "client.pem", files / "client-key.pem") as connection:
            assert ask(connection, review())["status"]["code"] == 429


def test_client_ca_that_is_no_certificate_is_named():
    with pytest.raises(ValueError, match=f"expected a PEM certificate in {__file__}"):
        ServerTls(Path(__file__))


def test_closing_writes_the_last_notes():
    with serving() as served:
        served.service.close()
        with served.connect() as connection:
            ask(connection, review(*served.site.names()))
        assert not served.site.holds()

        served.service.close()

        assert served.site.holds()


@pytest.mark.slow
def test_process_without_an_api_server_is_unready_knows_no_path_and_lingers():
    with RunSandbox() as run:
        authority = write_files(run.folder).authority
        kubeconfig = {
            "clusters": [{"name": "one", "cluster": {"server": f"http://127.0.0.1:{run.port('nobody')}"}}],
            "users": [{"name": "one", "user": {}}],
            "contexts": [{"name": "one", "context": {"cluster": "one", "user": "one"}}],
            "current-context": "one",
        }
        file, options = run.write("kubeconfig", json.dumps(kubeconfig)), (f"--tls-dir={run.folder}", "--linger=2")
        launch = Launch(run=run, kind="webhook", name="one", policy=POLICY, kubeconfig=file, options=options)
        (program := launch.program()).start()
        waiting.wait_until(waiting.http_ok(f"{launch.admin}/healthz"), "the process", seen=program.tail)

        with closing(AdminClient(launch.admin)) as admin:
            waiting.wait_until(lambda: admin.readyz()["reason"].endswith("no secret path"), "the certificate")
            os.kill(program.pid, signal.SIGTERM)
            waiting.wait_until(lambda: admin.readyz()["reason"] == "shutting down", "the signal")
        with connect(run.port("one"), authority) as connection:
            assert {post(connection, path, review()) for path in ("/", "/evictions", PATH)} == {NOT_FOUND}
        assert program.wait_ended() == 0


@with_harmful_settings
def test_removed_setting_is_refused_with_the_remedy(tmp_path, settings, remedy):
    path = write_policy(tmp_path / "policy.yaml", POLICY, settings)
    (kubeconfig := tmp_path / "kubeconfig").write_text("apiVersion: v1\nkind: Config\n")

    result = CliRunner().invoke(cli.main, ["webhook", "serve", f"--policy={path}", f"--kubeconfig={kubeconfig}"])

    assert (result.exit_code, remedy in result.output) == (Exit.BAD_POLICY, True)


@with_harmful_settings
def test_removed_setting_in_a_reload_keeps_the_old_policy_and_logs_the_remedy(settings, remedy, caplog):
    with serving() as served:
        before = served.service.policy_hash
        write_policy(served.policy_path, POLICY, settings)

        served.policy.poll()

        waiting.wait_until(lambda: "the policy file is invalid" in served.admin.readyz()["troubles"], "the rejection")
        assert served.service.policy_hash == before
    assert remedy in caplog.text


def test_ports_must_differ():
    result = CliRunner().invoke(cli.main, ["webhook", "serve", "--port=8080"])

    assert (result.exit_code, "must differ" in result.output) == (2, True)


def test_blind_replica_answers_and_closes_the_connection_at_once(served, monkeypatch):
    with served.connect() as connection:
        ask(connection, review())
        assert connection.sock is not None
        monkeypatch.setattr(ClusterWatch, "troubles", lambda _: {"pods": "stale"})

        assert ask(connection, review("web"))["allowed"]
        assert connection.sock is None


@pytest.mark.slow
def test_unready_replica_closes_idle_connections_and_finishes_a_call_that_has_begun(monkeypatch):
    body = review()
    with serving() as served, served.connect() as idle, served.connect() as unused, served.connect() as calling:
        ask(idle, body)
        calling.send(f"POST {PATH} HTTP/1.1\r\nHost: webhook\r\n".encode())
        monkeypatch.setattr(EvictionReviewer, "why_unready", lambda _: "stepping down")

        assert (idle.sock.recv(1), unused.sock.recv(1)) == (b"", b"")

        calling.send(f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        answer = b"".join(iter(lambda: calling.sock.recv(4096), b""))
        assert b"probe answered" in answer
        assert b"Connection: close" in answer


@pytest.mark.slow
@pytest.mark.expects_traceback("task policy failed and will be restarted: TypeError")
def test_liveness_fails_while_a_task_keeps_crashing(monkeypatch):
    broken = threading.Event()
    broken.set()

    def follow_policy(_policy_file, stop):
        if broken.is_set():
            raise TypeError(PRIVATE_POD)
        stop.wait()

    monkeypatch.setattr(PolicyFile, "run", follow_policy)
    monkeypatch.setattr("sources.runtime._LONGEST_PAUSE", 0.01)
    with serving() as served:
        port = served.listeners.admin_port

        def fails_a_little_later():
            served.server.clock.advance(15)
            return probe(port)[0] == 503

        assert probe(port) == (200, "ok\n")
        waiting.wait_until(fails_a_little_later, "the probe to fail", interval=0.02)
        (task,) = probe(port)[1]["failingTasks"]
        assert (task["task"], task["message"]) == ("policy", PRIVATE_POD)
        assert PRIVATE_POD in str(probe(port, "/readyz"))
        for path in ("/healthz", "/readyz", "/metrics"):
            assert PRIVATE_POD not in str(probe(port, path, host="remote.invalid"))
        assert served.admin.metric("bayplan_webhook_task_crashes_total", task="policy") >= 5

        broken.clear()
        waiting.wait_until(lambda: not fails_a_little_later(), "the probe to pass", interval=0.02)
        assert probe(port) == (200, "ok\n")
