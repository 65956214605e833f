"""The file that `bayplan assess` prints for kube-scheduler keeps what that scheduler's flags say."""

import pytest
import yaml

from bayplan.assess.own_scheduler import CONFIGURATION
from tests.bayplan.assess.objects import nodes
from tests.bayplan.assess.platforms import APPROVER
from tests.raw import raw_node, raw_object, raw_pod

HOST = "--layout=control-plane-host"
KUBEADM = "--kubeconfig=/etc/kubernetes/scheduler.conf"
RKE2_KUBECONFIG = "/var/lib/rancher/rke2/server/cred/scheduler.kubeconfig"
LABEL_COMMAND = "label --overwrite namespace bayplan-system pod-security.kubernetes.io/enforce=privileged"


def static_pod(*command, host="n1", program="kube-scheduler", **container):
    pod = raw_pod(f"{program}-{host}", namespace="kube-system", node=host, static=True, owner=None)
    pod["spec"]["containers"][0] |= {"name": program, "command": [*command], **container}
    return pod


def settings_in(found):
    """Return the file's settings, without those that are the same for every scheduler."""
    settings = yaml.safe_load(found["schedulerConfiguration"])
    assert settings.pop("extenders") == yaml.safe_load(CONFIGURATION)["extenders"]
    return {key: settings[key] for key in settings.keys() - {"apiVersion", "kind", "percentageOfNodesToScore"}}


@pytest.mark.parametrize(
    "pod",
    [
        static_pod("kube-scheduler", "--kubeconfig=/k/s.conf", "--profiling=false"),
        static_pod("kube-scheduler", args=["--kubeconfig", "/k/s.conf", "--profiling=False"]),
        static_pod(args=["--profiling=0", "--leader-elect", "--kubeconfig=/k/s.conf"]),
        static_pod("kube-scheduler", KUBEADM, "--profiling", "--kubeconfig=/k/s.conf", "--profiling=f"),
        static_pod("/go-runner", "--also-stdout", "/bin/kube-scheduler", "--kubeconfig=/k/s.conf", "--profiling=f"),
        static_pod("/bin/sh", "-c", "exec /bin/kube-scheduler --kubeconfig '/k/s.conf' --profiling=false 1>>log 2>&1"),
        static_pod("bash", "-ec", "x --kubeconfig=/a\nkube-scheduler \\\n --kubeconfig=/k/s.conf --profiling=f|tee x"),
        static_pod("sh", "-c", 'kube-scheduler "$@"', "sh", "--kubeconfig=/k/s.conf", "--profiling=false"),
        static_pod("kube-scheduler", "--kubeconfig=$(D)/s.conf", "--profiling=f", env=[{"name": "D", "value": "/k"}]),
    ],
)
def test_flags_are_read_however_they_are_written(assess, pod):
    found = assess([*nodes(), pod])

    assert settings_in(found) == {"clientConnection": {"kubeconfig": "/k/s.conf"}, "enableProfiling": False}
    assert "could not all be read" not in found["warnings"]


def test_every_flag_that_config_voids_is_repeated(assess):
    flags = ["--kube-api-qps=12.5", "--kube_api_burst", "300", "--kube-api-content-type=application/json"]
    flags += ["--profiling", "--contention-profiling=false", "--leader-elect=false", "--kubeconfig=/a b: #c"]

    assert settings_in(assess([*nodes(), static_pod("kube-scheduler", *flags)])) == {
        "clientConnection": {"kubeconfig": "/a b: #c", "qps": 12.5, "burst": 300, "contentType": "application/json"},
        "enableProfiling": True,
        "enableContentionProfiling": False,
    }


def test_kubeadms_defaults_give_the_file_of_the_manual(assess):
    cluster = [*nodes(), static_pod("kube-scheduler", KUBEADM)]

    assert assess(cluster)["schedulerConfiguration"] == CONFIGURATION


def test_a_scheduler_without_a_kubeconfig_is_given_none(assess):
    assert settings_in(assess([*nodes(), static_pod("kube-scheduler", "--master=http://127.0.0.1:1")])) == {}


def test_an_existing_configuration_is_added_to_and_not_replaced(write):
    screen = write([*nodes(), static_pod("kube-scheduler", KUBEADM, "--config", "/etc/mine.yaml")]).stdout

    assert "add this to kube-scheduler's configuration /etc/mine.yaml on each control-plane host" in screen
    assert "--config=" not in screen
    assert "clientConnection" not in screen


