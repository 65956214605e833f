"""A cluster with the quick start's installation, and a way to run commands against it."""

import json
import time

import pytest

from policies.buoyancy.ranking import Ratings
from policies.model.loading import load
from policies.placement.explanation import describe_nodes
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.signals import Confidence, NodeStanding
from simulator.kube.objects import merged
from sources.kube.decode.fields import rfc3339
from tests.builders import make_node
from tests.raw import raw_lease, raw_object, raw_pod
from tests.sources.http_fake import Reply
from tests.stored import running

OWN = "bayplan-system"
QUICK_START = """
preset: recommended-v2
enforce: ["*"]
signals: {source: kubelet}
scope: {schedulerNames: [default-scheduler, bayplan-scheduler]}
eviction: {minReadyReplicas: 1}
plan: {timeLimit: 1s}
"""
LOADS = {"n1": 1.38, "n2": 0.2, "n3": 0.1}
PROPOSAL = {"decision": "observed", "rule": "expectedOverload", "node": "n1", "pod": "default/api-0", "reason": "hot"}


def standing(node):
    room = dict.fromkeys(("headroom", "filter_buoyancy", "score_buoyancy"), 1 - LOADS[node])
    scores = {"cpu": LOADS[node], "memory": 0.1, "io": 0.0}
    return NodeStanding(node=node, confidence=Confidence.FULL, contested="cpu", scores=scores, **room)


class Installation:
    """The released cluster with a policy in it, and scripted answers for paths that contain a word."""

    def __init__(self, cluster):
        self.server, self.answers, self.paths = cluster.server, {"metrics.k8s.io": Reply(status=404)}, []
        usual = cluster.next_reply

        def reply(asked):
            self.paths.append(asked.path)
            return next((one for word, one in self.answers.items() if word in asked.path), None) or usual(asked)

        cluster.next_reply = reply

    def install(self, text):
        """Put a policy into Bayplan's ConfigMap."""
        self.server.put(raw_object("v1", "ConfigMap", "bayplan-policy", namespace=OWN, data={"policy.yaml": text}))

    def opt_in(self, name):
        """Let a Deployment move. The released cluster has no Services, so its pods count as workers."""
        annotation = {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}
        self.server.put(merged(self.server.find("deployments", name), annotation))

    def run_services(self, text, **report):
        """Install a policy, an extender that has measured `LOADS`, and the report of a cycle."""
        self.install(text)
        digest, now = load(text, file="p").hash, time.time()
        container = {"name": "extender", "ports": [{"name": "admin", "containerPort": 8889}]}
        labels = {"app.kubernetes.io/component": "extender"}
        self.server.put(raw_pod("x", namespace=OWN, labels=labels, patch={"spec": {"containers": [container]}}))
        self.server.put(raw_lease("bayplan-extender-x", renewTime=rfc3339(now), leaseDurationSeconds=600))
        rows = describe_nodes({name: make_node(name) for name in LOADS}, Ratings(), standing)
        verdict = {"reason": None, "spared": False, "score": 1}
        page = {"policyHash": digest, "exempt": None, "nodes": [row | verdict for row in rows]}
        user = {"node": "n1", "resource": "cpu", "pod": "default/api-0", "use": 2.6, "requests": 0.1}
        run = {"at": rfc3339(now), "policyHash": digest, "summary": "", "decisions": [PROPOSAL], "topUsers": [user]}
        status = {"state": "acting", "staleAt": rfc3339(now + 600), "lastRun": run} | report
        self.answers |= {":8889/proxy/": Reply(body=page), "deschedulerreports": Reply(body={"status": status})}


@pytest.fixture
def site(tmp_path):
    with running.surroundings(tmp_path) as cluster:
        yield Installation(cluster)


def bayplan(line, code=0):
    result = running.run(line)
    assert result.exit_code == code, (result.output, result.exception)
    return result


def answer(line):
    return json.loads(bayplan(f"{line} -o json").stdout)
