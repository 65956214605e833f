"""The examples at the end of a command's help."""


def examples(*command_lines: str) -> str:
    """Return an epilog for click, which does not wrap its lines again."""
    return "\n".join(["\b", "Examples:", *(f"  $ {line}" for line in command_lines)])
