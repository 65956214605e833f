"""Writes the Lease of an extender's replica."""

from simulator.kube.server import ApiServer
from tests.raw import raw_lease

OWN = "bayplan-system"


def renew(server: ApiServer, name: str = "one", *, plan: str = "", dropped: str = "", at: float = 0.0) -> None:
    notes = {"bayplan.dev/plan": plan, "bayplan.dev/plan-dropped": dropped}
    lease = raw_lease(f"bayplan-extender-{name}", renewTime=str(at))
    lease["metadata"]["annotations"] = notes
    server.put(lease)
