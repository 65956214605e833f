# `kubectl kustomize deploy/base` of the last release.
apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/name: bayplan
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
  name: bayplan-system
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: deschedulerreports.bayplan.dev
spec:
  group: bayplan.dev
  names:
    categories:
    - bayplan
    kind: DeschedulerReport
    listKind: DeschedulerReportList
    plural: deschedulerreports
    singular: deschedulerreport
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: When the last run began
      jsonPath: .status.lastRun.at
      name: Last-Run
      type: date
    - description: observe or enforce
      jsonPath: .status.lastRun.mode
      name: Mode
      type: string
    - description: The last run in a few words
      jsonPath: .status.lastRun.summary
      name: Summary
      type: string
    - description: Seconds it took
      jsonPath: .status.lastRun.duration
      name: Duration
      priority: 1
      type: number
    - description: The policy's hash
      jsonPath: .status.lastRun.policyHash
      name: Policy
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: The descheduler's last run and its totals; there is one, named
          descheduler.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Nothing is asked of it.
            type: object
          status:
            description: What happened.
            properties:
              lastPlan:
                description: The last placement plan of the leader.
                properties:
                  at:
                    description: When it was made, by the API server's clock.
                    format: date-time
                    type: string
                  evicted:
                    description: Pods evicted without a new node, of those planned.
                    type: string
                  mode:
                    description: observe or enforce.
                    type: string
                  moved:
                    description: Pods moved, of those planned.
                    type: string
                  name:
                    description: Its name.
                    type: string
                  phase:
                    description: How it ended.
                    type: string
                  placed:
                    description: Pods placed, of those planned.
                    type: string
                  reason:
                    description: Why it ended so.
                    type: string
                  trigger:
                    description: What asked for it.
                    type: string
                type: object
              lastRun:
                description: The last run of the leader.
                properties:
                  at:
                    description: When it began, by the API server's clock.
                    format: date-time
                    type: string
                  decisions:
                    description: Victims and refusals, victims first.
                    items:
                      properties:
                        answer:
                          description: What the Eviction API said.
                          type: string
                        decision:
                          description: What was decided.
                          type: string
                        destination:
                          description: The node expected to take the replacement.
                          type: string
                        message:
                          description: What the rail saw and what it allows.
                          type: string
                        node:
                          description: The node in question.
                          type: string
                        pod:
                          description: The pod, namespace/name.
                          type: string
                        rail:
                          description: The rail that refused.
                          type: string
                        reason:
                          description: The numbers that decided.
                          type: string
                        rule:
                          description: The rule.
                          type: string
                        trouble:
                          description: What is wrong.
                          type: string
                        workload:
                          description: Whose pod it is.
                          type: string
                      type: object
                    type: array
                  duration:
                    description: Seconds it took.
                    type: number
                  mode:
                    description: observe or enforce.
                    type: string
                  omitted:
                    description: Decisions left out of the list below.
                    type: integer
                  policyHash:
                    description: The policy that decided.
                    type: string
                  refusals:
                    additionalProperties:
                      type: integer
                    description: Refusals of the run by rail.
                    type: object
                  rules:
                    additionalProperties:
                      type: integer
                    description: Decisions of the run by rule.
                    type: object
                  summary:
                    description: The run in a few words.
                    type: string
                  troubles:
                    additionalProperties:
                      type: string
                    description: What kept a step of the run from being done, by step.
                    type: object
                type: object
              noPlan:
                description: Why no plan places the pods that wait; gone once there
                  is one, or nobody waits.
                properties:
                  at:
                    description: When that was found, by the API server's clock.
                    format: date-time
                    type: string
                  reason:
                    description: What forbids one, and the value that would do.
                    type: string
                  trigger:
                    description: What asked for a plan.
                    type: string
                type: object
              totals:
                additionalProperties:
                  type: integer
                description: Running totals since the report exists, such as refusals/<rail>;
                  the extender exports them.
                type: object
            type: object
        type: object
    served: true
    storage: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: evictionrecords.bayplan.dev
