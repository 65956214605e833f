explain pod default/web-0 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, node: text, eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list,
    eviction.declined: list, eviction.rails: list, 'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.whatIf: list, 'eviction.whatIf[].changes': list,
    'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text, 'eviction.whatIf[].leaves': list, series: list, 'series[].name': text,
    'series[].values': list, 'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text,
    lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, events: list, records: list,
    missing: object, eviction.notProposed: list, replacement: list, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text, eviction.notEvaluated: list,
    'eviction.notEvaluated[].rule': text, 'eviction.notEvaluated[].why': text, ownLimits: list}
explain pod default/late-0 --snapshot snapshot-d7e32ce.json --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, placement.pod: text, placement.uid: text, placement.holdOver: true or false, placement.emptied: true
      or false, placement.whatIf: list, 'placement.whatIf[].change': text, 'placement.whatIf[].opens': list, 'placement.whatIf[].opens[]': text, placement.nodes: list,
    'placement.nodes[].node': text, 'placement.nodes[].congested': true or false, 'placement.nodes[].confidence': text, 'placement.nodes[].buoyancy.filter': number,
    'placement.nodes[].buoyancy.score': number, 'placement.nodes[].headroom': number, 'placement.nodes[].contested': text, 'placement.nodes[].resources.cpu.score': number,
    'placement.nodes[].resources.cpu.assumed': number, 'placement.nodes[].resources.cpu.state': text, 'placement.nodes[].verdict': text, 'placement.nodes[].reason': text,
    'placement.nodes[].text': text, 'placement.nodes[].spared': true or false, 'placement.nodes[].score': number, pending.pod: text, pending.scheduler: text, pending.plans: list,
    'pending.plans[]': text, missing: object, schedulerRules: list, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text}
explain node n1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list,
    'pods[].declined': list, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, series: list, 'series[].name': text, 'series[].values': list,
    'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text,
    lastRun.summary: text, lastRun.decisions: list, 'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text, 'lastRun.decisions[].trouble': text, 'lastRun.decisions[].node': text,
    'lastRun.decisions[].pod': text, 'lastRun.decisions[].workload': text, 'lastRun.decisions[].destination': text, 'lastRun.decisions[].reason': text, 'lastRun.decisions[].answer': text,
    lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text,
    'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list,
    'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number, missing: object, topUsers: list, 'pods[].notProposed': list,
    judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text, drain.whyOff: text, drain.roomChecked: true or false, drain.withDrains.hangs: number,
    drain.withDrains.gap: number, drain.withDrains.unknown: number, drain.withDrains.surges: number, drain.withDrains.no-gap: number, drain.withDrains.stays: number,
    drain.withoutDrains.hangs: number, drain.withoutDrains.gap: number, drain.withoutDrains.unknown: number, drain.withoutDrains.surges: number, drain.withoutDrains.no-gap: number,
    drain.withoutDrains.stays: number, drain.pods: list, 'drain.pods[].pod': text, 'drain.pods[].withDrains.outcome': text, 'drain.pods[].withDrains.message': text,
    'drain.pods[].withoutDrains.outcome': text, 'drain.pods[].withoutDrains.message': text, 'drain.pods[].kubectlNeeds': list, 'pods[].notEvaluated': list, 'pods[].notEvaluated[].rule': text,
    'pods[].notEvaluated[].why': text}
explain workload default/web --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list,
    'pods[].declined': list, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, series: list, lastRun.at: text, lastRun.duration: number,
    lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list,
    missing: object, 'pods[].notProposed': list, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text, 'pods[].notEvaluated': list, 'pods[].notEvaluated[].rule': text,
    'pods[].notEvaluated[].why': text}
explain eviction uid-api-0 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text,
    'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text,
    'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number, missing: object}
explain plan plan-1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, plan.name: text, plan.phase: text, plan.mode: text, plan.trigger: text, plan.reason: text, plan.placed: text, plan.moved: text,
    plan.evicted: text, plan.finishedAt: text, plan.policyHash: text, plan.conditions: list, plan.entries: list, 'plan.entries[].action': text, 'plan.entries[].pod': text,
    'plan.entries[].uid': text, 'plan.entries[].from': text, 'plan.entries[].to': text, 'plan.entries[].reason': text, records: list, missing: object, 'plan.entries[].surge': true
      or false}
explain pod default/unknown --policy policy.yaml: {exit: 2}
explain pod default/web-0 --snapshot problem.json: {exit: 6}
explain node n1 --kubeconfig nowhere.yaml: {exit: 5}
doctor --output json:
  exit: 9
  fields: {ok: true or false, checks.installation: text, checks.crds: text, checks.policy: text, checks.rights: text, checks.extender: text, checks.scheduler: text,
    checks.latency: text, checks.clocks: text, checks.signals: text, checks.scope: text, checks.eviction: text, checks.descheduler: text, findings: list, 'findings[].check': text,
    'findings[].severity': text, 'findings[].seen': text, 'findings[].fix': text, checks.steering: text, checks.drains: text, schedulers: list, 'schedulers[].name': text,
    'schedulers[].pods': number, 'schedulers[].atAdmission': number}
