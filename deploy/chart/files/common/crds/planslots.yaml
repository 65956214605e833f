# Which placement plan is active: one object, named active. Written by the descheduler only, always by resourceVersion.
# Those named signals-* name no plan: their annotations are a cache between single runs.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: planslots.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced
  names:
    plural: planslots
    singular: planslot
    kind: PlanSlot
    listKind: PlanSlotList
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Plan, type: string, jsonPath: .spec.plan, description: The active plan}
    - {name: Revision, type: integer, jsonPath: .spec.revision, description: "0 while the plan is computed, then 1 or more"}
    - {name: Holder, type: string, jsonPath: .spec.holder, description: The descheduler that carries it out}
    - {name: Renewal, type: integer, jsonPath: .spec.renewal, description: How often it was renewed}
    schema:
      openAPIV3Schema:
        type: object
        description: The PlanSlot named active says which plan the extender follows. It expires after 10 s without a renewal.
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The active plan; without `plan` there is none.
            properties:
              plan: {type: string, description: Its name.}
              planUID: {type: string, description: "The plan's UID, which distinguishes plans with the same name."}
              revision: {type: integer, description: The active revision of the plan.}
              holder: {type: string, description: The process that carries it out.}
              renewal: {type: integer, description: A heartbeat counter that changes with every renewal.}