spec:
  group: bayplan.dev
  names:
    categories:
    - bayplan
    kind: EvictionRecord
    listKind: EvictionRecordList
    plural: evictionrecords
    shortNames:
    - evrec
    singular: evictionrecord
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The pod's namespace
      jsonPath: .spec.pod.namespace
      name: Namespace
      type: string
    - description: The pod's name
      jsonPath: .spec.pod.name
      name: Pod
      type: string
    - description: Where it ran
      jsonPath: .spec.node
      name: Node
      type: string
    - description: The rule that wanted it moved
      jsonPath: .spec.rule
      name: Rule
      type: string
    - description: How far the attempt got
      jsonPath: .status.state
      name: State
      type: string
    - description: What became of it
      jsonPath: .status.landing
      name: Landing
      type: string
    - description: Since when it counts
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - description: Where the replacement runs
      jsonPath: .status.node
      name: Landed-On
      priority: 1
      type: string
    - description: The numbers that decided
      jsonPath: .spec.reason
      name: Reason
      priority: 1
      type: string
    - description: What the Eviction API said
      jsonPath: .status.answer
      name: Answer
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: One attempted eviction, named by the UID of its pod. Its time
          is its creationTimestamp.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: What was to be evicted and why; does not change.
            properties:
              alternatives:
                description: The first of the nodes that could have taken the replacement,
                  most headroom first.
                items:
                  type: string
                type: array
              controller:
                description: The object that makes the pods (ReplicaSet, StatefulSet
                  …); absent for a bare pod.
                properties:
                  kind:
                    description: Its kind.
                    type: string
                  name:
                    description: Its name.
                    type: string
                  namespace:
                    description: Its namespace.
                    type: string
                required:
                - kind
                - namespace
                - name
                type: object
              destination:
                description: The node that was expected to take the replacement.
                type: string
              evidence:
                additionalProperties:
                  type: number
                description: The numbers behind the decision, by name.
                type: object
              mode:
                description: An observed record tells what would have happened; it
                  never counts when enforcing.
                enum:
                - observe
                - enforce
                type: string
              node:
                description: The node it ran on.
                type: string
              pod:
                description: The pod.
                properties:
                  name:
                    description: Its name.
                    type: string
                  namespace:
                    description: Its namespace.
                    type: string
                  uid:
                    description: Its UID, the precondition of the eviction.
                    type: string
                required:
                - namespace
                - name
                - uid
                type: object
              policyHash:
                description: The policy that decided.
                type: string
              reason:
                description: One sentence with the numbers that decided.
                type: string
              rule:
                description: 'The rule that wanted it moved: soft-slo or buoyancy.'
                type: string
              workload:
                description: The owner people think in (Deployment, StatefulSet, Job
                  …); absent for a bare pod.
                properties:
                  kind:
                    description: Its kind.
                    type: string
                  name:
                    description: Its name.
                    type: string
                  namespace:
                    description: Its namespace.
                    type: string
                required:
                - kind
                - namespace
                - name
                type: object
              writer:
                description: The process that wrote it; only this one may refund it.
                type: string
            required:
            - pod
            - node
            - rule
            - reason
            type: object
          status:
            description: How far it got and what became of it.
            properties:
              after:
                additionalProperties:
                  type: number
                description: The same once the replacement was ready.
                type: object
              answer:
                description: What the Eviction API answered.
                type: string
              before:
                additionalProperties:
                  type: number
                description: What was to improve, as measured at the eviction.
                type: object
              endedAt:
                description: When the pod was evicted or the attempt given up, in
                  Unix seconds; windows and rests count from here, from the creation
                  while it is absent.
                type: number
              landing:
                description: 'What became of an accepted eviction: Pending, Moved,
                  Returned, ScaledDown or TimedOut.'
                type: string
              node:
                description: The node that the replacement runs on.
                type: string
              readyAt:
                description: When the replacement was ready, in Unix seconds.
                type: number
              replacement:
                description: The pod that took its place.
                properties:
                  name:
                    description: Its name.
                    type: string
                  uid:
                    description: Its UID.
                    type: string
                type: object
              state:
                description: Intent and Unknown count as if the eviction had happened;
                  Refused does not; Observed is of an observing run. An unknown word
                  is read as Unknown.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: placementplans.bayplan.dev
