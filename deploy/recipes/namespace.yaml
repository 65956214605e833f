apiVersion: v1
kind: Namespace
metadata:
  name: bayplan-system
  labels:
    # Write `privileged` in both lines if a pod uses the host's network, as in the layout control-plane-host.
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
