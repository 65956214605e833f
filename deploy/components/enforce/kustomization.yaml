# Copies the policy's `enforce` and `drains.enforce` into the fence and the webhooks' conditions (docs/setup/platforms.md).
# To be put into the `components` of the overlay that has your policy, on top of an overlay recommended-v2*.
# Kustomize sees the policy as text, so this cuts the lists out of it. A cut that finds nothing stops the build.
# Without this component, or if `drains.enforce` is indented otherwise, the fence stays shut. If a patch changes a list,
# the fence keeps the file's list, and Bayplan acts only where both agree. `doctor` and `status` report both mistakes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
replacements:
# The policy, between a first line and the defaults. An index beyond either end adds a part there.
- source: {kind: ConfigMap, name: bayplan-policy, fieldPath: "data.[policy.yaml]"}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.text]}]
- source: {name: bayplan-lists, fieldPath: data.hint}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.text], options: {delimiter: "\n", index: -1}}]
- source: {name: bayplan-lists, fieldPath: data.defaults}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.text], options: {delimiter: "\n", index: 1000000}}]
# Each list's line, without its comment.
- source: {name: bayplan-lists, fieldPath: data.text, options: {delimiter: "\nenforce:", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced]}]
- source: {name: bayplan-lists, fieldPath: data.enforced, options: {delimiter: "\n", index: 0}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced]}]
- source: {name: bayplan-lists, fieldPath: data.enforced, options: {delimiter: "#", index: 0}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced]}]
- source: {name: bayplan-lists, fieldPath: data.text, options: {delimiter: "\n  enforce:", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.drained]}]
- source: {name: bayplan-lists, fieldPath: data.drained, options: {delimiter: "\n", index: 0}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.drained]}]
- source: {name: bayplan-lists, fieldPath: data.drained, options: {delimiter: "#", index: 0}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.drained]}]
# Both brackets must be there. Kustomize's error quotes the line, and so the hint.
- source: {name: bayplan-lists, fieldPath: data.hint}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced, data.drained], options: {delimiter: " ", index: -1}}]
- source: {name: bayplan-lists, fieldPath: data.enforced, options: {delimiter: "]", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.text]}]
- source: {name: bayplan-lists, fieldPath: data.enforced, options: {delimiter: "[", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced]}]
- source: {name: bayplan-lists, fieldPath: data.drained, options: {delimiter: "]", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.text]}]
- source: {name: bayplan-lists, fieldPath: data.drained, options: {delimiter: "[", index: 1}}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.drained]}]
- source: {name: bayplan-lists, fieldPath: data.blank}
  targets: [{select: {name: bayplan-lists}, fieldPaths: [data.enforced, data.drained], options: {delimiter: "[", index: -1}}]
# Where they go.
- source: {name: bayplan-lists, fieldPath: data.enforced}
  targets:
  - select: {kind: ValidatingAdmissionPolicy, name: bayplan-reach}
    fieldPaths: ["spec.variables.[name=enforced].expression"]
    options: {delimiter: "'''", index: 1}
  - select: {kind: MutatingWebhookConfiguration, name: zzz-bayplan-steering}
    fieldPaths: ["webhooks.0.matchConditions.[name=listed].expression"]
    options: {delimiter: "'''", index: 1}
- source: {name: bayplan-lists, fieldPath: data.drained}
  targets:
  - select: {kind: ValidatingAdmissionPolicy, name: bayplan-reach}
    fieldPaths: ["spec.variables.[name=drained].expression"]
    options: {delimiter: "'''", index: 1}
  - select: {kind: ValidatingWebhookConfiguration, name: bayplan-drains}
    fieldPaths: ["webhooks.0.matchConditions.[name=named-if-protected].expression"]
    options: {delimiter: "'''", index: 1}
