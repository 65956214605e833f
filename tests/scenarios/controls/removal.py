"""What the API server shows while Bayplan is removed."""

import math

from simulator.kube.faults import Fail
from simulator.kube.objects import KINDS, Failure
from simulator.services import OWN

UNKNOWN_KIND = Fail(Failure(404, "NotFound", "the server could not find the requested resource"))


def begin_deleting_namespace(server):
    """Mark Bayplan's namespace as terminating. Nothing in it is deleted yet."""
    raw = server.find("namespaces", OWN)
    raw["metadata"]["deletionTimestamp"] = raw["metadata"]["creationTimestamp"]
    server.put(raw)


def delete_objects(server, plural):
    """Delete all objects of one of Bayplan's kinds."""
    for raw in server.all(plural):
        server.remove(plural, raw["metadata"]["name"], OWN)


def delete_crds(server, *plurals):
    """Delete these CRDs, or all of Bayplan's. Watches still deliver the deletion of their objects."""
    for plural in plurals or [kind.plural for kind in KINDS if kind.custom]:
        delete_objects(server, plural)
        for method in ("GET", "POST", "PUT", "PATCH"):
            server.faults.add(UNKNOWN_KIND, method=method, path=f"*/{plural}*", times=math.inf)
