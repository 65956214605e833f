explain pod default/web-0 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, node: text, eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list,
    eviction.declined: list, eviction.rails: list, 'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.whatIf: list, 'eviction.whatIf[].changes': list,
    'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text, 'eviction.whatIf[].leaves': list, series: list, 'series[].name': text,
    'series[].values': list, 'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text,
    lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, events: list, records: list,
    missing: object, eviction.notProposed: list, replacement: list, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text, ownLimits: list,
    reportedMode: text}
explain pod default/late-0 --snapshot snapshot-d7e32ce.json --policy policy-listed.yaml --output json:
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
    'drain.pods[].withoutDrains.outcome': text, 'drain.pods[].withoutDrains.message': text, 'drain.pods[].kubectlNeeds': list, reportedMode: text, drain.observedIn: list,
    drain.now.hangs: number, drain.now.gap: number, drain.now.unknown: number, drain.now.surges: number, drain.now.no-gap: number, drain.now.stays: number}
explain workload default/web --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list,
    'pods[].declined': list, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, series: list, lastRun.at: text, lastRun.duration: number,
    lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list,
    missing: object, 'pods[].notProposed': list, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, steeredBy: text, reportedMode: text}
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
    'schedulers[].pods': number, 'schedulers[].atAdmission': number, checks.size: text, checks.objectives: text, next: list}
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
    node-upgrade: text, full-node: text, scattered-gpus: text, slow-service: text}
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
    mayAct.rightsNeeded: list, mayAct.enrolled: list, 'budgets[].kept': number, lastRun.candidates: number, lastRun.evictable: number, next: list, mayAct.absent: list,
    mayAct.onlyUndoing: true or false, 'moves.underWay[].reason': text, 'moves.last[].reason': text}
status --kubeconfig nowhere.yaml: {exit: 5}
assess --output json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, overloaded: list, 'overloaded[].node': text,
    'overloaded[].resource': text, 'overloaded[].peak': number, 'overloaded[].causes': list, misplaced: list, stuck: list, waiting: list, mobility.pods: number, mobility.movable: number,
    mobility.holds: list, consolidation.nodes: list, 'consolidation.nodes[]': text, consolidation.moves: number, consolidation.movesByNode.n3: number, consolidation.saving: number,
    consolidation.bound.nodes: number, consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number, consolidation.free.cpu: number,
    consolidation.free.memory: number, consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text, consolidation.stays.n1.message: text,
    consolidation.stays.n2.reason: text, consolidation.stays.n2.message: text, consolidation.pins: list, 'consolidation.pins[].node': text, 'consolidation.pins[].pod': text,
    'consolidation.pins[].rail': text, 'consolidation.pins[].message': text, 'consolidation.pins[].lasting': true or false, consolidation.notes: list, 'consolidation.notes[]': text,
    unknown: list, 'unknown[]': text, policy: text, next: list, 'next[]': text, health.notReadyNodes: list, health.pods: list, 'health.pods[].pod': text, 'health.pods[].kind': text,
    'health.pods[].reason': text, summary.overload: text, summary.cost: text, summary.upgrades: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text,
    hotNow: list, 'hotNow[].node': text, 'hotNow[].resource': text, 'hotNow[].share': number, mobility.releases: list, workloads: list, 'workloads[].namespace': text,
    'workloads[].name': text, 'workloads[].kind': text, 'workloads[].pods': number, 'workloads[].ready': number, 'workloads[].movable': number, 'workloads[].cpuRequestCores': number,
    'workloads[].memoryRequestMiB': number, 'workloads[].moves': text, 'workloads[].why': text, 'workloads[].drain': text, 'workloads[].drainWithBayplan': text, 'workloads[].drainWhy': text,
    'workloads[].change': text, 'workloads[].review': text, consolidation.gains: list, drains.enabled: true or false, drains.whyOff: text, drains.withDrains.hangs: number,
    drains.withDrains.gap: number, drains.withDrains.unknown: number, drains.withDrains.surges: number, drains.withDrains.no-gap: number, drains.withDrains.stays: number,
    drains.withoutDrains.hangs: number, drains.withoutDrains.gap: number, drains.withoutDrains.unknown: number, drains.withoutDrains.surges: number, drains.withoutDrains.no-gap: number,
    drains.withoutDrains.stays: number, drains.pods: list, schedulers: list, 'schedulers[].name': text, 'schedulers[].pods': number, 'schedulers[].atAdmission': number,
    layout.name: text, layout.why: text, layout.warnings: list, 'layout.warnings[]': text, layout.autoscalers: list, 'workloads[].loses': text}
assess snapshot-119573ae.json --output json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, overloaded: list, 'overloaded[].node': text,
    'overloaded[].resource': text, 'overloaded[].peak': number, 'overloaded[].causes': list, 'overloaded[].causes[].workload': text, 'overloaded[].causes[].use': number,
    'overloaded[].causes[].requests': number, misplaced: list, stuck: list, waiting: list, estimate.start: text, estimate.end: text, estimate.nodes: number, estimate.overloadWithout: number,
    estimate.overloadWith: number, estimate.moves: number, estimate.clusterFull: true or false, mobility.pods: number, mobility.movable: number, mobility.holds: list,
    consolidation.nodes: list, consolidation.moves: number, consolidation.saving: number, consolidation.bound.nodes: number,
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
    'layout.warnings[]': text, layout.autoscalers: list, 'workloads[].loses': text, values: text}
assess problem.json: {exit: 6}
explain eviction uid-api-1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text,
    'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text,
    'records[].state': text, 'records[].answer': text, 'records[].landing': text, 'records[].before.headroom': number, 'records[].surge.phase': text, 'records[].surge.message': text,
    missing: object}
explain pod default/api-1 --snapshot snapshot-119573ae.json --policy policy-listed.yaml --output json:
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
    'services[].runs': list, 'services[].runs[]': text, 'services[].ready': number, 'services[].wanted': number, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text,
    mayAct.namespaces.include: list, mayAct.namespaces.exclude: list, 'mayAct.namespaces.exclude[]': text, mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text,
    mayAct.paused: true or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text, 'mayAct.powers[].by': list, 'mayAct.powers[].by[]': text,
    'mayAct.powers[].detail': text, mayAct.rightsNeeded: list, 'mayAct.rightsNeeded[].right': text, 'mayAct.rightsNeeded[].verb': text, 'mayAct.rightsNeeded[].resource': text,
    'mayAct.rightsNeeded[].namespaces': list, 'mayAct.rightsNeeded[].forGates': true or false, mayAct.enrolled: list, load.source: text, load.hotAbove: number, load.measured: number,
    load.unmeasured: number, load.hot: list, 'load.hot[].node': text, 'load.hot[].scores.cpu': number, 'load.hot[].resource': text, load.busiestOther.node: text,
    load.busiestOther.scores.cpu: number, load.busiestOther.resource: text, moves.underWay: list, 'moves.underWay[].record': text, 'moves.underWay[].at': text, 'moves.underWay[].pod': text,
    'moves.underWay[].rule': text, 'moves.underWay[].from': text, 'moves.underWay[].to': text, 'moves.underWay[].outcome': text, 'moves.underWay[].message': text,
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
    'budgets[].freesAt': text, 'budgets[].kept': number, refusals: list, missing: object, lastRun.candidates: number, lastRun.evictable: number, next: list, mayAct.absent: list,
    mayAct.onlyUndoing: true or false, 'moves.underWay[].reason': text, 'moves.last[].reason': text}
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
    'pods[].rails[].rail': text, 'pods[].rails[].message': text, 'pods[].surge.possible': true or false, 'pods[].surge.whyNot': text, 'pods[].surge.detachedUntil': text,
    series: list, 'series[].name': text, 'series[].values': list, 'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number,
    lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, 'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text,
    'lastRun.decisions[].trouble': text, 'lastRun.decisions[].node': text, 'lastRun.decisions[].pod': text, 'lastRun.decisions[].workload': text, 'lastRun.decisions[].destination': text,
    'lastRun.decisions[].reason': text, 'lastRun.decisions[].answer': text, lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list, 'records[].name': text,
    'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text,
    'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number,
    'records[].surge.phase': text, 'records[].surge.cause': text, 'records[].surge.message': text, missing: object, reportedMode: text, drain.observedIn: list, drain.now.hangs: number,
    drain.now.gap: number, drain.now.unknown: number, drain.now.surges: number, drain.now.no-gap: number, drain.now.stays: number}
