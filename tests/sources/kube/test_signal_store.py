"""What single runs leave for each other, with the rights that the descheduler has always had."""

import random

import numpy as np
import pytest

from policies.values.signals import UseHistory
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.kube.signal_store import ClusterSignalStore
from sources.signals.history import _decode_history, _encode_history
from tests.manifests import NAMESPACE, rights

LARGE = random.Random(1).randbytes(200_000)


@pytest.fixture
def api():
    return ApiServer(ManualClock())


def store(api, *, leads=True, of="descheduler"):
    return ClusterSignalStore(api.connect("run", rights(of)), namespace=NAMESPACE, leads=lambda: leads)


def test_data_is_split_to_fit_and_may_shrink(api):
    writer = store(api)
    writer.save("cpu.history", LARGE)
    sizes = [len(*one["metadata"]["annotations"].values()) for one in api.all("planslots")]
    assert (store(api).load("cpu.history"), len(sizes), max(sizes)) == (LARGE, 2, 240 * 1024)

    writer.save("cpu.history", b"small")
    assert store(api).load("cpu.history") == b"small"


def test_a_write_that_broke_off_is_not_used(api):
    store(api).save("a", LARGE)
    old = api.find("planslots", "signals-a-1", NAMESPACE)
    store(api).save("a", LARGE[::-1])
    api.put(old)

    assert store(api).load("a") is None


@pytest.mark.parametrize("who", [{"leads": False}, {"of": "extender"}])
def test_without_the_lease_or_the_right_nothing_is_kept(api, who):
    store(api, **who).save("a", b"data")

    assert (store(api, **who).load("a"), len(api.all("planslots"))) == (None, 0)


@pytest.mark.parametrize("rows", [0, 2])
def test_a_history_comes_back_exactly_and_only_for_its_origin(rows):
    values = np.array([[0.1, np.nan, 3], [1e-9, 2 / 3, 0]])[:rows]
    data = _encode_history(
        UseHistory(times=np.arange(3.0), row={f"a/{at}": at for at in range(rows)}, values=values), "k"
    )

    assert np.array_equal(_decode_history(data, "k").values, values, equal_nan=True)
    assert [_decode_history(data, "other"), _decode_history(data[:-1], "k"), _decode_history(b"{}", "k")] == [None] * 3
