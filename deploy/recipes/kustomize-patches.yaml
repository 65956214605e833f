# Patches for your kustomization.yaml (docs/setup/platforms.md). Copy only those that you need.
#
# Another namespace than bayplan-system: use the chart, or replace the name in the files. Kustomize's `namespace`
# misses the webhooks' selectors, the FlowSchemas and cert-manager's names.
#
# Images by digest: add `digest` to each entry of `images`. For the pause pods of plan.keeper, set the descheduler's
# BAYPLAN_KEEPER_IMAGE, and patch the same name into the admission policy of the component plan-keeper.
#
# The steering webhook: aim patches at the MutatingWebhookConfiguration zzz-bayplan-steering.
patches:
# Another port for Prometheus, DNS or the API server. `kubectl get endpointslice kubernetes` shows the API server's.
- target: {kind: NetworkPolicy, name: bayplan-egress}
  patch: |-
    - {op: add, path: /spec/egress/0/ports/-, value: {port: 8428, protocol: TCP}}
# The layout service: a free address of your Service range. Write it into kube-scheduler's urlPrefix too.
- target: {kind: Service, name: bayplan-extender}
  patch: |-
    - {op: replace, path: /spec/clusterIP, value: 10.96.99.99}
# OpenShift, which assigns the user itself. For the CronJob, begin each path with /spec/jobTemplate.
- target: {kind: Deployment}
  patch: |-
    - {op: remove, path: /spec/template/spec/securityContext/runAsUser}
    - {op: remove, path: /spec/template/spec/securityContext/runAsGroup}
    - {op: remove, path: /spec/template/spec/securityContext/fsGroup}
