"""Runs Helm and renders the chart."""

import json
import os
import re
import subprocess
from functools import cache

import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from policies.model.loading import load
from simulator.kube.objects import merged
from tests.manifests import DEPLOY, NAMESPACE, identity, pod_spec

HELM = DEPLOY.parent / "build/helm/bin/helm"
CHART = DEPLOY / "chart"
RELEASE = "92ad70f0"  # 0.3.0
# What each service's account may list and watch since that release, as API group, resource and place. It gains no more.
NEW_READS = {
    ("bayplan-descheduler", "", "services", "cluster"),
    ("bayplan-webhook", "", "services", "cluster"),
    ("bayplan-steering", "bayplan.dev", "evictionholds", "own"),
    ("bayplan-steering", "bayplan.dev", "deschedulerreports", "own"),
}
# Reading the API server's OpenAPI documents takes Helm over a third of its time. Tests of whole installations keep it.
UNVALIDATED = "--disable-openapi-validation"
# The layout base without any component.
BARE = {
    "layout": "base",
    "descheduler": {"kind": "CronJob"},
    "page": {"enabled": False},
    "policy": {
        "scope": {"enrolment": False},
        "eviction": {"surge": {"enabled": False}},
        "drains": {"enabled": False},
        "plan": {"trigger": "off"},
    },
}
OWNERS = [
    {"apiVersion": "apps.kruise.io/v1alpha1", "kind": "CloneSet", "resource": "clonesets"},
    {"apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "resource": "clusters"},
]


def helm(*arguments, values=None, kubeconfig=os.devnull, namespace=NAMESPACE):
    assert HELM.exists(), "Helm is missing: run `make chart`"
    command = [HELM, *arguments, f"--kubeconfig={kubeconfig}", f"--namespace={namespace}"]
    command += ["--values=-"] if values else []
    done = subprocess.run(command, input=json.dumps(values), capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(done.stderr)
    return done.stdout


def by_identity(text):
    text = re.sub(r"(bayplan-scheduler-configuration)-[a-z0-9]{10}", r"\1", text)
    return {identity(raw): raw for raw in yaml.load_all(text, yaml.CSafeLoader) if raw}


def render(namespace=NAMESPACE, **values):
    return by_identity(_template(namespace, json.dumps(values)))


@cache
def _template(namespace, values):
    arguments = ("template", "bayplan", CHART, "--kube-version=v1.37.2-gke.1")
    return helm(*arguments, values=json.loads(values), namespace=namespace)


def without_hooks(objects):
    return {key: raw for key, raw in objects.items() if "helm.sh/hook" not in raw["metadata"].get("annotations", {})}


def render_bare(namespace=NAMESPACE, **values):
    return render(namespace, **merged(BARE, values))


def installed_policy(objects):
    return load(objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"], file="policy.yaml")


def chart_of(commit, folder):
    archive = subprocess.check_output(["git", "archive", commit, "deploy/chart"], cwd=DEPLOY.parent)  # noqa: S607
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)  # noqa: S607
    return folder / "deploy/chart"


def is_installed(folder, **values):
    """Return whether the templates accept these values, and then the hook's command does."""
    try:
        objects = render(**values, hooks={"checkPolicy": True})
    except RuntimeError:
        return False
    return not hooks_refusal(folder, objects)


def hooks_refusal(folder, objects):
    """Run the command of the hook that checks the policy. Return what it printed if it refuses, or else ""."""
    data = objects["ConfigMap", NAMESPACE, "bayplan-check-policy"]["data"]
    assert data == objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]
    (folder / "policy.yaml").write_text(data["policy.yaml"])
    (container,) = pod_spec(objects["Job", NAMESPACE, "bayplan-check-policy"])["containers"]
    words = [one.replace(container["volumeMounts"][0]["mountPath"], str(folder)) for one in container["args"]]
    result = CliRunner().invoke(main, words, env={one["name"]: one["value"] for one in container["env"]})
    assert result.exit_code in {0, Exit.BAD_POLICY}, result.output
    return result.output if result.exit_code else ""


def take_policy(objects, namespace=NAMESPACE):
    return load(objects.pop(("ConfigMap", namespace, "bayplan-policy"))["data"]["policy.yaml"], file="policy.yaml")
