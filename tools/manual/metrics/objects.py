"""Describes the custom resources, from their CRDs and the enums of their states."""

from collections.abc import Iterator, Mapping
from enum import Enum
from typing import Final

from manual.descriptions import as_list, described_members
from manual.manifests import of_kind
from policies.values.drains import HoldPhase
from policies.values.evictions import Landing, RecordState, Verdict
from policies.values.plans import PlanPhase
from policies.values.surges import SurgePhase

_STATES: Final[Mapping[str, Mapping[str, type[Enum]]]] = {
    "EvictionRecord": {
        "status.state": RecordState,
        "status.surge.phase": SurgePhase,
        "status.landing": Landing,
        "status.benefit.verdict": Verdict,
    },
    "EvictionHold": {"status.phase": HoldPhase},
    "PlacementPlan": {"status.phase": PlanPhase},
}
_INTRODUCTION: Final = """\
## Custom resources (CRDs)

Bayplan keeps its state in its own namespace. This section explains the states that `kubectl get` prints. \
`kubectl explain` describes the other fields:

```console
$ kubectl -n bayplan-system get evictionrecords -o wide
$ kubectl explain evictionrecords.status
```
"""


def sections() -> Iterator[str]:
    """Yield the blocks for each kind."""
    yield _INTRODUCTION
    for crd in of_kind("CustomResourceDefinition"):
        kind = crd.content["spec"]["names"]["kind"]
        (version,) = crd.content["spec"]["versions"]
        yield f"### {kind}"
        yield version["schema"]["openAPIV3Schema"]["description"]
        columns = {column["jsonPath"]: column["name"].upper() for column in version["additionalPrinterColumns"]}
        for field, states in _STATES.get(kind, {}).items():
            yield f"The column `{columns[f'.{field}']}` shows `{field}`:"
            yield as_list(described_members(states))
