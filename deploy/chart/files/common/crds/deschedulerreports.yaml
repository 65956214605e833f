# The last run's decisions and running totals, as a CronJob's run is too short to scrape. Only the descheduler writes it.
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
    # No status subresource, as for records: there is one writer, and one request must be enough.
    additionalPrinterColumns:
    - {name: Last-Run, type: date, jsonPath: .status.lastRun.at, description: When the last run began}
    - {name: Mode, type: string, jsonPath: .status.lastRun.mode, description: observe or enforce}
    - {name: State, type: string, jsonPath: .status.state, description: What the descheduler is doing}
    - {name: Summary, type: string, jsonPath: .status.lastRun.summary, description: Summary of the last run}
    - {name: Cause, type: string, jsonPath: .status.cause, description: Why it is in that state}
    - {name: Duration, type: number, priority: 1, jsonPath: .status.lastRun.duration, description: Duration in seconds}
    - {name: Policy, type: string, priority: 1, jsonPath: .status.lastRun.policyHash, description: The policy's hash}
    - {name: Stale-At, type: string, priority: 1, jsonPath: .status.staleAt, description: When the state becomes stale}
    schema:
      openAPIV3Schema:
        type: object
        description: The descheduler's state, last cycle, last plan and running totals. There is one, named descheduler.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec: {type: object, description: Unused.}
          status:
            type: object
            description: The descheduler's state and recent results.
            properties:
              state:
                type: string
                description: acting, observing, paused, policy-rejected, no-right-to-evict, blind, stopped or resting.
              cause: {type: string, description: Why the descheduler is in that state.}
              causeKind: {type: string, description: "pause-command, listing, no-history, no-extender, namespace-stopped, run-error, crash or other."}
              pauseChecksum: {type: string, description: Identifies the pause that the descheduler has seen.}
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
                    reason: {type: string, description: "This condition's state if it is true, otherwise the current state."}
                    message: {type: string, description: "The cause, if it applies."}
                    lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
              lastRun:
                type: object
                description: The last run of the leader.
                properties:
                  at: {type: string, format: date-time, description: "When it began, by the API server's clock."}
                  duration: {type: number, description: Duration in seconds.}
                  mode: {type: string, description: observe or enforce.}
                  policyHash: {type: string, description: Hash of the policy that was used.}
                  summary: {type: string, description: Summary of the run.}
                  candidates: {type: integer, description: The pods that rules proposed.}
                  evictable: {type: integer, description: Those of them that passed every safety check.}
                  interval: {type: number, description: Seconds between runs. A CronJob leaves it out.}
                  overloadWait: {type: number, description: Seconds that an overload must last before a pod moves.}
                  overloads:
                    type: array
                    description: The busiest of the nodes that are loaded enough to lose pods.
                    items:
                      type: object
                      required: [node, resource, score, since]
                      properties:
                        node: {type: string, description: The overloaded node.}
                        resource: {type: string, description: The node's most loaded resource.}
                        score: {type: number, description: "Its load, where 1 is full."}
                        since: {type: string, format: date-time, description: "When the overload began, as far back as Bayplan looks."}
                  misses:
                    type: array
                    description: Up to 50 of the services that miss their latency objective.
                    items:
                      type: object
                      required: [service, nodes, lastsAt]
                      properties:
                        service: {type: string, description: The workload's namespace and name.}
                        nodes: {type: array, items: {type: string}, description: Some of the nodes on which it misses.}
                        lastsAt: {type: string, format: date-time, description: When the miss has lasted long enough for a move.}
                        request:
                          type: object
                          description: A higher CPU request that may help. Bayplan does not set it.
                          required: [kind, container, cpu, message]
                          properties:
                            kind: {type: string, description: The workload's kind.}
                            container: {type: string, description: "The container to change, if its name is known."}
                            cpu: {type: string, description: The request to set. It is empty if no node is large enough.}
                            message: {type: string, description: The advice in words.}
                  omitted: {type: integer, description: Decisions left out of the list below.}
                  decisions:
                    type: array
                    description: Victims and refusals, victims first.
                    items:
                      type: object
                      properties:
                        decision: {type: string, description: What was decided.}
                        rule: {type: string, description: The rule.}
                        trouble: {type: string, description: The problem that the rule found.}
                        node: {type: string, description: The node in question.}
                        pod: {type: string, description: "The pod, namespace/name."}
                        workload: {type: string, description: The pod's workload.}
                        destination: {type: string, description: The node expected to take the replacement.}
                        reason: {type: string, description: The measurements behind the decision.}
                        rail: {type: string, description: The safety check or other reason that blocked the move.}
                        message: {type: string, description: Why the move was blocked.}
                        patchCause: {type: string, description: "owners-refused, out-of-reach or patch-failed, if a dry run of detaching the pod failed."}
                        until: {type: string, format: date-time, description: When the rate limit that refused allows the next eviction.}
                        answer: {type: string, description: The Eviction API's response.}
                  refusals: &counts
                    type: object
                    description: Blocked moves of the run by reason.
                    additionalProperties: {type: integer}
                  rules:
                    <<: *counts
                    description: Decisions of the run by rule.
                  troubles:
                    type: object
                    description: Errors of the run by step.
                    additionalProperties: {type: string}
                  topUsers:
                    type: array
                    description: The pods that use most of the busiest nodes.
                    items:
                      type: object
                      required: [node, pod, resource]
                      properties:
                        node: {type: string, description: The overloaded node.}
                        pod: {type: string, description: "The pod, namespace/name."}
                        resource: {type: string, description: The node's most loaded resource.}
                        use: {type: number, description: "The pod's usage, in cores or bytes."}
                        requests: {type: number, description: "The pod's requests, in the same unit."}
                        share: {type: number, description: "The usage as a share, for resources such as io."}
              lastPlan:
                type: object
                description: The last placement plan of the leader.
                properties:
                  name: {type: string, description: The plan's name.}
                  at: {type: string, format: date-time, description: "When it was made, by the API server's clock."}
                  trigger: {type: string, description: What triggered the plan.}
                  mode: {type: string, description: observe or enforce.}
                  phase: {type: string, description: How it ended.}
                  reason: {type: string, description: Why the plan ended.}
                  placed: {type: string, description: "Pods placed, of those planned."}
                  moved: {type: string, description: "Pods moved, of those planned."}
                  evicted: {type: string, description: "Pods evicted without a new node, of those planned."}
              noPlan:
                type: object
                description: Why no plan can place the pending pods. Removed once there is a plan or no pod is pending.
                properties:
                  at: {type: string, format: date-time, description: "When that was found, by the API server's clock."}
                  trigger: {type: string, description: What triggered the attempt.}
                  reason: {type: string, description: "The setting that prevents a plan, and a value that would allow one."}
              consolidation:
                type: object
                description: Which nodes could be emptied, and which are closed. Each list has at most 100 nodes.
                properties:
                  at: {type: string, format: date-time, description: "When the answer was found, by the API server's clock."}
                  mode: {type: string, description: observe or enforce.}
                  nodeCount: {type: integer, description: How many nodes could be emptied.}
                  moves: {type: integer, description: How many moves that takes.}
                  bound: {type: integer, description: The most nodes that any answer could empty.}
                  waiting: {type: string, description: Why no further node is closed at the moment.}
                  removable:
                    type: array
                    description: "The nodes that could be emptied, cheapest first."
                    items:
                      type: object
                      properties:
                        name: {type: string, description: The node.}
                        moves: {type: integer, description: The pods to move off it.}
                  staying:
                    type: array
                    description: The nodes that cannot be emptied.
                    items:
                      type: object
                      properties:
                        name: {type: string, description: The node.}
                        reason: {type: string, description: The safety check or other reason.}
                        message: {type: string, description: The reason in words.}
                        pod: {type: string, description: "A pod that pins the node, namespace/name."}
                  stayingByReason:
                    <<: *counts
                    description: The number of nodes that stay for each reason.
                  closed:
                    type: array
                    description: The nodes that are being emptied or wait for the autoscaler.
                    items:
                      type: object
                      properties:
                        name: {type: string, description: The node.}
                        deadline: {type: string, format: date-time, description: When it is opened again.}
                        pods: {type: integer, description: The pods that have yet to leave.}
              totals:
                <<: *counts
                description: Running totals since the report was created, such as refusals/<rail>; the extender exports them.