explain pod default/blog-ef2f459e-00009 -o json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, steeredBy: text, node: text, steering.pod: text,
    steering.whyNot: text, steering.messages: list, 'steering.messages[]': text, heldEvictions.open: list, 'heldEvictions.open[].pod': text, 'heldEvictions.open[].node': text,
    'heldEvictions.open[].workload': text, 'heldEvictions.open[].caller': text, 'heldEvictions.open[].drainer': text, 'heldEvictions.open[].requestedAt': text, 'heldEvictions.open[].phase': text,
    'heldEvictions.open[].replacement': text, 'heldEvictions.open[].message': text, 'heldEvictions.open[].held': true or false, 'heldEvictions.open[].state': text,
    heldEvictions.last: list, eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list, eviction.declined: list, eviction.notProposed: list,
    eviction.rails: list, 'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.surge.possible: true or false, eviction.surge.whyNot: text, eviction.surge.detachedUntil: text,
    eviction.whatIf: list, 'eviction.whatIf[].changes': list, 'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text,
    'eviction.whatIf[].leaves': list, 'eviction.whatIf[].leaves[]': text, ownLimits: list, replacement: list, series: list, 'series[].name': text, 'series[].values': list,
    'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text,
    lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, events: list, records: list, missing: object, reportedMode: text}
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
    unknown: list, policy: text, next: list, 'next[]': text, 'workloads[].loses': text, 'drains.pods[].needsNode': true or false, 'drains.pods[].needsNaming': true
      or false, values: text}
assess snapshot-7c76374b.json -o csv:
  exit: 0
  columns: {namespace: 0, name: 1, kind: 2, pods: 3, ready: 4, movable: 5, cpuRequestCores: 6, cpuMeanCores: 7, cpuPeakCores: 8, memoryRequestMiB: 9, memoryMeanMiB: 10,
    memoryPeakMiB: 11, moves: 12, why: 13, drain: 14, drainWithBayplan: 15, drainWhy: 16, change: 17, review: 18, loses: 19}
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
    'runs[].totals.drainSeconds': number, 'runs[].totals.unfinishedDrains': number, 'runs[].evictions': list, 'runs[].heldEvictions': list, 'runs[].refusalsByRail': object,
    'runs[].refusals': list, 'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list,
    modelled: list, 'modelled[]': text}
plan solve partial.yaml -o json:
  exit: 0
  fields: {plan: list, why: text, seconds: number, vector: list, troubles: list, curve: list, waiting: list, leftOut: list, partial: text}
replay partial.yaml --policy policy.yaml: {exit: 6}
policy preset --describe: {exit: 0}
report -o json:
  exit: 0
  fields: {since: text, until: text, countingSince: text, notes: list, 'notes[]': text, done.summary.overload: text, done.summary.cost: text, done.summary.upgrades: text,
    done.summary.objectives: text, done.summary.room: text, done.summary.disruption: text, done.total.objectivesRestored: number, done.total.objectiveSeconds: number,
    done.total.overloadsEnded: number, done.total.overloadSeconds: number, done.total.outagesAvoided: number, done.total.drainsUnblocked: number, done.total.podsSeated: number,
    done.total.nodesFreed: number, done.total.moves: number, done.total.movesInVain: number, done.total.gaps: number, done.total.gapSeconds: number, done.total.drainSeconds: number,
    done.estimated: list, 'done.estimated[]': text, done.namespaces: list, 'done.namespaces[].namespace': text, 'done.namespaces[].objectivesRestored': number, 'done.namespaces[].objectiveSeconds': number,
    'done.namespaces[].overloadsEnded': number, 'done.namespaces[].overloadSeconds': number, 'done.namespaces[].outagesAvoided': number, 'done.namespaces[].drainsUnblocked': number,
    'done.namespaces[].podsSeated': number, 'done.namespaces[].nodesFreed': number, 'done.namespaces[].moves': number, 'done.namespaces[].movesInVain': number, 'done.namespaces[].gaps': number,
    'done.namespaces[].gapSeconds': number, 'done.namespaces[].drainSeconds': number, done.days: list, 'done.days[].date': text, 'done.days[].objectivesRestored': number,
    'done.days[].objectiveSeconds': number, 'done.days[].overloadsEnded': number, 'done.days[].overloadSeconds': number, 'done.days[].outagesAvoided': number, 'done.days[].drainsUnblocked': number,
    'done.days[].podsSeated': number, 'done.days[].nodesFreed': number, 'done.days[].moves': number, 'done.days[].movesInVain': number, 'done.days[].gaps': number,
    'done.days[].gapSeconds': number, 'done.days[].drainSeconds': number, observed.summary.overload: text, observed.summary.cost: text, observed.summary.upgrades: text,
    observed.summary.objectives: text, observed.summary.room: text, observed.summary.disruption: text, observed.total.objectivesRestored: number, observed.total.objectiveSeconds: number,
    observed.total.overloadsEnded: number, observed.total.overloadSeconds: number, observed.total.outagesAvoided: number, observed.total.drainsUnblocked: number,
    observed.total.podsSeated: number, observed.total.nodesFreed: number, observed.total.moves: number, observed.total.gaps: number, observed.total.drainSeconds: number,
    observed.estimated: list, 'observed.estimated[]': text, observed.namespaces: list, 'observed.namespaces[].namespace': text, 'observed.namespaces[].objectivesRestored': number,
    'observed.namespaces[].objectiveSeconds': number, 'observed.namespaces[].overloadsEnded': number, 'observed.namespaces[].overloadSeconds': number, 'observed.namespaces[].outagesAvoided': number,
    'observed.namespaces[].drainsUnblocked': number, 'observed.namespaces[].podsSeated': number, 'observed.namespaces[].nodesFreed': number, 'observed.namespaces[].moves': number,
    'observed.namespaces[].gaps': number, 'observed.namespaces[].drainSeconds': number, observed.days: list, 'observed.days[].date': text, 'observed.days[].objectivesRestored': number,
    'observed.days[].objectiveSeconds': number, 'observed.days[].overloadsEnded': number, 'observed.days[].overloadSeconds': number, 'observed.days[].outagesAvoided': number,
    'observed.days[].drainsUnblocked': number, 'observed.days[].podsSeated': number, 'observed.days[].nodesFreed': number, 'observed.days[].moves': number, 'observed.days[].gaps': number,
    'observed.days[].drainSeconds': number}
