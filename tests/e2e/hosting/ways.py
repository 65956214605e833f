"""The ways in which the manual installs Bayplan, all with the shipped preset. A new layout is one more class here.

Each container runs with its own command, volumes and ServiceAccount. Each installation must make exactly the right
moves, and `doctor` must find nothing. No wait is shortened; instead, pods and samples are back-dated. Only the README's
walk back-dates nothing after installing, so it needs an idle machine.

Load is made up, a checkout stands in for the images, the test starts the CronJob's runs, and NetworkPolicies are not
enforced. AKS Automatic, Fargate, OpenShift and Talos are only imitated.
"""

import pytest
import yaml

from tests.e2e.hosting import network
from tests.e2e.versions import ENROLMENT
from tests.manifests import DEPLOY
from tests.nodes import guide

ASSESS, INSTALL, UPGRADE = guide.quick_start()
AWAIT_ROLLOUT = guide.command("5.", "rollout status")


def write_values(checkout, *settings):
    """Write a values.yaml that has only the registry and these pieces of YAML."""
    (checkout.folder / "values.yaml").write_text(f"image: {{registry: {guide.REGISTRY}}}\n")
    for text in settings:
        checkout.edit_values(text)


class Way:
    """One way in. `source` is that of its signals, or None if it measures nothing and has no extender."""

    source = "prometheus"
    settings = ()  # what values.yaml has besides the registry
    marks = (pytest.mark.long_installation,)
    doctor_options = ()
    scheduler = "default-scheduler"  # which places the shop's pods once Bayplan acts there
    named_scheduler = None  # what the shop's workloads must ask for, where they cannot be enrolled

    def __init__(self, cluster, checkout):
        self.cluster, self.checkout = cluster, checkout

    def install(self):
        """Install Bayplan as a dry run, and return what was printed."""
        write_values(self.checkout, *self.settings)
        return self.checkout.run(INSTALL)

    def connect_scheduler(self):
        """Let kube-scheduler call the extender if the layout needs that, once Bayplan's pods are Ready."""

    def enforce(self):
        """Let it act in the shop, and return what was printed."""
        return self.checkout.enforce()

    def _configure_scheduler(self, text):
        configuration = self.checkout.folder / "scheduler.yaml"
        configuration.write_text(text)
        self.cluster.start_scheduler(configuration)
        self.doctor_options = (f"--scheduler-config={configuration}",)


class Webhook(Way):
    """The ways that leave the cluster's scheduler as it is. A webhook steers replacements."""


class ChartDefaults(Webhook):
    """Helm with only the registry. Prometheus has the preset's address, in the cluster's own network namespace."""

    marks = ()


class QuickStart(Webhook):
    """The README's three commands. Here, `assess` chooses the layout `webhook` and the signed kubelets.

    CI runs this one on the oldest Kubernetes.
    """

    source = "kubelet"

    def install(self):
        guide.add_kubelet_config(self.cluster.plane, signed=True)
        return self.checkout.run(ASSESS, INSTALL, AWAIT_ROLLOUT)


class WebhookByTemplate(Webhook):
    """The manual's `helm template` and `kubectl apply`."""

    def install(self):
        write_values(self.checkout)
        self.checkout.run(guide.namespace_command())
        return self._apply()

    def enforce(self):
        self.checkout.paste_values(guide.readme_yaml("enforce: "))
        return self._apply()

    def _apply(self):
        self.checkout.render()
        return self.checkout.run(guide.apply_command())


class QuickStartWithExtender(Way):
    """The README's three commands where kube-scheduler is a static pod, and its lines for that scheduler."""

    marks = ()

    def install(self):
        self.cluster.add_mirror_pod_of_scheduler()
        printed = self.checkout.run(ASSESS, INSTALL)
        assert yaml.safe_load(self.checkout.run("cat values.yaml"))["layout"] == "control-plane-host"
        return printed

    def connect_scheduler(self):
        self._configure_scheduler(guide.readme_yaml("KubeSchedulerConfiguration"))


class ExtenderAsService(Way):
    """The layout `service`, with the manual's certificates. No kube-proxy runs, so kube-scheduler calls one replica."""

    _CONFIGURATION = DEPLOY / "recipes/service/scheduler-configuration.yaml"
    settings = ("layout: service", f"extender: {{clusterIP: '{network.FREE_SERVICE}'}}")

    def install(self):
        steps = ("make-certificates", "namespace.yaml", "create secret")
        self.checkout.run(*(guide.command(guide.OWN_SCHEDULER, words) for words in steps))
        return super().install()

    def connect_scheduler(self):
        text = self._CONFIGURATION.read_text()
        text = text.replace("/etc/kubernetes/bayplan/", f"{self.checkout.folder}/certificates/")
        replica, *_ = self.cluster.kubelets.running("extender")
        self._configure_scheduler(text.replace("10.96.99.99:8443", network.with_port(replica.address, 8443)))


class SecondScheduler(Way):
    """The layout `base`, with load from the kubelets."""

    source = "kubelet"
    settings = ("layout: base", "kubelets: unverified")
    scheduler = "bayplan-scheduler"
    named_scheduler = None if ENROLMENT.present else scheduler


class MetricsServer(SecondScheduler):
    """The same, with load from metrics-server."""

    source = "metrics-server"
    settings = ("layout: base", "policy: {signals: {source: metrics-server}}")


class DeschedulerAlone(Way):
    """The layout `descheduler`, as the README's CronJob."""

    source = None
    settings = ("layout: descheduler", guide.readme_yaml("kind: CronJob"))


WAYS = (
    ChartDefaults,
    QuickStart,
    WebhookByTemplate,
    QuickStartWithExtender,
    ExtenderAsService,
    SecondScheduler,
    MetricsServer,
    DeschedulerAlone,
)
