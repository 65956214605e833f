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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id061 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id062 {type: string}
        kind: &id063 {type: string}
        metadata: &id064 {type: object}
        spec: &id065 {type: object}
        status: &id066 {type: object}
        status.lastRun: &id067 {type: object}
        status.lastRun.at: &id068 {type: string}
        status.lastRun.duration: &id069 {type: number}
        status.lastRun.mode: &id070 {type: string}
        status.lastRun.policyHash: &id071 {type: string}
        status.lastRun.summary: &id072 {type: string}
        status.lastRun.omitted: &id073 {type: integer}
        status.lastRun.decisions: &id074 {type: array}
        status.lastRun.decisions[]: &id075 {type: object}
        status.lastRun.decisions[].decision: &id076 {type: string}
        status.lastRun.decisions[].rule: &id077 {type: string}
        status.lastRun.decisions[].trouble: &id078 {type: string}
        status.lastRun.decisions[].node: &id079 {type: string}
        status.lastRun.decisions[].pod: &id080 {type: string}
        status.lastRun.decisions[].workload: &id081 {type: string}
        status.lastRun.decisions[].destination: &id082 {type: string}
        status.lastRun.decisions[].reason: &id083 {type: string}
        status.lastRun.decisions[].rail: &id084 {type: string}
        status.lastRun.decisions[].message: &id085 {type: string}
        status.lastRun.decisions[].answer: &id086 {type: string}
        status.lastRun.refusals: &id087 {type: object}
        status.lastRun.refusals.*: &id088 {type: integer}
        status.lastRun.rules: &id089 {type: object}
        status.lastRun.rules.*: &id090 {type: integer}
        status.lastRun.troubles: &id091 {type: object}
        status.lastRun.troubles.*: &id092 {type: string}
        status.lastPlan: &id093 {type: object}
        status.lastPlan.name: &id094 {type: string}
        status.lastPlan.at: &id095 {type: string}
        status.lastPlan.trigger: &id096 {type: string}
        status.lastPlan.mode: &id097 {type: string}
        status.lastPlan.phase: &id098 {type: string}
        status.lastPlan.reason: &id099 {type: string}
        status.lastPlan.placed: &id100 {type: string}
        status.lastPlan.moved: &id101 {type: string}
        status.lastPlan.evicted: &id102 {type: string}
        status.totals: &id103 {type: object}
        status.totals.*: &id104 {type: integer}
        status.noPlan: &id105 {type: object}
        status.noPlan.at: &id106 {type: string}
        status.noPlan.trigger: &id107 {type: string}
        status.noPlan.reason: &id108 {type: string}
        status.state: &id109 {type: string}
        status.cause: &id110 {type: string}
        status.updatedAt: &id111 {type: string}
        status.staleAt: &id112 {type: string}
        status.conditions: &id113 {type: array}
        status.conditions[]: &id114 {type: object}
        status.conditions[].type: &id115 {type: string, required: true}
        status.conditions[].status: &id116 {type: string, required: true}
        status.conditions[].reason: &id117 {type: string}
        status.conditions[].message: &id118 {type: string}
        status.conditions[].lastTransitionTime: &id119 {type: string}
        status.lastRun.topUsers: &id120 {type: array}
        status.lastRun.topUsers[]: &id121 {type: object}
        status.lastRun.topUsers[].node: &id122 {type: string, required: true}
        status.lastRun.topUsers[].pod: &id123 {type: string, required: true}
        status.lastRun.topUsers[].resource: &id124 {type: string, required: true}
        status.lastRun.topUsers[].use: &id125 {type: number}
        status.lastRun.topUsers[].requests: &id126 {type: number}
        status.lastRun.topUsers[].share: &id127 {type: number}
        status.consolidation: &id128 {type: object}
        status.consolidation.at: &id129 {type: string}
        status.consolidation.mode: &id130 {type: string}
        status.consolidation.nodeCount: &id131 {type: integer}
        status.consolidation.moves: &id132 {type: integer}
        status.consolidation.bound: &id133 {type: integer}
        status.consolidation.waiting: &id134 {type: string}
        status.consolidation.removable: &id135 {type: array}
        status.consolidation.removable[]: &id136 {type: object}
        status.consolidation.removable[].name: &id137 {type: string}
        status.consolidation.removable[].moves: &id138 {type: integer}
        status.consolidation.staying: &id139 {type: array}
        status.consolidation.staying[]: &id140 {type: object}
        status.consolidation.staying[].name: &id141 {type: string}
        status.consolidation.staying[].reason: &id142 {type: string}
        status.consolidation.staying[].message: &id143 {type: string}
        status.consolidation.staying[].pod: &id144 {type: string}
        status.consolidation.stayingByReason: &id145 {type: object}
        status.consolidation.stayingByReason.*: &id146 {type: integer}
        status.consolidation.closed: &id147 {type: array}
        status.consolidation.closed[]: &id148 {type: object}
        status.consolidation.closed[].name: &id149 {type: string}
        status.consolidation.closed[].deadline: &id150 {type: string}
        status.consolidation.closed[].pods: &id151 {type: integer}
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id152 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id153 {type: string}
        kind: &id154 {type: string}
        metadata: &id155 {type: object}
        spec: &id156 {type: object, required: true}
        spec.revision: &id157 {type: integer, required: true}
        spec.trigger: &id158 {type: string}
        spec.mode: &id159
          type: enum
          choices: [observe, enforce]
        spec.hold: &id160 {type: string}
        spec.blocking: &id161 {type: boolean}
        spec.abort: &id162 {type: string}
        spec.entries: &id163 {type: array}
        spec.entries[]: &id164 {type: object}
        spec.entries[].action: &id165
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id166 {type: string, required: true}
        spec.entries[].pod: &id167 {type: string, required: true}
        spec.entries[].uid: &id168 {type: string, required: true}
        spec.entries[].source: &id169 {type: string}
        spec.entries[].target: &id170 {type: string}
        spec.entries[].workload: &id171 {type: object}
        spec.entries[].workload.kind: &id172 {type: string, required: true}
        spec.entries[].workload.namespace: &id173 {type: string, required: true}
        spec.entries[].workload.name: &id174 {type: string, required: true}
        spec.entries[].controller: &id175 {type: object}
        spec.entries[].controller.kind: &id176 {type: string, required: true}
        spec.entries[].controller.namespace: &id177 {type: string, required: true}
        spec.entries[].controller.name: &id178 {type: string, required: true}
        spec.entries[].requests: &id179 {type: object}
        spec.entries[].requests.*: &id180 {type: string}
        spec.entries[].hostPorts: &id181 {type: array}
        spec.entries[].hostPorts[]: &id182 {type: object}
        spec.entries[].hostPorts[].port: &id183 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id184 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id185 {type: string, required: true}
        spec.entries[].priority: &id186 {type: integer}
        spec.entries[].graceSeconds: &id187 {type: number}
        spec.entries[].reason: &id188 {type: string}
        spec.quotas: &id189 {type: array}
        spec.quotas[]: &id190 {type: object}
        spec.quotas[].controller: &id191 {type: object, required: true}
        spec.quotas[].controller.kind: &id192 {type: string, required: true}
        spec.quotas[].controller.namespace: &id193 {type: string, required: true}
        spec.quotas[].controller.name: &id194 {type: string, required: true}
        spec.quotas[].node: &id195 {type: string, required: true}
        spec.quotas[].wanted: &id196 {type: integer, required: true}
        spec.quotas[].requests: &id197 {type: object}
        spec.quotas[].requests.*: &id198 {type: string}
        spec.quotas[].hostPorts: &id199 {type: array}
        spec.quotas[].hostPorts[]: &id200 {type: object}
        spec.quotas[].hostPorts[].port: &id201 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id202 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id203 {type: string, required: true}
        spec.quotas[].priority: &id204 {type: integer}
        spec.headcounts: &id205 {type: array}
        spec.headcounts[]: &id206 {type: object}
        spec.headcounts[].controller: &id207 {type: object, required: true}
        spec.headcounts[].controller.kind: &id208 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id209 {type: string, required: true}
        spec.headcounts[].controller.name: &id210 {type: string, required: true}
        spec.headcounts[].requests: &id211 {type: object}
        spec.headcounts[].requests.*: &id212 {type: string}
        spec.headcounts[].unplaced: &id213 {type: integer, required: true}
        spec.headcounts[].replicas: &id214 {type: integer}
        spec.vector: &id215 {type: object}
        spec.vector.*: &id216 {type: integer}
        spec.writer: &id217 {type: string}
        spec.policyHash: &id218 {type: string}
        status: &id219 {type: object}
        status.phase: &id220 {type: string}
        status.reason: &id221 {type: string}
        status.placed: &id222 {type: string}
        status.moved: &id223 {type: string}
        status.evicted: &id224 {type: string}
        status.finishedAt: &id225 {type: string}
        status.conditions: &id226 {type: array}
        status.conditions[]: &id227 {type: object}
        status.conditions[].type: &id228 {type: string, required: true}
        status.conditions[].status: &id229 {type: string, required: true}
        status.conditions[].reason: &id230 {type: string}
        status.conditions[].message: &id231 {type: string}
        status.conditions[].lastTransitionTime: &id232 {type: string, required: true}
        spec.blockSeconds: &id233 {type: number}
        spec.ignoredResources: &id234 {type: array}
        spec.ignoredResources[]: &id235 {type: string}
        spec.preemptsUpTo: &id236 {type: integer}
        spec.entries[].surge: &id237 {type: boolean}
        spec.headcounts[].orSmaller: &id238 {type: boolean}
  CustomResourceDefinition planslots.bayplan.dev: &id239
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
  ClusterRole bayplan-extender: &id240
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id001
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender: &id241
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
      podgroups.scheduling.k8s.io: &id242 [list, watch]
      podgroups.scheduling.x-k8s.io: &id243 [list, watch]
      deviceclasses.resource.k8s.io: &id244 [list, watch]
  ClusterRoleBinding bayplan-descheduler: &id002
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id245
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: &id246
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
  ConfigMap bayplan-system/bayplan-policy: &id247
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: &id248 {scheduler-configuration: configMap name bayplan-scheduler-configuration, policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      kube-scheduler: &id249
        command: kube-scheduler
        flags: {--config: /etc/kube-scheduler/config.yaml}
        variables: {}
        ports: {scheduler: 10259}
        probes: {livenessProbe: path /livez port scheduler scheme HTTPS, readinessProbe: path /readyz port scheduler scheme HTTPS}
        mounts: {/etc/kube-scheduler: scheduler-configuration}
      extender:
        command: extender run
        flags: &id250 {--host: 127.0.0.1, --port: '8888', --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: &id251 {admin: 8889}
        probes: &id252 {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: &id253 {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: &id254
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: &id255
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id003
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: &id256
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler: &id257
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  RoleBinding kube-system/bayplan-scheduler-authentication: &id258
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration: &id259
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id061
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id062
        kind: *id063
        metadata: *id064
        spec: *id065
        status: *id066
        status.lastRun: *id067
        status.lastRun.at: *id068
        status.lastRun.duration: *id069
        status.lastRun.mode: *id070
        status.lastRun.policyHash: *id071
        status.lastRun.summary: *id072
        status.lastRun.omitted: *id073
        status.lastRun.decisions: *id074
        status.lastRun.decisions[]: *id075
        status.lastRun.decisions[].decision: *id076
        status.lastRun.decisions[].rule: *id077
        status.lastRun.decisions[].trouble: *id078
        status.lastRun.decisions[].node: *id079
        status.lastRun.decisions[].pod: *id080
        status.lastRun.decisions[].workload: *id081
        status.lastRun.decisions[].destination: *id082
        status.lastRun.decisions[].reason: *id083
        status.lastRun.decisions[].rail: *id084
        status.lastRun.decisions[].message: *id085
        status.lastRun.decisions[].answer: *id086
        status.lastRun.refusals: *id087
        status.lastRun.refusals.*: *id088
        status.lastRun.rules: *id089
        status.lastRun.rules.*: *id090
        status.lastRun.troubles: *id091
        status.lastRun.troubles.*: *id092
        status.lastPlan: *id093
        status.lastPlan.name: *id094
        status.lastPlan.at: *id095
        status.lastPlan.trigger: *id096
        status.lastPlan.mode: *id097
        status.lastPlan.phase: *id098
        status.lastPlan.reason: *id099
        status.lastPlan.placed: *id100
        status.lastPlan.moved: *id101
        status.lastPlan.evicted: *id102
        status.totals: *id103
        status.totals.*: *id104
        status.noPlan: *id105
        status.noPlan.at: *id106
        status.noPlan.trigger: *id107
        status.noPlan.reason: *id108
        status.state: *id109
        status.cause: *id110
        status.updatedAt: *id111
        status.staleAt: *id112
        status.conditions: *id113
        status.conditions[]: *id114
        status.conditions[].type: *id115
        status.conditions[].status: *id116
        status.conditions[].reason: *id117
        status.conditions[].message: *id118
        status.conditions[].lastTransitionTime: *id119
        status.lastRun.topUsers: *id120
        status.lastRun.topUsers[]: *id121
        status.lastRun.topUsers[].node: *id122
        status.lastRun.topUsers[].pod: *id123
        status.lastRun.topUsers[].resource: *id124
        status.lastRun.topUsers[].use: *id125
        status.lastRun.topUsers[].requests: *id126
        status.lastRun.topUsers[].share: *id127
        status.consolidation: *id128
        status.consolidation.at: *id129
        status.consolidation.mode: *id130
        status.consolidation.nodeCount: *id131
        status.consolidation.moves: *id132
        status.consolidation.bound: *id133
        status.consolidation.waiting: *id134
        status.consolidation.removable: *id135
        status.consolidation.removable[]: *id136
        status.consolidation.removable[].name: *id137
        status.consolidation.removable[].moves: *id138
        status.consolidation.staying: *id139
        status.consolidation.staying[]: *id140
        status.consolidation.staying[].name: *id141
        status.consolidation.staying[].reason: *id142
        status.consolidation.staying[].message: *id143
        status.consolidation.staying[].pod: *id144
        status.consolidation.stayingByReason: *id145
        status.consolidation.stayingByReason.*: *id146
        status.consolidation.closed: *id147
        status.consolidation.closed[]: *id148
        status.consolidation.closed[].name: *id149
        status.consolidation.closed[].deadline: *id150
        status.consolidation.closed[].pods: *id151
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id152
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id153
        kind: *id154
        metadata: *id155
        spec: *id156
        spec.revision: *id157
        spec.trigger: *id158
        spec.mode: *id159
        spec.hold: *id160
        spec.blocking: *id161
        spec.abort: *id162
        spec.entries: *id163
        spec.entries[]: *id164
        spec.entries[].action: *id165
        spec.entries[].namespace: *id166
        spec.entries[].pod: *id167
        spec.entries[].uid: *id168
        spec.entries[].source: *id169
        spec.entries[].target: *id170
        spec.entries[].workload: *id171
        spec.entries[].workload.kind: *id172
        spec.entries[].workload.namespace: *id173
        spec.entries[].workload.name: *id174
        spec.entries[].controller: *id175
        spec.entries[].controller.kind: *id176
        spec.entries[].controller.namespace: *id177
        spec.entries[].controller.name: *id178
        spec.entries[].requests: *id179
        spec.entries[].requests.*: *id180
        spec.entries[].hostPorts: *id181
        spec.entries[].hostPorts[]: *id182
        spec.entries[].hostPorts[].port: *id183
        spec.entries[].hostPorts[].protocol: *id184
        spec.entries[].hostPorts[].address: *id185
        spec.entries[].priority: *id186
        spec.entries[].graceSeconds: *id187
        spec.entries[].reason: *id188
        spec.quotas: *id189
        spec.quotas[]: *id190
        spec.quotas[].controller: *id191
        spec.quotas[].controller.kind: *id192
        spec.quotas[].controller.namespace: *id193
        spec.quotas[].controller.name: *id194
        spec.quotas[].node: *id195
        spec.quotas[].wanted: *id196
        spec.quotas[].requests: *id197
        spec.quotas[].requests.*: *id198
        spec.quotas[].hostPorts: *id199
        spec.quotas[].hostPorts[]: *id200
        spec.quotas[].hostPorts[].port: *id201
        spec.quotas[].hostPorts[].protocol: *id202
        spec.quotas[].hostPorts[].address: *id203
        spec.quotas[].priority: *id204
        spec.headcounts: *id205
        spec.headcounts[]: *id206
        spec.headcounts[].controller: *id207
        spec.headcounts[].controller.kind: *id208
        spec.headcounts[].controller.namespace: *id209
        spec.headcounts[].controller.name: *id210
        spec.headcounts[].requests: *id211
        spec.headcounts[].requests.*: *id212
        spec.headcounts[].unplaced: *id213
        spec.headcounts[].replicas: *id214
        spec.vector: *id215
        spec.vector.*: *id216
        spec.writer: *id217
        spec.policyHash: *id218
        status: *id219
        status.phase: *id220
        status.reason: *id221
        status.placed: *id222
        status.moved: *id223
        status.evicted: *id224
        status.finishedAt: *id225
        status.conditions: *id226
        status.conditions[]: *id227
        status.conditions[].type: *id228
        status.conditions[].status: *id229
        status.conditions[].reason: *id230
        status.conditions[].message: *id231
        status.conditions[].lastTransitionTime: *id232
        spec.blockSeconds: *id233
        spec.ignoredResources: *id234
        spec.ignoredResources[]: *id235
        spec.preemptsUpTo: *id236
        spec.entries[].surge: *id237
        spec.headcounts[].orSmaller: *id238
  CustomResourceDefinition planslots.bayplan.dev: *id239
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id240
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id241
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
      podgroups.scheduling.k8s.io: *id242
      podgroups.scheduling.x-k8s.io: *id243
      deviceclasses.resource.k8s.io: *id244
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id245
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id246
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id247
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id061
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id062
        kind: *id063
        metadata: *id064
        spec: *id065
        status: *id066
        status.lastRun: *id067
        status.lastRun.at: *id068
        status.lastRun.duration: *id069
        status.lastRun.mode: *id070
        status.lastRun.policyHash: *id071
        status.lastRun.summary: *id072
        status.lastRun.omitted: *id073
        status.lastRun.decisions: *id074
        status.lastRun.decisions[]: *id075
        status.lastRun.decisions[].decision: *id076
        status.lastRun.decisions[].rule: *id077
        status.lastRun.decisions[].trouble: *id078
        status.lastRun.decisions[].node: *id079
        status.lastRun.decisions[].pod: *id080
        status.lastRun.decisions[].workload: *id081
        status.lastRun.decisions[].destination: *id082
        status.lastRun.decisions[].reason: *id083
        status.lastRun.decisions[].rail: *id084
        status.lastRun.decisions[].message: *id085
        status.lastRun.decisions[].answer: *id086
        status.lastRun.refusals: *id087
        status.lastRun.refusals.*: *id088
        status.lastRun.rules: *id089
        status.lastRun.rules.*: *id090
        status.lastRun.troubles: *id091
        status.lastRun.troubles.*: *id092
        status.lastPlan: *id093
        status.lastPlan.name: *id094
        status.lastPlan.at: *id095
        status.lastPlan.trigger: *id096
        status.lastPlan.mode: *id097
        status.lastPlan.phase: *id098
        status.lastPlan.reason: *id099
        status.lastPlan.placed: *id100
        status.lastPlan.moved: *id101
        status.lastPlan.evicted: *id102
        status.totals: *id103
        status.totals.*: *id104
        status.noPlan: *id105
        status.noPlan.at: *id106
        status.noPlan.trigger: *id107
        status.noPlan.reason: *id108
        status.state: *id109
        status.cause: *id110
        status.updatedAt: *id111
        status.staleAt: *id112
        status.conditions: *id113
        status.conditions[]: *id114
        status.conditions[].type: *id115
        status.conditions[].status: *id116
        status.conditions[].reason: *id117
        status.conditions[].message: *id118
        status.conditions[].lastTransitionTime: *id119
        status.lastRun.topUsers: *id120
        status.lastRun.topUsers[]: *id121
        status.lastRun.topUsers[].node: *id122
        status.lastRun.topUsers[].pod: *id123
        status.lastRun.topUsers[].resource: *id124
        status.lastRun.topUsers[].use: *id125
        status.lastRun.topUsers[].requests: *id126
        status.lastRun.topUsers[].share: *id127
        status.consolidation: *id128
        status.consolidation.at: *id129
        status.consolidation.mode: *id130
        status.consolidation.nodeCount: *id131
        status.consolidation.moves: *id132
        status.consolidation.bound: *id133
        status.consolidation.waiting: *id134
        status.consolidation.removable: *id135
        status.consolidation.removable[]: *id136
        status.consolidation.removable[].name: *id137
        status.consolidation.removable[].moves: *id138
        status.consolidation.staying: *id139
        status.consolidation.staying[]: *id140
        status.consolidation.staying[].name: *id141
        status.consolidation.staying[].reason: *id142
        status.consolidation.staying[].message: *id143
        status.consolidation.staying[].pod: *id144
        status.consolidation.stayingByReason: *id145
        status.consolidation.stayingByReason.*: *id146
        status.consolidation.closed: *id147
        status.consolidation.closed[]: *id148
        status.consolidation.closed[].name: *id149
        status.consolidation.closed[].deadline: *id150
        status.consolidation.closed[].pods: *id151
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id152
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id153
        kind: *id154
        metadata: *id155
        spec: *id156
        spec.revision: *id157
        spec.trigger: *id158
        spec.mode: *id159
        spec.hold: *id160
        spec.blocking: *id161
        spec.abort: *id162
        spec.entries: *id163
        spec.entries[]: *id164
        spec.entries[].action: *id165
        spec.entries[].namespace: *id166
        spec.entries[].pod: *id167
        spec.entries[].uid: *id168
        spec.entries[].source: *id169
        spec.entries[].target: *id170
        spec.entries[].workload: *id171
        spec.entries[].workload.kind: *id172
        spec.entries[].workload.namespace: *id173
        spec.entries[].workload.name: *id174
        spec.entries[].controller: *id175
        spec.entries[].controller.kind: *id176
        spec.entries[].controller.namespace: *id177
        spec.entries[].controller.name: *id178
        spec.entries[].requests: *id179
        spec.entries[].requests.*: *id180
        spec.entries[].hostPorts: *id181
        spec.entries[].hostPorts[]: *id182
        spec.entries[].hostPorts[].port: *id183
        spec.entries[].hostPorts[].protocol: *id184
        spec.entries[].hostPorts[].address: *id185
        spec.entries[].priority: *id186
        spec.entries[].graceSeconds: *id187
        spec.entries[].reason: *id188
        spec.quotas: *id189
        spec.quotas[]: *id190
        spec.quotas[].controller: *id191
        spec.quotas[].controller.kind: *id192
        spec.quotas[].controller.namespace: *id193
        spec.quotas[].controller.name: *id194
        spec.quotas[].node: *id195
        spec.quotas[].wanted: *id196
        spec.quotas[].requests: *id197
        spec.quotas[].requests.*: *id198
        spec.quotas[].hostPorts: *id199
        spec.quotas[].hostPorts[]: *id200
        spec.quotas[].hostPorts[].port: *id201
        spec.quotas[].hostPorts[].protocol: *id202
        spec.quotas[].hostPorts[].address: *id203
        spec.quotas[].priority: *id204
        spec.headcounts: *id205
        spec.headcounts[]: *id206
        spec.headcounts[].controller: *id207
        spec.headcounts[].controller.kind: *id208
        spec.headcounts[].controller.namespace: *id209
        spec.headcounts[].controller.name: *id210
        spec.headcounts[].requests: *id211
        spec.headcounts[].requests.*: *id212
        spec.headcounts[].unplaced: *id213
        spec.headcounts[].replicas: *id214
        spec.vector: *id215
        spec.vector.*: *id216
        spec.writer: *id217
        spec.policyHash: *id218
        status: *id219
        status.phase: *id220
        status.reason: *id221
        status.placed: *id222
        status.moved: *id223
        status.evicted: *id224
        status.finishedAt: *id225
        status.conditions: *id226
        status.conditions[]: *id227
        status.conditions[].type: *id228
        status.conditions[].status: *id229
        status.conditions[].reason: *id230
        status.conditions[].message: *id231
        status.conditions[].lastTransitionTime: *id232
        spec.blockSeconds: *id233
        spec.ignoredResources: *id234
        spec.ignoredResources[]: *id235
        spec.preemptsUpTo: *id236
        spec.entries[].surge: *id237
        spec.headcounts[].orSmaller: *id238
  CustomResourceDefinition planslots.bayplan.dev: *id239
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id240
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id241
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
      podgroups.scheduling.k8s.io: *id242
      podgroups.scheduling.x-k8s.io: *id243
      deviceclasses.resource.k8s.io: *id244
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id245
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id246
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id247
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id061
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id062
        kind: *id063
        metadata: *id064
        spec: *id065
        status: *id066
        status.lastRun: *id067
        status.lastRun.at: *id068
        status.lastRun.duration: *id069
        status.lastRun.mode: *id070
        status.lastRun.policyHash: *id071
        status.lastRun.summary: *id072
        status.lastRun.omitted: *id073
        status.lastRun.decisions: *id074
        status.lastRun.decisions[]: *id075
        status.lastRun.decisions[].decision: *id076
        status.lastRun.decisions[].rule: *id077
        status.lastRun.decisions[].trouble: *id078
        status.lastRun.decisions[].node: *id079
        status.lastRun.decisions[].pod: *id080
        status.lastRun.decisions[].workload: *id081
        status.lastRun.decisions[].destination: *id082
        status.lastRun.decisions[].reason: *id083
        status.lastRun.decisions[].rail: *id084
        status.lastRun.decisions[].message: *id085
        status.lastRun.decisions[].answer: *id086
        status.lastRun.refusals: *id087
        status.lastRun.refusals.*: *id088
        status.lastRun.rules: *id089
        status.lastRun.rules.*: *id090
        status.lastRun.troubles: *id091
        status.lastRun.troubles.*: *id092
        status.lastPlan: *id093
        status.lastPlan.name: *id094
        status.lastPlan.at: *id095
        status.lastPlan.trigger: *id096
        status.lastPlan.mode: *id097
        status.lastPlan.phase: *id098
        status.lastPlan.reason: *id099
        status.lastPlan.placed: *id100
        status.lastPlan.moved: *id101
        status.lastPlan.evicted: *id102
        status.totals: *id103
        status.totals.*: *id104
        status.noPlan: *id105
        status.noPlan.at: *id106
        status.noPlan.trigger: *id107
        status.noPlan.reason: *id108
        status.state: *id109
        status.cause: *id110
        status.updatedAt: *id111
        status.staleAt: *id112
        status.conditions: *id113
        status.conditions[]: *id114
        status.conditions[].type: *id115
        status.conditions[].status: *id116
        status.conditions[].reason: *id117
        status.conditions[].message: *id118
        status.conditions[].lastTransitionTime: *id119
        status.lastRun.topUsers: *id120
        status.lastRun.topUsers[]: *id121
        status.lastRun.topUsers[].node: *id122
        status.lastRun.topUsers[].pod: *id123
        status.lastRun.topUsers[].resource: *id124
        status.lastRun.topUsers[].use: *id125
        status.lastRun.topUsers[].requests: *id126
        status.lastRun.topUsers[].share: *id127
        status.consolidation: *id128
        status.consolidation.at: *id129
        status.consolidation.mode: *id130
        status.consolidation.nodeCount: *id131
        status.consolidation.moves: *id132
        status.consolidation.bound: *id133
        status.consolidation.waiting: *id134
        status.consolidation.removable: *id135
        status.consolidation.removable[]: *id136
        status.consolidation.removable[].name: *id137
        status.consolidation.removable[].moves: *id138
        status.consolidation.staying: *id139
        status.consolidation.staying[]: *id140
        status.consolidation.staying[].name: *id141
        status.consolidation.staying[].reason: *id142
        status.consolidation.staying[].message: *id143
        status.consolidation.staying[].pod: *id144
        status.consolidation.stayingByReason: *id145
        status.consolidation.stayingByReason.*: *id146
        status.consolidation.closed: *id147
        status.consolidation.closed[]: *id148
        status.consolidation.closed[].name: *id149
        status.consolidation.closed[].deadline: *id150
        status.consolidation.closed[].pods: *id151
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id152
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id153
        kind: *id154
        metadata: *id155
        spec: *id156
        spec.revision: *id157
        spec.trigger: *id158
        spec.mode: *id159
        spec.hold: *id160
        spec.blocking: *id161
        spec.abort: *id162
        spec.entries: *id163
        spec.entries[]: *id164
        spec.entries[].action: *id165
        spec.entries[].namespace: *id166
        spec.entries[].pod: *id167
        spec.entries[].uid: *id168
        spec.entries[].source: *id169
        spec.entries[].target: *id170
        spec.entries[].workload: *id171
        spec.entries[].workload.kind: *id172
        spec.entries[].workload.namespace: *id173
        spec.entries[].workload.name: *id174
        spec.entries[].controller: *id175
        spec.entries[].controller.kind: *id176
        spec.entries[].controller.namespace: *id177
        spec.entries[].controller.name: *id178
        spec.entries[].requests: *id179
        spec.entries[].requests.*: *id180
        spec.entries[].hostPorts: *id181
        spec.entries[].hostPorts[]: *id182
        spec.entries[].hostPorts[].port: *id183
        spec.entries[].hostPorts[].protocol: *id184
        spec.entries[].hostPorts[].address: *id185
        spec.entries[].priority: *id186
        spec.entries[].graceSeconds: *id187
        spec.entries[].reason: *id188
        spec.quotas: *id189
        spec.quotas[]: *id190
        spec.quotas[].controller: *id191
        spec.quotas[].controller.kind: *id192
        spec.quotas[].controller.namespace: *id193
        spec.quotas[].controller.name: *id194
        spec.quotas[].node: *id195
        spec.quotas[].wanted: *id196
        spec.quotas[].requests: *id197
        spec.quotas[].requests.*: *id198
        spec.quotas[].hostPorts: *id199
        spec.quotas[].hostPorts[]: *id200
        spec.quotas[].hostPorts[].port: *id201
        spec.quotas[].hostPorts[].protocol: *id202
        spec.quotas[].hostPorts[].address: *id203
        spec.quotas[].priority: *id204
        spec.headcounts: *id205
        spec.headcounts[]: *id206
        spec.headcounts[].controller: *id207
        spec.headcounts[].controller.kind: *id208
        spec.headcounts[].controller.namespace: *id209
        spec.headcounts[].controller.name: *id210
        spec.headcounts[].requests: *id211
        spec.headcounts[].requests.*: *id212
        spec.headcounts[].unplaced: *id213
        spec.headcounts[].replicas: *id214
        spec.vector: *id215
        spec.vector.*: *id216
        spec.writer: *id217
        spec.policyHash: *id218
        status: *id219
        status.phase: *id220
        status.reason: *id221
        status.placed: *id222
        status.moved: *id223
        status.evicted: *id224
        status.finishedAt: *id225
        status.conditions: *id226
        status.conditions[]: *id227
        status.conditions[].type: *id228
        status.conditions[].status: *id229
        status.conditions[].reason: *id230
        status.conditions[].message: *id231
        status.conditions[].lastTransitionTime: *id232
        spec.blockSeconds: *id233
        spec.ignoredResources: *id234
        spec.ignoredResources[]: *id235
        spec.preemptsUpTo: *id236
        spec.entries[].surge: *id237
        spec.headcounts[].orSmaller: *id238
  CustomResourceDefinition planslots.bayplan.dev: *id239
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id240
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id241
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
      podgroups.scheduling.k8s.io: *id242
      podgroups.scheduling.x-k8s.io: *id243
      deviceclasses.resource.k8s.io: *id244
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id245
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id247
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler:
    account: bayplan-scheduler
    volumes: *id248
    containers:
      kube-scheduler: *id249
      extender:
        command: extender run
        flags: *id250
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName,
          BAYPLAN_DIAGNOSTICS_ACCESS: loopback}
        ports: *id251
        probes: *id252
        mounts: *id253
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: *id254
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: *id255
  ClusterRoleBinding bayplan-scheduler-as-extender: *id003
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: *id256
  RoleBinding bayplan-system/bayplan-scheduler: *id257
  RoleBinding kube-system/bayplan-scheduler-authentication: *id258
  ConfigMap bayplan-system/bayplan-scheduler-configuration: *id259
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
  CustomResourceDefinition evictionrecords.bayplan.dev: &id263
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
  CustomResourceDefinition deschedulerreports.bayplan.dev: &id264
    names: {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: {type: string}
        kind: {type: string}
        metadata: {type: object}
        spec: {type: object}
        status: {type: object}
        status.state: *id109
        status.cause: *id110
        status.updatedAt: *id111
        status.staleAt: *id112
        status.conditions: *id113
        status.conditions[]: *id114
        status.conditions[].type: *id115
        status.conditions[].status: *id116
        status.conditions[].reason: *id117
        status.conditions[].message: *id118
        status.conditions[].lastTransitionTime: *id119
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
        status.lastRun.topUsers: *id120
        status.lastRun.topUsers[]: *id121
        status.lastRun.topUsers[].node: *id122
        status.lastRun.topUsers[].pod: *id123
        status.lastRun.topUsers[].resource: *id124
        status.lastRun.topUsers[].use: *id125
        status.lastRun.topUsers[].requests: *id126
        status.lastRun.topUsers[].share: *id127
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
        status.consolidation: *id128
        status.consolidation.at: *id129
        status.consolidation.mode: *id130
        status.consolidation.nodeCount: *id131
        status.consolidation.moves: *id132
        status.consolidation.bound: *id133
        status.consolidation.waiting: *id134
        status.consolidation.removable: *id135
        status.consolidation.removable[]: *id136
        status.consolidation.removable[].name: *id137
        status.consolidation.removable[].moves: *id138
        status.consolidation.staying: *id139
        status.consolidation.staying[]: *id140
        status.consolidation.staying[].name: *id141
        status.consolidation.staying[].reason: *id142
        status.consolidation.staying[].message: *id143
        status.consolidation.staying[].pod: *id144
        status.consolidation.stayingByReason: *id145
        status.consolidation.stayingByReason.*: *id146
        status.consolidation.closed: *id147
        status.consolidation.closed[]: *id148
        status.consolidation.closed[].name: *id149
        status.consolidation.closed[].deadline: *id150
        status.consolidation.closed[].pods: *id151
        status.totals: {type: object}
        status.totals.*: {type: integer}
  CustomResourceDefinition placementplans.bayplan.dev: &id265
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
        spec.preemptsUpTo: *id236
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
        spec.entries[].surge: *id237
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
        spec.headcounts[].orSmaller: *id238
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
  CustomResourceDefinition planslots.bayplan.dev: &id266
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
  ClusterRoleBinding bayplan-extender: &id260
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
  RoleBinding bayplan-system/bayplan-extender: *id260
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
  ClusterRoleBinding bayplan-descheduler: &id261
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
  RoleBinding bayplan-system/bayplan-descheduler: *id261
  CronJob bayplan-system/bayplan-descheduler: &id267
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
  ConfigMap bayplan-system/bayplan-policy: &id268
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
  ClusterRoleBinding bayplan-scheduler-as-extender: &id262
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id262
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
  CustomResourceDefinition evictionrecords.bayplan.dev: *id263
  CustomResourceDefinition deschedulerreports.bayplan.dev: *id264
  CustomResourceDefinition placementplans.bayplan.dev: *id265
  CustomResourceDefinition planslots.bayplan.dev: *id266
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
  ClusterRoleBinding bayplan-descheduler: *id261
  Role bayplan-system/bayplan-descheduler:
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, patch]
      planslots.bayplan.dev: [get, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id261
  CronJob bayplan-system/bayplan-descheduler: *id267
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  FlowSchema bayplan-leases: {}
  ConfigMap bayplan-system/bayplan-policy: *id268
components/consolidation:
  ValidatingAdmissionPolicy bayplan-consolidation: {}
  ValidatingAdmissionPolicyBinding bayplan-consolidation: {}
  ClusterRole bayplan-consolidation:
    rules:
      nodes: [patch]
  ClusterRoleBinding bayplan-consolidation:
    role: bayplan-consolidation
    subjects: [bayplan-descheduler]
