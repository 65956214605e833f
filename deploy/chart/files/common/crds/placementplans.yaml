# One joint decision over many nodes: placements of pending pods, moves, evictions. Only the descheduler writes it, except for spec.abort.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: placementplans.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced
  names:
    plural: placementplans
    singular: placementplan
    kind: PlacementPlan
    listKind: PlacementPlanList
    shortNames: [pplan]
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    # No status subresource, as for records: there is one writer, and a plan must never be seen without its phase.
    additionalPrinterColumns:
    - {name: Phase, type: string, jsonPath: .status.phase, description: The plan's phase}
    - {name: Placed, type: string, jsonPath: .status.placed, description: "Pending pods that are scheduled, of those planned"}
    - {name: Moved, type: string, jsonPath: .status.moved, description: "Moved pods that are scheduled, of those planned"}
    - {name: Evicted, type: string, jsonPath: .status.evicted, description: Pods evicted without a new node}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: When the plan was created}
    - {name: Reason, type: string, jsonPath: .status.reason, description: "Why it ended, or what it waits for"}
    - {name: Trigger, type: string, priority: 1, jsonPath: .spec.trigger, description: What triggered the plan}
    - {name: Mode, type: string, priority: 1, jsonPath: .spec.mode, description: observe or enforce}
    schema:
      openAPIV3Schema:
        type: object
        description: Several moves that are chosen together, and their progress. Bayplan keeps the last 20 finished plans.
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: What was decided; users change only `abort`.
            required: [revision]
            properties:
              revision: {type: integer, description: "0: empty, holds pods back while the plan is computed. 1: with entries. Each repair adds 1."}
              trigger: {type: string, description: "What triggered the plan: periodic, stable-queue, scheduling-failure, unheld, relief, violations, keep-room, consolidation or once."}
              mode: {type: string, enum: [observe, enforce], description: An observed plan is shown and not carried out.}
              hold: {type: string, description: "How other pods are held back while the plan runs: reservations or all."}
              blocking: {type: boolean, description: Whether pods waited while it was computed.}
              blockSeconds: {type: number, description: The longest time that they could be kept waiting.}
              abort: {type: string, description: Set this to a reason to stop the plan before its next eviction.}
              preemptsUpTo:
                type: integer
                description: Pods up to this priority are placeholders, which planned pods may preempt.
              ignoredResources:
                type: array
                description: Extended resources that kube-scheduler ignores; the plan neither counts nor reserves them.
                items: {type: string}
              entries:
                type: array
                maxItems: 500
                description: What happens to each pod, in the order of the steps.
                items:
                  type: object
                  required: [action, namespace, pod, uid]
                  properties:
                    action: {type: string, enum: [place, move, evict], description: What happens to it.}
                    namespace: {type: string, description: The pod's namespace.}
                    pod: {type: string, description: The pod's name.}
                    uid: {type: string, description: The pod's UID.}
                    source: {type: string, description: The node it runs on; absent for a placement.}
                    target: {type: string, description: The node it is to run on; absent for an eviction.}
                    workload: &reference
                      type: object
                      description: The top-level owner (Deployment, StatefulSet …); absent for a bare pod.
                      required: [kind, namespace, name]
                      properties:
                        kind: {type: string, description: Its kind.}
                        namespace: {type: string, description: Its namespace.}
                        name: {type: string, description: Its name.}
                    controller: &controller
                      <<: *reference
                      description: The pod's direct controller (ReplicaSet, StatefulSet …); absent for a bare pod.
                    requests: &amounts
                      type: object
                      description: What the scheduler counts for the pod, by resource.
                      additionalProperties: {type: string}
                    hostPorts: &ports
                      type: array
                      description: The ports that the pod takes on its node.
                      items:
                        type: object
                        required: [port, protocol, address]
                        properties:
                          port: {type: integer, description: The port.}
                          protocol: {type: string, description: "TCP, UDP or SCTP."}
                          address: {type: string, description: The address; 0.0.0.0 is all.}
                    priority: {type: integer, description: The pod's priority.}
                    graceSeconds: {type: number, description: The pod's termination grace period.}
                    surge: {type: boolean, description: The replacement is Ready before the pod is evicted.}
                    tie: {type: string, description: "Why the pod can use only this node: daemon-set or resize."}
                    reason: {type: string, description: Human-readable reason for this step.}
              quotas:
                type: array
                description: How many live pods of a controller and request vector the plan wants on a node.
                items:
                  type: object
                  required: [controller, node, wanted]
                  properties:
                    controller: *controller
                    node: {type: string, description: The node.}
                    wanted: {type: integer, description: "The total number, including pods that are already bound."}
                    requests: *amounts
                    hostPorts: *ports
                    priority: {type: integer, description: The priority of these pods.}
              headcounts:
                type: array
                description: How many pods of a controller and request vector get no node.
                items:
                  type: object
                  required: [controller, unplaced]
                  properties:
                    controller: *controller
                    requests: *amounts
                    unplaced: {type: integer, description: How many of them may stay pending.}
                    replicas: {type: integer, description: The controller's desired replicas when the plan was made.}
                    orSmaller: {type: boolean, description: Whether pods that request less count too.}
              vector:
                type: object
                description: The solver's objective values, most important first.
                additionalProperties: {type: integer}
              writer: {type: string, description: The process that made it.}
              policyHash: {type: string, description: Hash of the policy that was used.}
          status:
            type: object
            description: The plan's progress.
            properties:
              phase:
                type: string
                description: >-
                  Computing, Installing, Evicting, Realising; at the end Completed, TimedOut or Aborted. Any other value
                  is read as Aborted.
              reason: {type: string, description: "Why it ended, or what it waits for."}
              placed: {type: string, description: "Pending pods bound to their node, of those planned: 2/3."}
              moved: {type: string, description: "Moved pods bound to their new node, of those planned."}
              evicted: {type: string, description: "Pods evicted without a new node, of those planned."}
              finishedAt: {type: string, format: date-time, description: When it ended.}
              conditions:
                type: array
                description: The plan's steps as standard Kubernetes conditions.
                items:
                  type: object
                  required: [type, status, lastTransitionTime]
                  properties:
                    type: {type: string, description: "Installed, Validated, Evicted or Realised."}
                    status: {type: string, description: True or False.}
                    reason: {type: string, description: Machine-readable reason.}
                    message: {type: string, description: Human-readable reason.}
                    lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