spec:
  group: bayplan.dev
  names:
    categories:
    - bayplan
    kind: PlacementPlan
    listKind: PlacementPlanList
    plural: placementplans
    shortNames:
    - pplan
    singular: placementplan
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: How far it got
      jsonPath: .status.phase
      name: Phase
      type: string
    - description: Pending pods bound of those planned
      jsonPath: .status.placed
      name: Placed
      type: string
    - description: Moved pods bound of those planned
      jsonPath: .status.moved
      name: Moved
      type: string
    - description: Pods evicted without a new node
      jsonPath: .status.evicted
      name: Evicted
      type: string
    - description: Since when it exists
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - description: Why it ended, or what it waits for
      jsonPath: .status.reason
      name: Reason
      type: string
    - description: What asked for it
      jsonPath: .spec.trigger
      name: Trigger
      priority: 1
      type: string
    - description: observe or enforce
      jsonPath: .spec.mode
      name: Mode
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A placement plan and how far it got.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: What was decided; only `abort` is ever changed by a person.
            properties:
              abort:
                description: Written by a person to stop the plan before its next
                  eviction; says why.
                type: string
              blockSeconds:
                description: How long they had to wait at most.
                type: number
              blocking:
                description: Whether pods waited while it was computed.
                type: boolean
              entries:
                description: What happens to each pod, in the order of the steps.
                items:
                  properties:
                    action:
                      description: What happens to it.
                      enum:
                      - place
                      - move
                      - evict
                      type: string
                    controller:
                      description: The object that makes the pods (ReplicaSet, StatefulSet
                        …); absent for a bare pod.
                      properties:
                        kind:
                          description: Its kind.
                          type: string
                        name:
                          description: Its name.
                          type: string
                        namespace:
                          description: Its namespace.
                          type: string
                      required:
                      - kind
                      - namespace
                      - name
                      type: object
                    graceSeconds:
                      description: The pod's termination grace period.
                      type: number
                    hostPorts:
                      description: The ports that the pod takes on its node.
                      items:
                        properties:
                          address:
                            description: The address; 0.0.0.0 is all.
                            type: string
                          port:
                            description: The port.
                            type: integer
                          protocol:
                            description: TCP, UDP or SCTP.
                            type: string
                        required:
                        - port
                        - protocol
                        - address
                        type: object
                      type: array
                    namespace:
                      description: The pod's namespace.
                      type: string
                    pod:
                      description: The pod's name.
                      type: string
                    priority:
                      description: The pod's priority.
                      type: integer
                    reason:
                      description: One sentence for people.
                      type: string
                    requests:
                      additionalProperties:
                        type: string
                      description: What the scheduler counts for the pod, by resource.
                      type: object
                    source:
                      description: The node it runs on; absent for a placement.
                      type: string
                    target:
                      description: The node it is to run on; absent for an eviction.
                      type: string
                    uid:
                      description: The pod's UID.
                      type: string
                    workload:
                      description: The owner people think in (Deployment, StatefulSet
                        …); absent for a bare pod.
                      properties:
                        kind:
                          description: Its kind.
                          type: string
                        name:
                          description: Its name.
                          type: string
                        namespace:
                          description: Its namespace.
                          type: string
                      required:
                      - kind
                      - namespace
                      - name
                      type: object
                  required:
                  - action
                  - namespace
                  - pod
                  - uid
                  type: object
                maxItems: 500
                type: array
              headcounts:
                description: How many pods of a controller and request vector get
                  no node.
                items:
                  properties:
                    controller:
                      description: The object that makes the pods (ReplicaSet, StatefulSet
                        …); absent for a bare pod.
                      properties:
                        kind:
                          description: Its kind.
                          type: string
                        name:
                          description: Its name.
                          type: string
                        namespace:
                          description: Its namespace.
                          type: string
                      required:
                      - kind
                      - namespace
                      - name
                      type: object
                    replicas:
                      description: What the controller wanted when the plan was made.
                      type: integer
                    requests:
                      additionalProperties:
                        type: string
                      description: What the scheduler counts for the pod, by resource.
                      type: object
                    unplaced:
                      description: How many of them may stay pending.
                      type: integer
                  required:
                  - controller
                  - unplaced
                  type: object
                type: array
              hold:
                description: 'What other pods may do meanwhile: reservations or all.'
                type: string
              mode:
                description: An observed plan is shown and not carried out.
                enum:
                - observe
                - enforce
                type: string
              policyHash:
                description: The policy that decided.
                type: string
              quotas:
                description: How many live pods of a controller and request vector
                  the plan wants on a node.
                items:
                  properties:
                    controller:
                      description: The object that makes the pods (ReplicaSet, StatefulSet
                        …); absent for a bare pod.
                      properties:
                        kind:
                          description: Its kind.
                          type: string
                        name:
                          description: Its name.
                          type: string
                        namespace:
                          description: Its namespace.
                          type: string
                      required:
                      - kind
                      - namespace
                      - name
                      type: object
                    hostPorts:
                      description: The ports that the pod takes on its node.
                      items:
                        properties:
                          address:
                            description: The address; 0.0.0.0 is all.
                            type: string
                          port:
                            description: The port.
                            type: integer
                          protocol:
                            description: TCP, UDP or SCTP.
                            type: string
                        required:
                        - port
                        - protocol
                        - address
                        type: object
                      type: array
                    node:
                      description: The node.
                      type: string
                    priority:
                      description: The priority of these pods.
                      type: integer
                    requests:
                      additionalProperties:
                        type: string
                      description: What the scheduler counts for the pod, by resource.
                      type: object
                    wanted:
                      description: The absolute number; what remains is this minus
                        those bound.
                      type: integer
                  required:
                  - controller
                  - node
                  - wanted
                  type: object
                type: array
              revision:
                description: '0: empty, holds pods back while the plan is computed.
                  1: with entries.'
                type: integer
              trigger:
                description: 'What asked for it: periodic, stable-queue, scheduling-failure,
                  relief or once.'
                type: string
              vector:
                additionalProperties:
                  type: integer
                description: What the solver reached, by objective, the most important
                  first.
                type: object
              writer:
                description: The process that made it.
                type: string
            required:
            - revision
            type: object
          status:
            description: How far it got.
            properties:
              conditions:
                description: Its steps as Kubernetes words them.
                items:
                  properties:
                    lastTransitionTime:
                      description: Since when.
                      format: date-time
                      type: string
                    message:
                      description: One sentence why.
                      type: string
                    reason:
                      description: One word why.
                      type: string
                    status:
                      description: True or False.
                      type: string
                    type:
                      description: Installed, Validated, Evicted or Realised.
                      type: string
                  required:
                  - type
                  - status
                  - lastTransitionTime
                  type: object
                type: array
              evicted:
                description: Pods evicted without a new node, of those planned.
                type: string
              finishedAt:
                description: When it ended.
                format: date-time
                type: string
              moved:
                description: Moved pods bound to their new node, of those planned.
                type: string
              phase:
                description: Computing, Installing, Evicting, Realising; at the end
                  Completed, TimedOut or Aborted. An unknown word is read as Aborted.
                type: string
              placed:
                description: 'Pending pods bound to their node, of those planned:
                  2/3.'
                type: string
              reason:
                description: Why it ended, or what it waits for.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: planslots.bayplan.dev
