"""The commands that earlier releases taught. The manual no longer has them, but they must keep working."""

from tests.nodes.guide import REGISTRY

_RELEASE = "bayplan deploy/chart -n bayplan-system"
_NEW = f"{_RELEASE} --create-namespace --set image.registry={REGISTRY}"
_KUBELETS = "--set kubelets=unverified --set surge.fence=extended"

SECOND_SCHEDULER = f"helm install {_NEW} {_KUBELETS}"
DESCHEDULER = f"helm install {_NEW} --set layout=descheduler"
WEBHOOK = (
    f"helm upgrade --install {_NEW} --reuse-values --set layout=webhook --set preset=recommended {_KUBELETS}"
    " --set policy.eviction.mode=observe"
)
WITH_POLICY = (
    f"helm upgrade --install {_NEW} --set preset=recommended --set surge.fence=extended --set layout=base"
    " --set-file policyText=policy.yaml"
)
COPY_POLICY = "cp deploy/overlays/recommended/policy.yaml ."
APPLY = "kubectl apply -k ."
LABEL = "kubectl label namespace shop bayplan.dev/enroll=true"
ENFORCE = (
    f"helm upgrade {_RELEASE} --reuse-values"
    " --set policy.eviction.mode=enforce --set 'policy.scope.namespaces.include={shop}'"
)
SWITCH_TO_WEBHOOK = f"helm upgrade {_RELEASE} --reuse-values --set layout=webhook"
