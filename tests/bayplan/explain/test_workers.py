"""On a live cluster, `explain` reads the Services and the namespace, as far as its user may."""

import json
from contextlib import nullcontext

import pytest

from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE
from sources.kube.api import Forbidden
from tests.bayplan.explain.commands import Api, explain
from tests.raw import raw_namespace, raw_server

POLICY = 'preset: recommended-v2\nenforce: ["*"]\nsignals: {source: none}\ndrains: {enabled: true}'
OPTED_IN = raw_namespace("default")
OPTED_IN["metadata"]["annotations"] = {MOVE_FOR_LOAD: "true"}


@pytest.fixture
def api(monkeypatch):
    made = Api()
    made.answers["configmaps"] = {"data": {"policy.yaml": POLICY}}
    del made.answers["services"]
    made.server.put(raw_namespace("default"), *raw_server("web", nodes=("n1", "n2")))
    for name, nodes in {"pdf": ("n1", "n2"), "invoicer": ("n3",)}.items():
        made.server.put(*(one for one in raw_server(name, nodes=nodes) if one["kind"] != "Service"))
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(made))
    return made


def checks(pod):
    found = json.loads(explain("pod", f"default/{pod}", "-ojson"))["eviction"]["rails"]
    return {refusal["rail"]: refusal["message"] for refusal in found}


@pytest.mark.slow
def test_a_worker_stays_until_its_namespace_opts_in(api):
    assert "work-in-progress" not in checks("web-0")
    assert "no Service selects it" in checks("pdf-0")["work-in-progress"]

    api.server.put(OPTED_IN)

    assert "work-in-progress" not in checks("pdf-0")
    assert checks("invoicer-0")["work-in-progress"].endswith(f'{MOVE_FOR_LOAD}: "true" and {SURGE}: "true"')


def test_without_the_right_to_list_services_nothing_is_said_to_lack_one(api):
    api.answers["services"] = Forbidden(403)

    answer = json.loads(printed := explain("node", "n3", "-ojson"))

    assert "no Service selects" not in printed
    assert answer["pods"][0]["rails"][0]["rail"] == "unreadable"
    drained = answer["drain"]["pods"][0]["withDrains"]
    assert (drained["outcome"], drained["message"]) == ("unknown", "services could not be read")


def test_a_team_is_told_the_annotation_until_its_namespace_has_it(api):
    api.answers["configmaps"] = Forbidden(403)
    advice = f'it stays while it is busy: no Service selects it; to move it anyway, annotate it {MOVE_FOR_LOAD}: "true"'

    assert "by default, it" not in explain("workload", "default/web")
    assert advice in explain("workload", "default/pdf")

    api.server.put(OPTED_IN)

    assert advice not in (text := explain("workload", "default/pdf"))
    assert f"annotation {MOVE_FOR_LOAD}='true' on the namespace" in text
