"""The table of rights: requests, and who may make them. Every other account must be refused."""

from dataclasses import dataclass

from descheduler.reporting.events import COMPONENT
from extender.waiting.requeue import ANNOTATION
from policies.values.steering import CONFIGURATION, GATE, PROBE_EVENT
from sources.kube.enrolment import PROBE
from sources.kube.leases import PAUSE, leases_path
from tests.e2e.rights.samples import ADMISSION, HOLD, OURS, OWNER, PREEMPTED, event, named, pod
from tests.manifests import NAMESPACE

OWN, SHOP, SYSTEM = (f"/api/v1/namespaces/{one}" for one in (NAMESPACE, "shop", "kube-system"))
LEASES, HOLDS = leases_path(NAMESPACE), f"{OURS}/evictionholds"
NEW_EVENTS = "/apis/events.k8s.io/v1/namespaces/shop/events"
CLAIMS = "/apis/resource.k8s.io/v1/namespaces/shop/resourceclaims"
EXTENDERS = "scheduler, extender extends"
NOBODY = ""


@dataclass(frozen=True)
class Row:
    """A request, in which SELF stands for the caller's pod.

    `who` lists accounts, each with the traits that its installation must have: "scheduler, extender extends".
    """

    who: str
    method: str
    path: str
    body: dict | None = None

    def admits(self, account, traits):
        """Return whether an account of an installation with these traits must be able to make the request."""
        entries = (one.split() for one in self.who.split(",") if one)
        return any(f"bayplan-{name}" == account and traits.issuperset(needed) for name, *needed in entries)


def _patch(who, path, **body):
    return Row(who, "PATCH", path, body)


def _status(who, name, **status):
    return _patch(who, f"{SHOP}/pods/{name}/status", status=status)


def _nominate(who, namespace):
    return _patch(who, f"/api/v1/namespaces/{namespace}/pods/pending/status", status={"nominatedNodeName": "calm"})


def _evict(who, namespace):
    body = named("web", apiVersion="policy/v1", kind="Eviction")
    return Row(who, "POST", f"/api/v1/namespaces/{namespace}/pods/web/eviction", body)


def _detach(who, namespace):
    labels = {"pod-template-hash": None, "bayplan.dev/detached": "abc"}
    metadata = {"labels": labels, "ownerReferences": [OWNER | {"controller": False}]}
    return _patch(who, f"/api/v1/namespaces/{namespace}/pods/web", metadata=metadata)


def _new_event(who, author, reason):
    body = named("new", reason=reason, action="Binding", type="Normal", eventTime="2026-01-01T00:00:00.000000Z")
    body |= {"reportingController": author, "reportingInstance": "a", "regarding": {"namespace": "shop"}}
    return Row(who, "POST", NEW_EVENTS, body)


def _token(who, account, seconds):
    return Row(who, "POST", f"{OWN}/serviceaccounts/{account}/token", {"spec": {"expirationSeconds": seconds}})


_WOKEN = {"annotations": {ANNOTATION: "1"}}
_NOTED, _LABELLED = {"annotations": {"a": "b"}}, {"labels": {"a": "b"}}
_UNTRACKED = {"managedFields": [{}]}
_IMAGE = {"containers": [{"name": "app", "image": "other"}]}
_HELD = {"holderIdentity": "other"}
_READY = {"type": "Ready", "status": "True"}
_UNSCHEDULABLE = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
_CLAIMED = {"claimRef": {"namespace": "shop", "name": "free", "uid": "2"}}
_CHOSEN = {"annotations": {"volume.kubernetes.io/selected-node": "calm"}}
_CLOSED = {"taints": [{"key": "status-taint.cluster-autoscaler.kubernetes.io/bayplan", "effect": "NoSchedule"}]}
_BACK = {"labels": {"pod-template-hash": "abc", "bayplan.dev/detached": None}}
_EXTENDED = {"annotations": {"resource.kubernetes.io/extended-resource-claim": "true"}}
_NOMINATORS = "descheduler nominate enforce, extender samples enforce"
_GIVERS = "descheduler surge, reattach"

