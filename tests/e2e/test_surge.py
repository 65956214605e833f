"""Surges on a real control plane, under the shipped rights. The independent auditor judges every case."""

import json
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress

import pytest
import yaml

from bayplan import cli
from controlplane.observer import controller
from controlplane.waiting import never
from policies.values.pods import NO_EVICT
from tests.e2e.components import component
from tests.e2e.descheduling import LEASE
from tests.e2e.interrupted import INTERRUPTED
from tests.e2e.scenes import node_of
from tests.e2e.stopping import stopped, wait_stopped
from tests.e2e.surge_cases import CASES, REFUSALS, is_given_back, stays
from tests.e2e.surging import name_of, staged, surge_policy

pytestmark = [pytest.mark.together, pytest.mark.timeout(600)]
AT_ONCE = 14
# `make e2e-surge` kills the descheduler after each write of a move, and not only after the patch.
WRITES = [*(f"write-{number}" for number in range(1, 8)), "eviction"] if os.environ.get("E2E_EVERY_WRITE") else []


@pytest.fixture(scope="module")
def stage(module_plane, exporter, prometheus):
    with staged(module_plane, exporter, prometheus) as made:
        yield made


def play(name, case):
    try:
        CASES[name](case)
    finally:
        case.cool()


@pytest.fixture(scope="module")
def played(stage, request):
    """The selected cases, played side by side: each by its name, with the future of its outcome."""
    selected = {getattr(item, "callspec", None) and item.callspec.params.get("name") for item in request.session.items}
    with ExitStack() as stack:
        cases = {name: stack.enter_context(stage.case(stage.plane)) for name in CASES if name in selected}
        with component(stage.plane, "surge"), stage.descheduler(stage.plane), ThreadPoolExecutor(AT_ONCE) as pool:
            outcomes = {name: (case, pool.submit(play, name, case)) for name, case in cases.items()}
        yield outcomes


@pytest.mark.parametrize("name", CASES)
def test_case(played, name):
    played[name][1].result()


@pytest.mark.parametrize("name", [f"refused-{refusal}" for refusal in REFUSALS])
def test_explain_names_the_reason_for_a_refusal(stage, played, name, capsys):
    case, (_, reason) = played[name][0], REFUSALS[name.removeprefix("refused-")]
    policy = stage.plane.run.write("surge-policy.yaml", yaml.safe_dump(surge_policy(stage.placing)))
    options = f"--kubeconfig={stage.plane.admin_kubeconfig}", f"--policy={policy}", "--output=json"

    with suppress(SystemExit):
        cli.main(["explain", "pod", f"{case.app}/{name_of(case.old)}", *options])

    assert reason in json.loads(capsys.readouterr().out)["eviction"]["surge"]["whyNot"]


@pytest.fixture
def case(stage, plane):
    """A single replica that is to move."""
    with stage.case(plane) as made:
        yield made.deploy().heat()


def test_without_the_right_to_patch_nothing_is_written(stage, plane, case):
    with stage.descheduler(plane):
        stays(case, "patch")


def test_observing_writes_nothing_to_the_pod(stage, plane, case):
    with component(plane, "surge"), stage.descheduler(plane, enforce=()):
        case.wait(case.records, "the record")

    assert (case.records()[0]["status"]["surge"]["phase"], case.writes()) == ("Observed", [])


def finishes(case):
    """Let any replacement become Ready, and assert that the move ends one way or the other, leaving no mark."""
    case.wait(lambda: case.make_ready() and not case.open_moves(), "the move to end")
    case.audit()


@pytest.mark.parametrize("write", ["detach", *WRITES])
def test_successor_ends_the_move_of_a_killed_descheduler(stage, plane, case, write):
    with component(plane, "surge"):
        with stage.descheduler(plane, launcher=(*INTERRUPTED, f"stop-after:{write}")) as process:
            case.wait(lambda: case.make_ready() and stopped(process.program.pid), "the write")
        with stage.descheduler(plane):
            finishes(case)


def test_leader_that_wakes_cannot_evict_a_pod_that_was_given_back(stage, plane, case):
    with component(plane, "surge"), stage.descheduler(plane, launcher=(*INTERRUPTED, "stop-before")) as old:
        case.probe(case.replacement())
        wait_stopped(old.program)
        case.probe(case.replacement(), ready=False)
        stage.plane.admin.delete(LEASE)
        with stage.descheduler(plane):
            assert case.ended()["phase"] == "Undone"
            old.program.resume()
            (late,) = case.wait(case.scene.evictions, "the late call", interval=1)
            case.audit()

    assert late.code == 409
    assert controller(case.current())


def test_sibling_with_a_failing_probe_survives_a_rollback_whose_patch_is_late(stage, plane):
    launcher = (*INTERRUPTED, "stop-after:eviction")
    with stage.case(plane) as case, component(plane, "surge"):
        before = {*map(name_of, case.deploy(2, spec={"minReadySeconds": 15}).pods())}
        (sibling,) = (pod for pod in case.pods() if name_of(pod) != name_of(case.old))
        with stage.descheduler(plane, launcher=launcher) as process:
            case.probe(new := case.heat().replacement())
            case.api.patch(case.path(case.old), {"metadata": {"annotations": {NO_EVICT: "true"}}})
            wait_stopped(process.program)
            case.probe(sibling, ready=False)

            def next_pods():
                return [pod for pod in case.pods() if name_of(pod) not in {*before, name_of(new)}]

            case.wait(next_pods, "the ReplicaSet's next pod")
            never(lambda: any(map(node_of, next_pods())), "a node for the next pod", during=5, interval=0.5)
            process.program.resume()
            is_given_back(case, "halted", pending={case.app})

        assert {*map(name_of, case.pods())} == before
        assert [call.name for call in case.scene.evictions()] == [name_of(new)]


def test_patch_without_an_answer_leaves_no_pod_detached(stage, plane, case):
    with component(plane, "surge"), stage.descheduler(plane, launcher=(*INTERRUPTED, "lose-after:detach")):
        case.ended()

        assert [surge.end for surge in case.audit().surges] == ["given back"]
