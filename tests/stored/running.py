"""Runs `bayplan` in this process, against a cluster and a Prometheus of our own on loopback; judges nothing."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import threading
import time
import urllib.error
import urllib.request
from email.utils import formatdate
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from unittest import mock

import yaml
from click.testing import CliRunner
from flask import Flask
from gunicorn.app.base import BaseApplication
from prometheus_client import CollectorRegistry

from bayplan.cli import main
from simulator.clock import START, ManualClock
from simulator.kube.objects import seconds, timestamp
from simulator.kube.server import ApiServer
from sources.kube.api import StatusError
from tests.sources.http_fake import HttpFake, Reply, serve

INPUTS = Path(__file__).parent / "inputs"
MOMENT = re.compile(r"\b20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z")
AGE = re.compile(r"time\(\) - \(\n(.*)\n\)")
SERIES = {  # by query of inputs/policy.yaml: n1 is hot, and the pods of `web` are why
    "node_cpu": {"n1": 1.4, "n2": 0.1, "n3": 0.1},
    "age_by_node": {"n1": 1, "n2": 1, "n3": 1},
    "pod_cpu": {"web-0": 1.5, "web-1": 1.5, "web-2": 0.1, "api-0": 2.6, "api-1": 0.1, "api-2": 0.1},
    "age_by_pod": dict.fromkeys(("web-0", "web-1", "web-2", "api-0", "api-1", "api-2"), 1),
}


class Cluster(HttpFake):
    """What inputs/cluster.yaml holds, as if it were written now, behind HTTP; with a Prometheus on the same port."""

    def __init__(self):
        super().__init__()
        now = time.time()
        self.server = ApiServer(ManualClock(now))
        text = (INPUTS / "cluster.yaml").read_text()
        moved = MOMENT.sub(lambda found: timestamp(seconds(found[0]) + now - START), text)
        self.server.put(*yaml.load_all(moved, yaml.CSafeLoader))

    def next_reply(self, asked):
        """Answer as a Prometheus, or as the API server."""
        if asked.path.startswith("/api/v1/query"):
            return Reply(body={"status": "success", "data": _measured(asked.query)})
        if asked.path == "/version":
            return Reply(body={"major": "1", "minor": "37"})
        if "watch" in asked.query:
            return Reply(lines=(), hold=600.0)  # nothing changes, and the end of the server ends it
        try:
            answer = self.server.request(
                asked.method,
                asked.path,
                query=asked.query,
                body=json.loads(asked.body or "null"),
                content_type=asked.headers.get("Content-Type", "application/json"),
            )
        except StatusError as problem:
            return Reply(status=problem.status, body={"kind": "Status", "message": problem.message})
        return Reply(status=answer.status, body=answer.body)


def _measured(query):
    asked = AGE.fullmatch(query["query"])  # the moment of a sample instead of its age
    values = SERIES.get(asked[1] if asked else query["query"], {})  # none tells of other clusters
    labels = {name: {"node": name} if "n1" in values else {"namespace": "default", "pod": name} for name in values}

    def sample(name, at):
        return [at, str(at - values[name] if asked else values[name])]

    if "time" in query:
        at = float(query["time"])
        return {
            "resultType": "vector",
            "result": [{"metric": labels[name], "value": sample(name, at)} for name in values],
        }
    start, end, step = (float(query[name]) for name in ("start", "end", "step"))
    times = [start + step * at for at in range(int((end - start) / step + 1.001))]
    found = [{"metric": labels[name], "values": [sample(name, at) for at in times]} for name in values]
    return {"resultType": "matrix", "result": found}


@contextlib.contextmanager
def surroundings(folder):
    """Fill a folder with the inputs, make it the present one, and serve the cluster that they speak of."""
    for file in INPUTS.iterdir():
        shutil.copy(file, folder)
    with serve(Cluster()) as cluster, contextlib.chdir(folder):
        for name in ("policy.yaml", "policy-7c76374b.yaml", "policy-4ea31606.yaml", "kubeconfig.yaml"):
            path = Path(name)
            path.write_text(path.read_text().replace("http://127.0.0.1:PORT", cluster.url))
        yield cluster


@contextlib.contextmanager
def as_saved(cluster, file, *, at):
    """Let the cluster hold only the objects of an input, and let it say that the time is `at`.

    Tolerances and daily totals keep their times compressed, so these cannot be moved to the present.
    """
    cluster.server = ApiServer(ManualClock(at))
    cluster.server.put(*yaml.load_all((INPUTS / file).read_text(), yaml.CSafeLoader))
    with mock.patch.object(BaseHTTPRequestHandler, "date_time_string", return_value=formatdate(at, usegmt=True)):
        yield


def run(command, handlers=None):
    """Run a command as it is typed after `bayplan`; its signal handlers are only noted, by number."""
    clean = {name: None for name in os.environ if name.startswith("BAYPLAN_") or name.endswith("_NAME")}
    clean |= {"KUBECONFIG": "kubeconfig.yaml", "KUBERNETES_SERVICE_HOST": None, "COLUMNS": "200", "HOME": "."}
    with mock.patch("signal.signal", side_effect=({} if handlers is None else handlers).__setitem__):
        return CliRunner(env=clean).invoke(main, command.split())


@contextlib.contextmanager
def noted(kind):
    """Give a list of all objects of a class that are made inside."""
    made, real = [], kind.__init__

    def init(self, *args, **kwargs):
        real(self, *args, **kwargs)
        made.append(self)

    with mock.patch.object(kind, "__init__", init):
        yield made


@contextlib.contextmanager
def extender():
    """Run `bayplan extender run` without a server before it; give both applications by name, and the registries."""
    served = {}

    def load(self):
        served["webhooks"], served["end"] = self.load(), lambda: self.cfg.worker_exit(None, None)

    with noted(Flask) as apps, noted(CollectorRegistry) as registries, mock.patch.object(BaseApplication, "run", load):
        result = run("extender run --policy extender.yaml --pod-name extender-0 --port 0 --admin-port 0 --page")
    assert served, result.output
    (admin,) = (app for app in apps if app is not served["webhooks"])
    try:
        yield {"webhooks": served["webhooks"], "admin": admin}, registries
    finally:
        served["end"]()


@contextlib.contextmanager
def descheduler():
    """Run `bayplan descheduler run` in a thread; give its address and the registries."""
    handlers = {}
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    command = f"descheduler run --policy policy.yaml --port {port}"
    running = threading.Thread(target=run, args=(command, handlers), daemon=True)
    with noted(CollectorRegistry) as registries:
        running.start()
        until(lambda: signal.SIGTERM in handlers)  # by then the thread has changed the environment, which `fetch` reads
        until(lambda: fetch(f"http://127.0.0.1:{port}/readyz")[0] == HTTPStatus.OK)
    try:
        yield f"http://127.0.0.1:{port}", registries
    finally:
        handlers[signal.SIGTERM](signal.SIGTERM, None)
        running.join()


def until(holds):
    """Wait for something that comes within a second or so."""
    for _ in range(1000):
        with contextlib.suppress(OSError):
            if holds():
                return
        time.sleep(0.03)
    raise AssertionError("this took half a minute; see what was logged")


def fetch(url):
    """Return status and body of an address."""
    try:
        with urllib.request.urlopen(url, timeout=5) as answer:  # noqa: S310  # loopback, our own address
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()
