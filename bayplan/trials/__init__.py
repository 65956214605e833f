"""The commands for trying a policy: `bayplan simulate`, `record` and `replay`.

Read `commands.py` first. The trials themselves run in `simulator/scenarios/` and `simulator/replay/`.
"""
