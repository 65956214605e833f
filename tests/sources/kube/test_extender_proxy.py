"""The extender's replicas are found in each shipped layout, and read through the API server."""

import pytest
import yaml

from sources.kube import port_forward
from sources.kube.api import Interrupted, Unreachable
from sources.kube.extender_proxy import AdminPage, ExtenderPod, find_replicas, get_page
from tests.manifests import FILES
from tests.sources.http_fake import Reply

PODS = "/api/v1/namespaces/ours/pods"
REPLICA = ExtenderPod(namespace="ours", name="a", port=8889)
OPENING = [b"\x00\xb9\x22", b"\x01\xb9\x22"]


@pytest.mark.parametrize(
    ("file", "loopback"),
    [("base/scheduler", False), ("service/extender", False), ("control-plane-host/extender", True)],
)
def test_replicas_are_found_in_each_layout_ready_ones_first(server, kube, file, loopback):
    documents = yaml.safe_load_all((FILES / f"layouts/{file}.yaml").read_text())
    template = next(one["spec"]["template"] for one in documents if "template" in one.get("spec", {}))
    states = {"a": {}, "b": {"conditions": [{"type": "Ready", "status": "True"}]}, "c": {"phase": "Failed"}}
    pods = [template | {"metadata": {"namespace": "ours", "name": name}, "status": one} for name, one in states.items()]
    server.script(PODS, Reply(body={"metadata": {}, "items": pods}))
    found = find_replicas(kube, "ours")
    assert [(one.name, one.port, one.loopback) for one in found] == [("b", 8889, loopback), ("a", 8889, loopback)]
    assert template["metadata"]["labels"]["app.kubernetes.io/component"] in server.asked[0].query["labelSelector"]


def test_an_error_status_of_the_extender_is_a_page(server, kube):
    server.script(f"{PODS}/a:8889/proxy/readyz", Reply(status=503, body={"ready": False}))
    page = get_page(kube, REPLICA, "/readyz")
    assert (page.status, page.json()) == (503, {"ready": False})


def test_the_error_of_each_route_is_reported(server, kube):
    server.script(f"{PODS}/a:8889/proxy/readyz", Reply(status=503, body={"kind": "Status", "message": "no route"}))
    server.script(f"{PODS}/a/portforward", Reply(status=403, body={"kind": "Status", "message": "not you"}))
    with pytest.raises(Unreachable, match="pods/proxy: 503: no route; pods/portforward: 403: not you"):
        get_page(kube, REPLICA, "/readyz")


def test_what_the_extender_refuses_to_the_proxy_is_read_through_a_forwarded_port(server, kube, monkeypatch):
    server.script(f"{PODS}/a:8889/proxy/nodes", Reply(status=403, body={"error": "only on loopback"}))
    monkeypatch.setattr(port_forward, "_tunnel", lambda *_: AdminPage(200, b"{}"))
    assert get_page(kube, REPLICA, "/nodes") == AdminPage(200, b"{}")


def test_the_missing_right_to_forward_a_port_is_named(server, kube):
    server.script(f"{PODS}/a:8889/proxy/nodes", Reply(status=403, body={"error": "only on loopback"}))
    server.script(f"{PODS}/a/portforward", Reply(status=403, body={"kind": "Status", "message": "not you"}))
    with pytest.raises(Unreachable, match=r"only through a forwarded port.*`create` on pods/portforward in .* ours$"):
        get_page(kube, REPLICA, "/nodes")


def test_a_forwarded_response_is_put_together_from_its_frames():
    frames = [*OPENING, b"\x00HTTP/1.1 200 OK\r\nContent-Le", b"\x00ngth: 4\r\n\r\nab", b"\x00cd"]
    assert port_forward._read_response(iter(frames)) == port_forward.PodResponse(200, b"abcd")
    assert isinstance(port_forward._read_response(iter(frames[:-1])), Interrupted)
    assert str(port_forward._read_response(iter([*OPENING, b"\x01connection refused"]))) == "connection refused"
