"""API access to PlacementPlans and to the slot, the one object that names the plan in force."""

import logging
import math
import threading
from collections.abc import Callable
from dataclasses import replace
from typing import Final

from policies.values.plans import Plan, PlanPhase, PlanSlot
from sources.kube import api, custom_resources, listing
from sources.kube.api import MERGE_PATCH, KubeApi
from sources.kube.decode.fields import ListDecoder, MalformedObject, decode_checked
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.planning.store")

_SLOT_LOG: Final = logging.getLogger("descheduler.planning.slot")
_CALL_SECONDS: Final = 2.0
_WRITE_EVERY: Final = 1.0
_CONFLICT_TRIES: Final = 3

RENEW_EVERY: Final = 2.0


class PlanStore:
    """Creates, reads, updates and deletes the plans of one namespace.

    The descheduler's updates are merge patches that leave the operator's `spec.abort` alone. Each carries a
    resourceVersion, so a delayed write cannot reopen a closed plan.
    """

    def __init__(self, api: KubeApi, *, namespace: str, clock: Clock) -> None:
        self._api = api
        self._namespace = namespace
        self._clock = clock
        self._decode = ListDecoder(custom_resources.decode_plan)
        self._written: Plan | None = None
        self._tried: tuple[float, PlanPhase] | None = None
        self._versions: dict[str, str] = {}
        self._read: Plan | None = None  # a large plan takes 10 ms to decode, and is read twice a second

    def create(self, plan: Plan) -> Plan:
        """Create a plan and return it as stored, with its UID, the server's timestamp and its resource version.

        Raises:
            ApiError: the plan may or may not exist; without the slot it has no effect.
        """
        body = custom_resources.encode_plan(plan, self._namespace)
        path = custom_resources.plans_path(self._namespace)
        return self._noted(
            custom_resources.decode_plan(self._api.request("POST", path, body=body, timeout=_CALL_SECONDS).body)
        )

    def fill(self, plan: Plan) -> Plan:
        """Write a plan's next revision, either to fill in a plan that was created empty or to repair one.

        Raises:
            ApiError: the revision may or may not be written; the slot still names the old one.
        """
        raw = custom_resources.encode_plan(plan, self._namespace)
        # A merge patch keeps omitted keys, such as the tiers of an earlier revision's vector.
        earlier = self._written.vector if self._written is not None and self._written.uid == plan.uid else {}
        optional = dict.fromkeys(("ignoredResources", "preemptsUpTo"))
        spec = {**optional, **raw["spec"], "vector": {**dict.fromkeys(earlier), **plan.vector}}
        return self._noted(self._update(plan, {"spec": spec, "status": raw["status"]}))

    def progress(self, plan: Plan) -> None:
        """Write the status if the phase changed; other changes are written at most once a second."""
        last = self._written if self._written is not None and self._written.uid == plan.uid else None
        if last is not None and custom_resources.encode_plan_status(last) == custom_resources.encode_plan_status(plan):
            return
        if self._tried is not None:
            at, phase = self._tried
            if phase is plan.phase and self._clock.monotonic() - at < _WRITE_EVERY:
                return
        self.write(plan)

    def write(self, plan: Plan) -> bool:
        """Write the status; return False on failure."""
        self._tried = self._clock.monotonic(), plan.phase
        try:
            self._noted(self._update(plan, {"status": custom_resources.encode_plan_status(plan)}), as_=plan)
        except (api.ApiError, MalformedObject) as error:
            _LOG.warning("failed to write status %s of plan %s: %s", plan.phase, plan.name, error)
            return False
        return True

    def close(self, plan: Plan) -> Plan | None:
        """Write a plan's final status and return the finished plan; None if the outcome is unknown.

        A final status written by another process wins. A deleted plan is treated as successfully closed.
        """
        try:
            self._noted(self._update(plan, {"status": custom_resources.encode_plan_status(plan)}), as_=plan)
        except api.NotFound, api.Conflict:
            return self._ended(plan)
        except (api.ApiError, MalformedObject) as error:
            _LOG.warning("failed to write final status %s of plan %s: %s", plan.phase, plan.name, error)
            return None
        return plan

    def _ended(self, plan: Plan) -> Plan | None:
        try:
            seen = self.read(plan.name)
        except (api.ApiError, MalformedObject) as error:
            _LOG.warning("cannot determine whether plan %s has ended: %s", plan.name, error)
            return None
        if seen is None or seen.uid != plan.uid:
            return plan
        ours = (seen.phase, seen.reason) == (plan.phase, plan.reason)  # the answer to an earlier try was lost
        return plan if ours else seen if seen.phase.ended else None

    def ask_to_abort(self, plan: Plan, reason: str) -> Plan:
        """Set `spec.abort` for an operator; the descheduler itself never calls this.

        Raises:
            ApiError: the request may or may not be written.
        """
        return self._patch(plan.name, {"spec": {"abort": reason}})

    def read(self, name: str) -> Plan | None:
        """Return the stored plan, or None if it does not exist.

        Raises:
            ApiError, MalformedObject: the plan cannot be read, or its CRD is not served yet.
        """
        try:
            raw = self._api.request(
                "GET", custom_resources.plans_path(self._namespace, name), timeout=_CALL_SECONDS
            ).body
        except api.NotFound as error:
            if not error.names(name):
                raise
            return None
        known = self._read
        meta = raw.get("metadata") or {}
        if known is None or (meta.get("uid"), meta.get("resourceVersion")) != (known.uid, known.resource_version):
            known = self._read = decode_checked(custom_resources.decode_plan, raw)
        return known

    def all(self) -> tuple[Plan, ...]:
        """Return every plan that can be read, oldest first.

        Raises:
            ApiError: the plans cannot be listed.
        """
        plans, malformed = self._decode(listing.list_raw(self._api, custom_resources.plans_path(self._namespace)).items)
        for problem in malformed:
            _LOG.warning("skipping an unreadable plan: %s", problem)
        return tuple(sorted(plans, key=lambda plan: (plan.started_at, plan.name)))

    def delete(self, plan: Plan) -> bool:
        """Delete a plan, with its UID as a precondition; return False if it may still exist."""
        path = custom_resources.plans_path(self._namespace, plan.name)
        body = {"preconditions": {"uid": plan.uid}}
        try:
            self._api.request("DELETE", path, body=body, timeout=_CALL_SECONDS)
        except api.NotFound, api.Conflict:
            return True
        except api.ApiError as error:
            _LOG.warning("failed to delete plan %s: %s", plan.name, error)
            return False
        return True

    def _update(self, plan: Plan, body: dict[str, object]) -> Plan:
        """Patch the newest version, unless the plan is closed: a final status is never overwritten."""
        version = self._versions.get(plan.uid, plan.resource_version)
        for _ in range(_CONFLICT_TRIES):
            try:
                return self._patch(plan.name, body | {"metadata": {"resourceVersion": version}})
            except api.Conflict:
                seen = self.read(plan.name)
                if seen is None or seen.uid != plan.uid or seen.phase.ended:
                    raise
                version = seen.resource_version
        return self._patch(plan.name, body | {"metadata": {"resourceVersion": version}})

    def _patch(self, name: str, body: dict[str, object]) -> Plan:
        path = custom_resources.plans_path(self._namespace, name)
        answer = self._api.request("PATCH", path, body=body, content_type=MERGE_PATCH, timeout=_CALL_SECONDS)
        return custom_resources.decode_plan(answer.body)

    def _noted(self, written: Plan, *, as_: Plan | None = None) -> Plan:
        self._written = as_ or written
        self._tried = self._clock.monotonic(), self._written.phase
        self._versions = {written.uid: written.resource_version}
        return written


