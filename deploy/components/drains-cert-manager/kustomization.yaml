# cert-manager issues the webhook's certificate, and the webhook loses the rights to make its own.
# To be put into `components` after `drains`.
# When the CA changes, calls fail open until the pods see the new Secret.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- authority.yaml
- certificates.yaml
patches:
- target: {name: bayplan-webhook-certificates}  # its roles and their fence
  patch: |-
    $patch: delete
    apiVersion: v1
    kind: Any
    metadata: {name: bayplan-webhook-certificates}
- target: {kind: Secret, name: bayplan-webhook-tls}
  patch: |-
    $patch: delete
    apiVersion: v1
    kind: Secret
    metadata: {name: bayplan-webhook-tls}
- target: {kind: ValidatingWebhookConfiguration, name: bayplan-drains}
  patch: |-
    - {op: add, path: /metadata/annotations/cert-manager.io~1inject-ca-from, value: bayplan-system/bayplan-webhook}
- target: {kind: Deployment, name: bayplan-webhook}
  patch: |-
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --tls-dir=/etc/bayplan-tls}
    - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: tls, mountPath: /etc/bayplan-tls, readOnly: true}}
    - {op: add, path: /spec/template/spec/volumes/-, value: {name: tls, secret: {secretName: bayplan-webhook-issued}}}
