"""Asks a descheduler, of this or an earlier release, what it would evict in the seeded clusters."""

import copy
import json
import re
import time
from collections import Counter
from functools import cache
from pathlib import Path

import yaml

from policies.model.document import parse_yaml_document
from simulator.clock import ManualClock
from simulator.kube.objects import merged, timestamp
from simulator.kube.server import ApiServer
from tests.released import running
from tests.released.running import AGE, INPUTS
from tests.sources.http_fake import HttpFake, Reply, serve

RELEASES = Path(__file__).parent / "releases"
PASSING = {"limits", "victims-per-node", "in-flight", "starting", "min-age", "cool-down"}
QUERIES = ("node", "pressure", "available", "pod", "workload", "history", "age", "podAge")
# Under `calmStep`, a query about a few nodes is repeated for each label that may name a node. Any one of them will do.
UNION = re.compile(r"(?s)\(\n(.*?)\n\) or \(\n.*")
NODE_CORES, GIB = 4, 2**30


def comparable(preset):
    """Return a preset's settings with a name in place of each query, and without limits, which waiting lifts."""
    policy = copy.deepcopy(preset)
    signals = policy["signals"]
    if signals["source"] == "metrics-server":  # it keeps no history, so a single run would evict nothing
        signals["source"] = "prometheus"
        for resource in signals["resources"].values():
            resource.update(dict.fromkeys(("node", "pod", "age", "podAge"), ""), rateWindow="1m")
    for name, resource in signals.get("resources", {}).items():
        resource.update({query: f"{query}_{name}" for query in QUERIES if query in resource})
    policy["eviction"] |= {"mode": "observe", "limits": [{"scope": "cluster", "max": 1000, "window": "1d"}]}
    return policy


class Cluster(running.Cluster):
    """The API server and the Prometheus of some cases. Only CPU is in use."""

    def __init__(self, cases):
        HttpFake.__init__(self)
        self.server = ApiServer(ManualClock(time.time()))
        self.server.put(*(one for case in cases for one in case.objects))
        self.cores = {name: cores for case in cases for name, cores in case.cores.items()}
        pods = (one["metadata"] for case in cases for one in case.objects if one["kind"] == "Pod")
        self.replicas = Counter(f"{pod['namespace']}/{pod['labels']['app']}" for pod in pods)

    def next_reply(self, asked):
        """Answer as a Prometheus, or as the API server."""
        if asked.path.startswith("/api/v1/query"):
            return Reply(body={"status": "success", "data": self._measured(asked.query)})
        if asked.method != "GET":  # nothing is kept, so that every run finds the same cluster
            written = {"metadata": {"uid": "1", "resourceVersion": "1", "creationTimestamp": timestamp(time.time())}}
            return Reply(status=201, body=merged(json.loads(asked.body or "{}"), written))
        return super().next_reply(asked)

    def _series(self, query):
        found = re.fullmatch(r"(\w+?)_([\w-]+)(\{.*\})?", query)
        field, resource = found.group(1, 2) if found else ("", "")
        for name, cores in self.cores.items() if field in QUERIES else ():
            namespace, _, pod = name.rpartition("/")
            used = cores if resource == "cpu" else 0.0
            if not namespace:
                values = {"node": used / NODE_CORES, "pressure": 0, "available": 8 * GIB, "age": 1}
                yield {"node": name}, values.get(field)
            else:
                yield {"namespace": namespace, "pod": pod}, {"pod": used, "podAge": 1}.get(field)
                if field in {"workload", "history"} and pod.endswith("-0"):
                    share = 1 if field == "workload" else 1 / self.replicas[name.removesuffix("-0")]
                    yield {"namespace": namespace, "workload": pod.removesuffix("-0")}, used * share

    def _measured(self, query):
        union = UNION.fullmatch(query["query"])
        text = union[1] if union else query["query"]
        age = AGE.fullmatch(text)
        series = [one for one in self._series(age[1] if age else text) if one[1] is not None]
        if "time" in query:
            at = float(query["time"])
            found = [{"metric": labels, "value": [at, str(at - one if age else one)]} for labels, one in series]
            return {"resultType": "vector", "result": found}
        start, end, step = (float(query[name]) for name in ("start", "end", "step"))
        times = [start + step * at for at in range(int((end - start) / step + 1.001))]
        samples = {one: [[at, str(at - one if age else one)] for at in times] for one in {one for _, one in series}}
        return {
            "resultType": "matrix",
            "result": [{"metric": labels, "values": samples[one]} for labels, one in series],
        }


def evicted(cases, policies, run, folder):
    """Return the pods that each policy evicts, at once or after a wait.

    `run` takes a command and returns its output.
    """
    found = []
    with serve(Cluster(cases)) as cluster:
        kubeconfig, file = Path(folder, "kubeconfig.yaml"), Path(folder, "policy.yaml")
        kubeconfig.write_text((INPUTS / "kubeconfig.yaml").read_text().replace("http://127.0.0.1:PORT", cluster.url))
        for policy in policies:
            signals = policy["signals"] | {"prometheus": {"url": cluster.url, "timeout": "14s"}}
            file.write_text(json.dumps(policy | {"signals": signals}))
            output = run(f"descheduler run --once --output json --policy {file} --kubeconfig {kubeconfig}")
            found.append(_chosen(json.loads(output)["decisions"]))
    return found


def _chosen(decisions):
    observed = (one for one in decisions if one["decision"] == "observed" or one["rail"] in PASSING)
    return {one["pod"] for one in observed if one["pod"] and not one["reason"].startswith("only if placed by")}


@cache
def recorded():
    """Return what is recorded of each release."""
    return {file.stem: yaml.load(file.read_text(), yaml.CSafeLoader) for file in sorted(RELEASES.iterdir())}


def presets_in(checkout):
    """Return the comparable settings of each preset of a checkout."""
    files = sorted(Path(checkout, "policies/presets").glob("*.yaml"))
    written = {file.stem: parse_yaml_document(file.read_text(), file=file.name).data for file in files}

    def whole(name):
        own = written[name]
        return merged(whole(own["preset"]), own | {"preset": None}) if "preset" in own else own

    return {name: comparable(whole(name)) for name in written}
