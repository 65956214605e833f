# The schema of the chart's values. `make docs` adds `assessed`, `policy` and the removed keys from the policy model, and writes
# chart/values.schema.json.
type: object
additionalProperties: false
# A key that is left blank is null, for which Helm drops its default. Require only what every layout reads.
required: [layout, image, descheduler, networkPolicy, monitoring]
properties:
  enabled: {type: boolean}  # for `condition: bayplan.enabled` in a parent chart
  layout: {enum: [base, control-plane-host, service, descheduler, webhook]}
  image:
    type: object
    required: [registry]
    additionalProperties: false
    properties:
      registry: {type: string}
      tag: {type: string}
      digests:
        type: object
        additionalProperties: false
        properties:
          extender: &digest {type: string, pattern: "^(sha256:[0-9a-f]{64})?$"}
          descheduler: *digest
          scheduler: *digest
          keeper: *digest
      architecture: {enum: ["", amd64, arm64]}
      pullSecrets: {type: array, items: {type: string}}
  kubelets: {enum: ["", verified, unverified]}
  preset: {type: string}
  policyText: {type: string}
  enforce: &namespaces  # templates/_names.tpl refuses wrong spellings, since a schema cannot show the right one
    type: [array, object, string, integer, number, boolean, "null"]
    items: &name {type: [string, integer, number, boolean, "null"]}
    properties: {add: {type: array, items: *name}, replace: {type: array, items: *name}}
  scheduler:
    type: object
    additionalProperties: false
    properties:
      repository: {type: string}
      tag: {type: string}
      resources: &resources
        type: object
        additionalProperties: false
        properties: {requests: {type: object}, limits: {type: object}}
  extender:
    type: object
    additionalProperties: false
    properties:
      nominate: {type: boolean}
      clusterIP: {type: string, pattern: "^[0-9a-fA-F.:]+$"}
      <<: &workload
        replicas: {type: integer, minimum: 0}
        resources: *resources
        nodeSelector: &strings {type: object, additionalProperties: {type: string}}
        tolerations: {type: array, items: {type: object}}
        affinity:
          type: object
          additionalProperties: false
          properties: {nodeAffinity: {type: object}, podAffinity: {type: object}, podAntiAffinity: {type: object}}
        priorityClassName: {type: string}
  descheduler:
    type: object
    if: {required: [kind], properties: {kind: {const: CronJob}}}
    then: {required: [schedule]}
    additionalProperties: false
    properties:
      kind: {enum: ["", CronJob, Deployment]}  # empty means Deployment
      schedule: {type: string}
      activeDeadlineSeconds: {type: integer, minimum: 1}
      <<: *workload
  extraVolumes: {type: array, items: {type: object, required: [name]}}
  extraVolumeMounts: {type: array, items: {type: object, required: [name, mountPath]}}
  extraEnv:
    type: array
    items: {type: object, required: [name], properties: {name: {type: string}, value: {type: string}}}
  sidecars: {type: array, items: {type: object, required: [name, image]}}
  podAnnotations: *strings
  podLabels: &labels
    type: object
    additionalProperties: {type: string}
    propertyNames: {not: {enum: [app.kubernetes.io/name, app.kubernetes.io/component]}}  # selectors rely on these
  commonLabels: *labels
  serviceAccount: {type: object, additionalProperties: false, properties: {annotations: *strings}}
  enrolment: &optional {type: object, additionalProperties: false, properties: {enabled: {type: [boolean, "null"]}}}
  page: *optional
  consolidation: {type: object, additionalProperties: false, properties: {enabled: {type: boolean}}}
  drains:
    type: object
    additionalProperties: false
    properties:
      enabled: {type: [boolean, "null"]}
      enforce: *namespaces
      <<: &webhook
        certManager: {type: boolean}
        issuerRef:
          type: object
          additionalProperties: false
          properties: {name: {type: string}, kind: {type: string}, group: {type: string}}
        clientCA: {type: string}
        port: {type: integer, minimum: 1024, maximum: 65534}
        hostNetwork: {type: boolean}
        allowFrom: {type: array, items: {type: object}}
        <<: *workload
  steering:
    type: object
    additionalProperties: false
    properties:
      gates: {type: boolean}
      <<: *webhook
  hooks:
    type: object
    additionalProperties: false
    properties: {checkPolicy: {enum: [auto, true, false]}, cleanUp: {type: boolean}}
  diagnosticsAccess: {enum: [loopback, any]}
  fixedUser: {type: boolean}
  criticalPodsQuota: {type: boolean}
  networkPolicy:
    type: object
    additionalProperties: false
    properties:
      enabled: {type: boolean}
      extraEgressPorts:
        type: array
        items:
          type: object
          additionalProperties: false
          properties:
            port: {type: integer, minimum: 1, maximum: 65535}
            protocol: {enum: [TCP, UDP]}
          required: [port]
  monitoring:
    type: object
    required: [podMonitor, prometheusRule, dashboard]
    additionalProperties: false
    properties:
      podMonitor: &option
        type: object
        additionalProperties: false
        properties: {enabled: {type: boolean}, labels: *strings}
      prometheusRule: *option
      dashboard: *option
  global: {type: object}
