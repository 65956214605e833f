base:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: &id004 {plural: evictionrecords, singular: evictionrecord, kind: EvictionRecord, listKind: EvictionRecordList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id005 {type: string}
        kind: &id006 {type: string}
        metadata: &id007 {type: object}
        spec: &id008 {type: object, required: true}
        spec.pod: &id009 {type: object, required: true}
        spec.pod.namespace: &id010 {type: string, required: true}
        spec.pod.name: &id011 {type: string, required: true}
        spec.pod.uid: &id012 {type: string, required: true}
        spec.node: &id013 {type: string, required: true}
        spec.workload: &id014 {type: object}
        spec.workload.kind: &id015 {type: string, required: true}
        spec.workload.namespace: &id016 {type: string, required: true}
        spec.workload.name: &id017 {type: string, required: true}
        spec.controller: &id018 {type: object}
        spec.controller.kind: &id019 {type: string, required: true}
        spec.controller.namespace: &id020 {type: string, required: true}
        spec.controller.name: &id021 {type: string, required: true}
        spec.rule: &id022 {type: string, required: true}
        spec.reason: &id023 {type: string, required: true}
        spec.destination: &id024 {type: string}
        spec.evidence: &id025 {type: object}
        spec.evidence.*: &id026 {type: number}
        spec.mode: &id027
          type: enum
          choices: [observe, enforce]
        spec.writer: &id028 {type: string}
        spec.policyHash: &id029 {type: string}
        status: &id030 {type: object}
        status.state: &id031 {type: string}
        status.answer: &id032 {type: string}
        status.landing: &id033 {type: string}
        status.replacement: &id034 {type: object}
        status.replacement.name: &id035 {type: string}
        status.replacement.uid: &id036 {type: string}
        status.node: &id037 {type: string}
        status.readyAt: &id038 {type: number}
        status.before: &id039 {type: object}
        status.before.*: &id040 {type: number}
        status.after: &id041 {type: object}
        status.after.*: &id042 {type: number}
        spec.alternatives: &id043 {type: array}
        spec.alternatives[]: &id044 {type: string}
        status.endedAt: &id045 {type: number}
        status.benefit: &id046 {type: object}
        status.benefit.verdict: &id047 {type: string}
        status.benefit.removed: &id048 {type: object}
        status.benefit.removed.*: &id049 {type: number}
        status.benefit.seconds: &id050 {type: number}
        status.benefit.at: &id051 {type: number}
        status.benefit.final: &id052 {type: boolean}
        status.surge: &id053 {type: object}
        status.surge.phase: &id054 {type: string}
        status.surge.deadline: &id055 {type: string}
        status.surge.generation: &id056 {type: integer}
        status.surge.plan: &id057 {type: string}
        status.surge.confined: &id058 {type: boolean}
        status.surge.cause: &id059 {type: string}
        status.surge.message: &id060 {type: string}
        status.surge.replicas: &id061 {type: integer}
        status.surge.added: &id062 {type: integer}
        status.surge.standby: &id063 {type: boolean}
        status.surge.calledAt: &id064 {type: number}
        status.surge.stalled: &id065 {type: boolean}
        status.leftAt: &id066 {type: number}
        status.surge.postscript: &id067 {type: string}
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id068 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id069 {type: string}
        kind: &id070 {type: string}
        metadata: &id071 {type: object}
        spec: &id072 {type: object}
        status: &id073 {type: object}
        status.lastRun: &id074 {type: object}
        status.lastRun.at: &id075 {type: string}
        status.lastRun.duration: &id076 {type: number}
        status.lastRun.mode: &id077 {type: string}
        status.lastRun.policyHash: &id078 {type: string}
        status.lastRun.summary: &id079 {type: string}
        status.lastRun.omitted: &id080 {type: integer}
        status.lastRun.decisions: &id081 {type: array}
        status.lastRun.decisions[]: &id082 {type: object}
        status.lastRun.decisions[].decision: &id083 {type: string}
        status.lastRun.decisions[].rule: &id084 {type: string}
        status.lastRun.decisions[].trouble: &id085 {type: string}
        status.lastRun.decisions[].node: &id086 {type: string}
        status.lastRun.decisions[].pod: &id087 {type: string}
        status.lastRun.decisions[].workload: &id088 {type: string}
        status.lastRun.decisions[].destination: &id089 {type: string}
        status.lastRun.decisions[].reason: &id090 {type: string}
        status.lastRun.decisions[].rail: &id091 {type: string}
        status.lastRun.decisions[].message: &id092 {type: string}
        status.lastRun.decisions[].answer: &id093 {type: string}
        status.lastRun.refusals: &id094 {type: object}
        status.lastRun.refusals.*: &id095 {type: integer}
        status.lastRun.rules: &id096 {type: object}
        status.lastRun.rules.*: &id097 {type: integer}
        status.lastRun.troubles: &id098 {type: object}
        status.lastRun.troubles.*: &id099 {type: string}
        status.lastPlan: &id100 {type: object}
        status.lastPlan.name: &id101 {type: string}
        status.lastPlan.at: &id102 {type: string}
        status.lastPlan.trigger: &id103 {type: string}
        status.lastPlan.mode: &id104 {type: string}
        status.lastPlan.phase: &id105 {type: string}
        status.lastPlan.reason: &id106 {type: string}
        status.lastPlan.placed: &id107 {type: string}
        status.lastPlan.moved: &id108 {type: string}
        status.lastPlan.evicted: &id109 {type: string}
        status.totals: &id110 {type: object}
        status.totals.*: &id111 {type: integer}
        status.noPlan: &id112 {type: object}
        status.noPlan.at: &id113 {type: string}
        status.noPlan.trigger: &id114 {type: string}
        status.noPlan.reason: &id115 {type: string}
        status.state: &id116 {type: string}
        status.cause: &id117 {type: string}
        status.updatedAt: &id118 {type: string}
        status.staleAt: &id119 {type: string}
        status.conditions: &id120 {type: array}
        status.conditions[]: &id121 {type: object}
        status.conditions[].type: &id122 {type: string, required: true}
        status.conditions[].status: &id123 {type: string, required: true}
        status.conditions[].reason: &id124 {type: string}
        status.conditions[].message: &id125 {type: string}
        status.conditions[].lastTransitionTime: &id126 {type: string}
        status.lastRun.topUsers: &id127 {type: array}
        status.lastRun.topUsers[]: &id128 {type: object}
        status.lastRun.topUsers[].node: &id129 {type: string, required: true}
        status.lastRun.topUsers[].pod: &id130 {type: string, required: true}
        status.lastRun.topUsers[].resource: &id131 {type: string, required: true}
        status.lastRun.topUsers[].use: &id132 {type: number}
        status.lastRun.topUsers[].requests: &id133 {type: number}
        status.lastRun.topUsers[].share: &id134 {type: number}
        status.consolidation: &id135 {type: object}
        status.consolidation.at: &id136 {type: string}
        status.consolidation.mode: &id137 {type: string}
        status.consolidation.nodeCount: &id138 {type: integer}
        status.consolidation.moves: &id139 {type: integer}
        status.consolidation.bound: &id140 {type: integer}
        status.consolidation.waiting: &id141 {type: string}
        status.consolidation.removable: &id142 {type: array}
        status.consolidation.removable[]: &id143 {type: object}
        status.consolidation.removable[].name: &id144 {type: string}
        status.consolidation.removable[].moves: &id145 {type: integer}
        status.consolidation.staying: &id146 {type: array}
        status.consolidation.staying[]: &id147 {type: object}
        status.consolidation.staying[].name: &id148 {type: string}
        status.consolidation.staying[].reason: &id149 {type: string}
        status.consolidation.staying[].message: &id150 {type: string}
        status.consolidation.staying[].pod: &id151 {type: string}
        status.consolidation.stayingByReason: &id152 {type: object}
        status.consolidation.stayingByReason.*: &id153 {type: integer}
        status.consolidation.closed: &id154 {type: array}
        status.consolidation.closed[]: &id155 {type: object}
        status.consolidation.closed[].name: &id156 {type: string}
        status.consolidation.closed[].deadline: &id157 {type: string}
        status.consolidation.closed[].pods: &id158 {type: integer}
        status.causeKind: &id159 {type: string}
        status.pauseChecksum: &id160 {type: string}
        status.lastRun.candidates: &id161 {type: integer}
        status.lastRun.evictable: &id162 {type: integer}
        status.lastRun.decisions[].patchCause: &id163 {type: string}
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id164 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id165 {type: string}
        kind: &id166 {type: string}
        metadata: &id167 {type: object}
        spec: &id168 {type: object, required: true}
        spec.revision: &id169 {type: integer, required: true}
        spec.trigger: &id170 {type: string}
        spec.mode: &id171
          type: enum
          choices: [observe, enforce]
        spec.hold: &id172 {type: string}
        spec.blocking: &id173 {type: boolean}
        spec.abort: &id174 {type: string}
        spec.entries: &id175 {type: array}
        spec.entries[]: &id176 {type: object}
        spec.entries[].action: &id177
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id178 {type: string, required: true}
        spec.entries[].pod: &id179 {type: string, required: true}
        spec.entries[].uid: &id180 {type: string, required: true}
        spec.entries[].source: &id181 {type: string}
        spec.entries[].target: &id182 {type: string}
        spec.entries[].workload: &id183 {type: object}
        spec.entries[].workload.kind: &id184 {type: string, required: true}
        spec.entries[].workload.namespace: &id185 {type: string, required: true}
        spec.entries[].workload.name: &id186 {type: string, required: true}
        spec.entries[].controller: &id187 {type: object}
        spec.entries[].controller.kind: &id188 {type: string, required: true}
        spec.entries[].controller.namespace: &id189 {type: string, required: true}
        spec.entries[].controller.name: &id190 {type: string, required: true}
        spec.entries[].requests: &id191 {type: object}
        spec.entries[].requests.*: &id192 {type: string}
        spec.entries[].hostPorts: &id193 {type: array}
        spec.entries[].hostPorts[]: &id194 {type: object}
        spec.entries[].hostPorts[].port: &id195 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id196 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id197 {type: string, required: true}
        spec.entries[].priority: &id198 {type: integer}
        spec.entries[].graceSeconds: &id199 {type: number}
        spec.entries[].reason: &id200 {type: string}
        spec.quotas: &id201 {type: array}
        spec.quotas[]: &id202 {type: object}
        spec.quotas[].controller: &id203 {type: object, required: true}
        spec.quotas[].controller.kind: &id204 {type: string, required: true}
        spec.quotas[].controller.namespace: &id205 {type: string, required: true}
        spec.quotas[].controller.name: &id206 {type: string, required: true}
        spec.quotas[].node: &id207 {type: string, required: true}
        spec.quotas[].wanted: &id208 {type: integer, required: true}
        spec.quotas[].requests: &id209 {type: object}
        spec.quotas[].requests.*: &id210 {type: string}
        spec.quotas[].hostPorts: &id211 {type: array}
        spec.quotas[].hostPorts[]: &id212 {type: object}
        spec.quotas[].hostPorts[].port: &id213 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id214 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id215 {type: string, required: true}
        spec.quotas[].priority: &id216 {type: integer}
        spec.headcounts: &id217 {type: array}
        spec.headcounts[]: &id218 {type: object}
        spec.headcounts[].controller: &id219 {type: object, required: true}
        spec.headcounts[].controller.kind: &id220 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id221 {type: string, required: true}
        spec.headcounts[].controller.name: &id222 {type: string, required: true}
        spec.headcounts[].requests: &id223 {type: object}
        spec.headcounts[].requests.*: &id224 {type: string}
        spec.headcounts[].unplaced: &id225 {type: integer, required: true}
        spec.headcounts[].replicas: &id226 {type: integer}
        spec.vector: &id227 {type: object}
        spec.vector.*: &id228 {type: integer}
        spec.writer: &id229 {type: string}
        spec.policyHash: &id230 {type: string}
        status: &id231 {type: object}
        status.phase: &id232 {type: string}
        status.reason: &id233 {type: string}
        status.placed: &id234 {type: string}
        status.moved: &id235 {type: string}
        status.evicted: &id236 {type: string}
        status.finishedAt: &id237 {type: string}
        status.conditions: &id238 {type: array}
        status.conditions[]: &id239 {type: object}
        status.conditions[].type: &id240 {type: string, required: true}
        status.conditions[].status: &id241 {type: string, required: true}
        status.conditions[].reason: &id242 {type: string}
        status.conditions[].message: &id243 {type: string}
        status.conditions[].lastTransitionTime: &id244 {type: string, required: true}
        spec.blockSeconds: &id245 {type: number}
        spec.ignoredResources: &id246 {type: array}
        spec.ignoredResources[]: &id247 {type: string}
        spec.preemptsUpTo: &id248 {type: integer}
        spec.entries[].surge: &id249 {type: boolean}
        spec.headcounts[].orSmaller: &id250 {type: boolean}
        spec.entries[].tie: &id251 {type: string}
  CustomResourceDefinition planslots.bayplan.dev: &id252
    names: {plural: planslots, singular: planslot, kind: PlanSlot, listKind: PlanSlotList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.plan: {type: string}
        spec.planUID: {type: string}
        spec.revision: {type: integer}
        spec.holder: {type: string}
        spec.renewal: {type: integer}
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: &id253
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id001
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender: &id254
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
      leases.coordination.k8s.io: [create, patch, delete]
      pods: [patch]
  RoleBinding bayplan-system/bayplan-extender: *id001
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
      podgroups.scheduling.k8s.io: &id255 [list, watch]
      podgroups.scheduling.x-k8s.io: &id256 [list, watch]
      deviceclasses.resource.k8s.io: &id257 [list, watch]
  ClusterRoleBinding bayplan-descheduler: &id002
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id258
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: &id259
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--once: given, --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
        ports: {}
        probes: {}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: &id260
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: &id261 {scheduler-configuration: configMap name bayplan-scheduler-configuration, policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      kube-scheduler: &id262
        command: kube-scheduler
        flags: {--config: /etc/kube-scheduler/config.yaml}
        variables: {}
        ports: {scheduler: 10259}
        probes: {livenessProbe: path /livez port scheduler scheme HTTPS, readinessProbe: path /readyz port scheduler scheme HTTPS}
        mounts: {/etc/kube-scheduler: scheduler-configuration}
      extender:
        command: extender run
        flags: &id263 {--host: 127.0.0.1, --port: '8888', --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback, BAYPLAN_SCHEDULER_LEASE: bayplan-scheduler}
        ports: &id264 {admin: 8889}
        probes: &id265 {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: &id266 {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: &id267
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: &id268
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id003
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: &id269
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler: &id270
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  RoleBinding kube-system/bayplan-scheduler-authentication: &id271
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration: &id272
    keys: [config.yaml]
  FlowSchema bayplan-leases: {}
  FlowSchema bayplan-scheduler: {}
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  ValidatingAdmissionPolicy bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicy bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicy bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-leases: {}
overlays/control-plane-host:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id004
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id005
        kind: *id006
        metadata: *id007
        spec: *id008
        spec.pod: *id009
        spec.pod.namespace: *id010
        spec.pod.name: *id011
        spec.pod.uid: *id012
        spec.node: *id013
        spec.workload: *id014
        spec.workload.kind: *id015
        spec.workload.namespace: *id016
        spec.workload.name: *id017
        spec.controller: *id018
        spec.controller.kind: *id019
        spec.controller.namespace: *id020
        spec.controller.name: *id021
        spec.rule: *id022
        spec.reason: *id023
        spec.destination: *id024
        spec.evidence: *id025
        spec.evidence.*: *id026
        spec.mode: *id027
        spec.writer: *id028
        spec.policyHash: *id029
        status: *id030
        status.state: *id031
        status.answer: *id032
        status.landing: *id033
        status.replacement: *id034
        status.replacement.name: *id035
        status.replacement.uid: *id036
        status.node: *id037
        status.readyAt: *id038
        status.before: *id039
        status.before.*: *id040
        status.after: *id041
        status.after.*: *id042
        spec.alternatives: *id043
        spec.alternatives[]: *id044
        status.endedAt: *id045
        status.benefit: *id046
        status.benefit.verdict: *id047
        status.benefit.removed: *id048
        status.benefit.removed.*: *id049
        status.benefit.seconds: *id050
        status.benefit.at: *id051
        status.benefit.final: *id052
        status.surge: *id053
        status.surge.phase: *id054
        status.surge.deadline: *id055
        status.surge.generation: *id056
        status.surge.plan: *id057
        status.surge.confined: *id058
        status.surge.cause: *id059
        status.surge.message: *id060
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id068
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id069
        kind: *id070
        metadata: *id071
        spec: *id072
        status: *id073
        status.lastRun: *id074
        status.lastRun.at: *id075
        status.lastRun.duration: *id076
        status.lastRun.mode: *id077
        status.lastRun.policyHash: *id078
        status.lastRun.summary: *id079
        status.lastRun.omitted: *id080
        status.lastRun.decisions: *id081
        status.lastRun.decisions[]: *id082
        status.lastRun.decisions[].decision: *id083
        status.lastRun.decisions[].rule: *id084
        status.lastRun.decisions[].trouble: *id085
        status.lastRun.decisions[].node: *id086
        status.lastRun.decisions[].pod: *id087
        status.lastRun.decisions[].workload: *id088
        status.lastRun.decisions[].destination: *id089
        status.lastRun.decisions[].reason: *id090
        status.lastRun.decisions[].rail: *id091
        status.lastRun.decisions[].message: *id092
        status.lastRun.decisions[].answer: *id093
        status.lastRun.refusals: *id094
        status.lastRun.refusals.*: *id095
        status.lastRun.rules: *id096
        status.lastRun.rules.*: *id097
        status.lastRun.troubles: *id098
        status.lastRun.troubles.*: *id099
        status.lastPlan: *id100
        status.lastPlan.name: *id101
        status.lastPlan.at: *id102
        status.lastPlan.trigger: *id103
        status.lastPlan.mode: *id104
        status.lastPlan.phase: *id105
        status.lastPlan.reason: *id106
        status.lastPlan.placed: *id107
        status.lastPlan.moved: *id108
        status.lastPlan.evicted: *id109
        status.totals: *id110
        status.totals.*: *id111
        status.noPlan: *id112
        status.noPlan.at: *id113
        status.noPlan.trigger: *id114
        status.noPlan.reason: *id115
        status.state: *id116
        status.cause: *id117
        status.updatedAt: *id118
        status.staleAt: *id119
        status.conditions: *id120
        status.conditions[]: *id121
        status.conditions[].type: *id122
        status.conditions[].status: *id123
        status.conditions[].reason: *id124
        status.conditions[].message: *id125
        status.conditions[].lastTransitionTime: *id126
        status.lastRun.topUsers: *id127
        status.lastRun.topUsers[]: *id128
        status.lastRun.topUsers[].node: *id129
        status.lastRun.topUsers[].pod: *id130
        status.lastRun.topUsers[].resource: *id131
        status.lastRun.topUsers[].use: *id132
        status.lastRun.topUsers[].requests: *id133
        status.lastRun.topUsers[].share: *id134
        status.consolidation: *id135
        status.consolidation.at: *id136
        status.consolidation.mode: *id137
        status.consolidation.nodeCount: *id138
        status.consolidation.moves: *id139
        status.consolidation.bound: *id140
        status.consolidation.waiting: *id141
        status.consolidation.removable: *id142
        status.consolidation.removable[]: *id143
        status.consolidation.removable[].name: *id144
        status.consolidation.removable[].moves: *id145
        status.consolidation.staying: *id146
        status.consolidation.staying[]: *id147
        status.consolidation.staying[].name: *id148
        status.consolidation.staying[].reason: *id149
        status.consolidation.staying[].message: *id150
        status.consolidation.staying[].pod: *id151
        status.consolidation.stayingByReason: *id152
        status.consolidation.stayingByReason.*: *id153
        status.consolidation.closed: *id154
        status.consolidation.closed[]: *id155
        status.consolidation.closed[].name: *id156
        status.consolidation.closed[].deadline: *id157
        status.consolidation.closed[].pods: *id158
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id164
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id165
        kind: *id166
        metadata: *id167
        spec: *id168
        spec.revision: *id169
        spec.trigger: *id170
        spec.mode: *id171
        spec.hold: *id172
        spec.blocking: *id173
        spec.abort: *id174
        spec.entries: *id175
        spec.entries[]: *id176
        spec.entries[].action: *id177
        spec.entries[].namespace: *id178
        spec.entries[].pod: *id179
        spec.entries[].uid: *id180
        spec.entries[].source: *id181
        spec.entries[].target: *id182
        spec.entries[].workload: *id183
        spec.entries[].workload.kind: *id184
        spec.entries[].workload.namespace: *id185
        spec.entries[].workload.name: *id186
        spec.entries[].controller: *id187
        spec.entries[].controller.kind: *id188
        spec.entries[].controller.namespace: *id189
        spec.entries[].controller.name: *id190
        spec.entries[].requests: *id191
        spec.entries[].requests.*: *id192
        spec.entries[].hostPorts: *id193
        spec.entries[].hostPorts[]: *id194
        spec.entries[].hostPorts[].port: *id195
        spec.entries[].hostPorts[].protocol: *id196
        spec.entries[].hostPorts[].address: *id197
        spec.entries[].priority: *id198
        spec.entries[].graceSeconds: *id199
        spec.entries[].reason: *id200
        spec.quotas: *id201
        spec.quotas[]: *id202
        spec.quotas[].controller: *id203
        spec.quotas[].controller.kind: *id204
        spec.quotas[].controller.namespace: *id205
        spec.quotas[].controller.name: *id206
        spec.quotas[].node: *id207
        spec.quotas[].wanted: *id208
        spec.quotas[].requests: *id209
        spec.quotas[].requests.*: *id210
        spec.quotas[].hostPorts: *id211
        spec.quotas[].hostPorts[]: *id212
        spec.quotas[].hostPorts[].port: *id213
        spec.quotas[].hostPorts[].protocol: *id214
        spec.quotas[].hostPorts[].address: *id215
        spec.quotas[].priority: *id216
        spec.headcounts: *id217
        spec.headcounts[]: *id218
        spec.headcounts[].controller: *id219
        spec.headcounts[].controller.kind: *id220
        spec.headcounts[].controller.namespace: *id221
        spec.headcounts[].controller.name: *id222
        spec.headcounts[].requests: *id223
        spec.headcounts[].requests.*: *id224
        spec.headcounts[].unplaced: *id225
        spec.headcounts[].replicas: *id226
        spec.vector: *id227
        spec.vector.*: *id228
        spec.writer: *id229
        spec.policyHash: *id230
        status: *id231
        status.phase: *id232
        status.reason: *id233
        status.placed: *id234
        status.moved: *id235
        status.evicted: *id236
        status.finishedAt: *id237
        status.conditions: *id238
        status.conditions[]: *id239
        status.conditions[].type: *id240
        status.conditions[].status: *id241
        status.conditions[].reason: *id242
        status.conditions[].message: *id243
        status.conditions[].lastTransitionTime: *id244
        spec.blockSeconds: *id245
        spec.ignoredResources: *id246
        spec.ignoredResources[]: *id247
        spec.preemptsUpTo: *id248
        spec.entries[].surge: *id249
        spec.headcounts[].orSmaller: *id250
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: *id252
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id253
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id254
  RoleBinding bayplan-system/bayplan-extender: *id001
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
      podgroups.scheduling.k8s.io: *id255
      podgroups.scheduling.x-k8s.io: *id256
      deviceclasses.resource.k8s.io: *id257
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id258
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id259
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id260
  DaemonSet bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 127.0.0.1, --port: '8888', --admin-host: 127.0.0.1, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {webhook: 8888, admin: 8889}
        probes: {startupProbe: path /healthz port admin host 127.0.0.1, livenessProbe: path /healthz port admin host 127.0.0.1, readinessProbe: path /readyz port
            admin host 127.0.0.1}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  FlowSchema bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
overlays/service:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id004
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id005
        kind: *id006
        metadata: *id007
        spec: *id008
        spec.pod: *id009
        spec.pod.namespace: *id010
        spec.pod.name: *id011
        spec.pod.uid: *id012
        spec.node: *id013
        spec.workload: *id014
        spec.workload.kind: *id015
        spec.workload.namespace: *id016
        spec.workload.name: *id017
        spec.controller: *id018
        spec.controller.kind: *id019
        spec.controller.namespace: *id020
        spec.controller.name: *id021
        spec.rule: *id022
        spec.reason: *id023
        spec.destination: *id024
        spec.evidence: *id025
        spec.evidence.*: *id026
        spec.mode: *id027
        spec.writer: *id028
        spec.policyHash: *id029
        status: *id030
        status.state: *id031
        status.answer: *id032
        status.landing: *id033
        status.replacement: *id034
        status.replacement.name: *id035
        status.replacement.uid: *id036
        status.node: *id037
        status.readyAt: *id038
        status.before: *id039
        status.before.*: *id040
        status.after: *id041
        status.after.*: *id042
        spec.alternatives: *id043
        spec.alternatives[]: *id044
        status.endedAt: *id045
        status.benefit: *id046
        status.benefit.verdict: *id047
        status.benefit.removed: *id048
        status.benefit.removed.*: *id049
        status.benefit.seconds: *id050
        status.benefit.at: *id051
        status.benefit.final: *id052
        status.surge: *id053
        status.surge.phase: *id054
        status.surge.deadline: *id055
        status.surge.generation: *id056
        status.surge.plan: *id057
        status.surge.confined: *id058
        status.surge.cause: *id059
        status.surge.message: *id060
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id068
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id069
        kind: *id070
        metadata: *id071
        spec: *id072
        status: *id073
        status.lastRun: *id074
        status.lastRun.at: *id075
        status.lastRun.duration: *id076
        status.lastRun.mode: *id077
        status.lastRun.policyHash: *id078
        status.lastRun.summary: *id079
        status.lastRun.omitted: *id080
        status.lastRun.decisions: *id081
        status.lastRun.decisions[]: *id082
        status.lastRun.decisions[].decision: *id083
        status.lastRun.decisions[].rule: *id084
        status.lastRun.decisions[].trouble: *id085
        status.lastRun.decisions[].node: *id086
        status.lastRun.decisions[].pod: *id087
        status.lastRun.decisions[].workload: *id088
        status.lastRun.decisions[].destination: *id089
        status.lastRun.decisions[].reason: *id090
        status.lastRun.decisions[].rail: *id091
        status.lastRun.decisions[].message: *id092
        status.lastRun.decisions[].answer: *id093
        status.lastRun.refusals: *id094
        status.lastRun.refusals.*: *id095
        status.lastRun.rules: *id096
        status.lastRun.rules.*: *id097
        status.lastRun.troubles: *id098
        status.lastRun.troubles.*: *id099
        status.lastPlan: *id100
        status.lastPlan.name: *id101
        status.lastPlan.at: *id102
        status.lastPlan.trigger: *id103
        status.lastPlan.mode: *id104
        status.lastPlan.phase: *id105
        status.lastPlan.reason: *id106
        status.lastPlan.placed: *id107
        status.lastPlan.moved: *id108
        status.lastPlan.evicted: *id109
        status.totals: *id110
        status.totals.*: *id111
        status.noPlan: *id112
        status.noPlan.at: *id113
        status.noPlan.trigger: *id114
        status.noPlan.reason: *id115
        status.state: *id116
        status.cause: *id117
        status.updatedAt: *id118
        status.staleAt: *id119
        status.conditions: *id120
        status.conditions[]: *id121
        status.conditions[].type: *id122
        status.conditions[].status: *id123
        status.conditions[].reason: *id124
        status.conditions[].message: *id125
        status.conditions[].lastTransitionTime: *id126
        status.lastRun.topUsers: *id127
        status.lastRun.topUsers[]: *id128
        status.lastRun.topUsers[].node: *id129
        status.lastRun.topUsers[].pod: *id130
        status.lastRun.topUsers[].resource: *id131
        status.lastRun.topUsers[].use: *id132
        status.lastRun.topUsers[].requests: *id133
        status.lastRun.topUsers[].share: *id134
        status.consolidation: *id135
        status.consolidation.at: *id136
        status.consolidation.mode: *id137
        status.consolidation.nodeCount: *id138
        status.consolidation.moves: *id139
        status.consolidation.bound: *id140
        status.consolidation.waiting: *id141
        status.consolidation.removable: *id142
        status.consolidation.removable[]: *id143
        status.consolidation.removable[].name: *id144
        status.consolidation.removable[].moves: *id145
        status.consolidation.staying: *id146
        status.consolidation.staying[]: *id147
        status.consolidation.staying[].name: *id148
        status.consolidation.staying[].reason: *id149
        status.consolidation.staying[].message: *id150
        status.consolidation.staying[].pod: *id151
        status.consolidation.stayingByReason: *id152
        status.consolidation.stayingByReason.*: *id153
        status.consolidation.closed: *id154
        status.consolidation.closed[]: *id155
        status.consolidation.closed[].name: *id156
        status.consolidation.closed[].deadline: *id157
        status.consolidation.closed[].pods: *id158
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id164
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id165
        kind: *id166
        metadata: *id167
        spec: *id168
        spec.revision: *id169
        spec.trigger: *id170
        spec.mode: *id171
        spec.hold: *id172
        spec.blocking: *id173
        spec.abort: *id174
        spec.entries: *id175
        spec.entries[]: *id176
        spec.entries[].action: *id177
        spec.entries[].namespace: *id178
        spec.entries[].pod: *id179
        spec.entries[].uid: *id180
        spec.entries[].source: *id181
        spec.entries[].target: *id182
        spec.entries[].workload: *id183
        spec.entries[].workload.kind: *id184
        spec.entries[].workload.namespace: *id185
        spec.entries[].workload.name: *id186
        spec.entries[].controller: *id187
        spec.entries[].controller.kind: *id188
        spec.entries[].controller.namespace: *id189
        spec.entries[].controller.name: *id190
        spec.entries[].requests: *id191
        spec.entries[].requests.*: *id192
        spec.entries[].hostPorts: *id193
        spec.entries[].hostPorts[]: *id194
        spec.entries[].hostPorts[].port: *id195
        spec.entries[].hostPorts[].protocol: *id196
        spec.entries[].hostPorts[].address: *id197
        spec.entries[].priority: *id198
        spec.entries[].graceSeconds: *id199
        spec.entries[].reason: *id200
        spec.quotas: *id201
        spec.quotas[]: *id202
        spec.quotas[].controller: *id203
        spec.quotas[].controller.kind: *id204
        spec.quotas[].controller.namespace: *id205
        spec.quotas[].controller.name: *id206
        spec.quotas[].node: *id207
        spec.quotas[].wanted: *id208
        spec.quotas[].requests: *id209
        spec.quotas[].requests.*: *id210
        spec.quotas[].hostPorts: *id211
        spec.quotas[].hostPorts[]: *id212
        spec.quotas[].hostPorts[].port: *id213
        spec.quotas[].hostPorts[].protocol: *id214
        spec.quotas[].hostPorts[].address: *id215
        spec.quotas[].priority: *id216
        spec.headcounts: *id217
        spec.headcounts[]: *id218
        spec.headcounts[].controller: *id219
        spec.headcounts[].controller.kind: *id220
        spec.headcounts[].controller.namespace: *id221
        spec.headcounts[].controller.name: *id222
        spec.headcounts[].requests: *id223
        spec.headcounts[].requests.*: *id224
        spec.headcounts[].unplaced: *id225
        spec.headcounts[].replicas: *id226
        spec.vector: *id227
        spec.vector.*: *id228
        spec.writer: *id229
        spec.policyHash: *id230
        status: *id231
        status.phase: *id232
        status.reason: *id233
        status.placed: *id234
        status.moved: *id235
        status.evicted: *id236
        status.finishedAt: *id237
        status.conditions: *id238
        status.conditions[]: *id239
        status.conditions[].type: *id240
        status.conditions[].status: *id241
        status.conditions[].reason: *id242
        status.conditions[].message: *id243
        status.conditions[].lastTransitionTime: *id244
        spec.blockSeconds: *id245
        spec.ignoredResources: *id246
        spec.ignoredResources[]: *id247
        spec.preemptsUpTo: *id248
        spec.entries[].surge: *id249
        spec.headcounts[].orSmaller: *id250
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: *id252
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id253
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id254
  RoleBinding bayplan-system/bayplan-extender: *id001
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
      podgroups.scheduling.k8s.io: *id255
      podgroups.scheduling.x-k8s.io: *id256
      deviceclasses.resource.k8s.io: *id257
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id258
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id259
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id260
  Deployment bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tls: secret secretName bayplan-extender-tls, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 0.0.0.0, --port: '8443', --tls-certificate: /etc/bayplan-tls/tls.crt, --tls-key: /etc/bayplan-tls/tls.key, --tls-client-ca: /etc/bayplan-tls/ca.crt,
          --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {webhook: 8443, admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /etc/bayplan-tls: tls, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-extender: {}
  Service bayplan-system/bayplan-extender:
    address: 10.96.99.99
    ports: {webhook: 8443}
  NetworkPolicy bayplan-system/bayplan-extender-webhook: {}
  FlowSchema bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
overlays/descheduler-deployment:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id004
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id005
        kind: *id006
        metadata: *id007
        spec: *id008
        spec.pod: *id009
        spec.pod.namespace: *id010
        spec.pod.name: *id011
        spec.pod.uid: *id012
        spec.node: *id013
        spec.workload: *id014
        spec.workload.kind: *id015
        spec.workload.namespace: *id016
        spec.workload.name: *id017
        spec.controller: *id018
        spec.controller.kind: *id019
        spec.controller.namespace: *id020
        spec.controller.name: *id021
        spec.rule: *id022
        spec.reason: *id023
        spec.destination: *id024
        spec.evidence: *id025
        spec.evidence.*: *id026
        spec.mode: *id027
        spec.writer: *id028
        spec.policyHash: *id029
        status: *id030
        status.state: *id031
        status.answer: *id032
        status.landing: *id033
        status.replacement: *id034
        status.replacement.name: *id035
        status.replacement.uid: *id036
        status.node: *id037
        status.readyAt: *id038
        status.before: *id039
        status.before.*: *id040
        status.after: *id041
        status.after.*: *id042
        spec.alternatives: *id043
        spec.alternatives[]: *id044
        status.endedAt: *id045
        status.benefit: *id046
        status.benefit.verdict: *id047
        status.benefit.removed: *id048
        status.benefit.removed.*: *id049
        status.benefit.seconds: *id050
        status.benefit.at: *id051
        status.benefit.final: *id052
        status.surge: *id053
        status.surge.phase: *id054
        status.surge.deadline: *id055
        status.surge.generation: *id056
        status.surge.plan: *id057
        status.surge.confined: *id058
        status.surge.cause: *id059
        status.surge.message: *id060
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id068
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id069
        kind: *id070
        metadata: *id071
        spec: *id072
        status: *id073
        status.lastRun: *id074
        status.lastRun.at: *id075
        status.lastRun.duration: *id076
        status.lastRun.mode: *id077
        status.lastRun.policyHash: *id078
        status.lastRun.summary: *id079
        status.lastRun.omitted: *id080
        status.lastRun.decisions: *id081
        status.lastRun.decisions[]: *id082
        status.lastRun.decisions[].decision: *id083
        status.lastRun.decisions[].rule: *id084
        status.lastRun.decisions[].trouble: *id085
        status.lastRun.decisions[].node: *id086
        status.lastRun.decisions[].pod: *id087
        status.lastRun.decisions[].workload: *id088
        status.lastRun.decisions[].destination: *id089
        status.lastRun.decisions[].reason: *id090
        status.lastRun.decisions[].rail: *id091
        status.lastRun.decisions[].message: *id092
        status.lastRun.decisions[].answer: *id093
        status.lastRun.refusals: *id094
        status.lastRun.refusals.*: *id095
        status.lastRun.rules: *id096
        status.lastRun.rules.*: *id097
        status.lastRun.troubles: *id098
        status.lastRun.troubles.*: *id099
        status.lastPlan: *id100
        status.lastPlan.name: *id101
        status.lastPlan.at: *id102
        status.lastPlan.trigger: *id103
        status.lastPlan.mode: *id104
        status.lastPlan.phase: *id105
        status.lastPlan.reason: *id106
        status.lastPlan.placed: *id107
        status.lastPlan.moved: *id108
        status.lastPlan.evicted: *id109
        status.totals: *id110
        status.totals.*: *id111
        status.noPlan: *id112
        status.noPlan.at: *id113
        status.noPlan.trigger: *id114
        status.noPlan.reason: *id115
        status.state: *id116
        status.cause: *id117
        status.updatedAt: *id118
        status.staleAt: *id119
        status.conditions: *id120
        status.conditions[]: *id121
        status.conditions[].type: *id122
        status.conditions[].status: *id123
        status.conditions[].reason: *id124
        status.conditions[].message: *id125
        status.conditions[].lastTransitionTime: *id126
        status.lastRun.topUsers: *id127
        status.lastRun.topUsers[]: *id128
        status.lastRun.topUsers[].node: *id129
        status.lastRun.topUsers[].pod: *id130
        status.lastRun.topUsers[].resource: *id131
        status.lastRun.topUsers[].use: *id132
        status.lastRun.topUsers[].requests: *id133
        status.lastRun.topUsers[].share: *id134
        status.consolidation: *id135
        status.consolidation.at: *id136
        status.consolidation.mode: *id137
        status.consolidation.nodeCount: *id138
        status.consolidation.moves: *id139
        status.consolidation.bound: *id140
        status.consolidation.waiting: *id141
        status.consolidation.removable: *id142
        status.consolidation.removable[]: *id143
        status.consolidation.removable[].name: *id144
        status.consolidation.removable[].moves: *id145
        status.consolidation.staying: *id146
        status.consolidation.staying[]: *id147
        status.consolidation.staying[].name: *id148
        status.consolidation.staying[].reason: *id149
        status.consolidation.staying[].message: *id150
        status.consolidation.staying[].pod: *id151
        status.consolidation.stayingByReason: *id152
        status.consolidation.stayingByReason.*: *id153
        status.consolidation.closed: *id154
        status.consolidation.closed[]: *id155
        status.consolidation.closed[].name: *id156
        status.consolidation.closed[].deadline: *id157
        status.consolidation.closed[].pods: *id158
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id164
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id165
        kind: *id166
        metadata: *id167
        spec: *id168
        spec.revision: *id169
        spec.trigger: *id170
        spec.mode: *id171
        spec.hold: *id172
        spec.blocking: *id173
        spec.abort: *id174
        spec.entries: *id175
        spec.entries[]: *id176
        spec.entries[].action: *id177
        spec.entries[].namespace: *id178
        spec.entries[].pod: *id179
        spec.entries[].uid: *id180
        spec.entries[].source: *id181
        spec.entries[].target: *id182
        spec.entries[].workload: *id183
        spec.entries[].workload.kind: *id184
        spec.entries[].workload.namespace: *id185
        spec.entries[].workload.name: *id186
        spec.entries[].controller: *id187
        spec.entries[].controller.kind: *id188
        spec.entries[].controller.namespace: *id189
        spec.entries[].controller.name: *id190
        spec.entries[].requests: *id191
        spec.entries[].requests.*: *id192
        spec.entries[].hostPorts: *id193
        spec.entries[].hostPorts[]: *id194
        spec.entries[].hostPorts[].port: *id195
        spec.entries[].hostPorts[].protocol: *id196
        spec.entries[].hostPorts[].address: *id197
        spec.entries[].priority: *id198
        spec.entries[].graceSeconds: *id199
        spec.entries[].reason: *id200
        spec.quotas: *id201
        spec.quotas[]: *id202
        spec.quotas[].controller: *id203
        spec.quotas[].controller.kind: *id204
        spec.quotas[].controller.namespace: *id205
        spec.quotas[].controller.name: *id206
        spec.quotas[].node: *id207
        spec.quotas[].wanted: *id208
        spec.quotas[].requests: *id209
        spec.quotas[].requests.*: *id210
        spec.quotas[].hostPorts: *id211
        spec.quotas[].hostPorts[]: *id212
        spec.quotas[].hostPorts[].port: *id213
        spec.quotas[].hostPorts[].protocol: *id214
        spec.quotas[].hostPorts[].address: *id215
        spec.quotas[].priority: *id216
        spec.headcounts: *id217
        spec.headcounts[]: *id218
        spec.headcounts[].controller: *id219
        spec.headcounts[].controller.kind: *id220
        spec.headcounts[].controller.namespace: *id221
        spec.headcounts[].controller.name: *id222
        spec.headcounts[].requests: *id223
        spec.headcounts[].requests.*: *id224
        spec.headcounts[].unplaced: *id225
        spec.headcounts[].replicas: *id226
        spec.vector: *id227
        spec.vector.*: *id228
        spec.writer: *id229
        spec.policyHash: *id230
        status: *id231
        status.phase: *id232
        status.reason: *id233
        status.placed: *id234
        status.moved: *id235
        status.evicted: *id236
        status.finishedAt: *id237
        status.conditions: *id238
        status.conditions[]: *id239
        status.conditions[].type: *id240
        status.conditions[].status: *id241
        status.conditions[].reason: *id242
        status.conditions[].message: *id243
        status.conditions[].lastTransitionTime: *id244
        spec.blockSeconds: *id245
        spec.ignoredResources: *id246
        spec.ignoredResources[]: *id247
        spec.preemptsUpTo: *id248
        spec.entries[].surge: *id249
        spec.headcounts[].orSmaller: *id250
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: *id252
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id253
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id254
  RoleBinding bayplan-system/bayplan-extender: *id001
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
      podgroups.scheduling.k8s.io: *id255
      podgroups.scheduling.x-k8s.io: *id256
      deviceclasses.resource.k8s.io: *id257
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id258
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id260
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: *id261
    containers:
      kube-scheduler: *id262
      extender:
        command: extender run
        flags: *id263
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback, BAYPLAN_SCHEDULER_LEASE: bayplan-scheduler}
        ports: *id264
        probes: *id265
        mounts: *id266
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: *id267
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: *id268
  ClusterRoleBinding bayplan-scheduler-as-extender: *id003
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: *id269
  RoleBinding bayplan-system/bayplan-scheduler: *id270
  RoleBinding kube-system/bayplan-scheduler-authentication: *id271
  ConfigMap bayplan-system/bayplan-scheduler-configuration: *id272
  Deployment bayplan-system/bayplan-descheduler:
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi, failed-solves: emptyDir sizeLimit 80Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--host: 0.0.0.0, --port: '8889', --log-format: json, --failed-solves: /failed-solves}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp, /failed-solves: failed-solves}
  FlowSchema bayplan-leases: {}
  FlowSchema bayplan-scheduler: {}
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  ValidatingAdmissionPolicy bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicy bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicy bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-leases: {}
components/plan-nominate:
  ClusterRole bayplan-plan-nominate:
    rules:
      pods/status: [patch]
  ClusterRoleBinding bayplan-plan-nominate:
    role: bayplan-plan-nominate
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicy bayplan-plan-nominate: {}
  ValidatingAdmissionPolicyBinding bayplan-plan-nominate: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-plan-nominate: {}
components/scalable-owners:
  ClusterRole bayplan-scalable-owners:
    rules:
      clonesets/scale.apps.kruise.io: [get]
      clusters/scale.postgresql.cnpg.io: [get]
  ClusterRoleBinding bayplan-scalable-owners:
    role: bayplan-scalable-owners
    subjects: [bayplan-descheduler]
overlays/recommended:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: &id276 {plural: evictionrecords, singular: evictionrecord, kind: EvictionRecord, listKind: EvictionRecordList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id277 {type: string}
        kind: &id278 {type: string}
        metadata: &id279 {type: object}
        spec: &id280 {type: object, required: true}
        spec.pod: &id281 {type: object, required: true}
        spec.pod.namespace: &id282 {type: string, required: true}
        spec.pod.name: &id283 {type: string, required: true}
        spec.pod.uid: &id284 {type: string, required: true}
        spec.node: &id285 {type: string, required: true}
        spec.workload: &id286 {type: object}
        spec.workload.kind: &id287 {type: string, required: true}
        spec.workload.namespace: &id288 {type: string, required: true}
        spec.workload.name: &id289 {type: string, required: true}
        spec.controller: &id290 {type: object}
        spec.controller.kind: &id291 {type: string, required: true}
        spec.controller.namespace: &id292 {type: string, required: true}
        spec.controller.name: &id293 {type: string, required: true}
        spec.rule: &id294 {type: string, required: true}
        spec.reason: &id295 {type: string, required: true}
        spec.destination: &id296 {type: string}
        spec.alternatives: &id297 {type: array}
        spec.alternatives[]: &id298 {type: string}
        spec.evidence: &id299 {type: object}
        spec.evidence.*: &id300 {type: number}
        spec.mode: &id301
          type: enum
          choices: [observe, enforce]
        spec.writer: &id302 {type: string}
        spec.policyHash: &id303 {type: string}
        status: &id304 {type: object}
        status.state: &id305 {type: string}
        status.answer: &id306 {type: string}
        status.endedAt: &id307 {type: number}
        status.landing: &id308 {type: string}
        status.replacement: &id309 {type: object}
        status.replacement.name: &id310 {type: string}
        status.replacement.uid: &id311 {type: string}
        status.node: &id312 {type: string}
        status.readyAt: &id313 {type: number}
        status.before: &id314 {type: object}
        status.before.*: &id315 {type: number}
        status.after: &id316 {type: object}
        status.after.*: &id317 {type: number}
        status.benefit: *id046
        status.benefit.verdict: *id047
        status.benefit.removed: *id048
        status.benefit.removed.*: *id049
        status.benefit.seconds: *id050
        status.benefit.at: *id051
        status.benefit.final: *id052
        status.surge: *id053
        status.surge.phase: *id054
        status.surge.deadline: *id055
        status.surge.generation: *id056
        status.surge.plan: *id057
        status.surge.confined: *id058
        status.surge.cause: *id059
        status.surge.message: *id060
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id318 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id319 {type: string}
        kind: &id320 {type: string}
        metadata: &id321 {type: object}
        spec: &id322 {type: object}
        status: &id323 {type: object}
        status.state: *id116
        status.cause: *id117
        status.updatedAt: *id118
        status.staleAt: *id119
        status.conditions: *id120
        status.conditions[]: *id121
        status.conditions[].type: *id122
        status.conditions[].status: *id123
        status.conditions[].reason: *id124
        status.conditions[].message: *id125
        status.conditions[].lastTransitionTime: *id126
        status.lastRun: &id324 {type: object}
        status.lastRun.at: &id325 {type: string}
        status.lastRun.duration: &id326 {type: number}
        status.lastRun.mode: &id327 {type: string}
        status.lastRun.policyHash: &id328 {type: string}
        status.lastRun.summary: &id329 {type: string}
        status.lastRun.omitted: &id330 {type: integer}
        status.lastRun.decisions: &id331 {type: array}
        status.lastRun.decisions[]: &id332 {type: object}
        status.lastRun.decisions[].decision: &id333 {type: string}
        status.lastRun.decisions[].rule: &id334 {type: string}
        status.lastRun.decisions[].trouble: &id335 {type: string}
        status.lastRun.decisions[].node: &id336 {type: string}
        status.lastRun.decisions[].pod: &id337 {type: string}
        status.lastRun.decisions[].workload: &id338 {type: string}
        status.lastRun.decisions[].destination: &id339 {type: string}
        status.lastRun.decisions[].reason: &id340 {type: string}
        status.lastRun.decisions[].rail: &id341 {type: string}
        status.lastRun.decisions[].message: &id342 {type: string}
        status.lastRun.decisions[].answer: &id343 {type: string}
        status.lastRun.refusals: &id344 {type: object}
        status.lastRun.refusals.*: &id345 {type: integer}
        status.lastRun.rules: &id346 {type: object}
        status.lastRun.rules.*: &id347 {type: integer}
        status.lastRun.troubles: &id348 {type: object}
        status.lastRun.troubles.*: &id349 {type: string}
        status.lastRun.topUsers: *id127
        status.lastRun.topUsers[]: *id128
        status.lastRun.topUsers[].node: *id129
        status.lastRun.topUsers[].pod: *id130
        status.lastRun.topUsers[].resource: *id131
        status.lastRun.topUsers[].use: *id132
        status.lastRun.topUsers[].requests: *id133
        status.lastRun.topUsers[].share: *id134
        status.lastPlan: &id350 {type: object}
        status.lastPlan.name: &id351 {type: string}
        status.lastPlan.at: &id352 {type: string}
        status.lastPlan.trigger: &id353 {type: string}
        status.lastPlan.mode: &id354 {type: string}
        status.lastPlan.phase: &id355 {type: string}
        status.lastPlan.reason: &id356 {type: string}
        status.lastPlan.placed: &id357 {type: string}
        status.lastPlan.moved: &id358 {type: string}
        status.lastPlan.evicted: &id359 {type: string}
        status.noPlan: &id360 {type: object}
        status.noPlan.at: &id361 {type: string}
        status.noPlan.trigger: &id362 {type: string}
        status.noPlan.reason: &id363 {type: string}
        status.consolidation: *id135
        status.consolidation.at: *id136
        status.consolidation.mode: *id137
        status.consolidation.nodeCount: *id138
        status.consolidation.moves: *id139
        status.consolidation.bound: *id140
        status.consolidation.waiting: *id141
        status.consolidation.removable: *id142
        status.consolidation.removable[]: *id143
        status.consolidation.removable[].name: *id144
        status.consolidation.removable[].moves: *id145
        status.consolidation.staying: *id146
        status.consolidation.staying[]: *id147
        status.consolidation.staying[].name: *id148
        status.consolidation.staying[].reason: *id149
        status.consolidation.staying[].message: *id150
        status.consolidation.staying[].pod: *id151
        status.consolidation.stayingByReason: *id152
        status.consolidation.stayingByReason.*: *id153
        status.consolidation.closed: *id154
        status.consolidation.closed[]: *id155
        status.consolidation.closed[].name: *id156
        status.consolidation.closed[].deadline: *id157
        status.consolidation.closed[].pods: *id158
        status.totals: &id364 {type: object}
        status.totals.*: &id365 {type: integer}
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id366 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id367 {type: string}
        kind: &id368 {type: string}
        metadata: &id369 {type: object}
        spec: &id370 {type: object, required: true}
        spec.revision: &id371 {type: integer, required: true}
        spec.trigger: &id372 {type: string}
        spec.mode: &id373
          type: enum
          choices: [observe, enforce]
        spec.hold: &id374 {type: string}
        spec.blocking: &id375 {type: boolean}
        spec.blockSeconds: &id376 {type: number}
        spec.abort: &id377 {type: string}
        spec.preemptsUpTo: *id248
        spec.ignoredResources: &id378 {type: array}
        spec.ignoredResources[]: &id379 {type: string}
        spec.entries: &id380 {type: array}
        spec.entries[]: &id381 {type: object}
        spec.entries[].action: &id382
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id383 {type: string, required: true}
        spec.entries[].pod: &id384 {type: string, required: true}
        spec.entries[].uid: &id385 {type: string, required: true}
        spec.entries[].source: &id386 {type: string}
        spec.entries[].target: &id387 {type: string}
        spec.entries[].workload: &id388 {type: object}
        spec.entries[].workload.kind: &id389 {type: string, required: true}
        spec.entries[].workload.namespace: &id390 {type: string, required: true}
        spec.entries[].workload.name: &id391 {type: string, required: true}
        spec.entries[].controller: &id392 {type: object}
        spec.entries[].controller.kind: &id393 {type: string, required: true}
        spec.entries[].controller.namespace: &id394 {type: string, required: true}
        spec.entries[].controller.name: &id395 {type: string, required: true}
        spec.entries[].requests: &id396 {type: object}
        spec.entries[].requests.*: &id397 {type: string}
        spec.entries[].hostPorts: &id398 {type: array}
        spec.entries[].hostPorts[]: &id399 {type: object}
        spec.entries[].hostPorts[].port: &id400 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id401 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id402 {type: string, required: true}
        spec.entries[].priority: &id403 {type: integer}
        spec.entries[].graceSeconds: &id404 {type: number}
        spec.entries[].surge: *id249
        spec.entries[].reason: &id405 {type: string}
        spec.quotas: &id406 {type: array}
        spec.quotas[]: &id407 {type: object}
        spec.quotas[].controller: &id408 {type: object, required: true}
        spec.quotas[].controller.kind: &id409 {type: string, required: true}
        spec.quotas[].controller.namespace: &id410 {type: string, required: true}
        spec.quotas[].controller.name: &id411 {type: string, required: true}
        spec.quotas[].node: &id412 {type: string, required: true}
        spec.quotas[].wanted: &id413 {type: integer, required: true}
        spec.quotas[].requests: &id414 {type: object}
        spec.quotas[].requests.*: &id415 {type: string}
        spec.quotas[].hostPorts: &id416 {type: array}
        spec.quotas[].hostPorts[]: &id417 {type: object}
        spec.quotas[].hostPorts[].port: &id418 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id419 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id420 {type: string, required: true}
        spec.quotas[].priority: &id421 {type: integer}
        spec.headcounts: &id422 {type: array}
        spec.headcounts[]: &id423 {type: object}
        spec.headcounts[].controller: &id424 {type: object, required: true}
        spec.headcounts[].controller.kind: &id425 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id426 {type: string, required: true}
        spec.headcounts[].controller.name: &id427 {type: string, required: true}
        spec.headcounts[].requests: &id428 {type: object}
        spec.headcounts[].requests.*: &id429 {type: string}
        spec.headcounts[].unplaced: &id430 {type: integer, required: true}
        spec.headcounts[].replicas: &id431 {type: integer}
        spec.headcounts[].orSmaller: *id250
        spec.vector: &id432 {type: object}
        spec.vector.*: &id433 {type: integer}
        spec.writer: &id434 {type: string}
        spec.policyHash: &id435 {type: string}
        status: &id436 {type: object}
        status.phase: &id437 {type: string}
        status.reason: &id438 {type: string}
        status.placed: &id439 {type: string}
        status.moved: &id440 {type: string}
        status.evicted: &id441 {type: string}
        status.finishedAt: &id442 {type: string}
        status.conditions: &id443 {type: array}
        status.conditions[]: &id444 {type: object}
        status.conditions[].type: &id445 {type: string, required: true}
        status.conditions[].status: &id446 {type: string, required: true}
        status.conditions[].reason: &id447 {type: string}
        status.conditions[].message: &id448 {type: string}
        status.conditions[].lastTransitionTime: &id449 {type: string, required: true}
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: &id450
    names: {plural: planslots, singular: planslot, kind: PlanSlot, listKind: PlanSlotList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.plan: {type: string}
        spec.planUID: {type: string}
        spec.revision: {type: integer}
        spec.holder: {type: string}
        spec.renewal: {type: integer}
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id273
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
      leases.coordination.k8s.io: [create, patch, delete]
      pods: [patch]
  RoleBinding bayplan-system/bayplan-extender: *id273
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      podgroups.scheduling.k8s.io: [list, watch]
      podgroups.scheduling.x-k8s.io: [list, watch]
      deviceclasses.resource.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
  ClusterRoleBinding bayplan-descheduler: &id274
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler:
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id274
  CronJob bayplan-system/bayplan-descheduler: &id451
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--once: given, --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
        ports: {}
        probes: {}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: &id452
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: {scheduler-configuration: configMap name bayplan-scheduler-configuration, policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      kube-scheduler:
        command: kube-scheduler
        flags: {--config: /etc/kube-scheduler/config.yaml}
        variables: {}
        ports: {scheduler: 10259}
        probes: {livenessProbe: path /livez port scheduler scheme HTTPS, readinessProbe: path /readyz port scheduler scheme HTTPS}
        mounts: {/etc/kube-scheduler: scheduler-configuration}
      extender:
        command: extender run
        flags: {--host: 127.0.0.1, --port: '8888', --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback, BAYPLAN_SCHEDULER_LEASE: bayplan-scheduler}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler:
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler:
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id275
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id275
  Role bayplan-system/bayplan-scheduler:
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler:
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  FlowSchema bayplan-scheduler: {}
  RoleBinding kube-system/bayplan-scheduler-authentication:
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration:
    keys: [config.yaml]
  CustomResourceDefinition enrolments.bayplan.dev:
    names: {plural: enrolments, singular: enrolment, kind: Enrolment, listKind: EnrolmentList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.enabled: {type: boolean}
        spec.stopped: {type: boolean}
        spec.include: {type: array}
        spec.include[]: {type: string}
        spec.exclude: {type: array}
        spec.exclude[]: {type: string}
        status: {type: object}
        status.working: {type: boolean}
        status.message: {type: string}
        status.cause: {type: string}
  MutatingAdmissionPolicy bayplan-enrolment: {}
  MutatingAdmissionPolicyBinding bayplan-enrolment: {}
  Role bayplan-system/bayplan-enrolment-switch:
    rules:
      enrolments.bayplan.dev: [create]
      enrolments.bayplan.dev enrolment: [get, update]
  RoleBinding bayplan-system/bayplan-enrolment-switch:
    role: bayplan-enrolment-switch
    subjects: [bayplan-descheduler]
  ClusterRole bayplan-enrolment:
    rules:
      pods: [delete]
  ClusterRoleBinding bayplan-enrolment:
    role: bayplan-enrolment
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicy bayplan-enrolment: {}
  ValidatingAdmissionPolicyBinding bayplan-enrolment: {}
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ClusterRole bayplan-surge:
    rules:
      pods: [patch]
      services: [list]
      resourcequotas: [list]
      networkpolicies.networking.k8s.io: [list]
  ClusterRoleBinding bayplan-surge:
    role: bayplan-surge
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  ValidatingAdmissionPolicy bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicy bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicy bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
overlays/descheduler:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id276
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id277
        kind: *id278
        metadata: *id279
        spec: *id280
        spec.pod: *id281
        spec.pod.namespace: *id282
        spec.pod.name: *id283
        spec.pod.uid: *id284
        spec.node: *id285
        spec.workload: *id286
        spec.workload.kind: *id287
        spec.workload.namespace: *id288
        spec.workload.name: *id289
        spec.controller: *id290
        spec.controller.kind: *id291
        spec.controller.namespace: *id292
        spec.controller.name: *id293
        spec.rule: *id294
        spec.reason: *id295
        spec.destination: *id296
        spec.alternatives: *id297
        spec.alternatives[]: *id298
        spec.evidence: *id299
        spec.evidence.*: *id300
        spec.mode: *id301
        spec.writer: *id302
        spec.policyHash: *id303
        status: *id304
        status.state: *id305
        status.answer: *id306
        status.endedAt: *id307
        status.landing: *id308
        status.replacement: *id309
        status.replacement.name: *id310
        status.replacement.uid: *id311
        status.node: *id312
        status.readyAt: *id313
        status.before: *id314
        status.before.*: *id315
        status.after: *id316
        status.after.*: *id317
        status.benefit: *id046
        status.benefit.verdict: *id047
        status.benefit.removed: *id048
        status.benefit.removed.*: *id049
        status.benefit.seconds: *id050
        status.benefit.at: *id051
        status.benefit.final: *id052
        status.surge: *id053
        status.surge.phase: *id054
        status.surge.deadline: *id055
        status.surge.generation: *id056
        status.surge.plan: *id057
        status.surge.confined: *id058
        status.surge.cause: *id059
        status.surge.message: *id060
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id318
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id319
        kind: *id320
        metadata: *id321
        spec: *id322
        status: *id323
        status.state: *id116
        status.cause: *id117
        status.updatedAt: *id118
        status.staleAt: *id119
        status.conditions: *id120
        status.conditions[]: *id121
        status.conditions[].type: *id122
        status.conditions[].status: *id123
        status.conditions[].reason: *id124
        status.conditions[].message: *id125
        status.conditions[].lastTransitionTime: *id126
        status.lastRun: *id324
        status.lastRun.at: *id325
        status.lastRun.duration: *id326
        status.lastRun.mode: *id327
        status.lastRun.policyHash: *id328
        status.lastRun.summary: *id329
        status.lastRun.omitted: *id330
        status.lastRun.decisions: *id331
        status.lastRun.decisions[]: *id332
        status.lastRun.decisions[].decision: *id333
        status.lastRun.decisions[].rule: *id334
        status.lastRun.decisions[].trouble: *id335
        status.lastRun.decisions[].node: *id336
        status.lastRun.decisions[].pod: *id337
        status.lastRun.decisions[].workload: *id338
        status.lastRun.decisions[].destination: *id339
        status.lastRun.decisions[].reason: *id340
        status.lastRun.decisions[].rail: *id341
        status.lastRun.decisions[].message: *id342
        status.lastRun.decisions[].answer: *id343
        status.lastRun.refusals: *id344
        status.lastRun.refusals.*: *id345
        status.lastRun.rules: *id346
        status.lastRun.rules.*: *id347
        status.lastRun.troubles: *id348
        status.lastRun.troubles.*: *id349
        status.lastRun.topUsers: *id127
        status.lastRun.topUsers[]: *id128
        status.lastRun.topUsers[].node: *id129
        status.lastRun.topUsers[].pod: *id130
        status.lastRun.topUsers[].resource: *id131
        status.lastRun.topUsers[].use: *id132
        status.lastRun.topUsers[].requests: *id133
        status.lastRun.topUsers[].share: *id134
        status.lastPlan: *id350
        status.lastPlan.name: *id351
        status.lastPlan.at: *id352
        status.lastPlan.trigger: *id353
        status.lastPlan.mode: *id354
        status.lastPlan.phase: *id355
        status.lastPlan.reason: *id356
        status.lastPlan.placed: *id357
        status.lastPlan.moved: *id358
        status.lastPlan.evicted: *id359
        status.noPlan: *id360
        status.noPlan.at: *id361
        status.noPlan.trigger: *id362
        status.noPlan.reason: *id363
        status.consolidation: *id135
        status.consolidation.at: *id136
        status.consolidation.mode: *id137
        status.consolidation.nodeCount: *id138
        status.consolidation.moves: *id139
        status.consolidation.bound: *id140
        status.consolidation.waiting: *id141
        status.consolidation.removable: *id142
        status.consolidation.removable[]: *id143
        status.consolidation.removable[].name: *id144
        status.consolidation.removable[].moves: *id145
        status.consolidation.staying: *id146
        status.consolidation.staying[]: *id147
        status.consolidation.staying[].name: *id148
        status.consolidation.staying[].reason: *id149
        status.consolidation.staying[].message: *id150
        status.consolidation.staying[].pod: *id151
        status.consolidation.stayingByReason: *id152
        status.consolidation.stayingByReason.*: *id153
        status.consolidation.closed: *id154
        status.consolidation.closed[]: *id155
        status.consolidation.closed[].name: *id156
        status.consolidation.closed[].deadline: *id157
        status.consolidation.closed[].pods: *id158
        status.totals: *id364
        status.totals.*: *id365
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id366
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id367
        kind: *id368
        metadata: *id369
        spec: *id370
        spec.revision: *id371
        spec.trigger: *id372
        spec.mode: *id373
        spec.hold: *id374
        spec.blocking: *id375
        spec.blockSeconds: *id376
        spec.abort: *id377
        spec.preemptsUpTo: *id248
        spec.ignoredResources: *id378
        spec.ignoredResources[]: *id379
        spec.entries: *id380
        spec.entries[]: *id381
        spec.entries[].action: *id382
        spec.entries[].namespace: *id383
        spec.entries[].pod: *id384
        spec.entries[].uid: *id385
        spec.entries[].source: *id386
        spec.entries[].target: *id387
        spec.entries[].workload: *id388
        spec.entries[].workload.kind: *id389
        spec.entries[].workload.namespace: *id390
        spec.entries[].workload.name: *id391
        spec.entries[].controller: *id392
        spec.entries[].controller.kind: *id393
        spec.entries[].controller.namespace: *id394
        spec.entries[].controller.name: *id395
        spec.entries[].requests: *id396
        spec.entries[].requests.*: *id397
        spec.entries[].hostPorts: *id398
        spec.entries[].hostPorts[]: *id399
        spec.entries[].hostPorts[].port: *id400
        spec.entries[].hostPorts[].protocol: *id401
        spec.entries[].hostPorts[].address: *id402
        spec.entries[].priority: *id403
        spec.entries[].graceSeconds: *id404
        spec.entries[].surge: *id249
        spec.entries[].reason: *id405
        spec.quotas: *id406
        spec.quotas[]: *id407
        spec.quotas[].controller: *id408
        spec.quotas[].controller.kind: *id409
        spec.quotas[].controller.namespace: *id410
        spec.quotas[].controller.name: *id411
        spec.quotas[].node: *id412
        spec.quotas[].wanted: *id413
        spec.quotas[].requests: *id414
        spec.quotas[].requests.*: *id415
        spec.quotas[].hostPorts: *id416
        spec.quotas[].hostPorts[]: *id417
        spec.quotas[].hostPorts[].port: *id418
        spec.quotas[].hostPorts[].protocol: *id419
        spec.quotas[].hostPorts[].address: *id420
        spec.quotas[].priority: *id421
        spec.headcounts: *id422
        spec.headcounts[]: *id423
        spec.headcounts[].controller: *id424
        spec.headcounts[].controller.kind: *id425
        spec.headcounts[].controller.namespace: *id426
        spec.headcounts[].controller.name: *id427
        spec.headcounts[].requests: *id428
        spec.headcounts[].requests.*: *id429
        spec.headcounts[].unplaced: *id430
        spec.headcounts[].replicas: *id431
        spec.headcounts[].orSmaller: *id250
        spec.vector: *id432
        spec.vector.*: *id433
        spec.writer: *id434
        spec.policyHash: *id435
        status: *id436
        status.phase: *id437
        status.reason: *id438
        status.placed: *id439
        status.moved: *id440
        status.evicted: *id441
        status.finishedAt: *id442
        status.conditions: *id443
        status.conditions[]: *id444
        status.conditions[].type: *id445
        status.conditions[].status: *id446
        status.conditions[].reason: *id447
        status.conditions[].message: *id448
        status.conditions[].lastTransitionTime: *id449
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: *id450
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler:
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      podgroups.scheduling.k8s.io: [list, watch]
      podgroups.scheduling.x-k8s.io: [list, watch]
      deviceclasses.resource.k8s.io: [list, watch]
      pods/eviction: [create]
      events: [create, get, patch]
  ClusterRoleBinding bayplan-descheduler: *id274
  Role bayplan-system/bayplan-descheduler:
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, patch]
      planslots.bayplan.dev: [get, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id274
  CronJob bayplan-system/bayplan-descheduler: *id451
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id452
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
components/consolidation:
  ValidatingAdmissionPolicy bayplan-consolidation: {}
  ValidatingAdmissionPolicyBinding bayplan-consolidation: {}
  ClusterRole bayplan-consolidation:
    rules:
      nodes: [patch]
  ClusterRoleBinding bayplan-consolidation:
    role: bayplan-consolidation
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicyBinding bayplan-reach-consolidation: {}
overlays/webhook:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: &id455 {plural: evictionrecords, singular: evictionrecord, kind: EvictionRecord, listKind: EvictionRecordList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id456 {type: string}
        kind: &id457 {type: string}
        metadata: &id458 {type: object}
        spec: &id459 {type: object, required: true}
        spec.pod: &id460 {type: object, required: true}
        spec.pod.namespace: &id461 {type: string, required: true}
        spec.pod.name: &id462 {type: string, required: true}
        spec.pod.uid: &id463 {type: string, required: true}
        spec.node: &id464 {type: string, required: true}
        spec.workload: &id465 {type: object}
        spec.workload.kind: &id466 {type: string, required: true}
        spec.workload.namespace: &id467 {type: string, required: true}
        spec.workload.name: &id468 {type: string, required: true}
        spec.controller: &id469 {type: object}
        spec.controller.kind: &id470 {type: string, required: true}
        spec.controller.namespace: &id471 {type: string, required: true}
        spec.controller.name: &id472 {type: string, required: true}
        spec.rule: &id473 {type: string, required: true}
        spec.reason: &id474 {type: string, required: true}
        spec.destination: &id475 {type: string}
        spec.alternatives: &id476 {type: array}
        spec.alternatives[]: &id477 {type: string}
        spec.evidence: &id478 {type: object}
        spec.evidence.*: &id479 {type: number}
        spec.mode: &id480
          type: enum
          choices: [observe, enforce]
        spec.writer: &id481 {type: string}
        spec.policyHash: &id482 {type: string}
        status: &id483 {type: object}
        status.state: &id484 {type: string}
        status.answer: &id485 {type: string}
        status.endedAt: &id486 {type: number}
        status.landing: &id487 {type: string}
        status.replacement: &id488 {type: object}
        status.replacement.name: &id489 {type: string}
        status.replacement.uid: &id490 {type: string}
        status.node: &id491 {type: string}
        status.readyAt: &id492 {type: number}
        status.before: &id493 {type: object}
        status.before.*: &id494 {type: number}
        status.after: &id495 {type: object}
        status.after.*: &id496 {type: number}
        status.benefit: &id497 {type: object}
        status.benefit.verdict: &id498 {type: string}
        status.benefit.removed: &id499 {type: object}
        status.benefit.removed.*: &id500 {type: number}
        status.benefit.seconds: &id501 {type: number}
        status.benefit.at: &id502 {type: number}
        status.benefit.final: &id503 {type: boolean}
        status.surge: &id504 {type: object}
        status.surge.phase: &id505 {type: string}
        status.surge.deadline: &id506 {type: string}
        status.surge.generation: &id507 {type: integer}
        status.surge.plan: &id508 {type: string}
        status.surge.confined: &id509 {type: boolean}
        status.surge.cause: &id510 {type: string}
        status.surge.message: &id511 {type: string}
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id512 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id513 {type: string}
        kind: &id514 {type: string}
        metadata: &id515 {type: object}
        spec: &id516 {type: object}
        status: &id517 {type: object}
        status.state: &id518 {type: string}
        status.cause: &id519 {type: string}
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.updatedAt: &id520 {type: string}
        status.staleAt: &id521 {type: string}
        status.conditions: &id522 {type: array}
        status.conditions[]: &id523 {type: object}
        status.conditions[].type: &id524 {type: string, required: true}
        status.conditions[].status: &id525 {type: string, required: true}
        status.conditions[].reason: &id526 {type: string}
        status.conditions[].message: &id527 {type: string}
        status.conditions[].lastTransitionTime: &id528 {type: string}
        status.lastRun: &id529 {type: object}
        status.lastRun.at: &id530 {type: string}
        status.lastRun.duration: &id531 {type: number}
        status.lastRun.mode: &id532 {type: string}
        status.lastRun.policyHash: &id533 {type: string}
        status.lastRun.summary: &id534 {type: string}
        status.lastRun.omitted: &id535 {type: integer}
        status.lastRun.decisions: &id536 {type: array}
        status.lastRun.decisions[]: &id537 {type: object}
        status.lastRun.decisions[].decision: &id538 {type: string}
        status.lastRun.decisions[].rule: &id539 {type: string}
        status.lastRun.decisions[].trouble: &id540 {type: string}
        status.lastRun.decisions[].node: &id541 {type: string}
        status.lastRun.decisions[].pod: &id542 {type: string}
        status.lastRun.decisions[].workload: &id543 {type: string}
        status.lastRun.decisions[].destination: &id544 {type: string}
        status.lastRun.decisions[].reason: &id545 {type: string}
        status.lastRun.decisions[].rail: &id546 {type: string}
        status.lastRun.decisions[].message: &id547 {type: string}
        status.lastRun.decisions[].answer: &id548 {type: string}
        status.lastRun.refusals: &id549 {type: object}
        status.lastRun.refusals.*: &id550 {type: integer}
        status.lastRun.rules: &id551 {type: object}
        status.lastRun.rules.*: &id552 {type: integer}
        status.lastRun.troubles: &id553 {type: object}
        status.lastRun.troubles.*: &id554 {type: string}
        status.lastRun.topUsers: &id555 {type: array}
        status.lastRun.topUsers[]: &id556 {type: object}
        status.lastRun.topUsers[].node: &id557 {type: string, required: true}
        status.lastRun.topUsers[].pod: &id558 {type: string, required: true}
        status.lastRun.topUsers[].resource: &id559 {type: string, required: true}
        status.lastRun.topUsers[].use: &id560 {type: number}
        status.lastRun.topUsers[].requests: &id561 {type: number}
        status.lastRun.topUsers[].share: &id562 {type: number}
        status.lastPlan: &id563 {type: object}
        status.lastPlan.name: &id564 {type: string}
        status.lastPlan.at: &id565 {type: string}
        status.lastPlan.trigger: &id566 {type: string}
        status.lastPlan.mode: &id567 {type: string}
        status.lastPlan.phase: &id568 {type: string}
        status.lastPlan.reason: &id569 {type: string}
        status.lastPlan.placed: &id570 {type: string}
        status.lastPlan.moved: &id571 {type: string}
        status.lastPlan.evicted: &id572 {type: string}
        status.noPlan: &id573 {type: object}
        status.noPlan.at: &id574 {type: string}
        status.noPlan.trigger: &id575 {type: string}
        status.noPlan.reason: &id576 {type: string}
        status.consolidation: &id577 {type: object}
        status.consolidation.at: &id578 {type: string}
        status.consolidation.mode: &id579 {type: string}
        status.consolidation.nodeCount: &id580 {type: integer}
        status.consolidation.moves: &id581 {type: integer}
        status.consolidation.bound: &id582 {type: integer}
        status.consolidation.waiting: &id583 {type: string}
        status.consolidation.removable: &id584 {type: array}
        status.consolidation.removable[]: &id585 {type: object}
        status.consolidation.removable[].name: &id586 {type: string}
        status.consolidation.removable[].moves: &id587 {type: integer}
        status.consolidation.staying: &id588 {type: array}
        status.consolidation.staying[]: &id589 {type: object}
        status.consolidation.staying[].name: &id590 {type: string}
        status.consolidation.staying[].reason: &id591 {type: string}
        status.consolidation.staying[].message: &id592 {type: string}
        status.consolidation.staying[].pod: &id593 {type: string}
        status.consolidation.stayingByReason: &id594 {type: object}
        status.consolidation.stayingByReason.*: &id595 {type: integer}
        status.consolidation.closed: &id596 {type: array}
        status.consolidation.closed[]: &id597 {type: object}
        status.consolidation.closed[].name: &id598 {type: string}
        status.consolidation.closed[].deadline: &id599 {type: string}
        status.consolidation.closed[].pods: &id600 {type: integer}
        status.totals: &id601 {type: object}
        status.totals.*: &id602 {type: integer}
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id603 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id604 {type: string}
        kind: &id605 {type: string}
        metadata: &id606 {type: object}
        spec: &id607 {type: object, required: true}
        spec.revision: &id608 {type: integer, required: true}
        spec.trigger: &id609 {type: string}
        spec.mode: &id610
          type: enum
          choices: [observe, enforce]
        spec.hold: &id611 {type: string}
        spec.blocking: &id612 {type: boolean}
        spec.blockSeconds: &id613 {type: number}
        spec.abort: &id614 {type: string}
        spec.preemptsUpTo: &id615 {type: integer}
        spec.ignoredResources: &id616 {type: array}
        spec.ignoredResources[]: &id617 {type: string}
        spec.entries: &id618 {type: array}
        spec.entries[]: &id619 {type: object}
        spec.entries[].action: &id620
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id621 {type: string, required: true}
        spec.entries[].pod: &id622 {type: string, required: true}
        spec.entries[].uid: &id623 {type: string, required: true}
        spec.entries[].source: &id624 {type: string}
        spec.entries[].target: &id625 {type: string}
        spec.entries[].workload: &id626 {type: object}
        spec.entries[].workload.kind: &id627 {type: string, required: true}
        spec.entries[].workload.namespace: &id628 {type: string, required: true}
        spec.entries[].workload.name: &id629 {type: string, required: true}
        spec.entries[].controller: &id630 {type: object}
        spec.entries[].controller.kind: &id631 {type: string, required: true}
        spec.entries[].controller.namespace: &id632 {type: string, required: true}
        spec.entries[].controller.name: &id633 {type: string, required: true}
        spec.entries[].requests: &id634 {type: object}
        spec.entries[].requests.*: &id635 {type: string}
        spec.entries[].hostPorts: &id636 {type: array}
        spec.entries[].hostPorts[]: &id637 {type: object}
        spec.entries[].hostPorts[].port: &id638 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id639 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id640 {type: string, required: true}
        spec.entries[].priority: &id641 {type: integer}
        spec.entries[].graceSeconds: &id642 {type: number}
        spec.entries[].surge: &id643 {type: boolean}
        spec.entries[].reason: &id644 {type: string}
        spec.quotas: &id645 {type: array}
        spec.quotas[]: &id646 {type: object}
        spec.quotas[].controller: &id647 {type: object, required: true}
        spec.quotas[].controller.kind: &id648 {type: string, required: true}
        spec.quotas[].controller.namespace: &id649 {type: string, required: true}
        spec.quotas[].controller.name: &id650 {type: string, required: true}
        spec.quotas[].node: &id651 {type: string, required: true}
        spec.quotas[].wanted: &id652 {type: integer, required: true}
        spec.quotas[].requests: &id653 {type: object}
        spec.quotas[].requests.*: &id654 {type: string}
        spec.quotas[].hostPorts: &id655 {type: array}
        spec.quotas[].hostPorts[]: &id656 {type: object}
        spec.quotas[].hostPorts[].port: &id657 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id658 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id659 {type: string, required: true}
        spec.quotas[].priority: &id660 {type: integer}
        spec.headcounts: &id661 {type: array}
        spec.headcounts[]: &id662 {type: object}
        spec.headcounts[].controller: &id663 {type: object, required: true}
        spec.headcounts[].controller.kind: &id664 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id665 {type: string, required: true}
        spec.headcounts[].controller.name: &id666 {type: string, required: true}
        spec.headcounts[].requests: &id667 {type: object}
        spec.headcounts[].requests.*: &id668 {type: string}
        spec.headcounts[].unplaced: &id669 {type: integer, required: true}
        spec.headcounts[].replicas: &id670 {type: integer}
        spec.headcounts[].orSmaller: &id671 {type: boolean}
        spec.vector: &id672 {type: object}
        spec.vector.*: &id673 {type: integer}
        spec.writer: &id674 {type: string}
        spec.policyHash: &id675 {type: string}
        status: &id676 {type: object}
        status.phase: &id677 {type: string}
        status.reason: &id678 {type: string}
        status.placed: &id679 {type: string}
        status.moved: &id680 {type: string}
        status.evicted: &id681 {type: string}
        status.finishedAt: &id682 {type: string}
        status.conditions: &id683 {type: array}
        status.conditions[]: &id684 {type: object}
        status.conditions[].type: &id685 {type: string, required: true}
        status.conditions[].status: &id686 {type: string, required: true}
        status.conditions[].reason: &id687 {type: string}
        status.conditions[].message: &id688 {type: string}
        status.conditions[].lastTransitionTime: &id689 {type: string, required: true}
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: &id690
    names: {plural: planslots, singular: planslot, kind: PlanSlot, listKind: PlanSlotList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.plan: {type: string}
        spec.planUID: {type: string}
        spec.revision: {type: integer}
        spec.holder: {type: string}
        spec.renewal: {type: integer}
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: &id692
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      podgroups.scheduling.k8s.io: [list, watch]
      podgroups.scheduling.x-k8s.io: [list, watch]
      deviceclasses.resource.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
  ClusterRoleBinding bayplan-descheduler: &id453
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id693
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id453
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: &id694
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-steering: {}
  Role bayplan-system/bayplan-steering:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      leases.coordination.k8s.io: [get, create, patch, delete]
      pods: [get]
  RoleBinding bayplan-system/bayplan-steering:
    role: bayplan-steering
    subjects: [bayplan-steering]
  ValidatingAdmissionPolicy bayplan-steering-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-steering-leases: {}
  ValidatingAdmissionPolicy bayplan-steering-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-steering-certificates: {}
  Role bayplan-system/bayplan-steering-certificates:
    rules:
      secrets bayplan-steering-tls: [get, patch]
  RoleBinding bayplan-system/bayplan-steering-certificates: &id454
    role: bayplan-steering-certificates
    subjects: [bayplan-steering]
  ClusterRole bayplan-steering-certificates:
    rules:
      mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering: [get, patch]
      mutatingwebhookconfigurations.admissionregistration.k8s.io zzz-bayplan-steering: [get, patch]
  ClusterRoleBinding bayplan-steering-certificates: *id454
  Secret bayplan-system/bayplan-steering-tls: {}
  Deployment bayplan-system/bayplan-steering:
    account: bayplan-steering
    volumes: {policy: configMap name bayplan-policy}
    containers:
      steering:
        command: webhook steer
        flags: {--host: 0.0.0.0, --port: '10250', --admin-port: '8080', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name}
        ports: {webhook: 10250, admin: 8080}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy}
  Service bayplan-system/bayplan-steering: &id701
    address: null
    ports: {https: 443}
  NetworkPolicy bayplan-system/bayplan-steering: {}
  FlowSchema bayplan-steering: {}
  MutatingWebhookConfiguration bayplan-steering: {pods.bayplan.dev: service name bayplan-steering namespace bayplan-system port 443 path /pods failurePolicy Ignore}
  Deployment bayplan-system/bayplan-descheduler:
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi, failed-solves: emptyDir sizeLimit 80Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--host: 0.0.0.0, --port: '8889', --log-format: json, --failed-solves: /failed-solves}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp, /failed-solves: failed-solves}
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ClusterRole bayplan-surge: &id696
    rules:
      pods: [patch]
      services: [list]
      resourcequotas: [list]
      networkpolicies.networking.k8s.io: [list]
  ClusterRoleBinding bayplan-surge: &id697
    role: bayplan-surge
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  MutatingWebhookConfiguration zzz-bayplan-steering: {pods.bayplan.dev: service name bayplan-steering namespace bayplan-system port 443 path /pods failurePolicy Ignore}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
overlays/without-enrolment:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id455
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id456
        kind: *id457
        metadata: *id458
        spec: *id459
        spec.pod: *id460
        spec.pod.namespace: *id461
        spec.pod.name: *id462
        spec.pod.uid: *id463
        spec.node: *id464
        spec.workload: *id465
        spec.workload.kind: *id466
        spec.workload.namespace: *id467
        spec.workload.name: *id468
        spec.controller: *id469
        spec.controller.kind: *id470
        spec.controller.namespace: *id471
        spec.controller.name: *id472
        spec.rule: *id473
        spec.reason: *id474
        spec.destination: *id475
        spec.alternatives: *id476
        spec.alternatives[]: *id477
        spec.evidence: *id478
        spec.evidence.*: *id479
        spec.mode: *id480
        spec.writer: *id481
        spec.policyHash: *id482
        status: *id483
        status.state: *id484
        status.answer: *id485
        status.endedAt: *id486
        status.landing: *id487
        status.replacement: *id488
        status.replacement.name: *id489
        status.replacement.uid: *id490
        status.node: *id491
        status.readyAt: *id492
        status.before: *id493
        status.before.*: *id494
        status.after: *id495
        status.after.*: *id496
        status.benefit: *id497
        status.benefit.verdict: *id498
        status.benefit.removed: *id499
        status.benefit.removed.*: *id500
        status.benefit.seconds: *id501
        status.benefit.at: *id502
        status.benefit.final: *id503
        status.surge: *id504
        status.surge.phase: *id505
        status.surge.deadline: *id506
        status.surge.generation: *id507
        status.surge.plan: *id508
        status.surge.confined: *id509
        status.surge.cause: *id510
        status.surge.message: *id511
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
        status.leftAt: *id066
        status.surge.postscript: *id067
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id512
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id513
        kind: *id514
        metadata: *id515
        spec: *id516
        status: *id517
        status.state: *id518
        status.cause: *id519
        status.causeKind: *id159
        status.pauseChecksum: *id160
        status.updatedAt: *id520
        status.staleAt: *id521
        status.conditions: *id522
        status.conditions[]: *id523
        status.conditions[].type: *id524
        status.conditions[].status: *id525
        status.conditions[].reason: *id526
        status.conditions[].message: *id527
        status.conditions[].lastTransitionTime: *id528
        status.lastRun: *id529
        status.lastRun.at: *id530
        status.lastRun.duration: *id531
        status.lastRun.mode: *id532
        status.lastRun.policyHash: *id533
        status.lastRun.summary: *id534
        status.lastRun.omitted: *id535
        status.lastRun.decisions: *id536
        status.lastRun.decisions[]: *id537
        status.lastRun.decisions[].decision: *id538
        status.lastRun.decisions[].rule: *id539
        status.lastRun.decisions[].trouble: *id540
        status.lastRun.decisions[].node: *id541
        status.lastRun.decisions[].pod: *id542
        status.lastRun.decisions[].workload: *id543
        status.lastRun.decisions[].destination: *id544
        status.lastRun.decisions[].reason: *id545
        status.lastRun.decisions[].rail: *id546
        status.lastRun.decisions[].message: *id547
        status.lastRun.decisions[].answer: *id548
        status.lastRun.refusals: *id549
        status.lastRun.refusals.*: *id550
        status.lastRun.rules: *id551
        status.lastRun.rules.*: *id552
        status.lastRun.troubles: *id553
        status.lastRun.troubles.*: *id554
        status.lastRun.topUsers: *id555
        status.lastRun.topUsers[]: *id556
        status.lastRun.topUsers[].node: *id557
        status.lastRun.topUsers[].pod: *id558
        status.lastRun.topUsers[].resource: *id559
        status.lastRun.topUsers[].use: *id560
        status.lastRun.topUsers[].requests: *id561
        status.lastRun.topUsers[].share: *id562
        status.lastPlan: *id563
        status.lastPlan.name: *id564
        status.lastPlan.at: *id565
        status.lastPlan.trigger: *id566
        status.lastPlan.mode: *id567
        status.lastPlan.phase: *id568
        status.lastPlan.reason: *id569
        status.lastPlan.placed: *id570
        status.lastPlan.moved: *id571
        status.lastPlan.evicted: *id572
        status.noPlan: *id573
        status.noPlan.at: *id574
        status.noPlan.trigger: *id575
        status.noPlan.reason: *id576
        status.consolidation: *id577
        status.consolidation.at: *id578
        status.consolidation.mode: *id579
        status.consolidation.nodeCount: *id580
        status.consolidation.moves: *id581
        status.consolidation.bound: *id582
        status.consolidation.waiting: *id583
        status.consolidation.removable: *id584
        status.consolidation.removable[]: *id585
        status.consolidation.removable[].name: *id586
        status.consolidation.removable[].moves: *id587
        status.consolidation.staying: *id588
        status.consolidation.staying[]: *id589
        status.consolidation.staying[].name: *id590
        status.consolidation.staying[].reason: *id591
        status.consolidation.staying[].message: *id592
        status.consolidation.staying[].pod: *id593
        status.consolidation.stayingByReason: *id594
        status.consolidation.stayingByReason.*: *id595
        status.consolidation.closed: *id596
        status.consolidation.closed[]: *id597
        status.consolidation.closed[].name: *id598
        status.consolidation.closed[].deadline: *id599
        status.consolidation.closed[].pods: *id600
        status.totals: *id601
        status.totals.*: *id602
        status.lastRun.candidates: *id161
        status.lastRun.evictable: *id162
        status.lastRun.decisions[].patchCause: *id163
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id603
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id604
        kind: *id605
        metadata: *id606
        spec: *id607
        spec.revision: *id608
        spec.trigger: *id609
        spec.mode: *id610
        spec.hold: *id611
        spec.blocking: *id612
        spec.blockSeconds: *id613
        spec.abort: *id614
        spec.preemptsUpTo: *id615
        spec.ignoredResources: *id616
        spec.ignoredResources[]: *id617
        spec.entries: *id618
        spec.entries[]: *id619
        spec.entries[].action: *id620
        spec.entries[].namespace: *id621
        spec.entries[].pod: *id622
        spec.entries[].uid: *id623
        spec.entries[].source: *id624
        spec.entries[].target: *id625
        spec.entries[].workload: *id626
        spec.entries[].workload.kind: *id627
        spec.entries[].workload.namespace: *id628
        spec.entries[].workload.name: *id629
        spec.entries[].controller: *id630
        spec.entries[].controller.kind: *id631
        spec.entries[].controller.namespace: *id632
        spec.entries[].controller.name: *id633
        spec.entries[].requests: *id634
        spec.entries[].requests.*: *id635
        spec.entries[].hostPorts: *id636
        spec.entries[].hostPorts[]: *id637
        spec.entries[].hostPorts[].port: *id638
        spec.entries[].hostPorts[].protocol: *id639
        spec.entries[].hostPorts[].address: *id640
        spec.entries[].priority: *id641
        spec.entries[].graceSeconds: *id642
        spec.entries[].surge: *id643
        spec.entries[].reason: *id644
        spec.quotas: *id645
        spec.quotas[]: *id646
        spec.quotas[].controller: *id647
        spec.quotas[].controller.kind: *id648
        spec.quotas[].controller.namespace: *id649
        spec.quotas[].controller.name: *id650
        spec.quotas[].node: *id651
        spec.quotas[].wanted: *id652
        spec.quotas[].requests: *id653
        spec.quotas[].requests.*: *id654
        spec.quotas[].hostPorts: *id655
        spec.quotas[].hostPorts[]: *id656
        spec.quotas[].hostPorts[].port: *id657
        spec.quotas[].hostPorts[].protocol: *id658
        spec.quotas[].hostPorts[].address: *id659
        spec.quotas[].priority: *id660
        spec.headcounts: *id661
        spec.headcounts[]: *id662
        spec.headcounts[].controller: *id663
        spec.headcounts[].controller.kind: *id664
        spec.headcounts[].controller.namespace: *id665
        spec.headcounts[].controller.name: *id666
        spec.headcounts[].requests: *id667
        spec.headcounts[].requests.*: *id668
        spec.headcounts[].unplaced: *id669
        spec.headcounts[].replicas: *id670
        spec.headcounts[].orSmaller: *id671
        spec.vector: *id672
        spec.vector.*: *id673
        spec.writer: *id674
        spec.policyHash: *id675
        status: *id676
        status.phase: *id677
        status.reason: *id678
        status.placed: *id679
        status.moved: *id680
        status.evicted: *id681
        status.finishedAt: *id682
        status.conditions: *id683
        status.conditions[]: *id684
        status.conditions[].type: *id685
        status.conditions[].status: *id686
        status.conditions[].reason: *id687
        status.conditions[].message: *id688
        status.conditions[].lastTransitionTime: *id689
        spec.entries[].tie: *id251
  CustomResourceDefinition planslots.bayplan.dev: *id690
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: &id702
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id691
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
      leases.coordination.k8s.io: [create, patch, delete]
      pods: [patch]
  RoleBinding bayplan-system/bayplan-extender: *id691
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: *id692
  ClusterRoleBinding bayplan-descheduler: *id453
  Role bayplan-system/bayplan-descheduler: *id693
  RoleBinding bayplan-system/bayplan-descheduler: *id453
  CronJob bayplan-system/bayplan-descheduler:
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--once: given, --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
        ports: {}
        probes: {}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id694
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: {scheduler-configuration: configMap name bayplan-scheduler-configuration, policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      kube-scheduler:
        command: kube-scheduler
        flags: {--config: /etc/kube-scheduler/config.yaml}
        variables: {}
        ports: {scheduler: 10259}
        probes: {livenessProbe: path /livez port scheduler scheme HTTPS, readinessProbe: path /readyz port scheduler scheme HTTPS}
        mounts: {/etc/kube-scheduler: scheduler-configuration}
      extender:
        command: extender run
        flags: {--host: 127.0.0.1, --port: '8888', --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback, BAYPLAN_SCHEDULER_LEASE: bayplan-scheduler}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler:
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler:
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id695
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id695
  Role bayplan-system/bayplan-scheduler:
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler:
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  FlowSchema bayplan-scheduler: {}
  RoleBinding kube-system/bayplan-scheduler-authentication:
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration:
    keys: [config.yaml]
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ClusterRole bayplan-surge: *id696
  ClusterRoleBinding bayplan-surge: *id697
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  ValidatingAdmissionPolicy bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-pods: {}
  ValidatingAdmissionPolicy bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-claims: {}
  ValidatingAdmissionPolicy bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-scheduler-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
components/drains:
  CustomResourceDefinition evictionholds.bayplan.dev:
    names: {plural: evictionholds, singular: evictionhold, kind: EvictionHold, listKind: EvictionHoldList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.pod: {type: object, required: true}
        spec.pod.namespace: {type: string, required: true}
        spec.pod.name: {type: string, required: true}
        spec.node: {type: string, required: true}
        spec.workload: {type: object}
        spec.workload.kind: {type: string, required: true}
        spec.workload.namespace: {type: string, required: true}
        spec.workload.name: {type: string, required: true}
        spec.caller: {type: string}
        spec.requestedAt: {type: number, required: true}
        spec.retriedAt: {type: number}
        spec.attempt: {type: integer}
        spec.mode:
          type: enum
          choices: [observe, enforce]
        status: {type: object}
        status.phase: {type: string}
        status.changedAt: {type: number}
        status.drainer: {type: string}
        status.deadline: {type: number}
        status.cause: {type: string}
        status.message: {type: string}
        status.startedAt: {type: number}
        status.slowdown: {type: integer}
        status.vetoUntil: {type: number}
        status.replicas: {type: integer}
        status.replacement: {type: object}
        status.replacement.name: {type: string}
        status.replacement.uid: {type: string}
        status.gapSeconds: {type: number}
        spec.releaseBy: {type: number}
        spec.impatient: {type: boolean}
        spec.stranded: {type: string}
        status.waitCause: {type: string}
        status.earlierPods: {type: array}
        status.earlierPods[]: {type: string}
  ServiceAccount bayplan-system/bayplan-webhook: {}
  ClusterRole bayplan-webhook:
    rules:
      nodes: [list, watch]
      pods: [list, watch]
      namespaces: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
  ClusterRoleBinding bayplan-webhook: &id698
    role: bayplan-webhook
    subjects: [bayplan-webhook]
  Role bayplan-system/bayplan-webhook:
    rules:
      evictionholds.bayplan.dev: [get, list, watch, create, patch]
      leases.coordination.k8s.io: [list, watch]
  RoleBinding bayplan-system/bayplan-webhook: *id698
  ClusterRole bayplan-drains:
    rules:
      nodes: [get]
  ClusterRoleBinding bayplan-drains: &id699
    role: bayplan-drains
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-drains:
    rules:
      evictionholds.bayplan.dev: [get, list, watch, patch, delete]
  RoleBinding bayplan-system/bayplan-drains: *id699
  Role bayplan-system/bayplan-drains-page:
    rules:
      evictionholds.bayplan.dev: [list, watch]
  RoleBinding bayplan-system/bayplan-drains-page:
    role: bayplan-drains-page
    subjects: [bayplan-extender, bayplan-scheduler]
  ValidatingAdmissionPolicy bayplan-webhook-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-certificates: {}
  Role bayplan-system/bayplan-webhook-certificates:
    rules:
      secrets bayplan-webhook-tls: [get, patch]
  RoleBinding bayplan-system/bayplan-webhook-certificates: &id700
    role: bayplan-webhook-certificates
    subjects: [bayplan-webhook]
  ClusterRole bayplan-webhook-certificates:
    rules:
      validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains: [get, patch]
  ClusterRoleBinding bayplan-webhook-certificates: *id700
  Secret bayplan-system/bayplan-webhook-tls: {}
  Deployment bayplan-system/bayplan-webhook:
    account: bayplan-webhook
    volumes: {policy: configMap name bayplan-policy}
    containers:
      webhook:
        command: webhook serve
        flags: {--host: 0.0.0.0, --port: '10250', --admin-port: '8080', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name}
        ports: {webhook: 10250, admin: 8080}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy}
  PodDisruptionBudget bayplan-system/bayplan-webhook: {}
  Service bayplan-system/bayplan-webhook: *id701
  NetworkPolicy bayplan-system/bayplan-webhook: {}
  FlowSchema bayplan-drains: {}
  ValidatingWebhookConfiguration bayplan-drains: {evictions.bayplan.dev: service name bayplan-webhook namespace bayplan-system port 443 path /evictions failurePolicy
      Ignore}
  ValidatingAdmissionPolicy bayplan-webhook-holds: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-holds: {}
components/page-deployment:
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id702
  ClusterRoleBinding bayplan-extender: *id691
  Role bayplan-system/bayplan-extender:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
  RoleBinding bayplan-system/bayplan-extender: *id691
  Deployment bayplan-system/bayplan-page:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      page:
        command: extender run
        flags: {--page: given, --host: 127.0.0.1, --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  NetworkPolicy bayplan-system/bayplan-page: {}
components/steering-gates:
  ValidatingAdmissionPolicy bayplan-steering-gates: {}
  ValidatingAdmissionPolicyBinding bayplan-steering-gates: {}
  ClusterRole bayplan-steering-gates:
    rules:
      pods: [list, watch, patch]
      pods/status: [patch]
  ClusterRoleBinding bayplan-steering-gates:
    role: bayplan-steering-gates
    subjects: [bayplan-steering]
  ValidatingAdmissionPolicyBinding bayplan-reach-steering-gates: {}
components/surge-extended:
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ClusterRole bayplan-surge: *id696
  ClusterRoleBinding bayplan-surge: *id697
  ClusterRole bayplan-surge-extended:
    rules:
      pods: [delete]
      horizontalpodautoscalers.autoscaling: [list]
      rollouts.argoproj.io: [list]
  ClusterRoleBinding bayplan-surge-extended:
    role: bayplan-surge-extended
    subjects: [bayplan-descheduler]
  ClusterRole bayplan-surge-fence:
    rules:
      validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge: [get]
  ClusterRoleBinding bayplan-surge-fence:
    role: bayplan-surge-fence
    subjects: [bayplan-descheduler]
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
overlays/recommended-v2:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev: &id710
    names: {plural: evictionrecords, singular: evictionrecord, kind: EvictionRecord, listKind: EvictionRecordList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.pod: {type: object, required: true}
        spec.pod.namespace: {type: string, required: true}
        spec.pod.name: {type: string, required: true}
        spec.pod.uid: {type: string, required: true}
        spec.node: {type: string, required: true}
        spec.workload: {type: object}
        spec.workload.kind: {type: string, required: true}
        spec.workload.namespace: {type: string, required: true}
        spec.workload.name: {type: string, required: true}
        spec.controller: {type: object}
        spec.controller.kind: {type: string, required: true}
        spec.controller.namespace: {type: string, required: true}
        spec.controller.name: {type: string, required: true}
        spec.rule: {type: string, required: true}
        spec.reason: {type: string, required: true}
        spec.destination: {type: string}
        spec.alternatives: {type: array}
        spec.alternatives[]: {type: string}
        spec.evidence: {type: object}
        spec.evidence.*: {type: number}
        spec.mode:
          type: enum
          choices: [observe, enforce]
        spec.writer: {type: string}
        spec.policyHash: {type: string}
        status: {type: object}
        status.state: {type: string}
        status.answer: {type: string}
        status.endedAt: {type: number}
        status.landing: {type: string}
        status.replacement: {type: object}
        status.replacement.name: {type: string}
        status.replacement.uid: {type: string}
        status.node: {type: string}
        status.readyAt: {type: number}
        status.leftAt: {type: number}
        status.before: {type: object}
        status.before.*: {type: number}
        status.after: {type: object}
        status.after.*: {type: number}
        status.benefit: {type: object}
        status.benefit.verdict: {type: string}
        status.benefit.removed: {type: object}
        status.benefit.removed.*: {type: number}
        status.benefit.seconds: {type: number}
        status.benefit.at: {type: number}
        status.benefit.final: {type: boolean}
        status.surge: {type: object}
        status.surge.phase: {type: string}
        status.surge.deadline: {type: string}
        status.surge.generation: {type: integer}
        status.surge.plan: {type: string}
        status.surge.confined: {type: boolean}
        status.surge.cause: {type: string}
        status.surge.message: {type: string}
        status.surge.replicas: {type: integer}
        status.surge.added: {type: integer}
        status.surge.standby: {type: boolean}
        status.surge.calledAt: {type: number}
        status.surge.stalled: {type: boolean}
        status.surge.postscript: {type: string}
  CustomResourceDefinition deschedulerreports.bayplan.dev: &id711
    names: {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object}
        status: {type: object}
        status.state: {type: string}
        status.cause: {type: string}
        status.causeKind: {type: string}
        status.pauseChecksum: {type: string}
        status.updatedAt: {type: string}
        status.staleAt: {type: string}
        status.conditions: {type: array}
        status.conditions[]: {type: object}
        status.conditions[].type: {type: string, required: true}
        status.conditions[].status: {type: string, required: true}
        status.conditions[].reason: {type: string}
        status.conditions[].message: {type: string}
        status.conditions[].lastTransitionTime: {type: string}
        status.lastRun: {type: object}
        status.lastRun.at: {type: string}
        status.lastRun.duration: {type: number}
        status.lastRun.mode: {type: string}
        status.lastRun.policyHash: {type: string}
        status.lastRun.summary: {type: string}
        status.lastRun.candidates: {type: integer}
        status.lastRun.evictable: {type: integer}
        status.lastRun.omitted: {type: integer}
        status.lastRun.decisions: {type: array}
        status.lastRun.decisions[]: {type: object}
        status.lastRun.decisions[].decision: {type: string}
        status.lastRun.decisions[].rule: {type: string}
        status.lastRun.decisions[].trouble: {type: string}
        status.lastRun.decisions[].node: {type: string}
        status.lastRun.decisions[].pod: {type: string}
        status.lastRun.decisions[].workload: {type: string}
        status.lastRun.decisions[].destination: {type: string}
        status.lastRun.decisions[].reason: {type: string}
        status.lastRun.decisions[].rail: {type: string}
        status.lastRun.decisions[].message: {type: string}
        status.lastRun.decisions[].patchCause: {type: string}
        status.lastRun.decisions[].answer: {type: string}
        status.lastRun.refusals: {type: object}
        status.lastRun.refusals.*: {type: integer}
        status.lastRun.rules: {type: object}
        status.lastRun.rules.*: {type: integer}
        status.lastRun.troubles: {type: object}
        status.lastRun.troubles.*: {type: string}
        status.lastRun.topUsers: {type: array}
        status.lastRun.topUsers[]: {type: object}
        status.lastRun.topUsers[].node: {type: string, required: true}
        status.lastRun.topUsers[].pod: {type: string, required: true}
        status.lastRun.topUsers[].resource: {type: string, required: true}
        status.lastRun.topUsers[].use: {type: number}
        status.lastRun.topUsers[].requests: {type: number}
        status.lastRun.topUsers[].share: {type: number}
        status.lastPlan: {type: object}
        status.lastPlan.name: {type: string}
        status.lastPlan.at: {type: string}
        status.lastPlan.trigger: {type: string}
        status.lastPlan.mode: {type: string}
        status.lastPlan.phase: {type: string}
        status.lastPlan.reason: {type: string}
        status.lastPlan.placed: {type: string}
        status.lastPlan.moved: {type: string}
        status.lastPlan.evicted: {type: string}
        status.noPlan: {type: object}
        status.noPlan.at: {type: string}
        status.noPlan.trigger: {type: string}
        status.noPlan.reason: {type: string}
        status.consolidation: {type: object}
        status.consolidation.at: {type: string}
        status.consolidation.mode: {type: string}
        status.consolidation.nodeCount: {type: integer}
        status.consolidation.moves: {type: integer}
        status.consolidation.bound: {type: integer}
        status.consolidation.waiting: {type: string}
        status.consolidation.removable: {type: array}
        status.consolidation.removable[]: {type: object}
        status.consolidation.removable[].name: {type: string}
        status.consolidation.removable[].moves: {type: integer}
        status.consolidation.staying: {type: array}
        status.consolidation.staying[]: {type: object}
        status.consolidation.staying[].name: {type: string}
        status.consolidation.staying[].reason: {type: string}
        status.consolidation.staying[].message: {type: string}
        status.consolidation.staying[].pod: {type: string}
        status.consolidation.stayingByReason: {type: object}
        status.consolidation.stayingByReason.*: {type: integer}
        status.consolidation.closed: {type: array}
        status.consolidation.closed[]: {type: object}
        status.consolidation.closed[].name: {type: string}
        status.consolidation.closed[].deadline: {type: string}
        status.consolidation.closed[].pods: {type: integer}
        status.totals: {type: object}
        status.totals.*: {type: integer}
  CustomResourceDefinition placementplans.bayplan.dev: &id712
    names: {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.revision: {type: integer, required: true}
        spec.trigger: {type: string}
        spec.mode:
          type: enum
          choices: [observe, enforce]
        spec.hold: {type: string}
        spec.blocking: {type: boolean}
        spec.blockSeconds: {type: number}
        spec.abort: {type: string}
        spec.preemptsUpTo: {type: integer}
        spec.ignoredResources: {type: array}
        spec.ignoredResources[]: {type: string}
        spec.entries: {type: array}
        spec.entries[]: {type: object}
        spec.entries[].action:
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: {type: string, required: true}
        spec.entries[].pod: {type: string, required: true}
        spec.entries[].uid: {type: string, required: true}
        spec.entries[].source: {type: string}
        spec.entries[].target: {type: string}
        spec.entries[].workload: {type: object}
        spec.entries[].workload.kind: {type: string, required: true}
        spec.entries[].workload.namespace: {type: string, required: true}
        spec.entries[].workload.name: {type: string, required: true}
        spec.entries[].controller: {type: object}
        spec.entries[].controller.kind: {type: string, required: true}
        spec.entries[].controller.namespace: {type: string, required: true}
        spec.entries[].controller.name: {type: string, required: true}
        spec.entries[].requests: {type: object}
        spec.entries[].requests.*: {type: string}
        spec.entries[].hostPorts: {type: array}
        spec.entries[].hostPorts[]: {type: object}
        spec.entries[].hostPorts[].port: {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: {type: string, required: true}
        spec.entries[].hostPorts[].address: {type: string, required: true}
        spec.entries[].priority: {type: integer}
        spec.entries[].graceSeconds: {type: number}
        spec.entries[].surge: {type: boolean}
        spec.entries[].tie: {type: string}
        spec.entries[].reason: {type: string}
        spec.quotas: {type: array}
        spec.quotas[]: {type: object}
        spec.quotas[].controller: {type: object, required: true}
        spec.quotas[].controller.kind: {type: string, required: true}
        spec.quotas[].controller.namespace: {type: string, required: true}
        spec.quotas[].controller.name: {type: string, required: true}
        spec.quotas[].node: {type: string, required: true}
        spec.quotas[].wanted: {type: integer, required: true}
        spec.quotas[].requests: {type: object}
        spec.quotas[].requests.*: {type: string}
        spec.quotas[].hostPorts: {type: array}
        spec.quotas[].hostPorts[]: {type: object}
        spec.quotas[].hostPorts[].port: {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: {type: string, required: true}
        spec.quotas[].hostPorts[].address: {type: string, required: true}
        spec.quotas[].priority: {type: integer}
        spec.headcounts: {type: array}
        spec.headcounts[]: {type: object}
        spec.headcounts[].controller: {type: object, required: true}
        spec.headcounts[].controller.kind: {type: string, required: true}
        spec.headcounts[].controller.namespace: {type: string, required: true}
        spec.headcounts[].controller.name: {type: string, required: true}
        spec.headcounts[].requests: {type: object}
        spec.headcounts[].requests.*: {type: string}
        spec.headcounts[].unplaced: {type: integer, required: true}
        spec.headcounts[].replicas: {type: integer}
        spec.headcounts[].orSmaller: {type: boolean}
        spec.vector: {type: object}
        spec.vector.*: {type: integer}
        spec.writer: {type: string}
        spec.policyHash: {type: string}
        status: {type: object}
        status.phase: {type: string}
        status.reason: {type: string}
        status.placed: {type: string}
        status.moved: {type: string}
        status.evicted: {type: string}
        status.finishedAt: {type: string}
        status.conditions: {type: array}
        status.conditions[]: {type: object}
        status.conditions[].type: {type: string, required: true}
        status.conditions[].status: {type: string, required: true}
        status.conditions[].reason: {type: string}
        status.conditions[].message: {type: string}
        status.conditions[].lastTransitionTime: {type: string, required: true}
  CustomResourceDefinition planslots.bayplan.dev: &id713
    names: {plural: planslots, singular: planslot, kind: PlanSlot, listKind: PlanSlotList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.plan: {type: string}
        spec.planUID: {type: string}
        spec.revision: {type: integer}
        spec.holder: {type: string}
        spec.renewal: {type: integer}
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: &id715
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      namespaces: [list, watch]
      persistentvolumes: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      statefulsets.apps: [list, watch]
      daemonsets.apps: [list, watch]
      jobs.batch: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
      storageclasses.storage.k8s.io: [list, watch]
      csinodes.storage.k8s.io: [list, watch]
      csidrivers.storage.k8s.io: [list, watch]
      volumeattachments.storage.k8s.io: [list, watch]
      podgroups.scheduling.k8s.io: [list, watch]
      podgroups.scheduling.x-k8s.io: [list, watch]
      deviceclasses.resource.k8s.io: [list, watch]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
      pods/eviction: [create]
      events: [create, get, patch]
  ClusterRoleBinding bayplan-descheduler: &id703
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id716
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id703
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: &id717
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-steering: {}
  Role bayplan-system/bayplan-steering:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      leases.coordination.k8s.io: [get, create, patch, delete]
      pods: [get]
  RoleBinding bayplan-system/bayplan-steering:
    role: bayplan-steering
    subjects: [bayplan-steering]
  ValidatingAdmissionPolicy bayplan-steering-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-steering-leases: {}
  ValidatingAdmissionPolicy bayplan-steering-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-steering-certificates: {}
  Role bayplan-system/bayplan-steering-certificates:
    rules:
      secrets bayplan-steering-tls: [get, patch]
  RoleBinding bayplan-system/bayplan-steering-certificates: &id704
    role: bayplan-steering-certificates
    subjects: [bayplan-steering]
  ClusterRole bayplan-steering-certificates:
    rules:
      mutatingwebhookconfigurations.admissionregistration.k8s.io zzz-bayplan-steering: [get, patch]
  ClusterRoleBinding bayplan-steering-certificates: *id704
  Secret bayplan-system/bayplan-steering-tls: {}
  Deployment bayplan-system/bayplan-steering:
    account: bayplan-steering
    volumes: {policy: configMap name bayplan-policy}
    containers:
      steering:
        command: webhook steer
        flags: {--host: 0.0.0.0, --port: '10250', --admin-port: '8080', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name}
        ports: {webhook: 10250, admin: 8080}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy}
  Service bayplan-system/bayplan-steering: &id709
    address: null
    ports: {https: 443}
  NetworkPolicy bayplan-system/bayplan-steering: {}
  FlowSchema bayplan-steering: {}
  MutatingWebhookConfiguration zzz-bayplan-steering: {pods.bayplan.dev: service name bayplan-steering namespace bayplan-system port 443 path /pods failurePolicy Ignore}
  MutatingWebhookConfiguration bayplan-steering: {}
  Deployment bayplan-system/bayplan-descheduler: &id718
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi, failed-solves: emptyDir sizeLimit 80Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--host: 0.0.0.0, --port: '8889', --log-format: json, --failed-solves: /failed-solves}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp, /failed-solves: failed-solves}
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
  ClusterRole bayplan-surge: &id719
    rules:
      pods: [patch]
      services: [list]
      resourcequotas: [list]
      networkpolicies.networking.k8s.io: [list]
  ClusterRoleBinding bayplan-surge: &id720
    role: bayplan-surge
    subjects: [bayplan-descheduler]
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: &id714
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id705
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
  RoleBinding bayplan-system/bayplan-extender: *id705
  Deployment bayplan-system/bayplan-page:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      page:
        command: extender run
        flags: {--page: given, --host: 127.0.0.1, --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  NetworkPolicy bayplan-system/bayplan-page: {}
  ConfigMap bayplan-lists: &id721
    keys: [hint, defaults, blank, text, enforced, drained]
  ClusterRole bayplan-surge-extended: &id722
    rules:
      pods: [delete]
      horizontalpodautoscalers.autoscaling: [list]
      rollouts.argoproj.io: [list]
  ClusterRoleBinding bayplan-surge-extended: &id723
    role: bayplan-surge-extended
    subjects: [bayplan-descheduler]
  ClusterRole bayplan-surge-fence: &id724
    rules:
      validatingadmissionpolicies.admissionregistration.k8s.io bayplan-surge: [get]
  ClusterRoleBinding bayplan-surge-fence: &id725
    role: bayplan-surge-fence
    subjects: [bayplan-descheduler]
  CustomResourceDefinition evictionholds.bayplan.dev: &id726
    names: {plural: evictionholds, singular: evictionhold, kind: EvictionHold, listKind: EvictionHoldList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object, required: true}
        spec.pod: {type: object, required: true}
        spec.pod.namespace: {type: string, required: true}
        spec.pod.name: {type: string, required: true}
        spec.node: {type: string, required: true}
        spec.workload: {type: object}
        spec.workload.kind: {type: string, required: true}
        spec.workload.namespace: {type: string, required: true}
        spec.workload.name: {type: string, required: true}
        spec.caller: {type: string}
        spec.requestedAt: {type: number, required: true}
        spec.retriedAt: {type: number}
        spec.attempt: {type: integer}
        spec.releaseBy: {type: number}
        spec.impatient: {type: boolean}
        spec.stranded: {type: string}
        spec.mode:
          type: enum
          choices: [observe, enforce]
        status: {type: object}
        status.phase: {type: string}
        status.changedAt: {type: number}
        status.drainer: {type: string}
        status.deadline: {type: number}
        status.cause: {type: string}
        status.message: {type: string}
        status.waitCause: {type: string}
        status.startedAt: {type: number}
        status.slowdown: {type: integer}
        status.vetoUntil: {type: number}
        status.replicas: {type: integer}
        status.earlierPods: {type: array}
        status.earlierPods[]: {type: string}
        status.replacement: {type: object}
        status.replacement.name: {type: string}
        status.replacement.uid: {type: string}
        status.gapSeconds: {type: number}
  ValidatingAdmissionPolicy bayplan-webhook-holds: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-holds: {}
  ServiceAccount bayplan-system/bayplan-webhook: {}
  ClusterRole bayplan-webhook: &id727
    rules:
      nodes: [list, watch]
      pods: [list, watch]
      namespaces: [list, watch]
      persistentvolumeclaims: [list, watch]
      deployments.apps: [list, watch]
      replicasets.apps: [list, watch]
      poddisruptionbudgets.policy: [list, watch]
  ClusterRoleBinding bayplan-webhook: &id706
    role: bayplan-webhook
    subjects: [bayplan-webhook]
  Role bayplan-system/bayplan-webhook: &id728
    rules:
      evictionholds.bayplan.dev: [get, list, watch, create, patch]
      leases.coordination.k8s.io: [list, watch]
  RoleBinding bayplan-system/bayplan-webhook: *id706
  ClusterRole bayplan-drains: &id729
    rules:
      nodes: [get]
  ClusterRoleBinding bayplan-drains: &id707
    role: bayplan-drains
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-drains: &id730
    rules:
      evictionholds.bayplan.dev: [get, list, watch, patch, delete]
  RoleBinding bayplan-system/bayplan-drains: *id707
  Role bayplan-system/bayplan-drains-page: &id731
    rules:
      evictionholds.bayplan.dev: [list, watch]
  RoleBinding bayplan-system/bayplan-drains-page: &id732
    role: bayplan-drains-page
    subjects: [bayplan-extender, bayplan-scheduler]
  ValidatingAdmissionPolicy bayplan-webhook-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-certificates: {}
  Role bayplan-system/bayplan-webhook-certificates: &id733
    rules:
      secrets bayplan-webhook-tls: [get, patch]
  RoleBinding bayplan-system/bayplan-webhook-certificates: &id708
    role: bayplan-webhook-certificates
    subjects: [bayplan-webhook]
  ClusterRole bayplan-webhook-certificates: &id734
    rules:
      validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains: [get, patch]
  ClusterRoleBinding bayplan-webhook-certificates: *id708
  Secret bayplan-system/bayplan-webhook-tls: {}
  Deployment bayplan-system/bayplan-webhook: &id735
    account: bayplan-webhook
    volumes: {policy: configMap name bayplan-policy}
    containers:
      webhook:
        command: webhook serve
        flags: {--host: 0.0.0.0, --port: '10250', --admin-port: '8080', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name}
        ports: {webhook: 10250, admin: 8080}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy}
  PodDisruptionBudget bayplan-system/bayplan-webhook: {}
  Service bayplan-system/bayplan-webhook: *id709
  NetworkPolicy bayplan-system/bayplan-webhook: {}
  FlowSchema bayplan-drains: {}
  ValidatingWebhookConfiguration bayplan-drains: &id736 {evictions.bayplan.dev: service name bayplan-webhook namespace bayplan-system port 443 path /evictions failurePolicy
      Ignore}
  ClusterRole bayplan-devices: &id737
    rules:
      resourceslices.resource.k8s.io: [list, watch]
      resourceclaims.resource.k8s.io: [list, watch]
      resourceclaimtemplates.resource.k8s.io: [list, watch]
      devicetaintrules.resource.k8s.io: [list, watch]
  ClusterRoleBinding bayplan-devices: &id738
    role: bayplan-devices
    subjects: [bayplan-descheduler]
  ClusterRole bayplan-plan-autoscalers: &id739
    rules:
      configmaps cluster-autoscaler-status: [get]
      nodepools.karpenter.sh: [list]
      nodeclaims.karpenter.sh: [list]
  ClusterRoleBinding bayplan-plan-autoscalers: &id740
    role: bayplan-plan-autoscalers
    subjects: [bayplan-descheduler]
  ClusterRole bayplan-plan-autoscaler-events: &id741
    rules:
      events: [list]
  ClusterRoleBinding bayplan-plan-autoscaler-events: &id742
    role: bayplan-plan-autoscaler-events
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-page: &id743
    rules:
      pods: [list]
      pods/portforward: [get, create]
overlays/recommended-v2-control-plane-host:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev: *id710
  CustomResourceDefinition deschedulerreports.bayplan.dev: *id711
  CustomResourceDefinition placementplans.bayplan.dev: *id712
  CustomResourceDefinition planslots.bayplan.dev: *id713
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id714
  ClusterRoleBinding bayplan-extender: *id705
  Role bayplan-system/bayplan-extender: &id744
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
      leases.coordination.k8s.io: [create, patch, delete]
      pods: [patch]
  RoleBinding bayplan-system/bayplan-extender: *id705
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: *id715
  ClusterRoleBinding bayplan-descheduler: *id703
  Role bayplan-system/bayplan-descheduler: *id716
  RoleBinding bayplan-system/bayplan-descheduler: *id703
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id717
  DaemonSet bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 127.0.0.1, --port: '8888', --admin-host: 127.0.0.1, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {webhook: 8888, admin: 8889}
        probes: {startupProbe: path /healthz port admin host 127.0.0.1, livenessProbe: path /healthz port admin host 127.0.0.1, readinessProbe: path /readyz port
            admin host 127.0.0.1}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  Deployment bayplan-system/bayplan-descheduler: *id718
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
  ClusterRole bayplan-surge: *id719
  ClusterRoleBinding bayplan-surge: *id720
  ConfigMap bayplan-lists: *id721
  ClusterRole bayplan-surge-extended: *id722
  ClusterRoleBinding bayplan-surge-extended: *id723
  ClusterRole bayplan-surge-fence: *id724
  ClusterRoleBinding bayplan-surge-fence: *id725
  CustomResourceDefinition evictionholds.bayplan.dev: *id726
  ValidatingAdmissionPolicy bayplan-webhook-holds: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-holds: {}
  ServiceAccount bayplan-system/bayplan-webhook: {}
  ClusterRole bayplan-webhook: *id727
  ClusterRoleBinding bayplan-webhook: *id706
  Role bayplan-system/bayplan-webhook: *id728
  RoleBinding bayplan-system/bayplan-webhook: *id706
  ClusterRole bayplan-drains: *id729
  ClusterRoleBinding bayplan-drains: *id707
  Role bayplan-system/bayplan-drains: *id730
  RoleBinding bayplan-system/bayplan-drains: *id707
  Role bayplan-system/bayplan-drains-page: *id731
  RoleBinding bayplan-system/bayplan-drains-page: *id732
  ValidatingAdmissionPolicy bayplan-webhook-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-certificates: {}
  Role bayplan-system/bayplan-webhook-certificates: *id733
  RoleBinding bayplan-system/bayplan-webhook-certificates: *id708
  ClusterRole bayplan-webhook-certificates: *id734
  ClusterRoleBinding bayplan-webhook-certificates: *id708
  Secret bayplan-system/bayplan-webhook-tls: {}
  Deployment bayplan-system/bayplan-webhook: *id735
  PodDisruptionBudget bayplan-system/bayplan-webhook: {}
  Service bayplan-system/bayplan-webhook: *id709
  NetworkPolicy bayplan-system/bayplan-webhook: {}
  FlowSchema bayplan-drains: {}
  ValidatingWebhookConfiguration bayplan-drains: *id736
  ClusterRole bayplan-devices: *id737
  ClusterRoleBinding bayplan-devices: *id738
  ClusterRole bayplan-plan-autoscalers: *id739
  ClusterRoleBinding bayplan-plan-autoscalers: *id740
  ClusterRole bayplan-plan-autoscaler-events: *id741
  ClusterRoleBinding bayplan-plan-autoscaler-events: *id742
  Role bayplan-system/bayplan-page: *id743
overlays/recommended-v2-service:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev: *id710
  CustomResourceDefinition deschedulerreports.bayplan.dev: *id711
  CustomResourceDefinition placementplans.bayplan.dev: *id712
  CustomResourceDefinition planslots.bayplan.dev: *id713
  ValidatingAdmissionPolicy bayplan-leases: {}
  ValidatingAdmissionPolicyBinding bayplan-leases: {}
  ValidatingAdmissionPolicy bayplan-events: {}
  ValidatingAdmissionPolicyBinding bayplan-events: {}
  ValidatingAdmissionPolicy bayplan-extender: {}
  ValidatingAdmissionPolicyBinding bayplan-extender: {}
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id714
  ClusterRoleBinding bayplan-extender: *id705
  Role bayplan-system/bayplan-extender: *id744
  RoleBinding bayplan-system/bayplan-extender: *id705
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: *id715
  ClusterRoleBinding bayplan-descheduler: *id703
  Role bayplan-system/bayplan-descheduler: *id716
  RoleBinding bayplan-system/bayplan-descheduler: *id703
  ValidatingAdmissionPolicy bayplan-reach: {}
  ValidatingAdmissionPolicyBinding bayplan-reach: {}
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id717
  Deployment bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tls: secret secretName bayplan-extender-tls, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 0.0.0.0, --port: '8443', --tls-certificate: /etc/bayplan-tls/tls.crt, --tls-key: /etc/bayplan-tls/tls.key, --tls-client-ca: /etc/bayplan-tls/ca.crt,
          --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: {webhook: 8443, admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /etc/bayplan-tls: tls, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-extender: {}
  Service bayplan-system/bayplan-extender:
    address: 10.96.99.99
    ports: {webhook: 8443}
  NetworkPolicy bayplan-system/bayplan-extender-webhook: {}
  Deployment bayplan-system/bayplan-descheduler: *id718
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-reach-surge: {}
  ClusterRole bayplan-surge: *id719
  ClusterRoleBinding bayplan-surge: *id720
  ConfigMap bayplan-lists: *id721
  ClusterRole bayplan-surge-extended: *id722
  ClusterRoleBinding bayplan-surge-extended: *id723
  ClusterRole bayplan-surge-fence: *id724
  ClusterRoleBinding bayplan-surge-fence: *id725
  CustomResourceDefinition evictionholds.bayplan.dev: *id726
  ValidatingAdmissionPolicy bayplan-webhook-holds: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-holds: {}
  ServiceAccount bayplan-system/bayplan-webhook: {}
  ClusterRole bayplan-webhook: *id727
  ClusterRoleBinding bayplan-webhook: *id706
  Role bayplan-system/bayplan-webhook: *id728
  RoleBinding bayplan-system/bayplan-webhook: *id706
  ClusterRole bayplan-drains: *id729
  ClusterRoleBinding bayplan-drains: *id707
  Role bayplan-system/bayplan-drains: *id730
  RoleBinding bayplan-system/bayplan-drains: *id707
  Role bayplan-system/bayplan-drains-page: *id731
  RoleBinding bayplan-system/bayplan-drains-page: *id732
  ValidatingAdmissionPolicy bayplan-webhook-certificates: {}
  ValidatingAdmissionPolicyBinding bayplan-webhook-certificates: {}
  Role bayplan-system/bayplan-webhook-certificates: *id733
  RoleBinding bayplan-system/bayplan-webhook-certificates: *id708
  ClusterRole bayplan-webhook-certificates: *id734
  ClusterRoleBinding bayplan-webhook-certificates: *id708
  Secret bayplan-system/bayplan-webhook-tls: {}
  Deployment bayplan-system/bayplan-webhook: *id735
  PodDisruptionBudget bayplan-system/bayplan-webhook: {}
  Service bayplan-system/bayplan-webhook: *id709
  NetworkPolicy bayplan-system/bayplan-webhook: {}
  FlowSchema bayplan-drains: {}
  ValidatingWebhookConfiguration bayplan-drains: *id736
  ClusterRole bayplan-devices: *id737
  ClusterRoleBinding bayplan-devices: *id738
  ClusterRole bayplan-plan-autoscalers: *id739
  ClusterRoleBinding bayplan-plan-autoscalers: *id740
  ClusterRole bayplan-plan-autoscaler-events: *id741
  ClusterRoleBinding bayplan-plan-autoscaler-events: *id742
  Role bayplan-system/bayplan-page: *id743
