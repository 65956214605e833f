"""Finds the nodes that could be emptied: poses the problem, and puts the solver's answer in the cluster's terms."""
