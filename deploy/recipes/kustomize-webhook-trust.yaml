# For your kustomization.yaml: what the chart's drains.clientCA, drains.allowFrom and drains.issuerRef do
# (docs/operate/security.md). Copy only the parts that you need.
# For the steering webhook, write bayplan-steering for bayplan-webhook, and bayplan-steering-self-signed for
# bayplan-self-signed.
configMapGenerator:
# clientCA: the CA that signs the API server's client certificate.
- {name: bayplan-webhook-client-ca, namespace: bayplan-system, files: [ca.crt]}
patches:
# clientCA: callers must show a certificate from that CA.
- target: {kind: Deployment, name: bayplan-webhook}
  patch: |-
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --tls-client-ca=/etc/bayplan-client-ca/ca.crt}
    - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: client-ca, mountPath: /etc/bayplan-client-ca}}
    - {op: add, path: /spec/template/spec/volumes/-, value: {name: client-ca, configMap: {name: bayplan-webhook-client-ca}}}
# allowFrom: only these addresses may call. `bayplan doctor -o wide` prints those of your control plane.
- target: {kind: NetworkPolicy, name: bayplan-webhook}
  patch: |-
    - {op: add, path: /spec/ingress/0/from, value: [{ipBlock: {cidr: 172.16.0.0/28}}]}
# issuerRef, with the component drains-cert-manager: your issuer signs the certificate.
- target: {kind: Certificate, name: bayplan-webhook}
  patch: |-
    - {op: replace, path: /spec/issuerRef, value: {kind: ClusterIssuer, name: company}}
# issuerRef: the self-signed CA is then not needed.
- target: {group: cert-manager.io, name: bayplan-webhook-ca|bayplan-self-signed}
  patch: |-
    $patch: delete
    apiVersion: v1
    kind: Any
    metadata: {name: unused}
