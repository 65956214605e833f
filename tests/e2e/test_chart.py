"""The Helm chart: what it renders, its life on a real control plane, and its queries on a real Prometheus."""

import contextlib
import json
import re
import shutil

import pytest
import requests
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.doctor.command import CHECKS, doctor
from controlplane import configs
from controlplane.cluster import CRDS, ControlPlane, ControlPlaneOptions
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from launching.cluster_objects import RECORDS
from policies.model.eviction import Eviction
from policies.model.loading import load_preset
from policies.model.presets import preset_text
from sources.policy_file import read_policy
from tests.e2e.charts import (
    BARE,
    CHART,
    OWNERS,
    UNVALIDATED,
    by_identity,
    helm,
    hooks_refusal,
    render,
    render_bare,
    take_policy,
    without_hooks,
)
from tests.e2e.descheduling import Descheduling
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import Services
from tests.e2e.shipped import Layout
from tests.manifests import DEPLOY, LAYOUTS, NAMESPACE, pod_spec

pytestmark = pytest.mark.together

LINUX = {"kubernetes.io/os": "linux"}
MONITORING = {name: {"enabled": True} for name in ("podMonitor", "prometheusRule", "dashboard")}
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
API_SERVER = {"metadata": {"name": "kubernetes"}, "addressType": "IPv4", "endpoints": [], "ports": [{"port": 7443}]}
CHECKED = "--set=hooks.checkPolicy=true"
METRICS_SERVER = {"signals": {"source": "metrics-server"}}


def granted(objects, resource):
    """Return the namespaces of the lasting roles that name a resource or API group; None stands for a ClusterRole."""
    return {
        namespace
        for (_, namespace, _), raw in without_hooks(objects).items()
        for rule in raw.get("rules", ())
        if resource in rule["resources"] + rule["apiGroups"]
    }


