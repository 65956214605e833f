"""Reads the objects of an installation, each on first use.

Services are recognised by their command lines, not by object names, so that every layout is read the same way.
"""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise
from pathlib import Path, PurePosixPath
from typing import Any, Final

from bayplan.cluster.policy_choice import POLICY_MAP, data_changed_at
from bayplan.findings import CannotCheckError, note
from bayplan.helm import VALUES_FILE, upgrade_command, write_value
from bayplan.installation.applying import Applying
from bayplan.installation.replicas import GetPage, ReplicaStatus, read_deschedulers, read_readiness, read_replicas
from bayplan.options import DEFAULT_POLICY
from descheduler.reporting import reporter
from policies.explain.waiting import POLICY_ARRIVES_WITHIN
from policies.model.document import PolicyErrors
from policies.model.fields import EVERYWHERE
from policies.model.loading import LoadedPolicy, load
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.workload_kinds import DEPLOYMENT, traits_named
from sources.kube.api import ApiError, Forbidden, KubeApi, NotFound, ServerTime, TimedApi
from sources.kube.custom_resources import reports_path
from sources.kube.decode.fields import label_selector, unix_seconds
from sources.kube.enrolment import EnrolmentReader
from sources.kube.extender_proxy import find_replicas
from sources.kube.listing import list_cluster, list_raw

type Raw = Mapping[str, Any]
EXTENDER: Final = "extender"
DESCHEDULER: Final = "descheduler"
SCHEDULER: Final = "kube-scheduler"
WEBHOOK: Final = "webhook"
STEERING: Final = "steering"
PAGE: Final = "page"  # the extender's program, which no scheduler calls
POLICY: Final = "policy"
PROMETHEUS: Final = "prometheus"
REAPPLY: Final = f"let the chart restore it: take this version's chart, and your {VALUES_FILE}"
FOLLOW_POLICY: Final = f"change the policy in {VALUES_FILE}, not in its ConfigMap"
INSTALL_GATES: Final = write_value("steering.gates", "true")
RUN_AS_LOOP: Final = write_value("descheduler.kind", DEPLOYMENT.name)
NEW_POLICY: Final = note(
    "the policy has just changed, and not every service uses it yet",
    "no action needed; it reaches running pods within two minutes, and a CronJob with its next run",
)
_FIRST_SIGNALS_WITHIN: Final = 60.0
_RELEASE: Final = "meta.helm.sh/release-name"
_PARENT: Final = "bayplan.dev/parent-chart"
_OF_FLUX: Final = "helm.toolkit.fluxcd.io/name"
_WORKLOADS: Final = {"deployment": "apps/v1", "daemonset": "apps/v1", "cronjob": "batch/v1"}


@dataclass(frozen=True, slots=True, kw_only=True)
class MountedFile:
    """A file that a container mounts from a ConfigMap. `text` is None if the ConfigMap or its key is missing."""

    config_map: str
    key: str
    text: str | None
    changed_at: float = 0.0  # 0 if it is not known

    def __str__(self) -> str:
        return f"configmap/{self.config_map}/{self.key}"


