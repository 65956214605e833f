"""API paths, encoders and decoders for Bayplan's EvictionRecords, PlacementPlans and PlanSlot.

Names, start times and a plan's UID come from the object's metadata. A plan's `spec` holds what the solver decided, and
the `abort` field that an operator can set. Its `status` holds the progress.
"""

import json
import math
from collections.abc import Mapping
from enum import StrEnum
from typing import Any, Final

from policies.model.plan import MOST_ENTRIES
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Benefit, EvictionRecord, Landing, RecordState, Verdict, Verification
from policies.values.plans import (
    BLOCKS_FOR,
    Headcount,
    Plan,
    PlanAction,
    PlanCondition,
    PlanEntry,
    PlanPhase,
    PlanProgress,
    PlanSlot,
    Quota,
    Tie,
)
from policies.values.pods import HostPort
from policies.values.resources import CPU, Resources
from policies.values.surges import Cause, Surge, SurgePhase
from sources.kube.decode.fields import resources, rfc3339, unix_seconds, unix_seconds_or_none
from sources.kube.decode.trimming import parsed
from sources.kube.rollbacks import decode_rollback, encode_rollback

GROUP: Final = "bayplan.dev"
VERSION: Final = "v1alpha1"
API_VERSION: Final = f"{GROUP}/{VERSION}"

SLOT_NAME: Final = "active"
MOST_BYTES: Final = 256 * 1024  # etcd takes 1.5 MiB; every status write and every watch carries the whole object


def custom_path(namespace: str, plural: str, name: str | None) -> str:
    """Return the API path of a custom resource, or of its collection if `name` is None."""
    base = f"/apis/{API_VERSION}/namespaces/{namespace}/{plural}"
    return base if name is None else f"{base}/{name}"


def decode_enum[E: StrEnum](kind: type[E], text: str | None, otherwise: E) -> E:
    """Decode an enum value, or return `otherwise` if it is missing or unknown.

    A newer version of Bayplan may have written a value that this one does not know.
    """
    try:
        return otherwise if text is None else kind(text)
    except ValueError:
        return otherwise


def encode_ref(ref: WorkloadRef | None) -> dict[str, str] | None:
    return None if ref is None else {"kind": ref.kind, "namespace": ref.namespace, "name": ref.name}


def decode_ref(raw: Mapping[str, str] | None) -> WorkloadRef | None:
    return None if not raw else WorkloadRef(raw["kind"], raw["namespace"], raw["name"])


def finite(figures: Mapping[str, float]) -> dict[str, float]:
    """Drop NaN and infinite values, which JSON cannot represent."""
    return {name: figure for name, figure in figures.items() if math.isfinite(figure)}


def records_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of an EvictionRecord, or of the collection if `name` is None."""
    return custom_path(namespace, "evictionrecords", name)


def reports_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of a DeschedulerReport, or of the collection if `name` is None."""
    return custom_path(namespace, "deschedulerreports", name)


def encode_record(record: EvictionRecord, namespace: str) -> dict[str, Any]:
    """Return the full object for a create request."""
    return {
        "apiVersion": API_VERSION,
        "kind": "EvictionRecord",
        "metadata": {"name": record.name, "namespace": namespace},
        "spec": _encode_record_spec(record),
        "status": encode_record_status(record),
    }


def _encode_record_spec(record: EvictionRecord) -> dict[str, Any]:
    spec = {
        "pod": {"namespace": record.namespace, "name": record.pod, "uid": record.pod_uid},
        "node": record.node,
        "workload": encode_ref(record.workload),
        "controller": encode_ref(record.controller),
        "rule": record.rule,
        "reason": record.reason,
        "destination": record.destination,
        "alternatives": [*record.alternatives] or None,
        "evidence": finite(record.evidence),
        "mode": "observe" if record.state is RecordState.OBSERVED else "enforce",
        "writer": record.writer,
        "policyHash": record.policy_hash,
    }
    return _present(spec)


