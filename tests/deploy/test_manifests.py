"""Every object of every layout is well formed, unprivileged, and agrees with the command that it runs."""

import re
import tomllib
from pathlib import Path

import click
import pytest

from bayplan.cli import main
from bayplan.options import DEFAULT_NAMESPACE, DEFAULT_POLICY
from extender.http.open_calls import HANGS_AFTER
from sources.liveness import _TERMINATION_MESSAGE
from tests.manifests import (
    DEPLOY,
    EXTENDER_WORKLOADS,
    FILES,
    LAYOUTS,
    LOOP,
    NAMESPACE,
    Container,
    component,
    containers,
    documents,
    find,
    identity,
    pod_spec,
    rendered,
    workloads,
)

CLUSTER_WIDE = {"Namespace", "CustomResourceDefinition", "ClusterRole", "ClusterRoleBinding", "FlowSchema"}
CLUSTER_WIDE |= {"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"}
every_layout = pytest.mark.parametrize("layout", [*LAYOUTS, LOOP])
every_container = pytest.mark.parametrize(
    "container",
    [pytest.param(one, id=f"{layout}:{one.raw['name']}") for layout in (*LAYOUTS, LOOP) for one in containers(layout)],
)
WEBHOOKS_AND_PAGE = ("descheduler+drains", "webhook", "descheduler+page-deployment")
with_webhooks = pytest.mark.parametrize("layout", [*LAYOUTS, LOOP, *WEBHOOKS_AND_PAGE])
SCHEDULER_CONFIGURATIONS = {
    "base": FILES / "kube-scheduler.yaml",
    **{layout: DEPLOY / "recipes" / layout / "scheduler-configuration.yaml" for layout in LAYOUTS[1:]},
}


@every_layout
def test_objects_have_names_and_stand_in_one_namespace(layout: str) -> None:
    for raw in rendered(layout):
        assert raw["apiVersion"]
        kind, namespace, name = identity(raw)
        assert re.fullmatch(r"[a-z0-9.-]+", name)
        allowed = {None} if kind in CLUSTER_WIDE else {NAMESPACE, "kube-system"}
        assert namespace in allowed, (kind, name)


@with_webhooks
def test_pods_run_without_privileges(layout: str) -> None:
    for workload in workloads(layout):
        spec = pod_spec(workload)
        assert spec["securityContext"]["runAsNonRoot"] is True
        assert spec["securityContext"]["runAsUser"] > 0
        assert spec["securityContext"]["seccompProfile"] == {"type": "RuntimeDefault"}
        for container in spec["containers"]:
            assert container["securityContext"] == {
                "allowPrivilegeEscalation": False,
                "readOnlyRootFilesystem": True,
                "capabilities": {"drop": ["ALL"]},
            }
            assert {"cpu", "memory"} <= container["resources"]["requests"].keys()


@with_webhooks
def test_no_service_of_the_namespace_can_set_a_variable_of_ours(layout: str) -> None:
    assert all(pod_spec(workload)["enableServiceLinks"] is False for workload in workloads(layout))


@every_layout
def test_only_the_control_plane_host_needs_the_hosts_network(layout: str) -> None:
    uses = any(pod_spec(workload).get("hostNetwork", False) for workload in workloads(layout))

    assert uses == (layout == "control-plane-host")


@with_webhooks
def test_no_pod_has_a_volume_that_stops_a_drain(layout: str) -> None:
    volumes = [volume for workload in workloads(layout) for volume in pod_spec(workload)["volumes"]]

    assert {kind for volume in volumes for kind in volume} <= {"name", "configMap", "secret"}


@every_layout
def test_volumes_and_accounts_exist(layout: str) -> None:
    maps = {raw["metadata"]["name"] for raw in rendered(layout) if raw["kind"] == "ConfigMap"}
    accounts = {raw["metadata"]["name"] for raw in rendered(layout) if raw["kind"] == "ServiceAccount"}
    for workload in workloads(layout):
        spec = pod_spec(workload)
        assert spec["serviceAccountName"] in accounts
        assert {volume["configMap"]["name"] for volume in spec["volumes"] if "configMap" in volume} <= maps
        for container in spec["containers"]:
            mounted = {mount["name"] for mount in container["volumeMounts"]}
            assert mounted <= {volume["name"] for volume in spec["volumes"]}


def command_of(container: Container) -> click.Command:
    """Return the click command that a container runs."""
    service, verb = container.raw["args"][:2]
    group = main.get_command(click.Context(main), service)
    assert isinstance(group, click.Group)
    return group.commands[verb]


@every_container
def test_arguments_are_those_of_the_command(container: Container) -> None:
    known = {flag for parameter in command_of(container).params for flag in parameter.opts}

    assert container.arguments.keys() <= known
    assert len(container.arguments) == len(container.raw["args"]) - 2


