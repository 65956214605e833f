"""Fails the build of an image that lacks what Bayplan uses, or keeps an installer."""

import importlib
import importlib.util
import pkgutil
import shutil
import ssl
import sys
import sysconfig
from collections.abc import Iterator
from pathlib import Path
from typing import Final

_OWN: Final = ("bayplan", "descheduler", "extender", "policies", "simulator", "sources", "webhook")
_IMPORTED_LATE: Final = ("azure.identity", "botocore.session", "google.auth", "promql_parser", "socks")
_NOT_IN_EVERY_IMAGE: Final = ("aiohttp", "matplotlib", "ortools")


def _import_everything() -> None:
    found = (pkgutil.walk_packages(importlib.import_module(name).__path__, f"{name}.") for name in _OWN)
    for name in (*_IMPORTED_LATE, *(module.name for modules in found for module in modules)):
        try:
            importlib.import_module(name.removesuffix(".__main__"))
        except ModuleNotFoundError as error:
            if error.name not in _NOT_IN_EVERY_IMAGE:
                raise


def _faults_of_base() -> Iterator[str]:
    library = Path(sysconfig.get_path("stdlib"))
    for name in ("pip", "setuptools", "wheel", "ensurepip"):
        if any(library.glob(f"**/{name}")) or shutil.which(name):
            yield f"{name} is still there"
    if not all(Path(importlib.util.cache_from_source(str(path))).exists() for path in library.glob("**/*.py")):
        yield "the standard library lacks bytecode"
    if not ssl.create_default_context().get_ca_certs():
        yield "no certificate authority is trusted"


def _faults_of_optimiser() -> Iterator[str]:
    """Run both native libraries in one process, as the descheduler does: each brings its own protobuf."""
    from cel_expr_python import cel  # noqa: PLC0415  # the extender's image has neither
    from cel_expr_python.ext import ext_bindings, ext_optional, ext_strings  # noqa: PLC0415
    from ortools.sat.python import cp_model  # noqa: PLC0415

    extensions = [ext_bindings.ExtBindings(), ext_optional.ExtOptional(), ext_strings.ExtStrings()]
    if cel.NewEnv(extensions=extensions).compile("'GPU'.lowerAscii()").eval().value() != "gpu":
        yield "CEL does not evaluate"
    model = cp_model.CpModel()
    model.maximize(model.new_int_var(0, 1, "placed"))
    if cp_model.CpSolver().solve(model) != cp_model.OPTIMAL:
        yield "CP-SAT does not solve"


if __name__ == "__main__":
    _import_everything()
    optimises = importlib.util.find_spec("ortools") is not None
    sys.exit("\n".join([*_faults_of_base(), *(_faults_of_optimiser() if optimises else ())]) or None)
