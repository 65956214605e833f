"""Lets a Deployment's pod surge without a readiness probe, as its own rolling update does, but with a longer wait.

A sign of state withholds that permission.
"""

from typing import Final

from policies.eviction.checks.max_in_flight import lacks_probe
from policies.eviction.checks.stateful import is_single
from policies.eviction.checks.work_in_progress import find_work_sign
from policies.eviction.checks.workers import why_no_service
from policies.eviction.context import EvictionContext
from policies.values.cluster import Workload
from policies.values.pods import Pod
from policies.values.state_signs import describe_sign
from policies.values.workload_kinds import DEPLOYMENT, traits_of

_WAIT_WITHOUT_PROBE: Final = 4  # times `eviction.readyFor`: two minutes by default, in which most programs start


def waits_instead_of_probe(pod: Pod, workload: Workload | None, context: EvictionContext) -> bool:
    """Return whether a longer wait may stand in for a pod's probe."""
    is_deployment = workload is not None and traits_of(workload.ref) is DEPLOYMENT
    return context.policy.eviction.like_rolling_update and is_deployment and lacks_probe(pod, context)


def ready_wait(pod: Pod, workload: Workload | None, context: EvictionContext) -> float:
    """Return for how many seconds a surge's replacement must be Ready before the old pod goes.

    This is the full wait, with which estimates must reckon. `policies/surge/short_wait.py` may shorten it.
    """
    longer = waits_instead_of_probe(pod, workload, context)
    return context.policy.eviction.ready_for * (_WAIT_WITHOUT_PROBE if longer else 1)


def find_sign(pod: Pod, workload: Workload | None, context: EvictionContext) -> str | None:
    """Describe the first sign of state of a pod that would surge without a probe, or return None."""
    if workload is None or not waits_instead_of_probe(pod, workload, context):
        return None
    if pod.data_store:
        return f"it runs {pod.data_store}"
    if not is_single(workload):  # several copies run anyway
        return None
    if pod.state_sign is None:
        return "its images and ports were not saved"
    return why_no_service(pod, context.cluster) or describe_sign(pod.state_sign) or find_work_sign(pod, context)