report --since all -o json:
  exit: 0
  fields: {since: text, until: text, countingSince: text, notes: list, 'notes[]': text, done.summary.overload: text, done.summary.cost: text, done.summary.upgrades: text,
    done.summary.objectives: text, done.summary.room: text, done.summary.disruption: text, done.total.objectivesRestored: number, done.total.objectiveSeconds: number,
    done.total.overloadsEnded: number, done.total.overloadSeconds: number, done.total.outagesAvoided: number, done.total.drainsUnblocked: number, done.total.podsSeated: number,
    done.total.nodesFreed: number, done.total.moves: number, done.total.movesInVain: number, done.total.gaps: number, done.total.gapSeconds: number, done.total.drainSeconds: number,
    done.estimated: list, 'done.estimated[]': text, done.namespaces: list, 'done.namespaces[].namespace': text, 'done.namespaces[].objectivesRestored': number, 'done.namespaces[].objectiveSeconds': number,
    'done.namespaces[].overloadsEnded': number, 'done.namespaces[].overloadSeconds': number, 'done.namespaces[].outagesAvoided': number, 'done.namespaces[].drainsUnblocked': number,
    'done.namespaces[].podsSeated': number, 'done.namespaces[].nodesFreed': number, 'done.namespaces[].moves': number, 'done.namespaces[].movesInVain': number, 'done.namespaces[].gaps': number,
    'done.namespaces[].gapSeconds': number, 'done.namespaces[].drainSeconds': number, done.days: list, 'done.days[].date': text, 'done.days[].objectivesRestored': number,
    'done.days[].objectiveSeconds': number, 'done.days[].overloadsEnded': number, 'done.days[].overloadSeconds': number, 'done.days[].outagesAvoided': number, 'done.days[].drainsUnblocked': number,
    'done.days[].podsSeated': number, 'done.days[].nodesFreed': number, 'done.days[].moves': number, 'done.days[].movesInVain': number, 'done.days[].gaps': number,
    'done.days[].gapSeconds': number, 'done.days[].drainSeconds': number, observed.summary.overload: text, observed.summary.cost: text, observed.summary.upgrades: text,
    observed.summary.objectives: text, observed.summary.room: text, observed.summary.disruption: text, observed.total.objectivesRestored: number, observed.total.objectiveSeconds: number,
    observed.total.overloadsEnded: number, observed.total.overloadSeconds: number, observed.total.outagesAvoided: number, observed.total.drainsUnblocked: number,
    observed.total.podsSeated: number, observed.total.nodesFreed: number, observed.total.moves: number, observed.total.gaps: number, observed.total.drainSeconds: number,
    observed.estimated: list, 'observed.estimated[]': text, observed.namespaces: list, 'observed.namespaces[].namespace': text, 'observed.namespaces[].objectivesRestored': number,
    'observed.namespaces[].objectiveSeconds': number, 'observed.namespaces[].overloadsEnded': number, 'observed.namespaces[].overloadSeconds': number, 'observed.namespaces[].outagesAvoided': number,
    'observed.namespaces[].drainsUnblocked': number, 'observed.namespaces[].podsSeated': number, 'observed.namespaces[].nodesFreed': number, 'observed.namespaces[].moves': number,
    'observed.namespaces[].gaps': number, 'observed.namespaces[].drainSeconds': number, observed.days: list, 'observed.days[].date': text, 'observed.days[].objectivesRestored': number,
    'observed.days[].objectiveSeconds': number, 'observed.days[].overloadsEnded': number, 'observed.days[].overloadSeconds': number, 'observed.days[].outagesAvoided': number,
    'observed.days[].drainsUnblocked': number, 'observed.days[].podsSeated': number, 'observed.days[].nodesFreed': number, 'observed.days[].moves': number, 'observed.days[].gaps': number,
    'observed.days[].drainSeconds': number}
report --html report.html: {exit: 0}
report --since soon: {exit: 2}
report --kubeconfig nowhere.yaml: {exit: 5}
status --namespace bayplan-system -o json:
  exit: 0
  fields: {namespace: text, at: text, state: text, cause: text, lastRun.at: text, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.candidates: number,
    lastRun.evictable: number, next: list, totals.since: text, totals.until: text, totals.countingSince: text, totals.notes: list, 'totals.notes[]': text, totals.done.summary.overload: text,
    totals.done.summary.cost: text, totals.done.summary.upgrades: text, totals.done.summary.objectives: text, totals.done.summary.room: text, totals.done.summary.disruption: text,
    totals.done.total.objectivesRestored: number, totals.done.total.objectiveSeconds: number, totals.done.total.overloadsEnded: number, totals.done.total.overloadSeconds: number,
    totals.done.total.outagesAvoided: number, totals.done.total.drainsUnblocked: number, totals.done.total.podsSeated: number, totals.done.total.nodesFreed: number,
    totals.done.total.moves: number, totals.done.total.movesInVain: number, totals.done.total.gaps: number, totals.done.total.gapSeconds: number, totals.done.total.drainSeconds: number,
    totals.done.estimated: list, 'totals.done.estimated[]': text, totals.observed.summary.overload: text, totals.observed.summary.cost: text, totals.observed.summary.upgrades: text,
    totals.observed.summary.objectives: text, totals.observed.summary.room: text, totals.observed.summary.disruption: text, totals.observed.total.objectivesRestored: number,
    totals.observed.total.objectiveSeconds: number, totals.observed.total.overloadsEnded: number, totals.observed.total.overloadSeconds: number, totals.observed.total.outagesAvoided: number,
    totals.observed.total.drainsUnblocked: number, totals.observed.total.podsSeated: number, totals.observed.total.nodesFreed: number, totals.observed.total.moves: number,
    totals.observed.total.gaps: number, totals.observed.total.drainSeconds: number, totals.observed.estimated: list, 'totals.observed.estimated[]': text, services: list,
    'services[].workload': text, 'services[].runs': list, 'services[].runs[]': text, 'services[].ready': number, 'services[].wanted': number, 'services[].schedule': text,
    'services[].suspended': true or false, leftOut: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mayAct.namespaces.include: list, mayAct.namespaces.exclude: list,
    'mayAct.namespaces.exclude[]': text, mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text, mayAct.lists.enforce: list, 'mayAct.lists.enforce[]': text,
    mayAct.lists.drains: list, mayAct.paused: true or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text, 'mayAct.powers[].by': list,
    'mayAct.powers[].by[]': text, 'mayAct.powers[].detail': text, mayAct.rightsNeeded: list, 'mayAct.rightsNeeded[].right': text, 'mayAct.rightsNeeded[].verb': text,
    'mayAct.rightsNeeded[].resource': text, 'mayAct.rightsNeeded[].namespaces': list, 'mayAct.rightsNeeded[].namespaces[]': text, mayAct.enrolled: list, mayAct.absent: list,
    mayAct.onlyUndoing: true or false, load.source: text, load.hotAbove: number, load.fullAt.memory: number, load.measured: number, load.unmeasured: number, load.hot: list,
    objectives.age: number, objectives.stale: true or false, objectives.counts.missed: number, objectives.counts.disabled: number, objectives.counts.unmeasured: number,
    objectives.counts.met: number, objectives.suspects: list, objectives.services: list, 'objectives.services[].name': text, 'objectives.services[].state': text,
    'objectives.services[].objective': text, 'objectives.services[].replicas.measured': number, 'objectives.services[].replicas.missing': number, 'objectives.services[].replicas.crowded': number,
    'objectives.services[].tolerates': number, 'objectives.services[].message': text, 'objectives.services[].evidence': text, 'objectives.services[].action': text,
    moves.underWay: list, moves.last: list, 'moves.last[].record': text, 'moves.last[].at': text, 'moves.last[].pod': text, 'moves.last[].rule': text, 'moves.last[].reason': text,
    'moves.last[].from': text, 'moves.last[].to': text, 'moves.last[].outcome': text, 'moves.last[].message': text, 'moves.last[].overloadRemoved.cpu': number, 'moves.last[].overloadRemoved.memory': number,
    moves.outcomes.helped: number, moves.outcomes.only observed: number, moves.since: text, budgets: list, 'budgets[].section': text, 'budgets[].scope': text, 'budgets[].max': number,
    'budgets[].window': number, 'budgets[].member': text, 'budgets[].left': number, 'budgets[].freesAt': text, 'budgets[].kept': number, 'budgets[].orShare': number,
    refusals: list, 'refusals[].rail': text, 'refusals[].lastCycle': number, 'refusals[].total': number, 'refusals[].example.decision': text, 'refusals[].example.rule': text,
    'refusals[].example.trouble': text, 'refusals[].example.node': text, 'refusals[].example.pod': text, 'refusals[].example.workload': text, 'refusals[].example.reason': text,
    'refusals[].example.rail': text, 'refusals[].example.message': text, missing: object}
explain workload shop/front -o json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, reportedMode: text, steeredBy: text,
    enforce.namespaces: list, 'enforce.namespaces[]': text, enforce.acts: true or false, enforce.message: text, descheduler.state: text, descheduler.cause: text,
    descheduler.updatedAt: text, objectives.age: number, objectives.stale: true or false, objectives.services: list, 'objectives.services[].name': text, 'objectives.services[].state': text,
    'objectives.services[].objective': text, 'objectives.services[].replicas.measured': number, 'objectives.services[].replicas.missing': number, 'objectives.services[].replicas.crowded': number,
    'objectives.services[].tolerates': number, 'objectives.services[].message': text, 'objectives.services[].evidence': text, 'objectives.services[].action': text,
    'objectives.services[].curve': list, 'objectives.services[].curve[].cpu': number, 'objectives.services[].curve[].ofObjective': number, 'objectives.services[].curve[].samples': number,
    pods: list, 'pods[].observed': true or false, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list, 'pods[].declined': list,
    'pods[].notProposed': list, 'pods[].notProposed[].rule': text, 'pods[].notProposed[].why': text, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text,
    'pods[].surge.possible': true or false, 'pods[].notEvaluated': list, 'pods[].notEvaluated[].rule': text, 'pods[].notEvaluated[].why': text, series: list, lastRun.at: text,
    lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.candidates: number, lastRun.evictable: number, lastRun.decisions: list,
    lastRun.omitted: number, lastRun.refusals.recorded: number, lastRun.refusals.veto: number, lastRun.rules.expectedOverload: number, heldEvictions.open: list, heldEvictions.last: list,
    records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text, 'records[].reason': text,
    'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text, 'records[].state': text,
    'records[].answer': text, 'records[].landing': text, 'records[].replacement': text, 'records[].replacementNode': text, 'records[].landedOn': text, 'records[].before.headroom': number,
    'records[].before.slack': number, 'records[].after.headroom': number, 'records[].after.slack': number, 'records[].helped': true or false, 'records[].benefit.verdict': text,
    'records[].benefit.removed.cpu': number, 'records[].benefit.removed.memory': number, 'records[].benefit.seconds': number, 'records[].benefit.at': text, 'records[].benefit.final': true
      or false, 'records[].benefit.message': text, 'records[].surge.phase': text, 'records[].surge.message': text, missing: object}
