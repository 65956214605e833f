"""`status` and `doctor` begin with why an installation can do nothing, and speak of the list."""

from contextlib import nullcontext

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.installation.idle import find_idle, next_steps
from bayplan.powers import describe_powers, powers_of
from policies.model.loading import load
from policies.values.messages import RemarkCause
from sources.kube.decode.fields import rfc3339
from tests.bayplan.fake_installation import FRESH
from tests.bayplan.helm_installation import Fake
from tests.bayplan.status.idle_workloads import TEMPLATES, without_pods
from tests.builders import NOW
from tests.raw import raw_namespace, raw_pod

FROM_VALUES = " --reuse-values -f values.yaml"
V2 = {"preset": "recommended-v2", "signals": {"source": "kubelet"}}
NO_RULES = {"signals": {"resources": {"cpu": {"node": "q", "age": "q"}}}}
STEERED = V2 | {"steering": {"by": "webhook"}}


def unused():
    fake = Fake(preset="paper")
    fake.objects = [raw for raw in fake.objects if raw["metadata"].get("namespace") != "default"]
    fake.pod["spec"]["schedulerName"] = "default-scheduler"
    return fake


def test_the_message_ends_with_the_command_for_the_release():
    idle = find_idle(unused().reader())

    assert idle["message"] == (
        "Bayplan can do nothing: no pod uses bayplan-scheduler. "
        f"To change that, write `layout: webhook` into values.yaml, and run: {idle['command']}"
    )
    assert idle["command"].startswith("helm upgrade mine ")
    assert idle["command"].endswith(FROM_VALUES)


@pytest.mark.parametrize(
    ("has_metrics", "said"),
    [
        (False, "Load needs Prometheus, metrics-server, or signed kubelet certificates (`kubelets: verified`)."),
        (True, "or else `source: metrics-server` under `policy.signals` into values.yaml"),
    ],
)
def test_without_prometheus_its_address_and_the_other_sources_are_advised(has_metrics, said):
    fake = Fake(preset="recommended-v2")
    fake.has_metrics = has_metrics

    message = find_idle(fake.reader())["message"]

    assert said in message
    assert "`url: ADDRESS` under `policy.signals.prometheus`" in message


@pytest.mark.parametrize(("kind", "owner"), TEMPLATES)
def test_the_switch_keeps_a_scheduler_that_a_template_names(kind, owner):
    fake = unused()
    fake.objects.append(without_pods(kind, owner))

    assert ("`layout: webhook`" in find_idle(fake.reader())["message"]) == (owner == "Deployment")


@pytest.mark.parametrize(
    ("layout", "policy", "remedy"),
    [
        ("base", NO_RULES, "Change that under `policyText` in values.yaml, and run: "),
        ("descheduler", {"signals": {"source": "none"}}, "Change that under `policyText`"),
        (
            "descheduler",
            {"preset": "paper", "signals": {"source": "none"}, "plan": {"trigger": "off"}},
            "a rule under `policy.rules`",
        ),
    ],
)
def test_what_no_value_can_change_is_left_to_the_policy(layout, policy, remedy):
    assert remedy in find_idle(Fake(layout, **policy).reader())["message"]


def test_an_empty_list_comes_with_the_command_to_act():
    ((step, _),) = next_steps(Fake(**V2).reader())

    assert step.startswith("To let it act, write `enforce: [NAMESPACE]` into values.yaml, and run: helm upgrade ")
    assert step.endswith(" --reuse-values -f values.yaml")


@pytest.mark.parametrize(("domain", "idle"), [("cluster.local", True), ("clusterset.local", False)])
def test_another_clusters_prometheus_is_not_said_to_be_missing(domain, idle):
    fake = Fake(preset="recommended-v2", signals={"prometheus": {"url": f"http://thanos.monitoring.svc.{domain}:9090"}})

    assert bool(find_idle(fake.reader())) == idle


def test_what_cannot_be_read_is_no_reason():
    (fake := unused()).forbidden = {"pods", "services"}

    assert find_idle(fake.reader()) is None


@pytest.mark.parametrize(
    ("layout", "policy", "said"),
    [
        ("base", {"preset": "recommended-v2"}, " about load: there is no Prometheus at"),
        ("base", V2 | {"signals": {"source": "metrics-server"}}, " about load: there is no metrics-server"),
        ("base", V2 | {"enforce": ["shpo"]}, ": no listed namespace exists (shpo)"),
        ("descheduler", {"signals": {"source": "none"}}, ": the policy has no rule"),
    ],
)
def test_each_reason(layout, policy, said):
    fake = Fake(layout, **policy)
    fake.objects = [raw for raw in fake.objects if raw["kind"] != "Namespace"]

    assert find_idle(fake.reader())["message"].startswith(f"Bayplan can do nothing{said}")


