"""Saves what a real node reports, from which `tests/cases/kernels/` is taken."""

import json
import time
from pathlib import Path

import requests

from policies.model.presets import DEFAULT_PRESET, preset_text

FOLDER = Path(__file__).parents[2] / "build" / "kernels"
_SPAN = "2m"
_APART = 30  # seconds between two summaries


def record(shop, story, node):
    """Save the series of a node that the shipped preset names, and two of its kubelet's summaries."""
    api, address = shop.plane.admin, shop.cluster.nodes[node].address
    with requests.Session() as session:
        session.trust_env = False

        def summary():
            url, certificate = f"https://{address}:10250/stats/summary", shop.cluster.nodes[node].certificate
            return session.get(url, headers={"Authorization": f"Bearer {api.token}"}, verify=str(certificate)).json()

        summaries = [summary()]
        time.sleep(_APART)
        summaries.append(summary())
        selector = f'{{instance=~"{address}:.*"}}[{_SPAN}]'
        found = session.get(f"{shop.prometheus.url}/api/v1/query", params={"query": selector}).json()["data"]["result"]
    series = [one for one in found if f"{one['metric']['__name__']}{{" in preset_text(DEFAULT_PRESET)]
    status = api.get(f"/api/v1/nodes/{node}")["status"]
    sizes = {key: status[key] for key in ("capacity", "allocatable")}
    FOLDER.mkdir(parents=True, exist_ok=True)
    content = {"at": time.time(), "node": sizes, "summaries": summaries, "series": series}
    (FOLDER / f"{story}.json").write_text(json.dumps(content))