spec:
  group: bayplan.dev
  names:
    categories:
    - bayplan
    kind: PlanSlot
    listKind: PlanSlotList
    plural: planslots
    singular: planslot
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The plan in force
      jsonPath: .spec.plan
      name: Plan
      type: string
    - description: 0 holds pods back, 1 places them
      jsonPath: .spec.revision
      name: Revision
      type: integer
    - description: The descheduler that carries it out
      jsonPath: .spec.holder
      name: Holder
      type: string
    - description: How often it was renewed
      jsonPath: .spec.renewal
      name: Renewal
      type: integer
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Names the one plan that the extender obeys; without renewals
          for 10 s it obeys none.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The plan in force; without `plan` there is none.
            properties:
              holder:
                description: The process that carries it out.
                type: string
              plan:
                description: Its name.
                type: string
              planUID:
                description: 'Its UID: a plan of the same name is another plan.'
                type: string
              renewal:
                description: Changes with every renewal; that it changes is the sign
                  of life.
                type: integer
              revision:
                description: The revision of the plan that is in force.
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
  namespace: bayplan-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-extender
  namespace: bayplan-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
  namespace: bayplan-system
rules:
- apiGroups:
  - bayplan.dev
  resources:
  - evictionrecords
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - bayplan.dev
  resources:
  - deschedulerreports
  verbs:
  - get
  - create
  - update
