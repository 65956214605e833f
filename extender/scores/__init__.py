"""The package `extender/scores`."""
