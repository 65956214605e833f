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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: &id046 {plural: deschedulerreports, singular: deschedulerreport, kind: DeschedulerReport, listKind: DeschedulerReportList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id047 {type: string}
        kind: &id048 {type: string}
        metadata: &id049 {type: object}
        spec: &id050 {type: object}
        status: &id051 {type: object}
        status.lastRun: &id052 {type: object}
        status.lastRun.at: &id053 {type: string}
        status.lastRun.duration: &id054 {type: number}
        status.lastRun.mode: &id055 {type: string}
        status.lastRun.policyHash: &id056 {type: string}
        status.lastRun.summary: &id057 {type: string}
        status.lastRun.omitted: &id058 {type: integer}
        status.lastRun.decisions: &id059 {type: array}
        status.lastRun.decisions[]: &id060 {type: object}
        status.lastRun.decisions[].decision: &id061 {type: string}
        status.lastRun.decisions[].rule: &id062 {type: string}
        status.lastRun.decisions[].trouble: &id063 {type: string}
        status.lastRun.decisions[].node: &id064 {type: string}
        status.lastRun.decisions[].pod: &id065 {type: string}
        status.lastRun.decisions[].workload: &id066 {type: string}
        status.lastRun.decisions[].destination: &id067 {type: string}
        status.lastRun.decisions[].reason: &id068 {type: string}
        status.lastRun.decisions[].rail: &id069 {type: string}
        status.lastRun.decisions[].message: &id070 {type: string}
        status.lastRun.decisions[].answer: &id071 {type: string}
        status.lastRun.refusals: &id072 {type: object}
        status.lastRun.refusals.*: &id073 {type: integer}
        status.lastRun.rules: &id074 {type: object}
        status.lastRun.rules.*: &id075 {type: integer}
        status.lastRun.troubles: &id076 {type: object}
        status.lastRun.troubles.*: &id077 {type: string}
        status.lastPlan: &id078 {type: object}
        status.lastPlan.name: &id079 {type: string}
        status.lastPlan.at: &id080 {type: string}
        status.lastPlan.trigger: &id081 {type: string}
        status.lastPlan.mode: &id082 {type: string}
        status.lastPlan.phase: &id083 {type: string}
        status.lastPlan.reason: &id084 {type: string}
        status.lastPlan.placed: &id085 {type: string}
        status.lastPlan.moved: &id086 {type: string}
        status.lastPlan.evicted: &id087 {type: string}
        status.totals: &id088 {type: object}
        status.totals.*: &id089 {type: integer}
        status.noPlan: &id090 {type: object}
        status.noPlan.at: &id091 {type: string}
        status.noPlan.trigger: &id092 {type: string}
        status.noPlan.reason: &id093 {type: string}
  CustomResourceDefinition placementplans.bayplan.dev:
    names: &id094 {plural: placementplans, singular: placementplan, kind: PlacementPlan, listKind: PlacementPlanList}
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: &id095 {type: string}
        kind: &id096 {type: string}
        metadata: &id097 {type: object}
        spec: &id098 {type: object, required: true}
        spec.revision: &id099 {type: integer, required: true}
        spec.trigger: &id100 {type: string}
        spec.mode: &id101
          type: enum
          choices: [observe, enforce]
        spec.hold: &id102 {type: string}
        spec.blocking: &id103 {type: boolean}
        spec.abort: &id104 {type: string}
        spec.entries: &id105 {type: array}
        spec.entries[]: &id106 {type: object}
        spec.entries[].action: &id107
          type: enum
          choices: [place, move, evict]
          required: true
        spec.entries[].namespace: &id108 {type: string, required: true}
        spec.entries[].pod: &id109 {type: string, required: true}
        spec.entries[].uid: &id110 {type: string, required: true}
        spec.entries[].source: &id111 {type: string}
        spec.entries[].target: &id112 {type: string}
        spec.entries[].workload: &id113 {type: object}
        spec.entries[].workload.kind: &id114 {type: string, required: true}
        spec.entries[].workload.namespace: &id115 {type: string, required: true}
        spec.entries[].workload.name: &id116 {type: string, required: true}
        spec.entries[].controller: &id117 {type: object}
        spec.entries[].controller.kind: &id118 {type: string, required: true}
        spec.entries[].controller.namespace: &id119 {type: string, required: true}
        spec.entries[].controller.name: &id120 {type: string, required: true}
        spec.entries[].requests: &id121 {type: object}
        spec.entries[].requests.*: &id122 {type: string}
        spec.entries[].hostPorts: &id123 {type: array}
        spec.entries[].hostPorts[]: &id124 {type: object}
        spec.entries[].hostPorts[].port: &id125 {type: integer, required: true}
        spec.entries[].hostPorts[].protocol: &id126 {type: string, required: true}
        spec.entries[].hostPorts[].address: &id127 {type: string, required: true}
        spec.entries[].priority: &id128 {type: integer}
        spec.entries[].graceSeconds: &id129 {type: number}
        spec.entries[].reason: &id130 {type: string}
        spec.quotas: &id131 {type: array}
        spec.quotas[]: &id132 {type: object}
        spec.quotas[].controller: &id133 {type: object, required: true}
        spec.quotas[].controller.kind: &id134 {type: string, required: true}
        spec.quotas[].controller.namespace: &id135 {type: string, required: true}
        spec.quotas[].controller.name: &id136 {type: string, required: true}
        spec.quotas[].node: &id137 {type: string, required: true}
        spec.quotas[].wanted: &id138 {type: integer, required: true}
        spec.quotas[].requests: &id139 {type: object}
        spec.quotas[].requests.*: &id140 {type: string}
        spec.quotas[].hostPorts: &id141 {type: array}
        spec.quotas[].hostPorts[]: &id142 {type: object}
        spec.quotas[].hostPorts[].port: &id143 {type: integer, required: true}
        spec.quotas[].hostPorts[].protocol: &id144 {type: string, required: true}
        spec.quotas[].hostPorts[].address: &id145 {type: string, required: true}
        spec.quotas[].priority: &id146 {type: integer}
        spec.headcounts: &id147 {type: array}
        spec.headcounts[]: &id148 {type: object}
        spec.headcounts[].controller: &id149 {type: object, required: true}
        spec.headcounts[].controller.kind: &id150 {type: string, required: true}
        spec.headcounts[].controller.namespace: &id151 {type: string, required: true}
        spec.headcounts[].controller.name: &id152 {type: string, required: true}
        spec.headcounts[].requests: &id153 {type: object}
        spec.headcounts[].requests.*: &id154 {type: string}
        spec.headcounts[].unplaced: &id155 {type: integer, required: true}
        spec.headcounts[].replicas: &id156 {type: integer}
        spec.vector: &id157 {type: object}
        spec.vector.*: &id158 {type: integer}
        spec.writer: &id159 {type: string}
        spec.policyHash: &id160 {type: string}
        status: &id161 {type: object}
        status.phase: &id162 {type: string}
        status.reason: &id163 {type: string}
        status.placed: &id164 {type: string}
        status.moved: &id165 {type: string}
        status.evicted: &id166 {type: string}
        status.finishedAt: &id167 {type: string}
        status.conditions: &id168 {type: array}
        status.conditions[]: &id169 {type: object}
        status.conditions[].type: &id170 {type: string, required: true}
        status.conditions[].status: &id171 {type: string, required: true}
        status.conditions[].reason: &id172 {type: string}
        status.conditions[].message: &id173 {type: string}
        status.conditions[].lastTransitionTime: &id174 {type: string, required: true}
        spec.blockSeconds: &id175 {type: number}
        spec.ignoredResources: &id176 {type: array}
        spec.ignoredResources[]: &id177 {type: string}
  CustomResourceDefinition planslots.bayplan.dev: &id178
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
  ClusterRole bayplan-extender: &id179
    rules:
      nodes: [list, watch]
      pods: [list, watch, get]
      nodes.metrics.k8s.io: [list]
      pods.metrics.k8s.io: [list]
  ClusterRoleBinding bayplan-extender: &id001
    role: bayplan-extender
    subjects: [bayplan-extender]
  Role bayplan-system/bayplan-extender: &id180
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
      podgroups.scheduling.k8s.io: &id181 [list, watch]
      podgroups.scheduling.x-k8s.io: &id182 [list, watch]
      deviceclasses.resource.k8s.io: &id183 [list, watch]
  ClusterRoleBinding bayplan-descheduler: &id002
    role: bayplan-descheduler
    subjects: [bayplan-descheduler]
  Role bayplan-system/bayplan-descheduler: &id184
    rules:
      evictionrecords.bayplan.dev: [get, list, watch, create, patch, delete]
      deschedulerreports.bayplan.dev: [get, create, update]
      placementplans.bayplan.dev: [get, list, create, patch, delete]
      planslots.bayplan.dev: [get, create, update]
      leases.coordination.k8s.io: [list, create]
      leases.coordination.k8s.io bayplan-descheduler: [get, update]
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: &id185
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
  ConfigMap bayplan-system/bayplan-policy: &id186
    keys: [policy.yaml]
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler: &id187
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
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
        ports: {admin: 8889}
        probes: {startupProbe: path /healthz port admin, livenessProbe: path /healthz port admin, readinessProbe: path /readyz port admin}
        mounts: {/etc/bayplan: policy, /tmp: tmp}
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: &id188
    role: system:kube-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: &id189
    role: system:volume-scheduler
    subjects: [bayplan-scheduler]
  ClusterRoleBinding bayplan-scheduler-as-extender: &id003
    role: bayplan-extender
    subjects: [bayplan-scheduler]
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: &id190
    rules:
      leases.coordination.k8s.io: [create]
      leases.coordination.k8s.io bayplan-scheduler: [get, list, watch, update]
  RoleBinding bayplan-system/bayplan-scheduler: &id191
    role: bayplan-scheduler
    subjects: [bayplan-scheduler]
  RoleBinding kube-system/bayplan-scheduler-authentication: &id192
    role: extension-apiserver-authentication-reader
    subjects: [bayplan-scheduler]
  ConfigMap bayplan-system/bayplan-scheduler-configuration: &id193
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id046
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id047
        kind: *id048
        metadata: *id049
        spec: *id050
        status: *id051
        status.lastRun: *id052
        status.lastRun.at: *id053
        status.lastRun.duration: *id054
        status.lastRun.mode: *id055
        status.lastRun.policyHash: *id056
        status.lastRun.summary: *id057
        status.lastRun.omitted: *id058
        status.lastRun.decisions: *id059
        status.lastRun.decisions[]: *id060
        status.lastRun.decisions[].decision: *id061
        status.lastRun.decisions[].rule: *id062
        status.lastRun.decisions[].trouble: *id063
        status.lastRun.decisions[].node: *id064
        status.lastRun.decisions[].pod: *id065
        status.lastRun.decisions[].workload: *id066
        status.lastRun.decisions[].destination: *id067
        status.lastRun.decisions[].reason: *id068
        status.lastRun.decisions[].rail: *id069
        status.lastRun.decisions[].message: *id070
        status.lastRun.decisions[].answer: *id071
        status.lastRun.refusals: *id072
        status.lastRun.refusals.*: *id073
        status.lastRun.rules: *id074
        status.lastRun.rules.*: *id075
        status.lastRun.troubles: *id076
        status.lastRun.troubles.*: *id077
        status.lastPlan: *id078
        status.lastPlan.name: *id079
        status.lastPlan.at: *id080
        status.lastPlan.trigger: *id081
        status.lastPlan.mode: *id082
        status.lastPlan.phase: *id083
        status.lastPlan.reason: *id084
        status.lastPlan.placed: *id085
        status.lastPlan.moved: *id086
        status.lastPlan.evicted: *id087
        status.totals: *id088
        status.totals.*: *id089
        status.noPlan: *id090
        status.noPlan.at: *id091
        status.noPlan.trigger: *id092
        status.noPlan.reason: *id093
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id094
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id095
        kind: *id096
        metadata: *id097
        spec: *id098
        spec.revision: *id099
        spec.trigger: *id100
        spec.mode: *id101
        spec.hold: *id102
        spec.blocking: *id103
        spec.abort: *id104
        spec.entries: *id105
        spec.entries[]: *id106
        spec.entries[].action: *id107
        spec.entries[].namespace: *id108
        spec.entries[].pod: *id109
        spec.entries[].uid: *id110
        spec.entries[].source: *id111
        spec.entries[].target: *id112
        spec.entries[].workload: *id113
        spec.entries[].workload.kind: *id114
        spec.entries[].workload.namespace: *id115
        spec.entries[].workload.name: *id116
        spec.entries[].controller: *id117
        spec.entries[].controller.kind: *id118
        spec.entries[].controller.namespace: *id119
        spec.entries[].controller.name: *id120
        spec.entries[].requests: *id121
        spec.entries[].requests.*: *id122
        spec.entries[].hostPorts: *id123
        spec.entries[].hostPorts[]: *id124
        spec.entries[].hostPorts[].port: *id125
        spec.entries[].hostPorts[].protocol: *id126
        spec.entries[].hostPorts[].address: *id127
        spec.entries[].priority: *id128
        spec.entries[].graceSeconds: *id129
        spec.entries[].reason: *id130
        spec.quotas: *id131
        spec.quotas[]: *id132
        spec.quotas[].controller: *id133
        spec.quotas[].controller.kind: *id134
        spec.quotas[].controller.namespace: *id135
        spec.quotas[].controller.name: *id136
        spec.quotas[].node: *id137
        spec.quotas[].wanted: *id138
        spec.quotas[].requests: *id139
        spec.quotas[].requests.*: *id140
        spec.quotas[].hostPorts: *id141
        spec.quotas[].hostPorts[]: *id142
        spec.quotas[].hostPorts[].port: *id143
        spec.quotas[].hostPorts[].protocol: *id144
        spec.quotas[].hostPorts[].address: *id145
        spec.quotas[].priority: *id146
        spec.headcounts: *id147
        spec.headcounts[]: *id148
        spec.headcounts[].controller: *id149
        spec.headcounts[].controller.kind: *id150
        spec.headcounts[].controller.namespace: *id151
        spec.headcounts[].controller.name: *id152
        spec.headcounts[].requests: *id153
        spec.headcounts[].requests.*: *id154
        spec.headcounts[].unplaced: *id155
        spec.headcounts[].replicas: *id156
        spec.vector: *id157
        spec.vector.*: *id158
        spec.writer: *id159
        spec.policyHash: *id160
        status: *id161
        status.phase: *id162
        status.reason: *id163
        status.placed: *id164
        status.moved: *id165
        status.evicted: *id166
        status.finishedAt: *id167
        status.conditions: *id168
        status.conditions[]: *id169
        status.conditions[].type: *id170
        status.conditions[].status: *id171
        status.conditions[].reason: *id172
        status.conditions[].message: *id173
        status.conditions[].lastTransitionTime: *id174
        spec.blockSeconds: *id175
        spec.ignoredResources: *id176
        spec.ignoredResources[]: *id177
  CustomResourceDefinition planslots.bayplan.dev: *id178
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id179
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id180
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
      podgroups.scheduling.k8s.io: *id181
      podgroups.scheduling.x-k8s.io: *id182
      deviceclasses.resource.k8s.io: *id183
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id184
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id185
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id186
  DaemonSet bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 127.0.0.1, --port: '8888', --admin-host: 127.0.0.1, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id046
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id047
        kind: *id048
        metadata: *id049
        spec: *id050
        status: *id051
        status.lastRun: *id052
        status.lastRun.at: *id053
        status.lastRun.duration: *id054
        status.lastRun.mode: *id055
        status.lastRun.policyHash: *id056
        status.lastRun.summary: *id057
        status.lastRun.omitted: *id058
        status.lastRun.decisions: *id059
        status.lastRun.decisions[]: *id060
        status.lastRun.decisions[].decision: *id061
        status.lastRun.decisions[].rule: *id062
        status.lastRun.decisions[].trouble: *id063
        status.lastRun.decisions[].node: *id064
        status.lastRun.decisions[].pod: *id065
        status.lastRun.decisions[].workload: *id066
        status.lastRun.decisions[].destination: *id067
        status.lastRun.decisions[].reason: *id068
        status.lastRun.decisions[].rail: *id069
        status.lastRun.decisions[].message: *id070
        status.lastRun.decisions[].answer: *id071
        status.lastRun.refusals: *id072
        status.lastRun.refusals.*: *id073
        status.lastRun.rules: *id074
        status.lastRun.rules.*: *id075
        status.lastRun.troubles: *id076
        status.lastRun.troubles.*: *id077
        status.lastPlan: *id078
        status.lastPlan.name: *id079
        status.lastPlan.at: *id080
        status.lastPlan.trigger: *id081
        status.lastPlan.mode: *id082
        status.lastPlan.phase: *id083
        status.lastPlan.reason: *id084
        status.lastPlan.placed: *id085
        status.lastPlan.moved: *id086
        status.lastPlan.evicted: *id087
        status.totals: *id088
        status.totals.*: *id089
        status.noPlan: *id090
        status.noPlan.at: *id091
        status.noPlan.trigger: *id092
        status.noPlan.reason: *id093
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id094
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id095
        kind: *id096
        metadata: *id097
        spec: *id098
        spec.revision: *id099
        spec.trigger: *id100
        spec.mode: *id101
        spec.hold: *id102
        spec.blocking: *id103
        spec.abort: *id104
        spec.entries: *id105
        spec.entries[]: *id106
        spec.entries[].action: *id107
        spec.entries[].namespace: *id108
        spec.entries[].pod: *id109
        spec.entries[].uid: *id110
        spec.entries[].source: *id111
        spec.entries[].target: *id112
        spec.entries[].workload: *id113
        spec.entries[].workload.kind: *id114
        spec.entries[].workload.namespace: *id115
        spec.entries[].workload.name: *id116
        spec.entries[].controller: *id117
        spec.entries[].controller.kind: *id118
        spec.entries[].controller.namespace: *id119
        spec.entries[].controller.name: *id120
        spec.entries[].requests: *id121
        spec.entries[].requests.*: *id122
        spec.entries[].hostPorts: *id123
        spec.entries[].hostPorts[]: *id124
        spec.entries[].hostPorts[].port: *id125
        spec.entries[].hostPorts[].protocol: *id126
        spec.entries[].hostPorts[].address: *id127
        spec.entries[].priority: *id128
        spec.entries[].graceSeconds: *id129
        spec.entries[].reason: *id130
        spec.quotas: *id131
        spec.quotas[]: *id132
        spec.quotas[].controller: *id133
        spec.quotas[].controller.kind: *id134
        spec.quotas[].controller.namespace: *id135
        spec.quotas[].controller.name: *id136
        spec.quotas[].node: *id137
        spec.quotas[].wanted: *id138
        spec.quotas[].requests: *id139
        spec.quotas[].requests.*: *id140
        spec.quotas[].hostPorts: *id141
        spec.quotas[].hostPorts[]: *id142
        spec.quotas[].hostPorts[].port: *id143
        spec.quotas[].hostPorts[].protocol: *id144
        spec.quotas[].hostPorts[].address: *id145
        spec.quotas[].priority: *id146
        spec.headcounts: *id147
        spec.headcounts[]: *id148
        spec.headcounts[].controller: *id149
        spec.headcounts[].controller.kind: *id150
        spec.headcounts[].controller.namespace: *id151
        spec.headcounts[].controller.name: *id152
        spec.headcounts[].requests: *id153
        spec.headcounts[].requests.*: *id154
        spec.headcounts[].unplaced: *id155
        spec.headcounts[].replicas: *id156
        spec.vector: *id157
        spec.vector.*: *id158
        spec.writer: *id159
        spec.policyHash: *id160
        status: *id161
        status.phase: *id162
        status.reason: *id163
        status.placed: *id164
        status.moved: *id165
        status.evicted: *id166
        status.finishedAt: *id167
        status.conditions: *id168
        status.conditions[]: *id169
        status.conditions[].type: *id170
        status.conditions[].status: *id171
        status.conditions[].reason: *id172
        status.conditions[].message: *id173
        status.conditions[].lastTransitionTime: *id174
        spec.blockSeconds: *id175
        spec.ignoredResources: *id176
        spec.ignoredResources[]: *id177
  CustomResourceDefinition planslots.bayplan.dev: *id178
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id179
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id180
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
      podgroups.scheduling.k8s.io: *id181
      podgroups.scheduling.x-k8s.io: *id182
      deviceclasses.resource.k8s.io: *id183
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id184
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  CronJob bayplan-system/bayplan-descheduler: *id185
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id186
  Deployment bayplan-system/bayplan-extender:
    account: bayplan-extender
    volumes: {policy: configMap name bayplan-policy, tls: secret secretName bayplan-extender-tls, tmp: emptyDir sizeLimit 16Mi}
    containers:
      extender:
        command: extender run
        flags: {--host: 0.0.0.0, --port: '8443', --tls-certificate: /etc/bayplan-tls/tls.crt, --tls-key: /etc/bayplan-tls/tls.key, --tls-client-ca: /etc/bayplan-tls/ca.crt,
          --admin-host: 0.0.0.0, --admin-port: '8889', --log-format: json}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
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
  CustomResourceDefinition deschedulerreports.bayplan.dev:
    names: *id046
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id047
        kind: *id048
        metadata: *id049
        spec: *id050
        status: *id051
        status.lastRun: *id052
        status.lastRun.at: *id053
        status.lastRun.duration: *id054
        status.lastRun.mode: *id055
        status.lastRun.policyHash: *id056
        status.lastRun.summary: *id057
        status.lastRun.omitted: *id058
        status.lastRun.decisions: *id059
        status.lastRun.decisions[]: *id060
        status.lastRun.decisions[].decision: *id061
        status.lastRun.decisions[].rule: *id062
        status.lastRun.decisions[].trouble: *id063
        status.lastRun.decisions[].node: *id064
        status.lastRun.decisions[].pod: *id065
        status.lastRun.decisions[].workload: *id066
        status.lastRun.decisions[].destination: *id067
        status.lastRun.decisions[].reason: *id068
        status.lastRun.decisions[].rail: *id069
        status.lastRun.decisions[].message: *id070
        status.lastRun.decisions[].answer: *id071
        status.lastRun.refusals: *id072
        status.lastRun.refusals.*: *id073
        status.lastRun.rules: *id074
        status.lastRun.rules.*: *id075
        status.lastRun.troubles: *id076
        status.lastRun.troubles.*: *id077
        status.lastPlan: *id078
        status.lastPlan.name: *id079
        status.lastPlan.at: *id080
        status.lastPlan.trigger: *id081
        status.lastPlan.mode: *id082
        status.lastPlan.phase: *id083
        status.lastPlan.reason: *id084
        status.lastPlan.placed: *id085
        status.lastPlan.moved: *id086
        status.lastPlan.evicted: *id087
        status.totals: *id088
        status.totals.*: *id089
        status.noPlan: *id090
        status.noPlan.at: *id091
        status.noPlan.trigger: *id092
        status.noPlan.reason: *id093
  CustomResourceDefinition placementplans.bayplan.dev:
    names: *id094
    scope: Namespaced
    versions:
      v1alpha1:
        apiVersion: *id095
        kind: *id096
        metadata: *id097
        spec: *id098
        spec.revision: *id099
        spec.trigger: *id100
        spec.mode: *id101
        spec.hold: *id102
        spec.blocking: *id103
        spec.abort: *id104
        spec.entries: *id105
        spec.entries[]: *id106
        spec.entries[].action: *id107
        spec.entries[].namespace: *id108
        spec.entries[].pod: *id109
        spec.entries[].uid: *id110
        spec.entries[].source: *id111
        spec.entries[].target: *id112
        spec.entries[].workload: *id113
        spec.entries[].workload.kind: *id114
        spec.entries[].workload.namespace: *id115
        spec.entries[].workload.name: *id116
        spec.entries[].controller: *id117
        spec.entries[].controller.kind: *id118
        spec.entries[].controller.namespace: *id119
        spec.entries[].controller.name: *id120
        spec.entries[].requests: *id121
        spec.entries[].requests.*: *id122
        spec.entries[].hostPorts: *id123
        spec.entries[].hostPorts[]: *id124
        spec.entries[].hostPorts[].port: *id125
        spec.entries[].hostPorts[].protocol: *id126
        spec.entries[].hostPorts[].address: *id127
        spec.entries[].priority: *id128
        spec.entries[].graceSeconds: *id129
        spec.entries[].reason: *id130
        spec.quotas: *id131
        spec.quotas[]: *id132
        spec.quotas[].controller: *id133
        spec.quotas[].controller.kind: *id134
        spec.quotas[].controller.namespace: *id135
        spec.quotas[].controller.name: *id136
        spec.quotas[].node: *id137
        spec.quotas[].wanted: *id138
        spec.quotas[].requests: *id139
        spec.quotas[].requests.*: *id140
        spec.quotas[].hostPorts: *id141
        spec.quotas[].hostPorts[]: *id142
        spec.quotas[].hostPorts[].port: *id143
        spec.quotas[].hostPorts[].protocol: *id144
        spec.quotas[].hostPorts[].address: *id145
        spec.quotas[].priority: *id146
        spec.headcounts: *id147
        spec.headcounts[]: *id148
        spec.headcounts[].controller: *id149
        spec.headcounts[].controller.kind: *id150
        spec.headcounts[].controller.namespace: *id151
        spec.headcounts[].controller.name: *id152
        spec.headcounts[].requests: *id153
        spec.headcounts[].requests.*: *id154
        spec.headcounts[].unplaced: *id155
        spec.headcounts[].replicas: *id156
        spec.vector: *id157
        spec.vector.*: *id158
        spec.writer: *id159
        spec.policyHash: *id160
        status: *id161
        status.phase: *id162
        status.reason: *id163
        status.placed: *id164
        status.moved: *id165
        status.evicted: *id166
        status.finishedAt: *id167
        status.conditions: *id168
        status.conditions[]: *id169
        status.conditions[].type: *id170
        status.conditions[].status: *id171
        status.conditions[].reason: *id172
        status.conditions[].message: *id173
        status.conditions[].lastTransitionTime: *id174
        spec.blockSeconds: *id175
        spec.ignoredResources: *id176
        spec.ignoredResources[]: *id177
  CustomResourceDefinition planslots.bayplan.dev: *id178
  ServiceAccount bayplan-system/bayplan-extender: {}
  ClusterRole bayplan-extender: *id179
  ClusterRoleBinding bayplan-extender: *id001
  Role bayplan-system/bayplan-extender: *id180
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
      podgroups.scheduling.k8s.io: *id181
      podgroups.scheduling.x-k8s.io: *id182
      deviceclasses.resource.k8s.io: *id183
  ClusterRoleBinding bayplan-descheduler: *id002
  Role bayplan-system/bayplan-descheduler: *id184
  RoleBinding bayplan-system/bayplan-descheduler: *id002
  NetworkPolicy bayplan-system/bayplan-deny-ingress: {}
  NetworkPolicy bayplan-system/bayplan-metrics: {}
  NetworkPolicy bayplan-system/bayplan-egress: {}
  ConfigMap bayplan-system/bayplan-policy: *id186
  ServiceAccount bayplan-system/bayplan-scheduler: {}
  Deployment bayplan-system/bayplan-scheduler: *id187
  PodDisruptionBudget bayplan-system/bayplan-scheduler: {}
  ClusterRoleBinding bayplan-scheduler-as-kube-scheduler: *id188
  ClusterRoleBinding bayplan-scheduler-as-volume-scheduler: *id189
  ClusterRoleBinding bayplan-scheduler-as-extender: *id003
  RoleBinding bayplan-system/bayplan-scheduler-as-extender: *id003
  Role bayplan-system/bayplan-scheduler: *id190
  RoleBinding bayplan-system/bayplan-scheduler: *id191
  RoleBinding kube-system/bayplan-scheduler-authentication: *id192
  ConfigMap bayplan-system/bayplan-scheduler-configuration: *id193
  Deployment bayplan-system/bayplan-descheduler:
    account: bayplan-descheduler
    volumes: {policy: configMap name bayplan-policy, tmp: emptyDir sizeLimit 16Mi, failed-solves: emptyDir sizeLimit 80Mi}
    containers:
      descheduler:
        command: descheduler run
        flags: {--host: 0.0.0.0, --port: '8889', --log-format: json, --failed-solves: /failed-solves}
        variables: {BAYPLAN_NAMESPACE: fieldRef fieldPath metadata.namespace, POD_NAME: fieldRef fieldPath metadata.name, NODE_NAME: fieldRef fieldPath spec.nodeName}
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
