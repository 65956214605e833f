"""Placeholder expansion and syntax checks of queries."""

import pytest

from policies.model.queries import expand, find_syntax_error, fixed_ranges, placeholders_in

EU = 'cluster="eu"'


@pytest.mark.parametrize(
    ("query", "given", "empty"),
    [
        ("up{$selector}", f"up{{{EU}}}", "up{}"),
        ('up{a="b",$selector}', f'up{{a="b",{EU}}}', 'up{a="b"}'),
        ('up{ $selector, a="b" }', f'up{{ {EU}, a="b" }}', 'up{  a="b" }'),
        ('up{a="b", $selector , c="d"}', f'up{{a="b", {EU} , c="d"}}', 'up{a="b", c="d"}'),
        ("a{$selector} + b{$selector}", f"a{{{EU}}} + b{{{EU}}}", "a{} + b{}"),
        ('label_replace(up, "x", "$selector", "y", "(?P<selector>.*)")', None, None),
        ("up # it's $selector", None, None),
        ("up{a='\\'$selector', b=`$selector`}", None, None),
        ("rate(up[$window])", None, None),
    ],
)
def test_a_selector_stands_between_braces_with_the_commas_it_needs(
    query: str, given: str | None, empty: str | None
) -> None:
    assert expand(query, {"selector": EU}) == (given or query)
    assert expand(query, {"selector": ""}) == (empty or query)


def test_names_are_found_where_they_are_placeholders() -> None:
    assert list(placeholders_in('sum(rate(up{a="$x",$selector}[$window]))')) == ["selector", "window"]


@pytest.mark.parametrize(
    ("query", "words"),
    [
        ("up{job=“node”}", "expected \" or ', got the typographic quote “"),
        ("up{job=\u2018it's\u2019}", "expected \" or ', got the typographic quote \u2018"),
        ("rate(up[1m])\u00a0* 2", r"expected only ASCII outside quotes, got '\xa0'"),
        ("up \u2013 1", r"expected only ASCII outside quotes, got '\u2013'"),
        ('up{job="node}', 'unclosed quote "'),
        ("sum(rate(up[1m])", "missing closing )"),
        ("sum(up}", "unmatched }"),
        ("up)", "unmatched )"),
    ],
)
def test_what_cannot_be_read_is_named(query: str, words: str) -> None:
    assert (find_syntax_error(query) or "").startswith(words)


@pytest.mark.parametrize(
    "query",
    [
        "up{job=\"“x” \u2013 (\", a='{', b=`[`} # it\u2019s “here” (",
        'label_replace(up, "a", "\\"$1", "b", "(.+)")',
        "größe{$selector}",
    ],
)
def test_strings_comments_and_names_may_hold_anything(query: str) -> None:
    assert find_syntax_error(query) is None


def test_a_range_beyond_any_duration_is_left_to_prometheus() -> None:
    assert list(fixed_ranges("rate(x[99999d]) + rate(y[1m])")) == ["1m"]