@every_container
def test_environment_is_what_the_command_reads(container: Container) -> None:
    read: set[str] = set()
    for parameter in command_of(container).params:
        read |= {parameter.envvar} if isinstance(parameter.envvar, str) else set(parameter.envvar or ())

    given = {entry["name"] for entry in container.raw["env"]} - {"TMPDIR"}  # which Python reads

    assert {"BAYPLAN_NAMESPACE", "POD_NAME", "NODE_NAME"} <= given <= read


@every_container
def test_whatever_listens_names_pods_only_on_loopback(container: Container) -> None:
    closed = {"name": "BAYPLAN_DIAGNOSTICS_ACCESS", "value": "loopback"}

    assert "--once" in container.arguments or closed in container.raw["env"]


@every_container
def test_policy_is_mounted_where_the_command_looks(container: Container) -> None:
    mounts = {mount["name"]: mount["mountPath"] for mount in container.raw["volumeMounts"]}

    assert mounts["policy"] == str(DEFAULT_POLICY.parent)
    assert DEFAULT_NAMESPACE == NAMESPACE


@with_webhooks
def test_files_go_where_the_container_may_write(layout: str) -> None:
    writable = "/dev/shm"  # noqa: S108  # the path in the container; nothing is opened here

    for container in containers(layout):
        assert {"name": "TMPDIR", "value": writable} in container.raw["env"]
        assert container.arguments.get("--failed-solves", writable).startswith(writable)


@every_container
def test_ports_and_probes_are_those_listened_on(container: Container) -> None:
    ports = {port["name"]: port["containerPort"] for port in container.raw.get("ports", ())}
    probes = [
        container.raw[kind] for kind in ("startupProbe", "livenessProbe", "readinessProbe") if kind in container.raw
    ]
    if container.workload["kind"] == "CronJob":
        assert (ports, probes) == ({}, [])
        return
    arguments = container.arguments
    admin = arguments.get("--admin-port", arguments.get("--port"))

    assert ports["admin"] == int(admin or 0)
    assert [probe["httpGet"]["port"] for probe in probes] == ["admin"] * 3
    assert [probe["httpGet"]["path"] for probe in probes] == ["/healthz", "/healthz", "/readyz"]
    assert container.raw["terminationMessagePath"] == str(_TERMINATION_MESSAGE)
    if "webhook" in ports:
        assert ports["webhook"] == int(arguments["--port"])


@pytest.mark.parametrize("folder", WEBHOOKS_AND_PAGE)
def test_webhooks_and_page_agree_with_their_commands(folder: str) -> None:
    (container,) = (one for one in containers(folder) if one.raw["name"] != "descheduler")

    test_arguments_are_those_of_the_command(container)
    test_ports_and_probes_are_those_listened_on(container)


@pytest.mark.parametrize("layout", [*LAYOUTS, "descheduler+drains", "webhook"])
def test_a_hang_that_keeps_callers_waiting_ends_within_30_seconds(layout: str) -> None:
    called = [one.raw for one in containers(layout) if one.raw["args"][0] in {"extender", "webhook"}]
    after_sigterm = 2  # the kubelet grants this even if preStop has used up the grace period

    assert called
    for probe in (container["livenessProbe"] for container in called):
        failing = probe["failureThreshold"] * max(probe["periodSeconds"], probe["timeoutSeconds"])
        noticed = max(HANGS_AFTER, probe["timeoutSeconds"]) + failing
        assert noticed + probe["terminationGracePeriodSeconds"] + after_sigterm < 30


def test_webhook_fails_open_and_its_broken_replicas_may_be_evicted() -> None:
    (entry,) = find("descheduler+drains", "ValidatingWebhookConfiguration", "bayplan-drains")["webhooks"]
    budgets = [raw["spec"] for raw in component("drains") if raw["kind"] == "PodDisruptionBudget"]

    assert (entry["failurePolicy"], entry["sideEffects"], entry["timeoutSeconds"]) == ("Ignore", "NoneOnDryRun", 3)
    assert [(one["maxUnavailable"], one["unhealthyPodEvictionPolicy"]) for one in budgets] == [(1, "AlwaysAllow")]


@pytest.mark.parametrize("path", SCHEDULER_CONFIGURATIONS.values(), ids=SCHEDULER_CONFIGURATIONS)
def test_scheduler_asks_the_extender_as_the_protocol_wants(path: Path) -> None:
    (configuration,) = documents(path)
    (extender,) = configuration["extenders"]
    (profile,) = configuration["profiles"]

    assert configuration["percentageOfNodesToScore"] == 100
    assert (configuration["clientConnection"]["qps"], configuration["clientConnection"]["burst"]) == (500, 1000)
    assert profile["pluginConfig"][0]["args"]["minCandidateNodesPercentage"] == 100
    assert (extender["nodeCacheCapable"], extender["ignorable"], extender["weight"]) == (True, True, 4)
    assert extender["httpTimeout"] == "500ms"
    assert extender["urlPrefix"].endswith("/v1")
    assert [extender[f"{verb}Verb"] for verb in ("filter", "prioritize", "preempt")] == [
        "filter",
        "prioritize",
        "preempt",
    ]


