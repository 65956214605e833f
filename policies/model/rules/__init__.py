"""The `rules` section: the settings of each type of rule.

`catalog.py` finds every subclass of `RuleSettings` in this folder, so a new type needs no registration here.

Read `base.py` first.
"""
