"""Records what the services do in seeded runs, to show that a restructuring changes none of it.

Seeds 0 to 199 play `recommended-v2` with short waits and optional features. Seeds 200 to 259 play it unchanged.
`tests/scenarios/long_runs/test_shipped_behaviour.py` lists the files that the latter must enter.
"""
