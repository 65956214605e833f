"""The commands by which the manual upgrades, rolls back and uninstalls Bayplan, by the heading of their section."""

import re

from tests.nodes import guide
from tests.samples import samples_in, sections_in

PREPARE = "1. Prepare"
UPGRADE = "2. Upgrade with Helm"
VERIFY = "3. Verify the upgrade"
ROLL_BACK = "Roll back"
SAVE = "1. Save your values and records"
WITH_HELM = "3. Uninstall with Helm"
CHECK = "4. Check that nothing is left"
WITH_KUSTOMIZE = "Uninstall with kubectl or Kustomize"
WITH_ARGO_CD = "Uninstall with Argo CD"
REINSTALL = "Reinstall"
DRAINS_OFF = "Turn drains off without Helm"
FROM_OVERLAYS = "From the Kustomize overlays"
BACK_TO_0_3 = "Rolling back to 0.3.0"

SECTIONS = sections_in(guide.section(guide.UPGRADE))
SECTIONS[DRAINS_OFF] = sections_in(guide.read("docs/setup/platforms.md"))[DRAINS_OFF]
SECTIONS |= {
    heading: text.replace("REGISTRY", guide.REGISTRY)
    for heading, text in sections_in(guide.read("CHANGELOG.md")).items()
    if heading in {FROM_OVERLAYS, BACK_TO_0_3}
}


def commands(heading):
    """Return the commands in the `console` blocks of a section."""
    return [sample.command for sample in samples_in(SECTIONS[heading])]


def command(heading, words):
    """Return the one command of a section that has these words, from a block or from a sentence."""
    in_sentences = re.findall(r"`([^`\n]+)`", SECTIONS[heading])
    (found,) = [line for line in (*commands(heading), *in_sentences) if words in line]
    return found


UNINSTALL = command(WITH_HELM, "helm uninstall")
