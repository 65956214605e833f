"""Prepares and checks a release (docs/testing.md). It needs only the standard library, so no job installs more."""
