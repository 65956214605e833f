"""Counts whole, node-local DRA devices as resources, so that the filters and the solver need not know of them."""
