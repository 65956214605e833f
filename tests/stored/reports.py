"""Observes the JSON fields of the commands that explain, diagnose and simulate, and that they read released files.

Values are left out: they follow Bayplan's decisions, which may improve.
"""

import json
import re
import tempfile
import time
from pathlib import Path

import yaml

from simulator.kube.objects import timestamp
from tests.stored import running

RUNS = """
explain pod default/web-0 --policy policy.yaml --output json
explain pod default/late-0 --snapshot snapshot-d7e32ce.json --policy policy-listed.yaml --output json
explain node n1 --policy policy.yaml --output json
explain workload default/web --policy policy.yaml --output json
explain eviction uid-api-0 --policy policy.yaml --output json
explain plan plan-1 --policy policy.yaml --output json
explain pod default/unknown --policy policy.yaml
explain pod default/web-0 --snapshot problem.json
explain node n1 --kubeconfig nowhere.yaml
doctor --output json
doctor --skip installation --skip crds --skip rights
doctor --kubeconfig nowhere.yaml
page --no-browser
record new.jsonl --policy policy.yaml --past 1m --mask --output json
record new.jsonl --policy policy.yaml --kubeconfig nowhere.yaml
replay recording.jsonl --policy policy.yaml --enforce --output json
replay masked.jsonl --policy policy.yaml --compare extender.yaml --output json
replay problem.json --policy policy.yaml
simulate --output json
simulate scenario.yaml --output json
simulate invalid.yaml
trace generate new.json --nodes 2 --duration 10s
trace run trace.json --output json
trace run problem.json
"""
# What 119573ae added, on an installation with a detached pod, its surge's record and a closed node.
RUNS_WITH_MARKS = """
status --output json
status --kubeconfig nowhere.yaml
assess --output json
assess snapshot-119573ae.json --output json
assess problem.json
explain eviction uid-api-1 --policy policy.yaml --output json
explain pod default/api-1 --snapshot snapshot-119573ae.json --policy policy-listed.yaml --output json
plan solve snapshot-119573ae.json --consolidate --policy policy.yaml --output json
replay recording-119573ae.jsonl --policy policy.yaml --output json
simulate scenario-119573ae.yaml --output json
pause --reason incident
pause --kubeconfig nowhere.yaml
resume
give-back --dry-run
give-back
give-back --kubeconfig nowhere.yaml
enrolment stop
"""
# What 7c76374b added, on an installation that steers by webhook and holds a drain.
RUNS_WITH_HOLDS = """
status -o json
explain node n1 -o json
explain pod default/blog-ef2f459e-00009 -o json
assess snapshot-7c76374b.json --layout webhook -o json
assess snapshot-7c76374b.json -o csv
replay recording-7c76374b.jsonl --policy policy-7c76374b.yaml -o json
simulate scenario-7c76374b.yaml -o json
plan solve partial.yaml -o json
replay partial.yaml --policy policy.yaml
policy preset --describe
"""
# What 4ea31606 added, on an installation that acts in one namespace, protects services and keeps daily totals.
RUNS_WITH_TOTALS = """
report -o json
report --since all -o json
report --html report.html
report --since soon
report --kubeconfig nowhere.yaml
status --namespace bayplan-system -o json
explain workload shop/front -o json
explain workload shop/front --snapshot snapshot-4ea31606.json --policy policy-4ea31606.yaml -o json
assess snapshot-4ea31606.json -o json
policy check policy-4ea31606.yaml -o json
simulate scenario-4ea31606.yaml --policy recommended-v2 -o json
"""
# What 92ad70f0 (0.3.0) added, on an installation with overloaded nodes, blocked moves and a Pending pod.
RUNS_WITH_WAITS = """
status -n bayplan-system -o json
report --since 1d -o json
explain node node-2 -o json
explain pod shop/large-c1e63ae3-1 -o json
explain workload shop/web -o json
replay recording-metrics-server-92ad70f0.jsonl --policy presets-92ad70f0/metrics-server.yaml --enforce -o json
"""
WAITS_AT = 1_800_001_025  # when cluster-92ad70f0.yaml was saved, in Unix seconds
TOTALS_AT = 1_800_001_500  # when cluster-4ea31606.yaml was saved, in Unix seconds
HELD_AT = 1_800_003_620  # when the holds were saved, in Unix seconds
UNIX_TIME = re.compile(r"\b1800\d{6}\.0\b")
TYPES = {str: "text", int: "number", float: "number", bool: "true or false"}
KEYED_BY_DATA = {"missing", "refusalsByRail", "evidence", "maskedNames"}


