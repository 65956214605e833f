"""Release 0.3.0 is upgraded in the middle of two moves and a drain, and rolled back in the middle of another move.

The release's own command, chart and code run, taken from git, on this checkout's dependencies.
"""

import contextlib
import json
import subprocess
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from controlplane import objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.observer import Observer, is_active_pod, is_healthy
from policies.model.removed import REMOVED_SETTINGS, describe_removed_preset
from sources.kube.holds import holds_path
from tests import upgrade_page
from tests.e2e.charts import RELEASE
from tests.e2e.hosting.cluster import COOL, SHOP, TAINTED, WARM, WORKLOADS, hosted_cluster, without_piles
from tests.e2e.hosting.hurrying import Hurry
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.moves import HOT, MOVES, enforced, pod_of, pod_on
from tests.e2e.hosting.ways import ASSESS, INSTALL, write_values
from tests.manifests import NAMESPACE
from tests.nodes import guide

pytestmark = [pytest.mark.alone, pytest.mark.timeout(600)]

GREETING = "this is the released code"
# The release's webhooks need what the Python of its image has, and conda-forge's lacks.
MEMFD = "import ctypes, os; os.memfd_create = lambda name: ctypes.CDLL(None).memfd_create(name.encode(), 1)\n"
RELEASED = "released"  # its folder, and its images' tag
PODS = f"/api/v1/namespaces/{SHOP}/pods"
DRAINED = "checkout"
DRAIN = f"kubectl drain {WARM} --pod-selector=app={DRAINED} --timeout=5m"
SHOPS_WORKLOADS = without_piles(WORKLOADS) | {(SHOP, DRAINED): ([WARM], objects.PodShape())}
SERVICES = ("descheduler", "page", "steering", "webhook")
INSTALL_RELEASE = INSTALL.replace("deploy/chart", f"{RELEASED}/deploy/chart")
UPGRADE = upgrade_page.command(upgrade_page.UPGRADE, "helm upgrade")
(MODE,) = (key for key in REMOVED_SETTINGS if key.path == "eviction.mode")
# Values of the release, and the remedies with which the upgrade must fail.
REFUSED = {
    "{}": (describe_removed_preset("kubelet-psi"), "Write `layout: base`", "write `enforce: []`"),
    "{preset: recommended, layout: webhook}": (describe_removed_preset("recommended"),),
    "{preset: recommended-v2, layout: webhook, policy: {eviction: {mode: enforce}}}": (MODE.remedy,),
}


@pytest.fixture
def release(tmp_path):
    """The release's folder. Its chart names a tag of its own, as a published chart does, so that no value has to."""
    (folder := tmp_path / RELEASED).mkdir()
    archive = subprocess.check_output(["git", "archive", RELEASE], cwd=guide.ROOT)  # noqa: S607
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)  # noqa: S607
    with (folder / "bayplan/__init__.py").open("a") as source:
        source.write(f"import sys; print({GREETING!r}, file=sys.stderr)\n")
        source.write(MEMFD)
    chart = folder / "deploy/chart/Chart.yaml"
    chart.write_text(yaml.safe_dump(yaml.safe_load(chart.read_text()) | {"appVersion": RELEASED}))
    return folder


@pytest.fixture
def installation(binaries, tmp_path, release):
    with hosted_cluster(binaries) as cluster, cluster.shop(workloads=SHOPS_WORKLOADS):
        cluster.kubelets.releases[RELEASED] = release
        cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu-")
        guide.add_kubelet_config(cluster.plane)
        yield Installation(cluster, guide.Checkout(tmp_path, cluster.plane))


@pytest.mark.usefixtures("release")
def test_upgrade_that_would_change_the_installation_fails_with_the_remedy_and_applies_nothing(binaries, tmp_path):
    # No node could run a hook, and no controller changes an object.
    with ControlPlane(binaries, ControlPlaneOptions(nodes=0, controllers=False, kwok=False)) as plane:
        checkout = guide.Checkout(tmp_path, plane)
        plane.kubectl("delete", "crd", "--all")
        for values, remedies in REFUSED.items():
            write_values(checkout, values)
            checkout.run(f"{INSTALL_RELEASE} --no-hooks")
            plane.wait_established()
            before = versions_of_objects(plane)

            code, printed = checkout.attempt(UPGRADE)

            assert (code, [one for one in remedies if one not in printed]) == (1, [])
            assert versions_of_objects(plane) == before
            checkout.run(f"{upgrade_page.UNINSTALL} --no-hooks")


