"""Writes the record of a move, and the admission request for its replacement."""

from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.surges import Surge, SurgePhase
from simulator.kube.objects import merged
from simulator.services import OWN
from sources.kube.custom_resources import encode_record
from sources.kube.decode.pods import decode_pod

DETACHED = Surge(phase=SurgePhase.DETACHED)


def open_move(site, name="move", *, destination="calm", surge=DETACHED, **more):
    pod = decode_pod(site.pods("web")[0])
    record = EvictionRecord(
        name=name, pod_uid=pod.uid, pod=pod.name, namespace="shop", node="hot", rule="memory", reason="", at=0,
        controller=WorkloadRef(pod.owner.kind, "shop", pod.owner.name), destination=destination, surge=surge, **more,
    )  # fmt: skip
    site.server.put(encode_record(record.noting(reserved_for=60), OWN))
    site.run(1)


def request_for(site, **more):
    pod = merged(site.pods("web")[0], {"spec": {"nodeName": None}})
    return {"kind": {"kind": "Pod"}, "namespace": "shop", "object": pod} | more