@dataclass(frozen=True, slots=True, kw_only=True)
class InstalledContainer:
    """One container in the pod template of a Deployment, DaemonSet or CronJob."""

    kind: str
    workload: Raw
    pod_spec: Raw
    spec: Raw

    def __str__(self) -> str:
        return f"{self.kind}/{self.workload['metadata']['name']}"

    @property
    def words(self) -> list[str]:
        """The container's command line."""
        return [*self.spec.get("command", ()), *self.spec.get("args", ())]

    @property
    def service(self) -> str | None:
        """The service that the container runs, such as `EXTENDER`."""
        if not self.words:  # the image's own command
            return self.spec["name"] if self.spec["name"] in {EXTENDER, DESCHEDULER} else None
        if PurePosixPath(self.words[0]).name == SCHEDULER:
            return SCHEDULER
        if (WEBHOOK, "serve") in pairwise(self.words):
            return WEBHOOK
        if (WEBHOOK, "steer") in pairwise(self.words):
            return STEERING
        if self.spec.get("name") == PAGE and "--page" in self.words:
            return PAGE
        return next((name for name in (EXTENDER, DESCHEDULER) if f" {name} run" in " ".join(("", *self.words))), None)

    @property
    def account(self) -> str:
        """The name of the container's ServiceAccount."""
        return str(self.pod_spec.get("serviceAccountName") or "default")

    @property
    def release(self) -> str | None:
        """The Helm release that the user upgrades. Flux makes one too, but manages it itself."""
        labels, annotations = (self.workload["metadata"].get(name) or {} for name in ("labels", "annotations"))
        return None if _OF_FLUX in labels else annotations.get(_RELEASE)

    def option(self, flag: str, default: str = "") -> str:
        """Return a setting from the command line (the last flag wins), its `BAYPLAN_*` variable, or `default`."""
        variable = "BAYPLAN_" + flag.removeprefix("--").replace("-", "_").upper()
        values = [
            default,
            *(env_var.get("value", default) for env_var in self.spec.get("env", ()) if env_var["name"] == variable),
        ]
        for word, following in zip(self.words, [*self.words[1:], default], strict=False):
            name, joined, value = word.partition("=")
            if name == flag:
                values.append(value if joined else following)
        return str(values[-1])

    def config_map_of(self, path: str) -> tuple[str, str] | None:
        volumes = {volume["name"]: volume.get("configMap") for volume in self.pod_spec.get("volumes", ())}
        for mount in sorted(self.spec.get("volumeMounts", ()), key=lambda mount: -len(mount["mountPath"])):
            if PurePosixPath(path).is_relative_to(mount["mountPath"]):
                source = volumes.get(mount["name"])
                if source is None:
                    return None
                inner = str(mount.get("subPath", "") / PurePosixPath(path).relative_to(mount["mountPath"]))
                keys = {item["path"]: item["key"] for item in source.get("items", ())}
                return source["name"], keys.get(inner, inner)
        return None


