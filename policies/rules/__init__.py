"""The rules, which decide which pods should move.

A rule finds a problem and proposes candidates, best first. It does not decide whether they may move:
`policies/eviction/` checks that afterwards. Read `registry.py` first: it lists the rules, and builds those that a
policy enables.

* `load/` relieves overloaded nodes, and `objectives/` helps services that miss their objectives.
* `repair/` moves pods that are stuck or no longer allowed where they are.
* `balance/` improves placement that is allowed but could be better.

To add a rule, put its settings in `policies/model/rules/`, with its `urgency` and a docstring that becomes its
documentation. Write a file here that builds a `Rule` with its action and gain. List it in `registry.py`, and run
`make docs`.
"""