explain workload shop/front --snapshot snapshot-4ea31606.json --policy policy-4ea31606.yaml -o json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, steeredBy: text, enforce.namespaces: list,
    'enforce.namespaces[]': text, enforce.acts: true or false, enforce.message: text, placement.pod: text, placement.uid: text, placement.holdOver: true or false,
    placement.emptied: true or false, placement.whatIf: list, 'placement.whatIf[].change': text, 'placement.whatIf[].opens': list, 'placement.whatIf[].opens[]': text,
    placement.nodes: list, 'placement.nodes[].node': text, 'placement.nodes[].congested': true or false, 'placement.nodes[].confidence': text, 'placement.nodes[].resources.cpu.assumed': number,
    'placement.nodes[].resources.cpu.state': text, 'placement.nodes[].resources.io.assumed': number, 'placement.nodes[].resources.io.state': text, 'placement.nodes[].resources.memory.assumed': number,
    'placement.nodes[].resources.memory.state': text, 'placement.nodes[].verdict': text, 'placement.nodes[].reason': text, 'placement.nodes[].text': text, 'placement.nodes[].spared': true
      or false, 'placement.nodes[].evictedFromAt': number, 'placement.nodes[].score': number, objectives.age: number, objectives.stale: true or false, objectives.services: list,
    'objectives.services[].name': text, 'objectives.services[].state': text, 'objectives.services[].objective': text, 'objectives.services[].replicas.measured': number,
    'objectives.services[].replicas.missing': number, 'objectives.services[].replicas.crowded': number, 'objectives.services[].tolerates': number, 'objectives.services[].message': text,
    'objectives.services[].evidence': text, 'objectives.services[].action': text, 'objectives.services[].curve': list, 'objectives.services[].curve[].cpu': number,
    'objectives.services[].curve[].ofObjective': number, 'objectives.services[].curve[].samples': number, pods: list, 'pods[].observed': true or false, 'pods[].pod': text,
    'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list, 'pods[].declined': list, 'pods[].notProposed': list, 'pods[].notProposed[].rule': text, 'pods[].notProposed[].why': text,
    'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, 'pods[].surge.possible': true or false, series: list, records: list, 'records[].name': text,
    'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text,
    'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].landing': text,
    'records[].replacement': text, 'records[].replacementNode': text, 'records[].landedOn': text, 'records[].before.headroom': number, 'records[].before.slack': number,
    'records[].after.headroom': number, 'records[].after.slack': number, 'records[].helped': true or false, 'records[].benefit.verdict': text, 'records[].benefit.removed.cpu': number,
    'records[].benefit.removed.memory': number, 'records[].benefit.seconds': number, 'records[].benefit.at': text, 'records[].benefit.final': true or false, 'records[].benefit.message': text,
    'records[].surge.phase': text, 'records[].surge.message': text, missing: object}
assess snapshot-4ea31606.json -o json:
  exit: 0
  fields: {at: text, nodes: number, pods: number, source.kind: text, source.seconds: number, source.stepSeconds: number, health.notReadyNodes: list, health.pods: list,
    summary.overload: text, summary.cost: text, summary.upgrades: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, overloaded: list, misplaced: list,
    stuck: list, waiting: list, mobility.pods: number, mobility.movable: number, mobility.holds: list, 'mobility.holds[].rail': text, 'mobility.holds[].reason': text,
    'mobility.holds[].pods': number, 'mobility.holds[].example': text, 'mobility.holds[].remedy': text, 'mobility.holds[].names': list, 'mobility.holds[].names[]': text,
    mobility.releases: list, workloads: list, 'workloads[].namespace': text, 'workloads[].name': text, 'workloads[].kind': text, 'workloads[].pods': number, 'workloads[].ready': number,
    'workloads[].movable': number, 'workloads[].cpuRequestCores': number, 'workloads[].memoryRequestMiB': number, 'workloads[].moves': text, 'workloads[].why': text,
    'workloads[].drain': text, 'workloads[].drainWithBayplan': text, 'workloads[].drainWhy': text, 'workloads[].change': text, 'workloads[].review': text, 'workloads[].loses': text,
    consolidation.nodes: list, 'consolidation.nodes[]': text, consolidation.moves: number, consolidation.movesByNode.n5: number, consolidation.movesByNode.n3: number,
    consolidation.saving: number, consolidation.bound.nodes: number, consolidation.bound.saving: number, consolidation.proven: true or false, consolidation.margin: number,
    consolidation.free.cpu: number, consolidation.free.memory: number, consolidation.basis: text, consolidation.limitsNeedSeconds: number, consolidation.stays.n1.reason: text,
    consolidation.stays.n1.message: text, consolidation.stays.n2.reason: text, consolidation.stays.n2.message: text, consolidation.stays.n4.reason: text, consolidation.stays.n4.message: text,
    consolidation.pins: list, 'consolidation.pins[].node': text, 'consolidation.pins[].pod': text, 'consolidation.pins[].rail': text, 'consolidation.pins[].message': text,
    'consolidation.pins[].lasting': true or false, consolidation.notes: list, 'consolidation.notes[]': text, consolidation.gains: list, 'consolidation.gains[].nodes': number,
    'consolidation.gains[].saving': number, 'consolidation.gains[].workloads': list, 'consolidation.gains[].workloads[]': text, 'consolidation.gains[].changes': list,
    'consolidation.gains[].changes[]': text, drains.enabled: true or false, drains.whyOff: text, drains.withDrains.hangs: number, drains.withDrains.gap: number, drains.withDrains.unknown: number,
    drains.withDrains.surges: number, drains.withDrains.no-gap: number, drains.withDrains.stays: number, drains.withoutDrains.hangs: number, drains.withoutDrains.gap: number,
    drains.withoutDrains.unknown: number, drains.withoutDrains.surges: number, drains.withoutDrains.no-gap: number, drains.withoutDrains.stays: number, drains.pods: list,
    'drains.pods[].pod': text, 'drains.pods[].node': text, 'drains.pods[].withDrains.outcome': text, 'drains.pods[].withDrains.message': text, 'drains.pods[].withoutDrains.outcome': text,
    'drains.pods[].withoutDrains.message': text, 'drains.pods[].needsNode': true or false, 'drains.pods[].needsNaming': true or false, schedulers: list, 'schedulers[].name': text,
    'schedulers[].pods': number, 'schedulers[].atAdmission': number, layout.name: text, layout.why: text, layout.warnings: list, 'layout.warnings[]': text, layout.autoscalers: list,
    unknown: list, policy: text, values: text, next: list, 'next[]': text}
