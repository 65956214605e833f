"""What the wheel holds, and the strings of its modules."""

import ast
import re
import tomllib
from pathlib import Path

ROOT = Path(__file__).parents[2]
IN_WHEEL = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["build"]["targets"]["wheel"]


def strings_in(source):
    """Yield a module's strings, with `{}` for values. Of the docstrings, only those of commands are messages."""
    nodes = list(ast.walk(ast.parse(source)))
    functions = (node for node in nodes if isinstance(node, ast.FunctionDef))
    commands = (
        one for one in functions if re.search(r"\.(command|group)\(", str([*map(ast.unparse, one.decorator_list)]))
    )
    skipped = {node.value for node in nodes if isinstance(node, ast.Expr)}
    skipped |= {part for node in nodes if isinstance(node, ast.JoinedStr) for part in node.values}
    yield from filter(None, map(ast.get_docstring, commands))
    for node in nodes:
        if isinstance(node, ast.JoinedStr):
            yield "".join(part.value if isinstance(part, ast.Constant) else "{}" for part in node.values)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in skipped:
            yield node.value
