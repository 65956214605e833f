"""`bayplan doctor` on the real control plane: silent on a healthy installation, and right about each planted fault."""

import json
import shlex
import threading
import time
from contextlib import contextmanager
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
import requests
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.doctor.command import CHECKS
from bayplan.installation.reader import REAPPLY
from controlplane import configs, objects
from controlplane.cluster import CRDS, ControlPlane
from controlplane.exporter import Exporter
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN, PODS, install
from simulator.kube.objects import merged
from sources.kube.decode.fields import rfc3339
from tests import manifests
from tests.e2e import isolated
from tests.e2e.charts import BARE, OWNERS
from tests.e2e.isolated import POD_IP, Kubelet, serving
from tests.e2e.services import Services
from tests.e2e.shipped import Layout
from tests.manifests import DEPLOY

pytestmark = pytest.mark.together

CONFIG_MAPS = f"/api/v1/namespaces/{OWN}/configmaps"
ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
WEB = "/api/v1/namespaces/default/pods"
COMPONENT = "app.kubernetes.io/component"
OURS = objects.PodShape(scheduler="bayplan-scheduler")


def exposition(pods, now):
    """Return samples dated a step back, so that the services' last evaluation has them from the first scrape on."""
    ages = {f'used{{namespace="default",pod="{pod["metadata"]["name"]}"}}': 20 for pod in pods}
    for n in (1, 2):
        ages |= {f'busy{{node="node-{n}"}}': 20, f'foreign{{node="other-{n}"}}': 20, f'old{{node="node-{n}"}}': 150}
    return "".join(f"{series} 0.2 {int((now - age) * 1000)}\n" for series, age in ages.items())


def reading(metric):
    of_pods = {"pod": "used", "podAge": "time() - timestamp(used)"}
    return {"resources": {"cpu": {"node": metric, "age": f"time() - timestamp({metric})", **of_pods}}}


def pods_of(scheduler):
    """Return the scope that has just the workload of one scheduler."""
    return {"schedulerNames": [scheduler], "podSelector": {"matchLabels": {"app": f"of-{scheduler}"}}}


class DoctorCluster:
    """A control plane on which layouts are installed, faults planted and the doctor run."""

    def __init__(self, plane, prometheus):
        self.plane, self.api, self.prometheus = plane, plane.admin, prometheus

    def policy(self, **changes):
        signals = {"prometheus": {"url": self.prometheus.url}, **reading("busy")}
        healthy = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "enforce": ["*"], "signals": signals}
        return yaml.safe_dump(merged(healthy | {"scope": pods_of("bayplan-scheduler")}, changes))

    def account(self, name):
        return self.plane.kubeconfig(name, self.plane.service_account_token(OWN, name))

    @contextmanager
    def installed(self, layout, component, replicas, **changes):
        policy = self.policy(**changes)
        self.layout, self.values = layout, {"policyText": policy, "extender": {"replicas": replicas}}
        self.apply_chart()
        pods = isolated.start_pods(self.plane, f"{COMPONENT}={component}", replicas)
        with isolated.extenders(self.plane, pods, policy) as self.extenders:
            Services(self.plane).once(policy, kubeconfig=self.account("bayplan-descheduler"))
            call = {"Pod": self.api.items(WEB)[0], "NodeNames": ["node-1"]}
            fetch("POST", f"{self.extenders[0].url}/prioritize", json=call).raise_for_status()
            yield self
        self.plane.kubectl("-n", OWN, "delete", "deployments,replicasets,daemonsets,cronjobs,jobs", "--all")
        self.api.delete(PODS, gracePeriodSeconds="0")

    def apply_chart(self, **values):
        """Render the chart with the installation's values and these, and apply it."""
        bare = dict.fromkeys(BARE["policy"])  # the policy is a whole one
        Layout(self.plane, self.layout, values=self.values | {"policy": bare} | values).apply()

    def doctor(self, *options):
        arguments = ["doctor", f"--kubeconfig={self.plane.admin_kubeconfig}", *options]
        return CliRunner().invoke(main, arguments, catch_exceptions=False)

    def findings(self, *options):
        return json.loads(self.doctor("-o", "json", *options).stdout)["findings"]

    def errors(self, check):
        """Return what one check has seen and advises, as one text."""
        others = [f"--skip={name}" for name in CHECKS if name != check]
        found = [one for one in self.findings(*others) if one["severity"] == "error"]
        return "\n".join(f"{one['seen']} => {one['fix']}" for one in found)

    def follow(self, fix):
        if fix == f'{REAPPLY}\nthen keep `enforce: ["*"]` there, and apply it the way you installed Bayplan':
            self.apply_chart()
        for line in fix.splitlines():
            if line.startswith("kubectl "):
                self.plane.kubectl(*shlex.split(line, comments=True)[1:])

    @contextmanager
    def patched(self, path, change):
        before = self.api.get(path)
        self.api.patch(path, change)
        try:
            yield
        finally:
            self.api.patch(path, {key: before[key] for key in change})

    def with_policy(self, **changes):
        return self.patched(f"{CONFIG_MAPS}/bayplan-policy", {"data": {"policy.yaml": self.policy(**changes)}})

    def with_scheduler(self, old, new):
        (found,) = [one for one in self.api.items(CONFIG_MAPS) if "config.yaml" in one["data"]]
        assert old in found["data"]["config.yaml"]
        text = found["data"]["config.yaml"].replace(old, new)
        return self.patched(f"{CONFIG_MAPS}/{found['metadata']['name']}", {"data": {"config.yaml": text}})

    def without_right(self, role, resource):
        rules = [rule for rule in self.api.get(f"{ROLES}/{role}")["rules"] if rule["resources"] != [resource]]
        return self.patched(f"{ROLES}/{role}", {"rules": rules})


