"""Bayplan's three services under their shipped rights, with the extender behind the cluster's own scheduler."""

from contextlib import contextmanager

from controlplane import karpenter
from controlplane.waiting import wait_until
from launching.webhook import serving
from tests.e2e.beside_karpenter.cluster import POOL, SYSTEM_NODE, price_of
from tests.e2e.components import component
from tests.e2e.draining import drain_rights
from tests.e2e.placing import granted, patient_configuration
from tests.e2e.services import on_preset

_LIMITS = [{"scope": "workload", "max": 3, "window": "1m"}, {"scope": "cluster", "max": 60, "window": "1m"}]


def _policy(prometheus, **consolidation):
    """Keep tools/evaluation/results/real-control-plane.md's list of these changes complete."""
    pool = {"matchLabels": {karpenter.POOL_LABEL: POOL}}
    settings = {"nodeSelector": pool, "margin": "0%", "quietFor": "1m", "limits": _LIMITS} | consolidation
    return on_preset(
        scope={"schedulerNames": ["default-scheduler"]},
        signals={"prometheus": {"url": prometheus}},
        eviction={"readyFor": "5s"},
        plan={"consolidation": settings, "eviction": {"minPodAge": "1m"}},
    )


@contextmanager
def enforcing(plane, prometheus, **consolidation):
    """Run Bayplan with these settings. The block begins with its first answer, which takes a minute."""
    claims = plane.admin.items(karpenter.CLAIMS)
    prices = {one["metadata"]["labels"][karpenter.INSTANCE_TYPE]: price_of(one) for one in claims}
    policy = _policy(prometheus, mode="enforce", prices=prices, **consolidation)
    with (
        drain_rights(plane) as services,
        component(plane, "consolidation"),
        component(plane, "devices"),
        component(plane, "plan-autoscalers"),
        services.extender(policy, on=SYSTEM_NODE, kubeconfig=granted(plane, "extender")) as extender,
        services.descheduler(policy, kubeconfig=granted(plane, "descheduler")),
        serving(plane, policy),
    ):
        configuration = patient_configuration(extender.url)
        configuration["profiles"][0]["schedulerName"] = "default-scheduler"
        plane.start_scheduler("kube-scheduler", configuration)
        wait_until(lambda: services.report().get("consolidation"), "the first answer", timeout=180, interval=1)
        yield
