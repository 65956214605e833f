"""Runs `bayplan` in this process, against a cluster and a Prometheus of our own on loopback; judges nothing."""

import contextlib
import json
import os
import re
import shutil
import time
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from unittest import mock

import yaml
from click.testing import CliRunner

from bayplan.cli import main
from simulator.clock import START, ManualClock
from simulator.kube.objects import seconds, timestamp
from simulator.kube.server import ApiServer
from sources.kube.api import StatusError
from tests.sources.http_fake import HttpFake, Reply, serve

INPUTS = Path(__file__).parent / "inputs"
MOMENT = re.compile(r"\b20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z")
METRIC = re.compile(r"(?:\(\n|time\(\) - )*(\w+)(?:[{\n]|$)")
MATCHER = re.compile(r'\bnode=~(".*?")')
NODES = ("n1", "n2", "n3")
SERIES = {  # by query of inputs/policy.yaml: n1 is hot, and the pods of `web` are why
    "node_cpu": {"n1": 1.4, "n2": 0.1, "n3": 0.1},
    "age_by_node": {"n1": 1, "n2": 1, "n3": 1},
    "pod_cpu": {"web-0": 1.5, "web-1": 1.5, "web-2": 0.1, "api-0": 2.6, "api-1": 0.1, "api-2": 0.1},
    "age_by_pod": dict.fromkeys(("web-0", "web-1", "web-2", "api-0", "api-1", "api-2"), 1),
}


def saved_preset(name):
    """Return what `bayplan policy preset NAME` printed in 0.3.0."""
    return (INPUTS / "presets-92ad70f0" / f"{name}.yaml").read_text()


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


def _selected(query):
    """Return the values that a query asks for: all of a metric's, or those of the nodes that it is narrowed to."""
    found = METRIC.match(query)  # none tells of other clusters
    values = SERIES.get(found[1], {}) if found else {}
    patterns = [json.loads(text) for text in MATCHER.findall(query)]
    if "{" not in query:
        return values
    return {name: values[name] for name in values if any(re.fullmatch(one, name) for one in patterns)}


def _measured(query):
    asked = "time() - (" in query["query"]  # the moment of a sample instead of its age
    values = _selected(query["query"])
    labels = {name: {"node": name} if name in NODES else {"namespace": "default", "pod": name} for name in values}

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
    shutil.copytree(INPUTS, folder, dirs_exist_ok=True)
    with serve(Cluster()) as cluster, contextlib.chdir(folder):
        for path in (*Path().glob("policy*.yaml"), Path("kubeconfig.yaml")):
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


def run(command):
    """Run a command as it is typed after `bayplan`, without its signal handlers."""
    clean = {name: None for name in os.environ if name.startswith("BAYPLAN_") or name.endswith("_NAME")}
    clean |= {"KUBECONFIG": "kubeconfig.yaml", "KUBERNETES_SERVICE_HOST": None, "COLUMNS": "200", "HOME": "."}
    with mock.patch("signal.signal"):
        return CliRunner(env=clean).invoke(main, command.split())
