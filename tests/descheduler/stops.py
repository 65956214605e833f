"""Ways to stop evictions: a pause, a rejected policy, a dead extender, a missing right or a full PDB."""

import math
from typing import Final

from policies.values.controls import Pause
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, FailureCause, timestamp
from sources.kube import leases
from tests.descheduler.site import EXTENDER, OWN

BUSY: Final = Fail(
    Failure(
        429, "TooManyRequests", "no", (FailureCause("DisruptionBudget", "needs 3 healthy pods and has 2 currently"),)
    )
)


def pause(site):
    site.server.put(leases.encode_pause(Pause(by="oncall", reason="etcd upgrade"), OWN))


def reject(site):
    site.rejection = "eviction.pasued: unknown field"


def heartbeat(site, *, age=0, schedulers=None):
    lease = site.server.find("leases", EXTENDER, OWN)
    lease["spec"] |= {"renewTime": timestamp(site.server.now() - age), "leaseDurationSeconds": 6}
    lease["metadata"]["annotations"] = {} if schedulers is None else {leases.SCHEDULERS: schedulers}
    site.server.put(lease)


def kill_extender(site):
    heartbeat(site, age=7)


def forbid_leases(site):
    fault = Fail(Failure(403, "Forbidden", "no right"))
    site.server.faults.add(fault, method="GET", path="*/leases", times=math.inf)
