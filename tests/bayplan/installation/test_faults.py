"""`status` and `doctor` name a task that keeps failing, before and after its container is restarted."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from bayplan.status.phrases import Phrases
from bayplan.status.printing import render
from bayplan.status.reading import StatusReader
from simulator.clock import ManualClock
from sources.kube.api import ApiResponse, NotFound, Unreachable
from sources.kube.decode.fields import rfc3339
from sources.kube.extender_proxy import AdminPage
from sources.liveness import Liveness
from sources.runtime import Health
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.crashing import PRIVATE_POD, crash_repeatedly
from tests.manifests import NAMESPACE, rendered
from tests.raw import raw_pod


class FaultyInstallation(FakeInstallation):
    """An installation with the pod `broken`, in whose container of a service the task `poll` keeps failing."""

    def __init__(self, folder, service="extender"):
        if service == "steering":
            super().__init__("webhook", steering={"by": "webhook", "reserveDestination": True})
        else:
            super().__init__()
        if service == "webhook":
            deployments = (raw for raw in rendered("base", "drains") if raw["kind"] == "Deployment")
            self.objects += [raw for raw in deployments if raw["metadata"]["name"] == "bayplan-webhook"]
        self.broken = raw_pod("broken", namespace=NAMESPACE, labels={"app.kubernetes.io/component": service})
        self.broken["spec"]["containers"][0] |= {"name": service, "ports": [{"name": "admin", "containerPort": 1}]}
        self.objects.append(self.broken)
        self.reachable = True
        self.message = folder / "message"
        self.start_container()
        crash_repeatedly(self.health, "poll")

    def start_container(self):
        """Start a container in which nothing has failed."""
        self.message.write_text("")
        self.health = Health(ManualClock())
        mark = self.message.with_name("mark")
        self.liveness = Liveness(self.health, termination_message=self.message, restart_mark=mark)

    def restart(self, *, ago, state="running"):
        """Do what the kubelet does when the liveness probe fails."""
        assert self.liveness.check().status == 503
        ended = {"exitCode": 0, "message": self.message.read_text(), "finishedAt": rfc3339(NOW - ago)}
        name = self.broken["spec"]["containers"][0]["name"]
        status = {"name": name, "state": {state: {}}, "lastState": {"terminated": ended}}
        self.broken["status"]["containerStatuses"] = [status]
        self.start_container()

    def request(self, method, path, **options):
        """Also answer the first request of `status`, and doctor's question whether Cilium is installed."""
        if path == "/version":
            return ApiResponse(200, {}, NOW)
        if path.startswith("/apis/cilium.io"):
            raise NotFound(404)
        return super().request(method, path, **options)

    def _page(self, pod, path, **_):
        if (pod.name, path) != ("broken", "/healthz"):
            return super()._page(pod, path)
        if not self.reachable or (pod.loopback and "pods/portforward" in self.forbidden):
            raise Unreachable("no route")
        answer = self.liveness.check()
        return AdminPage(answer.status, json.dumps(answer.as_json(with_messages=pod.loopback)).encode())

    def status(self):
        """Return the JSON of `bayplan status`."""
        with pytest.MonkeyPatch.context() as patch, ThreadPoolExecutor() as pool:
            patch.setattr("bayplan.status.reading.get_page", lambda _, pod, path: self._page(pod, path))
            patch.setattr(StatusReader, "_load", lambda *_: None)
            return StatusReader(self, pool, namespace=NAMESPACE).read()


@pytest.mark.parametrize(
    ("service", "check", "title"),
    [
        ("extender", "extender", "extender"),
        ("descheduler", "descheduler", "descheduler"),
        ("webhook", "drains", "webhook"),
        ("steering", "steering", "steering webhook"),
    ],
)
def test_both_commands_name_the_service_pod_task_and_error(tmp_path, service, check, title):
    site = FaultyInstallation(tmp_path, service)
    seen = f"the task `poll` of the {title} in pod broken keeps failing: KeyError: '{PRIVATE_POD}'"
    logs = f"kubectl -n {NAMESPACE} logs broken -c {service}"

    report, status = site.report(check), site.status()

    assert f"error [{check}] {seen}\n   fix: this is a fault of Bayplan" in report
    assert logs in report
    assert f"Faults of Bayplan\n  {seen}\n  Please report this with the traceback from `{logs}`" in "\n".join(
        render(status, Phrases(), wide=True)
    )
    (fault,) = status["faults"]
    assert (fault["service"], fault["pod"], fault["task"], fault["ongoing"]) == (service, "broken", "poll", True)


def test_without_the_right_to_forward_ports_only_the_exceptions_text_is_missing(tmp_path):
    site = FaultyInstallation(tmp_path)
    site.forbidden.add("pods/portforward")

    assert [(fault["task"], fault["error"]) for fault in site.status()["faults"]] == [("poll", "KeyError")]


@pytest.mark.parametrize(("state", "severity"), [("running", "warning"), ("waiting", "error")])
def test_the_task_is_still_named_after_the_restart(tmp_path, state, severity):
    site = FaultyInstallation(tmp_path)

    site.restart(ago=600, state=state)

    seen = f"pod broken kept failing, so its container was restarted at {rfc3339(NOW - 600)}: KeyError"
    assert f"{severity} [extender] the task `poll` of the extender in {seen}" in site.report("extender")
    (fault,) = site.status()["faults"]
    assert (fault["ongoing"], fault["restartedAt"]) == (state == "waiting", rfc3339(NOW - 600))
    assert fault["logs"].endswith("--previous")


def test_a_fault_that_returns_after_the_restart_is_named_once(tmp_path):
    site = FaultyInstallation(tmp_path)
    site.restart(ago=100)

    crash_repeatedly(site.health, "poll")

    assert [(fault["ongoing"], fault["restartedAt"]) for fault in site.status()["faults"]] == [(True, None)]


def test_a_restart_is_forgotten_after_a_day(tmp_path):
    site = FaultyInstallation(tmp_path)

    site.restart(ago=90_000)

    assert site.status()["faults"] == []
    assert site.report("extender").startswith("No problems found.")


def test_status_says_which_pod_it_could_not_ask(tmp_path):
    site = FaultyInstallation(tmp_path)
    site.reachable = False

    status = site.status()

    assert (status["faults"], status["unreachablePods"]) == ([], ["broken"])
    assert "  failing tasks: broken cannot be reached, or you may use neither" in "\n".join(render(status, Phrases()))


@pytest.mark.parametrize("path", ["/readyz", "/metrics"])
@pytest.mark.parametrize("code", [500, 503])
def test_doctor_blames_bayplan_for_the_extenders_own_server_error(path, code):
    class Erring(FakeInstallation):
        def _page(self, pod, asked):
            return AdminPage(code, b'{"error": "failed"}') if asked == path else super()._page(pod, asked)

    report = Erring().report("extender", "scheduler", "latency")

    assert f"error [extender] the extender in pod e answers with an error: {path} gave {code}" in report
    assert "this is a fault of Bayplan" in report
    assert not any(words in report for words in ("run as a user", "must reach", "does not answer"))


def test_doctor_blames_bayplan_for_a_crashed_cycle():
    site = FakeInstallation()
    crash = {"state": "blind", "cause": "the cycle failed: ValueError: shapes", "causeKind": "crash"}
    site.named("DeschedulerReport", "descheduler")["status"] |= crash

    assert "ValueError: shapes\n   fix: this is a fault of Bayplan" in site.report("descheduler")
