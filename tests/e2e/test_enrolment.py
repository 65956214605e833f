"""Enrolment on a real control plane, with the shipped manifests and rights, from installing to uninstalling."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.doctor.command import CHECKS
from controlplane import configs, objects
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import PodShape
from controlplane.processes import Command
from controlplane.waiting import wait_until
from launching.services import BAYPLAN, DIRECT
from policies.values.enrolment import ENROLL
from sources.kube.enrolment import NAME, enrolments_path
from tests.e2e.charts import CHART, helm, render
from tests.e2e.shipped import Layout
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE, component, identity

OURS, STOCK = "bayplan-scheduler", "default-scheduler"
PODS = "/api/v1/namespaces/shop/pods"
POLICY = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "enforce": ["shop"], "scope": {"enrolment": True}}
VALUES = {"layout": "base", "descheduler": {"kind": "CronJob"}, "policyText": json.dumps(POLICY)}


class Site:
    """The namespace shop, the second scheduler, and the descheduler's commands under its ServiceAccount."""

    def __init__(self, plane):
        self.plane, self.api = plane, plane.admin
        plane.kubectl("create", "namespace", "shop")

    def installed(self):
        """Take up a new installation, and start its scheduler."""
        self.plane.wait_established()
        self.token = self.plane.service_account_token(NAMESPACE, "bayplan-descheduler")
        self.start_scheduler()

    def start_scheduler(self):
        """Start the second scheduler with a short Lease, and wait until it leads."""
        configuration = yaml.safe_load(Layout(self.plane, "base").config_map(f"{OURS}-configuration", "config.yaml"))
        configuration["leaderElection"] |= {"leaseDuration": "5s", "renewDeadline": "4s", "retryPeriod": "1s"}
        del configuration["extenders"]
        self.plane.start_scheduler(OURS, configuration, token=self.plane.service_account_token(NAMESPACE, OURS))

    def bayplan(self, *words, admin=False):
        """Run a command, and return what it printed."""
        config = self.plane.admin_kubeconfig if admin else self.plane.kubeconfig("descheduler", self.token)
        return CliRunner().invoke(main, [*words, f"--kubeconfig={config}"], catch_exceptions=False).output

    def run(self, **changes):
        """Run the descheduler once, and return the Enrolment's status."""
        file = self.plane.run.write("policy.yaml", json.dumps(POLICY | changes))
        command = [BAYPLAN, "descheduler", "run", "--once", f"--policy={file}"]
        command.append(f"--kubeconfig={self.plane.kubeconfig('descheduler', self.token)}")
        with self.plane.run.program(Command(name="enrolling-run", arguments=command, environment=DIRECT)) as program:
            program.wait_ended(100)
        self.log = program.tail()
        return self.api.get(enrolments_path(NAMESPACE, NAME))["status"]

    def until_it_works(self):
        """The API server may take 30 s to learn of a new CRD."""
        wait_until(lambda: self.run()["working"], "admission", timeout=60, seen=lambda: self.log)

    def pods(self, app):
        """Return scheduler and whether it is bound for each pod of an app."""
        live = (
            pod
            for pod in self.api.items(PODS, labelSelector=f"app={app}")
            if "deletionTimestamp" not in pod["metadata"]
        )
        return [(pod["spec"]["schedulerName"], "nodeName" in pod["spec"]) for pod in live]

    def make(self, body, scheduler, *, bound=True):
        """Create a pod or a workload of one replica, and wait until its pod has this scheduler."""
        self.api.create(objects.collection(body, "shop"), body)
        self.expect(body["metadata"]["name"], scheduler, bound=bound)

    def expect(self, app, scheduler, *, bound=True):
        """Wait until an app has one pod, of this scheduler."""
        wait_until(
            lambda: self.pods(app) == [(scheduler, bound)], f"{app} with {scheduler}", seen=lambda: self.pods(app)
        )

    def scheduler_of_a_new_pod(self, namespace="shop"):
        """Return what admission makes of a ReplicaSet's pod."""
        pod = objects.pod("trial")
        owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "trial", "uid": "1", "controller": True}
        pod["metadata"]["ownerReferences"] = [owner]
        return self.api.create(f"/api/v1/namespaces/{namespace}/pods?dryRun=All", pod)["spec"]["schedulerName"]

    def doctor(self):
        """Return the findings about scope."""
        return self.bayplan(
            "doctor", "-owide", *(f"--skip={name}" for name in CHECKS.keys() - {"scope", "rights"}), admin=True
        )


@pytest.fixture
def site(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=2, scheduler=configs.without_extender())) as plane:
        yield Site(plane)


def test_the_chart_adds_the_component_and_a_hook():
    plain = render(**VALUES, enforce=["*"], enrolment={"enabled": False})
    added = {key: raw for key, raw in render(**VALUES, enforce=["*"]).items() if key not in plain}
    hook = added.pop(("Job", NAMESPACE, "bayplan-enrolment-stop"))

    assert added.keys() == {*map(identity, component("enrolment"))}
    assert hook["metadata"]["annotations"]["helm.sh/hook"] == "pre-delete"
    narrow = render(**VALUES, policy={"scope": {"namespaces": {"include": ["shop"]}}})
    assert narrow["ClusterRole", None, "bayplan-enrolment"]["rules"] == []
    assert narrow["Role", "shop", "bayplan-enrolment"]["rules"][0]["verbs"] == ["delete"]


