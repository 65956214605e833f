"""A surge that is under way, and what may happen to its pod and its workload."""

from descheduler.evictor import AnswerKind
from descheduler.moves.evicting import draft_record
from descheduler.moves.surge.undo import Undoer
from descheduler.reporting.decisions import DecisionKind
from policies.values.evictions import RecordState
from simulator.controllers.standard import set_ready
from simulator.kube.encoding import manifest
from sources.kube.decode.pods import decode_lean_pod
from tests.descheduler.acts import victim
from tests.descheduler.site import OWN, policy
from tests.descheduler.surging import pods, single
from tests.raw import raw_deployment, raw_object, raw_replica_set

POD = "/api/v1/namespaces/default/pods/*"
CHANGES = {
    "observing": lambda site: setattr(site, "policy", policy(enforce=[], surge={"enabled": True})),
    "surging off": lambda site: setattr(site, "policy", policy()),
    "paused": lambda site: setattr(site, "policy", policy(paused=True, surge={"enabled": True})),
    "rejected": lambda site: setattr(site, "rejection", "bad"),
    "cordoned": lambda site: site.edit("nodes", "n1", {"spec": {"unschedulable": True}}),
    "edited": lambda site: site.edit("deployments", "web", {"spec": {"paused": True}, "metadata": {"generation": 2}}),
    "record deleted": lambda site: (
        site.server.remove("evictionrecords", pods(site)[0]["metadata"]["uid"], namespace=OWN),
        setattr(site, "policy", policy()),
    ),
}
ADMISSION_POLICY = raw_object(
    "admissionregistration.k8s.io/v1",
    "ValidatingAdmissionPolicy",
    "bayplan-surge",
    namespace=None,
    annotations={"bayplan.dev/fence": "extended"},
)


def owned_replica_set():
    """Return the ReplicaSet of `raw_pod`. It selects no pod, so that no controller interferes."""
    return raw_replica_set(replicas=0, app="other", owner=raw_deployment())


def started(**changes):
    site = single(**changes)
    process = site.process()
    (decision,) = process.run().decisions
    assert decision.kind is DecisionKind.SURGING, decision
    return site, process


def unready(site, pod):
    with site.server.writing() as writer:
        set_ready(("default", pod["metadata"]["name"]), writer, ready=False)


def is_controlled(pod):
    return pod["metadata"]["ownerReferences"][0]["controller"] and not pod["metadata"].get("annotations")


def undoer(site, process):
    return Undoer(
        site.server,
        record_store=process.keeper,
        clock=site.clock,
        namespace=OWN,
        leads=lambda: True,
        pause=process.pause,
    )


class Move:
    """The recorded surge of a replica, by default the only one."""

    def __init__(self, replicas=1):
        self.site = site = single(replicas=replicas)
        site.rights = None
        self.process = site.process()
        self.mover = self.process.cycle.moves.surge_runner
        chosen = victim(decode_lean_pod(pods(site)[0]))
        self.candidate, self.draft = chosen.candidate, draft_record(chosen, policy_hash="")
        prepared = self.mover.prepare(self.draft, self.candidate)
        self.record = self.process.keeper.write(prepared, name=prepared.name, state=RecordState.INTENT)

    def start(self, barred=None):
        """Try to detach the pod, and return whether that was done."""
        self.record, answer = self.mover.start(self.record, self.candidate, barred=lambda: barred)
        return answer.kind is AnswerKind.DETACHED

    def finish(self, recheck=lambda *_: None):
        """Return the phase after the step that should evict the pod."""
        assert self.start()
        self.process.pause(35)
        self.record = self.mover.advance(self.record, recheck=recheck)
        return self.record.surge.phase


def autoscale(site, *, use=68, resource="memory", most=10):
    def metrics(side, value):
        return [{"type": "Resource", "resource": {"name": resource, side: {"averageUtilization": value}}}]

    spec = {
        "scaleTargetRef": {"kind": "Deployment", "name": "web"},
        "maxReplicas": most,
        "metrics": metrics("target", 80),
    }
    status = {"currentMetrics": metrics("current", use)}
    site.server.put(manifest("horizontalpodautoscalers", name="web") | {"spec": spec, "status": status})
