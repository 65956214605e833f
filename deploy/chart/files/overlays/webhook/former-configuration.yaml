# Earlier releases registered the webhook under this name, which is called too early. `kubectl apply` deletes nothing,
# so this empties it. Patch and delete zzz-bayplan-steering instead.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: bayplan-steering
