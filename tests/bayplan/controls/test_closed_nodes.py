"""What `give-back`, `doctor`, `status` and a single run do about consolidation and its closed nodes."""

import math
from contextlib import nullcontext

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from descheduler.consolidation.controller import SINGLE_RUN
from descheduler.process.config import DeschedulerConfig
from descheduler.process.rejected_policy import report_rejected_policy
from descheduler.process.service import Process
from descheduler.solver.opening import open_solver
from policies.values.cluster import CLOSED_TAINT
from policies.values.handover import ClosedNode, ConsolidationReport, StayingNode, format_time
from policies.values.pods import OPENED_AT, OPENED_BECAUSE
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from simulator.prometheus import simulated_reader
from simulator.services import OWN, policy_file
from sources.kube.report.consolidation import encode_consolidation
from tests.bayplan.controls.closed_nodes import FINE, autoscaler, closed, node_pool
from tests.bayplan.fake_installation import FakeInstallation
from tests.bayplan.status.installation import REPORT, status
from tests.builders import NOW
from tests.manifests import LOOP, component
from tests.raw import raw_object
from tests.scenarios.consolidation.closing import POLICY, SpareNode, rights_with

RESTING = {"metadata": {"annotations": {OPENED_AT: format_time(NOW), OPENED_BECAUSE: "not-removed"}}}


@pytest.fixture
def site(monkeypatch):
    with SpareNode() as site:
        monkeypatch.setattr(
            "bayplan.controls.give_back.cluster_connection", lambda _: nullcontext(site.server.connect("admin"))
        )
        yield site


def give_back(*flags):
    result = CliRunner().invoke(main, ["give-back", *flags], catch_exceptions=False)
    return result.exit_code, result.output.splitlines()[-1]


def test_give_back_opens_nodes_and_ends_their_rests(site):
    site.change_node(closed(site.server.now() + 600))
    site.change_node(RESTING, "n1")

    results = [give_back(*flags) for flags in (["--only=pods"], ["--dry-run"], [], ["--only=nodes"])]

    lines = ["No pod is detached", "node n2 would be opened", "node n2 was opened", "No node is closed"]
    assert results == [(0, line) for line in lines]
    assert (site.taints(), [site.node(name)["metadata"].get("annotations") or {} for name in ("n1", "n2")]) == (
        ["gpu"],
        [{}, {}],
    )


@pytest.mark.parametrize(
    ("method", "expected"), [("GET", (0, "Nodes were skipped: you")), ("PATCH", (1, "node n2 is still closed"))]
)
def test_give_back_without_a_right_to_nodes(site, method, expected):
    site.change_node(closed(site.server.now() + 600))
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method=method, path="*/nodes*", times=math.inf)

    code, line = give_back()

    assert (code, line[:23]) == expected


def run_once(site, **plan):
    config = DeschedulerConfig(
        api=site.server.connect("once", rights_with("surge", "consolidation")),
        policy=policy_file(yaml.safe_dump(POLICY | {"plan": plan})),
        open_signals=lambda policy, seen: simulated_reader(policy, site.cluster.scraper, seen, site.cluster.clock),
        namespace=OWN,
        holder="once",
        clock=site.cluster.clock,
        open_solver=lambda section: open_solver(section, resident=False),
    )
    process = Process(config)
    process.run_once()
    return process.planned


def test_single_run_closes_no_node_and_says_so(site):
    planned = run_once(site, consolidation={"mode": "enforce", "quietFor": "0s"})

    assert planned.detail == f"1 node could be emptied in 3 moves; {SINGLE_RUN}"
    assert (site.taints(), site.evicted(), site.report().waiting) == ([], [], SINGLE_RUN)


def test_single_run_and_a_rejected_policy_open_what_was_left_closed(site):
    site.change_node(closed(site.server.now() + 600))
    run_once(site)
    assert (site.taints(), site.cause()) == (["gpu"], "abandoned")

    site.change_node(closed(site.server.now() + 600))
    report_rejected_policy(site.server.connect("a"), "bad", namespace=OWN, holder="a")
    assert (site.taints(), site.cause()) == (["gpu"], "policy-rejected")


def test_annotations_are_removed_once_they_have_expired(site):
    site.change_node(merged(RESTING, {"metadata": {"annotations": {OPENED_AT: format_time(NOW - 3 * 86400)}}}))

    run_once(site)

    assert not site.node()["metadata"].get("annotations")


