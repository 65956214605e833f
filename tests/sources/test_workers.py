"""Worker processes, with real children."""

import os
import pickle
import signal
import threading
from contextlib import closing

import pytest

from sources import workers
from sources.workers import Worker, WorkerError, WorkerTimeoutError

ECHO = "tests.sources.echo_child"
LARGER_THAN_THE_PIPE = b"x" * 2**22


@pytest.fixture
def worker():
    with closing(Worker(ECHO, "one", "two", stop_interval=0.01)) as worker:
        yield worker


def test_worker_gets_its_arguments_and_replies(worker):
    assert worker.request([{"three": 3}], timeout=20) == (["one", "two"], {"three": 3})
    assert worker.request([LARGER_THAN_THE_PIPE], timeout=20)[1] == LARGER_THAN_THE_PIPE


@pytest.mark.parametrize("python_path", [None, "", ":", "/nowhere:", ":/nowhere"])
def test_worker_imports_nothing_from_the_working_directory(python_path, tmp_path, monkeypatch):
    for module in ("tests", "multiprocessing"):  # one of ours, one of the standard library
        (tmp_path / f"{module}.py").write_text("raise SystemExit('imported from the working directory')")
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("PYTHONPATH", raising=False)
    if python_path is not None:
        monkeypatch.setenv("PYTHONPATH", python_path)

    with closing(Worker(ECHO)) as worker:
        assert worker.request(["hello"], timeout=20) == ([], "hello")


def test_worker_inherits_the_python_path(tmp_path, monkeypatch):
    (tmp_path / "installed_echo.py").write_text(f"import sys, {ECHO} as echo; echo.main(sys.argv[1:])")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))

    with closing(Worker("installed_echo")) as worker:
        assert worker.request(["hello"], timeout=20) == ([], "hello")


def test_dead_worker_is_not_reported_as_late(worker):
    os.kill(worker.pid, signal.SIGKILL)

    with pytest.raises(WorkerError, match="the process exited"):
        worker.request(["hello"], timeout=20)


@pytest.mark.parametrize("message", ["hello", LARGER_THAN_THE_PIPE], ids=["waiting", "sending"])
def test_request_to_a_hung_worker_times_out(worker, message):
    os.kill(worker.pid, signal.SIGSTOP)

    with pytest.raises(WorkerTimeoutError, match=r"no reply within 0\.05 s"):
        worker.request([message], timeout=0.05)


def test_stopped_request_leaves_its_reply_to_the_next(worker):
    os.kill(worker.pid, signal.SIGSTOP)
    stop = threading.Event()
    stop.set()

    assert worker.request(["hello"], timeout=20, stop=stop) is None
    os.kill(worker.pid, signal.SIGCONT)
    assert worker.request(timeout=20)[1] == "hello"


def test_closing_fails_a_request_of_another_thread(worker):
    closer = threading.Timer(0.05, worker.close)
    closer.start()

    with pytest.raises(WorkerError, match="the process exited"):
        worker.request(timeout=20)
    closer.join()
    with pytest.raises(ProcessLookupError):
        os.kill(worker.pid, 0)


def test_large_message_is_pickled_in_small_pieces(monkeypatch):
    pods = [f"default/web-{number}" for number in range(150_000)]
    sizes, write = [], workers._Frames.write
    monkeypatch.setattr(workers._Frames, "write", lambda self, frame: (sizes.append(len(frame)), write(self, frame)))

    assert pickle.loads(workers._serialize(pods)) == pods  # noqa: S301
    assert max(sizes) < 70_000  # other threads can run between two pieces
