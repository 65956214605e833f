"""Starts and ends a plan's keepers. Each is a Job, whose deadline opens the node even if Bayplan is gone."""

import logging
from collections.abc import Iterable
from typing import Any, Final

from descheduler.plans.dependencies import PlanDependencies, ReadCluster
from policies.plans.keepers import OF_DAEMON_SET, TOPOLOGY, Keeper, keepers_for
from policies.values.cluster import Cluster
from policies.values.plans import Plan
from policies.values.pods import KEEPER_PREFIX
from policies.values.workload_kinds import JOB
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.keeping")
# The admission policy in the chart's components/plan-keeper names these two too.
_IMAGE: Final = "registry.k8s.io/pause:3.10"  # a pod that cannot pull it repels all the same
_LIVES_FOR: Final = 900
_BOUND_WITHIN: Final = 5.0
_CALL_SECONDS: Final = 2.0
_DELETE_TRIES: Final = 3
_POLL: Final = 0.25


class PlanKeepers:
    """The keepers of one revision of a plan. Without them it goes on, since its checks count only those that exist."""

    def __init__(self, deps: PlanDependencies, plan: Plan) -> None:
        self._deps = deps
        self._plan = plan
        self._names: list[str] = []
        self.why_missing = ""

    def start(self, read: ReadCluster) -> None:
        """Create the Jobs, and wait briefly for their pods."""
        deps = self._deps
        plan = self._plan
        for at, keeper in enumerate(keepers_for(plan, read())):
            name = f"{KEEPER_PREFIX}{plan.name}-{plan.revision}-{at}"
            self._names.append(name)  # a failed call may yet arrive
            job = _job(name, keeper, deps.keeper_image or _IMAGE)
            try:
                deps.api.request("POST", _jobs_path(deps), body=job, timeout=_CALL_SECONDS)
            except api.ApiError as error:
                self._note_missing(f"the keeper on {keeper.node} could not be created: {error}")
                return
        ends = deps.clock.monotonic() + _BOUND_WITHIN
        while late := {*self._names} - _running(plan, read(), deps.namespace):
            if deps.clock.monotonic() >= ends or deps.pause(_POLL):
                self._note_missing(f"the Job {min(late)} had no pod after {_BOUND_WITHIN:.0f} s")
                return

    def _note_missing(self, why: str) -> None:
        self.why_missing = why
        _LOG.warning("nothing reserves the room of the plan %s: %s", self._plan.name, why)

    def end(self) -> None:
        """Open the nodes."""
        for _ in range(_DELETE_TRIES):
            self._names = _delete(self._deps, self._names)
            if not self._names or self._deps.pause(_CALL_SECONDS):
                return


def end_abandoned_keepers(deps: PlanDependencies, plan: Plan, cluster: Cluster) -> None:
    """Open the nodes of a plan whose leader is gone."""
    _delete(deps, sorted(_running(plan, cluster, deps.namespace)))


def _running(plan: Plan, cluster: Cluster, namespace: str) -> set[str]:
    owners = (pod.owner.name for pod in cluster.pods.values() if pod.namespace == namespace and pod.owner)
    return {name for name in owners if name.startswith(f"{KEEPER_PREFIX}{plan.name}-")}


def _delete(deps: PlanDependencies, names: Iterable[str]) -> list[str]:
    """Delete Jobs, and return those that may be left."""
    left = []
    options = {"propagationPolicy": "Background"}  # by default a Job leaves its pod behind
    for name in names:
        try:
            deps.api.request("DELETE", f"{_jobs_path(deps)}/{name}", body=options, timeout=_CALL_SECONDS)
        except api.NotFound:
            continue
        except api.ApiError as error:
            _LOG.warning("failed to delete the Job %s, which ends by itself within %d s: %s", name, _LIVES_FOR, error)
            left.append(name)
    return left


def _jobs_path(deps: PlanDependencies) -> str:
    return f"/apis/batch/v1/namespaces/{deps.namespace}/jobs"


def _job(name: str, keeper: Keeper, image: str = _IMAGE) -> dict[str, Any]:
    others = [
        {"key": keeper.key, "operator": "NotIn", "values": [*keeper.values]},
        {"key": OF_DAEMON_SET, "operator": "DoesNotExist"},
    ]
    term = {"topologyKey": TOPOLOGY, "namespaceSelector": {}, "labelSelector": {"matchExpressions": others}}
    restricted = {
        "allowPrivilegeEscalation": False,
        "capabilities": {"drop": ["ALL"]},
        "runAsNonRoot": True,
        "seccompProfile": {"type": "RuntimeDefault"},
    }
    pod = {
        "nodeName": keeper.node,
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}},
        "tolerations": [{"operator": "Exists"}],
        "automountServiceAccountToken": False,
        "restartPolicy": "Never",
        "terminationGracePeriodSeconds": 0,
        "containers": [{"name": "keeper", "image": image, "securityContext": restricted}],
        **({"priorityClassName": keeper.priority_class} if keeper.priority_class else {}),
    }
    limits = {"activeDeadlineSeconds": _LIVES_FOR, "backoffLimit": 0, "ttlSecondsAfterFinished": 0}
    spec = {**limits, "parallelism": 1, "template": {"metadata": {}, "spec": pod}}
    return {"apiVersion": JOB.api_version, "kind": JOB.name, "metadata": {"name": name}, "spec": spec}
