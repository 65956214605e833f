bayplan:
  --version: {type: flag}
bayplan extender: {}
bayplan extender run:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --policy:
    type: file
    default: /etc/bayplan/policy.yaml
    variables: [BAYPLAN_POLICY]
  --log-level:
    type: choice
    choices: [debug, info, warning, error]
    default: info
    variables: [BAYPLAN_LOG_LEVEL]
  --log-format:
    type: choice
    choices: [text, json]
    default: text
    variables: [BAYPLAN_LOG_FORMAT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --pod-name:
    type: text
    variables: [BAYPLAN_POD_NAME, POD_NAME]
  --node-name:
    type: text
    variables: [BAYPLAN_NODE_NAME, NODE_NAME]
  --host:
    type: text
    default: 127.0.0.1
    variables: [BAYPLAN_HOST]
  --port:
    type: integer range
    default: '8888'
    variables: [BAYPLAN_PORT]
  --admin-host:
    type: text
    default: 127.0.0.1
    variables: [BAYPLAN_ADMIN_HOST]
  --admin-port:
    type: integer range
    default: '8889'
    variables: [BAYPLAN_ADMIN_PORT]
  --tls-certificate:
    type: file
    variables: [BAYPLAN_TLS_CERTIFICATE]
  --tls-key:
    type: file
    variables: [BAYPLAN_TLS_KEY]
  --tls-client-ca:
    type: file
    variables: [BAYPLAN_TLS_CLIENT_CA]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --page:
    type: flag
    variables: [BAYPLAN_PAGE]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --diagnostics-access:
    type: choice
    choices: [any, loopback]
    default: any
    variables: [BAYPLAN_DIAGNOSTICS_ACCESS]
  --scheduler-lease:
    type: text
    variables: [BAYPLAN_SCHEDULER_LEASE]
bayplan descheduler: {}
bayplan descheduler run:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --policy:
    type: file
    default: /etc/bayplan/policy.yaml
    variables: [BAYPLAN_POLICY]
  --log-level:
    type: choice
    choices: [debug, info, warning, error]
    default: info
    variables: [BAYPLAN_LOG_LEVEL]
  --log-format:
    type: choice
    choices: [text, json]
    default: text
    variables: [BAYPLAN_LOG_FORMAT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --pod-name:
    type: text
    variables: [BAYPLAN_POD_NAME, POD_NAME]
  --node-name:
    type: text
    variables: [BAYPLAN_NODE_NAME, NODE_NAME]
  --once: {type: flag}
  --interval:
    type: text
    variables: [BAYPLAN_INTERVAL]
  --host:
    type: text
    default: 127.0.0.1
    variables: [BAYPLAN_HOST]
  --port:
    type: integer range
    default: '8889'
    variables: [BAYPLAN_PORT]
  --failed-solves:
    type: directory
    variables: [BAYPLAN_FAILED_SOLVES]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -o:
    type: choice
    choices: [table, json]
    default: table
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --diagnostics-access:
    type: choice
    choices: [any, loopback]
    default: any
    variables: [BAYPLAN_DIAGNOSTICS_ACCESS]
  --keeper-image:
    type: text
    variables: [BAYPLAN_KEEPER_IMAGE]
bayplan plan: {}
bayplan plan solve:
  SNAPSHOT: {type: file}
  --live: {type: flag}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --time-limit: {type: text}
  --order:
    type: choice
    choices: [placement-first, frozen]
  --price: {type: text}
  --solver:
    type: choice
    choices: [bayplan, released, repaired, command]
  --seed: {type: integer range, default: '1'}
  --no-curve: {type: flag}
  --output:
    type: choice
    choices: [table, json]
    default: table
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -o:
    type: choice
    choices: [table, json]
    default: table
  --consolidate: {type: flag}
  --max-nodes: {type: integer range}
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --whole: {type: flag}
bayplan plan replay:
  PROBLEM: {type: file, required: true}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
  --solver:
    type: choice
    choices: [bayplan, released, repaired, command]
bayplan plan show:
  NAME: {type: text}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -o:
    type: choice
    choices: [table, json]
    default: table
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan plan abort:
  NAME: {type: text}
  --reason: {type: text, default: asked for on the command line}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan snapshot: {}
bayplan snapshot save:
  FILE: {type: file, required: true}
  --mask: {type: flag}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan policy: {}
bayplan policy check:
  FILE: {type: file}
  --preset: {type: text}
  --output:
    type: choice
    choices: [table, json]
    default: table
  --live: {type: flag}
  --prometheus-url: {type: text}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  -o:
    type: choice
    choices: [table, json]
    default: table
  --effective: {type: flag}
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --as-services:
    type: flag
    variables: [BAYPLAN_AS_SERVICES]
bayplan policy preset:
  NAME: {type: text}
  --describe: {type: flag}
bayplan policy schema: {}
bayplan demo:
  --plain: {type: flag}
  --picture: {type: file}
  --html: {type: file}
bayplan explain:
  SUBJECT:
    type: choice
    choices: [pod, node, workload, eviction, plan]
    required: true
  NAME: {type: text, required: true}
  --snapshot: {type: file}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
  --kind: {type: text}
  --all: {type: flag}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --whole: {type: flag}
bayplan page:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --port: {type: integer range}
  --no-browser: {type: flag}
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan simulate:
  SCENARIO: {type: text}
  --policy: {type: file}
  --compare: {type: file}
  --enforce: {type: flag}
  --seed: {type: integer range, default: '1'}
  --print: {type: flag}
  --html: {type: file}
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
bayplan record:
  FILE: {type: file, required: true}
  --past: {type: text}
  --watch: {type: text}
  --mask: {type: flag}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
    many: true
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan replay:
  FILE: {type: file, required: true}
  --policy:
    type: file
    variables: [BAYPLAN_POLICY]
    required: true
  --compare: {type: file}
  --enforce: {type: flag}
  --seed: {type: integer range, default: '1'}
  --html: {type: file}
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
  --keep-schedulers: {type: flag}
  --whole: {type: flag}
bayplan doctor:
  --scheduler-config: {type: file}
  --prometheus-url: {type: text}
  --skip:
    type: choice
    choices: [installation, crds, policy, rights, extender, scheduler, latency, clocks, signals, scope, eviction, descheduler, steering, drains, size, objectives]
    many: true
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
bayplan trace: {}
bayplan trace generate:
  FILE: {type: file, required: true}
  --nodes: {type: integer range, default: '32'}
  --priorities: {type: integer range, default: '4'}
  --gap: {type: text, default: 8s}
  --duration: {type: text, default: 2h}
  --seed: {type: integer range, default: '1420052706459400740'}
bayplan trace run:
  FILE: {type: file, required: true}
  --policy: {type: file}
  --preemption: {type: flag}
  --no-preemption: {type: flag}
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
bayplan assess:
  FILES: {type: path, many: true}
  --past: {type: text, default: 7d}
  --prometheus-url: {type: text}
  --cloud-auth:
    type: choice
    choices: [aws, google, azure]
  --write-policy: {type: file}
  --html: {type: file}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --output:
    type: choice
    choices: [table, json, csv]
    default: table
  -o:
    type: choice
    choices: [table, json, csv]
    default: table
  --policy: {type: file}
  --layout:
    type: choice
    choices: [webhook, base, control-plane-host, descheduler]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --write-values: {type: file}
  --registry: {type: text}
  --whole: {type: flag}
bayplan status:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
bayplan pause:
  --reason: {type: text}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --wait: {type: float range, default: '20.0'}
bayplan resume:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --wait: {type: float range, default: '20.0'}
bayplan enrolment: {}
bayplan enrolment start:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
bayplan enrolment stop:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
bayplan give-back:
  --dry-run: {type: flag}
  --only:
    type: choice
    choices: [pods, nodes, gates]
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
bayplan policy import:
  FILE: {type: file, required: true}
  --interval: {type: text}
  --pick: {type: integer range}
bayplan webhook: {}
bayplan webhook serve:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --policy:
    type: file
    default: /etc/bayplan/policy.yaml
    variables: [BAYPLAN_POLICY]
  --log-level:
    type: choice
    choices: [debug, info, warning, error]
    default: info
    variables: [BAYPLAN_LOG_LEVEL]
  --log-format:
    type: choice
    choices: [text, json]
    default: text
    variables: [BAYPLAN_LOG_FORMAT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --pod-name:
    type: text
    variables: [BAYPLAN_POD_NAME, POD_NAME]
  --node-name:
    type: text
    variables: [BAYPLAN_NODE_NAME, NODE_NAME]
  --host:
    type: text
    default: 127.0.0.1
    variables: [BAYPLAN_HOST]
  --port:
    type: integer range
    default: '10250'
    variables: [BAYPLAN_PORT]
  --admin-port:
    type: integer range
    default: '8080'
    variables: [BAYPLAN_ADMIN_PORT]
  --tls-dir:
    type: directory
    variables: [BAYPLAN_TLS_DIR]
  --tls-client-ca:
    type: file
    variables: [BAYPLAN_TLS_CLIENT_CA]
  --certificate-lifetime: {type: integer range, default: '31536000'}
  --linger: {type: integer range, default: '10'}
bayplan webhook steer:
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --policy:
    type: file
    default: /etc/bayplan/policy.yaml
    variables: [BAYPLAN_POLICY]
  --log-level:
    type: choice
    choices: [debug, info, warning, error]
    default: info
    variables: [BAYPLAN_LOG_LEVEL]
  --log-format:
    type: choice
    choices: [text, json]
    default: text
    variables: [BAYPLAN_LOG_FORMAT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --pod-name:
    type: text
    variables: [BAYPLAN_POD_NAME, POD_NAME]
  --node-name:
    type: text
    variables: [BAYPLAN_NODE_NAME, NODE_NAME]
  --host:
    type: text
    default: 127.0.0.1
    variables: [BAYPLAN_HOST]
  --port:
    type: integer range
    default: '10250'
    variables: [BAYPLAN_PORT]
  --admin-port:
    type: integer range
    default: '8080'
    variables: [BAYPLAN_ADMIN_PORT]
  --tls-dir:
    type: directory
    variables: [BAYPLAN_TLS_DIR]
  --tls-client-ca:
    type: file
    variables: [BAYPLAN_TLS_CLIENT_CA]
  --certificate-lifetime: {type: integer range, default: '31536000'}
  --linger: {type: integer range, default: '10'}
bayplan report:
  --since: {type: text, default: 30d}
  --html: {type: file}
  --kubeconfig:
    type: file
    variables: [BAYPLAN_KUBECONFIG, KUBECONFIG]
  --context:
    type: text
    variables: [BAYPLAN_CONTEXT]
  --namespace:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  -n:
    type: text
    default: bayplan-system
    variables: [BAYPLAN_NAMESPACE]
  --output:
    type: choice
    choices: [table, json]
    default: table
  -o:
    type: choice
    choices: [table, json]
    default: table