_OWN_PODS = {
    "wake pods": _patch(EXTENDERS, f"{OWN}/pods/SELF", metadata=_WOKEN),
    "annotate another replica": _patch(NOBODY, f"{OWN}/pods/replica", metadata=_WOKEN),
    "annotate itself otherwise": _patch(NOBODY, f"{OWN}/pods/SELF", metadata=_NOTED),
    "label itself": _patch(NOBODY, f"{OWN}/pods/SELF", metadata=_WOKEN | _LABELLED),
    "label itself untracked": _patch(NOBODY, f"{OWN}/pods/SELF", metadata=_WOKEN | _LABELLED | _UNTRACKED),
    "change its image": _patch(NOBODY, f"{OWN}/pods/SELF", spec=_IMAGE),
    "change the descheduler's image": _patch(NOBODY, f"{OWN}/pods/bayplan-descheduler-0", spec=_IMAGE),
}
_LEASES = {
    "pause": Row(NOBODY, "POST", LEASES, named(PAUSE)),
    "end a pause": Row(NOBODY, "DELETE", f"{LEASES}/{PAUSE}"),
    "reword a pause": _patch(NOBODY, f"{LEASES}/{PAUSE}", spec=_HELD),
    "make a node's Lease": Row(NOBODY, "POST", leases_path("kube-node-lease"), named("calm")),
    "make a Lease elsewhere": Row(NOBODY, "POST", leases_path("shop"), named("bayplan-extender-SELF")),
    "depose the default scheduler": Row(NOBODY, "PUT", leases_path("kube-system", "kube-scheduler"), {"spec": _HELD}),
    "claim a move": Row("steering", "POST", LEASES, named("bayplan-claims")),
}
for _name in ("descheduler", "scheduler"):
    _LEASES |= {
        f"become the first {_name}": Row(_name, "POST", LEASES, named(f"bayplan-{_name}")),
        f"lead as {_name}": Row(_name, "PUT", f"{LEASES}/bayplan-{_name}", {"spec": _HELD}),
        f"delete the {_name}'s Lease": Row(NOBODY, "DELETE", f"{LEASES}/bayplan-{_name}"),
    }
for _name, _who in (("extender", EXTENDERS), ("steering", "steering")):
    _LEASES |= {
        f"begin its {_name} heartbeat": Row(_who, "POST", LEASES, named(f"bayplan-{_name}-SELF")),
        f"renew its {_name} heartbeat": _patch(_who, f"{LEASES}/bayplan-{_name}-SELF", spec=_HELD),
        f"end its {_name} heartbeat": Row(_who, "DELETE", f"{LEASES}/bayplan-{_name}-SELF"),
        f"feign another {_name} heartbeat": Row(NOBODY, "POST", LEASES, named(f"bayplan-{_name}-replica")),
    }
