"""The scheduler extender, which answers kube-scheduler's filter, prioritize and preempt calls.

`policies/placement/` makes the decisions, from caches that watches and polls keep current. The extender must never
evict a pod, or do I/O during a request. Read `handler.py` first.

* `service.py` wires up a replica, and `http/` receives the calls.
* `background.py` runs the work between calls, and `readiness.py` reports on it.
* `explanation.py` says what the handler would answer for a pod, and why.
* `caches.py` holds the pods, nodes and eviction records. `scores/` holds the nodes' scores.
* `plans/` follows the active plan, and `trackers/` keeps what the other decisions need.
* `waiting/` makes kube-scheduler retry the pods that were refused.
* `idling.py` lets the background loops sleep while nothing happens.
* `page/` draws the page that docs/operate/watch-and-stop.md#open-the-web-ui describes.
"""