doctor --skip installation --skip crds --skip rights: {exit: 10}
doctor --kubeconfig nowhere.yaml: {exit: 5}
page --no-browser: {exit: 5}
record new.jsonl --policy policy.yaml --past 1m --mask --output json:
  exit: 0
  fields: {file: text, start: text, end: text, nodes: number, pods: number, changes: number, bytes: number, queriesWithoutSamples: list, maskedNames: object}
record new.jsonl --policy policy.yaml --kubeconfig nowhere.yaml: {exit: 5}
replay recording.jsonl --policy policy.yaml --enforce --output json:
  exit: 0
  fields: {source: text, start: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number,
    'runs[].totals.observedEvictions': number, 'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number,
    'runs[].totals.pendingAtEnd': number, 'runs[].totals.waitingPodSeconds': number, 'runs[].evictions': list, 'runs[].evictions[].at': number, 'runs[].evictions[].pod': text,
    'runs[].evictions[].workload': text, 'runs[].evictions[].state': text, 'runs[].evictions[].rule': text, 'runs[].evictions[].node': text, 'runs[].evictions[].destination': text,
    'runs[].evictions[].reason': text, 'runs[].evictions[].evidence': object, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].plans': list, 'runs[].waiting': list,
    'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list, modelled: list, 'modelled[]': text, 'runs[].totals.overloadedNodeSecondsBefore': number,
    'runs[].totals.overloadedNodeSecondsAfter': number, 'runs[].overload.verdict': text, 'runs[].overload.above': number, 'runs[].overload.before.seconds': number,
    'runs[].overload.before.excess': number, 'runs[].overload.after.seconds': number, 'runs[].overload.after.excess': number, 'runs[].heldEvictions': list}
replay masked.jsonl --policy policy.yaml --compare extender.yaml --output json:
  exit: 8
  fields: {source: text, start: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number,
    'runs[].totals.observedEvictions': number, 'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number,
    'runs[].totals.pendingAtEnd': number, 'runs[].totals.waitingPodSeconds': number, 'runs[].evictions': list, 'runs[].evictions[].at': number, 'runs[].evictions[].pod': text,
    'runs[].evictions[].workload': text, 'runs[].evictions[].state': text, 'runs[].evictions[].rule': text, 'runs[].evictions[].node': text, 'runs[].evictions[].destination': text,
    'runs[].evictions[].reason': text, 'runs[].evictions[].evidence': object, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].refusals[].subject': text,
    'runs[].refusals[].rail': text, 'runs[].refusals[].message': text, 'runs[].refusals[].first': number, 'runs[].refusals[].last': number, 'runs[].refusals[].cycles': number,
    'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text, 'runs[].missingQueries[]': text,
    changedSettings.scope.namespaces.exclude: list, 'changedSettings.scope.namespaces.exclude[]': list, 'changedSettings.scope.namespaces.exclude[][]': text, changedSettings.signals.source: list,
    'changedSettings.signals.source[]': text, changedSettings.signals.prometheus.url: list, 'changedSettings.signals.prometheus.url[]': text, changedSettings.signals.resources.cpu.node: list,
    'changedSettings.signals.resources.cpu.node[]': text, changedSettings.signals.resources.cpu.pod: list, 'changedSettings.signals.resources.cpu.pod[]': text, changedSettings.signals.resources.cpu.age: list,
    'changedSettings.signals.resources.cpu.age[]': text, changedSettings.signals.resources.cpu.podAge: list, 'changedSettings.signals.resources.cpu.podAge[]': text,
    changedSettings.plan.timeLimit: list, 'changedSettings.plan.timeLimit[]': text, changedSettings.plan.solver: list, 'changedSettings.plan.solver[]': text, changedSettings.plan.eviction.minReadyReplicas: list,
    'changedSettings.plan.eviction.minReadyReplicas[]': number, changedSettings.plan.eviction.minPodAge: list, 'changedSettings.plan.eviction.minPodAge[]': text,
    differences: list, 'differences[].at': number, 'differences[].pod': text, 'differences[].kind': text, 'differences[].sides': list, 'differences[].sides[]': text,
    modelled: list, 'modelled[]': text, 'runs[].totals.overloadedNodeSecondsBefore': number, 'runs[].totals.overloadedNodeSecondsAfter': number, 'runs[].overload.verdict': text,
    'runs[].overload.above': number, 'runs[].overload.before.seconds': number, 'runs[].overload.before.excess': number, 'runs[].overload.after.seconds': number, 'runs[].overload.after.excess': number,
    'runs[].heldEvictions': list}
replay problem.json --policy policy.yaml: {exit: 6}
simulate --output json:
  exit: 0
  fields: {fragmentation: text, hot-node: text, noisy-neighbour: text, outages: text, low-memory: text, misplaced-pods: text, ordinary-cluster: text, spare-nodes: text,
    node-upgrade: text}
