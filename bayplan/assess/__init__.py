"""`bayplan assess`: what Bayplan would do for a cluster in which nothing is installed."""
