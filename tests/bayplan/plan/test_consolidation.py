"""What `plan solve --consolidate`, `assess` and `explain` say about the nodes that could go."""

import json
import subprocess
import sys
from dataclasses import replace

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from policies.buoyancy.expected_use import HISTORY_POINTS
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import SAFE_VOLUMES, SCALE_DOWN_DISABLED
from policies.values.signals import Confidence, NodeStanding
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.plan.opted_in import opted_in
from tests.builders import NOW
from tests.descheduler.consolidation import clusters
from tests.descheduler.consolidation.clusters import QUARTER_FULL


def cluster_of(*layout, **changes):
    return opted_in(clusters.cluster_of(*layout, **changes))


def under_karpenter(*pdbs, **daemon):
    return opted_in(clusters.under_karpenter(*pdbs, **daemon))


PINNED = cluster_of(pods={"web-0": {"local_storage": ("data",)}, "db-0": {"ready_since": NOW - 20}})
THREE = cluster_of({"n1": "web", "n2": "web", "n3": "web"})
LISTED = 'preset: recommended-v2\nenforce: ["*"]'
OBSERVE = "plan: {consolidation: {mode: observe}}"


@pytest.fixture
def run(tmp_path):
    """Run a command in which FILE stands for a snapshot, and return its text or JSON."""

    def invoke(command, saved=None, *, policy=None, code=Exit.OK):
        saved = saved or cluster_of()
        write_snapshot(saved if isinstance(saved, Snapshot) else Snapshot(cluster=saved), tmp_path / "saved")
        arguments = [str(tmp_path / "saved") if word == "FILE" else word for word in command.split()]
        if policy is not None:
            (tmp_path / "policy").write_text(f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n{policy}\n")
            arguments += ["--policy", str(tmp_path / "policy")]
        runner = CliRunner(env={"KUBECONFIG": None, "BAYPLAN_POLICY": None})
        result = runner.invoke(main, arguments, catch_exceptions=False)
        assert result.exit_code == code, result.output
        return json.loads(result.stdout) if "-ojson" in arguments else " ".join(result.output.split())

    return invoke


@pytest.mark.parametrize("policy", [None, "preset: recommended-v2", "plan: {solver: command, command: [nothing]}"])
def test_the_nodes_and_moves_are_printed_with_any_policy(run, policy):
    found = run("plan solve --consolidate FILE --time-limit 20s --seed 7 -ojson", policy=policy)

    answer = found["consolidation"]
    assert (len(answer["nodes"]), answer["moves"], answer["margin"], answer["basis"]) == (2, 4, 0.1, "requests")
    assert answer["bound"]["nodes"] >= 2
    assert {step["from"] for step in found["plan"]} == set(answer["nodes"]) == QUARTER_FULL.keys() - answer["stays"]


def test_the_table_names_the_pins_and_the_time_that_the_limits_need(run):
    slow = "plan: {consolidation: {limits: [{scope: cluster, max: 1, window: 1h}]}}"

    text = run("plan solve --consolidate FILE", PINNED, policy=slow)

    assert text.startswith("2 of 4 nodes could be emptied with 4 moves")
    assert "would take 3 h or more Load is not measured, so this answer uses requests alone" in text
    assert "n1 default/web-0 local-storage local storage on n1: data n2 default/db-0 min-age (for now)" in text


def test_a_number_of_nodes_can_be_asked_for(run):
    text = run("plan solve --consolidate FILE --max-nodes 1")

    assert text.startswith("1 of 4 nodes could be emptied with 2 moves")
    assert "Only answers with at most 1 node were considered" in text
    assert "--max-nodes needs --consolidate" in run("plan solve FILE --max-nodes 1", code=2)


def test_a_large_answer_is_summed_up(run):
    cluster = cluster_of({f"n{at}": f"solo{at}" for at in range(40)} | {f"spare{at}": "" for at in range(12)})

    text = run("plan solve --consolidate FILE", cluster)

    assert text.startswith("12 of 52 nodes could go without a move")
    assert "and 7 more (-o json)" in text
    assert "ready-floor 40 40 default/solo0-0: 0 Ready replicas" in text
    assert "solo1-0" not in text


def test_the_settings_that_lift_pins_are_named(run):
    solo = cluster_of({"n1": "one", "n2": "two"})

    assert "What to try eviction.surge" in run("plan solve --consolidate FILE", solo, policy=OBSERVE)
    assert "eviction.surge lets" not in run("plan solve --consolidate FILE", solo, policy="preset: recommended-v2")
    assert f"What to try The pod annotation {SAFE_VOLUMES}" in run("plan solve --consolidate FILE", PINNED)
    assert "plan.consolidation.margin is 10%" in run("plan solve --consolidate FILE")


@pytest.mark.parametrize("option", ["--order frozen", "--price 0", "--solver bayplan", "--no-curve"])
def test_options_for_pending_pods_are_refused(run, option):
    assert "not to --consolidate" in run(f"plan solve --consolidate FILE {option}", code=Exit.USAGE)


def test_pods_of_another_scheduler_pin_only_once_some_are_enrolled(run):
    other = {"scheduler_name": "default-scheduler"}
    before = cluster_of(pods=dict.fromkeys(("web", "api", "db"), other))
    partly = cluster_of(pods={"web": other})

    assumed = run("plan solve --consolidate FILE -ojson", before, policy=LISTED)["consolidation"]
    mixed = run("plan solve --consolidate FILE -ojson", partly, policy=LISTED)["consolidation"]

    assert (len(assumed["nodes"]), "enforce lists every namespace" in assumed["notes"][-1]) == (2, True)
    assert (mixed["nodes"], {pin["rail"] for pin in mixed["pins"]}) == (["n4"], {"scope"})


def test_a_closed_node_is_part_of_the_answer(run):
    cluster = cluster_of(nodes={"n4": {"taints": (CLOSED_TAINT,)}})

    assert run("plan solve --consolidate FILE -ojson", cluster)["consolidation"]["nodes"][0] == "n4"
    assert "it is closed" in run("explain node n4 --snapshot FILE", cluster, policy=OBSERVE)


@pytest.mark.parametrize(("rise", "nodes"), [(0.5, 1), (1.8, 0)])
def test_a_snapshots_history_counts_even_when_masked(run, rise, nodes):
    standings = {name: NodeStanding(node=name, confidence=Confidence.FULL, scores={"cpu": 0.1}) for name in THREE.nodes}
    saved = Snapshot(
        cluster=THREE,
        standings=standings,
        use={"cpu": dict.fromkeys(THREE.pods, 0.2)},
        deviations={"cpu": {"uid-web-0": (rise, *[0.0] * (HISTORY_POINTS - 1))}},
    )

    found = run("plan solve --consolidate FILE -ojson", mask(saved, salt="s"), policy="preset: recommended-v2")

    assert (len(found["consolidation"]["nodes"]), found["consolidation"]["basis"]) == (nodes, "load")


def test_a_masked_snapshot_still_protects_a_node_from_the_autoscaler(run):
    cluster = cluster_of(nodes={name: {"annotations": {SCALE_DOWN_DISABLED: "true"}} for name in QUARTER_FULL})

    assert not run("plan solve --consolidate FILE -ojson", mask(Snapshot(cluster=cluster), salt="s"))["plan"]


def test_assess_says_which_nodes_could_go_and_what_pins_the_others(run, tmp_path):
    text = run(f"assess FILE --html {tmp_path / 'report'}", PINNED)
    answer = run("assess FILE -ojson", PINNED)["consolidation"]

    assert "2 of 4 nodes could be emptied with 4 moves (based on requests, with 10% left free)" in text
    assert "1 node blocked by the safety check local-storage, such as n1 by default/web-0" in text
    assert "<b>2 nodes fewer</b>" in (tmp_path / "report").read_text()
    assert (sorted(answer["nodes"]), [pin["lasting"] for pin in answer["pins"]]) == (["n3", "n4"], [True, False])


@pytest.mark.parametrize(("cores", "nodes"), [(1.0, 1), (2.5, 0)])
def test_assess_empties_no_node_into_overload(run, cores, nodes):
    use = {uid: cores for uid in THREE.pods if "web" in uid}
    pods = {uid: pod for uid, pod in THREE.pods.items() if uid in use}

    found = run("assess FILE -ojson", Snapshot(cluster=replace(THREE, pods=pods), use={"cpu": use}))

    assert (len(found["consolidation"]["nodes"]), found["consolidation"]["basis"]) == (nodes, "load")


def test_assess_says_why_no_node_could_go(run):
    cluster = cluster_of(nodes={name: {"annotations": {SCALE_DOWN_DISABLED: "true"}} for name in QUARTER_FULL})

    assert "4 nodes kept (protected), such as n1: " in run("assess FILE", cluster)


@pytest.mark.slow
def test_assess_answers_without_or_tools(tmp_path):
    write_snapshot(Snapshot(cluster=cluster_of()), tmp_path / "saved")
    code = "import sys; sys.modules['ortools'] = None\nfrom bayplan.cli import main\nmain(['assess', sys.argv[1]])"

    done = subprocess.run([sys.executable, "-c", code, tmp_path / "saved"], capture_output=True, text=True, check=True)

    assert "2 of 4 nodes could be emptied" in done.stdout


@pytest.mark.parametrize(
    ("subject", "words"),
    [
        ("pod default/web-0", "it blocks the removal of its node (local-storage)"),
        ("pod default/db-0", "it blocks the removal of n2 for now: too young"),
        ("pod default/api-0", "it does not block the removal of n1: no safety check keeps it there"),
        ("pod default/logs-n1", "it does not block the removal of n1: it goes with its node"),
        ("node n1", "it stays: its removal is blocked by 1 pod default/web-0 local-storage"),
        ("node n3", "it could go, for 2 moves"),
    ],
)
def test_explain_says_whether_a_pod_pins_and_a_node_could_go(run, subject, words):
    assert f"Consolidation {words}" in run(f"explain {subject} --snapshot FILE", PINNED, policy=OBSERVE)


def test_explain_leaves_consolidation_out_while_it_is_off(run):
    assert "consolidation" not in run("explain node n1 --snapshot FILE -ojson")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["plan solve --consolidate", "assess", "explain node n1 --snapshot"])
@pytest.mark.parametrize(
    ("cluster", "cause"),
    [
        (cluster_of({"n1": ""}, nodes={"n1": {"labels": {"node-role.kubernetes.io/etcd": "true"}}}), "control plane"),
        (under_karpenter({"disruptions_allowed": 0, "desired_healthy": 4}), "tolerate karpenter.sh/disrupted"),
        (cluster_of({"n1": "web web", "n2": "web web web"}), "the spread of Deployment default/web"),
    ],
)
def test_every_command_names_the_true_cause(run, command, cluster, cause):
    assert cause in run(f"{command} FILE", cluster, policy=OBSERVE)


def test_the_gain_of_lifting_a_daemon_sets_pdb_is_counted(run):
    text = run("plan solve --consolidate FILE", under_karpenter({"disruptions_allowed": 0, "desired_healthy": 4}))

    assert "No node could go now; 2 if default/logs may move let DaemonSet default/logs tolerate" in text
