"""Says how to apply a change of the values file to one installation."""

import json
from collections.abc import Sequence
from dataclasses import dataclass

from bayplan.helm import VALUES_FILE


@dataclass(frozen=True, slots=True)
class Applying:
    """`command` upgrades the installation's Helm release, and is empty without one. `enforce` is the installed list."""

    command: str = ""
    enforce: Sequence[str] = ()

    def sentence(self, advice: str) -> str:
        """Return advice to change the file, continued by the steps. The chart's _notes.tpl has the same words."""
        return f"{advice}, {self._keep(advice)}and {self._apply}"

    def complete(self, fix: str) -> str:
        """Return a fix with the steps after the last of its lines that names the file, if one does."""
        before, named, after = fix.rpartition(VALUES_FILE)
        if not named:
            return fix
        rest_of_line, _, below = after.partition("\n")
        keep = self._keep(fix)
        steps = f"{keep}and {self._apply}" if keep else self._apply
        return f"{before}{named}{rest_of_line}\nthen {steps}\n{below}".rstrip("\n")

    @property
    def _apply(self) -> str:
        return f"run: {self.command}" if self.command else "apply it the way you installed Bayplan"

    def _keep(self, advice: str) -> str:
        """Repeat the installed list, which a file that still says `enforce: []` would empty."""
        if not self.enforce:
            return ""
        installed = f"`enforce: {json.dumps([*self.enforce], separators=(',', ':'))}`"
        if "`enforce" in advice:
            return f"compare it with the installed {installed}, "
        return f"keep {installed} there, "
