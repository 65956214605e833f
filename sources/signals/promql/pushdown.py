"""Find the labels by which a query's selectors can be narrowed without changing the values of the remaining series.

The syntax tree is only read. Printing it would lose escapes, quoted label names and fractions of ranges.
"""

from collections.abc import Iterator
from typing import Final

import promql_parser as promql

from sources.signals.queries import with_matcher

_PROBE: Final = "bayplan_probe"
# Operations that treat each object independently. Anything else, such as `scalar` or `topk`, mixes objects.
_AGGREGATIONS: Final = frozenset({"sum", "min", "max", "avg", "group", "stddev", "stdvar", "count", "quantile"})
_RELABELLING: Final = frozenset({"label_replace", "label_join"})
_FUNCTIONS: Final = frozenset(
    {"rate", "irate", "delta", "idelta", "increase", "deriv", "changes", "resets", "predict_linear"}
    | {"time", "timestamp", "clamp", "clamp_min", "clamp_max"}
    | {"abs", "ceil", "floor", "round", "sqrt", "exp", "ln", "log2", "log10", "sgn"}
)


class _MixesObjectsError(Exception):
    """The value of one object may depend on the series of another."""


def preserved_labels(query: str, labels: frozenset[str]) -> list[str]:
    """Return the `labels` that pass unchanged from every selector to the query's result, or [] if unsure.

    A test matcher is first added with `with_matcher`, so parsing also checks that every selector receives it.
    """
    try:
        kept = set(_kept_labels(promql.parse(with_matcher(query, f'{_PROBE}="1"')), labels, kept=labels))
    except ValueError, RecursionError, _MixesObjectsError:  # ValueError: a dialect, or newer PromQL
        return []
    # In `sum by (pod) (a) or b`, the series of `b` may be named by another of the labels.
    return sorted(kept.pop()) if len(kept) == 1 else []


def _kept_labels(expr: promql.Expr, labels: frozenset[str], *, kept: frozenset[str]) -> Iterator[frozenset[str]]:
    """Yield the subset of `labels` that reaches the result from each selector and each `by` clause."""
    if isinstance(expr, promql.VectorSelector):
        if expr.matchers.or_matchers or all(matcher.name != _PROBE for matcher in expr.matchers.matchers):
            raise _MixesObjectsError
        yield kept
        return
    if isinstance(expr, promql.AggregateExpr):
        grouping = expr.modifier
        named = labels.intersection(grouping.labels if grouping else ())
        if grouping is None or grouping.type == promql.AggModifierType.By:
            yield (kept := named)
        elif named:
            raise _MixesObjectsError
    for operand in _operands(expr, labels):
        yield from _kept_labels(operand, labels, kept=kept)


def _operands(expr: promql.Expr, labels: frozenset[str]) -> list[promql.Expr]:
    """Return an expression's operands, or raise `_MixesObjectsError` if it may combine different objects' series."""
    match expr:
        case promql.NumberLiteral() | promql.StringLiteral():
            return []
        case promql.MatrixSelector():
            return [expr.vector_selector]
        case promql.ParenExpr() | promql.UnaryExpr() | promql.SubqueryExpr():
            return [expr.expr]
        case promql.AggregateExpr() if str(expr.op) in _AGGREGATIONS:
            return [expr.expr] if expr.param is None else [expr.param, expr.expr]
        case promql.BinaryExpr() if _pairs_by(expr, labels):
            return [expr.lhs, expr.rhs]
        case promql.Call() if _keeps_objects_apart(expr, labels):
            return expr.args
    raise _MixesObjectsError


def _pairs_by(operation: promql.BinaryExpr, labels: frozenset[str]) -> bool:
    """Return whether an operator pairs only series that agree in all the labels."""
    if operation.modifier is None or (matching := operation.modifier.matching) is None:
        return True
    return matching.type == promql.LabelModifierType.Include and labels.issubset(matching.labels)


def _keeps_objects_apart(call: promql.Call, labels: frozenset[str]) -> bool:
    name = call.func.name
    if name in _RELABELLING:
        written = call.args[1]
        return isinstance(written, promql.StringLiteral) and written.val not in labels
    over_time = name.endswith("_over_time") and name != "absent_over_time"
    return over_time or name in _FUNCTIONS or name.startswith("histogram_")
