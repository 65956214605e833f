"""Draws a seeded sample of mutants, with mutmut's operators and one that removes a check."""

import ast
import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import takewhile
from pathlib import Path

import libcst as cst
from libcst.metadata import MetadataWrapper, PositionProvider
from mutmut.mutation.mutators import mutation_operators

from tests.mutants.patching import Mutant

_CONTEXT = 3  # words on each side of a change, in a mutant's name
_code = cst.Module([]).code_for_node


def _remove_check(node: cst.If | cst.BooleanOperation) -> Iterator[cst.CSTNode]:
    if isinstance(node, cst.If):
        yield node.with_changes(test=cst.Name("False"))
    else:
        for kept in (node.left, node.right):
            yield kept.with_changes(lpar=[cst.LeftParen()], rpar=[cst.RightParen()])


# Changed strings mostly test wording, and removed arguments mostly raise TypeError, which would flatter the rate.
_OPERATORS = [
    *((kind, mutate) for kind, name, mutate in mutation_operators if not name.startswith(("string", "argument"))),
    (cst.If | cst.BooleanOperation, _remove_check),
]


def draw_sample(paths: Iterable[Path], *, seed: int, size: int) -> tuple[list[Mutant], int]:
    """Return a sample, and the number of all mutants. They are ranked by hash, so an edit changes few of the sample."""
    ranked, seen = {}, Counter()
    for path in paths:
        module = cst.parse_module(path.read_text())
        positions = MetadataWrapper(module, unsafe_skip_copy=True).resolve(PositionProvider)
        for name, function in _functions(module):
            for statement, old, new in _mutations(function.body, function):
                identity = (seed, str(path), name, *_code(old).split(), *_code(new).split())
                seen[identity] += 1
                rank = hashlib.sha256(repr((identity, seen[identity])).encode()).digest()
                ranked[rank] = str(path), name, positions[statement].start.line, function, old, new
    sample = []
    for path, name, line, function, old, new in map(ranked.get, sorted(ranked)[:size]):
        before, after = (ast.unparse(ast.parse(_code(one))) for one in (function, function.deep_replace(old, new)))
        sample.append(Mutant(path, line, name, _describe(before.split(), after.split()), after))
    return sorted(sample), len(ranked)


def _functions(block: cst.Module | cst.BaseSuite, prefix: str = "") -> Iterator[tuple[str, cst.FunctionDef]]:
    for node in block.body:
        if isinstance(node, cst.FunctionDef):
            yield prefix + node.name.value, node
        elif isinstance(node, cst.ClassDef):
            yield from _functions(node.body, f"{prefix}{node.name.value}.")


def _mutations(node: cst.CSTNode, statement: cst.CSTNode) -> Iterator[tuple[cst.CSTNode, ...]]:
    if isinstance(node, cst.Annotation | cst.BaseParenthesizableWhitespace):
        return
    if isinstance(node, cst.BaseStatement):
        statement = node
    for kind, mutate in _OPERATORS:
        if isinstance(node, kind):
            yield from ((statement, node, new) for new in mutate(node))
    for child in node.children:
        yield from _mutations(child, statement)


def _describe(old: list[str], new: list[str]) -> str:
    """Return a change as `git diff --word-diff` shows it."""
    head = _common_start(old, new)
    tail = _common_start(old[len(head) :][::-1], new[len(head) :][::-1])[::-1]
    removed, added = (" ".join(words[len(head) : len(words) - len(tail)]) for words in (old, new))
    change = (removed and f"[-{removed}-]") + (added and f"{{+{added}+}}")
    return " ".join([*head[-_CONTEXT:], change, *tail[:_CONTEXT]])


def _common_start(old: list[str], new: list[str]) -> list[str]:
    return [word for word, _ in takewhile(lambda pair: pair[0] == pair[1], zip(old, new, strict=False))]
