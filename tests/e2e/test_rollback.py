"""A released quick start is upgraded in the middle of its surges, and rolled back in the middle of another.

The release's own chart and code run, taken from git, on this checkout's dependencies.
"""

import subprocess
from collections import Counter

import pytest

from controlplane.observer import Observer, is_active_pod, is_healthy
from tests import upgrade_page
from tests.e2e.hosting.cluster import COOL, SHOP, TAINTED, WORKLOADS, hosted_cluster
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.moves import HOT, MOVES, carry_out_moves, enforced, pod_of, pod_on
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE
from tests.nodes import guide

pytestmark = [pytest.mark.long_installation, pytest.mark.needs(ENROLMENT), pytest.mark.timeout(600)]

# 119573ae logs its warm-up as a warning. It counts "evaluations", where this checkout counts "samples".
WARNS_OF_WARM_UP = pytest.mark.expects_blind(" evaluation")
# From the last release without the extended fence to the newest.
RELEASES = (pytest.param("119573ae", marks=WARNS_OF_WARM_UP), "7c76374b", "4ea31606")
GREETING = "this is the released code"
RELEASE = "released"  # its folder, and its images' tag
PODS = f"/api/v1/namespaces/{SHOP}/pods"
INSTALL = (
    f"helm install bayplan {RELEASE}/deploy/chart -n {NAMESPACE} --create-namespace --set kubelets=unverified "
    f"--set image.tag={RELEASE},extender.replicas=1,descheduler.replicas=1 "
    "--set policy.eviction.mode=enforce --set 'policy.scope.namespaces.include={shop}'"
)
# The changelog asks for the extended fence, whose pods 119573ae cannot give back.
NEW_VALUES = "{image: {tag: new}, surge: {fence: extended}}"


@pytest.fixture(params=RELEASES)
def installation(binaries, tmp_path, request):
    (folder := tmp_path / RELEASE).mkdir()
    archive = subprocess.check_output(["git", "archive", request.param], cwd=guide.ROOT)  # noqa: S607
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)  # noqa: S607
    with (folder / "bayplan/__init__.py").open("a") as source:
        source.write(f"import sys; print({GREETING!r}, file=sys.stderr)\n")
    with hosted_cluster(binaries) as cluster, cluster.shop():
        cluster.kubelets.releases[RELEASE] = folder
        if request.param != "119573ae":  # later ones undo their surges on SIGTERM, which would leave none to finish
            cluster.kubelets.grace_seconds = 0
        cluster.plane.kubectl("label", "namespace", SHOP, "bayplan.dev/enroll=true")
        cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu-")
        yield Installation(cluster, guide.Checkout(tmp_path, cluster.plane))


def test_upgrade_finishes_a_surge_and_rollback_gives_one_back(installation):
    with Observer(installation.api, PODS) as pods:
        upgrade_during_surges(installation)
        roll_back_during_a_surge(installation)

    assert gaps(pods.changes) == set()


def upgrade_during_surges(installation):
    cluster = installation.cluster
    leaving = {node: pod_on(cluster, node) for node in HOT}
    cluster.kubelets.slow_starts = True
    installation.checkout.run(INSTALL)
    installation.wait(lambda: detached(installation).keys() == {*leaving.values()}, "the release's surges")
    assert runs_the_release(installation)

    installation.checkout.run(upgrade_page.command(upgrade_page.PREPARE, "helm get values"))
    installation.checkout.edit_values(NEW_VALUES)
    installation.checkout.run(upgrade_page.command(upgrade_page.UPGRADE, "helm upgrade"))
    installation.wait(lambda: tags(cluster, "descheduler") == {"new"}, "the new descheduler")
    assert detached(installation).keys() == {*leaving.values()}
    cluster.kubelets.slow_starts = False
    carry_out_moves(installation, leaving)

    assert sorted(map(pod_of, enforced(installation))) == sorted(leaving.values())
    for node in HOT:
        assert {*cluster.nodes_of(SHOP, MOVES[node][0])} <= {*COOL, TAINTED}


def roll_back_during_a_surge(installation):
    cluster, pod = installation.cluster, pod_on(installation.cluster, TAINTED)
    stop, give_back, roll_back = upgrade_page.commands(upgrade_page.ROLL_BACK)
    before = identities(cluster, "cart")
    cluster.kubelets.slow_starts = True
    cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu:NoSchedule")
    installation.wait(lambda: installation.age_sightings() or pod in detached(installation), "a new surge")
    installation.wait(lambda: tags(cluster, "extender") == {"new"}, "the upgrade to be complete")
    assert [one["kind"] for one in detached(installation)[pod]["ownerReferences"]] == ["ReplicaSet", "Deployment"]

    cluster.kubelets.grace_seconds = 0  # a descheduler that is killed gives nothing back itself
    installation.checkout.run(stop)
    assert f"{pod} was given back" in installation.checkout.run(give_back)
    installation.wait(lambda: identities(cluster, "cart") == before, "the same pods as before")
    cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu-")
    cluster.kubelets.slow_starts = False
    last_run = installation.report()["lastRun"]
    installation.checkout.run(roll_back)

    def acts_again():
        report = installation.report()
        return report["lastRun"] != last_run and report["state"] == "acting"

    installation.wait(acts_again, "the release to act again")
    installation.wait(lambda: tags(cluster, "extender") == {RELEASE}, "the rollback to be complete")
    assert runs_the_release(installation)
    assert (installation.report()["lastRun"]["troubles"], detached(installation)) == ({}, {})
    assert [line for line in installation.warnings() if "Traceback" in line] == []


def detached(installation):
    found = installation.api.items(PODS, labelSelector="!pod-template-hash")
    return {f"{SHOP}/{one['metadata']['name']}": one["metadata"] for one in found}


def identities(cluster, app):
    kept = ("uid", "labels", "ownerReferences")
    return [[one["metadata"].get(key) for key in kept] for one in cluster.pods(SHOP, app)]


def tags(cluster, container):
    running = cluster.kubelets.running(container)
    return {one.pod["spec"]["containers"][-1]["image"].rpartition(":")[2] for one in running}


def runs_the_release(installation):
    """Tell by the line that was added to it, since a release may answer just as this checkout does."""
    running = installation.cluster.kubelets.running
    logs = [pod.programs[name].log for name in ("extender", "descheduler") for pod in running(name)]
    return [GREETING in one.read_text() for one in logs] == [True, True]


def gaps(changes):
    """Return the Deployments that lost a Ready pod without having one to spare."""
    serving, found = {}, set()
    for change in changes:
        pod, metadata = change.body, change.body["metadata"]
        if change.kind != "DELETED" and is_active_pod(pod) and is_healthy(pod):
            serving[metadata["uid"]] = metadata["labels"]["app"]
        elif app := serving.pop(metadata["uid"], None):
            found |= {app} if Counter(serving.values())[app] < len(WORKLOADS[SHOP, app][0]) else set()
    assert serving
    return found
