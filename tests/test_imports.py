"""No file imports from a test file, so each test file can be changed, moved or deleted by itself."""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
# Parsing a file takes time, so only the import statements are parsed.
IMPORT = re.compile(r"^[ \t]*((?:from tests[\w.]* import|import tests\b) *(?:\([^)]*\)|.*))", re.MULTILINE)


def imported_test_files(source):
    """Return the dotted names that a source imports from test files."""
    names = []
    for text in IMPORT.findall(source):
        statement = ast.parse(text).body[0]
        prefix = f"{statement.module}." if isinstance(statement, ast.ImportFrom) else ""
        names += [prefix + alias.name for alias in statement.names]
    return [name for name in names if ".test_" in name]


def test_no_file_imports_from_a_test_file():
    paths = [*ROOT.glob("tests/**/*.py"), *ROOT.glob("tools/**/*.py")]

    found = [f"{path.relative_to(ROOT)}: {name}" for path in paths for name in imported_test_files(path.read_text())]

    assert found == [], "move these names into a helper module, or into a conftest.py if they are fixtures"


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("from tests.extender.test_lease import OWN", ["tests.extender.test_lease.OWN"]),
        ("from tests.extender import (\n    fakes,\n    test_lease,\n)", ["tests.extender.test_lease"]),
        ("def late():\n    import tests.test_make as make", ["tests.test_make"]),
        ("from tests.builders import make_pod", []),
    ],
    ids=["a name", "a module", "inside a function", "a helper"],
)
def test_each_form_of_import_is_recognised(source, expected):
    assert imported_test_files(source) == expected
