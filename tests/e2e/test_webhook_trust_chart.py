"""The chart's values for the webhooks' client CA and issuer, and the recipe's patches that do the same."""

import os
import subprocess

import pytest
import yaml

from tests.e2e.charts import by_identity, render
from tests.manifests import DEPLOY, FOR_DRAINS, NAMESPACE, pod_spec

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
        ({"issuerRef": ISSUER}, "drains.issuerRef needs drains.certManager=true"),
    ],
    ids=["path", "key", "issuer alone"],
)
def test_mistake_is_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        both_with("drains", **values)


def test_empty_values_switch_both_off():
    off = both_with("drains", certManager=True, clientCA="", issuerRef=ISSUER | {"name": ""})

    assert off == both_with("drains", certManager=True)


def test_recipes_patches_do_the_same(binaries, tmp_path):
    overlay = yaml.safe_load((DEPLOY / "recipes/kustomize-webhook-trust.yaml").read_text())
    deploy = os.path.relpath(DEPLOY, tmp_path)
    overlay["resources"] = [f"{deploy}/base"]
    overlay["components"] = [f"{deploy}/components/{name}" for name in (*FOR_DRAINS, "drains-cert-manager")]
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(overlay))
    (tmp_path / "ca.crt").write_text(CA)

    found = by_identity(subprocess.check_output([binaries.path("kubectl"), "kustomize", tmp_path], text=True))

    assert client_ca(found, "bayplan-webhook") == CA
    assert issuers(found) == {"bayplan-webhook": ISSUER}
    calls, probes = found["NetworkPolicy", NAMESPACE, "bayplan-webhook"]["spec"]["ingress"]
    assert (calls["ports"][0]["port"], "from" in calls, "from" in probes) == ("webhook", True, False)
