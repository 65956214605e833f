"""An explanation begins with its answer, and says each cause and each remedy once."""

from contextlib import closing
from pathlib import Path

import pytest

from tests.bayplan.explain.commands import explain
from tests.bayplan.explain.repeats import repeated_causes
from tests.docs.operated_shop import OperatedShop

SNAPSHOT = Path(__file__).parents[2] / "stored/inputs/snapshot-4ea31606.json"
WORDS_OF_THE_CODE = ("evictable", "unprotected;", "rail", "congested", "ledger", "replica(s)")


def explain_everything(shop):
    pods = [pod["metadata"] for pod in shop.server.all("pods") if pod["metadata"]["namespace"] == "shop"]
    subjects = [f"pod shop/{pod['name']}" for pod in pods if not pod["name"].startswith("web")]
    subjects += ["node node-1", "node node-2", "workload shop/web", "workload shop/encoder", "workload shop/orders-db"]
    subjects += [f"eviction {record['metadata']['name']}" for record in shop.server.all("evictionrecords")]
    return {subject: shop.output_of(f"bayplan explain {subject}") for subject in subjects}


def assert_plain(texts):
    assert {subject: found for subject, text in texts.items() if (found := repeated_causes(text))} == {}
    assert [word for word in WORDS_OF_THE_CODE for text in texts.values() if word in text] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("enforce", "moved"), [(["shop"], "it may move, but Bayplan has no reason"), ([], "would have left already")]
)
def test_no_cause_is_printed_twice_in_a_running_cluster(monkeypatch, enforce, moved):
    shop = OperatedShop(monkeypatch, enforce=enforce)
    with closing(shop.cluster):
        shop.run(720)
        shop.deploy("trainer", [None], cores=7)
        shop.run(90)
        running = explain_everything(shop)
        shop.output_of("bayplan pause --reason upgrade --wait 0")
        shop.run(30)
        paused = explain_everything(shop)

    assert_plain(running)
    assert_plain(paused)
    (encoder,) = (text for subject, text in running.items() if subject.startswith("pod shop/encoder"))
    assert moved in encoder.splitlines()[0]
    assert running["pod shop/orders-db-0"].startswith("pod shop/orders-db-0 on node-2: it stays, because")
    (worker,) = (text for subject, text in running.items() if subject.startswith("pod shop/mail-worker"))
    assert (worker.count("bayplan.dev/surge"), worker.count("bayplan.dev/move-for-load")) == (1, 1)
    assert paused["pod shop/orders-db-0"].count("bayplan resume") == 1
    assert all(text.count("only observes") <= 1 for text in running.values())


@pytest.mark.slow
def test_a_dry_run_is_named_once_and_its_record_is_no_obstacle(monkeypatch):
    shop = OperatedShop(monkeypatch, enforce=[])
    with closing(shop.cluster):
        shop.deploy("trainer", [None], cores=7)
        for _ in range(24):
            if not any(record["spec"]["node"] == "node-1" for record in shop.server.all("evictionrecords")):
                shop.run(30)
        texts = {subject.split("-")[0]: text for subject, text in explain_everything(shop).items()}

    assert "would have left already" in texts["pod shop/encoder"]
    assert "Safety checks that block a move" not in texts["pod shop/encoder"]
    assert "Bayplan would move shop/encoder" in texts["pod shop/search"]
    assert texts["pod shop/search"].count("only observes") == 1
    assert "Can Bayplan make room?\n  Bayplan will not make room for it" in texts["pod shop/trainer"]


@pytest.mark.slow
def test_no_cause_is_printed_twice_for_a_snapshot():
    subjects = ("node n1", "node n3", "workload shop/search", "workload shop/front", "pod shop/search-e78c7331-0001d")

    assert_plain({subject: explain(*subject.split(), f"--snapshot={SNAPSHOT}") for subject in subjects})


@pytest.mark.slow
def test_a_pod_that_fits_nowhere_is_not_said_only_to_wait(monkeypatch):
    shop = OperatedShop(monkeypatch, enforce=["shop"])
    with closing(shop.cluster):
        shop.deploy("huge", ["node-4"], cores=4, uses=0.1)
        shop.deploy("filler", ["node-1", "node-2", "node-3", "node-5"], cores=3, uses=0.1, pinned=True)
        shop.deploy("tiny", ["node-4"], cores=0.1, uses=0.1)
        shop.run(30)
        shop.output_of("bayplan pause --reason upgrade --wait 0")
        names = {pod["metadata"]["name"].partition("-")[0]: pod["metadata"]["name"] for pod in shop.server.all("pods")}
        huge = shop.output_of(f"bayplan explain pod shop/{names['huge']}")
        tiny = shop.output_of(f"bayplan explain pod shop/{names['tiny']}")

    assert "Safety checks that block a move\n  0/4 other nodes are available" in huge, huge
    assert "it may move" not in huge
    assert "no-destination" not in tiny


def test_a_cause_is_found_again_although_its_figures_and_its_place_differ():
    text = "node-2's CPU was full for 3 min. It is busy (load)\n  Event: node-2's CPU was full for 4 min; see above"

    assert repeated_causes(text) == ["node-2's CPU was full for N min"]