def versions_of_objects(plane):
    """Return the versions of Bayplan's objects, and of the Secrets in which Helm records its revisions."""
    kinds = ",".join(plane.kubectl("api-resources", "--verbs=deletecollection", "-o", "name").split())
    found = {}
    for selector in ("app.kubernetes.io/name=bayplan", "owner=helm"):
        listed = json.loads(plane.kubectl("get", kinds, "-A", "-l", selector, "-o", "json"))["items"]
        assert listed
        found |= {one["metadata"]["uid"]: one["metadata"]["resourceVersion"] for one in listed}
    return found


@pytest.mark.parametrize(
    "rolls_back", [False, pytest.param(True, marks=pytest.mark.long_installation)], ids=["upgrade", "and rollback"]
)
def test_new_release_finishes_what_a_killed_descheduler_began(installation, rolls_back):
    cluster, hurry = installation.cluster, Hurry(installation)
    leaving = {pod_on(cluster, node) for node in HOT}
    cluster.kubelets.killed = {"descheduler"}  # on SIGTERM, it would roll its moves back

    with without_downtime(installation):
        with during_moves_and_a_drain(installation):
            begun, pods = record_uids(installation), detached(installation).keys()
            upgrade(installation)
            assert detached(installation).keys() == pods
        installation.wait(lambda: hurry.age() or evicted(installation) == leaving, "the moves to be finished")
        installation.wait(lambda: not detached(installation), "the old pods to be gone")

        assert record_uids(installation) == begun
        for app in (MOVES[node][0] for node in HOT):
            (destination,) = cluster.nodes_of(SHOP, app)
            assert destination in {*COOL, TAINTED}, app
        if rolls_back:
            roll_back_during_a_move(installation)


@pytest.mark.long_installation
def test_stopping_descheduler_rolls_its_moves_back_and_the_new_release_finishes_the_drain(installation):
    cluster, hurry = installation.cluster, Hurry(installation)

    def moved_pods():
        return [identities(cluster, MOVES[node][0]) for node in HOT]

    before = moved_pods()
    with without_downtime(installation):
        with during_moves_and_a_drain(installation):
            upgrade(installation)
            installation.wait(lambda: moved_pods() == before, "the same pods as before")
        installation.wait(lambda: hurry.age() or not detached(installation), "no pod to be detached")


@contextlib.contextmanager
def during_moves_and_a_drain(installation):
    """Let the release begin them. No replacement starts during the block, and afterwards the drain must end well."""
    cluster, hurry = installation.cluster, Hurry(installation)
    leaving = {pod_on(cluster, node) for node in HOT}
    (held,) = (f"{SHOP}/{one['metadata']['name']}" for one in cluster.pods(SHOP, DRAINED))
    # While the webhook's pods are replaced, no call reaches one that knows its path. Only a PDB holds the drain then.
    cluster.plane.kubectl("-n", SHOP, "create", "pdb", DRAINED, f"--selector=app={DRAINED}", "--min-available=1")
    cluster.kubelets.slow_starts = True
    install_release(installation)
    installation.wait(lambda: detached(installation).keys() == leaving, "the release's moves")

    with ThreadPoolExecutor(1) as pool:
        drain = pool.submit(installation.checkout.run, DRAIN)
        installation.wait(lambda: detached(installation).keys() == {*leaving, held}, "the release's hold")
        yield
        assert not drain.done()
        cluster.kubelets.slow_starts = False
        installation.wait(lambda: hurry.age() or drain.done(), "the drain")

    assert "a replacement starts first" in drain.result()
    installation.wait(lambda: phases_of_holds(installation) == ["Done"], "the hold to end")
    (destination,) = cluster.nodes_of(SHOP, DRAINED)
    assert destination != WARM
    cluster.plane.kubectl("uncordon", WARM)


