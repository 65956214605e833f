"""Finds what Bayplan did to the pods of a namespace that it should only observe."""

from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass
from typing import Final

from controlplane.findings import Finding
from controlplane.holds import DrainRequest
from controlplane.observer import AuditedRequest, ObjectRevision

# Admission leaves these, and makes no request that could be logged.
_MARKS: Final = frozenset({"bayplan.dev/enrolled", "bayplan.dev/steered-to", "bayplan.dev/replaces"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Unlisted:
    """The namespaces outside `enforce`. `users` are Bayplan's, and `written` has the revisions that they made."""

    namespaces: Container[str]
    users: Container[str]
    written: Container[int]

    def audit(
        self, changes: Iterable[ObjectRevision], calls: Iterable[AuditedRequest], drains: Iterable[DrainRequest]
    ) -> list[Finding]:
        """Return a finding for each pod and way in which it was touched.

        The admission policy would refuse a dry run too.
        """
        asked = ((one.namespace, one.name, "asked to remove") for one in calls if one.user in self.users)
        waiting = (one.pod["metadata"] for one in drains if one.answer == "held")
        held = ((one["namespace"], one["name"], "held the eviction of") for one in waiting)
        return [
            Finding(f"Bayplan {did} {namespace}/{name}, but {namespace} is not in enforce")
            for namespace, name, did in dict.fromkeys((*self._changed(changes), *asked, *held))
            if namespace in self.namespaces
        ]

    def _changed(self, changes: Iterable[ObjectRevision]) -> Iterator[tuple[str, str, str]]:
        for change in (one for one in changes if one.kind == "Pod"):
            pod = change.body["metadata"]
            if change.revision in self.written:
                yield pod["namespace"], pod["name"], "wrote to"
            if _MARKS & {*(pod.get("labels") or ()), *(pod.get("annotations") or ())}:
                yield pod["namespace"], pod["name"], "placed"
