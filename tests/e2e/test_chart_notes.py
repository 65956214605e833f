"""The first line of Helm's notes is true, its command works as printed, and no hook keeps the list from shrinking."""

import json
import re
import shlex
import shutil
from functools import partial

import pytest
import yaml

from bayplan.installation.idle import find_idle
from bayplan.installation.reader import InstallationReader
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from policies.model.single_runs import describe_left_out
from simulator.kube.objects import merged
from sources.kube.client import connect
from tests.bayplan.status.idle_workloads import TEMPLATES, without_pods
from tests.e2e.charts import CHART, by_identity, helm, installed_policy
from tests.manifests import NAMESPACE, pod_spec

pytestmark = [pytest.mark.together, pytest.mark.timeout(300)]

KUBELETS = "kubelets=verified"
UNENROLLED = "layout=base,enrolment.enabled=false"
QUICK = ("-ojson", "--disable-openapi-validation")  # the server validates what is applied
UPGRADE = f"helm upgrade bayplan CHART -n {NAMESPACE} --reuse-values -f values.yaml"
ADDRESS = "http://127.0.0.1:9090"
NO_PROMETHEUS = "there is no Prometheus at http://prometheus.monitoring:9090"
APPLY = f"into values.yaml, and run: {UPGRADE}"
LIST_IT = "Bayplan only observes. To let it act, write `enforce: [NAMESPACE]`"
OBSERVES = f"{LIST_IT} {APPLY}"


class Server:
    """An API server without nodes, so that Helm waits for no Job."""

    def __init__(self, plane, small_chart, values_file):
        self.plane, self.small_chart, self.values_file = plane, small_chart, values_file
        values_file.write_text("{}")

    def helm(self, *words):
        """Run Helm."""
        return helm(*words, kubeconfig=self.plane.admin_kubeconfig)

    def upgrade(self, values, *flags, chart=CHART):
        """Install or upgrade, and return the release."""
        return json.loads(self.helm("upgrade", "--install", "bayplan", chart, *QUICK, f"--set={values}", *flags))

    def notes(self, values, chart=None):
        """Return the lines that an installation would print."""
        return lines_of(self.upgrade(values, "--dry-run=server", chart=chart or self.small_chart))

    def follow(self, line):
        """Write what a line advises into the values file, run its command, and return the release."""
        advice, _, command = line.partition(" run: helm ")
        self.values_file.write_text(
            yaml.safe_dump(merged(yaml.safe_load(self.values_file.read_text()), values_in(advice)))
        )
        words = {"CHART": CHART, "values.yaml": self.values_file}
        return json.loads(self.helm(*(words.get(word, word) for word in shlex.split(command)), *QUICK))

    def reader(self):
        """Return the installation as `status` and `doctor` read it."""
        installation = InstallationReader(connect(self.plane.admin_kubeconfig), NAMESPACE, get_page=None)
        installation.server_version = self.plane.admin.get("/version")["gitVersion"]
        return installation

    def idle_message(self):
        """Return their first line, if it says that Bayplan can do nothing."""
        return (find_idle(self.reader()) or {}).get("message", "")


def values_in(advice):
    """Return the values that the last sentence of some advice asks for."""
    sentence = advice.rpartition(". ")[2].replace("ADDRESS", ADDRESS).replace("NAMESPACE", "shop")
    values = {}
    for before, text, after in re.findall(r"(?:under `(\S+)`, )?`(\w+: [^`]+)`(?: under `(\S+)`)?", sentence):
        change = yaml.safe_load(text)
        for key in reversed(re.findall(r"\w+", before or after)):
            change = {key: change}
        values = merged(values, change)
    return values


def lines_of(release):
    return release["info"]["notes"].splitlines()


def evicting(objects):
    return {place for (_, place, _), raw in objects.items() if "pods/eviction" in str(raw.get("rules"))}