@pytest.fixture
def policy_of(tmp_path):
    def parsed(objects):
        file = tmp_path / "policy.yaml"
        file.write_text(objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"])
        return read_policy(file).policy

    return parsed


@pytest.mark.parametrize("layout", LAYOUTS)
def test_page_is_switched_on_by_one_value(layout):
    off, on = render_bare(layout=layout), render_bare(layout=layout, page={"enabled": True})

    assert (str(off).count("BAYPLAN_PAGE"), str(on).count("BAYPLAN_PAGE")) == (0, 1)
    assert (granted(off, "pods/portforward"), granted(on, "pods/portforward")) == (set(), {NAMESPACE})


@pytest.mark.parametrize("layout", LAYOUTS)
def test_diagnostics_are_opened_by_one_value_that_changes_nothing_else(layout):
    closed, opened = (str(render(layout=layout, **values)) for values in ({}, {"diagnosticsAccess": "any"}))

    variable = "'BAYPLAN_DIAGNOSTICS_ACCESS', 'value': "
    assert closed.count(f"{variable}'loopback'") == 2
    assert opened == closed.replace(f"{variable}'loopback'", f"{variable}'any'")


def test_descheduler_alone_has_only_the_rights_that_it_needs(policy_of):
    found, surging = render_bare(layout="descheduler"), render(layout="descheduler")

    assert [name for kind, _, name in found if kind in {"ServiceAccount", "Deployment", "CronJob"}] == [
        "bayplan-descheduler"
    ] * 2
    for resource in ("pods/eviction", "pods/binding", "metrics.k8s.io", "resourcequotas"):
        assert granted(found, resource) == set()
    created = [rule for rule in found["Role", NAMESPACE, "bayplan-descheduler"]["rules"] if "create" in rule["verbs"]]
    assert [rule["resources"] for rule in created] == [["evictionrecords"], ["deschedulerreports"], ["leases"]]
    assert (policy_of(found).needs_extender, policy_of(surging).needs_extender) == (False, False)
    assert granted(found, "services") == granted(surging, "resourcequotas") == {None}


def test_rights_follow_the_policy():
    policy = {
        "scope": {"namespaces": {"include": ["shop", "default"]}},
        "enforce": ["*"],
        "eviction": {"scalableOwners": OWNERS},
        "plan": {"nominate": True},
    }
    default, scoped = render(), render(layout="base", policyText=yaml.safe_dump(policy))

    for resource in ("pods/eviction", "pods/status", "clonesets/scale"):
        assert (granted(default, resource), granted(scoped, resource)) == (set(), {"shop", "default"})
    assert granted(scoped, "events") == {"shop", "default", NAMESPACE}
    assert granted(default, "metrics.k8s.io") == set()


@pytest.mark.parametrize("preset", sorted(path.stem for path in (CHART / "files/presets").iterdir()))
def test_merging_changes_nothing_else_in_a_preset(policy_of, preset):
    assert policy_of(render(preset=preset, policy={"kind": "Policy"})) == policy_of(render(preset=preset))


def test_false_and_zero_override_too(policy_of):
    text = preset_text("recommended-v2").replace("paused: false", "paused: true")

    policy = policy_of(
        render(layout="base", policyText=text, policy={"eviction": {"paused": False}, "plan": {"price": 0}})
    )

    assert (policy.eviction.paused, policy.plan.price) == (False, 0)


def with_flags(*flags):
    return by_identity(helm("template", "bayplan", CHART, *flags))


def test_null_restores_the_default_of_any_list_or_field(policy_of):
    eviction = dict.fromkeys(("limits", "evictPodsWithClaims", "coolDown", "minPodAge"))
    policy = {"slos": None, "eviction": eviction, "scope": {"namespaces": {"exclude": None}}}

    found = policy_of(render(preset="paper", policy=policy))

    assert (found.eviction.limits, found.eviction.cool_down) == (Eviction().limits, Eviction().cool_down)
    assert (found.eviction.evict_pods_with_claims, found.eviction.min_pod_age, found.slos) == (True, 300, ())


@pytest.mark.parametrize("namespace", [NAMESPACE, "ops"])
@pytest.mark.parametrize("layout", ["base", "service", "descheduler", "webhook"])
def test_what_the_chart_patches_gives_no_warning(layout, namespace):
    assert take_policy(render(namespace, layout=layout), namespace).warnings == ()


def test_values_add_to_lists_and_the_rights_follow():
    text = "preset: recommended-v2\nscope: {namespaces: {include: [shop]}, schedulerNames: {add: [batch]}}"
    policy = {
        "scope": {"namespaces": {"include": {"add": ["blog"]}}},
        "eviction": {"discardEmptyDirs": {"matching": {"add": [{"paths": ["/work"]}]}}},
        "rules": {"tooManyRestarts": {"states": {"add": ["Running"]}}},
    }

    found = render(layout="service", enforce=["*"], policyText=text, policy=policy)

    loaded = take_policy(found)
    *kept, added = loaded.policy.eviction.discard_empty_dirs.matching
    assert kept == [*load_preset("recommended-v2").policy.eviction.discard_empty_dirs.matching]
    assert (added.paths, loaded.warnings) == (("/work",), ())
    assert {"default-scheduler", "batch"} <= {*loaded.policy.scope.scheduler_names}
    assert loaded.policy.scope.namespaces.include == ("shop", "blog")
    assert granted(found, "pods/eviction") == {"shop", "blog"}


def test_chart_adds_to_a_default_as_the_services_do(policy_of, tmp_path):
    text = "{apiVersion: bayplan.dev/v1alpha1, kind: Policy, signals: {source: none}}"
    flags = (f"--set-literal=policyText={text}", "--set=layout=descheduler,policy.scope.namespaces.exclude.add={ops}")
    limit = [f"--set=policy.eviction.limits.add[0].{one}" for one in ("scope=cluster", "max=50", "window=1d")]

    assert len(policy_of(with_flags(*flags, *limit)).eviction.limits) == 5
    for name in ("ops", "monitoring"):
        found = with_flags(*flags, CHECKED, f"--set=policy.scope.namespaces.include={{{name}}}")
        assert f"'{name}' is also in exclude" in hooks_refusal(tmp_path, found)


def test_what_helm_does_to_values_is_undone(policy_of, tmp_path):
    values = tmp_path / "values.yaml"
    values.write_text("policy: {plan: {trigger: off}, eviction: {onlyIfNodeBelow: off}}")
    settings = ("buoyancy.filterBelow=0.2", "signals.resources.io=null", "scope.podSelector.matchLabels.bayplan=on")

    policy = policy_of(with_flags("-f", values, *(f"--set=policy.{one}" for one in settings)))

    assert (policy.buoyancy.filter_below, policy.eviction.only_if_node_below) == (0.2, "off")
    assert (list(policy.signals.resources), policy.scope.pod_selector.match_labels) == (
        ["cpu", "memory"],
        {"bayplan": "on"},
    )


def test_null_drops_a_limit_and_empties_a_list():
    lists = ("extraVolumes", "extraVolumeMounts", "networkPolicy.extraEgressPorts")
    found = with_flags(*(f"--set={key}=null" for key in (*lists, "descheduler.resources.limits.memory")))

    (container,) = pod_spec(found["Deployment", NAMESPACE, "bayplan-descheduler"])["containers"]
    assert "memory" not in container["resources"]["limits"]


def test_policy_text_is_deployed_as_written_and_may_name_a_preset(policy_of):
    text = (
        "# ours\npreset: recommended-v2\nscope: {podSelector: {matchLabels: {bayplan: on}}, schedulerNames: [ours]}\n"
    )

    found = render(policyText=text, layout="service", policy={"eviction": {"paused": True}})

    policy = policy_of(found)
    assert found["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"].startswith(text)
    assert (policy.eviction.paused, policy.scope.pod_selector.match_labels) == (True, {"bayplan": "on"})
    assert (policy.scope.scheduler_names, policy.scope.enrolment) == (("ours",), False)
    assert ("ClusterRole", None, "bayplan-surge") in found


def test_a_rule_of_the_preset_is_changed_and_one_is_added(policy_of):
    settings = ("tooManyRestarts.threshold=9", "evenOut=null", "old.type=podLifetime", "old.olderThan=7d")

    rules = policy_of(with_flags("--set=layout=descheduler", *(f"--set=policy.rules.{one}" for one in settings))).rules

    assert (rules["tooManyRestarts"].threshold, rules["old"].older_than, "evenOut" in rules) == (9, 604800, False)


@pytest.mark.parametrize(
    ("values", "insecure"),
    [
        ({"kubelets": "verified"}, False),
        ({"kubelets": "unverified"}, True),
        ({"policyText": "preset: recommended-v2\nsignals: {source: kubelet}"}, False),
    ],
)
def test_one_value_reads_the_kubelets_from_a_loop(policy_of, values, insecure):
    found = render(**values)
    policy = policy_of(found)

    assert (policy.signals.source, policy.signals.kubelet.insecure_skip_verify) == ("kubelet", insecure)
    assert policy.eviction.surge.enabled
    assert {kind for kind, _, name in found if name == "bayplan-descheduler"} & {"CronJob", "Deployment"} == {
        "Deployment"
    }
    assert (granted(found, "nodes/stats"), granted(found, "nodes/proxy")) == ({None}, set())
    (egress,) = found["NetworkPolicy", NAMESPACE, "bayplan-kubelet-stats"]["spec"]["egress"]
    assert {"port": 10250, "protocol": "TCP"} in egress["ports"]
    assert granted(render(), "nodes/stats") == set()


def test_another_source_needs_one_value(policy_of):
    found = render(policy=METRICS_SERVER)

    assert policy_of(found).signals.source == "metrics-server"
    assert (granted(found, "metrics.k8s.io"), granted(found, "nodes/stats")) == ({None}, set())


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        ("buoyancy.filterBelo=0.2", "filterBelo"),
        ("signals.step=15", "step"),
        ("signals.minCoverage=1", "minCoverage"),
        ("scope.podSelector.matchLabels.version=2", "want null or string"),
        ("eviction=null", "want object"),
    ],
)
def test_helm_refuses_what_the_services_would(setting, message):
    with pytest.raises(RuntimeError, match=message):
        with_flags(f"--set=policy.{setting}")


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        ("policy.buoyancy.descheduleBelow=0.2", "expected at least descheduleBelow"),
        ("enforce={Shop}", "invalid namespace 'Shop'"),
        ("policy.signals.step=0s", "step: expected more than 0"),
        ("policy.signals.step=2m", "staleAfter: expected at least step"),
        ("policy.signals.resources.cpus.full=0.3", "resources.cpus"),
        ("policy.eviction.limits[0].max=3", "limits.0..(scope|window): required field is missing"),
        ("policy.rules.nodeTaint.enabled=true", "nodeTaint"),
        ("policy.plan.solver=command", "command"),
        ("policyText=preset: recommended-v2\neviction:\n  mod: enforce", "eviction.mod: unknown key"),
    ],
)
def test_hook_refuses_what_the_schema_cannot_see(tmp_path, setting, message):
    assert re.search(message, hooks_refusal(tmp_path, with_flags(CHECKED, f"--set={setting}")))


