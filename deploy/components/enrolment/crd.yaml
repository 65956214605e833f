# The switch of the admission policy: one object, named enrolment, which the descheduler creates.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: enrolments.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced
  names:
    plural: enrolments
    singular: enrolment
    kind: Enrolment
    listKind: EnrolmentList
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Enabled, type: boolean, jsonPath: .spec.enabled, description: Whether admission is told to enrol pods}
    - {name: Working, type: boolean, jsonPath: .status.working, description: Whether running pods are in scope}
    - {name: Message, type: string, jsonPath: .status.message, description: Why it is not working}
    schema:
      openAPIV3Schema:
        type: object
        description: Tells admission whether, and where, to give new pods to bayplan-scheduler.
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: What admission reads.
            properties:
              enabled: {type: boolean, default: false, description: The policy asks for enrolment and the scheduler is live.}
              stopped: {type: boolean, default: false, description: Set by `bayplan enrolment stop`; it overrides `enabled`.}
              include: {type: array, items: {type: string}, default: [], description: "If not empty, the only namespaces to enrol."}
              exclude: {type: array, items: {type: string}, default: [], description: Namespaces that are never enrolled.}
          status:
            type: object
            description: What the descheduler's last run found.
            properties:
              working: {type: boolean, description: Its probe passed through admission.}
              message: {type: string, description: Why not.}
              cause: {type: string, description: "not-labelled, if there is no namespace to probe."}