@pytest.fixture(scope="module")
def cluster(binaries):
    with (
        isolated.own_network(),
        ControlPlane(binaries, isolated.OPTIONS) as plane,
        Exporter() as exporter,
        PrometheusProcess(plane.run, [scrape("figures", exporter.address)]) as prometheus,
    ):
        isolated.add_node(plane, "node-1", {"node-role.kubernetes.io/control-plane": ""})
        isolated.add_node(plane, "node-2")
        for name in ("bayplan-scheduler", "default-scheduler"):
            web = objects.deployment(f"of-{name}", 3, objects.PodShape(scheduler=name))
            plane.admin.create(objects.collection(web, "default"), web)
            isolated.start_pods(plane, f"app=of-{name}", 3, path=WEB)
        exporter.put("figures", partial(exposition, plane.admin.items(WEB)))
        wait_until(lambda: prometheus.query("count_over_time(used[1m]) > 2"), "the first scrapes")
        yield DoctorCluster(plane, prometheus)


@pytest.fixture(scope="class")
def base(cluster):
    with cluster.installed("base", "scheduler", 2):
        yield cluster


def fetch(method, url, **arguments):
    with requests.Session() as session:
        session.trust_env = False
        return session.request(method, url, timeout=30, **arguments)


@contextmanager
def with_clock(prometheus, offset):
    """Serve Prometheus' answers with the Date of a host whose clock is off."""

    class Relay(BaseHTTPRequestHandler):
        def do_GET(self):
            sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            answer = fetch(self.command, prometheus.url + self.path, data=sent, headers=dict(self.headers))
            self.send_response_only(answer.status_code)
            self.send_header("Date", self.date_time_string(time.time() + offset))
            self.end_headers()
            self.wfile.write(answer.content)

        def do_POST(self):
            self.do_GET()

    with HTTPServer((POD_IP, 0), Relay) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield f"http://{POD_IP}:{server.server_port}"
        finally:
            server.shutdown()


