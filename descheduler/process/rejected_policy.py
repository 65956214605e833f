"""What a process still does when it cannot start, because its policy is invalid.

It says so in the report, and undoes what an earlier process left unfinished: nobody else may come to do that.
"""

import threading

from descheduler.consolidation import patches
from descheduler.cycle.enrolment import EnrolmentController
from descheduler.moves.surge.undo import Undoer
from descheduler.process.leader_election import Elector
from descheduler.records.store import RecordStore
from descheduler.reporting import reporter
from descheduler.reporting.reporter import Reporter
from policies.values.handover import OpenCause
from policies.values.status import State, Status
from sources.kube import custom_resources
from sources.kube.api import KubeApi
from sources.runtime import SystemClock


def report_rejected_policy(api: KubeApi, cause: str, *, namespace: str, holder: str) -> None:
    """Record in the DeschedulerReport that the policy was rejected at start-up, unless another process is leader.

    Raises:
        ApiError: the report does not exist or cannot be read.
    """
    api.request("GET", custom_resources.reports_path(namespace, reporter.NAME), timeout=2.0)
    clock = SystemClock()
    wait = threading.Event().wait
    elector = Elector(api, namespace=namespace, holder=holder, clock=clock)
    try:
        if not elector.take(wait):
            return
        Reporter(api, namespace=namespace).write_status(Status({State.POLICY_REJECTED: cause}))

        # Give the pods that surges have detached back to their ReplicaSets.
        record_store = RecordStore(api, namespace=namespace, writer=holder, clock=clock)
        undoer = Undoer(api, record_store=record_store, clock=clock, namespace=namespace, leads=elector.leads)
        undoer.give_back_all("the policy was rejected")

        # Do not let new pods be sent to a second scheduler that is down.
        enrolment = EnrolmentController(api=api, namespace=namespace, clock=clock, leads=elector.leads, wait=wait)
        enrolment.fail_open()

        # Open the nodes that consolidation has closed.
        if elector.leads():
            patches.open_all(api, OpenCause.POLICY_REJECTED, at=clock.now())
    finally:
        elector.release()
