"""Probes, metrics and explanations on the second listener."""

import socket
import threading
import urllib.request
from dataclasses import fields
from typing import Any
from unittest.mock import ANY

import orjson
import pytest
from flask.testing import FlaskClient
from prometheus_client import CollectorRegistry

from extender.http.admin import AdminServer, create_admin_app
from extender.http.open_calls import OpenCalls
from extender.metrics import RequestMetrics
from extender.readiness import Readiness
from extender.scores.standby import Standby
from simulator.clock import ManualClock
from sources.loopback import REMARKS_WITHHELD
from sources.runtime import Health, TaskState
from tests.extender.scores.polled import make_memory


class Condition:
    """Holds or not, as told."""

    def __init__(self) -> None:
        self.holds = True

    def __call__(self) -> bool:
        """Tell whether it holds."""
        return self.holds


class ToldReadiness(Readiness):
    """The readiness of an empty replica, whose conditions and remarks are as told."""

    def __init__(self, *, health, conditions, remarks) -> None:
        clock = ManualClock()
        parts = dict.fromkeys(field.name for field in fields(Readiness))
        parts |= {"memory": make_memory(), "health": health, "standby": Standby(clock), "calls": OpenCalls(clock)}
        super().__init__(**parts)
        vars(self).update(
            lacking=lambda: tuple(name for name, holds in conditions.items() if not holds()),
            remarks=remarks,
            awaits_signals=lambda: False,
        )


def explained(namespace: str, name: str) -> dict[str, Any] | None:
    return None if name == "gone" else {"pod": f"{namespace}/{name}"}


@pytest.fixture
def condition() -> Condition:
    return Condition()


@pytest.fixture
def client(condition: Condition) -> FlaskClient:
    health = Health()
    health.report("poll", TaskState.FAILING, "ValueError: lost")
    readiness = ToldReadiness(
        health=health,
        conditions={"watches synced": condition, "not stopping": lambda: True},
        remarks=lambda: ["cpu.node: HTTP 503"],
    )
    return create_admin_app(readiness, RequestMetrics().registry, explained).test_client()


def test_a_ready_replica_tells_policy_remarks_and_tasks(client: FlaskClient) -> None:
    response = client.get("/readyz")

    assert response.status_code == 200
    assert response.get_json() == {
        "ready": True,
        "lacking": [],
        "policyHash": make_memory().compiled_policies.current.digest,
        "plan": None,
        "resources": {"cpu": {"fresh": 0, "nodes": 0}},
        "prometheus": dict.fromkeys(("seconds", "queries", "series", "samples", "uncounted"), ANY),
        "awaitsSignals": False,
        "standby": False,
        "remarks": ["cpu.node: HTTP 503"],
        "remarkCauses": ["other"],
        "tasks": {"poll": {"state": "failing", "restarts": 0, "detail": "ValueError: lost"}},
    }


def test_a_replica_that_is_not_ready_says_what_it_lacks(client: FlaskClient, condition: Condition) -> None:
    condition.holds = False

    response = client.get("/readyz")

    assert response.status_code == 503
    assert response.get_json()["lacking"] == ["watches synced"]


def test_a_process_that_is_not_ready_is_alive(client: FlaskClient, condition: Condition) -> None:
    condition.holds = False

    assert client.get("/healthz").status_code == 200


def test_metrics_are_in_the_text_format(client: FlaskClient) -> None:
    response = client.get("/metrics")

    assert response.content_type.startswith("text/plain")
    assert b"# TYPE bayplan_extender_request_seconds histogram" in response.data


def test_a_pod_is_explained(client: FlaskClient) -> None:
    assert client.get("/explain?pod=shop/web-0").get_json() == {"pod": "shop/web-0"}


