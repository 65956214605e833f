"""Compares the cluster's CRDs with the CRDs of this release.

The images contain no manifests, so `make docs` lists the fields and enum values of each CRD in `crds.json`.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from bayplan.findings import Finding, error, warning
from bayplan.installation.reader import REAPPLY, InstallationReader, Raw
from policies.values.formatting import first_and_count
from sources.kube.custom_resources import API_VERSION

OUTLINES: Final = Path(__file__).with_name("crds.json")
VERSION: Final = API_VERSION.partition("/")[2]
_OF_DRAINS: Final = "evictionholds.bayplan.dev"


def outline(version: Raw) -> list[str]:
    """Return a line for each field and enum value in one version of a CRD."""
    return sorted(_fields(version["schema"]["openAPIV3Schema"], ""))


def _fields(schema: Raw, path: str) -> Iterator[str]:
    if path:
        yield f"{path} ({schema.get('type', 'any')})"
    yield from (f"{path}={value}" for value in schema.get("enum", ()))
    for name, inner in schema.get("properties", {}).items():
        yield from _fields(inner, f"{path}.{name}")
    for key in ("items", "additionalProperties"):
        if isinstance(schema.get(key), dict):
            yield from _fields(schema[key], f"{path}[*]")


def served_versions(crd: Raw) -> dict[str, Raw]:
    return {version["name"]: version for version in crd["spec"]["versions"] if version["served"]}


def check_crds(installation: InstallationReader) -> Iterator[Finding]:
    """Report CRDs that are missing or belong to another release.

    Fields are compared, because releases add fields without changing the API version.
    """
    for name, expected in json.loads(OUTLINES.read_text(encoding="utf-8")).items():
        if name == _OF_DRAINS and not installation.webhooks:
            continue
        crd = installation.find(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{name}")
        if crd is None:
            yield error(f"CRD {name} is not installed", REAPPLY).explained_by(name.partition(".")[0])
        elif VERSION not in (served := served_versions(crd)):
            yield error(f"CRD {name} serves {', '.join(served) or 'no version'}; Bayplan uses {VERSION}", REAPPLY)
        elif missing := sorted(set(expected) - set(outline(served[VERSION]))):
            lacks = f"it lacks {first_and_count(missing)}, so the API server drops or rejects such values"
            yield error(f"CRD {name} is of another release: {lacks}", REAPPLY)
        elif extra := sorted(set(outline(served[VERSION])) - set(expected)):
            yield warning(
                f"CRD {name} is newer than this command: it has {first_and_count(extra)}",
                "use the `bayplan` command of the installed release",
            )