@pytest.mark.parametrize(("version", "tag"), [("1.35", "v1.35.0"), ("v1.36.4+k3s1", "v1.36.4")])
def test_schedulers_tag_has_three_parts(version, tag):
    pod = pod_spec(
        with_flags(f"--kube-version={version}", "--set=layout=base")["Deployment", NAMESPACE, "bayplan-scheduler"]
    )

    assert pod["containers"][0]["image"] == f"registry.k8s.io/kube-scheduler:{tag}"


def test_chart_is_a_dependency_with_a_condition(policy_of, tmp_path):
    parent = tmp_path / "platform"
    shutil.copytree(CHART, parent / "charts/bayplan")
    needs = [{"name": "bayplan", "version": "*", "condition": "bayplan.enabled"}]
    chart = {"apiVersion": "v2", "name": "platform", "version": "1.0.0", "dependencies": needs}
    (parent / "Chart.yaml").write_text(yaml.safe_dump(chart))
    values = {"enabled": True, "policy": {"signals": {"resources": {"io": None}}}}

    found = by_identity(helm("template", "platform", parent, values={"bayplan": values}))

    assert list(policy_of(found).signals.resources) == ["cpu", "memory"]
    assert not by_identity(helm("template", "platform", parent, values={"bayplan": {"enabled": False}}))


