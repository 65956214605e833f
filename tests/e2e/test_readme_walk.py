"""A reader installs Bayplan as the README says, and gets all that it promises within the manual's times.

In that walk, the cluster has every trouble from the start, each in a pool of its own. Once Bayplan is installed,
nothing is back-dated, restarted or labelled. Prometheus has one sample a minute, as with its community chart.
A shorter walk follows docs/install.md, which shows the output of the same commands.
"""

import contextlib
import itertools
import re
import textwrap
import time

import pytest
import yaml

from controlplane.observer import Observer
from controlplane.waiting import wait_until
from policies.model.loading import load, load_preset
from policies.model.presets import DEFAULT_PRESET
from tests.e2e.drain_trials import gaps_in
from tests.e2e.hosting.cluster import CONTROL, INTERNAL, SHOP, empty_cluster
from tests.e2e.hosting.installation import Installation
from tests.e2e.hosting.troubles import RESERVED, Workload, bring_about, jobs_cluster, place
from tests.e2e.hosting.usage import SERVICE
from tests.manifests import NAMESPACE
from tests.nodes import guide
from tests.samples import ValuesEdit, samples_in, steps_in
from tests.scenarios.combinations import manual

pytestmark = [pytest.mark.long_installation, pytest.mark.alone, pytest.mark.timeout(2700)]

SYSTEM = "kube-system"
# By the numbers of a pool's nodes.
POOLS = {
    (1, 2): (Workload("encoder", (1,), use=3), Workload("search", (1,), use=2.4), Workload("api", (1,), use=2.4)),
    (3, 4, 5): (
        Workload(SERVICE, (3, 4), requests=5, use=2.4),
        Workload("thumbnails", (4,), use=4),
        Workload("reports", (5,), requests=4),
    ),
    (6, 7): (Workload("web", (6,), requests=3), Workload("orders", (7,), requests=3), Workload("trainer", (), 6)),
    (8, 9): tuple(Workload(app, (8,), use=2.6, namespace=INTERNAL) for app in ("chat", "wiki", "mail")),
    (10, 11): (
        Workload("checkout", (10,)),
        Workload("coredns", (11, 11), namespace=SYSTEM, priority_class="system-cluster-critical"),
    ),
}
OVERLOADED, SLOW, UNLISTED, WITH_CHECKOUT, WITH_DNS = (f"node-{number}" for number in (1, 4, 8, 10, 11))
ASSESS, INSTALL, UPGRADE = guide.quick_start()
ENFORCE, *FURTHER_BLOCKS = guide.readme_values()
STATUS, DOCTOR = "bayplan status", "bayplan doctor"
SET_OBJECTIVE = guide.readme_command("bayplan.dev/latency")
# The README leaves these to the pages of the tasks.
DRAIN = "kubectl drain NODE --ignore-daemonsets"
PLANS = f"kubectl -n {NAMESPACE} get placementplans"
HOLDS = f"kubectl -n {NAMESPACE} get evictionholds"
TO_OBSERVE, TO_ACT = 180, 120  # the README's minutes
TO_CURE = 300
SCRAPE_INTERVAL = 60
TO_RELIEVE = manual.stated_seconds(manual.prometheus_row(SCRAPE_INTERVAL), manual.OVERLOAD)
TO_PROTECT = manual.stated_seconds(manual.prometheus_row(SCRAPE_INTERVAL), manual.OBJECTIVE)
_CONTROL_ROLE = "node-role.kubernetes.io/control-plane"


