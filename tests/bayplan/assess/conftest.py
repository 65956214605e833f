"""Makes the fixtures known that run `bayplan assess`."""

from tests.bayplan.assess.commands import assess, write

__all__ = ["assess", "write"]