simulate scenario.yaml --output json:
  exit: 0
  fields: {source: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number, 'runs[].totals.observedEvictions': number,
    'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number, 'runs[].totals.pendingAtEnd': number,
    'runs[].totals.waitingPodSeconds': number, 'runs[].totals.oversubscribedNodeSeconds': number, 'runs[].totals.missedObjectivePodSeconds': number, 'runs[].evictions': list,
    'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].refusals[].subject': text, 'runs[].refusals[].rail': text, 'runs[].refusals[].message': text,
    'runs[].refusals[].first': number, 'runs[].refusals[].last': number, 'runs[].refusals[].cycles': number, 'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list,
    'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text, differences: list, modelled: list, 'modelled[]': text, 'runs[].totals.belowWantedWorkloadSeconds': number,
    'runs[].heldEvictions': list}
simulate invalid.yaml: {exit: 3}
trace generate new.json --nodes 2 --duration 10s: {exit: 0}
trace run trace.json --output json:
  exit: 0
  fields: {default.usage: number, default.usageBound: number, default.pods: number, default.neverRan: number, default.latency: number, default.waitPerReplica: number,
    default.sampledLatency: number, default.naturalEnds: number, default.preemptions: number, default.evictions: number, default.sampledDeletions: number, default.placedByPlans: number,
    default.plans: number, default.plansCompleted: number, default.plansRepaired: number, default.solves: number}
trace run problem.json: {exit: 6}
status --output json:
  exit: 0
  fields: {namespace: text, at: text, lastRun.at: text, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, services: list, 'services[].workload': text,
    'services[].runs': list, 'services[].runs[]': text, 'services[].ready': number, 'services[].wanted': number, 'services[].schedule': text, 'services[].suspended': true
      or false, load.source: text, load.hotAbove: number, load.measured: number, load.unmeasured: number, load.hot: list, 'load.hot[].node': text, 'load.hot[].scores.cpu': number,
    'load.hot[].resource': text, load.busiestOther.node: text, load.busiestOther.scores.cpu: number, load.busiestOther.resource: text, moves.underWay: list, 'moves.underWay[].record': text,
    'moves.underWay[].at': text, 'moves.underWay[].pod': text, 'moves.underWay[].rule': text, 'moves.underWay[].from': text, 'moves.underWay[].to': text, 'moves.underWay[].outcome': text,
    'moves.underWay[].message': text, moves.last: list, 'moves.last[].record': text, 'moves.last[].at': text, 'moves.last[].pod': text, 'moves.last[].rule': text,
    'moves.last[].from': text, 'moves.last[].to': text, 'moves.last[].outcome': text, 'moves.last[].message': text, moves.outcomes.only observed: number, moves.since: text,
    budgets: list, 'budgets[].section': text, 'budgets[].scope': text, 'budgets[].max': number, 'budgets[].window': number, 'budgets[].member': text, 'budgets[].left': number,
    'budgets[].freesAt': text, refusals: list, missing: object, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mayAct.namespaces.include: list,
    mayAct.namespaces.exclude: list, 'mayAct.namespaces.exclude[]': text, mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text, mayAct.paused: true
      or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text, 'mayAct.powers[].by': list, 'mayAct.powers[].by[]': text, 'mayAct.powers[].detail': text,
    mayAct.rightsNeeded: list, mayAct.enrolled: list, 'budgets[].kept': number}
status --kubeconfig nowhere.yaml: {exit: 5}
assess --output json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, overloaded: list, 'overloaded[].node': text,
    'overloaded[].resource': text, 'overloaded[].peak': number, 'overloaded[].causes': list, misplaced: list, stuck: list, waiting: list, mobility.pods: number, mobility.movable: number,
    mobility.holds: list, 'mobility.holds[].rail': text, 'mobility.holds[].reason': text, 'mobility.holds[].pods': number, 'mobility.holds[].example': text, 'mobility.holds[].remedy': text,
    consolidation.nodes: list, 'consolidation.nodes[]': text, consolidation.moves: number, consolidation.movesByNode.n3: number, consolidation.saving: number, consolidation.bound.nodes: number,
    consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number, consolidation.free.cpu: number, consolidation.free.memory: number,
    consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text, consolidation.stays.n1.message: text, consolidation.stays.n2.reason: text,
    consolidation.stays.n2.message: text, consolidation.pins: list, 'consolidation.pins[].node': text, 'consolidation.pins[].pod': text, 'consolidation.pins[].rail': text,
    'consolidation.pins[].message': text, 'consolidation.pins[].lasting': true or false, consolidation.notes: list, 'consolidation.notes[]': text, unknown: list,
    'unknown[]': text, policy: text, next: list, 'next[]': text, health.notReadyNodes: list, health.pods: list, 'health.pods[].pod': text, 'health.pods[].kind': text,
    'health.pods[].reason': text, summary.overload: text, summary.cost: text, summary.upgrades: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text,
    hotNow: list, 'hotNow[].node': text, 'hotNow[].resource': text, 'hotNow[].share': number, mobility.releases: list, workloads: list, 'workloads[].namespace': text,
    'workloads[].name': text, 'workloads[].kind': text, 'workloads[].pods': number, 'workloads[].ready': number, 'workloads[].movable': number, 'workloads[].cpuRequestCores': number,
    'workloads[].memoryRequestMiB': number, 'workloads[].moves': text, 'workloads[].why': text, 'workloads[].drain': text, 'workloads[].drainWithBayplan': text, 'workloads[].drainWhy': text,
    'workloads[].change': text, 'workloads[].review': text, consolidation.gains: list, drains.enabled: true or false, drains.whyOff: text, drains.withDrains.hangs: number,
    drains.withDrains.gap: number, drains.withDrains.unknown: number, drains.withDrains.surges: number, drains.withDrains.no-gap: number, drains.withDrains.stays: number,
    drains.withoutDrains.hangs: number, drains.withoutDrains.gap: number, drains.withoutDrains.unknown: number, drains.withoutDrains.surges: number, drains.withoutDrains.no-gap: number,
    drains.withoutDrains.stays: number, drains.pods: list, schedulers: list, 'schedulers[].name': text, 'schedulers[].pods': number, 'schedulers[].atAdmission': number,
    layout.name: text, layout.why: text, layout.warnings: list, 'layout.warnings[]': text, layout.autoscalers: list}
