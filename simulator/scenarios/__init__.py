"""Scenarios for `bayplan simulate`: the file format, the built-in scenarios, and the code that runs them."""
