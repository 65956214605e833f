"""Reads the commands that `bayplan assess` prints."""

import re
import textwrap

from tests.nodes.guide import REGISTRY


def printed_commands(screen):
    """Return the commands that end the screen, with the registry filled in. The last, which enforces, is left out."""
    block = textwrap.dedent(re.search(r"(?m)(^  .*\n)+\Z", screen)[0])
    return block.replace("REGISTRY", REGISTRY).splitlines()[:-1]