@pytest.mark.needs(ENROLMENT)
def test_from_the_list_to_uninstalling_with_kubectl(site):
    kubectl = site.plane.kubectl
    site.make(objects.deployment("old", 1), STOCK)
    version = f"--kube-version={site.api.get('/version')['gitVersion']}"
    manifests = helm("template", "bayplan", CHART, "--no-hooks", version, values=VALUES)
    kubectl("create", "namespace", NAMESPACE)
    kubectl("apply", "-f", "-", given=manifests)
    site.installed()
    site.until_it_works()

    # Enrolled, and not.
    site.make(objects.deployment("web", 1), OURS)
    site.make(objects.stateful_set("db", 1), OURS)
    site.make(objects.deployment("declines", 1, PodShape(labels={ENROLL: "false"})), STOCK)
    site.make(objects.deployment("other", 1, PodShape(scheduler="volcano")), "volcano", bound=False)
    site.make(objects.job("batch"), STOCK)
    site.make(objects.pod("bare"), STOCK)
    assert site.scheduler_of_a_new_pod("kube-system") == STOCK
    assert "is placed by bayplan-scheduler, now default-scheduler" in explain(site, "old")
    assert "its workload opts out" in explain(site, "declines")
    assert "error" not in site.doctor()

    # The descheduler may delete no other pod.
    with site.plane.connect(site.token) as descheduler:
        for app in ("web", "other"):
            with pytest.raises(ApiRefusedError, match="only enrolled pods that have no node"):
                descheduler.call("DELETE", f"{PODS}/{name_of(site, app)}")

    # The scheduler dies while the descheduler is paused.
    site.bayplan("pause", admin=True)
    running = name_of(site, "web")
    site.plane.programs.pop(OURS).kill()
    site.make(objects.deployment("late", 1), OURS, bound=False)
    site.make(objects.stateful_set("late-db", 1), OURS, bound=False)
    wait_until(lambda: "does not renew its Lease" in site.doctor(), "the Lease to expire", interval=2)
    assert not site.run()["working"]
    site.expect("late", STOCK)
    site.expect("late-db", STOCK)
    assert name_of(site, "web") == running
    assert "enrolment is not in force in shop" in explain(site, "web")

    site.start_scheduler()
    site.until_it_works()
    assert site.scheduler_of_a_new_pod() == OURS

    site.run(enforce=["default"])
    wait_until(lambda: site.scheduler_of_a_new_pod() == STOCK, "the namespace to leave the list")
    site.run()
    wait_until(lambda: site.scheduler_of_a_new_pod() == OURS, "the namespace to return")

    # Uninstalled without `enrolment stop`, which still frees the pod afterwards.
    site.plane.programs.pop(OURS).kill()
    site.make(objects.deployment("forgotten", 1), OURS, bound=False)
    kubectl("delete", "-f", "-", given=manifests)
    assert "No enrolled pods are waiting" in site.bayplan("enrolment", "stop", admin=True)
    site.expect("forgotten", STOCK)


@pytest.mark.needs(ENROLMENT)
def test_helms_hook_leaves_no_pod_pending(site):
    config = site.plane.admin_kubeconfig
    helm("install", "bayplan", CHART, "--create-namespace", values=VALUES, kubeconfig=config)
    site.installed()
    site.until_it_works()
    site.make(objects.deployment("waits", 1, PodShape(node_selector={"pool": "later"})), OURS, bound=False)

    with ThreadPoolExecutor() as pool:
        uninstalling = pool.submit(helm, "uninstall", "bayplan", "--timeout=90s", kubeconfig=config)
        # KWOK only pretends to run the hook's pod, so its command is run here.
        (hook,) = Layout(site.plane, "base").wait_running("uninstall", 1)
        assert hook["spec"]["serviceAccountName"] == "bayplan-descheduler"
        assert "deleted, to be recreated" in site.bayplan(*hook["spec"]["containers"][0]["args"])
        assert site.run()["message"] == "stopped by `bayplan enrolment stop`"
        site.plane.kubectl(
            "-n", NAMESPACE, "annotate", "pod", hook["metadata"]["name"], "controlplane.test/completes=true"
        )
        uninstalling.result()
    site.plane.stop_scheduler(OURS)

    site.plane.kubectl("label", "node", "node-1", "pool=later")
    site.expect("waits", STOCK)
    assert site.plane.kubectl("get", "mutatingadmissionpolicies,validatingadmissionpolicies", "-o", "name") == ""


def name_of(site, app):
    return site.api.items(PODS, labelSelector=f"app={app}")[0]["metadata"]["name"]


def explain(site, app):
    file = site.plane.run.write("policy.yaml", json.dumps(POLICY))
    return " ".join(
        site.bayplan("explain", "pod", f"shop/{name_of(site, app)}", f"--policy={file}", admin=True).split()
    )
