"""Access to the Kubernetes API: the `KubeApi` interface, its HTTP client, lists and watches.

Raw objects are decoded into the types of `policies.values`. A function that sends a request raises `ApiError` if that
fails, unless it says what it returns instead. An object that cannot be decoded raises `MalformedObject`, except in a
`DecodedList` or a cache, which names it under `skipped`.

Read `api.py` first. `client.py` implements it, and `listing.py` defines the kinds that Bayplan reads.

`informers.py` runs a `reflector.py` for each kind, which keeps its cache. When a watch has expired, it lists the kind
again. With `cached_versions.py`, it decodes only the objects whose UID or resource version has changed. Such a list
pauses between its pages so that other threads can answer requests, but only while the cache is under 30 seconds old.
"""
