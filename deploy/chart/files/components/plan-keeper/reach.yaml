# Puts this component's writes under common/reach-admission-policy.yaml.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: bayplan-reach-plan-keeper
spec:
  policyName: bayplan-reach
  validationActions: [Deny]
  matchResources:
    resourceRules:
    - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs]}