assess snapshot-119573ae.json --output json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, overloaded: list, 'overloaded[].node': text,
    'overloaded[].resource': text, 'overloaded[].peak': number, 'overloaded[].causes': list, 'overloaded[].causes[].workload': text, 'overloaded[].causes[].use': number,
    'overloaded[].causes[].requests': number, misplaced: list, stuck: list, waiting: list, estimate.start: text, estimate.end: text, estimate.nodes: number, estimate.overloadWithout: number,
    estimate.overloadWith: number, estimate.moves: number, estimate.clusterFull: true or false, mobility.pods: number, mobility.movable: number, mobility.holds: list,
    'mobility.holds[].rail': text, 'mobility.holds[].reason': text, 'mobility.holds[].pods': number, 'mobility.holds[].example': text, 'mobility.holds[].remedy': text,
    consolidation.nodes: list, 'consolidation.nodes[]': text, consolidation.moves: number, consolidation.movesByNode.n3: number, consolidation.saving: number, consolidation.bound.nodes: number,
    consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number, consolidation.free.cpu: number, consolidation.free.memory: number,
    consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text, consolidation.stays.n1.message: text, consolidation.stays.n2.reason: text,
    consolidation.stays.n2.message: text, consolidation.pins: list, 'consolidation.pins[].node': text, 'consolidation.pins[].pod': text, 'consolidation.pins[].rail': text,
    'consolidation.pins[].message': text, 'consolidation.pins[].lasting': true or false, consolidation.notes: list, unknown: list, policy: text, next: list, 'next[]': text,
    health.notReadyNodes: list, health.pods: list, 'health.pods[].pod': text, 'health.pods[].kind': text, 'health.pods[].reason': text, summary.overload: text, summary.cost: text,
    summary.upgrades: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mobility.releases: list, workloads: list, 'workloads[].namespace': text,
    'workloads[].name': text, 'workloads[].kind': text, 'workloads[].pods': number, 'workloads[].ready': number, 'workloads[].movable': number, 'workloads[].cpuRequestCores': number,
    'workloads[].memoryRequestMiB': number, 'workloads[].moves': text, 'workloads[].why': text, 'workloads[].drain': text, 'workloads[].drainWithBayplan': text, 'workloads[].drainWhy': text,
    'workloads[].change': text, 'workloads[].review': text, 'workloads[].cpuMeanCores': number, 'workloads[].cpuPeakCores': number, 'consolidation.notes[]': text,
    consolidation.gains: list, drains.enabled: true or false, drains.whyOff: text, drains.withDrains.hangs: number, drains.withDrains.gap: number, drains.withDrains.unknown: number,
    drains.withDrains.surges: number, drains.withDrains.no-gap: number, drains.withDrains.stays: number, drains.withoutDrains.hangs: number, drains.withoutDrains.gap: number,
    drains.withoutDrains.unknown: number, drains.withoutDrains.surges: number, drains.withoutDrains.no-gap: number, drains.withoutDrains.stays: number, drains.pods: list,
    schedulers: list, 'schedulers[].name': text, 'schedulers[].pods': number, 'schedulers[].atAdmission': number, layout.name: text, layout.why: text, layout.warnings: list,
    'layout.warnings[]': text, layout.autoscalers: list}
assess problem.json: {exit: 6}
explain eviction uid-api-1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text,
    'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text,
    'records[].state': text, 'records[].answer': text, 'records[].landing': text, 'records[].before.headroom': number, 'records[].surge.phase': text, 'records[].surge.message': text,
    missing: object}
