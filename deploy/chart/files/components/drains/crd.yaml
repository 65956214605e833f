# One hold per pod whose eviction the webhook delays. The webhook writes the spec, the descheduler's leader the status.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: evictionholds.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced  # they live in Bayplan's own namespace, whatever the pod's namespace
  names:
    plural: evictionholds
    singular: evictionhold
    kind: EvictionHold
    listKind: EvictionHoldList
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    # No status subresource: one write must start a pod's next hold.
    additionalPrinterColumns:
    - {name: Namespace, type: string, jsonPath: .spec.pod.namespace, description: The pod's namespace}
    - {name: Pod, type: string, jsonPath: .spec.pod.name, description: The pod's name}
    - {name: Node, type: string, jsonPath: .spec.node, description: The node that is drained}
    - {name: Phase, type: string, jsonPath: .status.phase, description: How far the hold has come}
    - {name: Gap, type: number, jsonPath: .status.gapSeconds, description: Downtime in seconds}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: When the pod was first held}
    - {name: Message, type: string, jsonPath: .status.message, description: What it waits for or why it ended}
    - {name: Caller, type: string, priority: 1, jsonPath: .spec.caller, description: Who asked for the eviction}
    - {name: Drainer, type: string, priority: 1, jsonPath: .status.drainer, description: What the caller was taken for}
    schema:
      openAPIV3Schema:
        type: object
        description: >-
          An eviction that Bayplan delays during a drain, named by the pod's UID. The newest 1,000 that have ended are kept
          for eight days. Times are Unix seconds, or 0.
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The request.
            required: [pod, node, requestedAt]
            properties:
              pod:
                type: object
                description: The pod.
                required: [namespace, name]
                properties:
                  namespace: {type: string, description: Its namespace.}
                  name: {type: string, description: Its name.}
              node: {type: string, description: The node it runs on.}
              workload:
                type: object
                description: Its Deployment or Rollout.
                required: [kind, namespace, name]
                properties:
                  kind: {type: string, description: Its kind.}
                  namespace: {type: string, description: Its namespace.}
                  name: {type: string, description: Its name.}
              caller: {type: string, description: The user who asked first.}
              requestedAt: {type: number, description: "The first refusal, from which the deadline runs."}
              retriedAt: {type: number, description: "The latest retry, noted at most every 10 s."}
              gracePeriodSeconds: {type: integer, description: "The grace period of the request, if it has one."}
              releaseBy: {type: number, description: "When the pod must be let go, if a spot node's notice is running."}
              stranded: {type: string, description: Another workload that is down until the drain ends.}
              attempt: {type: integer, description: "Set only by 0.3.0: how many drains in a row had asked for the pod."}
              impatient: {type: boolean, description: "Set only by 0.3.0: whether the caller had stopped at this refusal."}
              mode:
                type: string
                enum: [observe, enforce]
                description: In a dry run the eviction passes, and only its gap is measured.
          status:
            type: object
            description: Progress and outcome.
            properties:
              phase:
                type: string
                description: Waiting, Surging, Landed, Passing, GivingBack or Evicted while it is open; then Done or Cancelled.
              changedAt: {type: number, description: When it entered the phase.}
              drainer: {type: string, description: "kubectl, karpenter, cluster-autoscaler, patient-caller or unknown."}
              deadline: {type: number, description: "When the eviction passes at the latest. If 0, after drains.deadline."}
              cause: {type: string, description: "Why the eviction passes without a Ready replacement, in one word."}
              message: {type: string, description: "What it waits for, or why it ended."}
              waitCause: {type: string, description: "not-scheduled or not-ready, if the replacement is that."}
              startedAt: {type: number, description: When the surge began.}
              slowdown: {type: integer, minimum: 1, description: How many times longer than usual a caller with many pods may take to retry.}
              vetoUntil: {type: number, description: Until when Karpenter is kept from buying room for the pod.}
              replicas: {type: integer, description: The workload's size then.}
              earlierPods:
                type: array
                description: The UIDs of young pods from before the detachment, which are not its replacement.
                items: {type: string}
              replacement:
                type: object
                description: The pod that takes its place.
                properties:
                  name: {type: string, description: Its name.}
                  uid: {type: string, description: Its UID.}
              gapSeconds: {type: number, description: For how long the workload had no Ready pod after this one left.}
              rollback:
                type: object
                description: Set while a rollback needs a ReplicaSet's next pod to stay without a node.
                properties:
                  replicaSet: {type: string, description: Its namespace and name.}
                  until: {type: number, description: "When that ends at the latest, in Unix seconds."}