- apiGroups:
  - bayplan.dev
  resources:
  - placementplans
  verbs:
  - get
  - list
  - create
  - patch
  - delete
- apiGroups:
  - bayplan.dev
  resources:
  - planslots
  verbs:
  - get
  - create
  - update
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - list
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - bayplan-descheduler
  resources:
  - leases
  verbs:
  - get
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-extender
  namespace: bayplan-system
rules:
- apiGroups:
  - bayplan.dev
  resources:
  - evictionrecords
  - deschedulerreports
  - placementplans
  - planslots
  verbs:
  - list
  - watch
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - bayplan-descheduler
  resources:
  - leases
  verbs:
  - list
  - watch
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler
  namespace: bayplan-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - bayplan-scheduler
  resources:
  - leases
  verbs:
  - get
  - list
  - watch
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
rules:
- apiGroups:
  - ""
  resources:
  - nodes
  - pods
  - namespaces
  - persistentvolumes
  - persistentvolumeclaims
  verbs:
  - list
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  - replicasets
  - statefulsets
  - daemonsets
  verbs:
  - list
  - watch
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - list
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - list
  - watch
- apiGroups:
  - storage.k8s.io
  resources:
  - storageclasses
  - csinodes
  - csidrivers
  - volumeattachments
  verbs:
  - list
  - watch
- apiGroups:
  - scheduling.k8s.io
  - scheduling.x-k8s.io
  resources:
  - podgroups
  verbs:
  - list
  - watch
- apiGroups:
  - metrics.k8s.io
  resources:
  - nodes
  - pods
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - pods/eviction
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
  - get
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-extender
rules:
- apiGroups:
  - ""
  resources:
  - nodes
  - pods
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
- apiGroups:
  - metrics.k8s.io
  resources:
  - nodes
  - pods
  verbs:
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
  namespace: bayplan-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: bayplan-descheduler
subjects:
- kind: ServiceAccount
  name: bayplan-descheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-extender
  namespace: bayplan-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: bayplan-extender
