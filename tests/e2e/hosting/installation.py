"""An installation as its operator sees it: by the command `bayplan`, the page, the cluster's objects and the logs."""

import contextlib
import itertools
import json
import re

import requests
from click.testing import CliRunner

from bayplan.cli import main
from controlplane.waiting import http_ok, wait_until
from launching.cluster_objects import PODS, RECORDS, REPORT
from policies.model.loading import load
from sources.kube.report.misplaced_since import MISPLACED_SINCE
from tests.manifests import NAMESPACE

_ADMIN_PORT = 8889
_MEASURING = ("extender", "descheduler", "page")
_WEBHOOK_ADMIN_PORT = 8080
_WEBHOOKS = ("webhook", "steering")
# Every kube-scheduler in a pod warns of its missing flags, and of two that start together one loses the Lease.
_USUAL = ("Neither --kubeconfig nor --master", "The manifest file is empty", "Error initially creating lease lock")
_OF_KUBE_SCHEDULER = re.compile(rf"[WEF]\d{{4}} (?!.*({'|'.join(_USUAL)}))")
_RUNS = itertools.count(1)


class Installation:
    """Bayplan in a `HostedCluster`, and the checkout from which it was installed."""

    def __init__(self, cluster, checkout):
        self.cluster, self.checkout, self.api = cluster, checkout, cluster.api

    def run(self, *arguments):
        """Run a command in this process, which saves a start each time."""
        kubeconfig = f"--kubeconfig={self.cluster.plane.admin_kubeconfig}"
        return CliRunner().invoke(main, [*arguments, kubeconfig], catch_exceptions=False)

    def ask(self, *arguments):
        """Return the exit code and JSON of a command."""
        result = self.run(*arguments, "--output=json")
        assert result.stdout, result.output
        return result.exit_code, json.loads(result.stdout)

    def upgrade(self, *commands):
        """Run commands that change the policy and the rights, and deliver the policy only after the rights.

        Helm writes the policy first. A descheduler that read it before it may surge would evict another pod instead.
        """
        with self.cluster.kubelets.between_syncs():
            return self.checkout.run(*commands)

    def page(self):
        """Return what `bayplan page` would draw."""
        port = self.cluster.plane.run.port("page")
        url = f"http://127.0.0.1:{port}/page/frame"
        command = f"exec bayplan page --no-browser --port {port}"
        with self.checkout.terminal(command, http_ok(url)), requests.Session() as session:
            session.trust_env = False
            return session.get(url, timeout=30).json()

    def records(self):
        """Return the EvictionRecords."""
        return self.api.items(RECORDS)

    def report(self):
        """Return the status of the DeschedulerReport."""
        return (self.api.find(REPORT) or {}).get("status", {})

    def totals(self):
        """Return what `bayplan report` says was done, by figure."""
        return (self.ask("report")[1]["done"] or {}).get("total", {})

    def age_sightings(self):
        """Make the pods that were seen misplaced look so for longer than `eviction.misplacedFor`."""
        text = (self.api.find(REPORT) or {}).get("metadata", {}).get("annotations", {}).get(MISPLACED_SINCE, "")
        if (aged := re.sub(r"\d+:", "1:", text)) != text:
            self.api.patch(REPORT, {"metadata": {"annotations": {MISPLACED_SINCE: aged}}})

    def wait_ready(self):
        """Wait until every pod that the manifests ask for is Ready."""

        def unready():
            deployments, daemon_sets = (
                self.api.items(f"/apis/apps/v1/namespaces/{NAMESPACE}/{kind}") for kind in ("deployments", "daemonsets")
            )
            return [
                *(one for one in deployments if one["status"].get("readyReplicas") != one["spec"]["replicas"]),
                *(one for one in daemon_sets if not one["status"].get("numberReady")),
            ]

        self.wait(lambda: not unready(), "Bayplan's pods to be Ready")

    def readiness(self, containers=_MEASURING, port=_ADMIN_PORT):
        """Return `/readyz` by pod; by default of each running process that reads signals."""
        pods = {one.name: one for name in containers for one in self.cluster.kubelets.running(name)}
        return {name: json.loads(pod.get(port, "/readyz")) for name, pod in pods.items()}

    def policy_text(self):
        """Return the policy that is in the cluster."""
        return self.api.get(f"/api/v1/namespaces/{NAMESPACE}/configmaps/bayplan-policy")["data"]["policy.yaml"]

    def wait_for_policy(self):
        """Wait until every running replica has read the policy that is in the cluster."""
        wanted = load(self.policy_text(), file="policy.yaml").hash

        def is_read():
            try:
                replicas = self.readiness() | self.readiness(_WEBHOOKS, _WEBHOOK_ADMIN_PORT)
            except ConnectionError:  # a replica that the change has removed is just ending
                return False
            return all(wanted in {one.get("policyHash"), one.get("policy")} for one in replicas.values())

        self.wait(is_read, "the new policy to be read")

    @contextlib.contextmanager
    def descheduling(self):
        """Have the descheduler run during the block. The loop does so by itself; for the CronJob, make one Job."""
        if not self.api.items(f"/apis/batch/v1/namespaces/{NAMESPACE}/cronjobs"):
            yield
            return
        name = f"run-{next(_RUNS)}"
        self.cluster.plane.kubectl("-n", NAMESPACE, "create", "job", name, "--from=cronjob/bayplan-descheduler")
        yield

        def ended():
            phases = {pod["status"]["phase"] for pod in self.api.items(PODS, labelSelector=f"job-name={name}")}
            return phases & {"Succeeded", "Failed"}

        assert self.wait(ended, "the run to end") == {"Succeeded"}, self.log_tails()

    def wait(self, condition, what):
        """Wait for something that the services do."""
        return wait_until(condition, what, timeout=120, interval=0.2, seen=self.log_tails)

    def warnings(self):
        """Return the lines of all containers' logs that are warnings or worse."""
        lines = ((one.log.stem, line) for one in self._programs() for line in one.log.read_text().splitlines())
        return [f"{name}: {line}" for name, line in lines if _is_warning(line)]

    def log_tails(self):
        """Return the end of each container's log."""
        return {one.log.stem: one.tail(5) for one in self._programs()}

    def _programs(self):
        programs = (one for pod in self.cluster.kubelets.sandboxes for one in pod.programs.items())
        return [program for name, program in programs if name != "check"]  # that one prints a report, not a log


def _is_warning(line):
    if line.startswith("{"):
        return json.loads(line)["level"] not in {"debug", "info"}
    return bool(_OF_KUBE_SCHEDULER.match(line)) or line.startswith("Traceback") or "warning" in line.lower()
