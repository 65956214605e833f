"""Puts pods that crash or have failed into a cluster."""

from simulator.kube.objects import timestamp
from tests.descheduler.builders import make_policy
from tests.descheduler.site import EXTENDER, OWN, WIDE, Site
from tests.raw import raw_pod

CRASHING = {"restartCount": 7, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}


def alone(rules, *, enforce=("*",), **eviction):
    eviction = {"limits": WIDE} | eviction
    site = Site(policy=make_policy(enforce=enforce, signals={"source": "none"}, rules=rules, eviction=eviction))
    site.server.remove("leases", EXTENDER, OWN)
    site.signals = None
    return site


def add(site, name, *nodes):
    site.add(name, *nodes)
    for pod in site.server.all("pods"):
        site.edit("pods", pod["metadata"]["name"], {"spec": {"schedulerName": "default-scheduler"}})


def crash(site, *names):
    unready = {"type": "Ready", "status": "False", "lastTransitionTime": timestamp(site.clock.now())}
    status = {"conditions": [unready], "containerStatuses": [{"name": "main", **CRASHING}]}
    for name in names:
        site.edit("pods", name, {"status": status})


def fail(site, *names, workload="web"):
    for name in names:
        site.server.put(raw_pod(name, workload=workload, patch={"status": {"phase": "Failed", "conditions": []}}))