@pytest.fixture(scope="module")
def plane(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=0, controllers=False, kwok=False)) as started:
        for name in (NAMESPACE, "shop", "search", "monitoring"):
            if not started.admin.find(f"/api/v1/namespaces/{name}"):
                started.kubectl("create", "namespace", name)
        started.kubectl("delete", "crd", "--all")
        yield started


@pytest.fixture(scope="module")
def small_chart(tmp_path_factory):
    """Return a copy of the chart with only the notes, the policy and its hook: each object costs Helm time."""
    copy = shutil.copytree(CHART, tmp_path_factory.mktemp("notes") / "chart")
    for template in copy.glob("templates/*.yaml"):
        if template.stem not in {"configmaps", "check-policy"}:
            template.unlink()
    return copy


@pytest.fixture
def server(plane, small_chart, tmp_path):
    found = Server(plane, small_chart, tmp_path / "own-values.yaml")
    yield found
    found.helm("uninstall", "bayplan", "--no-hooks", "--ignore-not-found")


@pytest.mark.parametrize(
    ("values", "start"),
    [
        ("", f"Bayplan can do nothing about load: {NO_PROMETHEUS}. Load needs Prometheus, metrics-server, or signed"),
        ("layout=base,preset=paper", "Bayplan can do nothing: no pod uses bayplan-scheduler."),
        (f"{KUBELETS},{UNENROLLED}", "Bayplan can do nothing about load: no pod uses"),
        ("policy.signals.source=metrics-server", "Bayplan can do nothing about load: there is no metrics-server."),
        ("layout=descheduler,preset=paper", "Bayplan can do nothing: the policy has no rule"),
        ("layout=descheduler,enforce={shop}", "Bayplan acts in shop, and observes the other namespaces in scope.\n\n"),
        (KUBELETS, f"{OBSERVES}\n\n"),
        (
            f"{KUBELETS},enforce={{}},drains.enforce={{kube-system}}",
            "Bayplan only protects drains, in kube-system, and may evict pods there. To let",
        ),
        (
            f"{KUBELETS},enforce={{}},drains.enforce={{*,kube-system}}",
            "Bayplan only protects drains, in every namespace in scope that is not protected, and in kube-system, and",
        ),
        (f"{KUBELETS},enforce={{*}}", "Bayplan acts in every namespace in scope that is not protected.\n"),
        (f"{KUBELETS},enforce=shop,policy.eviction.paused=true", "Bayplan's evictions are paused."),
    ],
    ids=lambda text: text[-32:],
)
def test_first_line_says_how_the_installation_stands(server, values, start):
    lines = server.notes(values)

    assert "\n".join(lines).startswith(start)
    assert len(lines) <= 16
    assert not re.search("unverified|--set", str(lines))


@pytest.mark.parametrize(
    "values",
    [
        "",
        "policy.signals.source=metrics-server",
        "enforce={*}",
        "layout=descheduler,preset=paper",
        f"{UNENROLLED},enforce={{shop}},drains.enforce={{search}}",
        f"{KUBELETS},{UNENROLLED},policy.scope.schedulerNames={{bayplan-scheduler,default-scheduler}}",
    ],
    ids=lambda text: text[:24],
)
def test_status_and_doctor_give_the_reason_and_command_of_the_notes(server, monkeypatch, values):
    monkeypatch.setattr("bayplan.helm._chart", lambda: "CHART")
    first = lines_of(server.upgrade(values))[0]

    assert server.idle_message() == (first if first.startswith("Bayplan can do nothing") else "")


