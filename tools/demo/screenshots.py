"""`make screenshots`: take the pictures in docs/ of an assessment, the demo and a live page."""

import random
import shutil
import sys
import threading
from contextlib import closing
from pathlib import Path
from typing import Final

import yaml
from flask import Flask
from playwright.sync_api import Page

from bayplan.assess.report import render_report
from demo.example_shop import assess_shop
from extender.http.admin import AdminServer
from extender.page.frames import FrameReader
from extender.page.live import LivePage
from launching.browser import chromium
from policies.model.presets import DEFAULT_PRESET, preset_text
from simulator.cluster import SimulatedCluster, budget, deployment, node, service
from simulator.loads import DemandModel, Profile
from simulator.samples import running
from simulator.story import scenario

_ROOT: Final = Path(__file__).parents[2]
_NODES: Final = 204
_SERVICES: Final = {"frontend": 0.03, "checkout": 0.02, "search": 0.012}  # latency in seconds on an idle node
_REFRESHES: Final = 24


def main(*, demo_only: bool) -> None:
    """Write the pictures."""
    shutil.copyfile(_ROOT / "build/demo.svg", _ROOT / "docs/demo.svg")
    with chromium() as browser:
        page = browser.new_page(viewport={"width": 1360, "height": 800})
        page.goto((_ROOT / "build/demo.html").as_uri())
        page.screenshot(path=_ROOT / "docs/page-file.png", full_page=True)
        if demo_only:
            return
        _picture_assessment(browser.new_page(viewport={"width": 1360, "height": 1300}))
        page.emulate_media(color_scheme="dark")
        with closing(_busy_cluster()) as cluster:
            _watch(page, cluster)


def _picture_assessment(page: Page) -> None:
    page.set_content(render_report(assess_shop(), policy="", commands=[]))
    page.screenshot(path=_ROOT / "docs/assess.png")


def _busy_cluster() -> SimulatedCluster:
    """Return a cluster with uneven load and three services with an objective."""
    profiles = {app: Profile(cores=1.5, latency=latency) for app, latency in _SERVICES.items()}
    cluster = SimulatedCluster(machine=scenario.MACHINE, loads=DemandModel(profiles=profiles))
    cluster.server.put(*(node(f"worker-{number}") for number in range(_NODES)))
    veto = {scenario.VETO: "false"}
    cluster.server.put(deployment("batch", namespace="data", replicas=_NODES, cores=9, annotations=veto))
    for app in _SERVICES:
        cluster.server.put(deployment(app, namespace="shop", replicas=40, cores=2), budget(app, namespace="shop"))
        cluster.server.put(service(app, namespace="shop"))
    cluster.run(60)
    chance = random.Random(1)  # noqa: S311  # a repeatable load, no secret
    pods = running(cluster.server.peek("pods"))
    shared = {pod.node for pod in pods if pod.app in _SERVICES}
    for pod in pods:
        if pod.app == "batch":
            cluster.loads.surges[pod.name] = Profile(cores=chance.triangular(1, 13 if pod.node in shared else 19, 6))
    cluster.run(360)
    policy = yaml.safe_load(scenario.policy(preset_text(DEFAULT_PRESET)))
    policy["slos"][0] |= {"name": "p99", "selector": {}, "namespaces": ["shop"]}
    cluster.install(yaml.safe_dump(policy), page=True)
    return cluster


def _watch(page: Page, cluster: SimulatedCluster) -> None:
    """Serve the live page of the cluster's extender, and let it run for some minutes before the picture."""
    if cluster.extender is None:
        raise ValueError("the cluster has no extender")
    extender, app, stop = cluster.extender.service, Flask(__name__), threading.Event()
    reader, title = FrameReader(extender.memory), "bayplan-system/extender-0"
    app.register_blueprint(
        LivePage(reader, title=title, clock=cluster.clock, warnings=extender.readiness.remarks).routes
    )
    server = AdminServer(app, host="127.0.0.1", port=0)
    threading.Thread(target=server.run, args=(stop,), daemon=True).start()
    page.clock.install(time=cluster.clock.now())
    page.goto(f"http://127.0.0.1:{server.port}/page/")
    cluster.lose_scrapes("worker-77", 3600)
    for refresh in range(_REFRESHES):
        if refresh == _REFRESHES - 2:  # two more than there is room for, so that a plan is under way
            cluster.server.put(deployment("trainer", namespace="data", replicas=86, cores=7))
        cluster.run(15)
        with page.expect_response("**/frame"):
            page.clock.fast_forward(5000)
    page.screenshot(path=_ROOT / "docs/page-live.png", full_page=True)
    stop.set()


if __name__ == "__main__":
    main(demo_only=sys.argv[1:] == ["demo"])
