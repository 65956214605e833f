"""Reads a cluster, and chooses the policy, alike for `assess` and `plan solve --consolidate`.

A live cluster is judged by its installed policy, if it has one. Files are not judged by a policy that they contain,
because they lack the installation's state, such as the namespaces in which enrolment works. To do so anyway, the user
saves the ConfigMap `bayplan-policy` and passes it as `--policy`.
"""

from contextlib import ExitStack
from dataclasses import replace

from bayplan.cluster.access import measure_cluster
from bayplan.cluster.policy_choice import (
    POLICY_MAP,
    ChosenPolicy,
    Origin,
    default_choice,
    installed_or,
    with_installations,
)
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.live_inputs import read_live
from policies.model.signals import Prometheus
from policies.values.cluster import RECORDS
from policies.values.handover import OWN_LABEL
from policies.values.pods import Pod
from sources.kube.api import ApiError
from sources.kube.client import KubeClient
from sources.prometheus.responses import QueryError
from sources.snapshots.kubectl import text_at
from sources.snapshots.snapshot import Snapshot


def with_saved_installations(chosen: ChosenPolicy, inputs: AssessInputs) -> ChosenPolicy:
    """Add the namespaces in which the files show Bayplan's policy or its descheduler."""
    config_maps = inputs.surroundings.saved.get("ConfigMap", ())
    policies = (raw for raw in config_maps if text_at(raw, "metadata", "name") == POLICY_MAP)
    namespaces = {text_at(raw, "metadata", "namespace") for raw in policies}
    namespaces.update(pod.namespace for pod in inputs.cluster.pods.values() if is_own_descheduler(pod))
    return replace(chosen, installations=tuple(sorted(filter(None, namespaces))))


def read_cluster(
    api: KubeClient,
    stack: ExitStack,
    *,
    namespace: str,
    given: ChosenPolicy | None,
    prometheus: Prometheus | None = None,
) -> tuple[AssessInputs, ChosenPolicy]:
    """Read a live cluster, with the records and the load that a descheduler under the policy would see.

    Raises:
        QueryError: the given Prometheus cannot be used.
    """
    if given is None:
        chosen = installed_or(default_choice(), api, namespace, expected=False)
    else:
        chosen = with_installations(given, api, namespace)
    if given is None and not chosen.installed and namespace not in chosen.installations:
        return read_live(api, stack, prometheus=prometheus, namespace=namespace), chosen
    # A preset's address of Prometheus is only an example.
    snapshot = _measure(api, chosen, namespace, query=chosen.origin is not Origin.PRESET and prometheus is None)
    signals = chosen.policy.signals if chosen.installed else None
    return read_live(api, stack, prometheus=prometheus, installed=signals, namespace=namespace, taken=snapshot), chosen


def _measure(api: KubeClient, chosen: ChosenPolicy, namespace: str, *, query: bool) -> Snapshot:
    """Take a snapshot whose `lacks` says what could not be read."""
    lacks = {}
    try:
        taken = measure_cluster(api, chosen.policy, namespace=namespace, installed=chosen.installed, query=query)
    except QueryError, ApiError:  # of the way to Prometheus; any other error comes again
        taken = measure_cluster(api, chosen.policy, namespace=namespace, query=False)
    if taken.why_unmeasured and query:
        lacks["the policy's signals"] = taken.why_unmeasured
    # Unreadable records would pin every pod, but the descheduler has rights of its own.
    unreadable = dict(taken.snapshot.cluster.unreadable)
    if (why := unreadable.pop(RECORDS, None)) and (chosen.installed or chosen.installations):
        lacks["recent moves"] = why
    return replace(taken.snapshot, cluster=replace(taken.snapshot.cluster, unreadable=unreadable), lacks=lacks)


def is_own_descheduler(pod: Pod) -> bool:
    """Return whether a pod is Bayplan's descheduler, in whichever namespace it is installed."""
    label, name = OWN_LABEL
    return pod.labels.get(label) == name and pod.labels.get("app.kubernetes.io/component") == "descheduler"
