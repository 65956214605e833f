# Switches on the live page for `bayplan page` (docs/operate/watch-and-stop.md#open-the-web-ui). Add it to the `components` of any layout.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
labels:
- pairs: {app.kubernetes.io/name: bayplan}
resources:
- rbac.yaml
patches:  # by index, because a strategic merge would reorder the containers
- target: {kind: Deployment, name: bayplan-scheduler}
  patch: |-
    - {op: test, path: /spec/template/spec/containers/1/name, value: extender}
    - {op: add, path: /spec/template/spec/containers/1/env/-, value: {name: BAYPLAN_PAGE, value: "true"}}
- target: {kind: Deployment|DaemonSet, name: bayplan-extender}
  patch: |-
    - {op: test, path: /spec/template/spec/containers/0/name, value: extender}
    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: BAYPLAN_PAGE, value: "true"}}
