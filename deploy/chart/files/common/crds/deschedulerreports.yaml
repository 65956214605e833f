# What the last run decided and running totals: a CronJob's run is too short to be scraped. Written by the descheduler only.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: deschedulerreports.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced
  names:
    plural: deschedulerreports
    singular: deschedulerreport
    kind: DeschedulerReport
    listKind: DeschedulerReportList
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    # No status subresource, as for records: there is one writer, and one call must do.
    additionalPrinterColumns:
    - {name: Last-Run, type: date, jsonPath: .status.lastRun.at, description: When the last run began}
    - {name: Mode, type: string, jsonPath: .status.lastRun.mode, description: observe or enforce}
    - {name: State, type: string, jsonPath: .status.state, description: What the descheduler is doing}
    - {name: Summary, type: string, jsonPath: .status.lastRun.summary, description: The last run in a few words}
    - {name: Cause, type: string, jsonPath: .status.cause, description: Why it is in that state}
    - {name: Duration, type: number, priority: 1, jsonPath: .status.lastRun.duration, description: Seconds it took}
    - {name: Policy, type: string, priority: 1, jsonPath: .status.lastRun.policyHash, description: The policy's hash}
    - {name: Stale-At, type: string, priority: 1, jsonPath: .status.staleAt, description: When the state is outdated}
    schema:
      openAPIV3Schema:
        type: object
        description: The descheduler's last run and its totals; there is one, named descheduler.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec: {type: object, description: Nothing is asked of it.}
          status:
            type: object
            description: What happened.
            properties:
              state:
                type: string
                description: acting, observing, paused, policy-rejected, no-right-to-evict, blind or stopped.
              cause: {type: string, description: Why the descheduler is in that state.}
              updatedAt: {type: string, format: date-time, description: When the state was last written.}
              staleAt: {type: string, format: date-time, description: "After this time, the state is outdated."}
              conditions:
                type: array
                description: One for each state; several may be true at once.
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [type]
                items:
                  type: object
                  required: [type, status]
                  properties:
                    type: {type: string, description: "The state, such as Acting or PolicyRejected."}
                    status: {type: string, description: True or False.}
                    reason: {type: string, description: "This state if it applies, else the descheduler's."}
                    message: {type: string, description: "The cause, if it applies."}
                    lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
              lastRun:
                type: object
                description: The last run of the leader.
                properties:
                  at: {type: string, format: date-time, description: "When it began, by the API server's clock."}
                  duration: {type: number, description: Seconds it took.}
                  mode: {type: string, description: observe or enforce.}
                  policyHash: {type: string, description: The policy that decided.}
                  summary: {type: string, description: The run in a few words.}
                  omitted: {type: integer, description: Decisions left out of the list below.}
                  decisions:
                    type: array
                    description: Victims and refusals, victims first.
                    items:
                      type: object
                      properties:
                        decision: {type: string, description: What was decided.}
                        rule: {type: string, description: The rule.}
                        trouble: {type: string, description: What is wrong.}
                        node: {type: string, description: The node in question.}
                        pod: {type: string, description: "The pod, namespace/name."}
                        workload: {type: string, description: Whose pod it is.}
                        destination: {type: string, description: The node expected to take the replacement.}
                        reason: {type: string, description: The numbers that decided.}
                        rail: {type: string, description: The rail that refused.}
                        message: {type: string, description: What the rail saw and what it allows.}
                        answer: {type: string, description: What the Eviction API said.}
                  refusals: &counts
                    type: object
                    description: Refusals of the run by rail.
                    additionalProperties: {type: integer}
                  rules:
                    <<: *counts
                    description: Decisions of the run by rule.
                  troubles:
                    type: object
                    description: What kept a step of the run from being done, by step.
                    additionalProperties: {type: string}
              lastPlan:
                type: object
                description: The last placement plan of the leader.
                properties:
                  name: {type: string, description: Its name.}
                  at: {type: string, format: date-time, description: "When it was made, by the API server's clock."}
                  trigger: {type: string, description: What asked for it.}
                  mode: {type: string, description: observe or enforce.}
                  phase: {type: string, description: How it ended.}
                  reason: {type: string, description: Why it ended so.}
                  placed: {type: string, description: "Pods placed, of those planned."}
                  moved: {type: string, description: "Pods moved, of those planned."}
                  evicted: {type: string, description: "Pods evicted without a new node, of those planned."}
              noPlan:
                type: object
                description: Why no plan places the pods that wait; gone once there is one, or nobody waits.
                properties:
                  at: {type: string, format: date-time, description: "When that was found, by the API server's clock."}
                  trigger: {type: string, description: What asked for a plan.}
                  reason: {type: string, description: "What forbids one, and the value that would do."}
              totals:
                <<: *counts
                description: Running totals since the report exists, such as refusals/<rail>; the extender exports them.
