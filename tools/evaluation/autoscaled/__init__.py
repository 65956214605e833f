"""Days of recorded load in a cluster whose replicas and nodes are autoscaled, without and with consolidation."""
