"""The commands for trying a policy: `bayplan simulate`, `record` and `replay`."""
