"""Checks the configuration under the steering webhook's former name, which the manifests keep empty."""

from collections.abc import Iterable, Iterator
from typing import Final

from bayplan.doctor.findings import Finding, error, warning
from bayplan.doctor.installation import Raw
from bayplan.doctor.steering import is_called_for_pods
from policies.values.steering import CONFIGURATION

_FORMER: Final = "bayplan-steering"
_LAST_APPLIED: Final = "kubectl.kubernetes.io/last-applied-configuration"
# Tools such as Argo CD give each object its own value under one key. So only these keys of ours are compared by value.
_SHIPPED_KEYS: Final = frozenset({"admissions.enforcer/disabled", "app.kubernetes.io/name"})


def check_former_configuration(configurations: Iterable[Raw]) -> Iterator[Finding]:
    """Report a former configuration that is still called, or that has a patch which the one in force lacks."""
    by_name = {raw["metadata"]["name"]: raw for raw in configurations}
    if _FORMER not in by_name:
        return
    former = by_name[_FORMER]
    if any(map(is_called_for_pods, former.get("webhooks") or ())):
        yield error(
            f"the MutatingWebhookConfiguration {_FORMER} still changes pods before other webhooks have seen them",
            f"kubectl delete mutatingwebhookconfiguration {_FORMER}; your own patches belong to {CONFIGURATION}. "
            f"After a rollback, delete {CONFIGURATION} instead",
        )
    elif missed := list(_missed_changes(former, by_name[CONFIGURATION])):
        yield warning(
            f"a patch has no effect: it gives {', '.join(missed)} to the MutatingWebhookConfiguration {_FORMER}, "
            "which is no longer used",
            f"in that patch, change the name {_FORMER} to {CONFIGURATION}, and apply it again",
        )


def _missed_changes(former: Raw, in_force: Raw) -> Iterator[str]:
    for field, noun in (("annotations", "annotation"), ("labels", "label")):
        present = in_force["metadata"].get(field) or {}
        for key, value in (former["metadata"].get(field) or {}).items():
            differs = key not in present or (key in _SHIPPED_KEYS and present[key] != value)
            if differs and key != _LAST_APPLIED:
                yield f"the {noun} {key}"
    for webhook in former.get("webhooks") or ():
        yield f"the webhook {webhook['name']}"
