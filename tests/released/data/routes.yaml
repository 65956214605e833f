extender webhooks:
  POST /v1/filter:
    status: 200
    json:
      Nodes: 'null'
      NodeNames: list
      FailedNodes: {}
      FailedAndUnresolvableNodes: {n1: text}
      Error: text
  POST /v1/prioritize:
    status: 200
    json:
    - {Host: text, Score: number}
  POST /v1/preempt:
    status: 200
    json:
      NodeNameToMetaVictims:
        n2:
          Pods:
          - {UID: text}
          NumPDBViolations: number
  GET /v1/filter:
    status: 405
    json:
      Nodes: 'null'
      NodeNames: list
      FailedNodes: {}
      FailedAndUnresolvableNodes: {}
      Error: text
  POST /v1/unknown:
    status: 404
    json: {Error: text}
extender admin:
  GET /healthz:
    status: 200
    json: {ok: true or false}
  GET /readyz:
    status: 200
    json:
      ready: true or false
      lacking: list
      policyHash: text
      plan: text
      remarks: list
      tasks:
        '*': {state: text, restarts: number, detail: text}
      resources:
        cpu: {fresh: number, nodes: number}
      awaitsSignals: true or false
      standby: true or false
      prometheus: {seconds: number, queries: number, series: number, samples: number, uncounted: number}
      remarkCauses: list
  GET /metrics: {status: 200}
  GET /explain?pod=default/late-0:
    status: 200
    json:
      pod: text
      uid: text
      exempt: 'null'
      holdOver: true or false
      emptied: true or false
      plan:
        name: text
        version: text
        phase: text
        hold: text
        planned: true or false
        held: true or false
        awaited: {}
        open: {}
        claim: {place: 'null', nodes: list}
      nodes:
      - node: text
        verdict: text
        reason: text
        text: text
        spared: true or false
        evictedFromAt: 'null'
        score: number
        confidence: text
        buoyancy: {filter: number, score: number}
        headroom: number
        slack: 'null'
        contested: text
        resources:
          cpu: {score: number, assumed: number, state: text, measured: number, age: number}
        promised:
          to:
          - {whom: text, count: number}
          left: {}
          claimed: {}
      policyHash: text
      whatIf:
      - {change: text, opens: list}
  GET /explain?pod=default/unknown:
    status: 404
    json: {error: text}
  GET /explain:
    status: 400
    json: {error: text}
  GET /unknown:
    status: 404
    json: {error: text}
  GET /nodes:
    status: 200
    json:
      nodes:
      - node: text
        unusable: 'null'
        congested: true or false
        confidence: text
        buoyancy: {filter: number, score: number}
        headroom: number
        slack: 'null'
        contested: text
        resources:
          cpu: {score: number, assumed: number, state: text}
      policyHash: text
  GET /page/: {status: 200}
  GET /page/frame:
    status: 200
    json:
      at: number
      warnings: list
      policy:
        hash: text
        mode: text
        filterBelow: number
        descheduleBelow: number
        resources: list
        slos: list
        steeredBy: text
        fullAt: {}
        reach: 'null'
      summary: {at: number, headroom: number, slack: 'null', pods: number, pending: number, evicted: number, observed: number, load: number, busiest: text, use: number,
        slo: 'null', missed: 'null'}
      nodes: list
      workloads: list
      cycle:
        at: 'null'
        troubles: {}
        state: 'null'
        cause: text
        starting: true or false
      decisions: list
      rails: list
      budgets:
      - {section: text, scope: text, max: number, window: number, member: 'null', left: number, freesAt: 'null'}
      plans:
      - id: text
        kind: text
        at: number
        phase: text
        active: true or false
        observing: true or false
        trigger: text
        reason: text
        done: {place: number, move: number, evict: number}
        steps:
        - {action: text, pod: text, source: text, target: text}
      noPlan: 'null'
      benefits: list
      consolidation: {mode: text, at: 'null', closed: list, finding: 'null'}
      drains: 'null'
      balances: list
      objectives: 'null'
  GET /page/pods?by=node&value=n1:
    status: 200
    json:
      pods:
      - name: text
        node: text
        workload: text
        status: text
        unscheduled: text
        scheduler: text
        priority: number
        createdAt: number
        requests: {cpu: number, memory: number}
      truncated: true or false
  GET /page/pods:
    status: 400
    json: {error: text}
descheduler:
  GET /healthz: {status: 200}
  GET /readyz:
    status: 200
    json:
      ready: true or false
      leading: true or false
      policy: text
      policyTrouble: 'null'
      mode: text
      unreadable: {}
      signals: {}
      plans: {trigger: text, solving: text, plan: 'null', slot: 'null', replicas: list, whyNone: 'null', waiting: list}
      tasks: list
      remarks: list
      resources:
        cpu: {fresh: number, nodes: number}
      standby: true or false
      signalCauses: {}
      remarkCauses: list
      prometheus: {seconds: number, queries: number, series: number, samples: number, uncounted: number}
  GET /metrics: {status: 200}
  GET /unknown: {status: 404}
webhook serve:
  GET /healthz: {status: 200}
  GET /readyz:
    status: 503
    json: {ready: true or false, reason: text, troubles: list, policyHash: text}
  GET /metrics: {status: 200}
  GET /unknown: {status: 404}
webhook steer:
  GET /healthz: {status: 200}
  GET /readyz:
    status: 503
    json: {ready: true or false, reason: text, troubles: list, policyHash: text}
  GET /metrics: {status: 200}
  GET /unknown: {status: 404}
