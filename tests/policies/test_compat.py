"""Import paths of earlier releases; `tests/released` checks that none is missing."""

import importlib
import pkgutil
import subprocess
import sys
from pathlib import Path

import pytest

from policies._compat import moved


def python(code):
    return subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True, cwd=Path(__file__).parents[2]
    )


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_every_old_name_is_the_new_object():
    names = {old: new for old, new in moved().items() if ":" in old}

    assert [old for old, new in names.items() if pkgutil.resolve_name(old) is not pkgutil.resolve_name(new)] == []


@pytest.mark.parametrize(
    ("module", "name", "new"),
    [
        ("policies.rails.situation", "Situation", "policies.eviction.context.EvictionContext"),
        ("bayplan.plan_show", "abort", "bayplan.plan_abort.abort"),
    ],
    ids=["module is gone", "module has stayed"],
)
def test_a_program_is_told_the_new_name_at_its_own_line(module, name, new):
    told = python(f"from {module} import {name}").stderr

    assert told.splitlines()[0] == f"<string>:1: DeprecationWarning: {module}.{name} is now {new}"


def test_old_modules_are_imported_in_every_form():
    code = "import policies.rails.job; from policies.rails import pdb; from policies.rails.bare import *"

    assert python(f"{code}; print(policies.rails.job.RAIL, pdb.RAIL, RAIL)").stdout == "job pdb bare\n"


def test_what_never_existed_fails_as_usual():
    with pytest.raises(ModuleNotFoundError, match=r"policies\.rails\.nothing"):
        importlib.import_module("policies.rails.nothing")
    with pytest.raises(AttributeError, match=r"'policies\.rails\.job' has no attribute 'nothing'"):
        pkgutil.resolve_name("policies.rails.job:nothing")


def test_new_names_do_not_read_the_table():
    code = "import bayplan.descheduler; from policies._compat import moved; print(moved.cache_info().currsize)"

    assert python(code).stdout == "0\n"