@pytest.mark.parametrize(
    "file", [pytest.param("{}", marks=pytest.mark.long_installation), "enforce: []"], ids=["no list", "empty list"]
)
@pytest.mark.parametrize(
    "values",
    [
        "layout=webhook",
        "assessed.signals.source=metrics-server",
        f"{KUBELETS},{UNENROLLED}",
        f"{KUBELETS},policy.eviction.paused=true",
    ],
    ids=lambda text: text[-24:],
)
def test_following_the_advice_ends_the_trouble_and_keeps_the_list(server, values, file):
    server.values_file.write_text(file)  # it lacks what was passed by --set
    advice = lines_of(server.upgrade(f"{values},enforce={{shop,search}}"))[0]

    release = server.follow(advice)

    policy = installed_policy(by_identity(release["manifest"])).policy
    assert lines_of(release)[0].startswith("Bayplan acts in shop, search,")
    assert (policy.enforce, server.idle_message()) == (("shop", "search"), "")
    assert not policy.signals.kubelet.insecure_skip_verify
    assert not policy.signals.prometheus.insecure_skip_verify


@pytest.mark.parametrize(("kind", "owner"), TEMPLATES)
def test_switch_keeps_a_scheduler_that_a_template_names(server, request, kind, owner):
    raw = without_pods(kind, owner)
    server.plane.admin.create(f"/apis/{raw['apiVersion']}/namespaces/shop/{kind.lower()}s", raw)
    request.addfinalizer(lambda: server.plane.kubectl("-n", "shop", "delete", kind, "web"))

    assert ("write `layout: webhook`" in str(server.notes(UNENROLLED))) == (owner == "Deployment")


def test_scheduler_that_is_named_is_not_called_idle_nor_switched_away(server, request):
    kubectl = server.plane.kubectl
    spec = {"schedulerName": "bayplan-scheduler", "containers": [{"name": "web", "image": "web"}]}
    pod = {"metadata": {"name": "web"}, "spec": spec | {"serviceAccountName": "web"}}
    kubectl("-n", "shop", "create", "serviceaccount", "web")
    server.plane.admin.create("/api/v1/namespaces/shop/pods", pod)
    request.addfinalizer(lambda: kubectl("-n", "shop", "delete", "pod", "web"))
    kubectl("-n", "monitoring", "create", "service", "clusterip", "prometheus", "--tcp=9090")
    request.addfinalizer(lambda: kubectl("-n", "monitoring", "delete", "service", "prometheus"))

    assert server.notes(UNENROLLED)[0] == OBSERVES


def test_large_cluster_is_not_asked_for_its_pods(server, request):
    request.addfinalizer(lambda: server.plane.admin.delete("/api/v1/nodes"))
    for number in range(201):
        server.plane.admin.create("/api/v1/nodes", {"metadata": {"name": f"node-{number}"}})

    lines = server.notes(f"{KUBELETS},{UNENROLLED}")

    assert lines[0] == OBSERVES
    assert "It places only pods that have spec.schedulerName: bayplan-scheduler." in lines


@pytest.mark.parametrize(
    "values", [f"{KUBELETS},policy.plan.consolidation.mode=observe", "layout=descheduler", "policy.drains.enabled=true"]
)
def test_notes_say_what_a_cron_job_leaves_out(server, values):
    release = server.upgrade(f"{values},descheduler.kind=CronJob", "--dry-run=server")

    left_out = describe_left_out(installed_policy(by_identity(release["manifest"])).policy)
    assert [line for line in lines_of(release) if line.startswith("A CronJob")] == [left_out] * bool(left_out)
    assert ("holding drains" in left_out) == ("drains" in values)
    assert ("Drains are not protected" in str(lines_of(release))) != ("drains" in values)