def encode_record_status(record: EvictionRecord) -> dict[str, Any]:
    """Encode an EvictionRecord's `status`.

    In a merge patch, a value of None removes the field.
    """
    seen = record.verification
    replacement = {"name": seen.replacement, "uid": seen.replacement_uid} if seen.replacement is not None else None
    return {
        "state": record.state.value,
        "answer": record.answer,
        "endedAt": record.ended_at,
        "landing": seen.landing.value,
        "replacement": replacement,
        "node": seen.node,
        "readyAt": seen.ready_at,
        "before": finite(seen.before),
        "after": finite(seen.after),
        **({} if seen.left_at is None else {"leftAt": seen.left_at}),
        **({} if seen.benefit is None else {"benefit": encode_benefit(seen.benefit)}),
        **({} if record.surge is None else {"surge": _encode_surge(record.surge)}),
    }


def encode_benefit(benefit: Benefit) -> dict[str, Any]:
    return {
        "verdict": benefit.verdict.value,
        "removed": finite(benefit.removed),
        "seconds": benefit.seconds,
        "at": benefit.at,
        "final": benefit.final,
    }


def _decode_benefit(raw: Mapping[str, Any]) -> Benefit:
    return Benefit(
        verdict=decode_enum(Verdict, raw.get("verdict"), Verdict.UNKNOWN),
        removed=_figures(raw.get("removed")),
        seconds=float(raw.get("seconds") or 0.0),
        at=float(raw.get("at") or 0.0),
        final=bool(raw.get("final")),
    )


def _encode_surge(surge: Surge) -> dict[str, Any]:
    return {
        "phase": surge.phase.value,
        "deadline": rfc3339(surge.deadline),
        "generation": surge.generation,
        "plan": surge.plan,
        "confined": surge.confined,
        "cause": surge.cause or "",
        "message": surge.message,
        "replicas": surge.replicas,
        "added": surge.added,
        "standby": surge.standby,
        "calledAt": surge.called_at,
        "stalled": surge.stalled,
        "rollback": encode_rollback(surge.rollback),
    } | ({"postscript": surge.postscript} if surge.postscript else {})


def _decode_surge(raw: Mapping[str, Any], *, started_at: float) -> Surge:
    """Decode a surge's status.

    An unknown phase is read as `GIVING_BACK`, so that the surge is rolled back.
    """
    return Surge(
        phase=decode_enum(SurgePhase, raw.get("phase"), SurgePhase.GIVING_BACK),
        started_at=started_at,
        deadline=unix_seconds_or_none(raw.get("deadline")) or 0.0,
        generation=int(raw.get("generation") or 0),
        plan=raw.get("plan") or "",
        confined=bool(raw.get("confined")),
        cause=decode_enum(Cause, raw["cause"], Cause.HALTED) if raw.get("cause") else None,
        message=raw.get("message") or "",
        replicas=int(raw.get("replicas") or 0),
        added=int(raw.get("added") or 0),
        standby=bool(raw.get("standby")),
        called_at=float(raw.get("calledAt") or 0),
        stalled=bool(raw.get("stalled")),
        rollback=decode_rollback(raw.get("rollback")),
        postscript=raw.get("postscript") or _postscript_in(raw.get("message") or ""),
    )


def _postscript_in(message: str) -> str:
    """Return the postscript of a surge that an earlier release stored as a part of its message."""
    return "".join(message.partition("; the pod stays detached: ")[1:])


