"""The services' logging, as text or as JSON lines."""

import json
import logging
import sys
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any, Final, TextIO

from bayplan.terminal import LogHandler, escape_document
from policies.values.formatting import printable

_LOG_RECORD_FIELDS: Final = frozenset(vars(logging.makeLogRecord({}))) | {"message", "asctime", "taskName"}
# These loggers report every connection and request, so they are limited to warnings.
_NOISY_LOGGERS: Final = ("urllib3", "kubernetes", "gunicorn.access", "werkzeug")


class LogLevel(StrEnum):
    """How much is logged."""

    DEBUG = "debug"
    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


class LogFormat(StrEnum):
    """The format of log lines."""

    TEXT = "text"
    JSON = "json"


def set_up_logging(level: LogLevel, log_format: LogFormat, *, stream: TextIO | None = None) -> None:
    """Send messages at `level` and above to `stream` (default: standard error), replacing existing handlers."""
    handler = LogHandler(stream or sys.stderr)
    handler.setFormatter(JsonLines() if log_format is LogFormat.JSON else TextLines())
    root = logging.getLogger()
    for old in tuple(root.handlers):
        root.removeHandler(old)
    root.addHandler(handler)
    root.setLevel(level.upper())
    for name in _NOISY_LOGGERS:
        logging.getLogger(name).setLevel(max(logging.WARNING, root.level))
    logging.captureWarnings(capture=True)


def _log_timestamp(record: logging.LogRecord) -> str:
    return datetime.fromtimestamp(record.created, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _extras(record: logging.LogRecord) -> dict[str, Any]:
    """Return the fields that the caller passed in `extra=`."""
    return {name: value for name, value in vars(record).items() if name not in _LOG_RECORD_FIELDS}


class TextLines(logging.Formatter):
    """Formats log records as text: `2026-01-02T03:04:05.678Z INFO  sources.kube: message key=value`."""

    def format(self, record: logging.LogRecord) -> str:
        extras = "".join(f" {name}={value}" for name, value in _extras(record).items())
        line = f"{_log_timestamp(record)} {record.levelname:<7} {record.name}: {record.getMessage()}{extras}"
        traceback = self.formatException(record.exc_info).split("\n") if record.exc_info else ()
        return "\n".join(map(printable, (line, *traceback)))


class JsonLines(logging.Formatter):
    """One JSON object per line, with `time`, `level`, `logger`, `message`, any extra fields, and `exception`."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the record as one line; values that JSON cannot encode become strings."""
        fields = _extras(record) | {
            "time": _log_timestamp(record),
            "level": record.levelname.lower(),
            "logger": record.name,
            "message": record.getMessage(),
        }
        if record.exc_info:
            fields["exception"] = self.formatException(record.exc_info)
        return escape_document(json.dumps(fields, default=str, ensure_ascii=False))
