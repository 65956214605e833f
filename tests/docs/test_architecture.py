"""The tour of the code stays short and true: docs/architecture.md, CONTRIBUTING.md and the packages' docstrings."""

import ast
import re
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
TOUR = (ROOT / "docs" / "architecture.md").read_text()
CONTRIBUTING = (ROOT / "CONTRIBUTING.md").read_text()
PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())
SHIPPED = PYPROJECT["tool"]["hatch"]["build"]["targets"]["wheel"]["only-include"]
PACKAGES = sorted(str(init.parent.relative_to(ROOT)) for top in SHIPPED for init in (ROOT / top).rglob("__init__.py"))


def paths_in(text):
    """Return the files and folders that a text names in backticks, and the pages that it names without them."""
    quoted = re.findall(r"`(\w[\w./-]*(?:/|\.(?:py|md|txt|yaml|json)))`", text)
    pages = re.findall(r"\bdocs/[\w/-]+\.md", text)
    return sorted({*quoted, *pages})


def missing_paths(text, *folders):
    return [path for path in paths_in(text) if not any((folder / path).exists() for folder in folders)]


def docstring_of(package):
    return ast.get_docstring(ast.parse((ROOT / package / "__init__.py").read_text()))


def layers_told_in(text):
    return [chain.split(" → ") for chain in re.findall(r"`([\w |]+ → [^`]+)`", text)]


def layers_checked_by(contract_name):
    contracts = PYPROJECT["tool"]["importlinter"]["contracts"]
    return next(contract["layers"] for contract in contracts if contract["name"] == contract_name)


def test_tour_names_at_most_40_files():
    files = [path for path in paths_in(TOUR) if not path.endswith("/")]

    assert 20 <= len(files) <= 40


def test_every_path_in_the_tour_exists():
    assert missing_paths(TOUR, ROOT) == []


def test_every_path_in_contributing_exists():
    # Each service has a metrics.py.
    assert missing_paths(CONTRIBUTING, ROOT) == ["metrics.py"]


def test_missing_paths_are_found():
    text = "See `nowhere.py`, `policies/nowhere/`, docs/nowhere.md and `policies/scope.py`."

    assert missing_paths(text, ROOT) == ["docs/nowhere.md", "nowhere.py", "policies/nowhere/"]


def test_layers_in_the_tour_are_those_that_are_checked():
    checked = layers_checked_by("one direction: bayplan, simulator, services, sources, policies")

    assert layers_told_in(TOUR) == [checked]


def test_each_module_that_other_programs_may_import_is_named_in_full_and_exists():
    rows = re.findall(r"^\| .* \| (`.*`) \|$", TOUR.partition("## Importing Bayplan")[2], re.MULTILINE)
    modules = [module for row in rows for module in re.findall(r"`(.*?)`", row)]

    assert len(modules) == 15
    assert [module for module in modules if not (ROOT / f"{module.replace('.', '/')}.py").is_file()] == []


def test_layers_of_the_tools_are_those_that_are_checked():
    assert layers_told_in(CONTRIBUTING) == [layers_checked_by("what starts processes goes one direction, too")]


def test_every_dependency_has_its_purpose():
    project = PYPROJECT["project"]
    groups = [project["dependencies"], *project["optional-dependencies"].values()]
    table = CONTRIBUTING.partition("## Dependencies\n")[2].partition("\n## ")[0]

    names = [re.match(r"[\w-]+", requirement)[0] for group in groups for requirement in group]

    assert [name for name in names if f"`{name}`" not in table] == []


@pytest.mark.parametrize("package", PACKAGES)
def test_package_names_one_of_its_files_to_read_first(package):
    advice = re.search(r"Read\s+`([\w/]+\.(?:py|txt))`\s+first", docstring_of(package))

    assert advice, "expected a sentence such as: Read `cycle.py` first."
    assert (ROOT / package / advice[1]).is_file()


@pytest.mark.parametrize("package", PACKAGES)
def test_every_path_in_a_package_docstring_exists(package):
    # A path starts either in the package or at the root of the repository.
    assert missing_paths(docstring_of(package), ROOT / package, ROOT) == []