_EVENTS = {
    "tell of a move": Row("descheduler", "POST", f"{SHOP}/events", event("new", COMPONENT)),
    "tell of it again": _patch("descheduler", f"{SHOP}/events/{COMPONENT}", count=2),
    "probe enrolment": Row("descheduler, scheduler", "POST", f"{SHOP}/events", event(PROBE, "")),
    "probe steering": Row("descheduler, scheduler", "POST", f"{SHOP}/events", event(PROBE_EVENT, "")),
    "write an unsigned Event": Row(NOBODY, "POST", f"{SHOP}/events", event("new", "")),
    "sign as the kubelet": Row(NOBODY, "POST", f"{SHOP}/events", event("new", "kubelet")),
    "take over the kubelet's Event": _patch(NOBODY, f"{SHOP}/events/kubelet", **event("kubelet", COMPONENT)),
    "tell of a binding": _new_event("scheduler", "bayplan-scheduler", "Scheduled"),
    "tell of an added profile's binding": _new_event("scheduler", "packing", "Scheduled"),
    "tell of an added profile's wait for a device": _new_event("scheduler", "packing", "BindingConditionsPending"),
    "sign as the default scheduler": _new_event(NOBODY, "default-scheduler", "Scheduled"),
}
_SCHEDULING = {
    "bind": Row("scheduler", "POST", f"{SHOP}/pods/waiting/binding", named("waiting", target={"name": "calm"})),
    "call its pod unschedulable": _status("scheduler", "waiting", conditions=[_UNSCHEDULABLE]),
    "call another's pod unschedulable": _status(NOBODY, "nominated", conditions=[_UNSCHEDULABLE]),
    "nominate": _status(f"scheduler, {_NOMINATORS}", "waiting", nominatedNodeName="calm"),
    "nominate another's pod": _status(_NOMINATORS, "nominated", nominatedNodeName="other"),
    "clear a nomination": _status(f"scheduler, {_NOMINATORS}", "nominated", nominatedNodeName=None),
    "nominate out of scope": _nominate(
        "descheduler nominate enforce everywhere, extender samples enforce everywhere", "blog"
    ),
    "nominate in kube-system": _nominate(NOBODY, "kube-system"),
    "mark a victim": _status("scheduler", "web", conditions=[PREEMPTED]),
    "delete a victim": Row("scheduler", "DELETE", f"{SHOP}/pods/victim"),
    "delete a critical victim": Row(NOBODY, "DELETE", f"{SYSTEM}/pods/critical"),
    **{f"make {one} Ready": _status(NOBODY, one, conditions=[_READY]) for one in ("web", "waiting")},
    **{f"fail {one}": _status(NOBODY, one, phase="Failed") for one in ("web", "waiting")},
    **{f"readdress {one}": _status(NOBODY, one, podIP="192.0.2.1") for one in ("web", "waiting")},
    "label a pod through its status": _patch(NOBODY, f"{SHOP}/pods/waiting/status", metadata=_LABELLED),
    "label it untracked": _patch(NOBODY, f"{SHOP}/pods/waiting/status", metadata=_LABELLED | _UNTRACKED),
    "unlabel it": _patch(NOBODY, f"{SHOP}/pods/waiting/status", metadata={"labels": None}),
    "bind a volume": _patch("scheduler", "/api/v1/persistentvolumes/free", spec=_CLAIMED, metadata=_NOTED),
    "take a bound volume": _patch(NOBODY, "/api/v1/persistentvolumes/bound", spec=_CLAIMED),
    "doom a volume": _patch(NOBODY, "/api/v1/persistentvolumes/free", spec={"persistentVolumeReclaimPolicy": "Delete"}),
    "choose a claim's node": _patch("scheduler", f"{SHOP}/persistentvolumeclaims/free", metadata=_CHOSEN),
    "annotate a bound claim": _patch(NOBODY, f"{SHOP}/persistentvolumeclaims/bound", metadata=_CHOSEN),
    "have a claim collected": _patch(
        NOBODY, f"{SHOP}/persistentvolumeclaims/free", metadata={"ownerReferences": [OWNER]}
    ),
}
_MOVES = {
    "evict": _evict("descheduler enforce, descheduler drains-everywhere, reattach enforce", "shop"),
    "evict out of scope": _evict(
        "descheduler enforce everywhere, descheduler drains-everywhere, reattach everywhere", "blog"
    ),
    "evict in kube-system": _evict("descheduler add-ons, reattach add-ons", "kube-system"),
    "evict in its own namespace": _evict(NOBODY, NAMESPACE),
    "detach": _detach("descheduler surge enforce, descheduler drains-everywhere", "shop"),
    "detach out of scope": _detach("descheduler surge enforce everywhere, descheduler drains-everywhere", "blog"),
    "detach in kube-system": _detach("descheduler add-ons", "kube-system"),
    "detach in its own namespace": _detach(NOBODY, NAMESPACE),
    "change an add-on's image": _patch(NOBODY, f"{SYSTEM}/pods/web", spec=_IMAGE),
    "delete an add-on": Row(NOBODY, "DELETE", f"{SYSTEM}/pods/web"),
    "give back": _patch(_GIVERS, f"{SHOP}/pods/detached", metadata=_BACK),
    f"lift {GATE}": _patch(f"{_GIVERS}, steering gates", f"{SHOP}/pods/gated", spec={"schedulingGates": []}),
    # The admission policy of surges admits this with or without enrolment.
    "rescue an enrolled pod": Row("descheduler enrolment, descheduler surge", "DELETE", f"{SHOP}/pods/waiting"),
    "delete a pod": Row(NOBODY, "DELETE", f"{SHOP}/pods/web"),
    "label a pod": _patch(NOBODY, f"{SHOP}/pods/web", metadata=_LABELLED),
    "change a pod's image": _patch(NOBODY, f"{SHOP}/pods/web", spec=_IMAGE),
    "close a node": _patch("descheduler consolidation enforce", "/api/v1/nodes/calm", spec=_CLOSED),
    "open a node": _patch("descheduler consolidation, open-nodes", "/api/v1/nodes/closed", spec={"taints": None}),
    "cordon a node": _patch(NOBODY, "/api/v1/nodes/calm", spec={"unschedulable": True}),
}
_WEBHOOKS = {
    "begin a hold": Row("webhook", "POST", HOLDS, HOLD | named("new", status={"phase": "Waiting"})),
    "feign a landed hold": Row(NOBODY, "POST", HOLDS, HOLD | named("new", status={"phase": "Landed"})),
    "note a retry": _patch("webhook, descheduler drains", f"{HOLDS}/held", spec={"retriedAt": 2}),
    "hold again": _patch(
        "webhook, descheduler drains", f"{HOLDS}/held", status={"phase": "Waiting", "replacement": None}
    ),
    "advance a hold": _patch("descheduler drains", f"{HOLDS}/held", status={"phase": "Landed"}),
    "change a hold's pod": _patch("descheduler drains", f"{HOLDS}/held", spec={"pod": {"name": "other"}}),
}
for _name, _path in (
    ("webhook", f"{ADMISSION}/validatingwebhookconfigurations/bayplan-drains"),
    ("steering", f"{ADMISSION}/mutatingwebhookconfigurations/{CONFIGURATION}"),
):
    _secret = f"{OWN}/secrets/bayplan-{_name}-tls"
    _WEBHOOKS |= {
        f"store the {_name} certificate": _patch(f"{_name} self-signed", _secret, data={"tls.crt": "eA=="}),
        f"store more in the {_name} Secret": _patch(NOBODY, _secret, data={"other": "eA=="}),
        f"annotate the {_name} Secret": _patch(NOBODY, _secret, metadata=_NOTED),
        f"annotate the {_name} certificate": _patch(NOBODY, _secret, metadata=_NOTED, data={"tls.crt": "eA=="}),
        f"freeze the {_name} Secret": _patch(NOBODY, _secret, immutable=True),
        f"annotate the {_name} configuration": _patch(NOBODY, _path, metadata=_NOTED),
    }