def decode_record(raw: Mapping[str, Any]) -> EvictionRecord:
    """Decode an EvictionRecord.

    An unrecognised state is read as `Unknown` and an unrecognised landing as `Pending`, so that the eviction still
    counts against the limits.
    """
    metadata = raw["metadata"]
    spec = parsed(raw["spec"])
    status = parsed(raw.get("status")) or {}
    pod = spec["pod"]
    began = unix_seconds(metadata["creationTimestamp"])
    ended = status.get("endedAt")
    return EvictionRecord(
        name=metadata["name"],
        pod_uid=pod["uid"],
        pod=pod["name"],
        namespace=pod["namespace"],
        node=spec.get("node") or "",
        rule=spec.get("rule") or "",
        reason=spec.get("reason") or "",
        at=began if ended is None else max(began, float(ended)),
        ended_at=None if ended is None else float(ended),
        state=decode_enum(RecordState, status.get("state"), RecordState.UNKNOWN),
        workload=decode_ref(spec.get("workload")),
        controller=decode_ref(spec.get("controller")),
        destination=spec.get("destination"),
        alternatives=tuple(spec.get("alternatives") or ()),
        writer=spec.get("writer") or "",
        policy_hash=spec.get("policyHash") or "",
        answer=status.get("answer") or "",
        evidence=_figures(spec.get("evidence")),
        verification=_decode_verification(status),
        surge=_decode_surge(status["surge"], started_at=began) if status.get("surge") else None,
        resource_version=metadata.get("resourceVersion") or "",
    )


def _decode_verification(status: Mapping[str, Any]) -> Verification:
    replacement = status.get("replacement") or {}
    ready_at = status.get("readyAt")
    left_at = status.get("leftAt")
    return Verification(
        landing=decode_enum(Landing, status.get("landing"), Landing.PENDING),
        replacement=replacement.get("name"),
        replacement_uid=replacement.get("uid"),
        node=status.get("node"),
        ready_at=None if ready_at is None else float(ready_at),
        left_at=None if left_at is None else float(left_at),
        before=_figures(status.get("before")),
        after=_figures(status.get("after")),
        benefit=_decode_benefit(status["benefit"]) if status.get("benefit") else None,
    )


def _figures(raw: Mapping[str, float] | None) -> dict[str, float]:
    return {name: float(figure) for name, figure in (raw or {}).items()}


def plans_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of a PlacementPlan, or of the collection if `name` is None."""
    return custom_path(namespace, "placementplans", name)


def slots_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of a PlanSlot, or of the collection if `name` is None."""
    return custom_path(namespace, "planslots", name)


def oversize(plan: Plan, namespace: str) -> str | None:
    """Return why a plan is too large for one object, or None if it fits."""
    if len(plan.entries) > MOST_ENTRIES:
        return f"{len(plan.entries)} entries; the limit is {MOST_ENTRIES}"
    size = len(json.dumps(encode_plan(plan, namespace)))
    return f"{size} bytes; the limit is {MOST_BYTES}" if size > MOST_BYTES else None


def encode_plan(plan: Plan, namespace: str) -> dict[str, Any]:
    """Return the full object for a create or replace request."""
    metadata = {"name": plan.name, "namespace": namespace}
    if plan.resource_version:
        metadata["resourceVersion"] = plan.resource_version
    return {
        "apiVersion": API_VERSION,
        "kind": "PlacementPlan",
        "metadata": metadata,
        "spec": _encode_plan_spec(plan),
        "status": encode_plan_status(plan),
    }


def encode_plan_status(plan: Plan) -> dict[str, Any]:
    wanted = {action: sum(entry.action is action for entry in plan.entries) for action in PlanAction}
    return {
        "phase": plan.phase.value,
        "reason": plan.reason,
        "placed": f"{plan.progress.placed}/{wanted[PlanAction.PLACE]}",
        "moved": f"{plan.progress.moved}/{wanted[PlanAction.MOVE]}",
        "evicted": f"{plan.progress.evicted}/{wanted[PlanAction.EVICT]}",
        "finishedAt": None if plan.finished_at is None else rfc3339(plan.finished_at),
        "conditions": [_encode_condition(condition) for condition in plan.conditions],
    }


