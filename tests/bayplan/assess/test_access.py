"""`bayplan assess` chooses a source of load that Bayplan's pods can read, which is not always the one that it read."""

import json
import shlex

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from sources.prometheus.responses import Series
from tests.bayplan.assess.objects import NAMES, URL, WEB, config_map, deployment, nodes, prometheus
from tests.raw import raw_object
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

GIVEN = f"--prometheus-url={URL}"
SELF_SIGNED = config_map("kubelet-config", kubelet="port: 10250")
INSECURE = deployment("metrics-server", "--kubelet-insecure-tls")
NODE_METRICS = [
    raw_object("metrics.k8s.io/v1beta1", "NodeMetrics", name, namespace=None, usage={"cpu": "1", "memory": "1Gi"})
    for name in NAMES
]
ANSWER = Reply(body={"status": "success", "data": {"resultType": "vector", "result": []}})


def guarded(*, sidecar=None, labels=None, annotations=None, args=()):
    service, pod = prometheus()
    pod["metadata"]["labels"] |= labels or {}
    pod["metadata"]["annotations"] = annotations or {}
    pod["spec"]["containers"][0]["args"] = [*args]
    pod["spec"]["containers"] += [{"name": sidecar, "image": sidecar}] if sidecar else []
    return [service, pod]


def peer_authentication(mode, namespace="istio-system", **spec):
    spec |= {"mtls": {"mode": mode}}
    return raw_object("security.istio.io/v1", "PeerAuthentication", "p", namespace=namespace, spec=spec)


def network_policy(*rules):
    spec = {"podSelector": {}, "ingress": [*rules]}
    return raw_object("networking.k8s.io/v1", "NetworkPolicy", "guard", namespace="m", spec=spec)


def reads_load_from_prometheus(found):
    values = yaml.safe_load(found["values"])
    return "kubelets" not in values and "source" not in values["assessed"]["signals"]


def objects_to_apply(found):
    commands = [line.removeprefix("#") for line in found["next"].splitlines() if line.endswith("apply -f -")]
    return [json.loads(shlex.split(command)[1]) for command in commands]


VIZ = guarded(sidecar="linkerd-proxy", labels={"linkerd.io/extension": "viz"})
ISTIO = guarded(sidecar="istio-proxy")
STRICT = peer_authentication("STRICT")


@pytest.mark.parametrize(
    ("objects", "cause"),
    [
        (VIZ, "Linkerd admits only"),
        (
            guarded(sidecar="linkerd-proxy", annotations={"config.linkerd.io/default-inbound-policy": "deny"}),
            "Linkerd admits only",
        ),
        ([*ISTIO, STRICT], "Istio demands mutual TLS"),
        ([*guarded(annotations={"ambient.istio.io/redirection": "enabled"}), STRICT], "Istio demands mutual TLS"),
        ([*ISTIO, peer_authentication("STRICT", "m", selector={"matchLabels": {"app": "p"}})], "Istio demands"),
        ([*guarded(), network_policy()], "m/guard keeps"),
        ([*guarded(), network_policy({"ports": [{"port": "web"}]})], "m/guard keeps"),
    ],
)
def test_a_closed_prometheus_gives_no_load_until_the_printed_objects_are_applied(assess, objects, cause):
    found = assess([*nodes(), *NODE_METRICS, *objects], GIVEN)
    remedy = objects_to_apply(found)
    replaced = {(raw["kind"], raw["metadata"]["namespace"], raw["metadata"]["name"]) for raw in remedy}
    kept = [raw for raw in objects if (raw["kind"], "m", raw["metadata"]["name"]) not in replaced]
    afterwards = assess([*nodes(), *NODE_METRICS, *kept, *remedy], GIVEN)

    assert yaml.safe_load(found["values"])["assessed"]["signals"]["source"] == "metrics-server"
    assert cause in found["warnings"]
    assert "latency objectives get no data" in found["warnings"]
    assert reads_load_from_prometheus(afterwards)


