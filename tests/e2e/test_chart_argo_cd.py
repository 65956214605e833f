"""The manual's Argo CD Application, rendered as Argo CD does it: by `helm template`, with the cluster's kinds."""

import json
import re
from typing import Any

import pytest
import yaml

from tests.e2e.charts import by_identity, helm, installed_policy, without_hooks
from tests.manifests import NAMESPACE
from tests.nodes import guide

(TEXT,) = re.findall(r"(?s)```yaml\n(.*?)```", guide.section("Argo CD and Flux"))
APPLICATION = yaml.safe_load(TEXT)
SPEC = APPLICATION["spec"]
ANNOTATIONS_HOLD = 256 * 1024  # bytes; a client-side apply stores the whole object in one

type Objects = dict[tuple[str, str, str], Any]


def render() -> Objects:
    source = SPEC["source"]
    flags = ("--kube-version=1.37.2", "--api-versions=apps/v1/Deployment")
    arguments = ("template", APPLICATION["metadata"]["name"], guide.ROOT / source["path"], *flags)
    values = source["helm"]["valuesObject"]
    return by_identity(helm(*arguments, values=values, namespace=SPEC["destination"]["namespace"]))


@pytest.fixture(scope="module")
def objects() -> Objects:
    return render()


def test_it_acts_in_its_list_and_has_its_namespace_created(objects: Objects) -> None:
    policy = installed_policy(objects).policy

    assert (policy.acts_in("shop"), policy.acts_in("blog")) == (True, False)
    assert {namespace for _, namespace, _ in objects if namespace} == {NAMESPACE, "shop"}
    assert "Namespace" not in {kind for kind, _, _ in objects}
    assert SPEC["syncPolicy"]["syncOptions"] == ["CreateNamespace=true"]


def test_its_only_hook_checks_the_policy_before_a_sync(objects: Objects) -> None:
    hooks = [objects[key]["metadata"] for key in objects.keys() - without_hooks(objects).keys()]

    assert {(hook["name"], hook["annotations"]["helm.sh/hook"]) for hook in hooks} == {
        ("bayplan-check-policy", "pre-install,pre-upgrade")
    }


def test_it_renders_nothing_that_bayplan_writes_so_no_difference_must_be_ignored(objects: Objects) -> None:
    secrets = [raw for raw in objects.values() if raw["kind"] == "Secret"]
    clients = [webhook["clientConfig"] for raw in objects.values() for webhook in raw.get("webhooks", ())]

    assert [secret.keys() & {"data", "stringData"} for secret in secrets] == [set(), set()]
    assert [("caBundle" in client, "path" in client["service"]) for client in clients] == [(False, False)] * 2
    assert [key for key, raw in objects.items() if raw["kind"] == "Lease" or "bayplan.dev/" in raw["apiVersion"]] == []
    assert render() == objects


def test_it_needs_no_server_side_apply(objects: Objects) -> None:
    assert max(len(json.dumps(raw)) for raw in objects.values()) < ANNOTATIONS_HOLD / 2
