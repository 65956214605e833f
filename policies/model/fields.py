"""The policy's field types (durations, shares, names, URLs) and `Section`, the base class of its models.

Every validation error says what was expected and what was found. Sections are frozen, use camelCase in YAML and reject
unknown keys. Each checks only its own fields; checks that span sections belong to their parent.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Annotated, Final, Literal, Self
from urllib.parse import urlsplit

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    PlainSerializer,
    Strict,
    ValidationError,
    ValidationInfo,
    WithJsonSchema,
    model_validator,
)
from pydantic.alias_generators import to_camel
from pydantic_core import InitErrorDetails, PydanticCustomError

from policies.values.resources import whole as whole_quantity

# A password may contain anything, so match up to the last `@`. `user:password@host` may appear without a scheme.
_LOGIN: Final = re.compile(r"(?:(?<=://)|^(?=[^\s:@/]+:(?!//))).*@", re.DOTALL)


def without_login(text: str, *, instead: str = "***@") -> str:
    """Redact the user name and password in a text that contains one URL."""
    return _LOGIN.sub(instead, text, count=1)


FROM_TEXT: Final = {"from text": True}  # validation context of a policy file: numbers without a unit are refused there
_UNITS: Final = {"ms": 0.001, "s": 1.0, "m": 60.0, "h": 3600.0, "d": 86400.0}
_DURATION: Final = re.compile(r"(?<![\d.])(\d+(?:\.\d+)?)(ms|[smhd])")  # tried once a number, not once a digit
_ALLOWED_DURATION: Final = "expected a number with ms, s, m, h or d, such as 90s or 1h30m"
_MAX_DURATION: Final = 36_500 * 86400.0  # 100 years; operating system timers overflow at 300
_LONGEST_SHOWN: Final = 60


def shown(value: object) -> str:
    """Format a value for an error message, truncated and with URL credentials redacted."""
    if value is None:
        return "nothing"
    text = repr(without_login(value)) if isinstance(value, str) else without_login(repr(value))
    return text if len(text) <= _LONGEST_SHOWN else f"{text[:_LONGEST_SHOWN]}…"


def seconds(value: object) -> float:
    """Parse a duration such as `250ms`, `15s` or `1h30m`. A bare number is rejected because its unit is unknown."""
    text = str(value)
    parts = _DURATION.findall(text)
    if not parts or "".join(number + unit for number, unit in parts) != text:
        raise ValueError(f"invalid duration {shown(value)}: {_ALLOWED_DURATION}")
    found = sum(float(number) * _UNITS[unit] for number, unit in parts)
    if found > _MAX_DURATION:
        raise ValueError(f"expected at most {duration_text(_MAX_DURATION)}, got {shown(value)}")
    return found


def duration_text(value: float) -> str:
    """Write seconds as the shortest duration that reads back as exactly the same number."""
    for unit in ("d", "h", "m"):
        if value and value % _UNITS[unit] == 0:
            return f"{int(value / _UNITS[unit])}{unit}"
    return f"{Decimal(repr(float(value))).normalize():f}s"


def _duration(value: object, info: ValidationInfo) -> float:
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    if is_number and (value == 0 or not info.context):
        return float(value)  # type: ignore[arg-type]  # it is a number
    return seconds(value)


def share(value: object) -> float:
    """Parse a share, written as a percentage (`80%`) or a number from 0 to 1."""
    text = str(value).strip()
    try:
        number = float(text[:-1]) / 100 if text.endswith("%") else float(text)
    except ValueError:
        number = -1.0
    if not 0 <= number <= 1 or isinstance(value, bool):
        raise ValueError(f"invalid share {shown(value)}: expected 0% to 100%, or a number from 0.0 to 1.0")
    return number


def _share(value: object, info: ValidationInfo) -> float:
    # The integer 1 could be meant as "one node" or "one percent", but would mean 100%.
    if info.context and value == 1 and isinstance(value, int):
        raise ValueError("1 is ambiguous: write 100% or 1.0 for all, or 1% for one percent")
    return share(value)


def objective(value: object) -> float:
    """Parse an objective's target: a number in the indicator's unit, or a duration, which becomes seconds."""
    if isinstance(value, int | float) and not isinstance(value, bool):
        return float(value)
    try:
        return seconds(value)
    except ValueError:
        raise ValueError(
            f"invalid objective {shown(value)}: expected a number in the indicator's unit, or a duration such as "
            "250ms, which is compared in seconds"
        ) from None


def threshold_or_off(value: object) -> object:
    """Accept a number up to 1, or `off`."""
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    if value == "off" or (is_number and value <= 1):  # type: ignore[operator]  # it is a number
        return value
    raise ValueError(f"invalid headroom threshold {shown(value)}: expected a number up to 1, or off")


def count_or_any(value: object) -> object:
    """Accept a non-negative integer, or `any`."""
    is_count = isinstance(value, int) and not isinstance(value, bool) and value >= 0
    if value == "any" or is_count:
        return value
    raise ValueError(f"expected a non-negative integer or 'any', got {shown(value)}")


def size_or_off(value: object) -> str:
    """Accept a size with a unit, or `off`. `500m` is rejected: Kubernetes reads it as half a byte."""
    text = str(value)
    if text == "off" or (
        re.fullmatch(r"[0-9]{1,19}(\.[0-9]{1,9})?([KMGT]i|[kMGT])", text) and whole_quantity(text) > 0
    ):
        return text
    raise ValueError(f"invalid size {shown(value)}: expected a number above 0 with a unit, such as 500Mi or 2G, or off")


def quantity(value: object) -> str:
    """Accept a Kubernetes quantity above 0."""
    text = str(value)
    if re.fullmatch(r"[0-9]{1,19}(\.[0-9]{1,9})?([KMGT]i|[mkMGT])?", text) and 0 < whole_quantity(text) <= 2**50:
        return text
    raise ValueError(
        f"invalid quantity {shown(value)}: expected a value above 0 and up to 1024Ti, such as 8, 500m or 64Gi"
    )


def url(value: str) -> str:
    """Parse an HTTP or HTTPS URL and strip a trailing slash. `host:port` without a scheme means HTTP."""
    whole = value if "://" in value else f"http://{value}"
    try:
        parts = urlsplit(whole)
        usable = bool(parts.hostname) and parts.port != 0 and parts.scheme in {"http", "https"}
    except ValueError:  # invalid port or IP address
        usable = False
    if not usable or re.search(r"[\s?#@]", whole):
        raise ValueError(
            f"invalid URL {shown(value)}: expected http://host:port/path, https://host:port/path or host:port, "
            "without user, password, query or fragment"
        )
    return whole.rstrip("/")


_MATCHER: Final = re.compile(
    r"""\s*(?!__name__\b)([A-Za-z_]\w*|"[^"\\]+")\s*(=~|!~|!=|=)\s*("(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])*'|`[^`]*`)\s*(,|$)"""
)


