"""Replay of a recording on the simulated cluster: its objects, their changes, and its signals.

Read `trial.py` first.

A replay is a model, with these limits:

* One simulated kube-scheduler places all new pods, and prefers the recorded node. It ignores soft constraints and the
  rules of other schedulers.
* Pods that ended before the recording began are unknown. Held evictions, their callers and what an autoscaler says
  about a Pending pod are not recorded.
* Pressure, resources that do not add up, and the objectives' series of unmoved pods stay as they were recorded.
"""