policy check policy-4ea31606.yaml -o json:
  exit: 0
  fields: {valid: true or false, errors: list, name: text, hash: text, warnings: list, policy.apiVersion: text, policy.kind: text, policy.enforce: list, 'policy.enforce[]': text,
    policy.scope.namespaces.include: list, policy.scope.namespaces.exclude: list, 'policy.scope.namespaces.exclude[]': text, policy.scope.podSelector.matchExpressions: list,
    policy.scope.schedulerNames: list, 'policy.scope.schedulerNames[]': text, policy.scope.enrolment: true or false, policy.scope.excludeNodes: list, policy.scheduler.ignoredResources: list,
    policy.scheduler.ignoredResourceGroups: list, policy.scheduler.profiles: list, policy.signals.source: text, policy.signals.prometheus.url: text, policy.signals.prometheus.timeout: text,
    policy.signals.prometheus.insecureSkipVerify: true or false, policy.signals.kubelet.timeout: text, policy.signals.kubelet.insecureSkipVerify: true or false, policy.signals.step: text,
    policy.signals.calmStep: text, policy.signals.staleAfter: text, policy.signals.pinned: list, policy.signals.minCoverage: number, policy.signals.nodeLabel: list,
    'policy.signals.nodeLabel[]': text, policy.signals.podLabel: list, 'policy.signals.podLabel[]': text, policy.signals.namespaceLabel: list, 'policy.signals.namespaceLabel[]': text,
    policy.signals.workloadLabel: list, 'policy.signals.workloadLabel[]': text, policy.signals.resources.cpu.node: text, policy.signals.resources.cpu.pressure: text,
    policy.signals.resources.cpu.gate: number, policy.signals.resources.cpu.pod: text, policy.signals.resources.cpu.podPer: text, policy.signals.resources.cpu.workload: text,
    policy.signals.resources.cpu.history: text, policy.signals.resources.cpu.age: text, policy.signals.resources.cpu.podAge: text, policy.signals.resources.cpu.zero: number,
    policy.signals.resources.cpu.full: number, policy.signals.resources.cpu.rateWindow: text, policy.signals.resources.cpu.additive: true or false, policy.signals.resources.memory.node: text,
    policy.signals.resources.memory.nodePer: text, policy.signals.resources.memory.available: text, policy.signals.resources.memory.cache: text, policy.signals.resources.memory.gate: number,
    policy.signals.resources.memory.pod: text, policy.signals.resources.memory.podPer: text, policy.signals.resources.memory.age: text, policy.signals.resources.memory.podAge: text,
    policy.signals.resources.memory.zero: number, policy.signals.resources.memory.full: number, policy.signals.resources.memory.rateWindow: text, policy.signals.resources.memory.additive: true
      or false, policy.signals.resources.io.node: text, policy.signals.resources.io.gate: number, policy.signals.resources.io.pod: text, policy.signals.resources.io.podPer: text,
    policy.signals.resources.io.age: text, policy.signals.resources.io.podAge: text, policy.signals.resources.io.zero: number, policy.signals.resources.io.full: number,
    policy.signals.resources.io.rateWindow: text, policy.signals.resources.io.additive: true or false, policy.slos: list, policy.objectives.namespaces: list, 'policy.objectives.namespaces[]': text,
    policy.objectives.latency.shop/search: text, policy.buoyancy.filterBelow: number, policy.buoyancy.descheduleBelow: number, policy.buoyancy.descheduleAfter: text,
    policy.buoyancy.clearAbove: number, policy.buoyancy.includeSlack: text, policy.buoyancy.maxRefusedNodes: number, policy.buoyancy.maxHold: text, policy.rules.memory.type: text,
    policy.rules.memory.enabled: true or false, policy.rules.memory.scope.namespaces.include: list, policy.rules.memory.scope.namespaces.exclude: list, policy.rules.memory.scope.namespaceSelector.matchExpressions: list,
    policy.rules.memory.scope.podSelector.matchExpressions: list, policy.rules.memory.scope.nodeSelector.matchExpressions: list, policy.rules.memory.scope.ownerKinds.include: list,
    policy.rules.memory.scope.ownerKinds.exclude: list, policy.rules.memory.scope.minReplicas: number, policy.rules.memory.scope.minPodAge: text, policy.rules.memory.scope.onlyWithPdb: true
      or false, policy.rules.memory.limits: list, policy.rules.memory.windows: list, policy.rules.memory.withoutDestination: true or false, policy.rules.memory.after: text,
    policy.rules.expectedOverload.type: text, policy.rules.expectedOverload.enabled: true or false, policy.rules.expectedOverload.scope.namespaces.include: list,
    policy.rules.expectedOverload.scope.namespaces.exclude: list, policy.rules.expectedOverload.scope.namespaceSelector.matchExpressions: list, policy.rules.expectedOverload.scope.podSelector.matchExpressions: list,
    policy.rules.expectedOverload.scope.nodeSelector.matchExpressions: list, policy.rules.expectedOverload.scope.ownerKinds.include: list, policy.rules.expectedOverload.scope.ownerKinds.exclude: list,
    policy.rules.expectedOverload.scope.minReplicas: number, policy.rules.expectedOverload.scope.minPodAge: text, policy.rules.expectedOverload.scope.onlyWithPdb: true
      or false, policy.rules.expectedOverload.limits: list, policy.rules.expectedOverload.windows: list, policy.rules.expectedOverload.withoutDestination: true or
      false, policy.rules.expectedOverload.price: number, policy.rules.nodeTaints.type: text, policy.rules.nodeTaints.enabled: true
      or false, policy.rules.nodeTaints.scope.namespaces.include: list, policy.rules.nodeTaints.scope.namespaces.exclude: list, policy.rules.nodeTaints.scope.namespaceSelector.matchExpressions: list,
    policy.rules.nodeTaints.scope.podSelector.matchExpressions: list, policy.rules.nodeTaints.scope.nodeSelector.matchExpressions: list, policy.rules.nodeTaints.scope.ownerKinds.include: list,
    policy.rules.nodeTaints.scope.ownerKinds.exclude: list, policy.rules.nodeTaints.scope.minReplicas: number, policy.rules.nodeTaints.scope.minPodAge: text, policy.rules.nodeTaints.scope.onlyWithPdb: true
      or false, policy.rules.nodeTaints.limits: list, policy.rules.nodeTaints.windows: list, policy.rules.nodeTaints.withoutDestination: true or false, policy.rules.nodeTaints.includedTaints: list,
    policy.rules.nodeTaints.excludedTaints: list, policy.rules.nodeAffinity.type: text, policy.rules.nodeAffinity.enabled: true or false, policy.rules.nodeAffinity.scope.namespaces.include: list,
    policy.rules.nodeAffinity.scope.namespaces.exclude: list, policy.rules.nodeAffinity.scope.namespaceSelector.matchExpressions: list, policy.rules.nodeAffinity.scope.podSelector.matchExpressions: list,
    policy.rules.nodeAffinity.scope.nodeSelector.matchExpressions: list, policy.rules.nodeAffinity.scope.ownerKinds.include: list, policy.rules.nodeAffinity.scope.ownerKinds.exclude: list,
    policy.rules.nodeAffinity.scope.minReplicas: number, policy.rules.nodeAffinity.scope.minPodAge: text, policy.rules.nodeAffinity.scope.onlyWithPdb: true or false,
    policy.rules.nodeAffinity.limits: list, policy.rules.nodeAffinity.windows: list, policy.rules.nodeAffinity.withoutDestination: true or false, policy.rules.podAntiAffinity.type: text,
    policy.rules.podAntiAffinity.enabled: true or false, policy.rules.podAntiAffinity.scope.namespaces.include: list, policy.rules.podAntiAffinity.scope.namespaces.exclude: list,
    policy.rules.podAntiAffinity.scope.namespaceSelector.matchExpressions: list, policy.rules.podAntiAffinity.scope.podSelector.matchExpressions: list, policy.rules.podAntiAffinity.scope.nodeSelector.matchExpressions: list,
    policy.rules.podAntiAffinity.scope.ownerKinds.include: list, policy.rules.podAntiAffinity.scope.ownerKinds.exclude: list, policy.rules.podAntiAffinity.scope.minReplicas: number,
    policy.rules.podAntiAffinity.scope.minPodAge: text, policy.rules.podAntiAffinity.scope.onlyWithPdb: true or false, policy.rules.podAntiAffinity.limits: list,
    policy.rules.podAntiAffinity.windows: list, policy.rules.podAntiAffinity.withoutDestination: true or false, policy.rules.podAffinity.type: text, policy.rules.podAffinity.enabled: true
      or false, policy.rules.podAffinity.scope.namespaces.include: list, policy.rules.podAffinity.scope.namespaces.exclude: list, policy.rules.podAffinity.scope.namespaceSelector.matchExpressions: list,
    policy.rules.podAffinity.scope.podSelector.matchExpressions: list, policy.rules.podAffinity.scope.nodeSelector.matchExpressions: list, policy.rules.podAffinity.scope.ownerKinds.include: list,
    policy.rules.podAffinity.scope.ownerKinds.exclude: list, policy.rules.podAffinity.scope.minReplicas: number, policy.rules.podAffinity.scope.minPodAge: text, policy.rules.podAffinity.scope.onlyWithPdb: true
      or false, policy.rules.podAffinity.limits: list, policy.rules.podAffinity.windows: list, policy.rules.podAffinity.withoutDestination: true or false, policy.rules.topologySpread.type: text,
    policy.rules.topologySpread.enabled: true or false, policy.rules.topologySpread.scope.namespaces.include: list, policy.rules.topologySpread.scope.namespaces.exclude: list,
    policy.rules.topologySpread.scope.namespaceSelector.matchExpressions: list, policy.rules.topologySpread.scope.podSelector.matchExpressions: list, policy.rules.topologySpread.scope.nodeSelector.matchExpressions: list,
    policy.rules.topologySpread.scope.ownerKinds.include: list, policy.rules.topologySpread.scope.ownerKinds.exclude: list, policy.rules.topologySpread.scope.minReplicas: number,
    policy.rules.topologySpread.scope.minPodAge: text, policy.rules.topologySpread.scope.onlyWithPdb: true or false, policy.rules.topologySpread.limits: list, policy.rules.topologySpread.windows: list,
    policy.rules.topologySpread.withoutDestination: true or false, policy.rules.tooManyRestarts.type: text, policy.rules.tooManyRestarts.enabled: true or false, policy.rules.tooManyRestarts.scope.namespaces.include: list,
    policy.rules.tooManyRestarts.scope.namespaces.exclude: list, policy.rules.tooManyRestarts.scope.namespaceSelector.matchExpressions: list, policy.rules.tooManyRestarts.scope.podSelector.matchExpressions: list,
    policy.rules.tooManyRestarts.scope.nodeSelector.matchExpressions: list, policy.rules.tooManyRestarts.scope.ownerKinds.include: list, policy.rules.tooManyRestarts.scope.ownerKinds.exclude: list,
    policy.rules.tooManyRestarts.scope.minReplicas: number, policy.rules.tooManyRestarts.scope.minPodAge: text, policy.rules.tooManyRestarts.scope.onlyWithPdb: true
      or false, policy.rules.tooManyRestarts.limits: list, policy.rules.tooManyRestarts.windows: list, policy.rules.tooManyRestarts.withoutDestination: true or false,
    policy.rules.tooManyRestarts.threshold: number, policy.rules.tooManyRestarts.states: list, 'policy.rules.tooManyRestarts.states[]': text, policy.rules.tooManyRestarts.includeInitContainers: true
      or false, policy.rules.objectives.type: text, policy.rules.objectives.enabled: true or false, policy.rules.objectives.scope.namespaces.include: list, policy.rules.objectives.scope.namespaces.exclude: list,
    policy.rules.objectives.scope.namespaceSelector.matchExpressions: list, policy.rules.objectives.scope.podSelector.matchExpressions: list, policy.rules.objectives.scope.nodeSelector.matchExpressions: list,
    policy.rules.objectives.scope.ownerKinds.include: list, policy.rules.objectives.scope.ownerKinds.exclude: list, policy.rules.objectives.scope.minReplicas: number,
    policy.rules.objectives.scope.minPodAge: text, policy.rules.objectives.scope.onlyWithPdb: true or false, policy.rules.objectives.limits: list, policy.rules.objectives.windows: list,
    policy.rules.objectives.withoutDestination: true or false, policy.rules.objectives.price: number, policy.rules.evenOut.type: text, policy.rules.evenOut.enabled: true
      or false, policy.rules.evenOut.scope.namespaces.include: list, policy.rules.evenOut.scope.namespaces.exclude: list, policy.rules.evenOut.scope.namespaceSelector.matchExpressions: list,
    policy.rules.evenOut.scope.podSelector.matchExpressions: list, policy.rules.evenOut.scope.nodeSelector.matchExpressions: list, policy.rules.evenOut.scope.ownerKinds.include: list,
    policy.rules.evenOut.scope.ownerKinds.exclude: list, policy.rules.evenOut.scope.minReplicas: number, policy.rules.evenOut.scope.minPodAge: text, policy.rules.evenOut.scope.onlyWithPdb: true
      or false, policy.rules.evenOut.limits: list, 'policy.rules.evenOut.limits[].scope': text, 'policy.rules.evenOut.limits[].max': number, 'policy.rules.evenOut.limits[].window': text,
    policy.rules.evenOut.windows: list, policy.rules.evenOut.withoutDestination: true or false, policy.eviction.paused: true or false, policy.eviction.limits: list,
    'policy.eviction.limits[].scope': text, 'policy.eviction.limits[].max': number, 'policy.eviction.limits[].window': text, 'policy.eviction.limits[].orShare': number,
    policy.eviction.victimsPerNode: number, policy.eviction.minReadyReplicas: number, policy.eviction.minPodAge: text, policy.eviction.readyFor: text, policy.eviction.consecutive: number,
    policy.eviction.coolDown.initial: text, policy.eviction.coolDown.factor: number, policy.eviction.coolDown.max: text, policy.eviction.restAfter: number, policy.eviction.onlyIfNodeBelow: number,
    policy.eviction.maxBreachedShare: number, policy.eviction.fallBack: text, policy.eviction.destination: text, policy.eviction.netGain: text, policy.eviction.minRelief: number,
    policy.eviction.placeholderRoom: true or false, policy.eviction.maxUnusableNodes: number, policy.eviction.maxFailedWorkloads: number, policy.eviction.evictPodsWithClaims: true
      or false, policy.eviction.protectedStorageClasses: list, policy.eviction.evictPodsWithHostPaths: true or false, policy.eviction.discardEmptyDirs.all: true or
      false, policy.eviction.discardEmptyDirs.memory: true or false, policy.eviction.discardEmptyDirs.injected: true or false, policy.eviction.discardEmptyDirs.maxSizeLimit: text,
    policy.eviction.discardEmptyDirs.matching: list, 'policy.eviction.discardEmptyDirs.matching[].paths': list, 'policy.eviction.discardEmptyDirs.matching[].paths[]': text,
    'policy.eviction.discardEmptyDirs.matching[].names': list, 'policy.eviction.discardEmptyDirs.matching[].ownerKinds': list, 'policy.eviction.discardEmptyDirs.matching[].names[]': text,
    'policy.eviction.discardEmptyDirs.matching[].ownerKinds[]': text, policy.eviction.likeRollingUpdate: true or false, policy.eviction.moveCost.statefulSet: number,
    policy.eviction.moveCost.claims: number, policy.eviction.statefulSetsForLoad: text, policy.eviction.deschedulerAnnotations.evictLiftsRails: true or false, policy.eviction.deschedulerAnnotations.noEvictionPolicy: text,
    policy.eviction.surge.enabled: true or false, policy.eviction.surge.withoutProbe: true or false, policy.eviction.surge.argoRollouts: true or false, policy.eviction.scalableOwners: list,
    policy.eviction.protectedNamespaces: list, 'policy.eviction.protectedNamespaces[]': text, policy.eviction.retryFor: text, policy.eviction.landingTimeout: text,
    policy.eviction.maxRecords: number, policy.steering.by: text, policy.steering.gates: true or false, policy.steering.avoidSource: text, policy.steering.reserveDestination: true
      or false, policy.steering.requireExtender: true or false, policy.plan.trigger: text, policy.plan.mode: text, policy.plan.relief: true or false, policy.plan.violations: true
      or false, policy.plan.blocking: true or false, policy.plan.repairs: number, policy.plan.blockFor: text, policy.plan.interval: text, policy.plan.stableFor: text,
    policy.plan.timeLimit: text, policy.plan.solver: text, policy.plan.command: list, policy.plan.order: text, policy.plan.evictForCount: true or false, policy.plan.forNegativePriority: true
      or false, policy.plan.price: number, policy.plan.maxDisruptions: number, policy.plan.maxGrace: text, policy.plan.waitForSlowPods: text, policy.plan.waitForJobs: text,
    policy.plan.waitForAutoscaler: text, policy.plan.hold: text, policy.plan.maxHeld: number, policy.plan.beforePreemption: text, policy.plan.realiseWithin: text,
    policy.plan.nominate: true or false, policy.plan.keeper: true or false, policy.plan.keepRoom: list, policy.plan.room.quietFor: text, policy.plan.room.maxMoves: number,
    policy.plan.room.maxMovesPerDay: number, policy.plan.consolidation.mode: text, policy.plan.consolidation.nodeSelector.matchExpressions: list, policy.plan.consolidation.margin: number,
    policy.plan.consolidation.peakWindow: text, policy.plan.consolidation.keepZones: true or false, policy.plan.consolidation.lastPods: text, policy.plan.consolidation.pack: true
      or false, policy.plan.consolidation.quietFor: text, policy.plan.consolidation.maxNodes: number, policy.plan.consolidation.limits: list, 'policy.plan.consolidation.limits[].scope': text,
    'policy.plan.consolidation.limits[].max': number, 'policy.plan.consolidation.limits[].window': text, policy.plan.consolidation.removeWithin: text, policy.plan.eviction.limits: list,
    'policy.plan.eviction.limits[].scope': text, 'policy.plan.eviction.limits[].max': number, 'policy.plan.eviction.limits[].window': text, 'policy.plan.eviction.limits[].orShare': number,
    policy.plan.eviction.victimsPerWorkload: text, policy.plan.eviction.minReadyReplicas: number, policy.plan.eviction.minPodAge: text, policy.plan.eviction.coolDown.initial: text,
    policy.plan.eviction.coolDown.factor: number, policy.plan.eviction.coolDown.max: text, policy.drains.enabled: true or false, policy.drains.namespaceSelector.matchExpressions: list,
    policy.drains.deadline: text, policy.drains.longDeadline: text, policy.drains.patientCallers: list, 'policy.drains.patientCallers[]': text, policy.drains.heldCallers: list,
    policy.drains.exemptCallers: list, policy.drains.fullCapacity: true or false, policy.drains.maxSurges: number, policy.drains.quiet: true or false, mayAct.namespaces.include: list,
    mayAct.namespaces.exclude: list, 'mayAct.namespaces.exclude[]': text, mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text, mayAct.lists.enforce: list,
    'mayAct.lists.enforce[]': text, mayAct.lists.drains: list, mayAct.paused: true or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text,
    'mayAct.powers[].by': list, 'mayAct.powers[].by[]': text, 'mayAct.powers[].detail': text, mayAct.rightsNeeded: list, 'mayAct.rightsNeeded[].right': text, 'mayAct.rightsNeeded[].verb': text,
    'mayAct.rightsNeeded[].resource': text, 'mayAct.rightsNeeded[].namespaces': list, 'mayAct.rightsNeeded[].namespaces[]': text, preset: text, differences: list,
    'differences[].path': text, 'differences[].preset': text, 'differences[].value': text, 'differences[].value[]': text}