class InstallationReader:
    """Reads each input of the checks on first use. An unavailable input raises `ApiError` or `CannotCheckError`."""

    def __init__(
        self,
        api: KubeApi,
        namespace: str,
        *,
        get_page: GetPage,
        scheduler_config: Path | None = None,
        prometheus_url: str | None = None,
    ) -> None:
        self.get_page = get_page
        self.clock = ServerTime()
        self.api = TimedApi(api, self.clock)
        self.untimed_api = api  # for proxied requests, whose Date header is not the API server's
        self.namespace = namespace
        self.kubectl = f"kubectl -n {namespace}"
        self.scheduler_config = scheduler_config
        self.prometheus_url = prometheus_url
        self.server_version = ""  # the API server's `gitVersion`, once the command has asked for it

    def items(self, api_version: str, resource: str) -> list[dict[str, Any]]:
        """List a resource in Bayplan's namespace."""
        root = "apis" if "/" in api_version else "api"
        return list_raw(self.api, f"/{root}/{api_version}/namespaces/{self.namespace}/{resource}").items

    def find(self, path: str) -> Raw | None:
        """Return an object, or None if it does not exist."""
        try:
            return self.api.request("GET", path).body
        except NotFound:
            return None

    @cached_property
    def containers(self) -> list[InstalledContainer]:
        """The containers in Bayplan's namespace that run one of its services."""
        found = []
        for kind, api_version in _WORKLOADS.items():
            for raw in self.items(api_version, f"{kind}s"):
                pod = raw["spec"].get("jobTemplate", raw)["spec"]["template"]["spec"]
                specs = (*pod["containers"], *pod.get("initContainers", ()))
                found += [InstalledContainer(kind=kind, workload=raw, pod_spec=pod, spec=spec) for spec in specs]
        return [container for container in found if container.service]

    @cached_property
    def applying(self) -> Applying:
        """How to apply a changed values file. What cannot be read is left out."""
        command = ""
        with suppress(ApiError, CannotCheckError):
            release = next(filter(None, (container.release for container in self.containers)), None)
            if release and not self._is_subchart():
                command = upgrade_command(namespace=self.namespace, release=release)
            return Applying(command, self.policy.enforce)
        return Applying(command)

    def _is_subchart(self) -> bool:
        """Return whether the release is a parent chart's, which an upgrade with Bayplan's chart would replace."""
        found = self.find(f"/api/v1/namespaces/{self.namespace}/configmaps/{POLICY_MAP}")
        return found is not None and _PARENT in (found["metadata"].get("annotations") or {})

    def containers_of(self, *services: str) -> list[InstalledContainer]:
        return [container for container in self.containers if container.service in services]

    def accounts_of(self, service: str) -> list[str]:
        """Return the names of a service's ServiceAccounts, sorted."""
        return sorted({container.account for container in self.containers_of(service)})

    @property
    def webhooks(self) -> list[InstalledContainer]:
        """The containers that run the webhook for drains."""
        return self.containers_of(WEBHOOK)

    @property
    def runs_as_loop(self) -> bool:
        """Whether a descheduler keeps running, rather than making single runs."""
        return any("--once" not in container.words for container in self.containers_of(DESCHEDULER))

    @property
    def makes_single_runs(self) -> bool:
        """Whether a descheduler is installed, but none that keeps running."""
        return bool(self.containers_of(DESCHEDULER)) and not self.runs_as_loop

    @property
    def serves_drains(self) -> bool:
        """Whether the webhook is installed, and the policy enables drains."""
        return bool(self.webhooks) and self.policy.drains.enabled

    @cached_property
    def steers_by_webhook(self) -> bool:
        """Whether this is the layout `webhook`. The policy decides only if both or neither of the two are installed."""
        try:
            found = {container.service for container in self.containers} & {EXTENDER, STEERING}
            return STEERING in found if len(found) == 1 else self.policy.steers_by_webhook
        except CannotCheckError, ApiError:  # other checks report these
            return False

    def running(self, *services: str) -> list[InstalledContainer]:
        """Return the containers that run the given services, or raise `CannotCheckError` if there are none."""
        found = self.containers_of(*services)
        if not found:
            raise CannotCheckError("a service that this check needs is not installed", "see the check `installation`")
        return found

    @cached_property
    def pods(self) -> list[dict[str, Any]]:
        """The pods in Bayplan's namespace that are not terminating."""
        return [pod for pod in self.items("v1", "pods") if "deletionTimestamp" not in pod["metadata"]]

    def pods_of(self, container: InstalledContainer) -> list[Raw]:
        """Return the live pods of a Deployment or DaemonSet."""
        selector = label_selector(container.workload["spec"].get("selector"))
        return [
            pod
            for pod in self.pods
            if selector is not None
            and selector.matches(pod["metadata"].get("labels", {}))
            and pod["status"].get("phase") not in {"Succeeded", "Failed"}
            and not any(traits_named(owner["kind"]).finishes for owner in pod["metadata"].get("ownerReferences", ()))
        ]

    @cached_property
    def replicas(self) -> list[ReplicaStatus]:
        """The status that each running extender replica reports."""
        pods = [pod for pod in find_replicas(self.api, self.namespace) if pod.phase == "Running"]
        return read_replicas(self.get_page, pods)

    @cached_property
    def measuring(self) -> list[ReplicaStatus]:
        """The status of the replicas that read signals: the extender's, or with the webhook the descheduler's."""
        if not self.steers_by_webhook:
            return [replica for replica in self.replicas if not replica.readyz.get("standby")]
        pods = [pod for pod in find_replicas(self.api, self.namespace, service=DESCHEDULER) if pod.ready]
        return read_deschedulers(self.get_page, pods)

    def readiness_of(self, service: str) -> dict[str, Mapping[str, Any]]:
        """Return the `/readyz` of a service's running pods by name. It is empty for a pod that does not answer."""
        if service == EXTENDER:
            return {replica.name: replica.readyz for replica in self.replicas}
        pods = find_replicas(self.api, self.namespace, service=service)
        return read_readiness(self.get_page, [pod for pod in pods if pod.phase == "Running"])

    @property
    def report(self) -> Raw:
        """The descheduler's report. It is empty if there is none."""
        return self.find(reports_path(self.namespace, reporter.NAME)) or {}

    @property
    def report_status(self) -> Raw:
        return self.report.get("status") or {}

    @property
    def last_run(self) -> Raw:
        return self.report_status.get("lastRun") or {}

    def mounted(self, container: InstalledContainer, path: str) -> MountedFile | None:
        """Return a container's file, or None if it does not come from a ConfigMap."""
        source = container.config_map_of(path)
        if source is None:
            return None
        name, key = source
        found = self.find(f"/api/v1/namespaces/{self.namespace}/configmaps/{name}") or {}
        text = found.get("data", {}).get(key)
        return MountedFile(config_map=name, key=key, text=text, changed_at=data_changed_at(found) or 0.0)

    def absent_namespaces(self, policy: Policy) -> list[str]:
        """Return the names in `enforce` and `drains.enforce` that are known not to be namespaces."""
        names = {*policy.enforce, *policy.drains.enforce} - {EVERYWHERE}
        absent = []
        with suppress(ApiError):
            for name in sorted(names):
                with suppress(Forbidden):  # the caller may still read the others
                    if not self.find(f"/api/v1/namespaces/{name}"):
                        absent.append(name)
        return absent

    def is_policy_new(self, at: float | None = None) -> bool:
        """Return whether the installed policy may not have reached a pod by now, or by the time `at`."""
        return (self.clock.now() if at is None else at) < self.policy_file.changed_at + POLICY_ARRIVES_WITHIN

    def awaits_policy(self, run: Raw) -> bool:
        """Return whether a run of the descheduler had another policy, and came too early for the installed one."""
        return bool(run) and run.get("policyHash") != self.loaded.hash and self.is_policy_new(unix_seconds(run["at"]))

    @cached_property
    def starting_replicas(self) -> list[str]:
        """The replicas that became Ready a moment ago, and lack nothing but their first signals."""
        waiting = {replica.name for replica in self.measuring if replica.readyz.get("awaitsSignals")}
        since = self.clock.now() - _FIRST_SIGNALS_WITHIN
        pods = (pod for pod in self.cluster().pods.values() if pod.namespace == self.namespace)
        return sorted(pod.name for pod in pods if pod.name in waiting and (pod.ready_since or 0) > since)

    @cached_property
    def policy_file(self) -> MountedFile:
        """The policy file that the services mount.

        If they mount different files, this is the first file found. Other checks detect the mismatch by comparing
        policy hashes.
        """
        for container in self.running(EXTENDER, DESCHEDULER):
            if file := self.mounted(container, container.option("--policy", str(DEFAULT_POLICY))):
                return file
        raise CannotCheckError("the policy is not mounted from a ConfigMap", "bayplan policy check --live FILE")

    @cached_property
    def loaded(self) -> LoadedPolicy:
        """The installed policy with its hash."""
        try:
            return load(self.policy_file.text or "", file=str(self.policy_file))
        except PolicyErrors as errors:
            seen = "there is no valid policy to check against"
            raise CannotCheckError(seen, "see the check `policy`", needs=[POLICY]) from errors

    @property
    def policy(self) -> Policy:
        return self.loaded.policy

    @cached_property
    def is_standalone(self) -> bool:
        """Whether the descheduler runs alone, under a policy that needs no extender."""
        try:
            services = {container.service for container in self.containers} - {WEBHOOK}
            alone = services == {DESCHEDULER} and not self.policy.needs_extender and not self.steers_by_webhook
        except CannotCheckError, ApiError:  # other checks report these
            return False
        return alone

    @cached_property
    def _listed(self) -> Cluster:
        cluster = list_cluster(self.api, server_time=self.clock)
        try:
            return EnrolmentReader(self.api, self.namespace, self.clock).add_to(cluster, self.policy)
        except CannotCheckError, ApiError:  # some checks need no policy
            return cluster

    def cluster(self, *needed: str) -> Cluster:
        """Return the cluster's objects, or raise `CannotCheckError` if a resource in `needed` cannot be listed."""
        for kind in needed:
            if cause := self._listed.unreadable.get(kind):
                raise CannotCheckError(f"{kind} cannot be listed: {cause}", f"run as a user who may list {kind}")
        return self._listed


def title_of(service: str) -> str:
    """Return what a service is called in a sentence."""
    return "steering webhook" if service == STEERING else service
