"""Scenarios for `bayplan simulate`: their model, the shipped ones, and their trial on the simulated cluster."""
