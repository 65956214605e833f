"""A public name is kept for ever once it is released, so a new one must be needed by another shipped file."""

import ast
import re

import pytest

from tests.released import code
from tests.released.comparing import released

DEFINITION = re.compile(r"\n(?:(?:async def|def|class) (\w+)|((?:[\w(][\w,*() ]* = )+|\w+:))")
ADVICE = """
These new names are public, but no other shipped file uses them. Once released, they would have to be kept.
Begin each with an underscore (tests may still import it), or move it to tests/ or tools/ if only those need it:
"""


def unused_names(sources, recorded):
    """Return each public name that is neither recorded nor used by another module. `sources` has each module's text."""
    return [
        f"{module}.{name}"
        for module, text in sources.items()
        if "._" not in module and may_have_new_names(text, recorded.get(module, ()))
        for name in code.names_in(text)
        if name not in recorded.get(module, ())
        and not any(name in other and f"{module}.{name}" in references(other) for other in others(sources, module))
    ]


def may_have_new_names(text, known):
    """Tell by the lines that are not indented, since parsing every module takes seconds."""
    words = re.findall(r"\b[^\W_]\w*", " ".join(map("".join, DEFINITION.findall(f"\n{text}"))))
    return not {*words} <= {*known} or bool(re.search(r"(?m)^(if |try:|with |\()", text))


def others(sources, module):
    last = module.rpartition(".")[2]
    return (text for name, text in sources.items() if name != module and last in text)


def references(text):
    """Yield the full names that a module imports, reads from an imported module, or has a call load by name."""
    nodes, imported = [*ast.walk(ast.parse(text))], {}
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            imported |= {one.asname or one.name: prefix + one.name for one in node.names}
            yield from (prefix + one.name for one in node.names)
    for node in nodes:
        match node:
            case ast.Attribute(value=value, attr=name) if ast.unparse(value) in imported:
                yield f"{imported[ast.unparse(value)]}.{name}"
            case ast.Call(args=[ast.Constant(str(module)), ast.Constant(str(name)), *_]):  # such as a LazyCommand
                yield f"{module}.{name}"


def test_every_new_public_name_is_used_by_another_shipped_file():
    if unused := unused_names(code.sources(), code.promised_names(released("exported"))):
        pytest.fail("\n".join((ADVICE, *unused)), pytrace=False)


@pytest.mark.parametrize(
    "text",
    [
        "def new(): ...",
        "async def new(): ...",
        "class new: ...",
        "new: int = 1",
        "if True:\n    new = 1",
        "try:\n    pass\nexcept OSError:\n    def new(): ...",
        "(\n    _old,\n    new,\n) = 1, 2",
        "_old, new = 1, 2",
        "_x = new = 1",
        "new = 1\n_x = new",
    ],
)
def test_a_new_name_is_refused_unless_it_is_released_or_private(text):
    assert unused_names({"pkg.one": text}, {"pkg.two": ["new"]}) == ["pkg.one.new"]
    assert unused_names({"pkg.one": text}, {"pkg.one": ["new"]}) == []
    assert unused_names({"pkg._one": text, "pkg.two": text.replace("new", "_new")}, {}) == []


@pytest.mark.parametrize(
    ("other", "is_use"),
    [
        ("from pkg.one import new as _renamed", True),
        ("from pkg import one\none.new()", True),
        ("import pkg.one\npkg.one.new()", True),
        ("LazyCommand('pkg.one', 'new')", True),
        ("from pkg import one  # one.new", False),
        ("from elsewhere.one import new", False),
        ("from pkg import one\nthing.new()", False),
    ],
)
def test_only_a_reference_to_that_very_name_is_a_use(other, is_use):
    assert unused_names({"pkg.one": "def new(): ...", "pkg.two": other}, {}) == ([] if is_use else ["pkg.one.new"])


def test_a_released_name_that_has_moved_is_not_new():
    assert "EvictionContext" in code.promised_names({})["policies.eviction.context"]
    assert "old" in code.promised_names({"policies.scoring.slack": ["old"]})["policies.slo.slack"]