@pytest.mark.parametrize(
    "objects",
    [
        guarded(sidecar="linkerd-proxy"),
        ISTIO,
        [*guarded(), STRICT],
        [*ISTIO, STRICT, peer_authentication("PERMISSIVE", "m")],
        [*guarded(sidecar="istio-proxy", annotations={"traffic.sidecar.istio.io/includeInboundPorts": ""}), STRICT],
        guarded(args=["--web.listen-address=127.0.0.1:9091"]),
    ],
)
def test_an_open_prometheus_gives_the_load(assess, objects):
    assert reads_load_from_prometheus(assess([*nodes(), *objects], GIVEN))


def test_a_prometheus_on_loopback_gives_no_load(assess):
    found = assess([*nodes(), *guarded(args=["--web.listen-address=127.0.0.1:9090"])], GIVEN)

    assert not reads_load_from_prometheus(found)
    assert "listenLocal: false" in found["warnings"]


def test_a_closed_prometheus_that_was_not_queried_is_said_to_give_no_latencies(assess):
    assert "latency objectives get no data" in assess([*nodes(), *VIZ])["warnings"]


def test_an_extender_on_the_hosts_is_not_admitted_by_its_namespace(assess):
    objects = [*nodes(), *guarded(), network_policy({"from": [{"namespaceSelector": {}}]})]

    assert "by an ipBlock" in assess(objects, GIVEN, "--layout=control-plane-host")["warnings"]


@pytest.mark.parametrize(
    ("measured", "layout"),
    [
        (NODE_METRICS, "webhook"),
        (NODE_METRICS[:1], "descheduler"),
        ([INSECURE], "webhook"),
        ([INSECURE | {"status": {}}], "descheduler"),
        ([INSECURE, *NODE_METRICS[:1]], "descheduler"),
    ],
)
def test_beside_self_signed_kubelets_only_a_working_metrics_server_gives_load(assess, measured, layout):
    values = yaml.safe_load(assess([*nodes(), *WEB, SELF_SIGNED, *measured])["values"])

    assert (values["layout"], values.get("kubelets")) == (layout, None)
    assert values.get("assessed") == ({"signals": {"source": "metrics-server"}} if layout == "webhook" else None)


def test_a_closed_prometheus_is_offered_as_the_way_to_get_load(assess):
    closed = [*nodes(), SELF_SIGNED, *guarded(), network_policy()]

    found = assess(closed, GIVEN)

    assert found["layout"]["name"] == "descheduler"
    assert reads_load_from_prometheus(assess([*closed, *objects_to_apply(found)], GIVEN))


class _ForwardedPort:
    """A Prometheus with every series of every node, as a forwarded port shows it whatever guards the pod."""

    def instant(self, *_):
        return [Series({"node": name}) for name in NAMES]

    range = instant

    def close(self):
        pass


@pytest.fixture
def assess_live(tmp_path, monkeypatch):
    """Assess a cluster with a Prometheus in each of some namespaces, given the proxy's reply for each."""
    monkeypatch.setattr("bayplan.gathering.live_inputs._open_service", lambda *_: _ForwardedPort())

    def run(policies=(), more=None, **replies):
        service, pod = guarded(sidecar="linkerd-proxy" if more else None)
        services = [service | {"metadata": service["metadata"] | {"namespace": name}} for name in replies]
        lists = {"/api/v1/nodes": nodes(), "/api/v1/pods": [], "/api/v1/services": services}
        lists["/apis/metrics.k8s.io/v1beta1/nodes"] = NODE_METRICS
        with serve(HttpFake()) as server:
            for name, reply in replies.items():
                lists[f"/api/v1/namespaces/{name}/pods"] = [pod]
                lists[f"/apis/networking.k8s.io/v1/namespaces/{name}/networkpolicies"] = [*policies]
                server.script(f"/api/v1/namespaces/{name}/services/prometheus", Reply(body=service))
                server.script(f"/api/v1/namespaces/{name}/services/http:prometheus:80/proxy/api/v1/query", reply)
            for path, items in (lists | (more or {})).items():
                server.script(path, Reply(body={"metadata": {}, "items": items}))
            words = ["assess", "-ojson", "--past=1h", f"--kubeconfig={kubeconfig(tmp_path, server.url)}"]
            return json.loads(CliRunner().invoke(main, words, catch_exceptions=False).stdout)

    return run


