"""Simulates the admission policy `bayplan-surge`, in the chart's `components/surge`.

It judges which pods Bayplan deletes, and which labels and annotations it changes. It does not judge their values.
"""

from typing import Final

from policies.values.drains import DAEMON_POD, UNCOUNTED
from policies.values.enrolment import ENROLLED, SECOND_SCHEDULER
from policies.values.pods import DO_NOT_DISRUPT
from policies.values.surges import DELETION_COST, DETACHED, MOVE, MOVE_DEADLINE
from policies.values.workload_kinds import MARKS, REPLICA_SET, find_mark
from simulator.kube.faults import RecordedCall
from simulator.kube.objects import Failure, Raw, kind_named
from simulator.kube.store import Store
from sources.kube.surge.admission_policy import ADMISSION_POLICY

POLICIES: Final = kind_named("validatingadmissionpolicies")
SURGE_POLICY: Final[Raw] = {"metadata": {"name": ADMISSION_POLICY, "annotations": {"bayplan.dev/fence": "extended"}}}
_USERS: Final = ("descheduler", "bayplan-")  # how the names of Bayplan's users begin
_KEYS: Final = frozenset(
    {*MARKS, *MARKS.values(), MOVE, MOVE_DEADLINE, DO_NOT_DISRUPT, DAEMON_POD, UNCOUNTED, DELETION_COST}
)


def admit(call: RecordedCall, pod: Raw, store: Store) -> None:
    """Admit a call on a pod.

    Raises:
        Failure: 403, if the policy is installed and denies the call.
    """
    if not call.user.startswith(_USERS) or store.get(POLICIES, ("", ADMISSION_POLICY)) is None:
        return
    if call.method == "DELETE" and not (_is_orphan(pod) or _waits_for_second_scheduler(pod)):
        raise _denied("Bayplan may not delete this pod")
    if call.method == "PATCH":
        changes = call.body.get("metadata") or {}
        if not {*(changes.get("labels") or ()), *(changes.get("annotations") or ())} <= _KEYS:
            raise _denied("Bayplan may change only its own labels and annotations")


def _is_orphan(pod: Raw) -> bool:
    owned = any(owner["kind"] == REPLICA_SET.name for owner in pod["metadata"].get("ownerReferences") or ())
    return not owned and find_mark(pod["metadata"].get("labels") or {}) not in {None, DETACHED}


def _waits_for_second_scheduler(pod: Raw) -> bool:
    enrolled = ENROLLED in (pod["metadata"].get("labels") or {})
    return enrolled and not pod["spec"].get("nodeName") and pod["spec"].get("schedulerName") == SECOND_SCHEDULER


def _denied(why: str) -> Failure:
    return Failure(
        403,
        "Forbidden",
        f"ValidatingAdmissionPolicy '{ADMISSION_POLICY}' with binding '{ADMISSION_POLICY}' denied request: {why}",
    )