class TestBase:
    """The layout `base`, with two real extenders."""

    def test_healthy_installation_reports_nothing(self, base):
        assert base.doctor().stdout.startswith("No problems found.\n")

        result = base.doctor("-o", "wide")

        assert result.stdout.startswith("No problems found.\nschedulers: "), result.stdout
        assert "\nok: installation, crds, " in result.stdout
        assert result.exit_code == 0

    def test_other_pods_reach_only_probes_and_metrics(self, base):
        expected = {"/healthz": 200, "/readyz": 200, "/metrics": 200, "/nodes": 403, "/explain?pod=default/web": 403}

        assert {path: fetch("GET", base.extenders[0].admin + path).status_code for path in expected} == expected

    def test_reading_and_reviewing_suffice_and_less_is_not_taken_as_healthy(self, base):
        base.plane.kubectl("-n", OWN, "create", "serviceaccount", "guest")
        guest = f"--kubeconfig={base.account('guest')}"

        blind = base.doctor(guest, "-o", "json")

        assert blind.exit_code == 10
        assert set(json.loads(blind.stdout)["checks"].values()) == {"unchecked"}
        rules = [
            {"apiGroups": ["*"], "resources": ["*"], "verbs": ["get", "list"]},
            {"apiGroups": ["authorization.k8s.io"], "resources": ["subjectaccessreviews"], "verbs": ["create"]},
        ]
        base.api.create(ROLES, {"metadata": {"name": "guest"}, "rules": rules})
        base.follow(f"kubectl create clusterrolebinding guest --clusterrole=guest --serviceaccount={OWN}:guest")
        assert base.findings(guest) == []

    def test_eviction_right_is_needed_only_to_enforce_and_only_in_scope(self, base):
        with base.without_right("bayplan-descheduler", "pods/eviction"):
            assert "create pods/eviction cluster-wide" in base.errors("rights")
            with base.with_policy(enforce=[]):
                assert not base.errors("rights")
            with base.with_policy(scope={"namespaces": {"include": ["default"]}}):
                assert "create pods/eviction in namespace default" in base.errors("rights")
                base.apply_chart(policyText=base.policy(scope={"namespaces": {"include": ["default"]}}))
                assert not base.errors("rights")
        base.apply_chart()

    @pytest.mark.parametrize(
        ("binding", "account", "right"),
        [
            ("clusterrolebindings/bayplan-descheduler", "descheduler", "poddisruptionbudgets.policy"),
            ("clusterrolebindings/bayplan-scheduler-as-kube-scheduler", "scheduler", "create pods/binding"),
            (f"namespaces/{OWN}/rolebindings/bayplan-scheduler", "scheduler", "get,update leases"),
        ],
    )
    def test_missing_rights_are_found_and_the_fix_grants_them(self, base, binding, account, right):
        with base.patched(f"/apis/rbac.authorization.k8s.io/v1/{binding}", {"subjects": []}):
            (found,) = base.findings()

            assert found["seen"].startswith(f"ServiceAccount bayplan-{account} lacks")
            assert right in found["seen"]
            base.follow(found["fix"])
            assert base.findings() == []

    def test_crd_of_another_release(self, base):
        path = f"{CRDS}/deschedulerreports.bayplan.dev"
        versions = base.api.get(path)["spec"]["versions"]
        del versions[0]["schema"]["openAPIV3Schema"]["properties"]["status"]["properties"]["noPlan"]
        base.api.patch(path, {"spec": {"versions": versions}})

        (found,) = base.findings()
        base.follow(found["fix"])

        assert "is of another release: it lacks .status.noPlan" in found["seen"]
        assert base.findings() == []
        other = [versions[0] | {"served": False}, versions[0] | {"name": "v2", "storage": False}]
        with base.patched(path, {"spec": {"versions": other}}):
            assert "serves v2; Bayplan uses v1alpha1" in base.errors("crds")
        base.plane.wait_established("deschedulerreports.bayplan.dev")

    @pytest.mark.parametrize(
        ("right", "wrong", "seen"),
        [
            ("nodeCacheCapable: true", "nodeCacheCapable: false", "nodeCacheCapable is false"),
            ("ignorable: true", "ignorable: false", "ignorable is false"),
            ("preemptVerb: preempt", "", "preemptVerb is not set"),
        ],
    )
    def test_wrong_scheduler_configuration(self, base, right, wrong, seen):
        with base.with_scheduler(right, wrong):
            (found,) = base.findings()

        assert found["seen"].startswith(seen)
        assert f"set `{right}`" in found["fix"]

    def test_pods_in_scope_of_another_scheduler(self, base):
        with base.with_policy(scope=pods_of("default-scheduler")):
            assert "and 2 more), but only bayplan-scheduler calls the extender" in base.errors("scope")

    @pytest.mark.parametrize(
        ("metric", "seen", "fix"),
        [
            ("nothing", "gave 0 series", "scrape the exporter"),
            ("foreign", "none of 2 series matches a node of this cluster", "signals.nodeLabel"),
            ("old", "no fresh sample for 2 of 2 nodes", "signals.staleAfter"),
        ],
    )
    def test_bad_query_in_the_words_of_policy_check(self, base, metric, seen, fix):
        file = base.plane.run.write("checked.yaml", base.policy(signals=reading(metric)))
        arguments = [
            "policy",
            "check",
            str(file),
            "--live",
            "-o",
            "json",
            f"--kubeconfig={base.plane.admin_kubeconfig}",
        ]
        said = json.loads(CliRunner().invoke(main, arguments).stdout)["live"]["errors"]

        with base.with_policy(signals=reading(metric)):
            found = base.errors("signals")

        assert [text for text in (seen, fix, *said) if text not in found] == [], found

    @pytest.mark.parametrize(("offset", "side"), [(90, "ahead of"), (-90, "behind")])
    def test_clocks_that_are_apart(self, base, offset, side):
        lease = f"{isolated.NODE_LEASES}/node-2"
        base.api.patch(lease, {"spec": {"renewTime": rfc3339(time.time() + offset)}})

        with with_clock(base.prometheus, offset) as url:
            found = base.findings(f"--prometheus-url={url}")
        base.api.patch(lease, {"spec": {"renewTime": rfc3339(time.time())}})

        assert [one["seen"].partition(" is ")[0] for one in found] == [
            "the clock of Prometheus",
            "the clock of node node-2",
        ]
        assert all(f"s {side} the API server's" in one["seen"] for one in found)

    def test_prometheus_and_its_clock_are_read_through_the_api_server(self, base):
        signals = {"prometheus": {"url": "http://metrics.default:9090"}, **reading("foreign")}
        file = base.plane.run.write("proxied.yaml", base.policy(signals=signals))
        check = ["policy", "check", str(file), "--live", f"--kubeconfig={base.plane.admin_kubeconfig}"]
        (pod,) = [one["metadata"]["name"] for one in base.api.items(WEB) if one["status"].get("podIP") == POD_IP]
        base.api.patch(f"{WEB}/{pod}", {"metadata": {"labels": {"serves": "metrics"}}})

        with with_clock(base.prometheus, -90) as url, base.with_policy(signals=signals):
            ports = [{"port": 9090, "targetPort": int(url.rpartition(":")[2])}]
            service = {"metadata": {"name": "metrics"}, "spec": {"selector": {"serves": "metrics"}, "ports": ports}}
            base.api.create("/api/v1/namespaces/default/services", service)
            wait_until(lambda: "s behind the API server's" in base.errors("clocks"), "the clock behind the Service")

            assert "none of 2 series matches a node" in base.errors("signals")
            assert "none of 2 series matches a node" in CliRunner().invoke(main, check).stdout

    @pytest.mark.parametrize(
        ("change", "reason"),
        [
            ({"scope": {"podSelector": {"matchLabels": {"app": "typo"}}}}, "6 by scope"),
            ({"eviction": {"limits": [{"scope": "cluster", "max": 0, "window": "10m"}]}}, "3 by limits"),
        ],
    )
    def test_nobody_could_ever_be_evicted(self, base, change, reason):
        with base.with_policy(**change):
            assert f"0 of 6 pods could ever be evicted; first reasons:\n{reason}" in base.errors("eviction")

    def test_failing_cron_job(self, base):
        job = f"/apis/batch/v1/namespaces/{OWN}/jobs/failing"
        base.plane.kubectl("-n", OWN, "create", "job", "failing", "--from=cronjob/bayplan-descheduler")
        ended = {"name": "descheduler", "state": {"terminated": {"exitCode": 7}}}
        isolated.start_pods(base.plane, "job-name=failing", 1, status={"phase": "Failed", "containerStatuses": [ended]})
        wait_until(lambda: "'Failed'" in str(base.api.get(job)["status"]), "the Job to fail")

        result = base.doctor()
        base.api.delete(job, propagationPolicy="Background")

        assert result.exit_code == 9
        assert "exited with 7 (Prometheus cannot be read)\n     BackoffLimitExceeded" in result.stdout

    def test_loop_in_place_of_the_cron_job(self, base):
        loop = manifests.find(manifests.LOOP, "Deployment", "bayplan-descheduler")
        base.api.create(objects.collection(loop, OWN), loop)
        isolated.start_pods(base.plane, f"{COMPONENT}=descheduler,!job-name", 2)

        (found,) = base.findings()
        base.follow(found["fix"].partition(": ")[2].replace("KIND/NAME", "cronjob/bayplan-descheduler"))

        assert "the descheduler is installed more than once" in found["seen"]
        assert base.findings() == []

    # The faults from here on leave traces in the extenders.

    def test_a_sample_of_unusual_size_matters_to_plans_above_100_nodes(self, base):
        sampling = base.with_scheduler("percentageOfNodesToScore: 1 ", "percentageOfNodesToScore: 99 ")
        with sampling, base.with_policy(plan={"trigger": "periodic"}):
            small = base.errors("scheduler")
            base.plane.add_nodes(101, prefix="more", shape=objects.NodeShape(labels={"more": "yes"}))
            large = base.errors("scheduler")
        base.api.delete("/api/v1/nodes", labelSelector="more")

        assert not small
        assert "percentageOfNodesToScore is 99: bayplan-scheduler stops at 101 of 103 nodes" in large

    def test_whole_nodes_from_a_scheduler_that_runs_another_configuration(self, base):
        base.plane.start_scheduler("whole", configs.with_extender(base.extenders[0].url, nodeCacheCapable=False))
        base.api.create(WEB, objects.pod("asked", OURS))
        wait_until(lambda: base.api.get(f"{WEB}/asked")["spec"].get("nodeName"), "the pod to be placed")
        base.plane.stop_scheduler("whole")

        assert "came from a kube-scheduler with nodeCacheCapable: false" in base.errors("scheduler")

    def test_timeout_shorter_than_measured(self, base):
        call = {"Pod": base.api.items(WEB)[0], "NodeNames": [f"node-{n}" for n in range(100_000)]}
        fetch("POST", f"{base.extenders[1].url}/filter", json=call).raise_for_status()

        with base.with_scheduler("httpTimeout: 500ms", "httpTimeout: 1ms"):
            assert f"httpTimeout is 1ms, and 1 of 1 filter calls to {base.extenders[1].name}" in base.errors("latency")

    def test_replicas_that_differ_in_policy(self, base):
        first, second = base.extenders
        second.use(base.policy(eviction={"paused": True}))
        wait_until(lambda: first.readyz()["policyHash"] != second.readyz()["policyHash"], "the other policy")
        with base.with_policy(eviction={"minPodAge": "1h"}):
            assert not base.errors("extender")  # the policy may still be on its way
        forget = '{"metadata": {"managedFields": [{}]}}'  # when it was changed
        base.plane.kubectl("-n", OWN, "patch", "configmap", "bayplan-policy", "--type=merge", "-p", forget)

        found = base.errors("extender")

        assert found.startswith("the extender's replicas run different policies")
        assert found.endswith(f"delete pod {second.name}")

    def test_extender_that_does_not_answer(self, base):
        base.extenders[1].program.stop()

        assert f"{base.extenders[1].name} does not answer" in base.errors("extender")


