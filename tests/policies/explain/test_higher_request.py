"""A higher request is named only if the pod's own wait and usage show that it may help."""

from dataclasses import replace

import pytest

from policies.explain.higher_request import advise_requests
from policies.values.pods import Owner
from policies.values.resources import ContainerRequests, RequestParts
from policies.values.signals import Traces
from tests.builders import make_node, make_pod, make_resources
from tests.policies.buoyancy.histories import make_grid, make_times
from tests.policies.rules.objectives.looks import POLICY
from tests.policies.rules.worlds import Given, steady

MEMORY = 2**26


def advice(*, uses=0.3, waits=0.3, throttled=None, slack=-1.0, hog=1000, nodes=None, **changes):
    """Return the advice for a pod beside a hog, on a node of 4 cores at 80%."""
    pods = [make_pod(owner=Owner("StatefulSet", "web", "web"), **changes), make_pod("hog", cpu=hog, owner=None)]
    seen = Given(
        policy=POLICY,
        scores={"cpu": {"n1": steady(0.8)}},
        slack={"p99": {"default/web-0": steady(slack)}},
        use={"cpu": {"web-0": uses, "hog": 1.0}},
        pods=pods,
        nodes=[make_node(), *(nodes or ())],
    ).world()
    if waits is not None:
        counted = {} if throttled is None else {"default/web-0": throttled}
        pressure = Traces(times=make_times(40), use=make_grid({"default/web-0": steady(waits)}), throttled=counted)
        seen = replace(seen, pod_pressure=pressure)
    return advise_requests(seen, seen.cluster).get("default/web")


def parts(*, pod_level=0, **requests):
    containers = tuple(ContainerRequests(name, make_resources(cpu=cpu)) for name, cpu in requests.items())
    whole = RequestParts(containers=containers, pod_level=make_resources(cpu=pod_level))
    return {"request_parts": whole, "requests": whole.total()}


def test_the_advice_names_what_was_measured_and_promises_nothing():
    assert advice().message == (
        "A pod waits for a CPU 30% of the time, uses 300m and requests 100m. "
        "A higher request may help: set `cpu: 700m` for its container."
    )


def test_counted_throttling_shows_the_wait_of_a_pod_with_a_limit():
    assert "waits for a CPU 25% of the time" in advice(limits=make_resources(cpu=500), throttled=0.05).message


@pytest.mark.parametrize(("uses", "cpu"), [(0.012, "30m"), (0.1, "250m"), (0.45, "1"), (0.6, "1400m"), (1.0, "2500m")])
def test_the_value_is_round_and_ends_the_advice_even_if_usage_rises_a_little(uses, cpu):
    assert advice(uses=uses, cpu=10).cpu == cpu
    assert advice(uses=1.05 * uses, cpu=int(cpu[:-1]) if cpu.endswith("m") else 1000 * int(cpu)) is None


@pytest.mark.parametrize(
    "case",
    [
        pytest.param({"slack": 0.5}, id="it meets its objective"),
        pytest.param({"waits": 0.02}, id="it does not wait"),
        pytest.param({"waits": None}, id="its wait is unknown"),
        pytest.param({"uses": None}, id="its usage is unknown"),
        pytest.param({"cpu": 600}, id="it requests twice its usage"),
        pytest.param({"waits": 1.0, "limits": make_resources(cpu=320)}, id="it is at its own limit"),
        pytest.param({"limits": make_resources(cpu=500)}, id="its limit may explain its wait"),
        pytest.param({"limits": make_resources(cpu=500), "throttled": 0.25}, id="its throttling explains its wait"),
        pytest.param({"uses": 1.7, "cpu": 1500}, id="it outweighs its neighbours already"),
    ],
)
def test_no_advice(case):
    assert advice(**case) is None


@pytest.mark.parametrize(
    ("case", "words"),
    [
        ({"cpu": 0}, "uses 300m and has no request."),
        ({"waits": 0.8, "limits": make_resources(cpu=500)}, "Raise its CPU limit of 500m to at least that."),
        (
            {"waits": 0.8, "cpu": 500, "limits": make_resources(cpu=500, memory=MEMORY)},
            "Set its CPU limit to the same, so that the pod stays Guaranteed.",
        ),
        (parts(**{"istio-proxy": 200, "server": 100}), "set `cpu: 500m` for the container server."),
        (parts(web=50, logs=100), "set `cpu: 600m` for the container web."),
        (parts(server=100, logs=10), "set `cpu: 650m` for the container server."),
        (parts(server=0, pod_level=200), "set `cpu: 700m` for the whole pod, in spec.resources."),
        ({"hog": 3500}, "No node has room for that now, so add one first."),
        ({"uses": 2.0}, "No node is large enough for twice that usage, so add replicas or larger nodes."),
        ({"uses": 2.0, "nodes": [make_node("large", cpu=16000)]}, "set `cpu: 4500m` for its container."),
    ],
)
def test_the_advice_can_be_followed(case, words):
    assert words in advice(**case).message


def test_a_limit_above_the_value_is_left_alone():
    assert "limit" not in advice(limits=make_resources(cpu=4000)).message


@pytest.mark.parametrize(("hpa", "words"), [("web", "The HPA web scales it"), (None, "If an HPA scales it")])
def test_an_hpa_is_mentioned_unless_there_is_known_to_be_none(hpa, words):
    assert words in advice().as_json(hpa)["message"]
    assert "HPA" not in advice().as_json("")["message"]
