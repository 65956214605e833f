"""A cluster in which a single replica overloads n1, and a descheduler that may surge it."""

from typing import Any

from evaluation.rbac import Rights, rights_of
from policies.values.pods import Owner
from policies.values.workload_kinds import find_mark
from simulator.cluster import deployment
from simulator.kube.encoding import encode_owner, manifest
from simulator.kube.objects import Raw, merged
from simulator.kube.writes import is_ready
from tests.descheduler.site import Site, policy
from tests.manifests import FILES, NAMESPACE, documents, rights

PROBE = {"readinessProbe": {"tcpSocket": {"port": 80}}}


def surge_rights() -> Rights:
    objects = [raw for name in ("rbac", "rbac-extended") for raw in documents(FILES / f"components/surge/{name}.yaml")]
    more = rights_of(objects, namespace=NAMESPACE, account="bayplan-descheduler")
    return Rights((*rights("descheduler").grants, *more.grants))


def single(*, replicas: int = 1, spec: Raw | None = None, **eviction: Any) -> Site:
    """Return the cluster; the first pod of `web` runs on n1, its siblings on `rest`, and new pods go to n2."""
    settings = {"surge": {"enabled": True}, "coolDown": {"initial": "10m"}} | eviction
    site = Site(policy=policy(**settings), demands={"web": 1.5}, others={"n1": 3.1, "rest": -3.0})
    site.rights = surge_rights()
    nodes = ["rest"] * (replicas - 1) + ["n1"]
    site.place = lambda _: nodes.pop() if nodes else "n2"
    raw = deployment("web", namespace="default", replicas=replicas, cores=0.1)
    pod = raw["spec"]["template"]["spec"]
    pod["schedulerName"] = "bayplan-scheduler"
    pod["containers"][0] |= PROBE
    site.server.put(merged(raw, {"spec": spec or {}}))
    site.clock.advance(3600)
    return site


def as_rollout(raw: Raw) -> tuple[Raw, Raw]:
    """Return an Argo Rollout at rest and its ReplicaSet, in place of the Deployment `web`."""
    labels = {"rollouts-pod-template-hash": "abc"}
    own = manifest("rollouts", namespace="default", name="web", uid="web", generation=1)
    own["spec"] = raw["spec"] | {"strategy": {"canary": {}}}
    own["status"] = {"observedGeneration": "1", "stableRS": "abc", "currentPodHash": "abc"}
    replica_set: Raw = {
        "kind": "ReplicaSet",
        "metadata": {"name": "web-abc", "ownerReferences": [encode_owner(Owner("Rollout", "web", "web"))]},
        "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}}},
    }
    replica_set["metadata"]["labels"] = raw["spec"]["selector"]["matchLabels"]
    return own, merged(raw, replica_set)


def names(site: Site, node: str | None = None) -> set[str]:
    """Return the names of the pods that are not terminating, on one node or on all."""
    return {raw["metadata"]["name"] for raw in pods(site) if node in {None, raw["spec"].get("nodeName")}}


def pods(site: Site) -> list[Raw]:
    """Return the pods that are not terminating, oldest first."""
    staying = (raw for raw in site.server.all("pods") if "deletionTimestamp" not in raw["metadata"])
    return sorted(staying, key=lambda raw: raw["metadata"]["creationTimestamp"])


def layout(site: Site) -> list[str]:
    """Describe the pods as `n1`, `n1 detached` or `n2 unready`."""
    return [
        f"{raw['spec'].get('nodeName')}{' detached' * bool(find_mark(raw['metadata']['labels']))}"
        + " unready" * (not is_ready(raw))
        for raw in pods(site)
    ]


def surge(site: Site) -> Raw:
    """Return the `status.surge` of the newest record."""
    return list(site.records().values())[-1]["surge"]
