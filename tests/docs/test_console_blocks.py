"""The site's copy button takes all commands of a block, so a block must be safe to paste as a whole.

A command that changes the cluster shares no block with its opposite, or with a command that only looks.
"""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")])

# A command that is neither LOOKS nor LOCAL counts as a change. The reference of commands holds the examples of --help.
LOOKS = re.compile(
    r"""bayplan\ (assess|doctor|explain|page|plan\ (solve|show)|policy\ check|record|report|snapshot|status)\b
      | kubectl\ (-n\ \S+\ )?(auth\ can-i|describe|diff|explain|get|logs|rollout\ status|top|wait)\b
      | helm\ (get|history|list|status)\b
      | .*\ --dry-run\b""",
    re.VERBOSE,
)
LOCAL = re.compile(
    r"""bayplan\ (demo|plan\ replay|policy|replay|simulate|trace)\b
      | helm\ template\b
      | \(?(cat|cosign|cp|echo|gh|grep|make|pipx|printf|sed|\S*/make-certificates|\S*/pytest)\b""",
    re.VERBOSE,
)
OPPOSITES = [
    ("pause", "resume"),
    ("start", "stop"),
    ("install|upgrade", "uninstall|rollback"),
    ("apply|create", "delete"),
    ("cordon|drain", "uncordon"),
]


def blocks_of(text):
    """Yield the commands of each block, as the copy button takes them."""
    for block in re.findall(r"(?ms)^ *```\w*\n(.*?)^ *```", text):
        yield re.findall(r"(?m)^ *\$ (.*)", block.replace("\\\n", " "))


def changes_cluster(command):
    return any(not (LOOKS.match(part) or LOCAL.match(part)) for part in re.split(r" (?:&&|\|\|) |; ", command))


def is_safe(commands):
    if any("`" in command for command in commands):  # zsh runs what is in backticks, even in a pasted comment
        return False
    commands = [command.partition(" #")[0] for command in commands]
    changes = " ".join(filter(changes_cluster, commands))
    undoes = any(all(re.search(rf" ({verbs})( |$)", changes) for verbs in pair) for pair in OPPOSITES)
    return not changes or not (undoes or any(map(LOOKS.match, commands)))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_every_block_is_safe_to_paste(page):
    assert [commands for commands in blocks_of(page.read_text()) if not is_safe(commands)] == []


@pytest.mark.parametrize(
    ("lines", "safe"),
    [
        (["bayplan pause", "bayplan resume"], False),
        (["bayplan pause && bayplan resume"], False),
        (["bayplan status", "bayplan pause"], False),
        (["bayplan status && bayplan pause"], False),
        (["bayplan pause  # until `bayplan resume`"], False),
        (["bayplan give-back --dry-run", "bayplan give-back"], False),
        (["kubectl -n shop get pods", "unheard-of"], False),
        (["kubectl apply \\\n  -f a.yaml", "kubectl delete -f a.yaml"], False),
        (["bayplan doctor", "kubectl -n shop get pods"], True),
        (["helm template x > a.yaml", "kubectl apply -f a.yaml"], True),
        (["kubectl delete deployment x", "bayplan give-back"], True),
    ],
)
def test_what_counts_as_safe(lines, safe):
    (commands,) = blocks_of("```console\n" + "".join(f"$ {line}\noutput\n" for line in lines) + "```")

    assert is_safe(commands) is safe
