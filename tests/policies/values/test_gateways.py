"""Gateways are recognised by what they put on, or ask of, a workload."""

import pytest

from policies.values.gateways import gateway_of

SABLIER = {"sablier.enable": "true"}


@pytest.mark.parametrize(
    ("labels", "annotations", "expected"),
    [
        (SABLIER, {}, "Sablier"),
        ({}, SABLIER, "Sablier"),
        ({"sablier.enable": "false"}, {}, ""),
        (SABLIER, {"sablier.ready-on-start": "true"}, ""),
        ({"faas_function": "resize"}, {}, "OpenFaaS"),
        ({"executorType": "container"}, {}, "Fission"),
        ({"executorType": "poolmgr"}, {}, ""),
        ({"serving.knative.dev/revision": "web-00001"}, {}, "Knative"),
        ({"app": "sablier"}, {}, ""),
    ],
)
def test_a_gateway_is_known_by_its_sign(labels, annotations, expected):
    assert gateway_of(labels, annotations) == expected
