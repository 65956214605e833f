"""Finds what an installation has to fit: version, distribution, signals and autoscalers. It only reads."""
