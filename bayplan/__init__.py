"""The `bayplan` command line. Its commands parse options, wire the other packages together and print results.

Scheduling and eviction decisions do not belong here, but in `policies/`. Read `cli.py` first: it lists the commands.

* `assess/`, `doctor/`, `explain/`, `report/` and `status/` are the commands that look at a cluster and change nothing.
* `controls/` pauses Bayplan and undoes what it has started. `services/` starts the long-running processes.
* `plan/`, `policy/`, `page.py` and `snapshot.py` are the commands of those names.
* `trials/`, `trace.py` and `demo.py` try a policy on the simulated cluster.

No command imports another. What several of them need is in the other folders, above all in `cluster/` and
`installation/`.

To add a command, give it a line in `cli.py`, and a place in the layers of `pyproject.toml`. Print through
`terminal.py`, which escapes control characters. Read files with `sources/input_files.py`, and write them with
`sources/output_files.py`. Choose the policy with `cluster/policy_choice.py`, and reach its signals with
`cluster/signals.py`.
"""
