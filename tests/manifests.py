"""Reads the chart's manifests as they are written, so that unit tests need no Helm.

The chart's templates then apply the values and narrow the permissions. The end-to-end tests check that with Helm.
"""

import copy
from dataclasses import dataclass
from functools import cache
from importlib.metadata import version
from pathlib import Path

import yaml

from evaluation.rbac import Rights, rights_of
from simulator.kube.objects import Raw, copied

DEPLOY = Path(__file__).resolve().parents[1] / "deploy"
FILES = DEPLOY / "chart/files"
LAYOUTS = ("base", "control-plane-host", "service")  # those with an extender
LOOP = "base+descheduler-deployment"  # a layout with a component, for the functions here
FOR_DRAINS = ("descheduler-deployment", "surge", "drains")
NAMESPACE = "bayplan-system"
EXTENDER_WORKLOADS = {
    "base": ("Deployment", "bayplan-scheduler"),
    "control-plane-host": ("DaemonSet", "bayplan-extender"),
    "service": ("Deployment", "bayplan-extender"),
    LOOP: ("Deployment", "bayplan-scheduler"),
}
_WORKLOADS = {"Deployment", "DaemonSet", "CronJob"}


def identity(raw: Raw) -> tuple[str, str | None, str]:
    """Return kind, namespace and name."""
    return raw["kind"], raw["metadata"].get("namespace"), raw["metadata"]["name"]


def documents(path: Path) -> list[Raw]:
    """Return the documents of a YAML file."""
    return copy.deepcopy(_parsed(path.read_text()))


@cache
def _parsed(text: str) -> list[Raw]:
    return [raw for raw in yaml.load_all(text, yaml.CSafeLoader) if raw is not None]


def every_manifest() -> list[Raw]:
    """Return the objects of all layouts and components."""
    paths = sorted(FILES.rglob("*.yaml"))
    return [raw for path in paths for raw in documents(path) if "metadata" in raw]


def component(name: str) -> list[Raw]:
    """Return the objects of one folder of files/components."""
    return _folder(f"components/{name}")


def rendered(layout: str, *components: str) -> list[Raw]:
    """Return the objects of a layout and of some components. By default, the descheduler is a CronJob."""
    return copied(_rendered(*layout.split("+"), *components))


@cache
def _rendered(layout: str, *components: str) -> list[Raw]:
    objects = [*_folder("common"), _config_map("bayplan-policy", "policy.yaml", "preset: recommended-v2\n")]
    if layout != "descheduler":
        objects += _folder(f"layouts/{layout}")
    if layout == "base":
        configuration = (FILES / "kube-scheduler.yaml").read_text()
        objects.append(_config_map("bayplan-scheduler-configuration", "config.yaml", configuration))
    if layout not in LAYOUTS:
        objects = [raw for raw in objects if raw["metadata"]["name"] != "bayplan-extender"]
    objects += [raw for name in components for raw in component(name)]
    if layout not in LAYOUTS and "page-deployment" not in components:
        objects = [raw for raw in objects if raw["metadata"]["name"] != "bayplan-drains-page"]
    if layout != "webhook":
        objects = [raw for raw in objects if raw["metadata"]["name"] != "bayplan-drains-steering"]
    if "descheduler-deployment" in components:
        objects = [raw for raw in objects if raw["kind"] != "CronJob"]
    return objects


def _folder(name: str) -> list[Raw]:
    paths = sorted((FILES / name).rglob("*.yaml"))
    assert paths, f"the chart has no folder {name}"
    objects = [raw for path in paths for raw in documents(path)]
    for workload in (raw for raw in objects if raw["kind"] in _WORKLOADS):
        for container in pod_spec(workload)["containers"]:
            if container["image"].startswith("bayplan-"):
                container["image"] += ":" + version("bayplan")
    return objects


def _config_map(name: str, key: str, text: str) -> Raw:
    meta = {"name": name, "namespace": NAMESPACE}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": {key: text}}


def find(layout: str, kind: str, name: str) -> Raw:
    """Return one object of a layout."""
    return next(raw for raw in rendered(layout) if (raw["kind"], raw["metadata"]["name"]) == (kind, name))


def pod_spec(workload: Raw) -> Raw:
    """Return the pod template's spec of any workload."""
    spec = workload["spec"]["jobTemplate"]["spec"] if workload["kind"] == "CronJob" else workload["spec"]
    found: Raw = spec["template"]["spec"]
    return found


def workloads(layout: str) -> list[Raw]:
    """Return what makes pods in a layout."""
    return [raw for raw in rendered(layout) if raw["kind"] in _WORKLOADS]


@dataclass(frozen=True, slots=True)
class Container:
    """A container of ours (its image runs `bayplan`) with the pod around it."""

    workload: Raw
    raw: Raw

    @property
    def arguments(self) -> dict[str, str]:
        """Return the flags with their values; a flag without one has an empty text."""
        flags = [argument for argument in self.raw["args"] if argument.startswith("--")]
        return {name: value for name, _, value in (flag.partition("=") for flag in flags)}


def containers(layout: str) -> list[Container]:
    """Return the containers that run the `bayplan` command."""
    return [
        Container(workload, raw)
        for workload in workloads(layout)
        for raw in pod_spec(workload)["containers"]
        if raw["image"].startswith("bayplan-")
    ]


@cache
def rights(service: str) -> Rights:
    """Return what the shipped roles let `extender` or `descheduler` do: tests run the services with no more."""
    return rights_of(rendered("base"), f"bayplan-{service}", namespace=NAMESPACE)
