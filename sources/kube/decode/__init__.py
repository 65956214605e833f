"""The package `sources/kube/decode`."""
