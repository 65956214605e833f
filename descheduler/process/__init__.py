"""The descheduler as a process: wiring, threads, leader election, probes, and the output of a single run.

Read `service.py` first: it starts and stops everything.

* `config.py` has what a process is given, and `wiring.py` builds the controllers from it.
* `cycle_runner.py` decides when a cycle runs, and `signal_reader.py` keeps the signal reader open between cycles.
* `removal.py` gives detached pods back when Bayplan is removed.
* `rejected_policy.py` cleans up when the process cannot start because its policy is invalid.
"""
