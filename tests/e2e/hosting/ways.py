"""The ways to install Bayplan: the README's, and those that earlier releases taught.

In the latter, the page is switched on besides. A new layout is one more class here.

Each container runs with its own command, volumes and ServiceAccount. Each installation must make exactly the right
moves, and `doctor` must find nothing. No wait is shortened; instead, pods and samples are back-dated. Only the README's
walk back-dates nothing after installing, so it needs an idle machine.

Load is made up, a checkout stands in for the images, the test starts the CronJob's runs, and NetworkPolicies are not
enforced. AKS Automatic, Fargate, OpenShift and Talos are only imitated.
"""

# ruff: noqa: D102  # `Way` says what the methods do
import pytest
import yaml

from tests import older_commands
from tests.e2e.versions import ENROLMENT
from tests.manifests import DEPLOY
from tests.nodes import guide

_PAGE = " --set page.enabled=true"
_BY_NAME = None if ENROLMENT.present else "bayplan-scheduler"


class Way:
    """One way in. `source` is that of its signals, or None if it measures nothing and has no extender."""

    source = "prometheus"
    marks = (pytest.mark.older_installation,)
    doctor_options = ()
    holds_drains = False
    named_scheduler = None  # what the shop's workloads must ask for, where no label can enrol them

    def __init__(self, cluster, checkout):
        self.cluster, self.checkout = cluster, checkout

    def install(self):
        """Install Bayplan, observing."""
        self.checkout.run(older_commands.COPY_POLICY)
        self._apply()

    def take_shop(self):
        """Give Bayplan the placement of the shop's pods, once its own pods are Ready."""
        self.checkout.run(older_commands.LABEL)

    def enforce(self):
        """Let it act in the shop."""
        self.checkout.set_policy(eviction={"mode": "enforce"}, scope={"namespaces": {"include": ["shop"]}})
        self._apply()

    def _apply(self):
        self.checkout.run(older_commands.WITH_POLICY + _PAGE)


class SecondScheduler(Way):
    """`recommended` in the layout `base`, with load from the kubelets."""

    source = "kubelet"
    named_scheduler = _BY_NAME

    def install(self):
        self.checkout.run(older_commands.SECOND_SCHEDULER + _PAGE)

    def enforce(self):
        self.checkout.run(older_commands.ENFORCE)


class MetricsServer(SecondScheduler):
    """The same switches under `recommended-v2`, with load from metrics-server."""

    source = "metrics-server"
    holds_drains = True

    def install(self):
        flags = "--set preset=recommended-v2 --set policy.signals.source=metrics-server"
        self.checkout.run(older_commands.SECOND_SCHEDULER.replace("--set kubelets=unverified", flags))


class PrometheusByHelm(Way):
    """`recommended` from a policy file, as `Way` installs it."""

    named_scheduler = _BY_NAME


class PrometheusByKustomize(Way):
    """The same with the overlay of docs/reference/older-settings.md."""

    named_scheduler = _BY_NAME

    def install(self):
        self.checkout.run(older_commands.COPY_POLICY)
        (self.checkout.folder / "kustomization.yaml").write_text(guide.overlay())
        self.checkout.edit("kustomization.yaml", "v1.37.2", self.cluster.api.get("/version")["gitVersion"])
        if not ENROLMENT.present:
            self.checkout.edit("kustomization.yaml", "overlays/recommended", "overlays/without-enrolment")
            self.checkout.set_policy(scope={"enrolment": False})
        for line in ("- deploy/components/surge-extended", "- deploy/components/page"):
            self.checkout.edit("kustomization.yaml", f"\n# {line}", f"\n{line}")
        self._apply()

    def _apply(self):
        self.checkout.run(older_commands.APPLY)


class DeschedulerAlone(Way):
    """One CronJob with the preset `standalone`."""

    source = None

    def install(self):
        self.checkout.run(older_commands.DESCHEDULER)

    def take_shop(self):
        pass

    def enforce(self):
        self.checkout.run(older_commands.ENFORCE)


class OwnScheduler(Way):
    """The cluster's own kube-scheduler calls an extender on its host."""

    _CONFIGURATION = DEPLOY / "overlays/control-plane-host/scheduler-configuration.yaml"
    doctor_options = (f"--scheduler-config={_CONFIGURATION}",)

    def install(self):
        self.checkout.run(older_commands.COPY_POLICY)
        self.checkout.set_policy(scope={"schedulerNames": ["default-scheduler"], "enrolment": False})
        self._apply()

    def take_shop(self):
        self.cluster.start_scheduler(self._CONFIGURATION)

    def _apply(self):
        self.checkout.run(older_commands.WITH_POLICY.replace("=base", "=control-plane-host") + _PAGE)


class Webhook(Way):
    """The cluster's scheduler is left as it is, and a webhook steers replacements."""

    source = "kubelet"

    def install(self):
        self.checkout.run(older_commands.WEBHOOK + _PAGE, guide.command("5.", "rollout status"))

    def enforce(self):
        self.checkout.run(older_commands.ENFORCE)


class QuickStart(Webhook):
    """The README's three commands. Here, `assess` chooses the layout `webhook` and the kubelets."""

    marks = ()
    holds_drains = True

    def install(self):
        guide.add_kubelet_config(self.cluster.plane)
        self.checkout.run(*guide.quick_start()[:2], guide.command("5.", "rollout status"))

    def take_shop(self):
        pass

    def enforce(self):
        self.checkout.enforce()


class QuickStartWithExtender(Way):
    """The README's three commands where kube-scheduler is a static pod, and its lines for that scheduler."""

    marks = ()
    holds_drains = True
    enforce = QuickStart.enforce

    def install(self):
        self.cluster.add_mirror_pod_of_scheduler()
        self.checkout.run(*guide.quick_start()[:2])
        assert yaml.safe_load(self.checkout.run("cat values.yaml"))["layout"] == "control-plane-host"

    def take_shop(self):
        configuration = self.checkout.folder / "scheduler.yaml"
        configuration.write_text(guide.readme_yaml("KubeSchedulerConfiguration"))
        self.cluster.start_scheduler(configuration)
        self.doctor_options = (f"--scheduler-config={configuration}",)


class WebhookByKustomize(Webhook):
    """The older overlay, with the changes that its page names for this layout."""

    source = "prometheus"
    enforce = Way.enforce

    def install(self):
        self.checkout.run("cp deploy/overlays/webhook/policy.yaml policy.yaml")
        components = "".join(f"- deploy/components/{name}\n" for name in ("surge-extended", "page", "page-deployment"))
        overlay = guide.overlay().replace("overlays/recommended", "overlays/webhook")
        (self.checkout.folder / "kustomization.yaml").write_text(overlay + components)
        self._apply()

    def _apply(self):
        self.checkout.run(older_commands.APPLY)


WAYS = (
    QuickStart,
    QuickStartWithExtender,
    SecondScheduler,
    MetricsServer,
    PrometheusByHelm,
    PrometheusByKustomize,
    DeschedulerAlone,
    OwnScheduler,
    Webhook,
    WebhookByKustomize,
)
