"""`make bench ROW=repair`: Bayplan and kubernetes-sigs/descheduler repair the same cluster on a real control plane."""