def test_service_layout_needs_the_schedulers_file(cluster):
    given = f"--scheduler-config={DEPLOY}/recipes/service/scheduler-configuration.yaml"
    with cluster.installed("service", "extender", 2, scope=pods_of("default-scheduler")):
        without, healthy = cluster.doctor(), cluster.findings(given)
        with cluster.without_right("bayplan-extender", "pods"):
            lacking = cluster.errors("rights")

    assert healthy == []
    assert without.exit_code == 10
    assert "1. unchecked [scheduler, latency, scope] kube-scheduler's configuration" in without.stdout
    assert "ServiceAccount bayplan-extender lacks permissions that the extender needs:\nget pods" in lacking


def test_extender_on_a_hosts_loopback_is_reached_through_its_kubelet_or_unchecked(cluster):
    layout = "control-plane-host"
    given = f"--scheduler-config={DEPLOY}/recipes/{layout}/scheduler-configuration.yaml"
    isolated.add_address(POD_IP)
    with cluster.installed(layout, "extender", 1, scope=pods_of("default-scheduler")):
        away = cluster.findings(given)
        with serving(Kubelet) as port:
            kubelet = {"kubeletEndpoint": {"Port": port}}
            status = {"addresses": [{"type": "InternalIP", "address": POD_IP}], "daemonEndpoints": kubelet}
            cluster.api.patch("/api/v1/nodes/node-1/status", {"status": status})
            healthy = cluster.findings(given)

    assert healthy == []
    assert [(one["check"], one["severity"]) for one in away] == [("extender", "unchecked"), ("latency", "unchecked")]
    assert "renews its Lease" in away[0]["seen"]


def test_chart_is_healthy_with_only_the_rights_of_its_options(cluster):
    install(cluster.plane)
    for kind in ("clusterrolebindings", "namespaces/default/rolebindings", f"namespaces/{OWN}/rolebindings"):
        # What other tests have granted would hide a missing right.
        cluster.api.delete(f"/apis/rbac.authorization.k8s.io/v1/{kind}", labelSelector="!kubernetes.io/bootstrapping")
    scope = {"namespaces": {"include": ["default"]}}
    plan = {"trigger": "periodic", "nominate": True}
    more = {"scope": scope, "plan": plan, "eviction": {"scalableOwners": OWNERS}}

    with cluster.installed("base", "scheduler", 1, scope=scope, enforce=[]):
        healthy = cluster.findings()
        with cluster.with_policy(**more):
            edited = cluster.errors("rights")
        cluster.apply_chart(policyText=cluster.policy(**more))
        upgraded = json.loads(cluster.doctor("-o", "json").stdout)["checks"]["rights"]

    assert healthy == []
    assert "create pods/eviction in namespace default\npatch pods/status in namespace default" in edited
    assert upgraded == "ok"