@pytest.fixture
def reader(layout, binaries, tmp_path):
    managed = layout == "webhook"
    provider = {"eks.amazonaws.com/nodegroup": "main"} if managed else {}
    workers = {f"node-{number}": pool_label(pool) for pool in POOLS for number in pool}
    with (
        empty_cluster(binaries, ["system", *workers, *([] if managed else [CONTROL])]) as cluster,
        contextlib.ExitStack() as stack,
    ):
        stack.callback(setattr, cluster.kubelets, "grace_seconds", 0)
        cluster.kubelets.add_node("system", provider)
        for name, labels in workers.items():
            add_tainted_node(cluster, name, provider | labels, RESERVED)
        if not managed:
            add_static_scheduler(cluster)
        add_workloads(cluster)
        cluster.kubelets.usage.sample_interval = SCRAPE_INTERVAL
        prometheus = stack.enter_context(cluster.prometheus())
        pods = stack.enter_context(Observer(cluster.api, "/api/v1/pods"))
        yield Reader(Installation(cluster, guide.Checkout(tmp_path, cluster.plane)), pods)
        assert seconds_between_samples(prometheus) == {SCRAPE_INTERVAL}


def seconds_between_samples(prometheus):
    """Return the intervals of one series in the last hour, which covers both the back-filled past and the walk."""
    samples = prometheus.samples(f'machine_memory_bytes{{node="{OVERLOADED}"}}[1h]')
    return {later - earlier for (earlier, _), (later, _) in itertools.pairwise(samples)}


def pool_label(pool):
    return {"pool": f"from-{pool[0]}"}


def add_tainted_node(cluster, name, labels, taint):
    cluster.kubelets.add_node(name, labels)
    cluster.api.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": [taint]}})


def add_static_scheduler(cluster):
    """Add a control-plane host with kube-scheduler's mirror pod, as kubeadm leaves it."""
    add_tainted_node(cluster, CONTROL, {_CONTROL_ROLE: ""}, {"key": _CONTROL_ROLE, "effect": "NoSchedule"})
    cluster.add_mirror_pod_of_scheduler()


def add_workloads(cluster):
    for namespace in (SHOP, INTERNAL):
        cluster.api.create("/api/v1/namespaces", {"metadata": {"name": namespace}})
    cluster.add_monitoring("system")
    cluster.start_scheduler()
    for pool, workloads in POOLS.items():
        for workload in workloads:
            place(cluster, workload, pool_label(pool))


@pytest.mark.parametrize("layout", ["webhook", "control-plane-host"])
def test_from_nothing_to_every_promise(reader, layout, subtests):
    at_first = {namespace: reader.pods_in(namespace) for namespace in (SHOP, INTERNAL, SYSTEM)}

    reader.install(layout)
    with subtests.test("it shows what would move, and moves nothing"):
        observed = (rf"{node} -> .*only observed" for node in (OVERLOADED, UNLISTED, "node-[67]"))
        reader.look(f"{STATUS} -o wide", "State: observing", *observed, within=TO_OBSERVE)
        assert {namespace: reader.pods_in(namespace) for namespace in at_first} == at_first
    with subtests.test("doctor is clean while it observes"):
        reader.check_doctor()

    with subtests.test("the list enforce lets it act"):
        assert f"Bayplan acts in {SHOP}," in reader.paste(ENFORCE)
        reader.look(STATUS, "State: acting", within=TO_ACT)
    reader.run(SET_OBJECTIVE)
    with subtests.test("a Pending pod gets a node"):
        reader.look(PLANS, "Completed .* every wanted pod is bound")
        assert reader.cluster.nodes_of(SHOP, "trainer") in (["node-6"], ["node-7"])
    with subtests.test("an overloaded node is relieved"):
        only_unlisted_is_overloaded = rf"Overloaded nodes: 1 of .*\n +{UNLISTED} "
        a_pod_has_moved = rf"Last moves: .*\n.* {SHOP}/(?!.*observed)"
        reader.look(STATUS, only_unlisted_is_overloaded, a_pod_has_moved, within=TO_RELIEVE)
        assert reader.cluster.kubelets.usage.sample(OVERLOADED, time.time()).pressure == 0
    with subtests.test("a service is protected"):
        reader.look(STATUS, "Objectives: 1 met", f"moved its neighbour {SHOP}/thumbnails", within=TO_PROTECT)
        assert reader.cluster.nodes_of(SHOP, "thumbnails") != [SLOW]
    with subtests.test("a drain causes no downtime"):
        reader.drain(WITH_CHECKOUT, f"{SHOP} +checkout")
    with subtests.test("the closer looks and the pause work"):
        reader.look_closer()
    with subtests.test("an unlisted namespace is observed, and untouched"):
        assert any("would have left already" in reader.explain(INTERNAL, one.app) for one in POOLS[8, 9])
        assert [reader.pods_in(one) for one in (INTERNAL, SYSTEM)] == [at_first[INTERNAL], at_first[SYSTEM]]
    with subtests.test("doctor is clean while it acts"):
        reader.check_doctor()
    with subtests.test("CoreDNS is drained without downtime once its namespace is named"):
        reader.drain_add_on()
    with subtests.test("no workload was ever without a Ready pod"):
        assert reader.gaps() == {}
    assert [line for line in reader.installation.warnings() if "state: paused" not in line] == []
    with subtests.test("the README's other blocks keep Prometheus and the list"):
        for block in FURTHER_BLOCKS:
            reader.paste(block)


