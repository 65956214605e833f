"""A differential test of placement: the same cluster and events, without and with Bayplan."""
