"""Replaces the code of loaded functions, which also reaches those that a registry or an importer holds."""

import ast
import gc
from collections.abc import Iterable, Iterator
from inspect import CO_NEWLOCALS
from pathlib import Path
from types import CodeType, FunctionType
from typing import NamedTuple


class Mutant(NamedTuple):
    """A function with one change. `line` is where the changed statement starts, and `source` the whole function."""

    path: str
    line: int
    function: str
    change: str
    source: str

    def __str__(self) -> str:
        return f"{self.path}::{self.function}: {self.change}"


class LoadedFunctions:
    """The functions and methods of some imported files."""

    def __init__(self, paths: Iterable[Path]) -> None:
        self._paths = {str(path.resolve()): str(path) for path in paths}
        gc.unfreeze()  # frozen objects are not listed
        self._functions = {
            (self._paths[one.__code__.co_filename], one.__code__.co_qualname): one
            for one in gc.get_objects()
            if type(one) is FunctionType and one.__code__.co_filename in self._paths
        }
        gc.freeze()

    def mutate(self, mutant: Mutant) -> None:
        """Put a mutant in its function's place."""
        tree = ast.parse("class _: ...")  # `super()` needs a class around it
        tree.body[0].body = ast.parse(mutant.source).body
        (code,) = _named_code(compile(tree, mutant.path, "exec"))
        self._functions[mutant.path, mutant.function].__code__ = code

    def trace(self, reached: set[str]) -> None:
        """Let each statement add its `path:line` to a set. Unlike a tracer, this slows no other file."""
        for absolute, path in self._paths.items():
            tree = _Probes(path).visit(ast.parse(Path(path).read_text()))
            for code in _named_code(compile(tree, absolute, "exec")):
                function = self._functions[path, code.co_qualname]
                function.__code__, function.__globals__["_reach"] = code, reached.add


def _named_code(parent: CodeType) -> Iterator[CodeType]:
    for code in parent.co_consts:
        if isinstance(code, CodeType) and code.co_name.isidentifier():
            yield from [code] if code.co_flags & CO_NEWLOCALS else _named_code(code)


class _Probes(ast.NodeTransformer):
    def __init__(self, path: str) -> None:
        self._path = path

    def visit(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        self.generic_visit(node)
        if not isinstance(node, ast.stmt) or isinstance(node, ast.ImportFrom):
            return node
        return [*ast.parse(f"_reach('{self._path}:{node.lineno}')").body, node]
