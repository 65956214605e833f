"""The package `sources/kube/surge`."""
