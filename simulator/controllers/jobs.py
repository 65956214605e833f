"""The Job controller, without indexes, deadlines or rules on exit codes. Pods run until they are told otherwise."""

from dataclasses import dataclass, field
from typing import Final

from simulator.controllers.workloads import active, object_to_reconcile, owned, pod_from
from simulator.kube.objects import Raw, kind_named, timestamp
from simulator.kube.store import Key, StoreChange, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer

JOBS: Final = kind_named("jobs")
_FIRST_BACK_OFF: Final = 10.0
_LONGEST_BACK_OFF: Final = 600.0


@dataclass(slots=True)
class _Tally:
    """What became of a Job's pods. `counted` has their UIDs, and `waits` the number of running back-offs."""

    counted: set[str] = field(default_factory=set)
    succeeded: int = 0
    failed: int = 0
    doomed: bool = False
    back_off: float = 0.0
    waits: int = 0


class Jobs:
    """Runs the Jobs that state their `parallelism`. It replaces a lost pod after a back-off, or fails the Job."""

    def __init__(self) -> None:
        self._tallies: dict[str, _Tally] = {}

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Count a pod that has ended, and reconcile its Job."""
        job = object_to_reconcile(writer.store, JOBS, change, makes=PODS)
        if job is None or "parallelism" not in (job.get("spec") or {}):
            return
        tally = self._tallies.setdefault(job["metadata"]["uid"], _Tally())
        if change.kind is PODS and change.now["metadata"]["uid"] not in tally.counted:
            self._count(change, job, tally, writer)
        self._reconcile(key_of(job), writer)

    def _count(self, change: StoreChange, job: Raw, tally: _Tally, writer: Writer) -> None:
        def resume() -> None:
            tally.waits -= 1
            self._reconcile(key_of(job), writer)

        meta = change.now["metadata"]
        status = change.now.get("status") or {}
        lost = change.type == "DELETED" or ("deletionTimestamp" in meta and not _awaits_exit(job))
        if status.get("phase") == "Succeeded":
            tally.counted.add(meta["uid"])
            tally.succeeded += 1
            tally.back_off = 0.0
        elif lost or status.get("phase") == "Failed":
            tally.counted.add(meta["uid"])
            action = _action_for(status, job)
            tally.failed += action != "Ignore"
            tally.doomed |= action == "FailJob" or tally.failed > job["spec"].get("backoffLimit", 6)
            tally.back_off = min(_LONGEST_BACK_OFF, 2 * tally.back_off or _FIRST_BACK_OFF)  # ignored failures too
            tally.waits += 1
            writer.later(tally.back_off, resume)

    def _reconcile(self, key: Key, writer: Writer) -> None:
        job = writer.store.get(JOBS, key)
        if job is None or (tally := self._tallies.get(job["metadata"]["uid"])) is None:
            return
        spec = job["spec"]
        pods = owned(writer.store, PODS, job)
        running = active(pods)
        left = len(running) if tally.succeeded else spec["parallelism"]
        left = spec["completions"] - tally.succeeded if "completions" in spec else left
        wanted = 0 if tally.doomed or spec.get("suspend") else min(spec["parallelism"], left)
        for pod in running[wanted:]:
            tally.counted.add(pod["metadata"]["uid"])
            writer.delete(PODS, key_of(pod), DeleteOptions())
        present = sum(pod["metadata"]["uid"] not in tally.counted for pod in pods)
        for _ in range(0 if tally.waits else wanted - present):
            writer.create(PODS, pod_from(spec["template"], job, generateName=f"{key[1]}-"), namespace=key[0])
        status: Raw = {"active": len(running), "succeeded": tally.succeeded, "failed": tally.failed}
        status["terminating"] = sum("deletionTimestamp" in pod["metadata"] for pod in pods)
        if tally.doomed:
            status["conditions"] = [{"type": "Failed", "status": "True"}]
        elif tally.succeeded and not left:
            status["completionTime"] = job["status"].get("completionTime") or timestamp(writer.clock.now())
        writer.store.replace(JOBS, job | {"status": status})


def _awaits_exit(job: Raw) -> bool:
    return "podFailurePolicy" in job["spec"] or job["spec"].get("podReplacementPolicy") == "Failed"


def _action_for(status: Raw, job: Raw) -> str:
    conditions = {(condition["type"], condition["status"]) for condition in status.get("conditions") or ()}
    for rule in (job["spec"].get("podFailurePolicy") or {}).get("rules") or ():
        patterns = rule.get("onPodConditions") or ()
        if any((pattern["type"], pattern.get("status", "True")) in conditions for pattern in patterns):
            return str(rule["action"])
    return "Count"
