"""The admission webhook: a process of its own that answers the API server from caches.

It fails open, does no I/O during a request, and writes to no pod. The descheduler's leader acts on what it notes.
"""