def test_usual_values_reach_the_pods_and_accounts():
    affinity, proxy = {"nodeAffinity": {}}, {"name": "proxy", "image": "proxy:1"}
    found = render(
        layout="base",
        commonLabels={"team": "sre"},
        podLabels={"identity": "use"},
        serviceAccount={"annotations": {"role": "reader"}},
        descheduler={"kind": "CronJob", "affinity": affinity, "priorityClassName": "high"},
        extraEnv=[{"name": "NODE_NAME", "value": "n"}],
        sidecars=[proxy],
    )

    cron_job = found["CronJob", NAMESPACE, "bayplan-descheduler"]
    pod, scheduler = pod_spec(cron_job), found["Deployment", NAMESPACE, "bayplan-scheduler"]
    assert {raw["metadata"]["labels"]["team"] for raw in found.values()} == {"sre"}
    assert scheduler["spec"]["template"]["metadata"]["labels"].items() >= {("team", "sre"), ("identity", "use")}
    assert found["ServiceAccount", NAMESPACE, "bayplan-scheduler"]["metadata"]["annotations"] == {"role": "reader"}
    assert (pod["affinity"], pod["priorityClassName"]) == (affinity, "high")
    assert [one.get("value") for one in pod["containers"][0]["env"] if one["name"] == "NODE_NAME"] == ["n"]
    assert pod["initContainers"] == [proxy | {"restartPolicy": "Always"}]
    assert pod_spec(scheduler)["containers"][-1] == proxy
    assert "proxy" not in str(found["Job", NAMESPACE, "bayplan-reattach"])


