"""The audit of leaks notices one."""

import pytest

from simulator.cluster import SimulatedCluster, deployment
from tests.leaks import LeakAuditor


@pytest.mark.parametrize(("reader", "leaks"), [("shop", 2), ("lab", 0)])
def test_a_workload_or_a_bare_pod_name_leaks_only_into_another_namespace(reader, leaks):
    server, auditor = SimulatedCluster().server, LeakAuditor()
    server._store.listeners.append(auditor.hear)
    server.put(deployment("room", namespace="lab", replicas=1, cores=1))
    (pod,) = (one["metadata"]["name"] for one in server.all("pods"))

    for number, message in enumerate(("PDB lab/room allows 0", f"{pod} is not Ready.", "n1 has room")):
        metadata = {"namespace": reader, "name": f"event-{number}"}
        server.put({"apiVersion": "v1", "kind": "Event", "metadata": metadata, "message": message})

    assert len(auditor.leaks()) == leaks