def test_hosts_that_differ_get_a_file_each(assess):
    plain = [static_pod("kube-scheduler", KUBEADM, f"--bind-address={host}", host=host) for host in ("n1", "n3")]

    found = assess([*nodes(), *plain, static_pod("kube-scheduler", KUBEADM, "--profiling=false", host="n2")])

    files = [(file["hosts"], "enableProfiling: false" in file["text"]) for file in found["schedulerFiles"]]
    assert files == [(["n1", "n3"], False), (["n2"], True)]
    assert found["schedulerConfiguration"] is None
    assert "flags differ" in found["warnings"]


@pytest.mark.parametrize(
    "pods",
    [
        [],
        [static_pod()],
        [static_pod("kube-scheduler", "--kubeconfig=***HIDDEN***")],
        [static_pod("kube-scheduler", KUBEADM, "<redacted>")],
        [static_pod("kube-scheduler", KUBEADM, "--profiling=xxxxx")],
        [static_pod("sh", "-c", "kube-scheduler $FLAGS")],
        [static_pod("sh", "-c", "kube-scheduler '--v=2")],
    ],
)
def test_flags_that_cannot_be_read_must_be_compared_first(write, pods):
    screen = write([*nodes(), *pods], HOST).stdout

    assert all(line in screen for line in CONFIGURATION.splitlines())
    assert "FIRST compare this with kube-scheduler's real flags" in screen


def annotated(key):
    return [raw_node("n1", patch={"metadata": {"annotations": {key: "x"}}})]


@pytest.mark.parametrize(
    ("hosts", "name", "said"),
    [
        (nodes("v1.34.1+rke2r1"), "RKE2", RKE2_KUBECONFIG),
        (nodes(labels={"node.kubernetes.io/instance-type": "rke2"}), "RKE2", "kube-scheduler-extra-mount"),
        (nodes("v1.34.1+k3s1"), "k3s", "/var/lib/rancher/k3s/server/cred/scheduler.kubeconfig"),
        (nodes("v1.34.1+k0s"), "k0s", "/var/lib/k0s/pki/scheduler.conf"),
        (nodes(labels={"microk8s.io/cluster": "true"}), "MicroK8s", "enableProfiling: false"),
        (annotated("rke.cattle.io/internal-ip"), "RKE", "kubecfg-kube-scheduler.yaml"),
        (nodes(labels={"kops.k8s.io/instancegroup": "a"}), "kOps", "kops replace"),
        (nodes(labels={"extensions.talos.dev/zfs": "2"}), "Talos", "cluster.scheduler.config"),
        (nodes(labels={"extensions.talos.dev/zfs": "2"}), "Talos", "document KubeSchedulerConfig"),
        (nodes(labels={"node.openshift.io/os_id": "rhcos"}), "OpenShift", "supports no extender"),
        (nodes(labels={"minikube.k8s.io/name": "m"}), "minikube", "minikube start"),
        (annotated("cluster.x-k8s.io/machine"), "Cluster API", "KubeadmControlPlane"),
    ],
)
def test_a_distribution_that_owns_the_manifest_gets_the_webhook_unless_asked(assess, hosts, name, said):
    advised = assess([*hosts, static_pod(), APPROVER])
    asked = assess([*hosts, static_pod(), APPROVER], HOST)

    assert (advised["layout"]["name"], advised["schedulerFiles"]) == ("webhook", [])
    assert name in advised["layout"]["why"]
    assert advised["layout"]["why"] in asked["warnings"]
    assert said in str(asked["schedulerFiles"])


def test_on_rke2_the_real_flags_win_and_the_namespace_is_made_privileged(assess):
    path = "/data/rke2/server/cred/scheduler.kubeconfig"
    pod = static_pod("kube-scheduler", args=[f"--kubeconfig={path}", "--profiling=false"])

    found = assess([*nodes("v1.34.1+rke2r1"), pod], HOST)

    assert settings_in(found) == {"clientConnection": {"kubeconfig": path}, "enableProfiling": False}
    assert LABEL_COMMAND in found["next"]


def test_a_namespace_that_refuses_the_hosts_network_gets_the_webhook(assess):
    labels = {"pod-security.kubernetes.io/enforce": "restricted"}
    namespace = raw_object("v1", "Namespace", "bayplan-system", namespace=None, labels=labels)
    objects = [*nodes(), static_pod("kube-scheduler", KUBEADM), namespace]

    assert "Pod Security is restricted" in assess(objects)["layout"]["why"]
    assert LABEL_COMMAND in assess(objects, HOST)["next"]
    assert assess(objects, "--namespace=other")["layout"]["name"] == "control-plane-host"


def test_an_api_server_that_may_enforce_pod_security_gets_the_label(assess):
    server = static_pod("kube-apiserver", "--admission-control-config-file=/a.yaml", program="kube-apiserver")

    assert LABEL_COMMAND in assess([*nodes(), static_pod("kube-scheduler", KUBEADM), server])["next"]