def closed(plan: Plan, phase: PlanPhase, reason: str, *, at: float) -> Plan:
    """Return the plan with its final phase, reason and finish time."""
    return replace(plan, phase=phase, reason=reason, finished_at=at)


class SlotTaken(Exception):  # noqa: N818  # named after the condition
    """Another process's plan is in the slot."""


class PlanSlotStore:
    """Takes, renews and frees a namespace's slot for one process (`holder`). Thread-safe.

    Writes are serialised by a lock and carry the resourceVersion that was read, so two processes cannot both take the
    slot. Before an eviction, `PlanGuard` uses `renewed_for` to check that the slot was renewed recently.
    """

    def __init__(self, api: KubeApi, *, namespace: str, holder: str, clock: Clock) -> None:
        self.holder = holder
        self._api = api
        self._namespace = namespace
        self._clock = clock
        self._lock = threading.Lock()
        self.held: PlanSlot | None = None  # as this process last wrote it, or None if it holds no plan of this process
        self.lost = ""  # why this process's plan is no longer in the slot; empty if this process removed it
        self._renewed = -math.inf

    def renewed_for(self) -> float:
        """Return the seconds since the last successful write of the slot began, or infinity if it is not held."""
        return math.inf if self.held is None else self._clock.monotonic() - self._renewed

    def read(self) -> PlanSlot:
        """Return the stored slot, or an empty one if it does not exist.

        Raises:
            ApiError: the slot cannot be read, or its CRD is not served yet.
        """
        try:
            path = custom_resources.slots_path(self._namespace, custom_resources.SLOT_NAME)
            return custom_resources.decode_slot(self._api.request("GET", path, timeout=_CALL_SECONDS).body)
        except api.NotFound as error:
            if not error.names(custom_resources.SLOT_NAME):
                raise
            return PlanSlot()

    def take(self, plan: Plan) -> None:
        """Put a plan into the slot, replacing any earlier plan of this process.

        Raises:
            SlotTaken: the plan of another process is in it.
            ApiError: the slot may or may not have been written; call `free` to clean up.
        """
        with self._lock:
            seen = self.read()
            if seen.plan is not None and seen.holder != self.holder:
                raise SlotTaken(f"the slot already holds plan {seen.plan}, owned by {seen.holder}")
            self._put(replace(seen, plan=plan.name, plan_uid=plan.uid, revision=plan.revision, holder=self.holder))

    def renew(self) -> bool:
        """Renew the slot; False if it is not ours or the API call failed."""
        with self._lock:
            held = self.held
            if held is None:
                return False
            try:
                self._renew(held)
            except api.ApiError as error:
                _SLOT_LOG.warning("the slot could not be renewed: %s", error)
                return False
            return self.held is not None

    def look(self) -> None:
        """Check whether the slot still names this process's plan; an API error changes nothing."""
        with self._lock:
            if self.held is None:
                return
            try:
                seen = self.read()
            except api.ApiError as error:
                _SLOT_LOG.warning("the slot could not be read: %s", error)
                return
            if not self._is_ours(seen):
                self._lose(seen)

    def free(self) -> bool:
        """Empty the slot if it holds our plan; False if an API call failed."""
        with self._lock:
            self.held = None
            self.lost = ""
            try:
                seen = self.read()
                if seen.plan is not None and seen.holder == self.holder:
                    self._put(_emptied(seen))
                    self.held = None
            except api.ApiError as error:
                _SLOT_LOG.warning("the slot could not be released and will expire: %s", error)
                return False
        return True

    def clear(self, *, leads: Callable[[], bool]) -> PlanSlot:
        """Empty the slot regardless of its holder, and return its previous content.

        Only a leader with no running plan may call this. `leads` is called after the slot is read, because leadership
        may have passed to another process, which may have put its own plan there.

        Raises:
            ApiError: the slot may or may not have been emptied.
        """
        with self._lock:
            seen = self.read()
            if seen.plan is not None and leads():
                self._put(_emptied(seen))
            self.held = None
        return seen

    def run(self, stop: threading.Event) -> None:
        """Renew the held slot every two seconds until `stop` is set. Run this under `supervise()`."""
        while not stop.wait(RENEW_EVERY):
            self.renew()

    def _renew(self, held: PlanSlot) -> None:
        try:
            self._put(held)
        except api.Conflict, api.NotFound:
            # The answer to our own last write was lost, or another client wrote or deleted the slot.
            seen = self.read()
            if self._is_ours(seen):
                self._put(seen)
            else:
                self._lose(seen)

    def _is_ours(self, seen: PlanSlot) -> bool:
        held = self.held
        return held is not None and (seen.plan_uid, seen.revision, seen.holder) == (
            held.plan_uid,
            held.revision,
            self.holder,
        )

    def _lose(self, seen: PlanSlot) -> None:
        self.lost = _loss_reason(seen)
        self.held = None
        _SLOT_LOG.warning("the active plan lost its slot: %s", self.lost)

    def _put(self, wanted: PlanSlot) -> None:
        began = self._clock.monotonic()
        body = custom_resources.encode_slot(replace(wanted, renewal=wanted.renewal + 1), self._namespace)
        if wanted.resource_version:
            path = custom_resources.slots_path(self._namespace, custom_resources.SLOT_NAME)
            method = "PUT"
        else:
            path = custom_resources.slots_path(self._namespace)
            method = "POST"
        written = self._api.request(method, path, body=body, timeout=_CALL_SECONDS).body
        self.held = custom_resources.decode_slot(written)
        self.lost = ""
        self._renewed = began


def _loss_reason(seen: PlanSlot) -> str:
    if not seen.resource_version:
        return "the slot was deleted"
    if seen.plan is None:
        return "another client emptied the slot"
    return (
        f"the slot now holds plan {seen.plan} (revision {seen.revision}), owned by {seen.holder or 'an unknown holder'}"
    )


def _emptied(slot: PlanSlot) -> PlanSlot:
    return replace(slot, plan=None, plan_uid="", revision=0, holder="")