simulate scenario-4ea31606.yaml --policy recommended-v2 -o json:
  exit: 0
  fields: {source: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number, 'runs[].totals.observedEvictions': number,
    'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number, 'runs[].totals.pendingAtEnd': number,
    'runs[].totals.waitingPodSeconds': number, 'runs[].totals.oversubscribedNodeSeconds': number, 'runs[].totals.missedObjectivePodSeconds': number, 'runs[].totals.belowWantedWorkloadSeconds': number,
    'runs[].totals.deferredResizePodSeconds': number, 'runs[].totals.noReadyPodWorkloadSeconds': number, 'runs[].evictions': list, 'runs[].heldEvictions': list, 'runs[].refusalsByRail': object,
    'runs[].refusals': list, 'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text,
    differences: list, modelled: list, 'modelled[]': text}
status -n bayplan-system -o json:
  exit: 0
  fields: {namespace: text, at: text, state: text, cause: text, lastRun.at: text, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.candidates: number,
    lastRun.evictable: number, waiting: list, 'waiting[].kind': text, 'waiting[].name': text, 'waiting[].message': text, 'waiting[].inSeconds': number, next: list,
    totals.since: text, totals.until: text, totals.countingSince: text, totals.notes: list, 'totals.notes[]': text, totals.done.summary.overload: text, totals.done.summary.cost: text,
    totals.done.summary.upgrades: text, totals.done.summary.objectives: text, totals.done.summary.room: text, totals.done.summary.disruption: text, totals.done.total.objectivesRestored: number,
    totals.done.total.objectiveSeconds: number, totals.done.total.overloadsEnded: number, totals.done.total.overloadSeconds: number, totals.done.total.outagesAvoided: number,
    totals.done.total.drainsUnblocked: number, totals.done.total.podsSeated: number, totals.done.total.nodesFreed: number, totals.done.total.moves: number, totals.done.total.movesInVain: number,
    totals.done.total.gaps: number, totals.done.total.gapSeconds: number, totals.done.total.drainSeconds: number, totals.done.estimated: list, 'totals.done.estimated[]': text,
    services: list, 'services[].workload': text, 'services[].runs': list, 'services[].runs[]': text, 'services[].ready': number, 'services[].wanted': number, 'services[].schedule': text,
    'services[].suspended': true or false, leftOut: text, judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mayAct.namespaces.include: list, mayAct.namespaces.exclude: list,
    'mayAct.namespaces.exclude[]': text, mayAct.namespaces.protected: list, 'mayAct.namespaces.protected[]': text, mayAct.lists.enforce: list, 'mayAct.lists.enforce[]': text,
    mayAct.lists.drains: list, mayAct.paused: true or false, mayAct.powers: list, 'mayAct.powers[].name': text, 'mayAct.powers[].mode': text, 'mayAct.powers[].by': list,
    'mayAct.powers[].by[]': text, 'mayAct.powers[].detail': text, mayAct.rightsNeeded: list, 'mayAct.rightsNeeded[].right': text, 'mayAct.rightsNeeded[].verb': text,
    'mayAct.rightsNeeded[].resource': text, 'mayAct.rightsNeeded[].namespaces': list, 'mayAct.rightsNeeded[].namespaces[]': text, mayAct.enrolled: list, mayAct.absent: list,
    mayAct.onlyUndoing: true or false, load.source: text, load.hotAbove: number, load.fullAt.memory: number, load.measured: number, load.unmeasured: number, load.hot: list,
    moves.underWay: list, moves.last: list, 'moves.last[].record': text, 'moves.last[].at': text, 'moves.last[].pod': text, 'moves.last[].rule': text, 'moves.last[].reason': text,
    'moves.last[].from': text, 'moves.last[].to': text, 'moves.last[].outcome': text, 'moves.last[].message': text, moves.outcomes.not judged: number, moves.since: text,
    noPlan.at: text, noPlan.trigger: text, noPlan.reason: text, budgets: list, 'budgets[].section': text, 'budgets[].scope': text, 'budgets[].max': number, 'budgets[].window': number,
    'budgets[].member': text, 'budgets[].left': number, 'budgets[].freesAt': text, 'budgets[].kept': number, 'budgets[].orShare': number, refusals: list, 'refusals[].rail': text,
    'refusals[].lastCycle': number, 'refusals[].total': number, 'refusals[].example.decision': text, 'refusals[].example.rule': text, 'refusals[].example.trouble': text,
    'refusals[].example.node': text, 'refusals[].example.pod': text, 'refusals[].example.workload': text, 'refusals[].example.reason': text, 'refusals[].example.rail': text,
    'refusals[].example.message': text, 'refusals[].example.until': text, faults: list, unreachablePods: list, missing: object}
