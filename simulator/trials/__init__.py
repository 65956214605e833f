"""Trials of a policy on a scenario or a recording: what the services did, and how two trials differ."""
