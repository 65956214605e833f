"""The chart's values for the webhooks' client CA and issuer."""

import pytest

from tests.e2e.charts import render
from tests.manifests import DEPLOY, NAMESPACE, component, identity, pod_spec

TLS = DEPLOY.parent / "tests/extender/tls"
CA = (TLS / "client-ca.pem").read_text()
ISSUER = {"kind": "ClusterIssuer", "name": "company"}
WEBHOOKS = {"drains": "bayplan-webhook", "steering": "bayplan-steering"}


def both_with(section, **own):
    values = {"drains": {"enabled": True}, "steering": {}}
    return render(layout="webhook", **values | {section: values[section] | own})


def client_ca(objects, name):
    """Follow a webhook's flag to the text of the file that it names."""
    pod = pod_spec(objects["Deployment", NAMESPACE, name])
    (container,) = pod["containers"]
    for flag in (one for one in container["args"] if one.startswith("--tls-client-ca=")):
        folder, _, key = flag.partition("=")[2].rpartition("/")
        (mount,) = (one for one in container["volumeMounts"] if one["mountPath"] == folder)
        (volume,) = (one for one in pod["volumes"] if one["name"] == mount["name"])
        return objects["ConfigMap", NAMESPACE, volume["configMap"]["name"]]["data"][key]
    return None


def issuers(objects):
    return {key[2]: raw["spec"].get("issuerRef") for key, raw in objects.items() if key[0] in {"Issuer", "Certificate"}}


@pytest.mark.parametrize(("section", "name"), WEBHOOKS.items())
def test_values_reach_their_own_webhook_and_another_ca_restarts_it(section, name):
    first, second = (both_with(section, clientCA=text, certManager=True, issuerRef=ISSUER) for text in (CA, CA * 2))

    assert [client_ca(first, one) for one in WEBHOOKS.values()] == [
        CA if one == name else None for one in WEBHOOKS.values()
    ]
    assert issuers(first) == {name: ISSUER}
    before, after = (one["Deployment", NAMESPACE, name]["spec"]["template"] for one in (first, second))
    assert before != after


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"clientCA": "ca.crt"}, "drains.clientCA: expected PEM certificates"),
        ({"clientCA": CA + (TLS / "client-key.pem").read_text()}, "drains.clientCA: expected PEM certificates"),
        ({"issuerRef": ISSUER}, "drains.issuerRef needs `certManager: true` under `drains`"),
    ],
    ids=["path", "key", "issuer alone"],
)
def test_mistake_is_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        both_with("drains", **values)


def test_empty_values_switch_both_off():
    off = both_with("drains", certManager=True, clientCA="", issuerRef=ISSUER | {"name": ""})

    assert off == both_with("drains", certManager=True)


@pytest.mark.parametrize(("section", "name"), WEBHOOKS.items())
def test_cert_manager_takes_the_place_of_the_webhooks_own_certificate(section, name):
    own, issued = both_with(section), both_with(section, certManager=True)

    added = {key for key in issued if key not in own}
    assert added == {*map(identity, component(f"{section}-cert-manager"))}
    secret = ("Secret", NAMESPACE, f"{name}-tls")
    assert ("data" in own[secret], secret in issued) == (False, False)
    for found in (own, issued):
        clients = [one["clientConfig"] for raw in found.values() for one in raw.get("webhooks", ())]
        assert [({*one}, {*one["service"]}) for one in clients] == [({"service"}, {"name", "namespace", "port"})] * 2
        assert ("ValidatingAdmissionPolicyBinding", None, f"{name}-certificates") in found
