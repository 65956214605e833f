"""Keeps pods schedulable while the second scheduler, which calls Bayplan's extender, is down.

An admission policy assigns new pods to that scheduler, which is called enrolment. During an outage, this module turns
enrolment off and deletes the pods that are waiting for that scheduler, so that their controllers recreate them.

No running pod is deleted, so this does not count as eviction and continues in a dry run and during a pause.
"""

import logging
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler import evictor
from descheduler.evictor import AnswerKind
from policies.model.policy import Policy
from policies.scope import opted_in_namespaces, wanted_enrolment, with_enrolment
from policies.values.cluster import Cluster
from policies.values.enrolment import NONE_LISTED, SECOND_SCHEDULER, Enrolment
from policies.values.pods import Pod
from sources.kube import enrolment as kube
from sources.kube.api import ApiError, Forbidden, KubeApi, NotFound
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.enrolment")
_SETTLE_STEPS: Final = 20  # the API server's cache of the switch usually follows within one step
_STEP_SECONDS: Final = 0.25


@dataclass(slots=True, kw_only=True)
class EnrolmentController:
    """Turns enrolment on or off in each cycle, according to the policy and the second scheduler's health.

    Only the leader writes. `wait` sleeps, and returns True if the process is stopping. `was_on` says that
    enrolment was on when it was last read or written, so that a policy without it still has to turn it off.
    """

    api: KubeApi
    namespace: str
    clock: Clock
    leads: Callable[[], bool]
    wait: Callable[[float], bool]
    was_on: bool = field(default=False, init=False)
    _logged: str = field(default="", init=False)

    def add_to(self, cluster: Cluster, policy: Policy) -> Cluster:
        """Turn enrolment on or off as needed, and return the cluster with its enrolled namespaces filled in."""
        return with_enrolment(cluster, self._keep(policy, opted_in_namespaces(cluster, policy)), policy)

    def fail_open(self) -> None:
        """Turn enrolment off if the second scheduler is down. For use when no cycle can run.

        The process need not be the leader: each write has a precondition, and the leader would do the same.
        """
        replace(self, leads=lambda: True)._keep(None, [])  # noqa: SLF001  # a copy of this object

    def _keep(self, policy: Policy | None, listed: list[str]) -> Enrolment | None:
        try:
            enrolment = self._update(policy, listed)
        except ApiError as error:
            if policy is not None and policy.enrols:
                hint = " (is `enrolment.enabled` on in values.yaml?)" if isinstance(error, Forbidden | NotFound) else ""
                self._log(f"enrolment is not in force{hint}: {error}")
            return None
        if enrolment is not None and (enrolment.working or enrolment.message):  # a standby does not probe
            self._log("enrolment works" if enrolment.working else f"enrolment is not in force: {enrolment.message}")
        return enrolment

    def _update(self, policy: Policy | None, listed: list[str]) -> Enrolment | None:
        stored = kube.read_enrolment(self.api, self.namespace)
        self.was_on = stored.value.admits
        if not stored.metadata and not (policy and policy.enrols):
            return None
        live = kube.scheduler_is_live(self.api, self.namespace, now=self.clock.now())
        wanted = wanted_enrolment(stored.value, policy, own_namespace=self.namespace, live=live)
        if not self.leads():
            return replace(wanted, working=stored.value.working)
        switched = replace(stored.value, working=wanted.working, message=wanted.message) != wanted
        if switched:
            stored = kube.write_enrolment(self.api, self.namespace, stored, wanted)
        if wanted.admits and policy is not None:
            covered = [name for name in listed if wanted.covers(name)]
            trouble = self._probe(covered, patient=switched)
            wanted = replace(wanted, working=not trouble, message=trouble)
        kube.write_enrolment(self.api, self.namespace, stored, wanted)
        self.was_on = wanted.admits
        if not live:
            self._recreate(just_switched=switched)
        return wanted

    def _probe(self, namespaces: list[str], *, patient: bool) -> str:
        """Test that admission assigns new pods to the second scheduler. Return an error message, or "" on success."""
        trouble = NONE_LISTED
        for namespace in namespaces[: kube.PROBED_NAMESPACES]:
            try:
                if patient:
                    wait_for_admission(self.api, namespace, enrols=True, wait=self.wait)
                if kube.admission_enrols(self.api, namespace):
                    return ""
            except ApiError as error:
                trouble = f"failed to test pod admission in namespace {namespace}: {error}"
            else:
                trouble = f"the MutatingAdmissionPolicy has no effect in {namespace}"
                patient = False
        return trouble

    def _recreate(self, *, just_switched: bool) -> None:
        if just_switched:  # pods may be enrolled until every API server has seen the switch
            self.wait(4 * _STEP_SECONDS)
        answers = recreate_stranded(self.api, wait=self.wait, may_go_on=self.leads)
        for pod, answer in answers:
            what = "deleted, to be recreated" if answer.kind is AnswerKind.ACCEPTED else f"not recreated ({answer})"
            _LOG.warning("%s was waiting for %s, which is down: %s", pod, SECOND_SCHEDULER, what)

    def _log(self, message: str) -> None:
        if message != self._logged:
            self._logged = message
            _LOG.info("%s", message)


def wait_for_admission(api: KubeApi, namespace: str, *, enrols: bool, wait: Callable[[float], bool]) -> None:
    """Wait up to 5 s for enrolment to be on (if `enrols` is True) or off for new pods in a namespace.

    Raises:
        ApiError: the probe failed.
    """
    for _ in range(_SETTLE_STEPS):
        if kube.admission_enrols(api, namespace) == enrols or wait(_STEP_SECONDS):
            return


def recreate_stranded(
    api: KubeApi, *, wait: Callable[[float], bool], may_go_on: Callable[[], bool] = lambda: True
) -> list[tuple[Pod, evictor.EvictionAnswer]]:
    """Delete the pods that are waiting for the second scheduler, so that their controllers recreate them.

    Turn enrolment off first, or the new pods will be assigned to that scheduler too.

    Raises:
        ApiError: pods cannot be listed.
    """
    pods = list(kube.stranded_pods(api))
    if pods:
        with suppress(ApiError):  # without the probe, a pod that is enrolled again is found next time
            wait_for_admission(api, pods[0].namespace, enrols=False, wait=wait)
    return [(pod, evictor.delete_unbound(api, pod)) for pod in pods if may_go_on()]
