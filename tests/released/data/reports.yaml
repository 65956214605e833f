explain pod default/web-0 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, node: text, eviction.pod: text, eviction.node: text, eviction.verdict: text, eviction.rules: list,
    eviction.declined: list, eviction.rails: list, 'eviction.rails[].rail': text, 'eviction.rails[].message': text, eviction.whatIf: list, 'eviction.whatIf[].changes': list,
    'eviction.whatIf[].changes[]': text, 'eviction.whatIf[].lifts': list, 'eviction.whatIf[].lifts[]': text, 'eviction.whatIf[].leaves': list, series: list, 'series[].name': text,
    'series[].values': list, 'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text,
    lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, events: list, records: list,
    missing: object}
explain pod default/late-0 --snapshot snapshot-d7e32ce.json --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, placement.pod: text, placement.uid: text, placement.holdOver: true or false, placement.emptied: true
      or false, placement.whatIf: list, 'placement.whatIf[].change': text, 'placement.whatIf[].opens': list, 'placement.whatIf[].opens[]': text, placement.nodes: list,
    'placement.nodes[].node': text, 'placement.nodes[].congested': true or false, 'placement.nodes[].confidence': text, 'placement.nodes[].buoyancy.filter': number,
    'placement.nodes[].buoyancy.score': number, 'placement.nodes[].headroom': number, 'placement.nodes[].contested': text, 'placement.nodes[].resources.cpu.score': number,
    'placement.nodes[].resources.cpu.assumed': number, 'placement.nodes[].resources.cpu.state': text, 'placement.nodes[].verdict': text, 'placement.nodes[].reason': text,
    'placement.nodes[].text': text, 'placement.nodes[].spared': true or false, 'placement.nodes[].score': number, pending.pod: text, pending.scheduler: text, pending.plans: list,
    'pending.plans[]': text, missing: object}
explain node n1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list,
    'pods[].declined': list, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, series: list, 'series[].name': text, 'series[].values': list,
    'series[].step': number, 'series[].threshold': number, 'series[].bad': text, lastRun.at: text, lastRun.duration: number, lastRun.mode: text, lastRun.policyHash: text,
    lastRun.summary: text, lastRun.decisions: list, 'lastRun.decisions[].decision': text, 'lastRun.decisions[].rule': text, 'lastRun.decisions[].trouble': text, 'lastRun.decisions[].node': text,
    'lastRun.decisions[].pod': text, 'lastRun.decisions[].workload': text, 'lastRun.decisions[].destination': text, 'lastRun.decisions[].reason': text, 'lastRun.decisions[].answer': text,
    lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text,
    'records[].rule': text, 'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list,
    'records[].alternatives[]': text, 'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number, missing: object}
explain workload default/web --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, policyHash: text, mode: text, pods: list, 'pods[].pod': text, 'pods[].node': text, 'pods[].verdict': text, 'pods[].rules': list,
    'pods[].declined': list, 'pods[].rails': list, 'pods[].rails[].rail': text, 'pods[].rails[].message': text, series: list, lastRun.at: text, lastRun.duration: number,
    lastRun.mode: text, lastRun.policyHash: text, lastRun.summary: text, lastRun.decisions: list, lastRun.omitted: number, lastRun.rules.buoyancy: number, records: list,
    missing: object}
explain eviction uid-api-0 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, records: list, 'records[].name': text, 'records[].at': text, 'records[].pod': text, 'records[].node': text, 'records[].rule': text,
    'records[].reason': text, 'records[].evidence': object, 'records[].policyHash': text, 'records[].destination': text, 'records[].alternatives': list, 'records[].alternatives[]': text,
    'records[].state': text, 'records[].answer': text, 'records[].before.headroom': number, missing: object}
explain plan plan-1 --policy policy.yaml --output json:
  exit: 0
  fields: {kind: text, name: text, plan.name: text, plan.phase: text, plan.mode: text, plan.trigger: text, plan.reason: text, plan.placed: text, plan.moved: text,
    plan.evicted: text, plan.finishedAt: text, plan.policyHash: text, plan.conditions: list, plan.entries: list, 'plan.entries[].action': text, 'plan.entries[].pod': text,
    'plan.entries[].uid': text, 'plan.entries[].from': text, 'plan.entries[].to': text, 'plan.entries[].reason': text, records: list, missing: object}
explain pod default/unknown --policy policy.yaml: {exit: 2}
explain pod default/web-0 --snapshot problem.json: {exit: 6}
explain node n1 --kubeconfig nowhere.yaml: {exit: 5}
doctor --output json:
  exit: 9
  fields: {ok: true or false, checks.installation: text, checks.crds: text, checks.policy: text, checks.rights: text, checks.extender: text, checks.scheduler: text,
    checks.latency: text, checks.clocks: text, checks.signals: text, checks.scope: text, checks.eviction: text, checks.descheduler: text, findings: list, 'findings[].check': text,
    'findings[].severity': text, 'findings[].seen': text, 'findings[].fix': text}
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
    'runs[].preempted': list, 'runs[].missingQueries': list, 'runs[].warnings': list, differences: list, modelled: list, 'modelled[]': text}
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
    modelled: list, 'modelled[]': text}
replay problem.json --policy policy.yaml: {exit: 6}
simulate --output json:
  exit: 0
  fields: {fragmentation: text, hot-node: text, noisy-neighbour: text, outages: text}
simulate scenario.yaml --output json:
  exit: 0
  fields: {source: text, duration: number, seed: number, runs: list, 'runs[].name': text, 'runs[].policyHash': text, 'runs[].totals.evictions': number, 'runs[].totals.observedEvictions': number,
    'runs[].totals.plans': number, 'runs[].totals.completedPlans': number, 'runs[].totals.preemptions': number, 'runs[].totals.waitingPods': number, 'runs[].totals.pendingAtEnd': number,
    'runs[].totals.waitingPodSeconds': number, 'runs[].totals.oversubscribedNodeSeconds': number, 'runs[].totals.missedObjectivePodSeconds': number, 'runs[].evictions': list,
    'runs[].refusalsByRail': object, 'runs[].refusals': list, 'runs[].refusals[].subject': text, 'runs[].refusals[].rail': text, 'runs[].refusals[].message': text,
    'runs[].refusals[].first': number, 'runs[].refusals[].last': number, 'runs[].refusals[].cycles': number, 'runs[].plans': list, 'runs[].waiting': list, 'runs[].preempted': list,
    'runs[].missingQueries': list, 'runs[].warnings': list, 'runs[].warnings[]': text, differences: list, modelled: list, 'modelled[]': text}
simulate invalid.yaml: {exit: 3}
trace generate new.json --nodes 2 --duration 10s: {exit: 0}
trace run trace.json --output json:
  exit: 0
  fields: {default.usage: number, default.usageBound: number, default.pods: number, default.neverRan: number, default.latency: number, default.waitPerReplica: number,
    default.sampledLatency: number, default.naturalEnds: number, default.preemptions: number, default.evictions: number, default.sampledDeletions: number, default.placedByPlans: number,
    default.plans: number, default.plansCompleted: number, default.plansRepaired: number, default.solves: number}
trace run problem.json: {exit: 6}
