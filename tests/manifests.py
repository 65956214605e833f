"""Reads the kustomizations under deploy/ as far as they go, so that unit tests need no kubectl.

An end-to-end test compares what it reads with what `kubectl kustomize` renders.
"""

import copy
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import cast

import yaml

from simulator.kube.objects import Raw, copied
from simulator.kube.rbac import Rights, rights_of

DEPLOY = Path(__file__).resolve().parents[1] / "deploy"
LAYOUTS = ("base", "overlays/control-plane-host", "overlays/service")
LOOP = "base+descheduler-deployment"  # a layout with a component, for the functions here
FOR_DRAINS = ("descheduler-deployment", "surge", "surge-extended", "drains")
NAMESPACE = "bayplan-system"
EXTENDER_WORKLOADS = {
    "base": ("Deployment", "bayplan-scheduler"),
    "overlays/control-plane-host": ("DaemonSet", "bayplan-extender"),
    "overlays/service": ("Deployment", "bayplan-extender"),
    LOOP: ("Deployment", "bayplan-scheduler"),
}


def identity(raw: Raw) -> tuple[str, str | None, str]:
    """Return kind, namespace and name."""
    return raw["kind"], raw["metadata"].get("namespace"), raw["metadata"]["name"]


def documents(path: Path) -> list[Raw]:
    """Return the documents of a YAML file."""
    return copy.deepcopy(_parsed(path.read_text()))


@cache
def _parsed(text: str) -> list[Raw]:
    return [raw for raw in yaml.load_all(text, yaml.CSafeLoader) if raw is not None]


def rendered(layout: str, *components: str) -> list[Raw]:
    """Return the objects of a layout, with components of deploy/components added."""
    return copied(_rendered(*layout.split("+"), *components))


@cache
def _rendered(layout: str, *components: str) -> list[Raw]:
    objects = _folder(DEPLOY / layout, [])
    for name in components:
        objects = _folder(DEPLOY / "components" / name, list(objects.values()))
    return list(objects.values())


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
    return [raw for raw in rendered(layout) if raw["kind"] in {"Deployment", "DaemonSet", "CronJob"}]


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


Objects = dict[tuple[str, str | None, str], Raw]


def _folder(folder: Path, below: list[Raw]) -> Objects:
    """Read one kustomization; a component sees what was read before it."""
    (kustomization,) = documents(folder / "kustomization.yaml")
    objects: Objects = {identity(raw): raw for raw in below}
    for resource in kustomization.get("resources", ()):
        path = folder / resource
        found = _folder(path, []).values() if path.is_dir() else documents(path)
        objects |= {identity(raw): raw for raw in found}
    for component in kustomization.get("components", ()):
        objects = _folder(folder / component, list(objects.values()))
    for generator in kustomization.get("configMapGenerator", ()):
        generated = _config_map(folder, generator)
        objects[identity(generated)] = generated
    for patch in kustomization.get("patches", ()):
        if "path" in patch:  # ours replace whole objects
            objects |= {identity(raw): raw for raw in documents(folder / patch["path"])}
        else:
            _apply(patch, objects, may_miss=kustomization["kind"] == "Component")
    images = {image["name"]: image["newTag"] for image in kustomization.get("images", ())}
    for raw in objects.values():
        _tag(raw, images)
    return objects


def _config_map(folder: Path, generator: Raw) -> Raw:
    data = {}
    for entry in generator["files"]:
        key, _, name = entry.rpartition("=")
        data[key or name] = (folder / name).read_text()
    meta = {"name": generator["name"], "namespace": generator["namespace"]}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": data}


def _apply(patch: Raw, objects: Objects, *, may_miss: bool) -> None:
    """Apply a patch. A component serves several layouts, so its target may be missing from this one."""
    target, change = patch["target"], yaml.safe_load(patch["patch"])
    keys = [key for key in objects if key[2] == target["name"] and key[0] == target.get("kind", key[0])]
    assert keys or may_miss, f"no object is {target}"
    for key in keys:
        if isinstance(change, dict) and change.get("$patch") == "delete":
            del objects[key]
        else:
            for step in change:
                _apply_step(step, objects[key])


def _apply_step(step: Raw, raw: Raw) -> None:
    """Apply one operation of a JSON patch in place."""
    *way, last = [int(part) if part.isdecimal() else part.replace("~1", "/") for part in step["path"].split("/")[1:]]
    for part in way:
        raw = raw[part]
    match step["op"]:
        case "test":
            assert raw[last] == step["value"]
        case "remove":
            del raw[last]
        case "add" if last == "-":
            cast("list[object]", raw).append(step["value"])
        case _:
            raw[last] = step["value"]


def _tag(raw: Raw, images: dict[str, str]) -> None:
    if raw["kind"] in {"Deployment", "DaemonSet", "CronJob"}:
        for container in pod_spec(raw)["containers"]:
            name = container["image"].partition(":")[0]
            if name in images:
                container["image"] = f"{name}:{images[name]}"
