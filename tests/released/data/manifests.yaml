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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id066 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id067 {type: string}
        kind: &id068 {type: string}
        metadata: &id069 {type: object}
        spec: &id070 {type: object}
        status: &id071 {type: object}
        status.lastRun: &id072 {type: object}
        status.lastRun.at: &id073 {type: string}
        status.lastRun.duration: &id074 {type: number}
        status.lastRun.mode: &id075 {type: string}
        status.lastRun.policyHash: &id076 {type: string}
        status.lastRun.summary: &id077 {type: string}
        status.lastRun.omitted: &id078 {type: integer}
        status.lastRun.decisions: &id079 {type: array}
        status.lastRun.decisions[]: &id080 {type: object}
        status.lastRun.decisions[].decision: &id081 {type: string}
        status.lastRun.decisions[].rule: &id082 {type: string}
        status.lastRun.decisions[].trouble: &id083 {type: string}
        status.lastRun.decisions[].node: &id084 {type: string}
        status.lastRun.decisions[].pod: &id085 {type: string}
        status.lastRun.decisions[].workload: &id086 {type: string}
        status.lastRun.decisions[].destination: &id087 {type: string}
        status.lastRun.decisions[].reason: &id088 {type: string}
        status.lastRun.decisions[].rail: &id089 {type: string}
        status.lastRun.decisions[].message: &id090 {type: string}
        status.lastRun.decisions[].answer: &id091 {type: string}
        status.lastRun.refusals: &id092 {type: object}
        status.lastRun.refusals.*: &id093 {type: integer}
        status.lastRun.rules: &id094 {type: object}
        status.lastRun.rules.*: &id095 {type: integer}
        status.lastRun.troubles: &id096 {type: object}
        status.lastRun.troubles.*: &id097 {type: string}
        status.lastPlan: &id098 {type: object}
        status.lastPlan.name: &id099 {type: string}
        status.lastPlan.at: &id100 {type: string}
        status.lastPlan.trigger: &id101 {type: string}
        status.lastPlan.mode: &id102 {type: string}
        status.lastPlan.phase: &id103 {type: string}
        status.lastPlan.reason: &id104 {type: string}
        status.lastPlan.placed: &id105 {type: string}
        status.lastPlan.moved: &id106 {type: string}
        status.lastPlan.evicted: &id107 {type: string}
        status.totals: &id108 {type: object}
        status.totals.*: &id109 {type: integer}
        status.noPlan: &id110 {type: object}
        status.noPlan.at: &id111 {type: string}
        status.noPlan.trigger: &id112 {type: string}
        status.noPlan.reason: &id113 {type: string}
        status.state: &id114 {type: string}
        status.cause: &id115 {type: string}
        status.updatedAt: &id116 {type: string}
        status.staleAt: &id117 {type: string}
        status.conditions: &id118 {type: array}
        status.conditions[]: &id119 {type: object}
        status.conditions[].type: &id120 {type: string, required: true}
        status.conditions[].status: &id121 {type: string, required: true}
        status.conditions[].reason: &id122 {type: string}
        status.conditions[].message: &id123 {type: string}
        status.conditions[].lastTransitionTime: &id124 {type: string}
        status.lastRun.topUsers: &id125 {type: array}
        status.lastRun.topUsers[]: &id126 {type: object}
        status.lastRun.topUsers[].node: &id127 {type: string, required: true}
        status.lastRun.topUsers[].pod: &id128 {type: string, required: true}
        status.lastRun.topUsers[].resource: &id129 {type: string, required: true}
        status.lastRun.topUsers[].use: &id130 {type: number}
        status.lastRun.topUsers[].requests: &id131 {type: number}
        status.lastRun.topUsers[].share: &id132 {type: number}
        status.consolidation: &id133 {type: object}
        status.consolidation.at: &id134 {type: string}
        status.consolidation.mode: &id135 {type: string}
        status.consolidation.nodeCount: &id136 {type: integer}
        status.consolidation.moves: &id137 {type: integer}
        status.consolidation.bound: &id138 {type: integer}
        status.consolidation.waiting: &id139 {type: string}
        status.consolidation.removable: &id140 {type: array}
        status.consolidation.removable[]: &id141 {type: object}
        status.consolidation.removable[].name: &id142 {type: string}
        status.consolidation.removable[].moves: &id143 {type: integer}
        status.consolidation.staying: &id144 {type: array}
        status.consolidation.staying[]: &id145 {type: object}
        status.consolidation.staying[].name: &id146 {type: string}
        status.consolidation.staying[].reason: &id147 {type: string}
        status.consolidation.staying[].message: &id148 {type: string}
        status.consolidation.staying[].pod: &id149 {type: string}
        status.consolidation.stayingByReason: &id150 {type: object}
        status.consolidation.stayingByReason.*: &id151 {type: integer}
        status.consolidation.closed: &id152 {type: array}
        status.consolidation.closed[]: &id153 {type: object}
        status.consolidation.closed[].name: &id154 {type: string}
        status.consolidation.closed[].deadline: &id155 {type: string}
        status.consolidation.closed[].pods: &id156 {type: integer}
        status.causeKind: &id157 {type: string}
        status.pauseChecksum: &id158 {type: string}
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id159 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id160 {type: string}
        kind: &id161 {type: string}
        metadata: &id162 {type: object}
        spec: &id163 {type: object, required: true}
        spec.revision: &id164 {type: integer, required: true}
        spec.trigger: &id165 {type: string}
        spec.mode: &id166
          type: enum
          choices: [observe, enforce]
        spec.hold: &id167 {type: string}
        spec.blocking: &id168 {type: boolean}
        spec.abort: &id169 {type: string}
        spec.entries: &id170 {type: array}
        spec.entries[]: &id171 {type: object}
        spec.entries[].action: &id172
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id173 {type: string, required: true}
        spec.entries[].pod: &id174 {type: string, required: true}
        spec.entries[].uid: &id175 {type: string, required: true}
        spec.entries[].source: &id176 {type: string}
        spec.entries[].target: &id177 {type: string}
        spec.entries[].workload: &id178 {type: object}
        spec.entries[].workload.kind: &id179 {type: string, required: true}
        spec.entries[].workload.namespace: &id180 {type: string, required: true}
        spec.entries[].workload.name: &id181 {type: string, required: true}
        spec.entries[].controller: &id182 {type: object}
        spec.entries[].controller.kind: &id183 {type: string, required: true}
        spec.entries[].controller.namespace: &id184 {type: string, required: true}
        spec.entries[].controller.name: &id185 {type: string, required: true}
        spec.entries[].requests: &id186 {type: object}
        spec.entries[].requests.*: &id187 {type: string}
        spec.entries[].hostPorts: &id188 {type: array}
        spec.entries[].hostPorts[]: &id189 {type: object}
        spec.entries[].hostPorts[].port: &id190 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id191 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id192 {type: string, required: true}
        spec.entries[].priority: &id193 {type: integer}
        spec.entries[].graceSeconds: &id194 {type: number}
        spec.entries[].reason: &id195 {type: string}
        spec.quotas: &id196 {type: array}
        spec.quotas[]: &id197 {type: object}
        spec.quotas[].controller: &id198 {type: object, required: true}
        spec.quotas[].controller.kind: &id199 {type: string, required: true}
        spec.quotas[].controller.namespace: &id200 {type: string, required: true}
        spec.quotas[].controller.name: &id201 {type: string, required: true}
        spec.quotas[].node: &id202 {type: string, required: true}
        spec.quotas[].wanted: &id203 {type: integer, required: true}
        spec.quotas[].requests: &id204 {type: object}
        spec.quotas[].requests.*: &id205 {type: string}
        spec.quotas[].hostPorts: &id206 {type: array}
        spec.quotas[].hostPorts[]: &id207 {type: object}
        spec.quotas[].hostPorts[].port: &id208 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id209 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id210 {type: string, required: true}
        spec.quotas[].priority: &id211 {type: integer}
        spec.headcounts: &id212 {type: array}
        spec.headcounts[]: &id213 {type: object}
        spec.headcounts[].controller: &id214 {type: object, required: true}
        spec.headcounts[].controller.kind: &id215 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id216 {type: string, required: true}
        spec.headcounts[].controller.name: &id217 {type: string, required: true}
        spec.headcounts[].requests: &id218 {type: object}
        spec.headcounts[].requests.*: &id219 {type: string}
        spec.headcounts[].unplaced: &id220 {type: integer, required: true}
        spec.headcounts[].replicas: &id221 {type: integer}
        spec.vector: &id222 {type: object}
        spec.vector.*: &id223 {type: integer}
        spec.writer: &id224 {type: string}
        spec.policyHash: &id225 {type: string}
        status: &id226 {type: object}
        status.phase: &id227 {type: string}
        status.reason: &id228 {type: string}
        status.placed: &id229 {type: string}
        status.moved: &id230 {type: string}
        status.evicted: &id231 {type: string}
        status.finishedAt: &id232 {type: string}
        status.conditions: &id233 {type: array}
        status.conditions[]: &id234 {type: object}
        status.conditions[].type: &id235 {type: string, required: true}
        status.conditions[].status: &id236 {type: string, required: true}
        status.conditions[].reason: &id237 {type: string}
        status.conditions[].message: &id238 {type: string}
        status.conditions[].lastTransitionTime: &id239 {type: string, required: true}
        spec.blockSeconds: &id240 {type: number}
        spec.ignoredResources: &id241 {type: array}
        spec.ignoredResources[]: &id242 {type: string}
        spec.preemptsUpTo: &id243 {type: integer}
        spec.entries[].surge: &id244 {type: boolean}
        spec.headcounts[].orSmaller: &id245 {type: boolean}
  CustomResourceDefinition planslots.bayplan.dev: &id246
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
  ClusterRole bayplan-extender: &id247
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id001
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender: &id248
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
      podgroups.scheduling.k8s.io: &id249 [list, watch]
      podgroups.scheduling.x-k8s.io: &id250 [list, watch]
      deviceclasses.resource.k8s.io: &id251 [list, watch]
  ClusterRoleBinding bayplan-descheduler: &id002
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id252
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: &id253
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
  ConfigMap bayplan-system/bayplan-policy: &id254
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: &id255 {scheduler-configuration: configMap name bayplan-scheduler-configuration, policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      kube-scheduler: &id256
        command: kube-scheduler
        flags: {--config: /etc/kube-scheduler/config.yaml}
        variables: {}
        ports: {scheduler: 10259}
        probes: {livenessProbe: path /livez port scheduler scheme HTTPS, readinessProbe: path /readyz port scheduler scheme HTTPS}
        mounts: {/etc/kube-scheduler: scheduler-configuration}
      extender:
        command: extender run
        flags: &id257 {--host: 127.0.0.1, --port: '8888', --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: &id258 {admin: 8889}
        probes: &id259 {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: &id260 {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: &id261
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: &id262
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id003
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: &id263
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler: &id264
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  RoleBinding kube-system/bayplan-scheduler-authentication: &id265
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration: &id266
    keys: [config.yaml]
  FlowSchema bayplan-leases: {}
  FlowSchema bayplan-scheduler: {}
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id066
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id067
        kind: *id068
        metadata: *id069
        spec: *id070
        status: *id071
        status.lastRun: *id072
        status.lastRun.at: *id073
        status.lastRun.duration: *id074
        status.lastRun.mode: *id075
        status.lastRun.policyHash: *id076
        status.lastRun.summary: *id077
        status.lastRun.omitted: *id078
        status.lastRun.decisions: *id079
        status.lastRun.decisions[]: *id080
        status.lastRun.decisions[].decision: *id081
        status.lastRun.decisions[].rule: *id082
        status.lastRun.decisions[].trouble: *id083
        status.lastRun.decisions[].node: *id084
        status.lastRun.decisions[].pod: *id085
        status.lastRun.decisions[].workload: *id086
        status.lastRun.decisions[].destination: *id087
        status.lastRun.decisions[].reason: *id088
        status.lastRun.decisions[].rail: *id089
        status.lastRun.decisions[].message: *id090
        status.lastRun.decisions[].answer: *id091
        status.lastRun.refusals: *id092
        status.lastRun.refusals.*: *id093
        status.lastRun.rules: *id094
        status.lastRun.rules.*: *id095
        status.lastRun.troubles: *id096
        status.lastRun.troubles.*: *id097
        status.lastPlan: *id098
        status.lastPlan.name: *id099
        status.lastPlan.at: *id100
        status.lastPlan.trigger: *id101
        status.lastPlan.mode: *id102
        status.lastPlan.phase: *id103
        status.lastPlan.reason: *id104
        status.lastPlan.placed: *id105
        status.lastPlan.moved: *id106
        status.lastPlan.evicted: *id107
        status.totals: *id108
        status.totals.*: *id109
        status.noPlan: *id110
        status.noPlan.at: *id111
        status.noPlan.trigger: *id112
        status.noPlan.reason: *id113
        status.state: *id114
        status.cause: *id115
        status.updatedAt: *id116
        status.staleAt: *id117
        status.conditions: *id118
        status.conditions[]: *id119
        status.conditions[].type: *id120
        status.conditions[].status: *id121
        status.conditions[].reason: *id122
        status.conditions[].message: *id123
        status.conditions[].lastTransitionTime: *id124
        status.lastRun.topUsers: *id125
        status.lastRun.topUsers[]: *id126
        status.lastRun.topUsers[].node: *id127
        status.lastRun.topUsers[].pod: *id128
        status.lastRun.topUsers[].resource: *id129
        status.lastRun.topUsers[].use: *id130
        status.lastRun.topUsers[].requests: *id131
        status.lastRun.topUsers[].share: *id132
        status.consolidation: *id133
        status.consolidation.at: *id134
        status.consolidation.mode: *id135
        status.consolidation.nodeCount: *id136
        status.consolidation.moves: *id137
        status.consolidation.bound: *id138
        status.consolidation.waiting: *id139
        status.consolidation.removable: *id140
        status.consolidation.removable[]: *id141
        status.consolidation.removable[].name: *id142
        status.consolidation.removable[].moves: *id143
        status.consolidation.staying: *id144
        status.consolidation.staying[]: *id145
        status.consolidation.staying[].name: *id146
        status.consolidation.staying[].reason: *id147
        status.consolidation.staying[].message: *id148
        status.consolidation.staying[].pod: *id149
        status.consolidation.stayingByReason: *id150
        status.consolidation.stayingByReason.*: *id151
        status.consolidation.closed: *id152
        status.consolidation.closed[]: *id153
        status.consolidation.closed[].name: *id154
        status.consolidation.closed[].deadline: *id155
        status.consolidation.closed[].pods: *id156
        status.causeKind: *id157
        status.pauseChecksum: *id158
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id159
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id160
        kind: *id161
        metadata: *id162
        spec: *id163
        spec.revision: *id164
        spec.trigger: *id165
        spec.mode: *id166
        spec.hold: *id167
        spec.blocking: *id168
        spec.abort: *id169
        spec.entries: *id170
        spec.entries[]: *id171
        spec.entries[].action: *id172
        spec.entries[].namespace: *id173
        spec.entries[].pod: *id174
        spec.entries[].uid: *id175
        spec.entries[].source: *id176
        spec.entries[].target: *id177
        spec.entries[].workload: *id178
        spec.entries[].workload.kind: *id179
        spec.entries[].workload.namespace: *id180
        spec.entries[].workload.name: *id181
        spec.entries[].controller: *id182
        spec.entries[].controller.kind: *id183
        spec.entries[].controller.namespace: *id184
        spec.entries[].controller.name: *id185
        spec.entries[].requests: *id186
        spec.entries[].requests.*: *id187
        spec.entries[].hostPorts: *id188
        spec.entries[].hostPorts[]: *id189
        spec.entries[].hostPorts[].port: *id190
        spec.entries[].hostPorts[].protocol: *id191
        spec.entries[].hostPorts[].address: *id192
        spec.entries[].priority: *id193
        spec.entries[].graceSeconds: *id194
        spec.entries[].reason: *id195
        spec.quotas: *id196
        spec.quotas[]: *id197
        spec.quotas[].controller: *id198
        spec.quotas[].controller.kind: *id199
        spec.quotas[].controller.namespace: *id200
        spec.quotas[].controller.name: *id201
        spec.quotas[].node: *id202
        spec.quotas[].wanted: *id203
        spec.quotas[].requests: *id204
        spec.quotas[].requests.*: *id205
        spec.quotas[].hostPorts: *id206
        spec.quotas[].hostPorts[]: *id207
        spec.quotas[].hostPorts[].port: *id208
        spec.quotas[].hostPorts[].protocol: *id209
        spec.quotas[].hostPorts[].address: *id210
        spec.quotas[].priority: *id211
        spec.headcounts: *id212
        spec.headcounts[]: *id213
        spec.headcounts[].controller: *id214
        spec.headcounts[].controller.kind: *id215
        spec.headcounts[].controller.namespace: *id216
        spec.headcounts[].controller.name: *id217
        spec.headcounts[].requests: *id218
        spec.headcounts[].requests.*: *id219
        spec.headcounts[].unplaced: *id220
        spec.headcounts[].replicas: *id221
        spec.vector: *id222
        spec.vector.*: *id223
        spec.writer: *id224
        spec.policyHash: *id225
        status: *id226
        status.phase: *id227
        status.reason: *id228
        status.placed: *id229
        status.moved: *id230
        status.evicted: *id231
        status.finishedAt: *id232
        status.conditions: *id233
        status.conditions[]: *id234
        status.conditions[].type: *id235
        status.conditions[].status: *id236
        status.conditions[].reason: *id237
        status.conditions[].message: *id238
        status.conditions[].lastTransitionTime: *id239
        spec.blockSeconds: *id240
        spec.ignoredResources: *id241
        spec.ignoredResources[]: *id242
        spec.preemptsUpTo: *id243
        spec.entries[].surge: *id244
        spec.headcounts[].orSmaller: *id245
  CustomResourceDefinition planslots.bayplan.dev: *id246
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id247
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id248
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
      podgroups.scheduling.k8s.io: *id249
      podgroups.scheduling.x-k8s.io: *id250
      deviceclasses.resource.k8s.io: *id251
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id252
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id253
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id254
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id066
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id067
        kind: *id068
        metadata: *id069
        spec: *id070
        status: *id071
        status.lastRun: *id072
        status.lastRun.at: *id073
        status.lastRun.duration: *id074
        status.lastRun.mode: *id075
        status.lastRun.policyHash: *id076
        status.lastRun.summary: *id077
        status.lastRun.omitted: *id078
        status.lastRun.decisions: *id079
        status.lastRun.decisions[]: *id080
        status.lastRun.decisions[].decision: *id081
        status.lastRun.decisions[].rule: *id082
        status.lastRun.decisions[].trouble: *id083
        status.lastRun.decisions[].node: *id084
        status.lastRun.decisions[].pod: *id085
        status.lastRun.decisions[].workload: *id086
        status.lastRun.decisions[].destination: *id087
        status.lastRun.decisions[].reason: *id088
        status.lastRun.decisions[].rail: *id089
        status.lastRun.decisions[].message: *id090
        status.lastRun.decisions[].answer: *id091
        status.lastRun.refusals: *id092
        status.lastRun.refusals.*: *id093
        status.lastRun.rules: *id094
        status.lastRun.rules.*: *id095
        status.lastRun.troubles: *id096
        status.lastRun.troubles.*: *id097
        status.lastPlan: *id098
        status.lastPlan.name: *id099
        status.lastPlan.at: *id100
        status.lastPlan.trigger: *id101
        status.lastPlan.mode: *id102
        status.lastPlan.phase: *id103
        status.lastPlan.reason: *id104
        status.lastPlan.placed: *id105
        status.lastPlan.moved: *id106
        status.lastPlan.evicted: *id107
        status.totals: *id108
        status.totals.*: *id109
        status.noPlan: *id110
        status.noPlan.at: *id111
        status.noPlan.trigger: *id112
        status.noPlan.reason: *id113
        status.state: *id114
        status.cause: *id115
        status.updatedAt: *id116
        status.staleAt: *id117
        status.conditions: *id118
        status.conditions[]: *id119
        status.conditions[].type: *id120
        status.conditions[].status: *id121
        status.conditions[].reason: *id122
        status.conditions[].message: *id123
        status.conditions[].lastTransitionTime: *id124
        status.lastRun.topUsers: *id125
        status.lastRun.topUsers[]: *id126
        status.lastRun.topUsers[].node: *id127
        status.lastRun.topUsers[].pod: *id128
        status.lastRun.topUsers[].resource: *id129
        status.lastRun.topUsers[].use: *id130
        status.lastRun.topUsers[].requests: *id131
        status.lastRun.topUsers[].share: *id132
        status.consolidation: *id133
        status.consolidation.at: *id134
        status.consolidation.mode: *id135
        status.consolidation.nodeCount: *id136
        status.consolidation.moves: *id137
        status.consolidation.bound: *id138
        status.consolidation.waiting: *id139
        status.consolidation.removable: *id140
        status.consolidation.removable[]: *id141
        status.consolidation.removable[].name: *id142
        status.consolidation.removable[].moves: *id143
        status.consolidation.staying: *id144
        status.consolidation.staying[]: *id145
        status.consolidation.staying[].name: *id146
        status.consolidation.staying[].reason: *id147
        status.consolidation.staying[].message: *id148
        status.consolidation.staying[].pod: *id149
        status.consolidation.stayingByReason: *id150
        status.consolidation.stayingByReason.*: *id151
        status.consolidation.closed: *id152
        status.consolidation.closed[]: *id153
        status.consolidation.closed[].name: *id154
        status.consolidation.closed[].deadline: *id155
        status.consolidation.closed[].pods: *id156
        status.causeKind: *id157
        status.pauseChecksum: *id158
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id159
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id160
        kind: *id161
        metadata: *id162
        spec: *id163
        spec.revision: *id164
        spec.trigger: *id165
        spec.mode: *id166
        spec.hold: *id167
        spec.blocking: *id168
        spec.abort: *id169
        spec.entries: *id170
        spec.entries[]: *id171
        spec.entries[].action: *id172
        spec.entries[].namespace: *id173
        spec.entries[].pod: *id174
        spec.entries[].uid: *id175
        spec.entries[].source: *id176
        spec.entries[].target: *id177
        spec.entries[].workload: *id178
        spec.entries[].workload.kind: *id179
        spec.entries[].workload.namespace: *id180
        spec.entries[].workload.name: *id181
        spec.entries[].controller: *id182
        spec.entries[].controller.kind: *id183
        spec.entries[].controller.namespace: *id184
        spec.entries[].controller.name: *id185
        spec.entries[].requests: *id186
        spec.entries[].requests.*: *id187
        spec.entries[].hostPorts: *id188
        spec.entries[].hostPorts[]: *id189
        spec.entries[].hostPorts[].port: *id190
        spec.entries[].hostPorts[].protocol: *id191
        spec.entries[].hostPorts[].address: *id192
        spec.entries[].priority: *id193
        spec.entries[].graceSeconds: *id194
        spec.entries[].reason: *id195
        spec.quotas: *id196
        spec.quotas[]: *id197
        spec.quotas[].controller: *id198
        spec.quotas[].controller.kind: *id199
        spec.quotas[].controller.namespace: *id200
        spec.quotas[].controller.name: *id201
        spec.quotas[].node: *id202
        spec.quotas[].wanted: *id203
        spec.quotas[].requests: *id204
        spec.quotas[].requests.*: *id205
        spec.quotas[].hostPorts: *id206
        spec.quotas[].hostPorts[]: *id207
        spec.quotas[].hostPorts[].port: *id208
        spec.quotas[].hostPorts[].protocol: *id209
        spec.quotas[].hostPorts[].address: *id210
        spec.quotas[].priority: *id211
        spec.headcounts: *id212
        spec.headcounts[]: *id213
        spec.headcounts[].controller: *id214
        spec.headcounts[].controller.kind: *id215
        spec.headcounts[].controller.namespace: *id216
        spec.headcounts[].controller.name: *id217
        spec.headcounts[].requests: *id218
        spec.headcounts[].requests.*: *id219
        spec.headcounts[].unplaced: *id220
        spec.headcounts[].replicas: *id221
        spec.vector: *id222
        spec.vector.*: *id223
        spec.writer: *id224
        spec.policyHash: *id225
        status: *id226
        status.phase: *id227
        status.reason: *id228
        status.placed: *id229
        status.moved: *id230
        status.evicted: *id231
        status.finishedAt: *id232
        status.conditions: *id233
        status.conditions[]: *id234
        status.conditions[].type: *id235
        status.conditions[].status: *id236
        status.conditions[].reason: *id237
        status.conditions[].message: *id238
        status.conditions[].lastTransitionTime: *id239
        spec.blockSeconds: *id240
        spec.ignoredResources: *id241
        spec.ignoredResources[]: *id242
        spec.preemptsUpTo: *id243
        spec.entries[].surge: *id244
        spec.headcounts[].orSmaller: *id245
  CustomResourceDefinition planslots.bayplan.dev: *id246
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id247
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id248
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
      podgroups.scheduling.k8s.io: *id249
      podgroups.scheduling.x-k8s.io: *id250
      deviceclasses.resource.k8s.io: *id251
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id252
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id253
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id254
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id066
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id067
        kind: *id068
        metadata: *id069
        spec: *id070
        status: *id071
        status.lastRun: *id072
        status.lastRun.at: *id073
        status.lastRun.duration: *id074
        status.lastRun.mode: *id075
        status.lastRun.policyHash: *id076
        status.lastRun.summary: *id077
        status.lastRun.omitted: *id078
        status.lastRun.decisions: *id079
        status.lastRun.decisions[]: *id080
        status.lastRun.decisions[].decision: *id081
        status.lastRun.decisions[].rule: *id082
        status.lastRun.decisions[].trouble: *id083
        status.lastRun.decisions[].node: *id084
        status.lastRun.decisions[].pod: *id085
        status.lastRun.decisions[].workload: *id086
        status.lastRun.decisions[].destination: *id087
        status.lastRun.decisions[].reason: *id088
        status.lastRun.decisions[].rail: *id089
        status.lastRun.decisions[].message: *id090
        status.lastRun.decisions[].answer: *id091
        status.lastRun.refusals: *id092
        status.lastRun.refusals.*: *id093
        status.lastRun.rules: *id094
        status.lastRun.rules.*: *id095
        status.lastRun.troubles: *id096
        status.lastRun.troubles.*: *id097
        status.lastPlan: *id098
        status.lastPlan.name: *id099
        status.lastPlan.at: *id100
        status.lastPlan.trigger: *id101
        status.lastPlan.mode: *id102
        status.lastPlan.phase: *id103
        status.lastPlan.reason: *id104
        status.lastPlan.placed: *id105
        status.lastPlan.moved: *id106
        status.lastPlan.evicted: *id107
        status.totals: *id108
        status.totals.*: *id109
        status.noPlan: *id110
        status.noPlan.at: *id111
        status.noPlan.trigger: *id112
        status.noPlan.reason: *id113
        status.state: *id114
        status.cause: *id115
        status.updatedAt: *id116
        status.staleAt: *id117
        status.conditions: *id118
        status.conditions[]: *id119
        status.conditions[].type: *id120
        status.conditions[].status: *id121
        status.conditions[].reason: *id122
        status.conditions[].message: *id123
        status.conditions[].lastTransitionTime: *id124
        status.lastRun.topUsers: *id125
        status.lastRun.topUsers[]: *id126
        status.lastRun.topUsers[].node: *id127
        status.lastRun.topUsers[].pod: *id128
        status.lastRun.topUsers[].resource: *id129
        status.lastRun.topUsers[].use: *id130
        status.lastRun.topUsers[].requests: *id131
        status.lastRun.topUsers[].share: *id132
        status.consolidation: *id133
        status.consolidation.at: *id134
        status.consolidation.mode: *id135
        status.consolidation.nodeCount: *id136
        status.consolidation.moves: *id137
        status.consolidation.bound: *id138
        status.consolidation.waiting: *id139
        status.consolidation.removable: *id140
        status.consolidation.removable[]: *id141
        status.consolidation.removable[].name: *id142
        status.consolidation.removable[].moves: *id143
        status.consolidation.staying: *id144
        status.consolidation.staying[]: *id145
        status.consolidation.staying[].name: *id146
        status.consolidation.staying[].reason: *id147
        status.consolidation.staying[].message: *id148
        status.consolidation.staying[].pod: *id149
        status.consolidation.stayingByReason: *id150
        status.consolidation.stayingByReason.*: *id151
        status.consolidation.closed: *id152
        status.consolidation.closed[]: *id153
        status.consolidation.closed[].name: *id154
        status.consolidation.closed[].deadline: *id155
        status.consolidation.closed[].pods: *id156
        status.causeKind: *id157
        status.pauseChecksum: *id158
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id159
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id160
        kind: *id161
        metadata: *id162
        spec: *id163
        spec.revision: *id164
        spec.trigger: *id165
        spec.mode: *id166
        spec.hold: *id167
        spec.blocking: *id168
        spec.abort: *id169
        spec.entries: *id170
        spec.entries[]: *id171
        spec.entries[].action: *id172
        spec.entries[].namespace: *id173
        spec.entries[].pod: *id174
        spec.entries[].uid: *id175
        spec.entries[].source: *id176
        spec.entries[].target: *id177
        spec.entries[].workload: *id178
        spec.entries[].workload.kind: *id179
        spec.entries[].workload.namespace: *id180
        spec.entries[].workload.name: *id181
        spec.entries[].controller: *id182
        spec.entries[].controller.kind: *id183
        spec.entries[].controller.namespace: *id184
        spec.entries[].controller.name: *id185
        spec.entries[].requests: *id186
        spec.entries[].requests.*: *id187
        spec.entries[].hostPorts: *id188
        spec.entries[].hostPorts[]: *id189
        spec.entries[].hostPorts[].port: *id190
        spec.entries[].hostPorts[].protocol: *id191
        spec.entries[].hostPorts[].address: *id192
        spec.entries[].priority: *id193
        spec.entries[].graceSeconds: *id194
        spec.entries[].reason: *id195
        spec.quotas: *id196
        spec.quotas[]: *id197
        spec.quotas[].controller: *id198
        spec.quotas[].controller.kind: *id199
        spec.quotas[].controller.namespace: *id200
        spec.quotas[].controller.name: *id201
        spec.quotas[].node: *id202
        spec.quotas[].wanted: *id203
        spec.quotas[].requests: *id204
        spec.quotas[].requests.*: *id205
        spec.quotas[].hostPorts: *id206
        spec.quotas[].hostPorts[]: *id207
        spec.quotas[].hostPorts[].port: *id208
        spec.quotas[].hostPorts[].protocol: *id209
        spec.quotas[].hostPorts[].address: *id210
        spec.quotas[].priority: *id211
        spec.headcounts: *id212
        spec.headcounts[]: *id213
        spec.headcounts[].controller: *id214
        spec.headcounts[].controller.kind: *id215
        spec.headcounts[].controller.namespace: *id216
        spec.headcounts[].controller.name: *id217
        spec.headcounts[].requests: *id218
        spec.headcounts[].requests.*: *id219
        spec.headcounts[].unplaced: *id220
        spec.headcounts[].replicas: *id221
        spec.vector: *id222
        spec.vector.*: *id223
        spec.writer: *id224
        spec.policyHash: *id225
        status: *id226
        status.phase: *id227
        status.reason: *id228
        status.placed: *id229
        status.moved: *id230
        status.evicted: *id231
        status.finishedAt: *id232
        status.conditions: *id233
        status.conditions[]: *id234
        status.conditions[].type: *id235
        status.conditions[].status: *id236
        status.conditions[].reason: *id237
        status.conditions[].message: *id238
        status.conditions[].lastTransitionTime: *id239
        spec.blockSeconds: *id240
        spec.ignoredResources: *id241
        spec.ignoredResources[]: *id242
        spec.preemptsUpTo: *id243
        spec.entries[].surge: *id244
        spec.headcounts[].orSmaller: *id245
  CustomResourceDefinition planslots.bayplan.dev: *id246
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id247
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id248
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
      podgroups.scheduling.k8s.io: *id249
      podgroups.scheduling.x-k8s.io: *id250
      deviceclasses.resource.k8s.io: *id251
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id252
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id254
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: *id255
    containers:
      kube-scheduler: *id256
      extender:
        command: extender run
        flags: *id257
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: *id258
        probes: *id259
        mounts: *id260
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: *id261
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: *id262
  ClusterRoleBinding bayplan-scheduler-as-extender: *id003
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: *id263
  RoleBinding bayplan-system/bayplan-scheduler: *id264
  RoleBinding kube-system/bayplan-scheduler-authentication: *id265
  ConfigMap bayplan-system/bayplan-scheduler-configuration: *id266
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
components/plan-nominate:
  ClusterRole bayplan-plan-nominate:
    rules:
      pods/status: [patch]
  ClusterRoleBinding bayplan-plan-nominate:
    role: bayplan-plan-nominate
    subjects: [bayplan-descheduler]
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
    names: &id270 {plural: evictionrecords, singular: evictionrecord, kind: EvictionRecord, listKind: EvictionRecordList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id271 {type: string}
        kind: &id272 {type: string}
        metadata: &id273 {type: object}
        spec: &id274 {type: object, required: true}
        spec.pod: &id275 {type: object, required: true}
        spec.pod.namespace: &id276 {type: string, required: true}
        spec.pod.name: &id277 {type: string, required: true}
        spec.pod.uid: &id278 {type: string, required: true}
        spec.node: &id279 {type: string, required: true}
        spec.workload: &id280 {type: object}
        spec.workload.kind: &id281 {type: string, required: true}
        spec.workload.namespace: &id282 {type: string, required: true}
        spec.workload.name: &id283 {type: string, required: true}
        spec.controller: &id284 {type: object}
        spec.controller.kind: &id285 {type: string, required: true}
        spec.controller.namespace: &id286 {type: string, required: true}
        spec.controller.name: &id287 {type: string, required: true}
        spec.rule: &id288 {type: string, required: true}
        spec.reason: &id289 {type: string, required: true}
        spec.destination: &id290 {type: string}
        spec.alternatives: &id291 {type: array}
        spec.alternatives[]: &id292 {type: string}
        spec.evidence: &id293 {type: object}
        spec.evidence.*: &id294 {type: number}
        spec.mode: &id295
          type: enum
          choices: [observe, enforce]
        spec.writer: &id296 {type: string}
        spec.policyHash: &id297 {type: string}
        status: &id298 {type: object}
        status.state: &id299 {type: string}
        status.answer: &id300 {type: string}
        status.endedAt: &id301 {type: number}
        status.landing: &id302 {type: string}
        status.replacement: &id303 {type: object}
        status.replacement.name: &id304 {type: string}
        status.replacement.uid: &id305 {type: string}
        status.node: &id306 {type: string}
        status.readyAt: &id307 {type: number}
        status.before: &id308 {type: object}
        status.before.*: &id309 {type: number}
        status.after: &id310 {type: object}
        status.after.*: &id311 {type: number}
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id312 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id313 {type: string}
        kind: &id314 {type: string}
        metadata: &id315 {type: object}
        spec: &id316 {type: object}
        status: &id317 {type: object}
        status.state: *id114
        status.cause: *id115
        status.updatedAt: *id116
        status.staleAt: *id117
        status.conditions: *id118
        status.conditions[]: *id119
        status.conditions[].type: *id120
        status.conditions[].status: *id121
        status.conditions[].reason: *id122
        status.conditions[].message: *id123
        status.conditions[].lastTransitionTime: *id124
        status.lastRun: &id318 {type: object}
        status.lastRun.at: &id319 {type: string}
        status.lastRun.duration: &id320 {type: number}
        status.lastRun.mode: &id321 {type: string}
        status.lastRun.policyHash: &id322 {type: string}
        status.lastRun.summary: &id323 {type: string}
        status.lastRun.omitted: &id324 {type: integer}
        status.lastRun.decisions: &id325 {type: array}
        status.lastRun.decisions[]: &id326 {type: object}
        status.lastRun.decisions[].decision: &id327 {type: string}
        status.lastRun.decisions[].rule: &id328 {type: string}
        status.lastRun.decisions[].trouble: &id329 {type: string}
        status.lastRun.decisions[].node: &id330 {type: string}
        status.lastRun.decisions[].pod: &id331 {type: string}
        status.lastRun.decisions[].workload: &id332 {type: string}
        status.lastRun.decisions[].destination: &id333 {type: string}
        status.lastRun.decisions[].reason: &id334 {type: string}
        status.lastRun.decisions[].rail: &id335 {type: string}
        status.lastRun.decisions[].message: &id336 {type: string}
        status.lastRun.decisions[].answer: &id337 {type: string}
        status.lastRun.refusals: &id338 {type: object}
        status.lastRun.refusals.*: &id339 {type: integer}
        status.lastRun.rules: &id340 {type: object}
        status.lastRun.rules.*: &id341 {type: integer}
        status.lastRun.troubles: &id342 {type: object}
        status.lastRun.troubles.*: &id343 {type: string}
        status.lastRun.topUsers: *id125
        status.lastRun.topUsers[]: *id126
        status.lastRun.topUsers[].node: *id127
        status.lastRun.topUsers[].pod: *id128
        status.lastRun.topUsers[].resource: *id129
        status.lastRun.topUsers[].use: *id130
        status.lastRun.topUsers[].requests: *id131
        status.lastRun.topUsers[].share: *id132
        status.lastPlan: &id344 {type: object}
        status.lastPlan.name: &id345 {type: string}
        status.lastPlan.at: &id346 {type: string}
        status.lastPlan.trigger: &id347 {type: string}
        status.lastPlan.mode: &id348 {type: string}
        status.lastPlan.phase: &id349 {type: string}
        status.lastPlan.reason: &id350 {type: string}
        status.lastPlan.placed: &id351 {type: string}
        status.lastPlan.moved: &id352 {type: string}
        status.lastPlan.evicted: &id353 {type: string}
        status.noPlan: &id354 {type: object}
        status.noPlan.at: &id355 {type: string}
        status.noPlan.trigger: &id356 {type: string}
        status.noPlan.reason: &id357 {type: string}
        status.consolidation: *id133
        status.consolidation.at: *id134
        status.consolidation.mode: *id135
        status.consolidation.nodeCount: *id136
        status.consolidation.moves: *id137
        status.consolidation.bound: *id138
        status.consolidation.waiting: *id139
        status.consolidation.removable: *id140
        status.consolidation.removable[]: *id141
        status.consolidation.removable[].name: *id142
        status.consolidation.removable[].moves: *id143
        status.consolidation.staying: *id144
        status.consolidation.staying[]: *id145
        status.consolidation.staying[].name: *id146
        status.consolidation.staying[].reason: *id147
        status.consolidation.staying[].message: *id148
        status.consolidation.staying[].pod: *id149
        status.consolidation.stayingByReason: *id150
        status.consolidation.stayingByReason.*: *id151
        status.consolidation.closed: *id152
        status.consolidation.closed[]: *id153
        status.consolidation.closed[].name: *id154
        status.consolidation.closed[].deadline: *id155
        status.consolidation.closed[].pods: *id156
        status.totals: &id358 {type: object}
        status.totals.*: &id359 {type: integer}
        status.causeKind: *id157
        status.pauseChecksum: *id158
  CustomResourceDefinition placementplans.bayplan.dev: &id360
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
        spec.preemptsUpTo: *id243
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
        spec.entries[].surge: *id244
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
        spec.headcounts[].orSmaller: *id245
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
  CustomResourceDefinition planslots.bayplan.dev: &id361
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
  ClusterRoleBinding bayplan-extender: &id267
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
  RoleBinding bayplan-system/bayplan-extender: *id267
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
  ClusterRoleBinding bayplan-descheduler: &id268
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
  RoleBinding bayplan-system/bayplan-descheduler: *id268
  CronJob bayplan-system/bayplan-descheduler: &id362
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
  ConfigMap bayplan-system/bayplan-policy: &id363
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
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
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
  ClusterRoleBinding bayplan-scheduler-as-extender: &id269
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id269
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
overlays/descheduler:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev:
    names: *id270
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id271
        kind: *id272
        metadata: *id273
        spec: *id274
        spec.pod: *id275
        spec.pod.namespace: *id276
        spec.pod.name: *id277
        spec.pod.uid: *id278
        spec.node: *id279
        spec.workload: *id280
        spec.workload.kind: *id281
        spec.workload.namespace: *id282
        spec.workload.name: *id283
        spec.controller: *id284
        spec.controller.kind: *id285
        spec.controller.namespace: *id286
        spec.controller.name: *id287
        spec.rule: *id288
        spec.reason: *id289
        spec.destination: *id290
        spec.alternatives: *id291
        spec.alternatives[]: *id292
        spec.evidence: *id293
        spec.evidence.*: *id294
        spec.mode: *id295
        spec.writer: *id296
        spec.policyHash: *id297
        status: *id298
        status.state: *id299
        status.answer: *id300
        status.endedAt: *id301
        status.landing: *id302
        status.replacement: *id303
        status.replacement.name: *id304
        status.replacement.uid: *id305
        status.node: *id306
        status.readyAt: *id307
        status.before: *id308
        status.before.*: *id309
        status.after: *id310
        status.after.*: *id311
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id312
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id313
        kind: *id314
        metadata: *id315
        spec: *id316
        status: *id317
        status.state: *id114
        status.cause: *id115
        status.updatedAt: *id116
        status.staleAt: *id117
        status.conditions: *id118
        status.conditions[]: *id119
        status.conditions[].type: *id120
        status.conditions[].status: *id121
        status.conditions[].reason: *id122
        status.conditions[].message: *id123
        status.conditions[].lastTransitionTime: *id124
        status.lastRun: *id318
        status.lastRun.at: *id319
        status.lastRun.duration: *id320
        status.lastRun.mode: *id321
        status.lastRun.policyHash: *id322
        status.lastRun.summary: *id323
        status.lastRun.omitted: *id324
        status.lastRun.decisions: *id325
        status.lastRun.decisions[]: *id326
        status.lastRun.decisions[].decision: *id327
        status.lastRun.decisions[].rule: *id328
        status.lastRun.decisions[].trouble: *id329
        status.lastRun.decisions[].node: *id330
        status.lastRun.decisions[].pod: *id331
        status.lastRun.decisions[].workload: *id332
        status.lastRun.decisions[].destination: *id333
        status.lastRun.decisions[].reason: *id334
        status.lastRun.decisions[].rail: *id335
        status.lastRun.decisions[].message: *id336
        status.lastRun.decisions[].answer: *id337
        status.lastRun.refusals: *id338
        status.lastRun.refusals.*: *id339
        status.lastRun.rules: *id340
        status.lastRun.rules.*: *id341
        status.lastRun.troubles: *id342
        status.lastRun.troubles.*: *id343
        status.lastRun.topUsers: *id125
        status.lastRun.topUsers[]: *id126
        status.lastRun.topUsers[].node: *id127
        status.lastRun.topUsers[].pod: *id128
        status.lastRun.topUsers[].resource: *id129
        status.lastRun.topUsers[].use: *id130
        status.lastRun.topUsers[].requests: *id131
        status.lastRun.topUsers[].share: *id132
        status.lastPlan: *id344
        status.lastPlan.name: *id345
        status.lastPlan.at: *id346
        status.lastPlan.trigger: *id347
        status.lastPlan.mode: *id348
        status.lastPlan.phase: *id349
        status.lastPlan.reason: *id350
        status.lastPlan.placed: *id351
        status.lastPlan.moved: *id352
        status.lastPlan.evicted: *id353
        status.noPlan: *id354
        status.noPlan.at: *id355
        status.noPlan.trigger: *id356
        status.noPlan.reason: *id357
        status.consolidation: *id133
        status.consolidation.at: *id134
        status.consolidation.mode: *id135
        status.consolidation.nodeCount: *id136
        status.consolidation.moves: *id137
        status.consolidation.bound: *id138
        status.consolidation.waiting: *id139
        status.consolidation.removable: *id140
        status.consolidation.removable[]: *id141
        status.consolidation.removable[].name: *id142
        status.consolidation.removable[].moves: *id143
        status.consolidation.staying: *id144
        status.consolidation.staying[]: *id145
        status.consolidation.staying[].name: *id146
        status.consolidation.staying[].reason: *id147
        status.consolidation.staying[].message: *id148
        status.consolidation.staying[].pod: *id149
        status.consolidation.stayingByReason: *id150
        status.consolidation.stayingByReason.*: *id151
        status.consolidation.closed: *id152
        status.consolidation.closed[]: *id153
        status.consolidation.closed[].name: *id154
        status.consolidation.closed[].deadline: *id155
        status.consolidation.closed[].pods: *id156
        status.totals: *id358
        status.totals.*: *id359
        status.causeKind: *id157
        status.pauseChecksum: *id158
  CustomResourceDefinition placementplans.bayplan.dev: *id360
  CustomResourceDefinition planslots.bayplan.dev: *id361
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
  ClusterRoleBinding bayplan-descheduler: *id268
  Role bayplan-system/bayplan-descheduler:
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, patch]
      planslots.bayplan.dev: [get, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id268
  CronJob bayplan-system/bayplan-descheduler: *id362
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id363
components/consolidation:
  ValidatingAdmissionPolicy bayplan-consolidation: {}
  ValidatingAdmissionPolicyBinding bayplan-consolidation: {}
  ClusterRole bayplan-consolidation:
    rules:
      nodes: [patch]
  ClusterRoleBinding bayplan-consolidation:
    role: bayplan-consolidation
    subjects: [bayplan-descheduler]
overlays/webhook:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev: &id366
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
        status.surge.replicas: *id061
        status.surge.added: *id062
        status.surge.standby: *id063
        status.surge.calledAt: *id064
        status.surge.stalled: *id065
  CustomResourceDefinition deschedulerreports.bayplan.dev: &id367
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
        status.causeKind: *id157
        status.pauseChecksum: *id158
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
  CustomResourceDefinition placementplans.bayplan.dev: &id368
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
  CustomResourceDefinition planslots.bayplan.dev: &id369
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
  ClusterRole bayplan-descheduler: &id371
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
  ClusterRoleBinding bayplan-descheduler: &id364
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id372
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id364
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: &id373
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
  RoleBinding bayplan-system/bayplan-steering-certificates: &id365
    role: bayplan-steering-certificates
    subjects: [bayplan-steering]
  ClusterRole bayplan-steering-certificates:
    rules:
      mutatingwebhookconfigurations.admissionregistration.k8s.io bayplan-steering: [get, patch]
  ClusterRoleBinding bayplan-steering-certificates: *id365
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
  Service bayplan-system/bayplan-steering: &id380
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
  ClusterRole bayplan-surge: &id375
    rules:
      pods: [patch]
      services: [list]
      resourcequotas: [list]
      networkpolicies.networking.k8s.io: [list]
  ClusterRoleBinding bayplan-surge: &id376
    role: bayplan-surge
    subjects: [bayplan-descheduler]
overlays/without-enrolment:
  Namespace bayplan-system: {}
  CustomResourceDefinition evictionrecords.bayplan.dev: *id366
  CustomResourceDefinition deschedulerreports.bayplan.dev: *id367
  CustomResourceDefinition placementplans.bayplan.dev: *id368
  CustomResourceDefinition planslots.bayplan.dev: *id369
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: &id381
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id370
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
  RoleBinding bayplan-system/bayplan-extender: *id370
  ServiceAccount bayplan-system/bayplan-descheduler: {}
  ClusterRole bayplan-descheduler: *id371
  ClusterRoleBinding bayplan-descheduler: *id364
  Role bayplan-system/bayplan-descheduler: *id372
  RoleBinding bayplan-system/bayplan-descheduler: *id364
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
  ConfigMap bayplan-system/bayplan-policy: *id373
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
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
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
  ClusterRoleBinding bayplan-scheduler-as-extender: &id374
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id374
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
  ClusterRole bayplan-surge: *id375
  ClusterRoleBinding bayplan-surge: *id376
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
  ClusterRoleBinding bayplan-webhook: &id377
    role: bayplan-webhook
    subjects: [bayplan-webhook]
  Role bayplan-system/bayplan-webhook:
    rules:
      evictionholds.bayplan.dev: [get, list, watch, create, patch]
      leases.coordination.k8s.io: [list, watch]
  RoleBinding bayplan-system/bayplan-webhook: *id377
  ClusterRole bayplan-drains:
    rules:
      nodes: [get]
  ClusterRoleBinding bayplan-drains: &id378
    role: bayplan-drains
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-drains:
    rules:
      evictionholds.bayplan.dev: [get, list, watch, patch, delete]
  RoleBinding bayplan-system/bayplan-drains: *id378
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
  RoleBinding bayplan-system/bayplan-webhook-certificates: &id379
    role: bayplan-webhook-certificates
    subjects: [bayplan-webhook]
  ClusterRole bayplan-webhook-certificates:
    rules:
      validatingwebhookconfigurations.admissionregistration.k8s.io bayplan-drains: [get, patch]
  ClusterRoleBinding bayplan-webhook-certificates: *id379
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
  Service bayplan-system/bayplan-webhook: *id380
  NetworkPolicy bayplan-system/bayplan-webhook: {}
  FlowSchema bayplan-drains: {}
  ValidatingWebhookConfiguration bayplan-drains: {evictions.bayplan.dev: service name bayplan-webhook namespace bayplan-system port 443 path /evictions failurePolicy
      Ignore}
components/page-deployment:
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id381
  ClusterRoleBinding bayplan-extender: *id370
  Role bayplan-system/bayplan-extender:
    rules:
      evictionrecords.bayplan.dev: [list, watch]
      deschedulerreports.bayplan.dev: [list, watch]
      placementplans.bayplan.dev: [list, watch]
      planslots.bayplan.dev: [list, watch]
      leases.coordination.k8s.io bayplan-descheduler: [list, watch]
  RoleBinding bayplan-system/bayplan-extender: *id370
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
components/surge-extended:
  ValidatingAdmissionPolicy bayplan-surge: {}
  ValidatingAdmissionPolicyBinding bayplan-surge: {}
  ClusterRole bayplan-surge: *id375
  ClusterRoleBinding bayplan-surge: *id376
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