explain pod default/api-1 --snapshot snapshot-119573ae.json --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, node: text, placement.pod: text, placement.uid: text, placement.holdOver: true or false, placement.emptied: true
      or false, placement.whatIf: list, placement.nodes: list, 'placement.nodes[].node': text, 'placement.nodes[].congested': true or false, 'placement.nodes[].confidence': text,
    'placement.nodes[].buoyancy.filter': number, 'placement.nodes[].buoyancy.score': number, 'placement.nodes[].headroom': number, 'placement.nodes[].contested': text,
    'placement.nodes[].resources.cpu.score': number, 'placement.nodes[].resources.cpu.assumed': number, 'placement.nodes[].resources.cpu.state': text, 'placement.nodes[].verdict': text,
    'placement.nodes[].reason': text, 'placement.nodes[].text': text, 'placement.nodes[].spared': true or false, 'placement.nodes[].evictedFromAt': number, 'placement.nodes[].score': number,
    eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list, eviction.declined: list, eviction.notProposed: list, eviction.rails: list,
    'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.surge.possible: true or false, eviction.surge.whyNot: text, eviction.surge.detachedUntil: text,
    eviction.whatIf: list, 'eviction.whatIf[].changes': list, 'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text,
    'eviction.whatIf[].leaves': list, 'eviction.whatIf[].leaves[]': text, replacement: list, series: list, events: list, records: list, 'records[].name': text, 'records[].at': text,
    'records[].pod': text, 'records[].node': text, 'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text,
    'records[].alternatives': list, 'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].landing': text, 'records[].before.headroom': number,
    'records[].surge.phase': text, 'records[].surge.message': text, missing: object, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text,
    load.cpu: number, eviction.notEvaluated: list, 'eviction.notEvaluated[].rule': text, 'eviction.notEvaluated[].why': text, ownLimits: list}
plan solve snapshot-119573ae.json --consolidate --policy policy.yaml --output json:
  exit: 0
  fields: {plan: list, 'plan[].action': text, 'plan[].surge': true or false, 'plan[].pod': text, 'plan[].from': text, 'plan[].to': text, 'plan[].priority': number,
    'plan[].reason': text, why: text, consolidation.nodes: list, 'consolidation.nodes[]': text, consolidation.moves: number, consolidation.movesByNode.n3: number,
    consolidation.saving: number, consolidation.bound.nodes: number, consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number,
    consolidation.free.cpu: number, consolidation.free.memory: number, consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text,
    consolidation.stays.n1.message: text, consolidation.stays.n2.reason: text, consolidation.stays.n2.message: text, consolidation.pins: list, 'consolidation.pins[].node': text,
    'consolidation.pins[].pod': text, 'consolidation.pins[].rail': text, 'consolidation.pins[].message': text, 'consolidation.pins[].lasting': true or false, consolidation.notes: list,
    'plan[].byDrain': true or false, 'consolidation.notes[]': text, consolidation.gains: list}
replay recording-119573ae.jsonl --policy policy.yaml --output json:
  exit: 0
  fields: {source: text, start: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number,
    'runs[].totals.observedEvictions': number, 'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number,
    'runs[].totals.pendingAtEnd': number, 'runs[].totals.waitingPodSeconds': number, 'runs[].totals.overloadedNodeSecondsBefore': number, 'runs[].totals.overloadedNodeSecondsAfter': number,
    'runs[].overload.verdict': text, 'runs[].overload.above': number, 'runs[].overload.before.seconds': number, 'runs[].overload.before.excess': number, 'runs[].overload.after.seconds': number,
    'runs[].overload.after.excess': number, 'runs[].evictions': list, 'runs[].evictions[].at': number, 'runs[].evictions[].pod': text, 'runs[].evictions[].workload': text,
    'runs[].evictions[].state': text, 'runs[].evictions[].rule': text, 'runs[].evictions[].node': text, 'runs[].evictions[].destination': text, 'runs[].evictions[].reason': text,
    'runs[].evictions[].evidence': object, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].refusals[].subject': text, 'runs[].refusals[].rail': text,
    'runs[].refusals[].message': text, 'runs[].refusals[].first': number, 'runs[].refusals[].last': number, 'runs[].refusals[].cycles': number, 'runs[].plans': list,
    'runs[].waiting': list, 'runs[].waiting[].pod': text, 'runs[].waiting[].since': number, 'runs[].waiting[].message': text, 'runs[].waiting[].seconds': number,
    'runs[].waiting[].pending': true or false, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text, differences: list,
    modelled: list, 'modelled[]': text, 'runs[].heldEvictions': list}
simulate scenario-119573ae.yaml --output json:
  exit: 0
  fields: {source: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number, 'runs[].totals.observedEvictions': number,
    'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number, 'runs[].totals.pendingAtEnd': number,
    'runs[].totals.waitingPodSeconds': number, 'runs[].totals.oversubscribedNodeSeconds': number, 'runs[].totals.belowWantedWorkloadSeconds': number, 'runs[].totals.misplacedPodSeconds': number,
    'runs[].totals.kubeletEvictions': number, 'runs[].totals.oomKills': number, 'runs[].totals.nodeSeconds': number, 'runs[].totals.nodesAdded': number, 'runs[].totals.nodesRemoved': number,
    'runs[].totals.autoscalerEvictions': number, 'runs[].evictions': list, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].plans': list, 'runs[].waiting': list,
    'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list, modelled: list, 'modelled[]': text, 'runs[].heldEvictions': list}