def matchers(value: str) -> str:
    """Validate label matchers as written between the braces of a PromQL selector; the text may be empty."""
    at = 0
    while value[at:].strip():
        found = _MATCHER.match(value, at)
        if found is None:
            raise ValueError(
                f"invalid label matcher at {shown(value[at:].strip())}: expected comma-separated matchers "
                'with quoted values and no braces, such as cluster="prod-eu"'
            )
        at = found.end()
    return value.strip().rstrip(",")


@dataclass(frozen=True, slots=True)
class Matching:
    """A validator of strings. The chart's schema is generated from its `pattern`."""

    pattern: str
    kind: str
    allowed: str
    longest: int = 10_000

    def __call__(self, value: str) -> str:
        if not re.fullmatch(self.pattern, value) or len(value) > self.longest:
            raise ValueError(f"invalid {self.kind} {shown(value)}: expected {self.allowed}")
        return value


DNS_LABEL: Final = r"[a-z0-9]([-a-z0-9]*[a-z0-9])?"
_SUBDOMAIN: Final = rf"{DNS_LABEL}(\.{DNS_LABEL})*"
_QUALIFIED: Final = r"[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?"
_DNS_WORDS: Final = "up to 63 lowercase letters, digits and -, beginning and ending with a letter or digit"
_LABEL_WORDS: Final = "up to 63 letters, digits, -, _ and ., beginning and ending with a letter or digit"

