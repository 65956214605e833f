"""The rail that checks the template from which an evicted pod's replacement would be created."""

from typing import Final

from policies.enrolment import scheduler_by_enrolment
from policies.eviction.context import EvictionContext
from policies.feasibility.replacement import replacement_scheduler
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import Pod
from policies.values.templates import PodTemplate

TEMPLATE: Final = "template"


def check_template(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods are left alone if their controller's template sets `nodeName`, or creates pods outside `scope`.

    Bayplan could not steer such a replacement. When `scope.podSelector` is matched, a label that the template lacks
    counts only if all of the workload's pods have it.
    """
    pod, scope = candidate.pod, context.policy.scope
    template = None if pod.owner is None else context.cluster.templates.get(pod.owner.uid)
    if pod.owner is None or template is None:
        return None
    enrolled = scheduler_by_enrolment(pod, context.cluster) is not None  # then the rail `scope` judges the scheduler
    scheduler, why = pod.scheduler_name if enrolled else replacement_scheduler(pod, template), None
    steered = not context.policy.serves_every_scheduler(candidate.rule)
    if template.node is not None:
        why = f"sets nodeName, so the replacement can only run on {template.node}"
    elif steered and scheduler != pod.scheduler_name and scheduler not in scope.scheduler_names:
        why = f"names the scheduler {scheduler}, which is not in scope.schedulerNames"
    elif template.labels != pod.labels and _leaves_pod_selector(pod, template, context):
        why = "has labels that scope.podSelector does not match"
    if why is None:
        return None
    return Refusal(TEMPLATE, f"the template of {pod.owner.kind} {pod.namespace}/{pod.owner.name} {why}")


def _leaves_pod_selector(pod: Pod, template: PodTemplate, context: EvictionContext) -> bool:
    selector = context.policy.scope.pod_selector.compiled()
    keys = {one.key for one in selector.requirements} & pod.labels.keys()
    added = keys - template.labels.keys()
    siblings = context.view.pods_in(context.cluster.workload_of.get(pod.uid)) if added else ()
    admitted = {key: pod.labels[key] for key in added if all(key in sibling.labels for sibling in siblings)}
    return selector.matches(pod.labels) and not selector.matches({**admitted, **template.labels})
