"""The hook that checks the policy, run by Helm on nodes that run its command."""

import json

import pytest

from simulator.kube.objects import merged
from tests.e2e.charts import CHART, UNVALIDATED, helm
from tests.e2e.hosting.cluster import empty_cluster
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE, pod_spec

pytestmark = [pytest.mark.together, pytest.mark.timeout(600)]

INSTALL = ("upgrade", "--install", "bayplan", CHART, UNVALIDATED)
ALONE = {
    "layout": "descheduler",
    "descheduler": {"kind": "CronJob"},
    "policy": {"eviction": {"surge": {"enabled": False}}},
}
WRONG = {"policy": {"eviction": {"minPodAge": "40000d"}}}  # the templates let it pass
MESSAGE = r"policy.yaml:\d+: eviction.minPodAge: "
POLICY = f"/api/v1/namespaces/{NAMESPACE}/configmaps/bayplan-policy"


@pytest.fixture(scope="module")
def plane(binaries):
    with empty_cluster(binaries, ["node-1", "node-2"]) as cluster:
        cluster.kubelets.add_node("node-1", {})
        cluster.kubelets.add_node("node-2", {"pool": "system"})
        cluster.start_scheduler()
        cluster.plane.kubectl("taint", "node", "node-2", "pool=system:NoSchedule")
        cluster.plane.kubectl("create", "namespace", NAMESPACE)
        cluster.plane.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
        cluster.plane.kubectl("-n", NAMESPACE, "create", "quota", "tight", "--hard=requests.cpu=2,limits.memory=4Gi")
        yield cluster.plane


def run(plane, *arguments, **values):
    return helm(*arguments, values=values, kubeconfig=plane.admin_kubeconfig)


def rehearse(plane, **values):
    """Return whether the hook would run, and the notes."""
    release = json.loads(run(plane, *INSTALL, "--dry-run=server", "--output=json", **merged(ALONE, values)))
    return any(one["name"] == "bayplan-check-policy" for one in release.get("hooks", ())), release["info"]["notes"]


@pytest.mark.parametrize(
    ("values", "cause"),
    [
        ({"descheduler": {"nodeSelector": {"pool": "other"}}}, "no node can run"),
        ({"descheduler": {"nodeSelector": {"pool": "system"}}}, "no node can run"),
        (
            {"descheduler": {"nodeSelector": {"pool": "system"}, "tolerations": [{"key": "pool", "value": "system"}]}},
            "",
        ),
        ({"descheduler": {"resources": {"limits": {"memory": "4097Mi"}}}}, "the ResourceQuota tight"),
        ({"image": {"pullSecrets": ["later"]}}, "the pull secret later"),
    ],
)
def test_a_hook_that_could_not_run_is_left_out_and_the_notes_say_so(plane, values, cause):
    runs, notes = rehearse(plane, **values)

    assert (runs, f"NOT fully checked, because {cause}" in notes) == (not cause, bool(cause))


def test_helm_prints_the_loaders_error_and_changes_nothing(plane):
    with pytest.raises(RuntimeError, match=MESSAGE):
        run(plane, *INSTALL, **merged(ALONE, WRONG))
    assert plane.admin.find(POLICY) is None

    run(plane, *INSTALL, **ALONE)
    installed = plane.admin.get(POLICY)
    assert "check" not in plane.kubectl("-n", NAMESPACE, "get", "jobs,configmaps")
    with pytest.raises(RuntimeError, match=MESSAGE):
        run(plane, *INSTALL, "--reuse-values", **WRONG)
    assert plane.admin.get(POLICY) == installed
    pod = pod_spec(plane.admin.get(f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs/bayplan-check-policy"))
    assert (pod["serviceAccountName"], pod["automountServiceAccountToken"]) == ("bayplan-descheduler", False)

    assert not rehearse(plane, descheduler={"schedule": "@hourly"})[0]
    assert rehearse(plane, image={"tag": "next"})[0]
    assert not rehearse(plane, policy={"eviction": {"paused": True}})[0]
    run(plane, "uninstall", "bayplan")


@pytest.mark.needs(ENROLMENT)
def test_a_refused_release_with_enrolment_stays_refused_and_can_be_uninstalled(plane):
    for _ in range(2):
        with pytest.raises(RuntimeError, match=MESSAGE):
            run(plane, *INSTALL, layout="base", extender={"replicas": 0}, descheduler={"kind": "CronJob"}, **WRONG)

    run(plane, "uninstall", "bayplan", "--timeout=120s")

    assert plane.admin.find(POLICY) is None
