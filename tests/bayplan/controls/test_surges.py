"""`bayplan give-back`, `explain` and the page's timeline, while a pod is detached."""

import math
import time

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from extender.page.timeline import describe_record
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged, timestamp
from tests.bayplan.explain.commands import POLICY
from tests.descheduler.moves.surge.steps import autoscale, unready
from tests.descheduler.surging import layout, pods, single, surge
from tests.sources.http_fake import serve
from tests.sources.kube.connections import kubeconfig
from tests.stored.running import Cluster


@pytest.fixture
def site(tmp_path):
    """A cluster that may surge; `bayplan` runs a command there, `explain` that command for its oldest pod."""
    site, cluster = single(), Cluster()
    cluster.server = site.server
    with serve(cluster):
        text = POLICY.replace("http://prometheus.monitoring:9090", cluster.url)
        (tmp_path / "policy").write_text(text + "eviction: {surge: {enabled: true}}\n")
        config, name = str(kubeconfig(tmp_path, cluster.url)), pods(site)[0]["metadata"]["name"]
        site.bayplan = lambda *words: CliRunner().invoke(main, [*words, "--kubeconfig", config], catch_exceptions=False)
        command = ("explain", "pod", f"default/{name}", f"--policy={tmp_path}/policy")
        site.explain = lambda *options: site.bayplan(*command, *options).output
        yield site


def test_give_back_returns_the_pod_and_closes_its_record_whatever_the_namespace(site):
    process = site.process()
    process.run()
    (moving,) = map(describe_record, process.keeper.read().records)
    lease = site.server.find("leases", "bayplan-descheduler", "bayplan-system")
    site.server.put(merged(lease, {"spec": {"renewTime": timestamp(time.time())}}))  # as the Date header has it

    results = [site.bayplan("give-back", *flags) for flags in (["--dry-run"], ["-n", "shop"], [])]

    (undone,) = map(describe_record, process.keeper.read().records)
    assert [one.exit_code for one in results] == [0, 0, 0]
    assert [one.stdout.partition(" ")[2] for one in results] == [
        "would be given back\n",
        "was given back\n",
        "pod is detached\n",
    ]
    assert "may start again; run `bayplan pause -n bayplan-system`" in results[1].stderr
    assert (layout(site), surge(site)["phase"]) == (["n1"], "Undone")
    assert (moving["kind"], undone["kind"]) == ("surging", "undone")


@pytest.mark.parametrize(("path", "code", "left"), [("*/evictionrecords*", 0, 1), ("*/pods/*", 1, 2)])
def test_give_back_needs_the_pods_but_not_the_records(site, path, code, left):
    site.process().run()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), path=path, times=math.inf)

    assert (site.bayplan("give-back").exit_code, len(layout(site))) == (code, left)


@pytest.mark.slow
def test_explain_says_whether_a_pod_can_surge_and_that_it_does(site):
    possible = site.explain()
    site.process().run()
    moving = site.explain()

    assert "How it would move\n  its replacement would start first" in possible
    assert "ready-floor" not in possible.partition("What would let it move")[0]
    assert "it is being replaced, and serves until the new pod is Ready" in moving


@pytest.mark.slow
def test_explain_names_a_service_that_prevents_a_surge(site):
    metadata, spec = {"name": "pinned", "namespace": "default"}, {"selector": pods(site)[0]["metadata"]["labels"]}
    site.server.put({"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec})

    assert "its replacement cannot start first: Service pinned selects on pod-template-hash" in site.explain()


def test_explain_names_an_autoscaler_that_would_keep_the_extra_pod(site):
    autoscale(site)

    assert "a plain eviction is preferred: HorizontalPodAutoscaler web" in " ".join(site.explain().split())


def test_give_back_says_why_a_pod_stays_detached(site):
    process = site.process()
    for after in (0, 10):
        process.run(after=after)
    unready(site, pods(site)[0])

    result = site.bayplan("give-back")

    assert (result.exit_code, layout(site)) == (1, ["n1 detached unready", "n2"])
    assert "is still detached: it is not Ready, and web-" in result.stdout


@pytest.mark.slow
def test_explain_offers_surging_for_a_single_replica(site, tmp_path):
    policy = tmp_path / "policy"
    policy.write_text(policy.read_text().replace("enabled: true", "enabled: false"))

    assert "if eviction.surge.enabled is true: clears ready-floor" in site.explain("-owide")


def test_give_back_lifts_the_steering_gate_or_says_that_it_could_not(site):
    spec = {"containers": [], "schedulingGates": [{"name": "bayplan.dev/steering"}]}
    site.server.put({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "new"}, "spec": spec})
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), path="*/pods/new")

    results = [site.bayplan("give-back", *flags) for flags in (["--dry-run"], [], [], [])]

    assert [(one.exit_code, one.stdout.splitlines()[0].partition(":")[0]) for one in results] == [
        (0, "the scheduling gate of default/new would be lifted"),
        (1, "default/new is still gated"),
        (0, "the scheduling gate of default/new was lifted"),
        (0, "No pod is detached"),
    ]
