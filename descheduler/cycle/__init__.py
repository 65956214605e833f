"""One descheduling cycle: it reads the cluster and its signals, runs the rules, and submits their moves."""
