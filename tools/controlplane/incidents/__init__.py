"""Incidents: the tracebacks, failures and blind cycles of Bayplan's services, which fail a test or a run."""