def test_values_reach_the_objects():
    found = render_bare(
        "ops",
        image={"registry": "registry.example/team/", "tag": "7", "pullSecrets": ["pull"]},
        extender={"replicas": 1},
        descheduler={"resources": {"limits": {"memory": "2Gi"}}, "nodeSelector": {"pool": "system"}},
        policy={"signals": {"prometheus": {"url": "metrics.example:8428"}}},
        extraVolumes=[{"name": "token"}],
        extraVolumeMounts=[{"name": "token", "mountPath": "/token"}],
        fixedUser=False,
    )

    pod = pod_spec(found["CronJob", "ops", "bayplan-descheduler"])
    (container,) = pod["containers"]
    assert container["image"] == "registry.example/team/bayplan-descheduler:7"
    assert container["resources"]["limits"] == {"memory": "2Gi"}
    assert (pod["imagePullSecrets"], pod["nodeSelector"]) == ([{"name": "pull"}], LINUX | {"pool": "system"})
    assert pod["volumes"][-1]["name"] == container["volumeMounts"][-1]["name"] == "token"
    assert found["NetworkPolicy", "ops", "bayplan-egress"]["spec"]["egress"][0]["ports"][-1]["port"] == 8428
    assert ("PodDisruptionBudget", "ops", "bayplan-scheduler") not in found
    protected = f'["{NAMESPACE}","example","kube-system","monitoring","ops"]'  # with the default of the policy
    assert protected in str(found)
    assert not re.search(f"{NAMESPACE}|65532", str(found).replace(protected, ""))


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"layout": "sidecar"}, "control-plane-host"),
        ({"descheduler": {"replica": 1}}, "replica"),
        ({"preset": "psi"}, 'no preset "psi"'),
        ({"policyText": "policy.yaml"}, "expected the text of a policy file"),
        ({"podLabels": {"app.kubernetes.io/component": "mine"}}, "app.kubernetes.io/component"),
        ({"policy": {"scope": {"namespaces": ["shop"]}}}, "namespaces"),
        ({"layout": "control-plane-host", "monitoring": MONITORING}, "cannot reach the extender"),
    ],
)
def test_wrong_values_are_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        render(**values)


@pytest.fixture
def cluster(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=2, scheduler=configs.without_extender())) as plane:
        yield plane