@pytest.mark.expects_blind("Ready nodes have fresh signals")  # the stand-in kubelets back-date their first samples
def test_pages_show_the_real_output_of_an_installation_and_its_first_move(binaries, tmp_path):
    with jobs_cluster(binaries) as cluster:
        bring_about(cluster, guide.RELIEVE)
        installation = Installation(cluster, guide.Checkout(tmp_path, cluster.plane))

        follow(installation, guide.section("3."))
        _, written = (tmp_path / "values.yaml").read_text().split("\n", 1)  # the first line has a checksum
        assert written.replace(guide.REGISTRY, "registry.example/team") in guide.section("3.")
        for heading in ("4.", "5.", "6.", "7."):
            follow(installation, guide.section(heading))
        (events,) = samples_in(guide.read("docs/how-it-works.md"))
        wait_for_sample(installation, events)
        follow(installation, guide.section("Change a setting"))
        installation.wait_for_policy()


def follow(installation, section):
    """Make a section's edits, and run its commands. Each must print what the page shows."""
    for step in steps_in(section):
        if isinstance(step, ValuesEdit):
            installation.checkout.paste_values(step.text)
        elif step.command.startswith("helm upgrade"):
            assert step.matches(installation.upgrade(step.command)), step
        elif step.command == STATUS or " get " in step.command:
            wait_for_sample(installation, step)
        else:
            assert step.matches(installation.checkout.run(step.command)), step


def wait_for_sample(installation, sample):
    def is_shown():
        _, printed = installation.checkout.attempt(sample.command)
        return sample.matches(printed)

    wait_until(is_shown, sample.command, timeout=TO_OBSERVE, interval=5, seen=installation.log_tails)


