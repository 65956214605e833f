"""`python -m tests.released.promise.record COMMIT`: records what a release evicts, grants and queries."""

import contextlib
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

from tests.released.promise import clusters, rights, verdicts

_PRINT_DIGESTS = """
import json
from bayplan.policy import load_preset, preset_names
from sources.recordings.format import query_digests
print(json.dumps({name: query_digests(load_preset(name).policy) for name in preset_names()}))
"""


def evictions(checkout):
    """Return each preset's settings, and the pods that the release's own descheduler evicts under them."""

    def run(command):
        program = [sys.executable, "-c", "from bayplan.cli import main; main()"]  # imports from the working directory
        return subprocess.run([*program, *command.split()], cwd=checkout, check=True, capture_output=True).stdout

    presets = verdicts.presets_in(checkout)
    found = {name: {"settings": settings, "evicts": {}} for name, settings in presets.items()}
    for cluster, cases in clusters.clusters().items():
        for name, pods in zip(presets, verdicts.evicted(cases, presets.values(), run, checkout), strict=True):
            found[name]["evicts"][cluster] = " ".join(sorted(pods))
    return found


def grants(chart):
    """Return the rights that all values have, and the further ones of each."""
    found = {}
    for name, values in rights.VALUES.items():
        with contextlib.suppress(RuntimeError):  # these values came later
            found[name] = set(map(_by_first_name, rights.rights_of(chart, values)))
    common = set.intersection(*found.values())
    seen = {}  # the same list is written once
    further = {name: seen.setdefault(frozenset(own), sorted(own - common)) for name, own in found.items()}
    return {"always": sorted(common), "with": further}


def _by_first_name(right):
    """Call the steering webhook's configuration by its first name, under which `test_upgrade.py` compares rights."""
    return right.replace(" zzz-bayplan-steering", " bayplan-steering")


def digests(checkout):
    """Return the keys under which the release's recordings hold each preset's queries."""
    return json.loads(subprocess.check_output([sys.executable, "-c", _PRINT_DIGESTS], cwd=checkout))


def main(commit):
    """Write the file of a release."""
    with tempfile.TemporaryDirectory() as folder:
        archive = subprocess.run(["git", "archive", commit], check=True, capture_output=True).stdout  # noqa: S607
        subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)  # noqa: S607
        found = {"cases": clusters.names(), "presets": evictions(folder)}
        if (chart := Path(folder, "deploy/chart")).exists():
            found["rights"] = grants(chart)
        if Path(folder, "sources/recordings").exists():
            found["digests"] = digests(folder)
    text = yaml.safe_dump(found, sort_keys=False, default_flow_style=None, width=160)
    (verdicts.RELEASES / f"{commit}.yaml").write_text(text)


if __name__ == "__main__":
    main(sys.argv[1])