Number = Annotated[float, Strict()]
Count = Annotated[int, Strict(), Field(ge=0)]
Flag = Annotated[bool, Strict()]
Seconds = Annotated[
    float,
    Field(ge=0),
    BeforeValidator(_duration),
    PlainSerializer(duration_text, return_type=str),
    WithJsonSchema({"type": "string", "format": "duration", "pattern": r"^(0|(\d+(\.\d+)?(ms|[smhd]))+)$"}),
]
Share = Annotated[
    float,
    BeforeValidator(_share),
    WithJsonSchema(
        {"anyOf": [{"type": "string", "pattern": r"^\d+(\.\d+)?%$"}, {"type": "number"}], "format": "share"}
    ),
]
Objective = Annotated[
    float,
    Field(gt=0),
    BeforeValidator(objective),
    WithJsonSchema({"anyOf": [{"type": "number"}, {"type": "string"}], "format": "objective"}),
]
ThresholdOrOff = Annotated[Number | Literal["off"], BeforeValidator(threshold_or_off)]
CountOrAny = Annotated[int | Literal["any"], BeforeValidator(count_or_any)]
SizeOrOff = Annotated[str, BeforeValidator(size_or_off)]
Quantity = Annotated[
    str,
    BeforeValidator(quantity),
    WithJsonSchema({"anyOf": [{"type": "number"}, {"type": "string"}], "format": "quantity"}),
]
Url = Annotated[str, AfterValidator(url)]
Query = Annotated[
    str,
    AfterValidator(Matching(r"(?s).*\S.*", "query", "a PromQL expression")),
    WithJsonSchema({"type": "string", "format": "query"}),
]
Matchers = Annotated[str, AfterValidator(matchers), WithJsonSchema({"type": "string", "format": "label matchers"})]
FilePath = Annotated[str, AfterValidator(Matching(r"/.+", "file", "an absolute path, such as /etc/bayplan/token"))]
Name = Annotated[str, AfterValidator(Matching(DNS_LABEL, "name", _DNS_WORDS, longest=63))]
Namespace = Annotated[str, AfterValidator(Matching(DNS_LABEL, "namespace", _DNS_WORDS, longest=63))]
EVERYWHERE: Final = "*"
NamespaceOrAll = Annotated[
    str, AfterValidator(Matching(rf"\*|{DNS_LABEL}", "namespace", f'"*", or {_DNS_WORDS}', longest=63))
]
SchedulerName = Annotated[  # GKE's has a prefix
    str, AfterValidator(Matching(rf"({_SUBDOMAIN}/)?{_SUBDOMAIN}", "scheduler name", _DNS_WORDS, longest=253))
]
ApiVersion = Annotated[
    str,
    AfterValidator(Matching(rf"v1|{_SUBDOMAIN}/{DNS_LABEL}", "API version", "group/version, or v1")),
]
KindName = Annotated[str, AfterValidator(Matching(r"[A-Z][A-Za-z0-9]*", "kind", "a name such as CloneSet"))]
SeriesLabel = Annotated[
    str, AfterValidator(Matching(r"[A-Za-z_][A-Za-z0-9_.]*", "series label", "letters, digits, _ and dots"))
]
LabelKey = Annotated[
    str,
    AfterValidator(
        Matching(
            rf"({_SUBDOMAIN}/)?{_QUALIFIED}",
            "label key",
            f"[domain/]name, where name is {_LABEL_WORDS}",
        )
    ),
]
ExtendedResource = Annotated[
    str,
    AfterValidator(
        Matching(
            rf"(?!.*kubernetes\.io/){_SUBDOMAIN}/{_QUALIFIED}",
            "extended resource",
            "domain/name outside kubernetes.io, such as nvidia.com/gpumem",
        )
    ),
]
ResourceGroup = Annotated[
    str,
    AfterValidator(
        Matching(
            rf"(?!.*kubernetes\.io$){_SUBDOMAIN}",
            "resource group",
            "a domain outside kubernetes.io, such as nvidia.com",
        )
    ),
]
LabelValue = Annotated[
    str, AfterValidator(Matching(rf"({_QUALIFIED})?", "label value", f"an empty string, or {_LABEL_WORDS}"))
]
HeaderName = Annotated[
    str, AfterValidator(Matching(r"[A-Za-z0-9!#$%&'*+.^_`|~-]+", "header name", "letters, digits and -"))
]
HeaderValue = Annotated[str, AfterValidator(Matching(r"[\x20-\x7e\t]*", "header value", "one line of printable ASCII"))]

