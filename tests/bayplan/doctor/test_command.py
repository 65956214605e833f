"""`bayplan doctor` on the shipped manifests in a fake API; tests/e2e/test_doctor.py plants faults in a real one."""

import inspect
import socket

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.doctor.command import CHECKS, diagnose, doctor
from bayplan.doctor.result import DoctorResult
from bayplan.doctor.scheduling.sampling import nodes_searched
from bayplan.doctor.services import workloads
from bayplan.doctor.setup import crds
from bayplan.findings import CannotCheckError, error, unchecked, warning
from bayplan.installation import scheduler_config
from bayplan.installation.reader import InstallationReader, InstalledContainer
from manual import crd_outlines
from policies.buoyancy.saturation import Measured
from sources.kube.decode.fields import rfc3339
from sources.signals.prober import NOT_YET
from tests.bayplan.fake_installation import ACTING, FRESH, NONE_ALLOWED, PLANS, REFUSED, REPAIRS, FakeInstallation
from tests.builders import NOW
from tests.manifests import FILES, LAYOUTS, LOOP, NAMESPACE
from tests.raw import owner_reference, raw_lease, raw_object, raw_pod

LEFT_OUT = "A CronJob leaves out what needs a living process"
NOT_IN_A_POOL = {"key": "pool", "operator": "DoesNotExist"}


@pytest.mark.parametrize(
    ("tag", "found"),
    [
        ("v1.37.0", ""),
        ("v1.36.9@sha256:0", ""),
        ("patched", ""),
        ("v1.38.0", "newer than the API server (v1.37.2)"),
        ("v1.37", "the image cannot be pulled"),
        ("v1.35.1", "2 minor versions behind"),
    ],
)
def test_schedulers_version_is_compared_with_the_api_servers(tag, found):
    fake = FakeInstallation()
    scheduler = fake.named("Deployment", "bayplan-scheduler")["spec"]["template"]["spec"]["containers"][0]
    scheduler["image"] = f"registry.k8s.io/kube-scheduler:{tag}"
    installation = InstallationReader(fake, NAMESPACE, get_page=None)
    installation.server_version = "v1.37.2-gke.1"

    report = "\n".join(diagnose(installation, skip=set(CHECKS) - {"installation"}).lines())

    assert found in report
    assert ("write `tag: v1.37.2` under `scheduler`" in report) == bool(found)


def without_extender(**policy):
    fake = FakeInstallation(**policy)
    fake.objects = [raw for raw in fake.objects if raw["metadata"]["name"] not in {"bayplan-scheduler", "e"}]
    return fake


def test_descheduler_alone_is_a_healthy_installation_unless_its_policy_needs_the_extender():
    alone = InstallationReader(without_extender(**REPAIRS), NAMESPACE, get_page=None)

    assert diagnose(alone).findings == []
    assert "runs the extender" in without_extender(preset="recommended-v2").report("installation")


def test_crd_outlines_are_current():
    assert crds.OUTLINES.read_text() == crd_outlines.render(FILES / "common/crds"), "run `make docs`"


def test_the_help_describes_every_check():
    table = inspect.cleandoc(doctor.help).partition("\b\n")[2].partition("\n\n")[0]

    assert [line.split()[0] for line in table.splitlines()] == list(CHECKS)


def test_healthy_installation_has_no_findings():
    fake = FakeInstallation()
    for bound in ("0.01", "+Inf"):
        fake.metrics += f'bayplan_extender_request_seconds_bucket{{verb="filter",le="{bound}"}} 1\n'

    report = fake.report(*set(CHECKS) - {"policy", "rights"})

    assert report.startswith("No problems found.\nskipped: policy, rights\nok: ")


@pytest.mark.parametrize("layout", LAYOUTS)
def test_shipped_roles_have_every_right_that_is_asked_for(layout):
    report = FakeInstallation(layout, **PLANS).report("rights")

    # The fake lacks the built-in roles of kube-scheduler.
    assert report.count(" [rights] ") == report.count("that the kube-scheduler needs")


def test_options_ask_for_their_own_rights():
    owner = {"apiVersion": "apps.kruise.io/v1alpha1", "kind": "CloneSet", "resource": "clonesets"}
    policy = ACTING | {"eviction": {"scalableOwners": [owner]}, "plan": PLANS["plan"] | {"nominate": True}}

    report = FakeInstallation("service", **policy).report("rights")

    assert "patch pods/status cluster-wide\n     get clonesets.apps.kruise.io/scale cluster-wide" in report