def _encode_plan_spec(plan: Plan) -> dict[str, Any]:
    return _present(
        {
            "revision": plan.revision,
            "trigger": plan.trigger,
            "mode": "observe" if plan.observing else "enforce",
            "hold": plan.hold,
            "blocking": plan.blocking,
            "blockSeconds": plan.block_for if plan.blocking else None,
            "entries": [_encode_entry(entry) for entry in plan.entries],
            "quotas": [_encode_quota(quota) for quota in plan.quotas],
            "headcounts": [_encode_headcount(count) for count in plan.headcounts],
            "preemptsUpTo": plan.preempts_up_to,
            "ignoredResources": sorted(plan.ignored_resources) or None,
            "vector": dict(plan.vector),
            "writer": plan.writer,
            "policyHash": plan.policy_hash,
            "abort": plan.abort,
        }
    )


def _encode_entry(entry: PlanEntry) -> dict[str, Any]:
    return _present(
        {
            "action": entry.action.value,
            "namespace": entry.namespace,
            "pod": entry.pod,
            "uid": entry.uid,
            "source": entry.source,
            "target": entry.target,
            "workload": encode_ref(entry.workload),
            "controller": encode_ref(entry.controller),
            "requests": _amounts(entry.requests),
            "hostPorts": _ports(entry.host_ports),
            "priority": entry.priority,
            "graceSeconds": entry.grace_seconds,
            "surge": entry.surge or None,
            "tie": entry.tie and entry.tie.value,
            "reason": entry.reason,
        }
    )


def _encode_quota(quota: Quota) -> dict[str, Any]:
    return _present(
        {
            "controller": encode_ref(quota.controller),
            "node": quota.node,
            "wanted": quota.wanted,
            "requests": _amounts(quota.requests),
            "hostPorts": _ports(quota.host_ports),
            "priority": quota.priority,
        }
    )


def _encode_headcount(count: Headcount) -> dict[str, Any]:
    return _present(
        {
            "controller": encode_ref(count.controller),
            "requests": _amounts(count.requests),
            "unplaced": count.unplaced,
            "replicas": count.replicas,
            "orSmaller": count.or_smaller or None,
        }
    )


def _encode_condition(condition: PlanCondition) -> dict[str, Any]:
    return {
        "type": condition.kind,
        "status": "True" if condition.met else "False",
        "reason": condition.reason,
        "message": condition.message,
        "lastTransitionTime": rfc3339(condition.at),
    }


def _present(fields: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value is not None}


def _amounts(amounts: Resources) -> dict[str, str]:
    return {name: f"{amount}m" if name == CPU else str(amount) for name, amount in amounts.amounts.items()}


def _ports(ports: tuple[HostPort, ...]) -> list[dict[str, Any]] | None:
    return [{"port": port.port, "protocol": port.protocol, "address": port.address} for port in ports] or None


def decode_plan(raw: Mapping[str, Any]) -> Plan:
    """Decode a PlacementPlan.

    An unknown phase is read as Aborted, so that this version never enforces a plan it cannot understand.
    """
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or {}
    return Plan(
        name=metadata["name"],
        uid=metadata.get("uid") or "",
        revision=int(spec["revision"]),
        phase=decode_enum(PlanPhase, status.get("phase"), PlanPhase.ABORTED),
        reason=status.get("reason") or "",
        trigger=spec.get("trigger") or "",
        hold=spec.get("hold") or "reservations",
        blocking=bool(spec.get("blocking")),
        block_for=float(spec.get("blockSeconds") or BLOCKS_FOR),
        observing=spec.get("mode") == "observe",
        entries=tuple(_decode_entry(entry) for entry in spec.get("entries") or ()),
        quotas=tuple(_decode_quota(quota) for quota in spec.get("quotas") or ()),
        headcounts=tuple(_decode_headcount(headcount) for headcount in spec.get("headcounts") or ()),
        preempts_up_to=None if spec.get("preemptsUpTo") is None else int(spec["preemptsUpTo"]),
        ignored_resources=frozenset(spec.get("ignoredResources") or ()),
        abort=spec.get("abort"),
        writer=spec.get("writer") or "",
        policy_hash=spec.get("policyHash") or "",
        started_at=unix_seconds(metadata["creationTimestamp"]),
        finished_at=unix_seconds_or_none(status.get("finishedAt")),
        vector={name: int(value) for name, value in (spec.get("vector") or {}).items()},
        progress=_decode_progress(status),
        conditions=tuple(_decode_condition(condition) for condition in status.get("conditions") or ()),
        resource_version=metadata.get("resourceVersion") or "",
    )


