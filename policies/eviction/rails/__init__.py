"""Rails: the checks that protect a pod, a workload, a node or the cluster from an eviction.

Each is a function that returns a `Refusal` or None, and its docstring is its entry in docs/reference/reasons.md.
The page shows the docstring up to the paragraph that begins "What to do:". Later paragraphs are for developers.

Read `order.py` first: it lists the rails in the order in which they are checked. `two_copies.py` says whether two
copies of a pod are safe, and `surge_history.py` what earlier surges showed about a workload.

To add a rail, write its function, and give it a line with its traits and remedy in `order.py`. If it has a setting,
also give it a line in `policies/explain/what_if.py`. Add examples to `tests/cases/rails/`, and run `make docs`.

A new reason against a second copy is a member of `Copies` and a row in `two_copies.py`. It also applies to drains,
unless the intent `DRAIN` waives it.

A new sign of state goes into `policies/values/state_signs.py` or `rolling_update.py`. A new sign of work goes into
`policies/values/work_signs.py` or `work_in_progress.py`. `make docs` lists their words.
"""
