"""Saves a cluster with one workload that may have state, and reads what the commands say about it."""

import csv
import io
import json
from pathlib import Path

from click.testing import CliRunner

from bayplan.cli import main
from simulator.cluster import deployment, service
from simulator.kube.objects import merged
from tests.raw import raw_claim, raw_dump, raw_volume
from tests.scenarios.shop import Shop

MAIN = {"name": "main", "image": "shop:1", "readinessProbe": {"tcpSocket": {"port": 80}}}
REDIS = {"name": "cache", "image": "redis:7"}
CLAIM = {"name": "data", "persistentVolumeClaim": {"claimName": "data"}}
WRITES = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
AGENT, KEYS = {"name": "agent", "emptyDir": {}}, {"name": "keys", "emptyDir": {"medium": "Memory"}}
SAVED = "nodes pods deployments replicasets statefulsets services persistentvolumeclaims persistentvolumes"
WEB = {"name": "main", "image": "shop:1", "ports": [{"containerPort": 8080}]}


def policy_with(eviction):
    """Write the shipped preset with other settings under `eviction`, and return the option that names the file."""
    Path("changed.yaml").write_text(json.dumps({"preset": "recommended-v2", "eviction": eviction}))
    return "--policy=changed.yaml"


def save(spec=None, *, kind="Deployment", opt_in=None, injected=(), labels=None, kinds=SAVED, **more):
    """Save a cluster with one workload, and return the name of one of its pods."""
    spec = {"containers": [MAIN], **(spec or {})}
    raw = deployment("app", namespace="shop", replicas=1 if kind == "Deployment" else 3, cores=1, spec=spec)
    raw["metadata"]["annotations"] = {opt_in: "true"} if opt_in else {}
    claim = raw_claim(metadata={"namespace": "shop"}, spec={"accessModes": ["ReadWriteMany"]})
    with Shop() as shop:
        shop.server.put(claim, raw_volume(), merged(raw, {"kind": kind, "spec": more}))
        shop.server.put(service("app", namespace="shop"))
        shop.run(20)
        objects = [one for plural in kinds.split() for one in shop.server.all(plural)]
    pods = [one for one in objects if one["kind"] == "Pod"]
    for pod in pods:
        pod["spec"]["volumes"] = [*pod["spec"].get("volumes", ()), *injected]
        pod["metadata"]["labels"] |= labels or {}
    Path("saved.json").write_text(json.dumps(raw_dump(objects)))
    return f"shop/{pods[0]['metadata']['name']}"


def run(*arguments):
    return CliRunner().invoke(main, arguments, catch_exceptions=False).stdout


def mobility(*options):
    return json.loads(run("assess", "saved.json", "-ojson", *options))["mobility"]


def row(*options):
    (found,) = csv.DictReader(io.StringIO(run("assess", "saved.json", "-ocsv", *options)))
    return found


def app(path="/run", *, volume="extra", more=(), **container):
    main = WEB | {"volumeMounts": [{"name": volume, "mountPath": path}]} | container
    return {"containers": [main], "volumes": [{"name": volume, "emptyDir": {}}, *more]}