report --since 1d -o json:
  exit: 0
  fields: {since: text, until: text, countingSince: text, notes: list, 'notes[]': text, done.summary.overload: text, done.summary.cost: text, done.summary.upgrades: text,
    done.summary.objectives: text, done.summary.room: text, done.summary.disruption: text, done.total.objectivesRestored: number, done.total.objectiveSeconds: number,
    done.total.overloadsEnded: number, done.total.overloadSeconds: number, done.total.outagesAvoided: number, done.total.drainsUnblocked: number, done.total.podsSeated: number,
    done.total.nodesFreed: number, done.total.moves: number, done.total.movesInVain: number, done.total.gaps: number, done.total.gapSeconds: number, done.total.drainSeconds: number,
    done.estimated: list, 'done.estimated[]': text, done.namespaces: list, 'done.namespaces[].namespace': text, 'done.namespaces[].objectivesRestored': number, 'done.namespaces[].objectiveSeconds': number,
    'done.namespaces[].overloadsEnded': number, 'done.namespaces[].overloadSeconds': number, 'done.namespaces[].outagesAvoided': number, 'done.namespaces[].drainsUnblocked': number,
    'done.namespaces[].podsSeated': number, 'done.namespaces[].nodesFreed': number, 'done.namespaces[].moves': number, 'done.namespaces[].movesInVain': number, 'done.namespaces[].gaps': number,
    'done.namespaces[].gapSeconds': number, 'done.namespaces[].drainSeconds': number, done.days: list, 'done.days[].date': text, 'done.days[].objectivesRestored': number,
    'done.days[].objectiveSeconds': number, 'done.days[].overloadsEnded': number, 'done.days[].overloadSeconds': number, 'done.days[].outagesAvoided': number, 'done.days[].drainsUnblocked': number,
    'done.days[].podsSeated': number, 'done.days[].nodesFreed': number, 'done.days[].moves': number, 'done.days[].movesInVain': number, 'done.days[].gaps': number,
    'done.days[].gapSeconds': number, 'done.days[].drainSeconds': number}