@pytest.mark.parametrize(
    ("query", "status", "error"),
    [
        ("?pod=shop/gone", 404, "pod shop/gone does not exist or cannot be read"),
        ("?pod=web-0", 400, "expected pod=<namespace>/<name>, got 'web-0'"),
        (
            "?pod=shop/a/../../secrets/b",
            400,
            "expected pod=<namespace>/<name>, got 'shop/a/../../secrets/b'",
        ),
        ("?pod=shop/a%3Fwatch=1", 400, "expected pod=<namespace>/<name>, got 'shop/a?watch=1'"),
        ("?pod=../web-0", 400, "expected pod=<namespace>/<name>, got '../web-0'"),
        ("", 400, "expected pod=<namespace>/<name>, got ''"),
    ],
)
def test_a_question_about_no_pod_gets_an_error(client: FlaskClient, query: str, status: int, error: str) -> None:
    response = client.get(f"/explain{query}")

    assert response.status_code == status
    assert response.get_json() == {"error": error}


def private_client(remarks: list[str]) -> FlaskClient:
    health = Health()
    health.report("poll", TaskState.FAILING, "KeyError: shop/web-0")
    readiness = ToldReadiness(health=health, conditions={}, remarks=lambda: remarks)
    return create_admin_app(readiness, RequestMetrics().registry, explained, private_diagnostics=True).test_client()


OTHER_POD = {"environ_base": {"REMOTE_ADDR": "10.244.0.9"}}


@pytest.mark.parametrize(
    "caller", [OTHER_POD, {"environ_base": {"REMOTE_ADDR": "127.0.0.6"}}, {"headers": {"Host": "site.invalid"}}]
)
def test_private_diagnostics_name_no_pod_beyond_loopback(caller) -> None:
    client = private_client(["no series for 1 of 9 pods (shop/web-0)"])
    paths = {rule.rule for rule in client.application.url_map.iter_rules()}

    answers = {path: client.get(f"{path}?pod=shop/web-0", **caller) for path in paths}

    statuses = {path: answer.status_code for path, answer in answers.items()}
    assert statuses == {"/healthz": 200, "/readyz": 200, "/metrics": 200, "/explain": 403, "/nodes": 403}
    assert not any("web-0" in answer.text for answer in answers.values())
    assert client.get("/explain?pod=shop/gone", **caller).text == answers["/explain"].text
    assert answers["/readyz"].get_json()["remarks"] == [REMARKS_WITHHELD]


def test_private_diagnostics_are_served_on_loopback() -> None:
    client = private_client(["a remark"])

    assert [client.get(path).status_code for path in ("/explain?pod=shop/web-0", "/nodes")] == [200, 200]
    assert client.get("/readyz").get_json()["remarks"] == ["a remark"]


def test_nothing_is_said_to_be_withheld_without_remarks() -> None:
    assert private_client([]).get("/readyz", **OTHER_POD).get_json()["remarks"] == []


def test_diagnostics_are_open_unless_made_private(client: FlaskClient) -> None:
    assert client.get("/explain?pod=shop/web-0", **OTHER_POD).status_code == 200


def test_other_paths_and_methods_get_an_error_in_json(client: FlaskClient) -> None:
    assert client.get("/v1/filter").get_json() == {"error": "404 Not Found: GET /v1/filter"}
    assert client.post("/metrics").status_code == 405


def test_the_listener_serves_until_it_is_told_to_stop(condition: Condition) -> None:
    readiness = ToldReadiness(health=Health(), conditions={"it": condition}, remarks=list)
    server = AdminServer(create_admin_app(readiness, RequestMetrics().registry, explained), host="127.0.0.1", port=0)
    stop = threading.Event()
    thread = threading.Thread(target=server.run, args=(stop,))
    thread.start()

    with urllib.request.urlopen(f"http://127.0.0.1:{server.port}/readyz", timeout=5) as response:
        body = orjson.loads(response.read())
    stop.set()
    thread.join(20)

    assert body["ready"] is True
    assert not thread.is_alive()


def test_a_port_that_is_taken_ends_the_start() -> None:
    app = create_admin_app(
        ToldReadiness(health=Health(), conditions={}, remarks=tuple),
        CollectorRegistry(),
        explained,
    )
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]

        with pytest.raises(OSError, match=f"cannot listen on 127.0.0.1 port {port} for probes and metrics: .*in use"):
            AdminServer(app, host="127.0.0.1", port=port)
