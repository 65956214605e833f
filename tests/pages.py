"""A small simulated cluster for the page's tests, and an extender that serves its live page."""

import json
import re
import signal
import subprocess
import threading
from contextlib import contextmanager

from flask import Flask

from bayplan.exits import Exit
from extender.http.admin import AdminServer
from extender.page.frames import FrameReader
from extender.page.live import LivePage
from policies.model.presets import DEFAULT_PRESET, preset_text
from simulator.cluster import SimulatedCluster, deployment, node
from simulator.loads import DemandModel, Profile
from simulator.story import scenario
from tests.scenarios.recommended import EVICTED_FIRST

POLICY = scenario.policy(preset_text(DEFAULT_PRESET)).replace("scheduling-failure", "'off'")
MARKUP = "</script></title><!--<img src=x onerror=alert(1)>\"'&amp; $title ${1} ü"


def hot_cluster():
    """Three nodes with two frontends each; a pod that vetoes eviction saturates n0. Bayplan is not installed."""
    profiles = {"frontend": Profile(cores=3.0, latency=0.03), "hog": Profile(cores=14.0)}
    cluster = SimulatedCluster(loads=DemandModel(profiles=profiles))
    cluster.server.put(*(node(f"n{at}") for at in range(3)))
    cluster.server.put(deployment("frontend", namespace="shop", replicas=6, cores=0.5, annotations=EVICTED_FIRST))
    pinned = {"spec": {"nodeSelector": {"kubernetes.io/hostname": "n0"}}, "annotations": {scenario.VETO: "false"}}
    cluster.server.put(deployment("hog", namespace="shop", replicas=1, cores=0.5, **pinned))
    cluster.run(600)
    return cluster


def record(cluster, recorder, frames):
    for _ in range(frames):
        cluster.run(15)
        recorder.capture()
    return recorder


def recording_in(file):
    return json.loads(re.search(r'application/json">(.*?)</script', file.read_text())[1])


def live_app(memory, clock):
    app = Flask(__name__)
    app.register_blueprint(LivePage(FrameReader(memory, paced=True), title="one", clock=clock, warnings=tuple).routes)
    return app


@contextmanager
def served(server):
    """Run an AdminServer, or one for an application; yield the page's URL."""
    if isinstance(server, Flask):
        server = AdminServer(server, host="127.0.0.1", port=0)
    stop = threading.Event()
    thread = threading.Thread(target=server.run, args=(stop,))
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.port}/page/"
    finally:
        stop.set()
        thread.join()


@contextmanager
def forwarding(command):
    """Run `bayplan page` until Ctrl-C; yield the replica and the address that it prints."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield re.search(r"/(\S+) is at (\S+)", process.stdout.readline()).groups()
        finally:
            process.send_signal(signal.SIGINT)
    assert process.returncode == Exit.OK
