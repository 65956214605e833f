# One record per attempted eviction: budgets, cool-downs and steering are read from these. Written by the descheduler only.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: evictionrecords.bayplan.dev
spec:
  group: bayplan.dev
  scope: Namespaced  # they live in Bayplan's own namespace, whatever the pod's namespace
  names:
    plural: evictionrecords
    singular: evictionrecord
    kind: EvictionRecord
    listKind: EvictionRecordList
    shortNames: [evrec]
    categories: [bayplan]
  versions:
  - name: v1alpha1
    served: true
    storage: true
    # No status subresource: it would drop `status` on create, and one create must make the record count.
    additionalPrinterColumns:
    - {name: Namespace, type: string, jsonPath: .spec.pod.namespace, description: The pod's namespace}
    - {name: Pod, type: string, jsonPath: .spec.pod.name, description: The pod's name}
    - {name: Node, type: string, jsonPath: .spec.node, description: The node that the pod ran on}
    - {name: Rule, type: string, jsonPath: .spec.rule, description: The rule that proposed the eviction}
    - {name: State, type: string, jsonPath: .status.state, description: State of the eviction request}
    - {name: Landing, type: string, jsonPath: .status.landing, description: Outcome for the replacement}
    - {name: Surge, type: string, jsonPath: .status.surge.phase, description: The phase of a move that starts the replacement first}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: When the record was created}
    - {name: Landed-On, type: string, priority: 1, jsonPath: .status.node, description: Where the replacement runs}
    - {name: Verdict, type: string, priority: 1, jsonPath: .status.benefit.verdict, description: Whether the move helped}
    - {name: Reason, type: string, priority: 1, jsonPath: .spec.reason, description: The measurements behind the decision}
    - {name: Answer, type: string, priority: 1, jsonPath: .status.answer, description: The Eviction API's response}
    - {name: Surge-Message, type: string, priority: 1, jsonPath: .status.surge.message, description: What that move waits for or why it ended}
    schema:
      openAPIV3Schema:
        type: object
        description: >-
          One attempted eviction, named by the UID of its pod. Bayplan writes the record before it evicts, and computes
          rate limits and cool-downs from the records, so deleting them resets those. Old records are deleted automatically.
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The pod to evict and the reason. Never changes.
            required: [pod, node, rule, reason]
            properties:
              pod:
                type: object
                description: The pod.
                required: [namespace, name, uid]
                properties:
                  namespace: {type: string, description: Its namespace.}
                  name: {type: string, description: Its name.}
                  uid: {type: string, description: "Its UID, the precondition of the eviction."}
              node: {type: string, description: The node it ran on.}
              workload: &reference
                type: object
                description: The top-level owner (Deployment, StatefulSet, Job …); absent for a bare pod.
                required: [kind, namespace, name]
                properties:
                  kind: {type: string, description: Its kind.}
                  namespace: {type: string, description: Its namespace.}
                  name: {type: string, description: Its name.}
              controller:
                <<: *reference
                description: The pod's direct controller (ReplicaSet, StatefulSet …); absent for a bare pod.
              rule: {type: string, description: The rule that proposed the eviction.}
              reason: {type: string, description: Human-readable reason with the measurements behind it.}
              destination: {type: string, description: The node that was expected to take the replacement.}
              alternatives:
                type: array
                description: The best nodes that could have taken the replacement, most spare capacity first.
                items: {type: string}
              evidence: &figures
                type: object
                description: The numbers behind the decision, by name.
                additionalProperties: {type: number}
              mode:
                type: string
                enum: [observe, enforce]
                description: An observed record shows what would have happened, and is ignored where Bayplan acts.
              writer: {type: string, description: The process that wrote the record. Only it may refund the eviction to the limits.}
              policyHash: {type: string, description: Hash of the policy that was used.}
          status:
            type: object
            description: Progress and outcome of the eviction.
            properties:
              state:
                type: string
                description: >-
                  Intent, Unknown and Denied (by a webhook) count as if the eviction had happened; Refused does not;
                  Observed is used in a dry run. Any other value is read as Unknown.
              answer: {type: string, description: What the Eviction API answered.}
              endedAt:
                type: number
                description: >-
                  When the pod was evicted or the attempt given up, in Unix seconds; limits and cool-downs count from this time,
                  or from the record's creation if it is not set.
              landing:
                type: string
                description: "Outcome of an accepted eviction: Pending, Moved, Returned, ScaledDown or TimedOut."
              replacement:
                type: object
                description: The pod that took its place.
                properties:
                  name: {type: string, description: Its name.}
                  uid: {type: string, description: Its UID.}
              node: {type: string, description: The node that the replacement runs on.}
              readyAt: {type: number, description: "When the replacement, or a later pod of its workload, was ready, in Unix seconds."}
              leftAt: {type: number, description: "When the evicted pod was seen to be gone, in Unix seconds, if within a grace period above 30 s."}
              before:
                <<: *figures
                description: The measurements that the move should improve, taken at the eviction.
              after:
                <<: *figures
                description: The same measurements, taken once the replacement was ready.
              benefit:
                type: object
                description: What a move for load has achieved, compared with leaving the pod where it was.
                properties:
                  verdict: {type: string, description: "Helped, InVain or Unknown."}
                  removed:
                    <<: *figures
                    description: Node-seconds of overload removed, by resource; negative if added.
                  seconds: {type: number, description: The time that the samples cover.}
                  at: {type: number, description: "When the move was last judged, in Unix seconds."}
                  final: {type: boolean, description: Whether the verdict can no longer change.}
              surge:
                type: object
                description: Set if the replacement starts before the pod is evicted. Any leader advances it.
                properties:
                  phase:
                    type: string
                    description: >-
                      Recorded, Detached, Landed, Evicting or GivingBack while it is open; then Done, Undone (the pod
                      stays) or Abandoned (the pod ended by itself). Observed is used in a dry run.
                  deadline: {type: string, format: date-time, description: When the surge is given up.}
                  generation: {type: integer, description: The Deployment's at the start.}
                  plan: {type: string, description: "The plan that drives it, if one does."}
                  confined: {type: boolean, description: Whether topology spread confines the replacement to the alternatives.}
                  cause: {type: string, description: "Why it ended without an eviction, in one word."}
                  message: {type: string, description: "What it waits for, or why it ended."}
                  replicas: {type: integer, description: The workload's size at the start.}
                  added: {type: integer, description: "The replicas that it gained, one at a time, while both pods ran."}
                  standby: {type: boolean, description: Whether a single replica's replacement runs but has never been Ready.}
                  calledAt: {type: number, description: "When an eviction without an answer was requested, in Unix seconds, or 0."}
                  stalled: {type: boolean, description: Whether the pod stays detached because giving it back could delete another pod.}
                  postscript: {type: string, description: The end of the message that says why the pod stays detached.}
                  rollback:
                    type: object
                    description: Set while a rollback needs a ReplicaSet's next pod to stay without a node.
                    properties:
                      replicaSet: {type: string, description: Its namespace and name.}
                      until: {type: number, description: "When that ends at the latest, in Unix seconds."}
