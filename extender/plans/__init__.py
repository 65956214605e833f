"""The package `extender/plans`."""
