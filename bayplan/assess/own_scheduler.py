"""What makes the cluster's own kube-scheduler call an extender on its host."""

from typing import Final

_FILE: Final = "/etc/kubernetes/bayplan/scheduler.yaml"
# What the extender needs of deploy/overlays/control-plane-host/scheduler-configuration.yaml.
CONFIGURATION: Final = """\
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}  # as in its flag --kubeconfig, which is then ignored
percentageOfNodesToScore: 100
extenders:
- {urlPrefix: "http://127.0.0.1:8888/v1", filterVerb: filter, prioritizeVerb: prioritize, preemptVerb: preempt,
   weight: 4, httpTimeout: 500ms, nodeCacheCapable: true, ignorable: true}
"""
WHERE_TO_SAVE: Final = f"After installing, save this on each control-plane host as {_FILE}:"
HOW_TO_LOAD: Final = (
    f"Mount that folder in kube-scheduler's static pod, and give it --config={_FILE}.",
    "If it has a configuration already, add the last two settings there. To leave it alone, use --layout webhook.",
    "So that kubeadm's upgrades keep the change, see docs/reference/deployment.md#the-clusters-own-scheduler.",
)
