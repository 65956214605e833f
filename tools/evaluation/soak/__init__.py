"""Hours of a disturbed simulated cluster with every feature on, judged by `controlplane.soak`."""