@pytest.mark.parametrize("path", SCHEDULER_CONFIGURATIONS.values(), ids=SCHEDULER_CONFIGURATIONS)
def test_each_value_of_the_extender_has_its_reason(path: Path) -> None:
    text = path.read_text()
    names = (
        "urlPrefix",
        "preemptVerb",
        "weight",
        "httpTimeout",
        "nodeCacheCapable",
        "ignorable",
        "percentageOfNodesToScore",
        "qps",
        "burst",
    )

    lines = [line for name in names for line in text.splitlines() if re.match(rf"[- ]*{name}: ", line)]

    assert len(lines) == len(names)
    assert all("  # " in line for line in lines)


@pytest.mark.parametrize("layout", ["base", "control-plane-host", "service"])
def test_scheduler_calls_the_port_that_the_extender_listens_on(layout: str) -> None:
    (configuration,) = documents(SCHEDULER_CONFIGURATIONS[layout])
    kind, name = EXTENDER_WORKLOADS[layout]
    (container,) = [one for one in containers(layout) if identity(one.workload)[0::2] == (kind, name)]
    url = configuration["extenders"][0]["urlPrefix"]

    scheme, host, port = re.fullmatch(r"(https?)://([\d.]+):(\d+)/v1", url).groups()  # type: ignore[union-attr]  # or the test fails

    assert port == container.arguments["--port"]
    if layout == "service":
        service = find(layout, "Service", "bayplan-extender")
        assert (scheme, host) == ("https", service["spec"]["clusterIP"])
        assert {"--tls-certificate", "--tls-key", "--tls-client-ca"} <= container.arguments.keys()
    else:
        assert (scheme, host) == ("http", "127.0.0.1")
        assert container.arguments["--host"] == "127.0.0.1"


@pytest.mark.parametrize("layout", ["control-plane-host", "service"])
def test_kubeadm_is_told_of_the_configuration(layout: str) -> None:
    (fragment,) = documents(DEPLOY / "recipes" / layout / "kubeadm-scheduler.yaml")
    (argument,) = fragment["scheduler"]["extraArgs"]
    (volume,) = fragment["scheduler"]["extraVolumes"]

    assert argument == {"name": "config", "value": f"{volume['mountPath']}/scheduler.yaml"}


def test_cron_job_ends_and_is_not_blocked_by_a_stranded_run() -> None:
    spec = find("base", "CronJob", "bayplan-descheduler")["spec"]

    assert spec["concurrencyPolicy"] == "Allow"
    assert spec["jobTemplate"]["spec"]["activeDeadlineSeconds"] >= 120
    assert spec["jobTemplate"]["spec"]["backoffLimit"] == 0


def test_loop_takes_the_place_of_the_cron_job() -> None:
    (container,) = pod_spec(find(LOOP, "Deployment", "bayplan-descheduler"))["containers"]

    assert {raw["kind"] for raw in workloads(LOOP)} == {"Deployment"}
    assert "--once" not in container["args"]


@with_webhooks
def test_network_policies_open_ports_that_exist(layout: str) -> None:
    names = {port["name"] for one in containers(layout) for port in one.raw.get("ports", ())}
    for policy in rendered(layout):
        if policy["kind"] == "NetworkPolicy":
            for rule in policy["spec"].get("ingress", ()):
                assert {port["port"] for port in rule["ports"]} <= names


@pytest.mark.parametrize("service", ["extender", "descheduler"])
def test_image_holds_every_package_and_the_makefiles_uv(service: str) -> None:
    root = DEPLOY.parent
    text = (DEPLOY / "images" / f"Containerfile.{service}").read_text()
    wheel = tomllib.loads((root / "pyproject.toml").read_text())["tool"]["hatch"]["build"]["targets"]["wheel"]
    uv = re.search(r"^UV_VERSION := (.*)$", (root / "Makefile").read_text(), re.MULTILINE)
    assert uv is not None

    copied = re.findall(r"^COPY (\w+) \1$", text, re.MULTILINE)

    assert copied == [name for name in wheel["only-include"] if not name.startswith(("deploy/", "docs"))]
    assert f"uv=={uv[1]}" in text
    assert "USER 65532:65532" in text


@pytest.mark.parametrize("layout", [*LAYOUTS, LOOP])
def test_flow_schemas_cover_all_accounts_and_the_second_scheduler(layout):
    named = {(raw["kind"], raw["metadata"]["name"]): raw for raw in rendered(layout)}
    (rule,) = named["FlowSchema", "bayplan-leases"]["spec"]["rules"]

    covered = {subject["serviceAccount"]["name"] for subject in rule["subjects"]}
    assert {name for kind, name in named if kind == "ServiceAccount"} <= covered
    assert (("FlowSchema", "bayplan-scheduler") in named) == (("Deployment", "bayplan-scheduler") in named)


@with_webhooks
def test_pods_keep_to_linux(layout: str) -> None:
    assert {pod_spec(one)["nodeSelector"]["kubernetes.io/os"] for one in workloads(layout)} == {"linux"}