subjects:
- kind: ServiceAccount
  name: bayplan-extender
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler
  namespace: bayplan-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: bayplan-scheduler
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-as-extender
  namespace: bayplan-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: bayplan-extender
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-authentication
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: bayplan-descheduler
subjects:
- kind: ServiceAccount
  name: bayplan-descheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-extender
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: bayplan-extender
subjects:
- kind: ServiceAccount
  name: bayplan-extender
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-as-extender
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: bayplan-extender
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-as-kube-scheduler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:kube-scheduler
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-as-volume-scheduler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:volume-scheduler
subjects:
- kind: ServiceAccount
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: v1
data:
  policy.yaml: |
    # Kubelet PSI and node_exporter: CPU, memory and IO, seen by use and by pressure. The preset to begin with.
    #
    # Needs: a Prometheus that scrapes the kubelets' /metrics/cadvisor and node_exporter on every node; kernel 4.20 with PSI
    # and cgroup v2; Kubernetes 1.34 (KubeletPSI is on from there). No other exporter, no recording rules.
    apiVersion: bayplan.dev/v1alpha1  # the version of this format
    kind: Policy  # the only kind there is
    scope:  # which pods Bayplan places and evicts
      namespaces:  # by namespace
        exclude: [kube-system, bayplan-system, monitoring]  # what Bayplan depends on is left alone
      podSelector: {}  # every pod of the other namespaces
      schedulerNames: [bayplan-scheduler]  # the scheduler of the base layout; or default-scheduler
    signals:  # where values come from
      source: prometheus  # the queries below need it
      prometheus:  # how to reach it
        url: http://prometheus.monitoring:9090  # http, https or host:port
        timeout: 5s  # for one whole query; a third of step
        # selector: cluster="prod-eu"  # where it holds several clusters: what only this one's series carry
      step: 15s  # from one evaluation to the next, however often Prometheus scrapes
      staleAfter: 60s  # three lost scrapes are forgiven; grows by itself where scrapes are rarer than every 15 s
      minCoverage: 80%  # with fewer fresh nodes nobody is evicted for contention
      nodeLabel: [node, instance, kubernetes_node]  # instance may be the node's name or address, with or without a port
      resources:  # the contended resources
        cpu:  # use, plus pressure where use is high
          # Share of CPU time in use. Waiting for IO is no use, so it counts as idle.
          node: >-
            1 - avg by (node, instance) (sum without (mode) (
            rate(node_cpu_seconds_total{mode=~"idle|iowait",$selector}[$rateWindow])))
          # PSI some: share of time in which at least one task waited for a CPU.
          pressure: max by (node, instance) (rate(node_pressure_cpu_waiting_seconds_total{$selector}[$rateWindow]))
          gate: 0.7  # pressure on an emptier node comes from the pods' own limits, not from neighbours
          # Cores used: the pod's own row (container="") or the sum of its containers. Who is scraped twice counts once.
          pod: >-
            max by (namespace, pod) (
            rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
            or sum by (namespace, pod) (max by (namespace, pod, container) (
            rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow]))))
          podPer: allocatable  # cores are divided by the node's allocatable cores
          # Cores used by workload, whose name is that of the pod without its generated ends.
          workload: >-
            sum by (namespace, workload) (label_replace(label_replace(
            max by (namespace, pod) (
            rate(container_cpu_usage_seconds_total{container="",pod!="",$selector}[$rateWindow])
            or sum by (namespace, pod) (max by (namespace, pod, container) (
            rate(container_cpu_usage_seconds_total{container!="",container!="POD",pod!="",$selector}[$rateWindow])))),
            "workload", "$1", "pod", "(.+)"), "workload", "$1", "pod",
            "(.+?)(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9]+)"))
          # Seconds since the newest sample of use or pressure, whichever is older; rates themselves look fresh for minutes.
          age: >-
            time() - min by (node, instance) (
            label_replace(max by (node, instance) (max_over_time(timestamp(
            node_cpu_seconds_total{cpu="0",mode="idle",$selector})[5m:15s])), "of", "use", "", "")
            or label_replace(max by (node, instance) (max_over_time(timestamp(
            node_pressure_cpu_waiting_seconds_total{$selector})[5m:15s])), "of", "pressure", "", ""))
          # The same by pod.
          podAge: >-
            time() - max by (namespace, pod) (max_over_time(timestamp(
            container_cpu_usage_seconds_total{pod!="",$selector})[2m:15s]))
          zero: 0  # an idle node
          full: 1  # every core busy; pressure can lift the score above it
          rateWindow: 1m  # of the rates above; grows by itself as staleAfter does
          additive: true  # cores of pods add up, so moves can be calculated
        memory:  # reclaim and swapping
          # PSI some: share of time in which at least one task waited for memory.
          node: max by (node, instance) (rate(node_pressure_memory_waiting_seconds_total{$selector}[$rateWindow]))
          # Pressure does not add up over containers: the pod's own row (container="") or the largest, never the sum.
          pod: max by (namespace, pod) (rate(container_pressure_memory_waiting_seconds_total{pod!="",$selector}[$rateWindow]))
          podPer: one  # pressure is a share already
          # Seconds since the newest sample.
          age: >-
            time() - max by (node, instance) (max_over_time(timestamp(
            node_pressure_memory_waiting_seconds_total{$selector})[5m:15s]))
          # The same by pod.
          podAge: >-
            time() - max by (namespace, pod) (max_over_time(timestamp(
            container_pressure_memory_waiting_seconds_total{pod!="",$selector})[2m:15s]))
          zero: 0  # nobody waits
          full: 1  # somebody always waits
          rateWindow: 1m  # of the rates above; grows by itself as staleAfter does
          additive: false  # pressures do not add up
        io:  # disks
          # PSI some: share of time in which at least one task waited for IO.
          node: max by (node, instance) (rate(node_pressure_io_waiting_seconds_total{$selector}[$rateWindow]))
          # The pod's own row or the largest, never the sum.
          pod: max by (namespace, pod) (rate(container_pressure_io_waiting_seconds_total{pod!="",$selector}[$rateWindow]))
          podPer: one  # pressure is a share already
          # Seconds since the newest sample.
          age: >-
            time() - max by (node, instance) (max_over_time(timestamp(
            node_pressure_io_waiting_seconds_total{$selector})[5m:15s]))
          # The same by pod.
          podAge: >-
            time() - max by (namespace, pod) (max_over_time(timestamp(
            container_pressure_io_waiting_seconds_total{pod!="",$selector})[2m:15s]))
          zero: 0  # nobody waits
          full: 1  # somebody always waits
          rateWindow: 1m  # of the rates above; grows by itself as staleAfter does
          additive: false  # pressures do not add up
    slos: []  # yours; docs/reference/policy.md says what one looks like
    buoyancy:  # headroom is 1 minus the score of the most contended resource
      filterBelow: 0.1  # a node with less takes no new pods
      descheduleBelow: 0  # a node with less is oversubscribed: more is demanded than there is
      descheduleAfter: 3m  # it must stay so for thirteen evaluations; grows as staleAfter does
      clearAbove: 0.05  # and counts as in trouble until it has this much again
      includeSlack: score  # suffering pods make their node less attractive, they do not close it
      maxRefusedNodes: 50%  # never more of the nodes that one scheduling request names
      maxHold: 5m  # only matters at 100% above, and for how long a preemption is vetoed
    eviction:  # what every eviction must respect
      mode: observe  # decide and record everything, evict nobody; read the records, then: enforce
      paused: false  # the switch for an incident
      limits:  # in rolling windows, all at once
      - {scope: workload, max: 1, window: 10m}  # a moved pod needs minutes to show whether the move helped
      - {scope: namespace, max: 5, window: 10m}  # no team bears it all
      - {scope: node, max: 1, window: 3m}  # the next victim is chosen on samples without the first
      - {scope: cluster, max: 10, window: 10m}  # a wrong policy does little harm before somebody reads the alerts
      minReadyReplicas: 2  # one may fail while another moves
      minPodAge: 5m  # start-up load is no contention
      consecutive: 3  # evaluations in a row that find an objective missed
      coolDown: {initial: 10m, factor: 2, max: 24h}  # of a workload on a node; grows while moves do not help
      onlyIfNodeBelow: 0.3  # an objective missed on a roomier node is no placement problem
      maxBreachedShare: 50%  # nor is one that most replicas miss at once
    steering:  # where a replacement goes
      avoidSource: 10m  # not back to the node its predecessor was taken from
    plan:  # joint decisions over many nodes
      trigger: off  # never on their own; read what `bayplan plan solve` would do first
      mode: observe  # show plans, carry out none; read them, then: enforce
      relief: false  # nor for a congested node whose pods fit nowhere singly
      blocking: false  # pods are placed while a plan is computed
      price: 8  # one more placed pod may cost so many more disruptions
      maxDisruptions: 20  # moves and evictions of one plan
      maxGrace: 60s  # who takes longer to end is not moved
      hold: reservations  # other pods go wherever nothing is reserved
      beforePreemption: 0s  # preemption goes first
      eviction:  # instead of the values above with the same names
        limits:  # each counts every record, whoever wrote it
        - {scope: workload, max: 1, window: 10m}  # one pod of a workload in a plan
        - {scope: node, max: 5, window: 10m}  # a node gives up to five
        - {scope: cluster, max: 40, window: 10m}  # two plans of the largest size
        minReadyReplicas: 1  # one keeps serving while the other moves to reserved room
        minPodAge: 5m  # as above
        coolDown: {initial: 10m, factor: 2, max: 24h}  # as above
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-policy
  namespace: bayplan-system