pause --reason incident: {exit: 0}
pause --kubeconfig nowhere.yaml: {exit: 5}
resume: {exit: 0}
give-back --dry-run: {exit: 0}
give-back: {exit: 0}
give-back --kubeconfig nowhere.yaml: {exit: 5}
enrolment stop: {exit: 0}
status -o json:
  exit: 0
  fields: {namespace: text, at: text, lastRun.at: text, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, services: list, 'services[].workload': text,
    'services[].runs': list, 'services[].runs[]': text, 'services[].ready': number, 'services[].wanted': number, 'services[].schedule': text, 'services[].suspended': true
      or false, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mayAct.namespaces.include: list, mayAct.namespaces.exclude: list, 'mayAct.namespaces.exclude[]': text,
    mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text, mayAct.paused: true or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text,
    'mayAct.powers[].by': list, 'mayAct.powers[].by[]': text, 'mayAct.powers[].detail': text, mayAct.rightsNeeded: list, 'mayAct.rightsNeeded[].right': text, 'mayAct.rightsNeeded[].verb': text,
    'mayAct.rightsNeeded[].resource': text, 'mayAct.rightsNeeded[].namespaces': list, 'mayAct.rightsNeeded[].forGates': true or false, mayAct.enrolled: list, load.source: text,
    load.hotAbove: number, load.measured: number, load.unmeasured: number, load.hot: list, 'load.hot[].node': text, 'load.hot[].scores.cpu': number, 'load.hot[].resource': text,
    load.busiestOther.node: text, load.busiestOther.scores.cpu: number, load.busiestOther.resource: text, moves.underWay: list, 'moves.underWay[].record': text, 'moves.underWay[].at': text,
    'moves.underWay[].pod': text, 'moves.underWay[].rule': text, 'moves.underWay[].from': text, 'moves.underWay[].to': text, 'moves.underWay[].outcome': text, 'moves.underWay[].message': text,
    moves.last: list, 'moves.last[].record': text, 'moves.last[].at': text, 'moves.last[].pod': text, 'moves.last[].rule': text, 'moves.last[].from': text, 'moves.last[].outcome': text,
    'moves.last[].message': text, 'moves.last[].to': text, moves.outcomes.undone: number, moves.outcomes.only observed: number, moves.since: text, heldEvictions.open: list,
    'heldEvictions.open[].pod': text, 'heldEvictions.open[].node': text, 'heldEvictions.open[].workload': text, 'heldEvictions.open[].caller': text, 'heldEvictions.open[].drainer': text,
    'heldEvictions.open[].requestedAt': text, 'heldEvictions.open[].phase': text, 'heldEvictions.open[].replacement': text, 'heldEvictions.open[].message': text,
    'heldEvictions.open[].held': true or false, 'heldEvictions.open[].state': text, heldEvictions.last: list, 'heldEvictions.last[].pod': text, 'heldEvictions.last[].node': text,
    'heldEvictions.last[].workload': text, 'heldEvictions.last[].caller': text, 'heldEvictions.last[].drainer': text, 'heldEvictions.last[].requestedAt': text, 'heldEvictions.last[].phase': text,
    'heldEvictions.last[].replacement': text, 'heldEvictions.last[].message': text, 'heldEvictions.last[].outcome': text, 'heldEvictions.last[].gapSeconds': number,
    heldEvictions.ended.since: text, heldEvictions.ended.outcomes.replaced: number, heldEvictions.ended.gaps.count: number, heldEvictions.ended.gaps.seconds: number,
    heldEvictions.ended.avoidableGaps.count: number, heldEvictions.ended.avoidableGaps.seconds: number, heldEvictions.ended.unmeasured: number, heldEvictions.ended.message: text,
    budgets: list, 'budgets[].section': text, 'budgets[].scope': text, 'budgets[].max': number, 'budgets[].window': number, 'budgets[].member': text, 'budgets[].left': number,
    'budgets[].freesAt': text, 'budgets[].kept': number, refusals: list, missing: object}
