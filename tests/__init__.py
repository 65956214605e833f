"""Tests of Bayplan. The folders mirror the source, and `scenarios/` tests the whole product by feature."""
