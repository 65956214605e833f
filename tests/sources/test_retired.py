"""Functions that are kept only for programs written against earlier releases."""

import io
import signal

import pytest

from sources._retired import read_frame, serve, spawn_with_stdio, wait_or_kill, write_frame
from sources.signals.slack_worker import SlackAggregator
from sources.workers import WorkerError, spawn_with_pipe
from tests.sources.signals.slo_policies import policy_with, slo
from tests.sources.signals.source_fake import AT, FakeSource

ECHO = "tests.sources.echo_child"


def test_child_on_standard_streams_replies():
    reply, _ = spawn_with_stdio(ECHO).communicate(b"words\n", timeout=20)

    assert reply == b"WORDS\n"


def test_child_that_outlives_its_pipe_is_killed():
    connection, child = spawn_with_pipe(ECHO, "stubborn")
    connection.close()

    wait_or_kill(child)

    assert child.returncode == -signal.SIGKILL


def test_slack_is_served_over_streams():
    aggregator = SlackAggregator(policy_with(slo()), FakeSource(slow=[({"namespace": "shop", "pod": "a"}, 0.5)]))
    incoming, outgoing = io.BytesIO(), io.BytesIO()
    write_frame(incoming, {"pods": [[0, "shop/a", "n1", 0.0]]})
    write_frame(incoming, {"fold": AT})

    serve(aggregator, io.BytesIO(incoming.getvalue()), outgoing)

    assert read_frame(io.BytesIO(outgoing.getvalue()))["any"] == {"n1": 0.5}


def test_closed_pipes_are_told() -> None:
    closed = io.BytesIO()
    closed.close()

    with pytest.raises(WorkerError):
        write_frame(closed, {})
    with pytest.raises(WorkerError):
        read_frame(closed)
    with pytest.raises(WorkerError, match="end of the pipe"):
        read_frame(io.BytesIO(b"\x05\x00\x00\x00ab"))
    with pytest.raises(WorkerError, match="sent an invalid message"):
        read_frame(io.BytesIO(b"\x02\x00\x00\x00{["))
