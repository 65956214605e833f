"""The blocks of the README and the manual that users append to values.yaml, each with its page."""

import re
import textwrap

from tests.manifests import DEPLOY

ROOT = DEPLOY.parent
BLOCKS = [
    (str(page.relative_to(ROOT)), textwrap.dedent(block))
    for page in (ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")))
    for block in re.findall(r"(?ms)^ *```yaml\n( *# values\.yaml.*?)^ *```", page.read_text())
]
