"""`bayplan plan solve`: a whole attempt on a saved snapshot, what it prints, and how it fails."""

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner, Result

from bayplan.cli import main
from bayplan.exits import Exit
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot
from tests.bayplan.plan.opted_in import opted_in
from tests.descheduler.plans.problem.paper import paper_cluster

OBSERVES = "Bayplan only observes moves: enforce is empty."
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
plan: {solver: repaired, timeLimit: 5s, eviction: {minReadyReplicas: 0, minPodAge: 0s}}
"""


@pytest.fixture
def policy(tmp_path: Path) -> str:
    path = tmp_path / "policy.yaml"
    path.write_text(POLICY)
    return str(path)


@pytest.fixture
def snapshot(tmp_path: Path) -> str:
    path = tmp_path / "paper.json"
    write_snapshot(Snapshot(cluster=opted_in(paper_cluster())), path)
    return str(path)


def run(*arguments: str) -> Result:
    return CliRunner(env={"KUBECONFIG": None, "BAYPLAN_POLICY": None}).invoke(main, ["plan", "solve", *arguments])


def solved(*arguments: str) -> dict[str, Any]:
    result = run(*arguments, "--output", "json")
    assert result.exit_code == Exit.OK, result.output
    return json.loads(result.stdout)  # type: ignore[no-any-return]  # JSON has no types


@pytest.mark.parametrize("options", [(), ("--policy", "recommended-v2")])
def test_the_preset_covers_the_default_schedulers_pods(tmp_path: Path, options: tuple[str, ...]) -> None:
    cluster = opted_in(paper_cluster())
    pods = {uid: replace(pod, scheduler_name="default-scheduler") for uid, pod in cluster.pods.items()}
    path = tmp_path / "cluster.json"
    write_snapshot(Snapshot(cluster=replace(cluster, pods=pods)), path)

    plan = run(str(path), *options)
    node = CliRunner().invoke(main, ["explain", "node", "n2", f"--snapshot={path}", "--output=json", *options])

    assert "1 move would place default/pod4, but plan.eviction.minReadyReplicas is 1" in plan.stdout
    assert "ready-floor" in node.stdout
    assert "out of scope" not in plan.stdout + node.stdout


@pytest.mark.parametrize("solver", ["bayplan", "repaired"])
def test_the_papers_example_is_solved_and_explained(snapshot: str, policy: str, solver: str) -> None:
    found = solved(snapshot, "--policy", policy, "--solver", solver)

    assert [(step["action"], step["pod"], step["from"], step["to"]) for step in found["plan"]] == [
        ("move", "default/pod3", "n2", "n1"),
        ("place", "default/pod4", None, "n2"),
    ]
    assert found["proof"] == "improved-proven"
    assert [(row["name"], row["plan"], row["nothing"]) for row in found["vector"]] == [
        ("V[0]", 0, 0),
        ("U[0]", 0, 1),
        ("D", 1, 0),
    ]
    assert [(point["price"], point["placed"], point["disruptions"]) for point in found["curve"]] == [
        (3, 1, 1),
        (6, 1, 1),
        (12, 1, 1),
        ("any", 1, 1),
    ]


def test_the_table_names_destinations_and_reasons(snapshot: str, policy: str) -> None:
    printed = run(snapshot, "--policy", policy, "--no-curve").stdout

    assert "default/pod3 │ n2   │ n1" in printed
    assert "fits on n2 after default/pod3 leaves" in printed
    assert printed.splitlines()[2] == "plan: 1 placed, 1 moved, 0 evicted"
    assert "U[0]" not in printed


def test_the_wide_output_adds_the_solvers_numbers(snapshot: str, policy: str) -> None:
    printed = run(snapshot, "--policy", policy, "-o", "wide").stdout

    assert "doing nothing" in printed
    assert "Placed pods against disruptions" in printed
    assert printed.endswith("improved, proven optimal\n")


def test_in_a_pipe_no_name_is_cut_and_on_a_narrow_terminal_it_is_folded(snapshot: str, policy: str) -> None:
    arguments = ["plan", "solve", snapshot, "--policy", policy, "--no-curve"]
    wide = CliRunner(env={"COLUMNS": None}).invoke(main, arguments).stdout
    narrow = CliRunner(env={"COLUMNS": "50"}).invoke(main, arguments).stdout

    assert "makes room on n2 for default/pod4, and fits on n1\n" in wide
    assert "…" not in wide
    assert all(name in narrow for name in ("default/po", "d3", "d4"))
    assert "default/…" not in narrow


def test_the_largest_seed_and_price_are_solved(snapshot: str, policy: str) -> None:
    largest = str(2**31 - 1)

    found = solved(
        snapshot, "--policy", policy, "--solver", "bayplan", "--seed", largest, "--price", largest, "--no-curve"
    )

    assert len(found["plan"]) == 2


def test_a_price_beyond_measure_in_a_policy_is_any_price(snapshot: str, policy: str) -> None:
    Path(policy).write_text(POLICY.replace("solver: repaired", f"price: {10**12}"))

    assert len(solved(snapshot, "--policy", policy, "--no-curve")["plan"]) == 2


def test_the_command_line_goes_before_the_policy(snapshot: str, policy: str) -> None:
    found = solved(
        snapshot, "--policy", policy, "--solver", "Released", "--price", "ANY", "--order", "Frozen", "--no-curve"
    )

    assert found["solver"] == "released"
    assert [row["name"] for row in found["vector"]][-1] == "D[0]"
    assert found["curve"] == []


def test_what_forbids_a_plan_is_said_first(snapshot: str) -> None:
    arguments = (snapshot, "--solver", "repaired", "--no-curve")
    why = "1 move would place default/pod4, but plan.eviction.minReadyReplicas is 1, 0 would be enough"

    assert run(*arguments).stdout.splitlines()[:3] == [OBSERVES, "", f"no plan: {why}"]
    forbidden = solved(*arguments)["forbidden"]
    assert (forbidden["text"], forbidden["places"], forbidden["moves"]) == (why, ["default/pod4"], 1)
    assert [(one["name"], one["allowed"], one["enough"]) for one in forbidden["by"]] == [
        ("plan.eviction.minReadyReplicas", "1", "0")
    ]


def test_without_a_policy_the_shipped_preset_applies(snapshot: str) -> None:
    found = solved(snapshot, "--solver", "repaired", "--no-curve")

    assert (found["plan"], found["fixed"]) == ([], {"ready-floor": 3})
    assert found["waiting"] == ["default/pod4"]
    assert found["why"] == "proven that no plan improves on the current placement"


def test_a_masked_snapshot_gives_the_same_plan_under_other_names(tmp_path: Path, snapshot: str, policy: str) -> None:
    masked = tmp_path / "masked.json"
    write_snapshot(mask(Snapshot(cluster=paper_cluster()), salt="s"), masked)

    plain, other = (solved(path, "--policy", policy, "--no-curve") for path in (snapshot, str(masked)))

    assert other["vector"] == plain["vector"]
    assert [step["action"] for step in other["plan"]] == [step["action"] for step in plain["plan"]]
    assert "pod3" not in masked.read_text()


def test_a_file_that_is_no_snapshot_ends_with_every_fault(tmp_path: Path, policy: str) -> None:
    path = tmp_path / "odd.json"
    path.write_text('{"kind": "Snapshot", "version": 1, "now": "noon", "pods": 1}')

    result = run(str(path), "--policy", policy)

    assert result.exit_code == Exit.BAD_SNAPSHOT
    assert result.stderr == (f"{path}: now: expected a number, got 'noon'\n{path}: pods: expected a list, got 1\n")


def test_an_invalid_policy_ends_with_its_errors(tmp_path: Path, snapshot: str) -> None:
    path = tmp_path / "policy.yaml"
    path.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nplan: {price: much}\n")

    result = run(snapshot, "--policy", str(path))

    assert result.exit_code == Exit.BAD_POLICY
    assert f"{path}:3: plan.price" in result.stderr


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        ((), "expected either SNAPSHOT or --live, got neither"),
        (("FILE", "--live"), "expected either SNAPSHOT or --live, got both"),
        (("FILE", "--price", "-1"), "expected an integer from 0 to 2147483647 or 'any'"),
        (("FILE", "--price", "2147483648"), "expected an integer from 0 to 2147483647 or 'any'"),
        (("FILE", "--seed", "-1"), "-1 is not in the range 0<=x<=2147483647"),
        (("FILE", "--seed", "2147483648"), "not in the range 0<=x<=2147483647"),
        (("FILE", "--price", "much"), "got 'much'"),
        (("FILE", "--time-limit", "0s"), "expected a duration greater than 0s"),
        (("FILE", "--solver", "command"), "--solver command requires plan.command in the policy"),
        (("nowhere.json",), "does not exist"),
    ],
)
def test_a_wrong_command_line_says_what_is_allowed(snapshot: str, arguments: tuple[str, ...], text: str) -> None:
    result = run(*(snapshot if argument == "FILE" else argument for argument in arguments))

    assert result.exit_code == Exit.USAGE
    assert text in " ".join(result.stderr.replace("│", " ").split())


@pytest.mark.slow
def test_without_or_tools_the_error_says_how_to_get_it(snapshot: str) -> None:
    code = (
        "import sys; sys.modules['ortools'] = None\n"
        "from bayplan.cli import main\n"
        f"main(['plan', 'solve', {snapshot!r}, '--solver', 'repaired'])\n"
    )

    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, timeout=20, check=False)

    assert done.returncode == Exit.USAGE
    assert "pipx inject bayplan 'ortools" in done.stderr


def test_a_live_cluster_that_cannot_be_reached_ends_with_its_code(tmp_path: Path) -> None:
    nowhere = tmp_path / "kubeconfig"
    nowhere.write_text("apiVersion: v1\nkind: Config\n")

    assert run("--live", "--kubeconfig", str(nowhere)).exit_code == Exit.UNREACHABLE


def test_a_snapshot_is_solved_whatever_kubeconfig_names(snapshot: str, policy: str, tmp_path: Path) -> None:
    runner = CliRunner(env={"KUBECONFIG": str(tmp_path / "gone")})

    assert runner.invoke(main, ["plan", "solve", snapshot, "--policy", policy]).exit_code == Exit.OK