class Reader:
    """Somebody who types what the README and `assess` say. `pods` watches all pods."""

    def __init__(self, installation, pods):
        self.installation, self.cluster, self.run = installation, installation.cluster, installation.checkout.run
        self._pods, self._doctor = pods, DOCTOR
        self._values = installation.checkout.folder / "values.yaml"
        self._prometheus = None  # the address that `assess` has found

    def install(self, layout):
        """Run the first two commands, and give kube-scheduler the lines that `assess` prints, if any."""
        screen = self.run(ASSESS).replace(f"{guide.ROOT}/", "")  # it names the chart that came with the command
        assert INSTALL in screen
        assert UPGRADE in screen
        written = yaml.safe_load(self._values.read_text())
        assert written["layout"] == layout
        self._prometheus = written["assessed"]["signals"]["prometheus"]["url"]
        assert self._prometheus != load_preset(DEFAULT_PRESET).policy.signals.prometheus.url

        assert "Bayplan only observes" in self.run(INSTALL)
        lines = re.search(r"(?ms)^ *apiVersion: kubescheduler.*?ignorable.*?$", screen)
        assert bool(lines) == (layout != "webhook")
        if lines:
            configuration = yaml.safe_load(textwrap.dedent(lines[0]))
            assert configuration == yaml.safe_load(guide.readme_yaml("KubeSchedulerConfiguration"))
            self.cluster.start_scheduler(configuration)
            (self.installation.checkout.folder / "scheduler.yaml").write_text(textwrap.dedent(lines[0]))
            self._doctor = guide.readme_command("--scheduler-config")

    def paste(self, text):
        """Append a block to values.yaml and upgrade, which must lose nothing; return what Helm printed."""
        self.installation.checkout.paste_values(text)
        printed = self.installation.upgrade(UPGRADE)

        policy = load(self.installation.policy_text(), file="policy.yaml").policy
        assert (policy.signals.prometheus.url, [*policy.enforce]) == (self._prometheus, [SHOP])
        return printed

    def look(self, command, *patterns, within=TO_CURE):
        """Repeat a command until it succeeds and shows all the patterns."""

        def is_shown():
            code, printed = self.installation.checkout.attempt(command)
            return code == 0 and all(re.search(one, printed) for one in patterns)

        wait_until(is_shown, f"{patterns}", timeout=within, interval=10, seen=self.installation.log_tails)

    def check_doctor(self):
        """Check that `doctor` has at most notes."""
        assert "No problems found" in self.run(self._doctor)

    def drain(self, node, held):
        """Drain a node, see that a pod was held, and open the node again."""
        assert "a replacement starts first" in self.run(DRAIN.replace("NODE", node))
        self.look(HOLDS, rf"{held}\S+ +{node} +Done +0 ", within=60)
        self.run(f"kubectl uncordon {node}")

    def drain_add_on(self):
        """Name kube-system for drains alone, and drain the node with both replicas of CoreDNS."""
        readme_only = self._values.read_text()
        self.paste(f"drains: {{enforce: [{SYSTEM}]}}\n")
        self._values.write_text(readme_only)  # the README's CronJob could not serve that list
        self.installation.wait_for_policy()
        self.drain(WITH_DNS, f"{SYSTEM} +coredns")

        assert self.cluster.nodes_of(SYSTEM, "coredns") == [WITH_CHECKOUT] * 2
        account = f"--as=system:serviceaccount:{NAMESPACE}:bayplan-descheduler"
        may_evict = f"kubectl auth can-i create pods --subresource=eviction -n {SYSTEM} {account}"
        assert self.installation.checkout.attempt(may_evict) == (0, "yes\n")
        self.run(STATUS)
        self.check_doctor()

    def explain(self, namespace, app):
        """Return what the README's command says about an app's only pod."""
        (pod,) = self.cluster.pods(namespace, app)
        name = f"{namespace}/{pod['metadata']['name']}"
        return self.run(guide.readme_command("explain pod").replace("NAMESPACE/NAME", name))

    def look_closer(self):
        """Explain a move, read the report, and pause."""
        assert "Why it is here" in self.explain(SHOP, "thumbnails")
        gains = ("ended 1 overload", "restored 1 objective", "made room for 1", "prevented 1 outage", "made 3 moves")
        self.look("bayplan report", *(f"Bayplan {one}" for one in gains))
        assert "State: paused" in self.run(guide.readme_command("bayplan pause"), STATUS)
        assert "State: paused" not in self.run(guide.readme_command("bayplan resume"), STATUS)
        assert {OVERLOADED, SLOW} <= {one.get("node") for one in self.installation.page()["decisions"]}

    def pods_in(self, namespace):
        """Return all that a move would change of a namespace's pods."""
        pods = self.cluster.api.items(f"/api/v1/namespaces/{namespace}/pods")
        return [(*map(pod["metadata"].get, ("uid", "labels", "annotations")), pod["spec"]) for pod in pods]

    def gaps(self):
        """Return the seconds for which workloads have had no Ready pod."""
        return gaps_in(one for one in self._pods.changes if "app" in one.body["metadata"].get("labels", {}))
