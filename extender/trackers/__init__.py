"""The package `extender/trackers`."""
