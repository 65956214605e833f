# RBAC cannot limit a patch to some fields.
#
# Allows only nominating the chosen node or none, and removing Bayplan's scheduling gate, on a replacement that has no
# node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-steering-gates
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods, pods/status]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-(steering|lift-gates)$')
  variables:  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: new, expression: dyn(object)}
  - {name: old, expression: dyn(oldObject)}
  - {name: gates, expression: "variables.new.spec.?schedulingGates.orValue([])"}
  - {name: oldGates, expression: "variables.old.spec.?schedulingGates.orValue([])"}
  - {name: steeredTo, expression: "oldObject.metadata.?annotations[?'bayplan.dev/steered-to'].orValue('')"}
  validations:
  - expression: >-  # a gate must be liftable even if somebody has removed the annotation
      !has(oldObject.spec.nodeName) && (variables.steeredTo != '' || size(variables.gates) < size(variables.oldGates))
    message: Bayplan's webhook may change only steered pods that have no node
    reason: Forbidden
  - expression: >-
      [variables.new, variables.old].all(side,
        side.spec.all(key, key == 'schedulingGates' || variables.new.spec[?key] == variables.old.spec[?key])
        && side.status.all(key, key == 'nominatedNodeName' || variables.new.status[?key] == variables.old.status[?key]))
      && ['labels', 'annotations', 'finalizers', 'ownerReferences', 'generateName'].all(key,
        variables.new.metadata[?key] == variables.old.metadata[?key])
      && variables.oldGates.all(gate, gate.name == 'bayplan.dev/steering' || gate in variables.gates)
    message: Bayplan's webhook may only nominate a node and remove its own gate
    reason: Forbidden
  - expression: >-
      !has(object.status.nominatedNodeName) || object.status.nominatedNodeName == variables.steeredTo
      || object.status.?nominatedNodeName == oldObject.status.?nominatedNodeName
    message: Bayplan's webhook may nominate only the node that the pod is steered to
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-steering-gates
spec:
  policyName: bayplan-steering-gates
  validationActions: [Deny]