type OnlyWith = Literal["other-schedulers"]
type Location = tuple[str | int, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Remark:
    """An error or warning at the location `at`, relative to the section that reports it.

    `about` lists the locations that the remark depends on. If the value at one of them is invalid, the remark is
    suppressed. `chosen` marks the price of a setting that has no other purpose, so that nobody sets it by mistake.
    `only_with` names what the warning presumes, if a policy cannot show it.
    """

    at: Location
    message: str
    about: tuple[Location, ...] = ()
    chosen: bool = False
    only_with: OnlyWith | None = None

    def within(self, prefix: Location) -> Remark:
        """Return the remark with its locations relative to the parent section."""
        about = tuple((*prefix, *place) for place in self.about)
        return replace(self, at=(*prefix, *self.at), about=about)


class Section(BaseModel):
    """A part of the policy."""

    model_config = ConfigDict(
        defer_build=True,  # one schema for the whole policy when it is first read, not one a section at import
        frozen=True,
        extra="forbid",
        alias_generator=to_camel,
        populate_by_name=True,
        allow_inf_nan=False,
        validate_default=False,
    )

    def conflicts(self) -> Iterator[Remark]:
        """Yield an error for each contradiction between the settings of this section."""
        return iter(())

    def warnings(self) -> Iterator[Remark]:
        """Yield a warning for each setting that is valid but probably unintended."""
        return iter(())

    @model_validator(mode="after")
    def _refuse_conflicts(self) -> Self:
        found = [_as_error(conflict) for conflict in self.conflicts()]
        if found:
            raise ValidationError.from_exception_data(type(self).__name__, found)
        return self


def _as_error(conflict: Remark) -> InitErrorDetails:
    context = {"text": conflict.message, "about": conflict.about, "depth": len(conflict.at)}
    return InitErrorDetails(type=PydanticCustomError("conflict", "{text}", context), loc=conflict.at, input=None)


def all_warnings(section: Section) -> Iterator[Remark]:
    """Return the warnings of a section and its subsections, each with its full location."""
    yield from section.warnings()
    for name, field in type(section).model_fields.items():
        yield from _warnings_within(getattr(section, name), (field.alias or name,))


def _warnings_within(value: object, at: Location) -> Iterator[Remark]:
    if isinstance(value, Section):
        yield from (remark.within(at) for remark in all_warnings(value))
    elif isinstance(value, tuple):
        for index, item in enumerate(value):
            yield from _warnings_within(item, (*at, index))
    elif isinstance(value, dict):
        for key, item in value.items():
            yield from _warnings_within(item, (*at, str(key)))
