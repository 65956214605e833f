apiVersion: v1
kind: Namespace
metadata:
  name: bayplan-system
  labels:
    # Everything here runs without privileges; an overlay that needs the host's network says so.
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
