values:
  layout:
    type: enum
    choices: [base, control-plane-host, service]
  image: {type: object}
  image.registry: {type: string}
  image.tag: {type: string}
  image.pullSecrets: {type: array}
  image.pullSecrets[]: {type: string}
  preset: {type: string}
  policyText: {type: string}
  policy: {type: object}
  policy.scope: {type: object}
  policy.scope.namespaces: {type: object}
  policy.scope.namespaces.include: {type: array}
  policy.scope.namespaces.include[]: {type: string}
  policy.scope.namespaces.exclude: {type: array}
  policy.scope.namespaces.exclude[]: {type: string}
  policy.scope.podSelector: {type: object}
  policy.scope.schedulerNames: {type: array}
  policy.scope.schedulerNames[]: {type: string}
  policy.signals: {type: object}
  policy.signals.source:
    type: enum
    choices: [prometheus, metrics-server]
  policy.eviction: {type: object}
  policy.eviction.mode:
    type: enum
    choices: [observe, enforce]
  policy.eviction.scalableOwners: {type: array}
  policy.eviction.scalableOwners[]: {type: object}
  policy.plan: {type: object}
  policy.plan.mode:
    type: enum
    choices: [observe, enforce]
  policy.plan.nominate: {type: boolean}
  scheduler: {type: object}
  scheduler.repository: {type: string}
  scheduler.tag: {type: string}
  scheduler.resources: {type: object}
  scheduler.resources.requests: {type: object}
  scheduler.resources.limits: {type: object}
  extender: {type: object}
  extender.clusterIP: {type: string}
  extender.replicas: {type: integer}
  extender.resources: {type: object}
  extender.resources.requests: {type: object}
  extender.resources.limits: {type: object}
  extender.nodeSelector: {type: object}
  extender.nodeSelector.*: {type: string}
  extender.tolerations: {type: array}
  extender.tolerations[]: {type: object}
  descheduler: {type: object}
  descheduler.kind:
    type: enum
    choices: [CronJob, Deployment]
  descheduler.schedule: {type: string}
  descheduler.replicas: {type: integer}
  descheduler.resources: {type: object}
  descheduler.resources.requests: {type: object}
  descheduler.resources.limits: {type: object}
  descheduler.nodeSelector: {type: object}
  descheduler.nodeSelector.*: {type: string}
  descheduler.tolerations: {type: array}
  descheduler.tolerations[]: {type: object}
  extraVolumes: {type: array}
  extraVolumes[]: {type: object}
  extraVolumeMounts: {type: array}
  extraVolumeMounts[]: {type: object}
  podAnnotations: {type: object}
  podAnnotations.*: {type: string}
  page: {type: object}
  page.enabled: {type: boolean}
  fixedUser: {type: boolean}
  criticalPodsQuota: {type: boolean}
  networkPolicy: {type: object}
  networkPolicy.enabled: {type: boolean}
  networkPolicy.extraEgressPorts: {type: array}
  networkPolicy.extraEgressPorts[]: {type: object}
  networkPolicy.extraEgressPorts[].port: {type: integer, required: true}
  networkPolicy.extraEgressPorts[].protocol:
    type: enum
    choices: [TCP, UDP]
  monitoring: {type: object}
  monitoring.podMonitor: {type: object}
  monitoring.podMonitor.enabled: {type: boolean}
  monitoring.podMonitor.labels: {type: object}
  monitoring.podMonitor.labels.*: {type: string}
  monitoring.prometheusRule: {type: object}
  monitoring.prometheusRule.enabled: {type: boolean}
  monitoring.prometheusRule.labels: {type: object}
  monitoring.prometheusRule.labels.*: {type: string}
  monitoring.dashboard: {type: object}
  monitoring.dashboard.enabled: {type: boolean}
  monitoring.dashboard.labels: {type: object}
  monitoring.dashboard.labels.*: {type: string}
  global: {type: object}
defaults: {layout: '"base"', image.registry: '""', image.tag: '""', image.pullSecrets: '[]', preset: '"kubelet-psi"', policyText: '""', policy: '{}', scheduler.repository: '"registry.k8s.io/kube-scheduler"',
  scheduler.tag: '""', scheduler.resources: '{}', extender.replicas: '2', extender.clusterIP: '"10.96.99.99"', extender.resources: '{}', extender.nodeSelector: '{}',
  extender.tolerations: '[]', descheduler.kind: '"CronJob"', descheduler.schedule: '"*/2 * * * *"', descheduler.replicas: '2', descheduler.resources: '{}', descheduler.nodeSelector: '{}',
  descheduler.tolerations: '[]', extraVolumes: '[]', extraVolumeMounts: '[]', podAnnotations: '{}', fixedUser: 'true', criticalPodsQuota: 'false', page.enabled: 'false',
  networkPolicy.enabled: 'true', networkPolicy.extraEgressPorts: '[]', monitoring.podMonitor.enabled: 'false', monitoring.podMonitor.labels: '{}', monitoring.prometheusRule.enabled: 'false',
  monitoring.prometheusRule.labels: '{}', monitoring.dashboard.enabled: 'false', monitoring.dashboard.labels.grafana_dashboard: '"1"'}
components: [descheduler-deployment, page, plan-nominate, scalable-owners]
