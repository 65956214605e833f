"""The extender's HTTP servers, and the wire format of kube-scheduler's calls.

A failure here must never stop a pod from being scheduled. Read `app.py` first.

* `server.py` is the embedded gunicorn that passes each call to the application, and `codec.py` decodes the call.
* `packed_names.py` and `packed_calls.py` keep long lists of node names as bytes, which is much faster.
* `open_calls.py` limits how many calls are answered at once, and notices one that hangs.
* `admin.py` serves the probes and metrics on a listener of its own.
"""