def test_status_shows_the_answer_and_the_closed_nodes(api):  # the fixture
    nodes = ClosedNode(name="n2", deadline=NOW + 600, pods=2), ClosedNode(name="n3", deadline=NOW - 5, pods=0)
    found = ConsolidationReport(
        at=NOW - 30, mode="enforce", node_count=3, moves=12, closed=nodes, waiting="n1 was added"
    )
    api.answers["deschedulerreports"] = {"status": REPORT | {"consolidation": encode_consolidation(found)}}

    assert (
        "Consolidation (enforce, 30 s ago): 3 nodes could go, for 12 moves\n"
        "n2 closed, 2 pods left; opens again in 10 min\n"
        "n3 closed, empty, waits for the autoscaler; past its deadline\n"
        "Waiting: n1 was added"
    ) in status()


def test_status_says_why_no_node_could_go(api):  # the fixture
    node = StayingNode(name="n2", reason="pdb", pod="logs/agent", message="it allows 0")
    found = ConsolidationReport(at=NOW, mode="observe", staying=(node,), staying_by_reason={"pdb": 2, "margin": 1})
    api.answers["deschedulerreports"] = {"status": REPORT | {"consolidation": encode_consolidation(found)}}

    assert "2 nodes kept (pdb), such as n2: logs/agent: it allows 0\n1 node kept (margin)" in status()


class Consolidating(FakeInstallation):
    """An installation with the component, but for some kinds of its objects."""

    def __init__(self, *, mode="enforce", layout=LOOP, without=(), node=None, more=()):
        super().__init__(layout, enforce=["*"], plan={"consolidation": {"mode": mode}})
        self.objects += [*(raw for raw in component("consolidation") if raw["kind"] not in without), *more]
        pool = {"metadata": {"labels": {"karpenter.sh/nodepool": "general"}}}
        self.named("Node", "n1").update(merged(self.named("Node", "n1"), merged(pool, node or {})))

    def request(self, method, path, *, query=None, **options):
        """Answer as the fake does, which forms every plural with an s and knows no selector."""
        return super().request(method, path.replace("policies", "policys"), query=query, **options)


def other_descheduler(point, plugin, **args):
    profile = {"pluginConfig": [{"name": plugin, "args": args}], "plugins": {point: {"enabled": [plugin]}}}
    policy = {"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy", "profiles": [profile]}
    raw = raw_object("v1", "ConfigMap", "descheduler", namespace="kube-system")
    return raw | {"data": {"policy.yaml": yaml.safe_dump(policy)}}


TAINTS = "deschedule", "RemovePodsViolatingNodeTaints"


@pytest.mark.parametrize(
    ("installation", "expected"),
    [
        ({"more": [node_pool(consolidationPolicy="WhenEmpty")], "node": closed(NOW)}, FINE),
        ({"mode": "observe", "without": ["ClusterRoleBinding"], "more": [node_pool()]}, FINE),
        ({"without": ["ClusterRoleBinding"]}, "error [eviction] plan.consolidation.mode is enforce, but bayplan-desch"),
        (
            {"without": ["ValidatingAdmissionPolicy"]},
            "error [eviction] bayplan-descheduler may patch any field of a node",
        ),
        ({"layout": "base"}, "closes no node, as it runs only once"),
        ({"mode": "off", "node": closed(NOW - 600)}, "take no pods: n1\n   fix: bayplan give-back --only nodes"),
        ({"node": RESTING}, "no autoscaler removed the nodes that it emptied: n1"),
        ({"more": [autoscaler()]}, "kube-system/cluster-autoscaler drains nodes up to 50% requested"),
        ({"more": [autoscaler("--scale-down-utilization-threshold", "0.7")]}, "up to 70% requested"),
        ({"more": [autoscaler("--scale-down-utilization-threshold=0.15")]}, FINE),
        ({"more": [node_pool()]}, "Karpenter packs the NodePool general too"),
        ({"more": [node_pool(consolidateAfter="Never")]}, "Karpenter never removes"),
        ({"more": [other_descheduler(*TAINTS)]}, f"add {CLOSED_TAINT.key} to excludedTaints"),
        ({"more": [other_descheduler(*TAINTS, excludedTaints=[CLOSED_TAINT.key])]}, FINE),
        ({"more": [other_descheduler("balance", "LowNodeUtilization")]}, "disable LowNodeUtilization there"),
    ],
)
def test_doctor(installation, expected):
    assert expected in Consolidating(**installation).report("eviction")