explain node n1 -o json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, steeredBy: text, topUsers: list,
    drain.whyOff: text, drain.roomChecked: true or false, drain.withDrains.hangs: number, drain.withDrains.gap: number, drain.withDrains.unknown: number, drain.withDrains.surges: number,
    drain.withDrains.no-gap: number, drain.withDrains.stays: number, drain.withoutDrains.hangs: number, drain.withoutDrains.gap: number, drain.withoutDrains.unknown: number,
    drain.withoutDrains.surges: number, drain.withoutDrains.no-gap: number, drain.withoutDrains.stays: number, drain.pods: list, 'drain.pods[].pod': text, 'drain.pods[].withDrains.outcome': text,
    'drain.pods[].withDrains.message': text, 'drain.pods[].withoutDrains.outcome': text, 'drain.pods[].withoutDrains.message': text, 'drain.pods[].kubectlNeeds': list,
    heldEvictions.open: list, 'heldEvictions.open[].pod': text, 'heldEvictions.open[].node': text, 'heldEvictions.open[].workload': text, 'heldEvictions.open[].caller': text,
    'heldEvictions.open[].drainer': text, 'heldEvictions.open[].requestedAt': text, 'heldEvictions.open[].phase': text, 'heldEvictions.open[].replacement': text,
    'heldEvictions.open[].message': text, 'heldEvictions.open[].held': true or false, 'heldEvictions.open[].state': text, heldEvictions.last: list, 'heldEvictions.last[].pod': text,
    'heldEvictions.last[].node': text, 'heldEvictions.last[].workload': text, 'heldEvictions.last[].caller': text, 'heldEvictions.last[].drainer': text, 'heldEvictions.last[].requestedAt': text,
    'heldEvictions.last[].phase': text, 'heldEvictions.last[].replacement': text, 'heldEvictions.last[].message': text, 'heldEvictions.last[].outcome': text, 'heldEvictions.last[].gapSeconds': number,
    heldEvictions.ended.since: text, heldEvictions.ended.outcomes.replaced: number, heldEvictions.ended.gaps.count: number, heldEvictions.ended.gaps.seconds: number,
    heldEvictions.ended.avoidableGaps.count: number, heldEvictions.ended.avoidableGaps.seconds: number, heldEvictions.ended.unmeasured: number, heldEvictions.ended.message: text,
    pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list, 'pods[].declined': list, 'pods[].notProposed': list, 'pods[].rails': list,
    'pods[].rails[].rail': text, 'pods[].rails[].message': text, 'pods[].surge.possible': true or false, 'pods[].surge.whyNot': text, 'pods[].notEvaluated': list,
    'pods[].notEvaluated[].rule': text, 'pods[].notEvaluated[].why': text, 'pods[].surge.detachedUntil': text, series: list, 'series[].name': text, 'series[].values': list,
    'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text,
    lastRun.summary: text, lastRun.decisions: list, 'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text, 'lastRun.decisions[].trouble': text, 'lastRun.decisions[].node': text,
    'lastRun.decisions[].pod': text, 'lastRun.decisions[].workload': text, 'lastRun.decisions[].destination': text, 'lastRun.decisions[].reason': text, 'lastRun.decisions[].answer': text,
    lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text,
    'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list,
    'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number, 'records[].surge.phase': text, 'records[].surge.cause': text,
    'records[].surge.message': text, missing: object}
explain pod default/blog-ef2f459e-00009 -o json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, steeredBy: text, node: text, steering.pod: text,
    steering.whyNot: text, steering.messages: list, 'steering.messages[]': text, heldEvictions.open: list, 'heldEvictions.open[].pod': text, 'heldEvictions.open[].node': text,
    'heldEvictions.open[].workload': text, 'heldEvictions.open[].caller': text, 'heldEvictions.open[].drainer': text, 'heldEvictions.open[].requestedAt': text, 'heldEvictions.open[].phase': text,
    'heldEvictions.open[].replacement': text, 'heldEvictions.open[].message': text, 'heldEvictions.open[].held': true or false, 'heldEvictions.open[].state': text,
    heldEvictions.last: list, eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list, eviction.declined: list, eviction.notProposed: list,
    eviction.rails: list, 'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.surge.possible: true or false, eviction.surge.whyNot: text, eviction.surge.detachedUntil: text,
    eviction.notEvaluated: list, 'eviction.notEvaluated[].rule': text, 'eviction.notEvaluated[].why': text, eviction.whatIf: list, 'eviction.whatIf[].changes': list,
    'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text, 'eviction.whatIf[].leaves': list, 'eviction.whatIf[].leaves[]': text,
    ownLimits: list, replacement: list, series: list, 'series[].name': text, 'series[].values': list, 'series[].step': number, 'series[].threshold': number, 'series[].bad': text,
    lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number,
    lastRun.rules.buoyancy: number, events: list, records: list, missing: object}