def status(code, reason, message):
    return Reply(status=code, body={"kind": "Status", "reason": reason, "message": message})


@pytest.mark.parametrize(
    ("reply", "is_open", "said"),
    [
        (Reply(status=403, body=b""), False, "refuses queries from outside its pod"),
        (Reply(status=403, body=b"RBAC: access denied"), False, "refuses queries from outside its pod"),
        (status(503, "ServiceUnavailable", "read: connection reset by peer"), False, "connection reset"),
        (status(403, "Forbidden", "cannot get resource services/proxy"), True, "run `bayplan doctor`"),
        (status(503, "ServiceUnavailable", "dial tcp: i/o timeout"), True, "run `bayplan doctor`"),
    ],
)
def test_only_a_refusal_by_the_pod_itself_rules_a_prometheus_out(assess_live, reply, is_open, said):
    found = assess_live(m=reply)

    assert reads_load_from_prometheus(found) == is_open
    assert ("source: metrics-server" in found["values"]) != is_open
    assert said in "\n".join(found["layout"]["warnings"])


@pytest.mark.parametrize(("versions", "is_open"), [(["v1beta1", "v1beta3"], True), (["v1beta1"], False)])
def test_a_linkerd_server_is_read_in_the_version_that_shows_its_access_policy(assess_live, versions, is_open):
    def server(version):
        spec = {"podSelector": {}, "port": 9090} | ({"accessPolicy": "audit"} if version == "v1beta3" else {})
        return raw_object(f"policy.linkerd.io/{version}", "Server", "p", namespace="m", spec=spec)

    served = {f"/apis/policy.linkerd.io/{version}/namespaces/m/servers": [server(version)] for version in versions}
    unreached = status(503, "ServiceUnavailable", "dial tcp: i/o timeout")

    assert reads_load_from_prometheus(assess_live(more=served, m=unreached)) == is_open


def test_of_two_prometheus_servers_the_open_one_is_chosen(assess_live):
    found = assess_live(a=Reply(status=403, body=b""), m=ANSWER)

    assert reads_load_from_prometheus(found)
    assert URL in found["values"]
    assert "bayplan doctor" not in "\n".join(found["layout"]["warnings"])


def test_the_printed_policy_suffices_although_the_api_server_is_still_rejected(assess_live):
    refused = status(503, "ServiceUnavailable", "dial tcp: connect: connection refused")

    before = assess_live([network_policy()], m=refused)
    remedy = objects_to_apply({"next": "\n".join(before["next"])})
    afterwards = assess_live([network_policy(), *remedy], m=refused)

    assert not reads_load_from_prometheus(before)
    assert reads_load_from_prometheus(afterwards)
    assert "run `bayplan doctor`" in "\n".join(afterwards["layout"]["warnings"])
    assert not reads_load_from_prometheus(assess_live(m=refused))


@pytest.mark.parametrize(
    ("components", "is_open", "warns"),
    [(["descheduler", "extender"], True, False), (["descheduler"], True, True), (["steering"], False, False)],
)
def test_a_policy_may_admit_bayplan_by_its_components(assess, components, is_open, warns):
    selectors = [{"matchLabels": {"app.kubernetes.io/component": component}} for component in components]
    rules = [{"from": [{"namespaceSelector": {}, "podSelector": selector}]} for selector in selectors]

    found = assess([*nodes(), *guarded(), network_policy(*rules)], GIVEN)

    assert reads_load_from_prometheus(found) == is_open
    assert ("but not its extender" in found["warnings"]) == warns
