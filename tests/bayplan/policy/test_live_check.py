"""`bayplan policy check --live` against one loopback server that plays the API server and Prometheus."""

import json
from datetime import UTC, datetime

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.cluster import probing, signals
from bayplan.exits import Exit
from sources.metrics_server.lists import NODES_PATH, PODS_PATH
from sources.prometheus.client import PrometheusSource
from tests.raw import raw_node
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

HEAD = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nsignals: "
QUERY = "/api/v1/query"
SERVICES = "/api/v1/namespaces/invalid/services"
PROXIED = f"{SERVICES}/http:metrics:9090/proxy{QUERY}"


def listed(*items):
    return Reply(body={"metadata": {"resourceVersion": "1"}, "items": items})


def vector(*nodes):
    result = [{"metric": {"node": node}, "value": [0, "0.5"]} for node in nodes]
    return Reply(body={"status": "success", "data": {"resultType": "vector", "result": result}})


@pytest.fixture
def server():
    fake = HttpFake()
    fake.script("/api/v1/nodes", listed(raw_node("n1"), raw_node("n2")))
    fake.script("/api/v1/pods", listed())
    with serve(fake):
        yield fake


@pytest.fixture
def check(server, tmp_path):
    def run(*arguments, **signals):
        usual = {"prometheus": {"url": server.url}, "resources": {"cpu": {"node": "use"}}}
        file = tmp_path / "policy.yaml"
        file.write_text(HEAD + json.dumps(usual | signals))
        reach = ("--kubeconfig", str(kubeconfig(tmp_path, server.url)))
        return CliRunner().invoke(main, ["policy", "check", str(file), *reach, "--live", *arguments])

    return run


@pytest.mark.parametrize(
    ("reply", "code", "said"),
    [
        (vector("n1", "n2"), Exit.OK, "2 of 2"),
        (vector("n1"), Exit.BAD_SIGNALS, "error: cpu.node: no series for 1 of 2 nodes (n2)"),
        (Reply(slam=True), Exit.NO_SIGNALS, "cannot be reached"),
        (Reply(status=401), Exit.NO_SIGNALS, "error: Prometheus refuses queries: HTTP 401"),
    ],
)
def test_the_outcome_is_said_once_and_is_the_exit_code(server, check, reply, code, said):
    server.script(QUERY, reply)

    text, data = check(), check("-o", "json")

    assert (text.exit_code, data.exit_code, text.output.count(said)) == (code, code, 1)
    assert json.loads(data.stdout)["live"]["ok"] is (code is Exit.OK)


def test_json_has_every_query_and_another_address_can_be_given(server, check):
    server.script(f"/forwarded{QUERY}", vector("n1", "n2", "foreign"))

    found = json.loads(check("-o", "json", "--prometheus-url", f"{server.url}/forwarded").stdout)

    assert found["policy"]["signals"]["prometheus"]["url"] == server.url
    assert found["live"]["effective"] == {"staleAfter": "1m", "descheduleAfter": "3m"}
    assert found["live"]["queries"] == [
        {"name": "cpu.node", "query": "use", "kind": "node", "series": 3, "matched": 2, "expected": 2, "fresh": 2}
        | {"ageSeconds": None, "intervalSeconds": None, "windowSeconds": None, "error": None, "warnings": []}
    ]


def test_metrics_server_is_checked_too(server, check):
    signals = {"source": "metrics-server", "resources": {"cpu": {}}}
    assert check(**signals).exit_code == Exit.NO_SIGNALS
    usage = {"cpu": "1", "memory": "1Gi"}
    use = {"metadata": {"name": "n1"}, "timestamp": f"{datetime.now(UTC):%FT%TZ}", "usage": usage}
    server.script(NODES_PATH, listed(use))
    server.script(PODS_PATH, listed())

    assert "cpu.node: no series for 1 of 2 nodes (n2)" in check(**signals).output


def test_a_refused_list_and_wrong_options_have_their_codes(server, check, tmp_path):
    server.script("/api/v1/pods", Reply(status=403))

    assert check().exit_code == Exit.UNREACHABLE
    assert check("--prometheus-url", server.url.replace("http", "ftp")).exit_code == Exit.USAGE
    assert check("--kubeconfig", str(tmp_path / "absent")).exit_code == Exit.USAGE


def test_without_live_a_stale_kubeconfig_does_not_matter(tmp_path):
    runner = CliRunner(env={"KUBECONFIG": str(tmp_path / "absent")})

    assert runner.invoke(main, ["policy", "check", "--preset", "paper"]).exit_code == Exit.OK


@pytest.fixture
def service(server, monkeypatch):
    """Return settings that name a Service; direct queries go to the fake server too."""
    server.script(f"{SERVICES}/metrics", Reply(body={}))
    monkeypatch.setattr(signals, "in_pod", lambda: False)
    monkeypatch.setattr(
        signals, "PrometheusSource", lambda one: PrometheusSource(one.model_copy(update={"url": server.url}))
    )
    return {"url": "http://metrics.invalid:9090"}


@pytest.mark.parametrize(
    ("reply", "code", "said"),
    [
        (vector("n1", "n2"), Exit.OK, "every query works"),
        (Reply(status=400, body={"error": "parse error [/b]"}), Exit.BAD_SIGNALS, "HTTP 400: parse error [/b]"),
        (Reply(body=vector("n1", "n2").body | {"warnings": ["store down"]}), Exit.BAD_SIGNALS, "missing: store down"),
    ],
)
def test_a_service_is_asked_through_the_api_server(server, check, service, reply, code, said):
    server.script(PROXIED, vector(), vector(), reply)

    result = check(prometheus=service)

    assert (result.exit_code, said in result.output) == (code, True), result.output


@pytest.mark.parametrize(("reply", "code"), [(vector("n1", "n2"), Exit.OK), (Reply(slam=True), Exit.NO_SIGNALS)])
def test_without_the_right_to_proxy_the_url_is_asked(server, check, service, reply, code):
    server.script(PROXIED, Reply(status=403))
    server.script(QUERY, reply)

    result = check(prometheus=service)

    assert result.exit_code == code
    assert ("through the API server: 403" in result.output) is (code is Exit.NO_SIGNALS)


def test_headers_and_a_given_url_are_not_proxied(server, check, service):
    server.script(PROXIED, vector())
    server.script(QUERY, vector("n1", "n2"))

    assert check(prometheus=service | {"headers": {"X-Scope-OrgID": "a"}}).exit_code == Exit.OK
    assert check("--prometheus-url", service["url"]).exit_code == Exit.OK


def test_a_query_without_objects_is_not_said_to_work(server, check):
    server.script("/api/v1/nodes", listed())
    server.script(QUERY, vector())

    assert "no nodes or pods to compare with: cpu.node" in check().output


def test_a_narrow_terminal_cuts_nothing_off(server, check, monkeypatch):
    monkeypatch.setenv("COLUMNS", "50")
    server.script(QUERY, vector("n1", "n2"))

    assert "…" not in check().output


def test_the_wait_for_the_proxy_moves_the_time_of_the_queries(check, monkeypatch):
    times = []
    monkeypatch.setattr(probing, "monotonic", iter((0, 0, 0, 3600)).__next__)
    monkeypatch.setattr(
        probing,
        "probe_prometheus",
        lambda policy, _, targets: times.append(targets.at) or probing.Report(policy=policy),
    )

    check()
    check()

    assert times[1] - times[0] == pytest.approx(3600, abs=600)