def test_from_the_released_manifests_to_uninstall(cluster, prometheus, node_figures):
    def upgrade(*flags, **values):
        arguments = ("upgrade", "--install", "bayplan", CHART, *flags)
        return helm(*arguments, values={"layout": "base"} | values, kubeconfig=cluster.admin_kubeconfig)

    def crds_are_current():
        return all(
            cluster.admin.get(f"{CRDS}/{name}")["spec"]["versions"] == raw["spec"]["versions"]
            for (kind, _, name), raw in render_bare().items()
            if kind == "CustomResourceDefinition"
        )

    def kubeconfig(account):
        return cluster.kubeconfig(account, cluster.service_account_token(NAMESPACE, account))

    def may_evict(namespace):
        account = f"--as=system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
        return "pods/eviction" in cluster.kubectl("auth", "can-i", "--list", "-n", namespace, account)

    released = str(DEPLOY.parent / "tests/stored/inputs/base-layout.yaml")
    cluster.kubectl("apply", "-f", released)
    assert not crds_are_current()
    cluster.admin.create(SLICES, API_SERVER)
    notes = upgrade("--take-ownership", "--server-side=false", **BARE)
    assert "7443" in cluster.kubectl("-n", NAMESPACE, "get", "networkpolicy/bayplan-egress", "-o", "jsonpath={..port}")
    assert crds_are_current()
    assert not may_evict("default")
    check_with_doctor(cluster)

    with contextlib.closing(Scene(cluster)) as scene:
        made = Descheduling(scene, prometheus, node_figures)
        node = made.crowd()
        victim = made.pod_on("big", node)
        text = yaml.safe_dump(made.policy(limits=[{"scope": "cluster", "max": 1, "window": "10m"}]))
        upgrade(policyText=text, fixedUser=False, criticalPodsQuota=True)
        layout = Layout(cluster, "base")
        layout.wait_running("descheduler", 2)
        assert "runAsUser" not in cluster.kubectl("-n", NAMESPACE, "get", "deployments", "-o", "jsonpath={..spec}")
        assert cluster.kubectl("-n", NAMESPACE, "get", "cronjobs", "-o", "name") == ""
        assert (may_evict(scene.namespace), may_evict("default")) == (True, False)
        check_with_doctor(cluster)

        policy = layout.config_map("bayplan-policy", "policy.yaml")
        with (
            made.services.extender(policy, kubeconfig=kubeconfig("bayplan-scheduler")) as extender,
            made.services.descheduler(policy, kubeconfig=kubeconfig("bayplan-descheduler")) as loop,
        ):
            jobs = [scrape(service.name, service.admin.removeprefix("http://")) for service in (extender, loop)]
            with PrometheusProcess(cluster.run, jobs) as monitor:
                made.heat(node)
                wait_until(lambda: made.states() == {victim: "Accepted"}, "an eviction", seen=loop.program.tail)
                wait_until(lambda: len(scene.events("Evicted")) == 2, "its events")
                made.heat(next(node_of(pod) for pod in scene.pods("small") if node_of(pod) != node))  # over the limit
                check_queries(monitor, extender, scene)

    assert "evictionrecords.bayplan.dev" in helm("uninstall", "bayplan", kubeconfig=cluster.admin_kubeconfig)
    kinds = "deployments,clusterroles,clusterrolebindings,roles,rolebindings,flowschemas"
    assert cluster.kubectl("get", kinds, "-A", "-l", "app.kubernetes.io/name=bayplan", "-o", "name") == ""
    upgrade(**BARE)
    assert len(cluster.admin.items(RECORDS)) == 1
    (removal,) = re.findall(r"kubectl (delete crd .*)", notes)
    assert cluster.kubectl(*removal.split(), "--wait=false").count("deleted") == 4


def test_descheduler_alone_carries_out_an_imported_policy_under_its_own_rights(cluster, tmp_path):
    (tmp_path / "old.yaml").write_text("deschedulerPolicy: {}")
    text = CliRunner().invoke(main, ["policy", "import", str(tmp_path / "old.yaml")]).stdout
    values = {"layout": "descheduler", "policyText": text, "enforce": ["*"]}
    values["policy"] = {"signals": {"step": "1s"}, "eviction": {"minPodAge": "0s"}}
    helm("install", "bayplan", CHART, "--create-namespace", values=values, kubeconfig=cluster.admin_kubeconfig)
    check_with_doctor(cluster)
    policy = Layout(cluster, "base").config_map("bayplan-policy", "policy.yaml")
    account = cluster.kubeconfig("alone", cluster.service_account_token(NAMESPACE, "bayplan-descheduler"))

    with contextlib.closing(Scene(cluster)) as scene:
        scene.nodes(2)
        tainted = node_of(scene.deployment("web", 2)[0])
        scene.api.patch(f"/api/v1/nodes/{tainted}", {"spec": {"taints": [{"key": "retired", "effect": "NoSchedule"}]}})
        with Services(cluster).descheduler(policy, kubeconfig=account) as loop:
            wait_until(lambda: scene.events("Evicted"), "an eviction", seen=loop.program.tail)

            assert "forbidden" not in loop.program.tail(1000).lower()


@pytest.fixture
def api_server(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False)) as plane:
        yield plane


