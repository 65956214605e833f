"""The package `policies/explain`."""