@pytest.mark.parametrize(
    ("kinds", "code"), [((), 0), ((warning,), 0), ((warning, unchecked), 10), ((unchecked, error), 9)]
)
def test_exit_code_follows_the_gravest_finding(kinds, code):
    diagnosis = DoctorResult({"crds": [kind("seen", "fix") for kind in kinds], "rights": None})

    assert (diagnosis.exit_code, diagnosis.as_json()["ok"]) == (code, code == 0)


def test_wrong_namespace_is_the_first_finding_and_passes_only_the_crds():
    report = FakeInstallation().report(*CHECKS, namespace="other")

    assert report.startswith("1. error [installation] no workload in namespace other runs the extender")
    assert report.endswith("\nok: crds")


@pytest.mark.parametrize(
    ("kind", "name", "check", "seen"),
    [
        ("CustomResourceDefinition", "planslots.bayplan.dev", "crds", "planslots.bayplan.dev is not installed"),
        ("ConfigMap", "bayplan-policy", "policy", "configmap/bayplan-policy/policy.yaml does not exist"),
        ("ServiceAccount", "bayplan-descheduler", "rights", "of cronjob/bayplan-descheduler does not exist"),
        ("Pod", "e", "extender", "deployment/bayplan-scheduler has no pods"),
        ("DeschedulerReport", "descheduler", "descheduler", "has never reported a run"),
        ("Lease", "n1", "clocks", "unchecked [clocks] found no Lease from which to read the clock of node n1"),
    ],
)
def test_missing_object_is_named(kind, name, check, seen):
    fake = FakeInstallation()
    fake.objects.remove(fake.named(kind, name))

    assert seen in fake.report(check)


@pytest.mark.parametrize(
    ("layout", "begins"),
    [("base", f"1. note [policy] {LEFT_OUT}: moves for load"), (LOOP, "No problems")],
)
def test_metrics_server_needs_the_loop(layout, begins):
    fake = FakeInstallation(layout, preset="recommended-v2", signals={"source": "metrics-server"})

    assert fake.report("policy").startswith(begins)


@pytest.mark.parametrize(("text", "remedy"), REFUSED)
def test_removed_preset_or_value_is_named_with_its_remedy(text, remedy):
    fake = FakeInstallation()
    fake.named("ConfigMap", "bayplan-policy")["data"]["policy.yaml"] = text

    report = fake.report(*CHECKS)

    assert report.startswith("1. error [policy] configmap/bayplan-policy/policy.yaml:")
    assert remedy in report


def test_invalid_policy_leaves_its_dependants_unchecked():
    fake = FakeInstallation()
    fake.named("ConfigMap", "bayplan-policy")["data"]["policy.yaml"] += "evction: {}\n"

    report = fake.report("policy", "signals", "eviction")

    assert "1. error [policy] configmap/bayplan-policy/policy.yaml:3: evction" in report
    assert "2. unchecked [signals, eviction]" in report


@pytest.mark.parametrize("resource", ["pods", "poddisruptionbudgets", "deployments"])
def test_what_the_caller_may_not_read_is_no_fault_of_the_installation(resource):
    fake = FakeInstallation()
    fake.forbidden.add(resource)

    assert fake.report("eviction").startswith("1. unchecked [eviction]")


@pytest.mark.parametrize(("age", "severity"), [(1, "unchecked"), (600, "error")])
def test_lease_tells_an_unreachable_replica_from_a_dead_one(age, severity):
    fake = FakeInstallation()
    fake.readyz = None
    fake.objects.append(raw_lease("bayplan-extender-e", renewTime=rfc3339(NOW - age)))

    assert fake.report("extender").startswith(f"1. {severity} [extender] e ")


@pytest.mark.parametrize(
    ("remarks", "forbidden", "begins"),
    [
        ([], {"pods/portforward"}, "No problems found."),
        (["waking fails"], set(), "1. warning [extender] e reports: waking fails"),
        (["waking fails"], {"pods/portforward"}, "1. unchecked [extender] e reports problems, but they could not be"),
    ],
)
def test_only_remarks_need_a_forwarded_port(remarks, forbidden, begins):
    fake = FakeInstallation()
    fake.readyz["remarks"], fake.forbidden = remarks, forbidden

    assert fake.report("extender").startswith(begins)