def test_unusual_port_of_the_api_server_is_open_to_its_addresses_only(api_server):
    def egress(*flags):
        options = ("--dry-run=server", "--output=json", UNVALIDATED, *flags)
        release = json.loads(helm("install", "bayplan", CHART, *options, kubeconfig=api_server.admin_kubeconfig))
        usual, *further = by_identity(release["manifest"])["NetworkPolicy", NAMESPACE, "bayplan-egress"]["spec"][
            "egress"
        ]
        return {one["port"] for one in usual["ports"]}, further

    usual, port = {53, 443, 6443, 9090}, {"port": 16443, "protocol": "TCP"}
    hosts = [{"addresses": [f"192.0.2.{number}"]} for number in (1, 2)]
    endpoints = {"metadata": {"name": "kubernetes"}, "addressType": "IPv4", "endpoints": hosts}
    api_server.admin.create(SLICES, endpoints | {"ports": [{"port": 443}]})
    assert egress() == (usual, [])

    api_server.admin.patch(f"{SLICES}/kubernetes", {"ports": [port]})
    peers = [{"ipBlock": {"cidr": f"192.0.2.{number}/32"}} for number in (1, 2)]
    assert egress() == (usual, [{"ports": [port], "to": peers}])
    assert egress("--set-json", f"networkPolicy.extraEgressPorts=[{json.dumps(port)}]") == (usual | {16443}, [])

    schema = {"openAPIV3Schema": {"type": "object"}}
    cilium = {"group": "cilium.io", "scope": "Cluster", "names": {"plural": "ciliumnodes", "kind": "CiliumNode"}}
    cilium["versions"] = [{"name": "v2", "served": True, "storage": True, "schema": schema}]
    definition = {"metadata": {"name": "ciliumnodes.cilium.io"}, "spec": cilium}
    api_server.admin.create(CRDS, definition)
    api_server.wait_established("ciliumnodes.cilium.io")
    assert egress() == (usual, [{"ports": [port]}])


def check_with_doctor(cluster):
    """Run the checks of `bayplan doctor` that need no running pod."""
    skipped = (f"--skip={name}" for name in CHECKS.keys() - {"installation", "crds", "policy", "rights"})
    result = CliRunner().invoke(doctor, [f"--kubeconfig={cluster.admin_kubeconfig}", *skipped])
    assert result.exit_code == 0, result.output


def check_queries(monitor, extender, scene):
    """Check that every panel has data, and that no alert but the one about latency holds for working services."""
    objects = render(layout="base", monitoring=MONITORING)
    panels = json.loads(objects["ConfigMap", NAMESPACE, "bayplan-dashboard"]["data"]["bayplan.json"])["panels"]
    panels = [one for one in panels if not one["title"].startswith("Drains")]  # see test_drains_as_shipped.py
    queries = [one["targets"][0]["expr"].replace("$__rate_interval", "1m").replace("$since", "30d") for one in panels]
    nodes = [raw["metadata"]["name"] for raw in scene.api.items("/api/v1/nodes")]
    call = {"Pod": scene.pods("small")[0], "NodeNames": nodes}

    def without_data():
        with requests.Session() as session:
            session.trust_env = False
            session.post(f"{extender.url}/filter", json=call, timeout=10).raise_for_status()
        return [query for query in queries if not monitor.query(query)]

    wait_until(lambda: not without_data(), "data in every panel", seen=without_data)
    (group,) = objects["PrometheusRule", NAMESPACE, "bayplan"]["spec"]["groups"]

    def holding():
        return {rule["alert"] for rule in group["rules"] if monitor.query(rule["expr"])}

    wait_until(lambda: holding() <= {"BayplanExtenderSlow"}, "no alert", seen=holding)


def test_deadline_can_be_set():
    found = with_flags("--set=descheduler.kind=CronJob,descheduler.activeDeadlineSeconds=480")

    job = found["CronJob", NAMESPACE, "bayplan-descheduler"]["spec"]["jobTemplate"]["spec"]
    assert job["activeDeadlineSeconds"] == 480