assess snapshot-7c76374b.json --layout webhook -o json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, health.notReadyNodes: list, health.pods: list,
    'health.pods[].pod': text, 'health.pods[].kind': text, 'health.pods[].reason': text, summary.overload: text, summary.cost: text, summary.upgrades: text, judgedBy.origin: text,
    judgedBy.name: text, judgedBy.hash: text, overloaded: list, 'overloaded[].node': text, 'overloaded[].resource': text, 'overloaded[].peak': number, 'overloaded[].causes': list,
    'overloaded[].causes[].workload': text, 'overloaded[].causes[].use': number, 'overloaded[].causes[].requests': number, misplaced: list, stuck: list, waiting: list,
    estimate.start: text, estimate.end: text, estimate.nodes: number, estimate.overloadWithout: number, estimate.overloadWith: number, estimate.moves: number, estimate.clusterFull: true
      or false, mobility.pods: number, mobility.movable: number, mobility.holds: list, 'mobility.holds[].rail': text, 'mobility.holds[].reason': text, 'mobility.holds[].pods': number,
    'mobility.holds[].example': text, 'mobility.holds[].names': list, 'mobility.holds[].names[]': text, mobility.releases: list, workloads: list, 'workloads[].namespace': text,
    'workloads[].name': text, 'workloads[].kind': text, 'workloads[].pods': number, 'workloads[].ready': number, 'workloads[].movable': number, 'workloads[].cpuRequestCores': number,
    'workloads[].memoryRequestMiB': number, 'workloads[].moves': text, 'workloads[].why': text, 'workloads[].drain': text, 'workloads[].drainWithBayplan': text, 'workloads[].drainWhy': text,
    'workloads[].change': text, 'workloads[].review': text, 'workloads[].cpuMeanCores': number, 'workloads[].cpuPeakCores': number, consolidation.nodes: list, consolidation.moves: number,
    consolidation.saving: number, consolidation.bound.nodes: number, consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number,
    consolidation.free.cpu: number, consolidation.free.memory: number, consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text,
    consolidation.stays.n1.message: text, consolidation.stays.n2.reason: text, consolidation.stays.n2.message: text, consolidation.stays.n3.reason: text, consolidation.stays.n3.message: text,
    consolidation.pins: list, 'consolidation.pins[].node': text, 'consolidation.pins[].pod': text, 'consolidation.pins[].rail': text, 'consolidation.pins[].message': text,
    'consolidation.pins[].lasting': true or false, consolidation.notes: list, 'consolidation.notes[]': text, consolidation.gains: list, drains.enabled: true or false,
    drains.whyOff: text, drains.withDrains.hangs: number, drains.withDrains.gap: number, drains.withDrains.unknown: number, drains.withDrains.surges: number, drains.withDrains.no-gap: number,
    drains.withDrains.stays: number, drains.withoutDrains.hangs: number, drains.withoutDrains.gap: number, drains.withoutDrains.unknown: number, drains.withoutDrains.surges: number,
    drains.withoutDrains.no-gap: number, drains.withoutDrains.stays: number, drains.pods: list, 'drains.pods[].pod': text, 'drains.pods[].node': text, 'drains.pods[].withDrains.outcome': text,
    'drains.pods[].withDrains.message': text, 'drains.pods[].withoutDrains.outcome': text, 'drains.pods[].withoutDrains.message': text, schedulers: list, 'schedulers[].name': text,
    'schedulers[].pods': number, 'schedulers[].atAdmission': number, layout.name: text, layout.why: text, layout.warnings: list, 'layout.warnings[]': text, layout.autoscalers: list,
    unknown: list, policy: text, next: list, 'next[]': text}
assess snapshot-7c76374b.json -o csv:
  exit: 0
  columns: {namespace: 0, name: 1, kind: 2, pods: 3, ready: 4, movable: 5, cpuRequestCores: 6, cpuMeanCores: 7, cpuPeakCores: 8, memoryRequestMiB: 9, memoryMeanMiB: 10,
    memoryPeakMiB: 11, moves: 12, why: 13, drain: 14, drainWithBayplan: 15, drainWhy: 16, change: 17, review: 18}
replay recording-7c76374b.jsonl --policy policy-7c76374b.yaml -o json:
  exit: 0
  fields: {source: text, start: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number,
    'runs[].totals.observedEvictions': number, 'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number,
    'runs[].totals.pendingAtEnd': number, 'runs[].totals.waitingPodSeconds': number, 'runs[].totals.overloadedNodeSecondsBefore': number, 'runs[].totals.overloadedNodeSecondsAfter': number,
    'runs[].overload.verdict': text, 'runs[].overload.above': number, 'runs[].overload.before.seconds': number, 'runs[].overload.before.excess': number, 'runs[].overload.after.seconds': number,
    'runs[].overload.after.excess': number, 'runs[].evictions': list, 'runs[].evictions[].at': number, 'runs[].evictions[].pod': text, 'runs[].evictions[].workload': text,
    'runs[].evictions[].state': text, 'runs[].evictions[].rule': text, 'runs[].evictions[].node': text, 'runs[].evictions[].destination': text, 'runs[].evictions[].reason': text,
    'runs[].evictions[].evidence': object, 'runs[].heldEvictions': list, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].refusals[].subject': text,
    'runs[].refusals[].rail': text, 'runs[].refusals[].message': text, 'runs[].refusals[].first': number, 'runs[].refusals[].last': number, 'runs[].refusals[].cycles': number,
    'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text, differences: list,
    modelled: list, 'modelled[]': text}
simulate scenario-7c76374b.yaml -o json:
  exit: 0
  fields: {source: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number, 'runs[].totals.observedEvictions': number,
    'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number, 'runs[].totals.pendingAtEnd': number,
    'runs[].totals.waitingPodSeconds': number, 'runs[].totals.oversubscribedNodeSeconds': number, 'runs[].totals.belowWantedWorkloadSeconds': number, 'runs[].totals.noReadyPodWorkloadSeconds': number,
    'runs[].totals.drainSeconds': number, 'runs[].totals.unfinishedDrains': number, 'runs[].evictions': list, 'runs[].heldEvictions': list, 'runs[].heldEvictions[].at': number,
    'runs[].heldEvictions[].pod': text, 'runs[].heldEvictions[].node': text, 'runs[].heldEvictions[].drainer': text, 'runs[].heldEvictions[].phase': text, 'runs[].heldEvictions[].outcome': text,
    'runs[].heldEvictions[].message': text, 'runs[].heldEvictions[].gapSeconds': number, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].plans': list,
    'runs[].waiting': list, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list, modelled: list, 'modelled[]': text}
plan solve partial.yaml -o json:
  exit: 0
  fields: {plan: list, why: text, seconds: number, vector: list, troubles: list, curve: list, waiting: list, leftOut: list, partial: text}
replay partial.yaml --policy policy.yaml: {exit: 6}
policy preset --describe: {exit: 0}
