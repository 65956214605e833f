"""The package `sources/kube/report`."""