def test_kubelets_are_a_reason_only_if_none_is_read():
    fake = Fake(**V2)
    fake.readyz |= {"remarks": ["bad certificate"], "remarkCauses": [RemarkCause.KUBELETS_UNREADABLE]}
    assert find_idle(fake.reader()) is None

    fake.metrics = FRESH.replace("} 1", "} 0")
    assert "no kubelet can be read. Load needs Prometheus, " in find_idle(fake.reader())["message"]


def test_a_scheduler_is_said_not_to_call_only_once_it_has_placed_a_pod():
    fake = Fake("control-plane-host", **V2, enforce=["*"], scope={"schedulerNames": ["default-scheduler"]})
    assert find_idle(fake.reader()) is None
    assert "has not called the extender yet" in next(next_steps(fake.reader())).text

    fake.objects.append(pod := raw_pod("new", scheduler_name="default-scheduler"))
    pod["status"]["conditions"] = [{"type": "PodScheduled", "status": "True", "lastTransitionTime": rfc3339(NOW - 90)}]
    assert find_idle(fake.reader())["reason"] == "kube-scheduler does not call the extender"

    owners = pod["metadata"].pop("ownerReferences")  # as from `kubectl debug node`, which passes no scheduler
    assert find_idle(fake.reader()) is None

    pod["metadata"]["ownerReferences"] = owners
    fake.metrics += 'bayplan_extender_request_seconds_count{verb="filter"} 1\n'
    assert (find_idle(fake.reader()), [*next_steps(fake.reader())]) == (None, [])


def run(command, fake, monkeypatch, *options):
    fake.objects.remove(fake.pod)
    fake.reader()
    monkeypatch.setattr(f"bayplan.{command}.command.cluster_connection", lambda _: nullcontext(fake))
    monkeypatch.setattr("bayplan.status.reading.StatusReader._load", lambda *_: None)
    skipped = ["--skip=signals", "--skip=clocks", "--skip=objectives"] * (command == "doctor")
    return CliRunner().invoke(main, [command, *skipped, *options], catch_exceptions=False).stdout


@pytest.mark.parametrize("command", ["status", "doctor"])
def test_it_is_the_first_line_and_its_command_reaches_the_same_cluster(command, monkeypatch):
    text = run(command, unused(), monkeypatch, "--context=prod")

    # `status` wraps the sentence and the command, and then gives the state.
    first = " ".join(text.partition("\nState: ")[0].split()) if command == "status" else text.splitlines()[0]
    assert first.startswith("Bayplan can do nothing: ")
    assert first.endswith(" --kube-context prod")


@pytest.mark.parametrize("command", ["status", "doctor"])
@pytest.mark.parametrize(
    ("names", "said"),
    [
        ([], "write `enforce: [NAMESPACE]` into values.yaml"),
        (["default", "shpo"], "in default, shpo; all else in scope"),
    ],
)
def test_the_list_is_shown_or_advised(command, names, said, monkeypatch):
    fake = Fake("webhook", **STEERED, enforce=names)
    fake.objects.append(raw_namespace("default"))

    text = run(command, fake, monkeypatch, *["-owide"] * (command == "status"))

    assert said in text
    if "The descheduler is not running" in text:
        assert "Bayplan acts " not in text
    assert [one for one in ("can do nothing", "could ever be") if one in text] == []
    assert ("namespace: shpo" in text or "shpo does not exist" in text) == bool(names)


@pytest.mark.parametrize(
    ("lists", "where", "evicts"),
    [
        ({"enforce": []}, "nowhere (enforce is empty); all namespaces in scope are observed", []),
        ({"enforce": ["*"]}, "in every namespace in scope that is not protected", [[]]),
        ({"enforce": ["a"]}, "in a; all else in scope is observed", [["a"]]),
        (
            {"enforce": [], "drains": {"enforce": ["b"]}},
            "for drains alone in b; all else in scope is observed",
            [["b"]],
        ),
    ],
)
def test_powers_follow_the_lists(lists, where, evicts):
    powers = powers_of(load(yaml.safe_dump(V2 | lists), file="p").policy)

    assert describe_powers(powers)[0] == ("Bayplan acts " if lists == {"enforce": []} else "What may act, ") + where
    assert [one["namespaces"] for one in powers["rightsNeeded"] if one["right"] == "evict pods"] == evicts
    assert (powers["powers"][0]["mode"] == "enforce") == bool(lists["enforce"])
