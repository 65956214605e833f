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
        text="Can Bayplan wait between evictions of the same Deployment's pods so they do not all go down together?",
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
        text="How does Bayplan treat preferred affinity rules, and can they make it evict the same pods repeatedly?",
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
            "When a node is drained, can Bayplan bring up a ready replacement for my only replica before the old pod "
            "stops?"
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
)
