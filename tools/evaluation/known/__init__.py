"""The faults of Bayplan that the soak and the crash runs are known to find, told apart by their causes."""
