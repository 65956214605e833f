"""The eviction rules, `soft_slo` and `buoyancy`, and the signal analysis that they share.

A rule finds a problem and proposes candidates, best first; rails and destinations are checked afterwards.
"""
