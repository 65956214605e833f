# The webhook fills it. It has no `data` here, so that applying it again changes nothing.
apiVersion: v1
kind: Secret
metadata:
  name: bayplan-steering-tls
  namespace: bayplan-system
type: Opaque