def test_printed_commands_lead_from_a_plain_installation_to_one_that_acts(server):
    first = server.upgrade("image.registry=registry.example/us")

    switched = server.follow(lines_of(first)[0])

    objects = by_identity(switched["manifest"])
    loaded = installed_policy(objects)
    assert (lines_of(switched)[0], loaded.preset, evicting(objects)) == (OBSERVES, "recommended-v2", set())
    assert (loaded.policy.mode, loaded.policy.signals.prometheus.url) == ("observe", ADDRESS)
    assert loaded.policy.steers_by_webhook
    assert ("Role", NAMESPACE, "bayplan-page") in objects
    for name in ("bayplan-descheduler", "bayplan-webhook"):
        running = server.plane.admin.get(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{name}")
        assert pod_spec(running)["containers"][0]["image"].startswith("registry.example/us/")

    acting = server.follow(OBSERVES)

    objects = by_identity(acting["manifest"])
    assert lines_of(acting)[0] == "Bayplan acts in shop, and observes the other namespaces in scope."
    assert (evicting(objects), installed_policy(objects).policy.holds_drains_in("shop")) == ({"shop"}, True)


def test_forgotten_list_is_named(server):
    server.upgrade("layout=descheduler,enforce={shop}")

    assert "This upgrade took shop off enforce." in str(server.notes("layout=descheduler,enforce={}"))
    assert "This upgrade took shop off enforce." in str(server.notes("layout=descheduler"))


def test_namespace_that_was_deleted_stops_no_upgrade(server):
    admin, names = server.plane.admin, ("gone", "going")
    for name in names:
        admin.create("/api/v1/namespaces", {"metadata": {"name": name}})
    server.upgrade("layout=descheduler,enforce={shop,gone,going}")
    for name in names:
        admin.delete(f"/api/v1/namespaces/{name}")
    gone = admin.get("/api/v1/namespaces/gone") | {"spec": {}}
    admin.call("PUT", "/api/v1/namespaces/gone/finalize", body=gone)
    assert not admin.find("/api/v1/namespaces/gone")

    release = server.upgrade("policy.eviction.paused=true", "--reuse-values")

    assert evicting(by_identity(release["manifest"])) == {"shop"}
    assert "The namespace gone does not exist." in release["info"]["notes"]
    with pytest.raises(RuntimeError, match="enforce: the namespace shpo does not exist"):
        server.upgrade("enforce={gone,shpo}", "--reuse-values")


def test_printed_command_does_not_replace_a_parent_chart(server, tmp_path):
    shutil.copytree(CHART, tmp_path / "charts/bayplan")
    (tmp_path / "Chart.yaml").write_text("{apiVersion: v2, name: platform, version: 1.0.0}")
    (tmp_path / "values.yaml").write_text("bayplan: {layout: descheduler, enforce: [shop]}")
    assert evicting(by_identity(server.upgrade("", chart=tmp_path)["manifest"])) == {"shop"}

    with pytest.raises(RuntimeError, match=f"subchart of platform, .* kubectl -n {NAMESPACE} annotate"):
        server.follow(f" run: {UPGRADE.replace('--reuse-values', '')}")  # as in the manual
    with pytest.raises(RuntimeError, match="UPGRADE FAILED"):
        server.follow(f" run: {UPGRADE}")
    assert server.reader().applying.command == ""


def test_no_hook_stands_in_the_way_of_a_narrower_list(server):
    upgrade = partial(server.upgrade, chart=server.small_chart)

    def waits(*flags):
        release = upgrade("hooks.checkPolicy=true", "--reuse-values", "--dry-run=server", *flags)
        return any(one["kind"] == "Job" and "pre-upgrade" in one["events"] for one in release.get("hooks", ()))

    def text(names):
        return f"--set-literal=policyText=preset: recommended-v2\nenforce: [{names}]\n"

    upgrade("layout=descheduler,enforce={shop}")
    assert not waits("--set=enforce={}")

    upgrade("layout=descheduler", text("shop, search"))
    assert not waits(text("shop"))
    assert not waits("--set=enforce={},policy.eviction.paused=true")
    assert waits(text("'*'"))

    upgrade("layout=descheduler,enforce={*},drains.enforce={kube-system}")
    assert not waits("--set=enforce={shop}")
    assert not waits("--set=drains.enforce={}")
    assert waits("--set=enforce={shop},policy.eviction.minPodAge=1m")