explain node node-2 -o json:
  exit: 0
  fields: {kind: text, name: text, waiting: list, 'waiting[].kind': text, 'waiting[].name': text, 'waiting[].message': text, 'waiting[].inSeconds': number, policyHash: text,
    judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, reportedMode: text, fullAt.memory: number, steeredBy: text, enforce.namespaces: list,
    'enforce.namespaces[]': text, enforce.message: text, descheduler.state: text, descheduler.cause: text, descheduler.updatedAt: text, pressureEstimated: true or
      false, movesAbove: number, topUsers: list, drain.whyOff: text, drain.observedIn: list, drain.now.hangs: number, drain.now.gap: number, drain.now.unknown: number,
    drain.now.surges: number, drain.now.no-gap: number, drain.now.stays: number, drain.roomChecked: true or false, drain.withDrains.hangs: number, drain.withDrains.gap: number,
    drain.withDrains.unknown: number, drain.withDrains.surges: number, drain.withDrains.no-gap: number, drain.withDrains.stays: number, drain.withoutDrains.hangs: number,
    drain.withoutDrains.gap: number, drain.withoutDrains.unknown: number, drain.withoutDrains.surges: number, drain.withoutDrains.no-gap: number, drain.withoutDrains.stays: number,
    drain.pods: list, 'drain.pods[].pod': text, 'drain.pods[].withDrains.outcome': text, 'drain.pods[].withDrains.message': text, 'drain.pods[].withoutDrains.outcome': text,
    'drain.pods[].withoutDrains.message': text, 'drain.pods[].kubectlNeeds': list, heldEvictions.open: list, heldEvictions.last: list, pods: list, 'pods[].observed': true
      or false, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list, 'pods[].declined': list, 'pods[].notProposed': list, 'pods[].notProposed[].rule': text,
    'pods[].notProposed[].why': text, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, 'pods[].surge.possible': true or false, 'pods[].notEvaluated': list,
    'pods[].notEvaluated[].rule': text, 'pods[].notEvaluated[].why': text, series: list, 'series[].name': text, 'series[].values': list, 'series[].step': number,
    'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text,
    lastRun.candidates: number, lastRun.evictable: number, lastRun.decisions: list, 'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text, 'lastRun.decisions[].trouble': text,
    'lastRun.decisions[].node': text, 'lastRun.decisions[].pod': text, 'lastRun.decisions[].workload': text, 'lastRun.decisions[].reason': text, 'lastRun.decisions[].rail': text,
    'lastRun.decisions[].message': text, 'lastRun.decisions[].until': text, lastRun.omitted: number, lastRun.refusals.veto: number, lastRun.refusals.limits: number,
    lastRun.rules.expectedOverload: number, lastRun.overloads: list, 'lastRun.overloads[].node': text, 'lastRun.overloads[].resource': text, 'lastRun.overloads[].score': number,
    'lastRun.overloads[].since': text, lastRun.overloadWait: number, lastRun.interval: number, records: list, missing: object}
explain pod shop/large-c1e63ae3-1 -o json:
  exit: 0
  fields: {kind: text, name: text, waiting: list, 'waiting[].kind': text, 'waiting[].name': text, 'waiting[].message': text, policyHash: text, judgedBy.origin: text,
    judgedBy.name: text, judgedBy.hash: text, mode: text, reportedMode: text, fullAt.memory: number, steeredBy: text, enforce.namespaces: list, 'enforce.namespaces[]': text,
    enforce.acts: true or false, enforce.message: text, descheduler.state: text, descheduler.cause: text, descheduler.updatedAt: text, heldEvictions.open: list, heldEvictions.last: list,
    pending.pod: text, pending.scheduler: text, pending.plans: list, 'pending.plans[]': text, schedulerRules: list, missing: object}
explain workload shop/web -o json:
  exit: 0
  fields: {kind: text, name: text, waiting: list, 'waiting[].kind': text, 'waiting[].name': text, 'waiting[].message': text, 'waiting[].inSeconds': number, policyHash: text,
    judgedBy.origin: text, judgedBy.name: text, judgedBy.hash: text, mode: text, reportedMode: text, fullAt.memory: number, steeredBy: text, enforce.namespaces: list,
    'enforce.namespaces[]': text, enforce.acts: true or false, enforce.message: text, descheduler.state: text, descheduler.cause: text, descheduler.updatedAt: text,
    pods: list, 'pods[].observed': true or false, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list, 'pods[].declined': list,
    'pods[].notProposed': list, 'pods[].notProposed[].rule': text, 'pods[].notProposed[].why': text, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text,
    'pods[].surge.possible': true or false, 'pods[].notEvaluated': list, 'pods[].notEvaluated[].rule': text, 'pods[].notEvaluated[].why': text, series: list, lastRun.at: text,
    lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.candidates: number, lastRun.evictable: number, lastRun.decisions: list,
    'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text, 'lastRun.decisions[].trouble': text, 'lastRun.decisions[].node': text, 'lastRun.decisions[].pod': text,
    'lastRun.decisions[].workload': text, 'lastRun.decisions[].reason': text, 'lastRun.decisions[].rail': text, 'lastRun.decisions[].message': text, 'lastRun.decisions[].until': text,
    lastRun.omitted: number, lastRun.refusals.veto: number, lastRun.refusals.limits: number, lastRun.rules.expectedOverload: number, lastRun.overloads: list, 'lastRun.overloads[].node': text,
    'lastRun.overloads[].resource': text, 'lastRun.overloads[].score': number, 'lastRun.overloads[].since': text, lastRun.overloadWait: number, lastRun.interval: number,
    heldEvictions.open: list, heldEvictions.last: list, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text,
    'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list,
    'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].landing': text, 'records[].replacement': text, 'records[].replacementNode': text,
    'records[].landedOn': text, 'records[].before.headroom': number, 'records[].surge.phase': text, 'records[].surge.message': text, missing: object}
replay recording-metrics-server-92ad70f0.jsonl --policy presets-92ad70f0/metrics-server.yaml --enforce -o json:
  exit: 0
  fields: {source: text, start: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number,
    'runs[].totals.observedEvictions': number, 'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number,
    'runs[].totals.pendingAtEnd': number, 'runs[].totals.waitingPodSeconds': number, 'runs[].totals.overloadedNodeSecondsBefore': number, 'runs[].totals.overloadedNodeSecondsAfter': number,
    'runs[].overload.verdict': text, 'runs[].overload.above': number, 'runs[].overload.before.seconds': number, 'runs[].overload.before.excess': number, 'runs[].overload.after.seconds': number,
    'runs[].overload.after.excess': number, 'runs[].evictions': list, 'runs[].evictions[].at': number, 'runs[].evictions[].pod': text, 'runs[].evictions[].workload': text,
    'runs[].evictions[].state': text, 'runs[].evictions[].rule': text, 'runs[].evictions[].node': text, 'runs[].evictions[].destination': text, 'runs[].evictions[].reason': text,
    'runs[].evictions[].evidence': object, 'runs[].heldEvictions': list, 'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].plans': list, 'runs[].waiting': list,
    'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list, modelled: list, 'modelled[]': text}