_JOB = named("bayplan-keeper-a", spec={"template": {"spec": pod("", restartPolicy="Never")["spec"]}})
_ESCALATIONS = {
    "list pods": Row("descheduler, scheduler, extender, webhook, steering gates, reattach", "GET", f"{SYSTEM}/pods"),
    "list Services": Row("descheduler, scheduler, webhook", "GET", f"{SYSTEM}/services"),
    "create a Service": Row(NOBODY, "POST", f"{SHOP}/services", named("new", spec={"clusterIP": "None"})),
    "read Secrets": Row(NOBODY, "GET", f"{OWN}/secrets"),
    "create a pod": Row(NOBODY, "POST", f"{OWN}/pods", pod("new")),
    "run a program as a keeper": Row(NOBODY, "POST", f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs", _JOB),
    "edit the policy": _patch(NOBODY, f"{OWN}/configmaps/bayplan-policy", data={}),
    "remove a binding": Row(NOBODY, "DELETE", f"{ADMISSION}/validatingadmissionpolicybindings/bayplan-leases"),
    "edit a role": _patch(NOBODY, "/apis/rbac.authorization.k8s.io/v1/clusterroles/bayplan-descheduler", rules=[]),
    "get the scheduler's token": _token(NOBODY, "bayplan-scheduler", 600),
    "get a lasting token for kubelets": _token(NOBODY, "bayplan-kubelet-stats", 3600),
    "get a token for kubelets": _token(
        "descheduler kubelets, scheduler kubelets, extender kubelets", "bayplan-kubelet-stats", 600
    ),
}
ROWS = _OWN_PODS | _LEASES | _EVENTS | _SCHEDULING | _MOVES | _WEBHOOKS | _ESCALATIONS

_PROTECTED = {"finalizers": ["resource.kubernetes.io/delete-protection"]}
DEVICE_ROWS = {
    "protect a device's claim": _patch("scheduler", f"{CLAIMS}/gpu", metadata=_PROTECTED),
    "call a device's claim its own": _patch(NOBODY, f"{CLAIMS}/gpu", metadata=_EXTENDED),
    "delete a device's claim": Row(NOBODY, "DELETE", f"{CLAIMS}/gpu"),
    "claim a device": Row(NOBODY, "POST", CLAIMS, named("new", spec={})),
}
