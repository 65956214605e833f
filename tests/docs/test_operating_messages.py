"""In the cluster that the manual shows, `status` and `explain` tell whole reasons, and never contradict themselves."""

import re
from contextlib import closing

import pytest

from bayplan.explain.inputs import LiveInputs
from tests.docs.operated_shop import OperatedShop

pytestmark = pytest.mark.slow


@pytest.fixture
def shop(monkeypatch):
    shop = OperatedShop(monkeypatch)
    with closing(shop.cluster):
        yield shop


def words_of(shop, command):
    return " ".join(shop.output_of(f"bayplan {command}").split())


def test_a_busy_worker_is_named_once_and_keeps_its_measured_usage(shop):
    shop.deploy("sms-worker", ["node-5"], cores=1, uses=7)
    shop.run(600)  # by then, most cycles only repeat why the node's pods stay

    for _ in range(4):
        shop.run(15)
        node = words_of(shop, "explain node node-5")
        assert re.search(r'"worker" in its name, image or command suggests work in progress, and it used up to', node)
        assert "no measurement shows" not in node + words_of(shop, "status -o wide")


def test_status_does_not_cut_a_reason_or_repeat_the_pods_name(shop):
    shop.run(600)

    assert (
        "shop/orders-db-0 stays: eviction.statefulSetsForLoad is opt-in, "
        'and the pod is not annotated bayplan.dev/move-for-load: "true".'
    ) in words_of(shop, "status")


def test_without_prometheus_explain_stands_by_the_last_cycle(shop, monkeypatch):
    shop.run(600)
    monkeypatch.setattr(LiveInputs, "_with_signals", lambda _, case, **__: case)

    wanted = words_of(shop, "explain pod shop/orders-db-0")

    assert "wants it moved (rule expectedOverload, in the descheduler's last cycle)" in wanted
    assert "whether it has further reasons to move cannot be checked from here: its node is at cpu" in wanted
    assert "last cycle reports no" not in wanted


def test_a_pending_pod_is_told_at_once_that_the_search_gave_no_plan(shop):
    shop.run(600)
    shop.deploy("trainer", [None], cores=7)
    shop.run(90)

    why = (
        "there is too little free capacity, or the pods in the way cannot move (without the extender, a pod moves only "
        "if its replacement can start first on another node); shop/encoder-"
    )
    assert f"is Pending. The last search for room gave no plan: {why}" in words_of(shop, "status")
    assert f"no plan places it: {why}" in words_of(shop, "explain workload shop/trainer")
