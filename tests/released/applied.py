"""Observes what deploy/ applies to a cluster, as far as users and their overlays rely on it."""

import itertools
import json

import yaml

from tests import manifests as deploy


def manifests():
    """Return the objects of each layout, as far as others rely on them."""
    known = {}  # what several layouts have is one object here, and is written once

    def shared(raw):
        essence = _essence(raw)
        return known.setdefault(json.dumps(essence), essence) if essence else {}

    components = ("plan-nominate", "scalable-owners", "consolidation", "drains", "page-deployment", "steering-gates")
    layouts = (
        *deploy.LAYOUTS,
        "overlays/recommended",
        "overlays/recommended-v2",
        "overlays/recommended-v2-control-plane-host",
        "overlays/recommended-v2-service",
        "overlays/descheduler",
        "overlays/webhook",
        "overlays/without-enrolment",
        *(f"components/{one}" for one in components),
    )
    rendered = {layout: deploy.rendered(layout) for layout in layouts}
    rendered["components/surge-extended"] = deploy.rendered("components/surge", "surge-extended")
    return {layout: {_name(raw): shared(raw) for raw in objects} for layout, objects in rendered.items()}


def chart():
    """Return the chart's values with what its schema allows and their defaults, and the Kustomize components."""
    folder = deploy.DEPLOY / "chart"
    schema = json.loads((folder / "values.schema.json").read_text())
    components = sorted(path.parent.name for path in deploy.DEPLOY.glob("components/*/kustomization.yaml"))
    return {
        "values": dict(_typed(_resolved(schema, schema["definitions"]), "")),
        "defaults": dict(_defaults(yaml.safe_load((folder / "values.yaml").read_text()), "")),
        "components": components,
    }


def _resolved(schema, definitions):
    if not isinstance(schema, dict):
        return schema
    if "else" in schema and "type" not in schema:  # the usual form, beside null or a list's `add`
        return _resolved(schema["else"], definitions)
    referred = definitions[schema["$ref"].rpartition("/")[2]] if "$ref" in schema else {}
    return {key: _resolved(one, definitions) for key, one in (referred | schema).items()}


def _defaults(values, path):
    for key, value in values.items():
        if isinstance(value, dict) and value:
            yield from _defaults(value, f"{path}{key}.")
        else:
            yield path + key, json.dumps(value)


def _name(raw):
    kind, namespace, name = deploy.identity(raw)
    return f"{kind} {namespace}/{name}" if namespace else f"{kind} {name}"


def _essence(raw):  # noqa: PLR0911  # one for each kind
    """Return what others rely on; of kinds that are not here, only that there is one of the name."""
    match raw:
        case {"rules": rules}:
            return {"rules": _rules(rules)}
        case {"roleRef": role, "subjects": subjects}:
            return {"role": role["name"], "subjects": [one["name"] for one in subjects]}
        case {"kind": "Service", "spec": spec}:
            return {"address": spec.get("clusterIP"), "ports": {one["name"]: one["port"] for one in spec["ports"]}}
        case {"kind": "ConfigMap", "data": data}:
            return {"keys": [*data]}
        case {"kind": "CustomResourceDefinition", "spec": spec}:
            return _definition(spec)
        case {"webhooks": hooks}:
            return {one["name"]: _line(one["clientConfig"] | {"failurePolicy": one["failurePolicy"]}) for one in hooks}
    return _pods(deploy.pod_spec(raw)) if raw["kind"] in {"Deployment", "DaemonSet", "CronJob"} else {}


def _rules(rules):
    found = {}
    for rule in rules:
        for group, resource in itertools.product(rule["apiGroups"], rule["resources"]):
            names = "".join(f" {name}" for name in rule.get("resourceNames", ()))
            found.setdefault(f"{resource}.{group}".rstrip(".") + names, []).extend(rule["verbs"])
    return found


def _pods(spec):
    return {
        "account": spec["serviceAccountName"],
        "volumes": {one.pop("name"): _line(one) for one in map(dict, spec["volumes"])},
        "containers": {one["name"]: _container(one) for one in spec["containers"]},
    }


def _container(raw):
    words = [*raw.get("command", ()), *raw.get("args", ())]
    flags = [word.partition("=") for word in words if word.startswith("--")]
    return {
        "command": " ".join(word for word in words if not word.startswith("--")),
        "flags": {name: value or "given" for name, _, value in flags},
        "variables": {one["name"]: one.get("value") or _line(one["valueFrom"]) for one in raw.get("env", ())},
        "ports": {one["name"]: one["containerPort"] for one in raw.get("ports", ())},
        "probes": {name: _line(raw[name]["httpGet"]) for name in raw if name.endswith("Probe")},
        "mounts": {one["mountPath"]: one["name"] for one in raw.get("volumeMounts", ())},
    }


def _line(raw):
    """Return an object of few words as a line of them."""
    return " ".join(f"{key} {_line(one) if isinstance(one, dict) else one}" for key, one in raw.items())


def _definition(spec):
    names = {key: value for key, value in spec["names"].items() if isinstance(value, str)}
    versions = {one["name"]: dict(_typed(one["schema"]["openAPIV3Schema"], "")) for one in spec["versions"]}
    return {"names": names, "scope": spec["scope"], "versions": versions}


def _typed(schema, path):
    """Yield each field of an object with its type, or the words that are allowed."""
    for key, field in schema.get("properties", {}).items():
        place = f"{path}.{key}".lstrip(".")
        told = {"type": "enum", "choices": field["enum"]} if "enum" in field else {"type": field.get("type", "any")}
        yield place, told | ({"required": True} if key in schema.get("required", ()) else {})
        yield from _typed(field, place)
    for key, suffix in (("items", "[]"), ("additionalProperties", ".*")):
        if isinstance(schema.get(key), dict):
            yield path + suffix, {"type": schema[key].get("type", "any")}
            yield from _typed(schema[key], path + suffix)