def _decode_entry(raw: Mapping[str, Any]) -> PlanEntry:
    return PlanEntry(
        action=PlanAction(raw["action"]),
        namespace=raw["namespace"],
        pod=raw["pod"],
        uid=raw["uid"],
        source=raw.get("source"),
        target=raw.get("target"),
        workload=decode_ref(raw.get("workload")),
        controller=decode_ref(raw.get("controller")),
        requests=resources(raw.get("requests")),
        host_ports=_decode_ports(raw),
        priority=int(raw.get("priority") or 0),
        grace_seconds=float(raw.get("graceSeconds") or 0),
        surge=bool(raw.get("surge")),
        tie=Tie(raw["tie"]) if raw.get("tie") else None,
        reason=raw.get("reason") or "",
    )


def _decode_quota(raw: Mapping[str, Any]) -> Quota:
    controller = decode_ref(raw["controller"])
    if controller is None:
        raise ValueError("a quota has no controller: expected kind, namespace and name")
    return Quota(
        controller=controller,
        node=raw["node"],
        wanted=int(raw["wanted"]),
        requests=resources(raw.get("requests")),
        host_ports=_decode_ports(raw),
        priority=int(raw.get("priority") or 0),
    )


def _decode_headcount(raw: Mapping[str, Any]) -> Headcount:
    controller = decode_ref(raw["controller"])
    if controller is None:
        raise ValueError("a headcount has no controller: expected kind, namespace and name")
    replicas = raw.get("replicas")
    return Headcount(
        controller=controller,
        requests=resources(raw.get("requests")),
        unplaced=int(raw["unplaced"]),
        replicas=None if replicas is None else int(replicas),
        or_smaller=bool(raw.get("orSmaller")),
    )


def _decode_ports(raw: Mapping[str, Any]) -> tuple[HostPort, ...]:
    return tuple(HostPort(int(port["port"]), port["protocol"], port["address"]) for port in raw.get("hostPorts") or ())


def _decode_progress(status: Mapping[str, Any]) -> PlanProgress:
    done = {name: int(str(status.get(name) or 0).partition("/")[0]) for name in ("placed", "moved", "evicted")}
    return PlanProgress(**done)


def _decode_condition(raw: Mapping[str, Any]) -> PlanCondition:
    return PlanCondition(
        kind=raw["type"],
        met=raw["status"] == "True",
        reason=raw.get("reason") or "",
        message=raw.get("message") or "",
        at=unix_seconds(raw["lastTransitionTime"]),
    )


def encode_slot(slot: PlanSlot, namespace: str) -> dict[str, Any]:
    """Encode the PlanSlot for a create request, or for a replace request if it has a resourceVersion."""
    metadata = {"name": SLOT_NAME, "namespace": namespace}
    if slot.resource_version:
        metadata["resourceVersion"] = slot.resource_version
    spec = {
        "plan": slot.plan,
        "planUID": slot.plan_uid,
        "revision": slot.revision,
        "holder": slot.holder,
        "renewal": slot.renewal,
    }
    return {"apiVersion": API_VERSION, "kind": "PlanSlot", "metadata": metadata, "spec": _present(spec)}


def decode_slot(raw: Mapping[str, Any]) -> PlanSlot:
    spec = raw.get("spec") or {}
    return PlanSlot(
        plan=spec.get("plan") or None,
        plan_uid=spec.get("planUID") or "",
        revision=int(spec.get("revision") or 0),
        holder=spec.get("holder") or "",
        renewal=int(spec.get("renewal") or 0),
        resource_version=raw["metadata"].get("resourceVersion") or "",
    )
