"""The parts of the report that tell what the descheduler is waiting for. Earlier releases wrote only some of them."""

from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from policies.explain.higher_request import HigherRequest
from policies.explain.situation import BlockedMove, NodeOverload, OpenMiss, Reported
from policies.values.status import STALE, WAITS_FOR_REPLICA
from sources.kube.decode.fields import rfc3339, unix_seconds, unix_seconds_or_none


def encode_overloads(overloads: Mapping[str, NodeOverload]) -> list[dict[str, Any]]:
    return [
        {"node": node, "resource": found.resource, "score": round(found.score, 3), "since": rfc3339(found.since)}
        for node, found in overloads.items()
    ]


def encode_misses(misses: Mapping[str, OpenMiss]) -> list[dict[str, Any]]:
    return [
        {"service": service, "nodes": [*miss.nodes], "lastsAt": rfc3339(miss.lasts_at)}
        | ({"request": asdict(miss.request)} if miss.request else {})
        for service, miss in misses.items()
    ]


def decode_misses(run: Mapping[str, Any]) -> dict[str, OpenMiss]:
    return {
        stored["service"]: OpenMiss(
            nodes=tuple(stored["nodes"]),
            lasts_at=unix_seconds(stored["lastsAt"]),
            request=HigherRequest(**stored["request"]) if "request" in stored else None,
        )
        for stored in run.get("misses") or ()
    }


def decode_reported(status: Mapping[str, Any], *, now: float) -> Reported:
    """Read a report's status. Its state is `stale` if the next report is overdue."""
    run = status.get("lastRun") or {}
    no_plan = status.get("noPlan") or {}
    stale_at = unix_seconds_or_none(status.get("staleAt"))
    return Reported(
        state=STALE if stale_at is not None and stale_at < now else status.get("state"),
        cause_kind=status.get("causeKind") or "",
        has_lagging_replica=WAITS_FOR_REPLICA in (status.get("cause") or ""),
        cycle_at=unix_seconds_or_none(run.get("at")),
        observing=run.get("mode") == "observe",
        policy_hash=run.get("policyHash"),
        interval=run.get("interval"),
        overload_wait=run.get("overloadWait"),
        overloads={stored["node"]: _overload(stored) for stored in run.get("overloads") or ()},
        misses=decode_misses(run),
        blocked=tuple(_blocked(decision) for decision in run.get("decisions") or () if "rail" in decision),
        no_plan=no_plan.get("reason"),
        no_plan_at=unix_seconds_or_none(no_plan.get("at")),
    )


def _overload(stored: Mapping[str, Any]) -> NodeOverload:
    return NodeOverload(resource=stored["resource"], score=stored["score"], since=unix_seconds(stored["since"]))


def _blocked(decision: Mapping[str, Any]) -> BlockedMove:
    return BlockedMove(
        rule=decision.get("rule", ""),
        check=decision["rail"],
        message=decision.get("message", ""),
        node=decision.get("node"),
        pod=decision.get("pod"),
        texts=tuple(decision.get(key, "") for key in ("reason", "trouble", "workload")),
        until=unix_seconds_or_none(decision.get("until")),
    )