---
apiVersion: v1
data:
  config.yaml: |
    # kube-scheduler with Bayplan's extender beside it; each value has its reason.
    apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    leaderElection:
      leaderElect: true
      resourceName: bayplan-scheduler  # not the stock scheduler's Lease
      resourceNamespace: bayplan-system
    percentageOfNodesToScore: 100  # the extender sees every node that fits; with a sample the best one may be left out
    extenders:
    - urlPrefix: http://127.0.0.1:8888/v1  # loopback: no TLS, no name, no network between the two
      filterVerb: filter
      prioritizeVerb: prioritize
      preemptVerb: preempt  # without it pods would preempt others for nodes that the filter then refuses
      weight: 4  # a full score gives 160 points: more than resource scores (100), less than soft spread (200), taints (300)
      httpTimeout: 500ms  # the extender answers within 10 ms; the default of 5 s would stop scheduling when it hangs
      nodeCacheCapable: true  # names only. With whole nodes kube-scheduler's own scores see every node as empty (#141781)
      ignorable: true  # fails open: without the extender pods are placed as without Bayplan
    profiles:
    - schedulerName: bayplan-scheduler  # pods ask for it by spec.schedulerName; every other pod is not touched
      pluginConfig:
      - name: DefaultPreemption
        args:
          minCandidateNodesPercentage: 100  # preemption may choose among all nodes, so that the extender's choice is one
          minCandidateNodesAbsolute: 100
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler-configuration-2mhm84hcmc
  namespace: bayplan-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler
  namespace: bayplan-system
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: scheduler
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: bayplan
    spec:
      containers:
      - command:
        - kube-scheduler
        - --config=/etc/kube-scheduler/config.yaml
        image: registry.k8s.io/kube-scheduler:v1.37.2
        livenessProbe:
          failureThreshold: 8
          httpGet:
            path: /livez
            port: scheduler
            scheme: HTTPS
          periodSeconds: 10
          timeoutSeconds: 15
        name: kube-scheduler
        ports:
        - containerPort: 10259
          name: scheduler
        readinessProbe:
          httpGet:
            path: /readyz
            port: scheduler
            scheme: HTTPS
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/kube-scheduler
          name: scheduler-configuration
          readOnly: true
      - args:
        - extender
        - run
        - --host=127.0.0.1
        - --port=8888
        - --admin-host=0.0.0.0
        - --admin-port=8889
        - --log-format=json
        env:
        - name: BAYPLAN_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        image: bayplan-extender:0.1.0
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /healthz
            port: admin
          periodSeconds: 10
          timeoutSeconds: 5
        name: extender
        ports:
        - containerPort: 8889
          name: admin
        readinessProbe:
          httpGet:
            path: /readyz
            port: admin
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 1536Mi
          requests:
            cpu: 200m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 60
          httpGet:
            path: /healthz
            port: admin
          periodSeconds: 2
        volumeMounts:
        - mountPath: /etc/bayplan
          name: policy
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      priorityClassName: system-cluster-critical
      schedulerName: default-scheduler
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: bayplan-scheduler
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: scheduler
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: bayplan-scheduler-configuration-2mhm84hcmc
        name: scheduler-configuration
      - configMap:
          name: bayplan-policy
        name: policy
      - emptyDir:
          sizeLimit: 16Mi
        name: tmp
