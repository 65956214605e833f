"""What plans are for. `base.py` has the type, and `registry.py` finds a plan's purpose by its trigger."""
