"""Simulates the MutatingAdmissionPolicy in the chart's `components/enrolment`.

The component counts as installed if an Enrolment object exists.
"""

from policies.scope import SYSTEM_PRIORITY
from policies.values.enrolment import ENROLL, ENROLLED, ENROLLED_KINDS, SECOND_SCHEDULER
from policies.values.pods import DEFAULT_SCHEDULER
from simulator.kube.objects import Raw, ServedKind, kind_named
from simulator.kube.store import Store
from sources.kube.decode.pods import controller_of
from sources.kube.enrolment import NAME, PROBE, decode_enrolment

_ENROLMENTS = kind_named("enrolments")


def enrol(kind: ServedKind, raw: Raw, store: Store) -> Raw:
    """Apply the enrolment admission policy to a new object, and return the result.

    An enrolled pod is assigned to bayplan-scheduler and labelled as enrolled. The descheduler tests admission by
    creating an Event, which gets only the label.
    """
    metadata = raw["metadata"]
    is_pod = kind.plural == "pods"
    if not is_pod and (kind.plural, metadata.get("name")) != ("events", PROBE):
        return raw
    labels = metadata.get("labels") or {}
    if not _is_enrolled(metadata.get("namespace", ""), store) or labels.get(ENROLL) == "false":
        return raw
    if is_pod and not _is_eligible(raw):
        return raw
    marked = raw | {"metadata": metadata | {"labels": labels | {ENROLLED: "true"}}}
    return marked | {"spec": raw["spec"] | {"schedulerName": SECOND_SCHEDULER}} if is_pod else marked


def _is_enrolled(namespace: str, store: Store) -> bool:
    switch = store.get(_ENROLMENTS, ("bayplan-system", NAME))
    if switch is None:
        return False
    enrolment = decode_enrolment(switch)
    return enrolment.admits and enrolment.covers(namespace) and store.is_listed(namespace)


def _is_eligible(pod: Raw) -> bool:
    spec = pod["spec"]
    owner = controller_of(pod["metadata"])
    return (
        owner is not None
        and owner.kind in ENROLLED_KINDS
        and spec["schedulerName"] == DEFAULT_SCHEDULER
        and not spec.get("nodeName")
        and spec["priority"] < SYSTEM_PRIORITY
    )