---
apiVersion: batch/v1
kind: CronJob
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-descheduler
  namespace: bayplan-system
spec:
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: bayplan
    spec:
      activeDeadlineSeconds: 300
      backoffLimit: 0
      template:
        metadata:
          labels:
            app.kubernetes.io/component: descheduler
            app.kubernetes.io/name: bayplan
        spec:
          containers:
          - args:
            - descheduler
            - run
            - --once
            - --log-format=json
            env:
            - name: BAYPLAN_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            image: bayplan-descheduler:0.1.0
            name: descheduler
            resources:
              limits:
                memory: 1Gi
              requests:
                cpu: 100m
                memory: 128Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            volumeMounts:
            - mountPath: /etc/bayplan
              name: policy
              readOnly: true
            - mountPath: /tmp
              name: tmp
          enableServiceLinks: false
          restartPolicy: Never
          securityContext:
            fsGroup: 65532
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          serviceAccountName: bayplan-descheduler
          terminationGracePeriodSeconds: 30
          volumes:
          - configMap:
              name: bayplan-policy
            name: policy
          - emptyDir:
              sizeLimit: 16Mi
            name: tmp
  schedule: '*/2 * * * *'
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 3
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-scheduler
  namespace: bayplan-system
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: scheduler
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-deny-ingress
  namespace: bayplan-system
spec:
  podSelector: {}
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-egress
  namespace: bayplan-system
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    - port: 443
      protocol: TCP
    - port: 6443
      protocol: TCP
    - port: 9090
      protocol: TCP
  podSelector: {}
  policyTypes:
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: bayplan
  name: bayplan-metrics
  namespace: bayplan-system
spec:
  ingress:
  - ports:
    - port: admin
      protocol: TCP
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/component
      operator: In
      values:
      - extender
      - scheduler
      - descheduler
  policyTypes:
  - Ingress
