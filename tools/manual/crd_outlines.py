"""`python -m manual.crd_outlines`: lists the fields of the chart's CRDs, which `bayplan doctor` expects."""

import json
from pathlib import Path
from typing import Final

import yaml

from bayplan.doctor.setup.crds import OUTLINES, VERSION, outline, served_versions

_DRAINS_FILE: Final = "components/drains/crd.yaml"


def render(folder: Path) -> str:
    """Return the content of `crds.json` for the CRDs in a folder, and the CRD of the component `drains`."""
    files = [*sorted(folder.glob("*.yaml")), folder.parents[1] / _DRAINS_FILE]
    crds = [yaml.safe_load(file.read_text(encoding="utf-8")) for file in files]
    return (
        json.dumps({crd["metadata"]["name"]: outline(served_versions(crd)[VERSION]) for crd in crds}, indent=1) + "\n"
    )


if __name__ == "__main__":
    OUTLINES.write_text(render(Path("deploy/chart/files/common/crds")), encoding="utf-8")
