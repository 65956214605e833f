apiVersion: bayplan.dev/v1alpha1
kind: Policy
buoyancy: {maxHold: 5}
unknown: 1