@pytest.mark.parametrize(
    ("remarks", "metrics", "begins"),
    [
        ([], FRESH, "No problems found."),
        ([NOT_YET], FRESH, "1. unchecked [clocks]"),
        ([], "<html>", "1. unchecked [clocks]"),
        (["the clock of Prometheus is 40 s ahead"], FRESH, "1. error [clocks]"),
        ([], FRESH.replace("1", "0"), "1. error [signals] e has no fresh value of cpu"),
    ],
)
def test_extender_speaks_for_a_prometheus_that_is_out_of_reach(remarks, metrics, begins, tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        prometheus = {"url": f"127.0.0.1:{closed.getsockname()[1]}", "bearerTokenFile": str(tmp_path / "of-the-pod")}
        fake = FakeInstallation(signals={"prometheus": prometheus, "resources": {"cpu": {"node": "q", "age": "q"}}})
        fake.readyz["remarks"], fake.metrics = remarks, metrics

        report = fake.report("clocks", "signals")

    assert report.startswith(begins)
    assert "of-the-pod" not in report


def test_a_replica_on_standby_is_not_called_blind():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        prometheus = {"url": f"127.0.0.1:{closed.getsockname()[1]}"}
        fake = FakeInstallation(signals={"prometheus": prometheus, "resources": {"cpu": {"node": "q", "age": "q"}}})
        fake.readyz["standby"], fake.metrics = True, "bayplan_extender_standby 1\n"

        assert fake.report("signals").startswith("1. unchecked [signals] no query could be run")


@pytest.mark.parametrize(
    ("remark", "cause", "expected"),
    [
        ("reworded", "clock-skew", "1. error [clocks]"),
        ("reworded", "stale", "raise `policy.signals.staleAfter`"),
        ("no fresh sample", "foreign-series", "set `policy.signals.nodeLabel`"),
        ("reworded", "signals", "correct the query or its source"),
        ("the policy file is invalid: signals.kubelet", "other", "No problems found."),
    ],
)
def test_the_cause_of_a_remark_chooses_the_finding_whatever_its_words(remark, cause, expected):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        prometheus = {"url": f"127.0.0.1:{closed.getsockname()[1]}"}
        fake = FakeInstallation(signals={"prometheus": prometheus, "resources": {"cpu": {"node": "q", "age": "q"}}})
        fake.readyz["remarks"], fake.readyz["remarkCauses"], fake.metrics = [remark], [cause], FRESH

        assert expected in fake.report("clocks", "signals")


@pytest.mark.parametrize(
    ("late", "begins"), [(1, "No problems"), (2, "1. error [latency] httpTimeout is 500ms, and 2 of")]
)
def test_timeout_is_compared_with_the_99th_percentile(late, begins):
    fake = FakeInstallation()
    for bound, count in (("0.5", 100 - late), ("1.0", 100), ("+Inf", 100)):
        fake.metrics += f'bayplan_extender_request_seconds_bucket{{verb="filter",le="{bound}"}} {count}\n'

    assert fake.report("latency").startswith(begins)


@pytest.mark.parametrize(
    ("policy", "check", "seen"),
    [
        ({"eviction": {"minPodAge": "2h"}}, "eviction", "No problems found."),
        ({"scope": {"schedulerNames": ["x"]}}, "eviction", "note [eviction] only pods of other schedulers"),
        ({"scope": {"schedulerNames": ["x"]}, **ACTING}, "eviction", "error [eviction] 0 of 3"),
        ({"eviction": {"paused": True}}, "eviction", "note [eviction] evictions are paused"),
        ({"eviction": {"minReadyReplicas": 9}}, "eviction", "lower `policy.eviction.minReadyReplicas`"),
        (PLANS | {"eviction": NONE_ALLOWED}, "eviction", "warning [eviction] 0 of 3 pods could ever be evicted"),
        ({"plan": {"trigger": "periodic", "maxGrace": "1s"}}, "eviction", "raise `policy.plan.maxGrace`"),
        ({"scope": {"excludeNodes": [{"matchExpressions": [NOT_IN_A_POOL]}]}}, "eviction", "narrow `policy.sco"),
        (
            {"scope": {"schedulerNames": ["x"]}, "enforce": ["default"]},
            "scope",
            "another scheduler places",
        ),
    ],
)
def test_policy_against_the_pods(policy, check, seen):
    assert seen in FakeInstallation(**policy).report(check)


@pytest.mark.parametrize(
    ("requests", "seen"), [({}, "No problems found."), ({"nvidia.com/gpu": "1"}, "whose work may be interrupted")]
)
def test_workers_count_as_immovable_only_if_they_are_never_seen_idle(requests, seen):
    installation = FakeInstallation(signals={"resources": {"cpu": {"node": "cpu", "pod": "cpu", "additive": True}}})
    for pod in installation.objects:
        if pod["kind"] == "Pod" and pod["metadata"]["namespace"] != NAMESPACE:
            pod["spec"]["containers"] = [{"name": "worker", "resources": {"requests": requests}}]

    assert seen in " ".join(installation.report("eviction").split())


def test_pod_that_no_scheduler_tries():
    fake = FakeInstallation(**ACTING)
    fake.objects += [raw_pod("old", node=None), raw_pod("new", node=None, created_at=NOW)]

    assert "no scheduler has tried to place default/old for over 60 s" in fake.report("scope")


def test_extender_that_has_had_no_call_is_a_note():
    assert FakeInstallation().report("latency").startswith("1. note [latency] the extender has received no calls")


def test_accepting_unverified_kubelets_is_a_note_and_a_mistake_beside_it_a_warning():
    signals = {"source": "kubelet", "kubelet": {"insecureSkipVerify": True}}
    fake = FakeInstallation(LOOP, preset="recommended-v2", signals=signals, eviction={"minReadyReplicas": 0})

    first, second = fake.report("policy").split("\n\n")[:2]

    assert first.startswith("1. warning [policy]")
    assert "minReadyReplicas" in first
    assert second.startswith("2. note [policy]")
    assert "insecureSkipVerify" in second


@pytest.mark.parametrize(
    ("ready_for", "begins"),
    [(10, "1. note [signals] e has just started"), (600, "1. error [signals] e has no fresh value of cpu, memory, io")],
)
def test_extender_may_lack_signals_only_just_after_its_start(ready_for, begins):
    fake = FakeInstallation(preset="recommended-v2", signals={"source": "kubelet"})
    fake.readyz["remarks"], fake.metrics = [*Measured().remarks(["cpu", "memory", "io"])], FRESH.replace("1", "0")
    fake.readyz["remarkCauses"] = ["signals"] * len(fake.readyz["remarks"])
    fake.readyz["awaitsSignals"] = True
    (ready,) = (one for one in fake.pod["status"]["conditions"] if one["type"] == "Ready")
    ready["lastTransitionTime"] = rfc3339(NOW - ready_for)

    report = fake.report("signals")

    assert report.startswith(begins)
    assert ("unchecked" in report) == (ready_for > 60)


@pytest.mark.parametrize(("calls", "seen"), [(0, "were placed while it ran: default/past\n"), (1, "No problems")])
def test_pods_placed_without_any_call(calls, seen):
    fake = FakeInstallation()
    fake.objects += [raw_pod("past", bound_at=NOW - 600), raw_pod("just-now", bound_at=NOW - 1)]
    fake.metrics += f'bayplan_extender_request_seconds_count{{verb="filter"}} {calls}\n'

    assert seen in fake.report("scope")


def test_suspended_cron_job_comes_before_its_overdue_run():
    fake = FakeInstallation()
    fake.named("CronJob", "bayplan-descheduler")["spec"]["suspend"] = True
    fake.run["at"] = rfc3339(NOW - 3600)

    report = fake.report("descheduler")

    assert report.index("is suspended") < report.index("last run was 1h")


@pytest.mark.parametrize(
    ("ends", "seen"),
    [(["Failed", "Complete"], "No problems"), (["Complete", "Failed"], "job/j1"), (["none"], "no pod has started")],
)
def test_newest_job_decides(ends, seen):
    fake = FakeInstallation()
    owners = [owner_reference(fake.named("CronJob", "bayplan-descheduler"))]
    for number, end in enumerate(ends):
        status = {"conditions": [{"type": end, "status": "True"}]}
        job = raw_object("batch/v1", "Job", f"j{number}", namespace=NAMESPACE, status=status)
        job["metadata"] |= {"ownerReferences": owners, "creationTimestamp": rfc3339(NOW - 200 + number)}
        fake.objects.append(job)

    assert seen in fake.report("descheduler")


@pytest.mark.parametrize(
    ("earlier", "seen"),
    [
        ({"active": 1}, "No problems"),
        ({"completionTime": rfc3339(NOW - 10)}, "No problems"),
        ({"completionTime": rfc3339(NOW - 30)}, "another descheduler leads"),
    ],
)
def test_run_may_give_way_to_an_earlier_one_that_is_still_at_work(earlier, seen):
    fake = FakeInstallation()
    owners = [owner_reference(fake.named("CronJob", "bayplan-descheduler"))]
    for age, status in ((40, earlier), (20, {"conditions": [{"type": "Failed", "status": "True"}]})):
        job = raw_object("batch/v1", "Job", f"j{age}", namespace=NAMESPACE, status=status)
        job["metadata"] |= {"ownerReferences": owners, "creationTimestamp": rfc3339(NOW - age)}
        fake.objects.append(job)
    ended = {
        "phase": "Failed",
        "containerStatuses": [{"name": "descheduler", "state": {"terminated": {"exitCode": 4}}}],
    }
    pod = raw_object("v1", "Pod", "run", namespace=NAMESPACE, spec={"containers": []}, status=ended)
    pod["metadata"]["ownerReferences"] = [owner_reference(job)]
    fake.objects.append(pod)

    assert seen in fake.report("descheduler")


def test_pod_on_a_lost_node_points_to_the_node_and_not_to_logs():
    fake = FakeInstallation()
    fake.readyz, fake.pod["spec"]["nodeName"] = None, "n1"
    fake.pod["status"]["conditions"] = [
        {"type": "Ready", "status": "False"},
        {"type": "ContainersReady", "status": "True"},
    ]

    report = fake.report("extender")

    assert "kubectl describe node n1" in report
    assert "logs" not in report


def test_pod_that_is_not_ready_says_why():
    fake = FakeInstallation()
    waiting = {"name": "extender", "state": {"waiting": {"reason": "ImagePullBackOff"}}}
    fake.pod["status"] = {"phase": "Pending", "containerStatuses": [waiting]}

    assert "is Pending and not Ready\n     container extender waits: ImagePullBackOff" in fake.report("extender")


@pytest.mark.parametrize(
    ("schedule", "minutes"), [("*/2 * * * *", 2), ("5,35 * * * *", 60), ("@daily", 1440), ("* 9-17 * * 1-5", 10080)]
)
def test_longest_gap_of_a_schedule(schedule, minutes):
    assert workloads.longest_gap(schedule) == 60 * minutes


@pytest.mark.parametrize(("percentage", "nodes", "searched"), [(10, 100, 100), (0, 1000, 420), (0, 6000, 300)])
def test_nodes_searched_as_by_kube_scheduler(percentage, nodes, searched):
    assert nodes_searched(percentage, nodes) == searched


@pytest.mark.parametrize(
    "text", ["", "[", b"\xff", "kind: Pod", "{kind: KubeSchedulerConfiguration, extenders: [{httpTimeout: 5}]}"]
)
def test_unreadable_scheduler_configuration_is_unchecked(text):
    with pytest.raises(CannotCheckError, match=r"given\.yaml cannot be read: \S"):
        scheduler_config.parse_configuration(text, "given.yaml")


def test_file_is_found_through_a_separate_argument_a_sub_path_and_items():
    volume = {"name": "v", "configMap": {"name": "mine", "items": [{"key": "key", "path": "inner"}]}}
    spec = {
        "args": ["--policy", "/p.yaml"],
        "volumeMounts": [{"name": "v", "mountPath": "/p.yaml", "subPath": "inner"}],
    }
    container = InstalledContainer(kind="", workload={}, pod_spec={"volumes": [volume]}, spec=spec)

    assert container.config_map_of(container.option("--policy")) == ("mine", "key")


def test_unusable_kubeconfig_ends_with_5(tmp_path):
    (tmp_path / "config").write_text("{}")

    assert CliRunner().invoke(main, ["doctor", f"--kubeconfig={tmp_path / 'config'}"]).exit_code == 5


@pytest.mark.parametrize("cause", ["gaps", "stale", "no-series", "signals"])
@pytest.mark.parametrize(("source", "advice"), [("metrics-server", "kubectl top"), ("kubelet", "stats/summary")])
def test_advice_on_missing_values_suits_the_source_of_load(source, advice, cause):
    cpu = {"node": "usage", "pod": "usage", "podPer": "allocatable"}
    fake = FakeInstallation(signals={"source": source, "resources": {"cpu": cpu}})
    fake.readyz["remarks"] = ["cpu.node: no series for 1 of 3 nodes"]
    fake.readyz["remarkCauses"] = [cause]
    fake.metrics = FRESH

    report = fake.report("signals")

    assert advice in report.partition("reports:")[2]
    assert not [word for word in ("exporter", "scrap", "correct the query") if word in report]