def reports():
    """Return each run's exit code, and the type of each field that it prints."""
    with tempfile.TemporaryDirectory() as folder, running.surroundings(Path(folder)) as cluster:
        cluster.server.put(*_objects("ledger.yaml"))
        found = _reports(RUNS)
        cluster.server.put(*_objects("marks.yaml"), *installation("policy.yaml"))
        found |= _reports(RUNS_WITH_MARKS)
        # A heartbeat would lapse during the runs, sooner or later.
        lasting = (raw for raw in _objects("marks-7c76374b.yaml") if raw["kind"] != "Lease")
        cluster.server.put(*lasting, *installation("policy-7c76374b.yaml"))
        _run_descheduler_as_deployment(cluster.server)  # a CronJob holds no drains
        found |= _reports(RUNS_WITH_HOLDS)
        with running.as_saved(cluster, "cluster-4ea31606.yaml", at=TOTALS_AT):
            cluster.server.put(*installation("policy-4ea31606.yaml"))
            found |= _reports(RUNS_WITH_TOTALS)
        with running.as_saved(cluster, "cluster-92ad70f0.yaml", at=WAITS_AT):
            cluster.server.put(*installation("policy-92ad70f0.yaml"))
            return found | _reports(RUNS_WITH_WAITS)


def _objects(file):
    now = time.time()
    text = UNIX_TIME.sub(lambda found: str(float(found[0]) - HELD_AT + now), Path(file).read_text())
    return yaml.load_all(running.MOMENT.sub(timestamp(now), text), yaml.CSafeLoader)


def installation(policy):
    """Return the workloads of the layout `base`, and a policy that reads the Prometheus on loopback."""
    metadata = {"name": "bayplan-policy", "namespace": "bayplan-system"}
    data = {"policy.yaml": Path(policy).read_text()}
    workloads = [raw for raw in _objects("base-layout.yaml") if raw["kind"] in {"Deployment", "CronJob"}]
    return [*workloads, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}]


def _run_descheduler_as_deployment(server):
    (job,) = server.all("cronjobs")
    name, namespace = job["metadata"]["name"], job["metadata"]["namespace"]
    template = job["spec"]["jobTemplate"]["spec"]["template"]
    template["spec"]["containers"][0]["args"].remove("--once")
    spec = {"replicas": 1, "selector": {"matchLabels": template["metadata"]["labels"]}, "template": template}
    server.request("DELETE", f"/apis/batch/v1/namespaces/{namespace}/cronjobs/{name}")
    server.put({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": job["metadata"], "spec": spec})


def _reports(commands):
    return {command: _report(command) for command in commands.strip().splitlines()}


def _report(command):
    result = running.run(command)
    if command.endswith("csv"):  # a program may read a column by its place
        header = result.stdout.partition("\n")[0].split(",")
        return {"exit": int(result.exit_code), "columns": {name: at for at, name in enumerate(header)}}
    if not result.stdout.startswith("{"):
        return {"exit": int(result.exit_code)}
    return {"exit": int(result.exit_code), "fields": dict(typed_fields(json.loads(result.stdout), ""))}


def typed_fields(value, path):
    """Yield the path and type of every value that is not null; `[]` stands for the members of a list."""
    if isinstance(value, dict) and path.rpartition(".")[2] not in KEYED_BY_DATA:
        for key, one in value.items():
            yield from typed_fields(one, f"{path}.{key}".lstrip("."))
    elif isinstance(value, list):
        yield path, "list"
        for one in value:
            yield from typed_fields(one, f"{path}[]")
    elif value is not None:
        yield path, TYPES.get(type(value), "object")
