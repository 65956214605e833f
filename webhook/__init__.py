"""The admission webhooks: each is a process of its own that answers the API server from caches.

They fail open. The only I/O during a request is the claim that a replacement makes on its move.
"""

from policies import _compat

_compat.install()
