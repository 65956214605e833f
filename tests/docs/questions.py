"""Questions that users of similar tools have asked, in our words, with what they would type into a search box.

`source` is the issue that has the original. The pages that answer each question are model-labelled.
"""

from typing import NamedTuple


class Question(NamedTuple):
    """One question, and the pages below `docs/` that answer it."""

    text: str
    query: str
    pages: tuple[str, ...]
    source: str


QUESTIONS = (
    Question(
        text="Why do the node utilization figures Bayplan reports differ from the ones I see in my cluster?",
        query="node utilization numbers wrong",
        pages=("setup/metrics-sources", "how-it-works"),
        source="kubernetes-sigs/descheduler#909",
    ),
    Question(
        text="My Redis pods lose their data on restart. How do I tell Bayplan never to move those particular pods?",
        query="exclude pod from eviction",
        pages=("setup/which-pods-move", "setup/configure", "setup/application-teams"),
        source="kubernetes-sigs/descheduler#992",
    ),
    Question(
        text=(
            "One big pod overloads whichever node it runs on. Will Bayplan keep moving it forever, and how do I "
            "prevent that?"
        ),
        query="eviction loop",
        pages=("operate/troubleshoot", "how-it-works"),
        source="kubernetes-sigs/descheduler#1695",
    ),
    Question(
        text="Can Bayplan leave workloads with just one replica alone without my labelling each of them?",
        query="skip single replica",
        pages=("setup/which-pods-move", "reference/policy"),
        source="kubernetes-sigs/descheduler#1805",
    ),
    Question(
        text=("Can Bayplan wait between evictions of the same Deployment's pods so they do not all go down together?"),
        query="delay between evictions",
        pages=("setup/configure", "setup/which-pods-move"),
        source="kubernetes-sigs/descheduler#1712",
    ),
    Question(
        text="Can Bayplan clean up the pods that linger with status Evicted or Failed?",
        query="delete failed evicted pods",
        pages=("setup/configure", "tasks/fix-placement"),
        source="kubernetes-sigs/descheduler#651",
    ),
    Question(
        text="What is the oldest Kubernetes release that Bayplan works with?",
        query="supported kubernetes versions",
        pages=("install",),
        source="kubernetes-sigs/descheduler#536",
    ),
    Question(
        text="I have more replicas than nodes. Will Bayplan keep evicting the extra ones as duplicates?",
        query="duplicates more replicas than nodes",
        pages=("reference/policy", "tasks/fix-placement", "tasks/migrate-from-descheduler"),
        source="kubernetes-sigs/descheduler#1040",
    ),
    Question(
        text="Can I have Bayplan act only in namespaces that carry a given label?",
        query="namespace label selector",
        pages=("setup/configure", "reference/policy"),
        source="kubernetes-sigs/descheduler#122",
    ),
    Question(
        text=("How does Bayplan treat preferred affinity rules, and can they make it evict the same pods repeatedly?"),
        query="preferred affinity eviction",
        pages=("tasks/fix-placement", "operate/troubleshoot", "reference/policy"),
        source="kubernetes-sigs/descheduler#1707",
    ),
    Question(
        text="How do I restrict Bayplan's evictions to a maintenance window?",
        query="maintenance window",
        pages=("setup/configure",),
        source="aws/karpenter-provider-aws#4225",
    ),
    Question(
        text=(
            "When a node is drained, can Bayplan bring up a ready replacement for my only replica before the old "
            "pod stops?"
        ),
        query="drain single replica downtime",
        pages=("tasks/drain-without-downtime",),
        source="aws/karpenter-provider-aws#500",
    ),
    Question(
        text="One of my pods was recreated. How can I tell whether Bayplan did that, and for what reason?",
        query="pod eviction events",
        pages=("setup/application-teams", "operate/watch-and-stop"),
        source="aws/karpenter-provider-aws#4532",
    ),
    Question(
        text="Can I deploy the Bayplan chart with Argo CD, and what must I change for it to sync cleanly?",
        query="argocd install",
        pages=("setup/platforms", "operate/upgrade"),
        source="aws/karpenter-provider-aws#6765",
    ),
    Question(
        text="Can I give each of Bayplan's reasons for disruption its own budget or schedule?",
        query="separate budgets per reason",
        pages=("setup/configure", "reference/policy", "tasks/run-fewer-nodes"),
        source="kubernetes-sigs/karpenter#924",
    ),
    Question(
        text=(
            "My database operator's PDB never allows an eviction. Can Bayplan still get that node drained during "
            "planned maintenance?"
        ),
        query="PDB blocks drain",
        pages=("tasks/drain-without-downtime", "setup/which-pods-move", "operate/troubleshoot"),
        source="aws/karpenter-provider-aws#8191",
    ),
    Question(
        text="How do I make Bayplan send a tenant or authentication header with its Prometheus queries?",
        query="prometheus custom headers",
        pages=("setup/metrics-sources",),
        source="kedacore/keda#4206",
    ),
    Question(
        text="Bayplan gets OOMKilled in my very large cluster. How much memory should I give it?",
        query="OOMKilled memory large cluster",
        pages=("setup/large-clusters", "operate/troubleshoot"),
        source="kedacore/keda#4687",
    ),
    Question(
        text="How do I remove Bayplan completely, CRDs included, without the deletion hanging?",
        query="uninstall delete CRDs",
        pages=("operate/upgrade",),
        source="kedacore/keda#4898",
    ),
    Question(
        text="How do I get Bayplan to trust our private CA so that the unknown authority errors stop?",
        query="custom CA certificate",
        pages=("setup/metrics-sources",),
        source="kedacore/keda#6100",
    ),
    Question(
        text="One node is clearly busier than the rest, yet Bayplan moves nothing. How do I find out why?",
        query="no pods evicted",
        pages=("operate/troubleshoot", "tasks/rebalance-nodes"),
        source="kubernetes-sigs/descheduler#90",
    ),
    Question(
        text="How do I limit Bayplan to one node pool so that it ignores all my other nodes?",
        query="limit to node pool",
        pages=("setup/configure",),
        source="kubernetes-sigs/descheduler#139",
    ),
    Question(
        text=(
            "My pods mount a scratch volume that is safe to lose. How do I let Bayplan move them despite their "
            "local storage?"
        ),
        query="evict pods local storage",
        pages=("setup/which-pods-move", "setup/application-teams"),
        source="kubernetes-sigs/descheduler#141",
    ),
    Question(
        text="Does Bayplan move StatefulSet pods too, or does it leave them alone?",
        query="statefulset eviction",
        pages=("setup/which-pods-move",),
        source="kubernetes-sigs/descheduler#519",
    ),
    Question(
        text=(
            "How do I set the CPU and memory levels at which Bayplan treats a node as overloaded, and what do the"
            " numbers mean?"
        ),
        query="cpu memory thresholds",
        pages=("setup/configure", "how-it-works", "tasks/rebalance-nodes"),
        source="kubernetes-sigs/descheduler#150",
    ),
    Question(
        text="Can I run several replicas of Bayplan so that it keeps working when its own node fails?",
        query="high availability leader election",
        pages=("setup/layouts", "setup/configure"),
        source="kubernetes-sigs/descheduler#720",
    ),
    Question(
        text="I edited Bayplan's configuration. Does it pick up the change by itself, or must I restart it?",
        query="reload config without restart",
        pages=("setup/configure", "operate/security"),
        source="kubernetes-sigs/descheduler#1258",
    ),
    Question(
        text=(
            "Production and test workloads share my nodes. How do I get Bayplan to move the less important pods first?"
        ),
        query="eviction order priority",
        pages=("setup/which-pods-move", "reference/policy"),
        source="kubernetes-sigs/descheduler#163",
    ),
    Question(
        text=(
            "Can I tell Bayplan to overlook certain taints, such as disk pressure, when it evicts pods that do "
            "not tolerate their node?"
        ),
        query="ignore specific taints",
        pages=("reference/policy",),
        source="kubernetes-sigs/descheduler#772",
    ),
    Question(
        text="My Deployments scale with a HorizontalPodAutoscaler. Will Bayplan's moves interfere with it?",
        query="HPA compatibility",
        pages=("setup/platforms", "is-it-for-you", "setup/which-pods-move"),
        source="kubernetes-sigs/descheduler#620",
    ),
    Question(
        text="Will Bayplan interrupt running Jobs, such as my CI builds, or can it wait for them to finish?",
        query="do not evict jobs",
        pages=("setup/which-pods-move", "tasks/drain-without-downtime"),
        source="kubernetes-sigs/karpenter#701",
    ),
    Question(
        text=(
            "How do I install Bayplan in a cluster with no internet access, pulling its image from our own registry?"
        ),
        query="air gapped private registry",
        pages=("setup/platforms", "install"),
        source="aws/karpenter-provider-aws#6199",
    ),
    Question(
        text="Can I choose the utilization percentage below which Bayplan considers emptying a node?",
        query="consolidation utilization threshold",
        pages=("tasks/run-fewer-nodes", "reference/policy"),
        source="kubernetes-sigs/karpenter#1117",
    ),
    Question(
        text=(
            "I added a DaemonSet and its pods stay Pending on my full nodes. Can Bayplan move other pods away so "
            "that they fit?"
        ),
        query="daemonset pod pending",
        pages=("tasks/make-room",),
        source="aws/karpenter-provider-aws#3374",
    ),
    Question(
        text="Does a pod that Bayplan evicts get its whole termination grace period to shut down?",
        query="termination grace period",
        pages=("setup/which-pods-move", "setup/application-teams"),
        source="aws/karpenter-provider-aws#5032",
    ),
    Question(
        text="Can Bayplan and Cluster Autoscaler run in the same cluster without working against each other?",
        query="run with cluster autoscaler",
        pages=("setup/platforms", "is-it-for-you", "tasks/run-fewer-nodes"),
        source="aws/karpenter-provider-aws#2543",
    ),
    Question(
        text=("Is there a dashboard or a set of Prometheus metrics that shows what Bayplan has been doing over time?"),
        query="grafana dashboard metrics",
        pages=("operate/watch-and-stop",),
        source="kedacore/keda#958",
    ),
    Question(
        text="Does Bayplan have an image that runs on ARM nodes, such as my Raspberry Pi k3s cluster?",
        query="arm64 support",
        pages=("setup/platforms",),
        source="kedacore/keda#779",
    ),
    Question(
        text="How do I connect Bayplan to the monitoring stack built into OpenShift, through its Thanos querier?",
        query="openshift thanos prometheus",
        pages=("setup/metrics-sources", "setup/platforms"),
        source="kedacore/keda#2566",
    ),
    Question(
        text="I turned on scraping in the Bayplan chart, but its Grafana panels stay empty. What am I missing?",
        query="dashboard shows no data",
        pages=("operate/watch-and-stop",),
        source="kedacore/keda#4198",
    ),
)
