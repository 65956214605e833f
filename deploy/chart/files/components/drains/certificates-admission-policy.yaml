# Whoever may patch a webhook configuration could have any request sent to them, or refused.
# In the webhook's Secret it admits only a certificate: an annotation could have a controller copy other Secrets there.
#
# Allows only a new path, a new `caBundle` unless cert-manager injects it, and a certificate in the webhook's Secret.
#
# Trivy rates the permission to patch a webhook configuration as critical (KSV-0114), because it does not see this policy.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: bayplan-webhook-certificates
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [admissionregistration.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [validatingwebhookconfigurations]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [secrets]}
  matchConditions:
  - name: by-bayplan
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:bayplan-webhook$')
  variables:  # untyped, so that fields of later Kubernetes versions are compared too
  - {name: webhooks, expression: "dyn(object).?webhooks.orValue([])"}
  - {name: oldWebhooks, expression: "dyn(oldObject).?webhooks.orValue([])"}
  - {name: injected, expression: "dyn(oldObject).metadata.?annotations[?'cert-manager.io/inject-ca-from'].hasValue()"}
  # A mutating webhook may set labels and annotations. managedFields tell them from the caller's, as they are noted before it runs.
  - name: callers  # whoever changes a field becomes its only manager, unless unusable entries make the API server keep the old ones
    expression: >-
      dyn(object).metadata.?managedFields.orValue([]).filter(one, one.?fieldsV1[?'f:data'][?'f:tls.crt'].hasValue()
      && dyn(object).?data[?'tls.crt'] != dyn(oldObject).?data[?'tls.crt']
      && dyn(object).metadata.?managedFields != dyn(oldObject).metadata.?managedFields)
  - name: onlyStamped
    expression: >-
      ['labels', 'annotations'].all(part, [dyn(object), dyn(oldObject)].all(side, dyn(side.metadata[?part].orValue({})).all(key,
      dyn(object).metadata[?part][?key] == dyn(oldObject).metadata[?part][?key]
      || dyn(object).metadata[?part][?key].hasValue() && size(variables.callers) > 0
      && !variables.callers.exists(one, one.?fieldsV1[?'f:metadata'][?('f:' + part)][?('f:' + key)].hasValue()))))
  validations:
  - expression: >-
      size(variables.webhooks) == size(variables.oldWebhooks)
      && variables.oldWebhooks.all(old, variables.webhooks.exists(new, [new, old].all(side,
      side.all(key, key == 'clientConfig' || new[?key] == old[?key])
      && side.clientConfig.all(key, key == 'service' || key == 'caBundle' && !variables.injected
      || new.clientConfig[?key] == old.clientConfig[?key])
      && side.clientConfig.?service.orValue({}).all(key,
      key == 'path' || new.clientConfig.?service[?key] == old.clientConfig.?service[?key]))))
      && variables.onlyStamped && ['finalizers', 'ownerReferences', 'generateName'].all(key,
      dyn(object).metadata[?key] == dyn(oldObject).metadata[?key])
    message: Bayplan's webhook may change only the caBundle, its path and its certificate
    reason: Forbidden
  - expression: >-
      dyn(object).?immutable == dyn(oldObject).?immutable
      && [dyn(object), dyn(oldObject)].all(side, side.?data.orValue({}).all(key,
      key in ['tls.crt', 'tls.key', 'ca.crt'] || dyn(object).?data[?key] == dyn(oldObject).?data[?key]))
    message: Bayplan's webhook may store only its certificate
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-webhook-certificates
spec:
  policyName: bayplan-webhook-certificates
  validationActions: [Deny]
