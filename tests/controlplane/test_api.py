"""The tests' own client of the API server."""

import threading

import pytest

from controlplane.api import Api
from simulator.clock import ManualClock
from tests.sources.http_fake import HttpFake, Reply, serve


@pytest.mark.parametrize(("idle", "connections"), [(40, 1), (89, 3)])
def test_connection_is_not_reused_when_the_server_is_about_to_close_it(monkeypatch, idle, connections):
    clock, fake, threads = ManualClock(), HttpFake(), set()
    monkeypatch.setattr("controlplane.api.monotonic", clock.monotonic)
    fake.next_reply = lambda _: threads.add(threading.current_thread()) or Reply()  # one for each connection

    with serve(fake), Api(fake.url, ca_file="", token="") as api:
        for _ in range(3):
            api.get("/version")
            clock.advance(idle)

    assert len(threads) == connections
