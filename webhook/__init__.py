"""The admission webhooks: each is a process of its own that answers the API server from caches.

They fail open, and never evict. A request calls the API server only to claim a move for its replacement, or to read
what a cache may not show yet. Read `routes.py` first: it lists the webhooks, which are in `drains/` and `steering/`.
`server.py` listens, `secret_path.py` tells the API server from other callers, and `rotation.py` renews the certificate.

To add a webhook, write a `Reviewer` (see `reviewer.py`), and give it a row in `routes.py` and a command in
`bayplan/services/webhook.py`.
"""
