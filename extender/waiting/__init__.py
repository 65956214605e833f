"""The package `extender/waiting`."""