def install_release(installation):
    """Follow the release's README, whose commands are still the same."""
    checkout = installation.checkout
    assert GREETING in checkout.run(f"PYTHONPATH={RELEASED} {ASSESS}")
    checkout.edit_values(guide.readme_yaml("enforce: "))
    checkout.run(INSTALL_RELEASE)
    wait_for_services(installation, released=True)


def upgrade(installation):
    """Follow the manual's page. The values stay as they are."""
    save_policy, check_policy, _ = upgrade_page.commands(upgrade_page.PREPARE)
    installation.checkout.run(save_policy, check_policy, UPGRADE)
    wait_for_services(installation, released=False)


def roll_back_during_a_move(installation):
    cluster, pod = installation.cluster, pod_on(installation.cluster, TAINTED)
    stop, give_back, roll_back = upgrade_page.commands(upgrade_page.ROLL_BACK)
    before = identities(cluster, "cart")
    cluster.kubelets.slow_starts = True
    cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu:NoSchedule")
    installation.wait(lambda: installation.age_sightings() or pod in detached(installation), "a new move")
    assert [one["kind"] for one in detached(installation)[pod]["ownerReferences"]] == ["ReplicaSet", "Deployment"]

    installation.checkout.run(stop)
    assert f"{pod} was given back" in installation.checkout.run(give_back)
    installation.wait(lambda: identities(cluster, "cart") == before, "the same pods as before")
    cluster.plane.kubectl("taint", "node", TAINTED, "example.com/gpu-")
    cluster.kubelets.slow_starts = False
    last_run = installation.report()["lastRun"]
    installation.checkout.run(upgrade_page.command(upgrade_page.BACK_TO_0_3, "webhookconfiguration"), roll_back)

    def acts_again():
        report = installation.report()
        return report["lastRun"] != last_run and report["state"] == "acting"

    installation.wait(acts_again, "the release to act again")
    wait_for_services(installation, released=True)
    assert (installation.report()["lastRun"]["troubles"], detached(installation)) == ({}, {})


def wait_for_services(installation, *, released):
    """Wait until each service runs only the release, or only this checkout. The line that was added tells which."""

    def are_released(name):
        return {GREETING in pod.programs[name].log.read_text() for pod in installation.cluster.kubelets.running(name)}

    installation.wait(lambda: all(are_released(name) == {released} for name in SERVICES), "the rollout")
    installation.wait_ready()


def detached(installation):
    found = installation.api.items(PODS, labelSelector="!pod-template-hash")
    return {f"{SHOP}/{one['metadata']['name']}": one["metadata"] for one in found}


def record_uids(installation):
    return {one["metadata"]["uid"] for one in enforced(installation)}


def evicted(installation):
    return {pod_of(one) for one in enforced(installation) if one.get("status", {}).get("state") == "Accepted"}


def phases_of_holds(installation):
    return [one["status"]["phase"] for one in installation.api.items(holds_path(NAMESPACE))]


def identities(cluster, app):
    kept = ("uid", "labels", "ownerReferences")
    return [[one["metadata"].get(key) for key in kept] for one in cluster.pods(SHOP, app)]


@contextlib.contextmanager
def without_downtime(installation):
    with Observer(installation.api, PODS) as pods:
        yield
    assert gaps(pods.changes) == set()
    assert [line for line in installation.warnings() if "Traceback" in line] == []


def gaps(changes):
    """Return the Deployments that lost a Ready pod without having one to spare."""
    serving, found = {}, set()
    for change in changes:
        pod, metadata = change.body, change.body["metadata"]
        if change.kind != "DELETED" and is_active_pod(pod) and is_healthy(pod):
            serving[metadata["uid"]] = metadata["labels"]["app"]
        elif app := serving.pop(metadata["uid"], None):
            found |= {app} if Counter(serving.values())[app] < len(SHOPS_WORKLOADS[SHOP, app][0]) else set()
    assert serving
    return found
