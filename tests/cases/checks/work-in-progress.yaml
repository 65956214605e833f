- &busy
  name: a busy build agent, for load
  pod: &agent {workSign: agent, requests: {cpu: 1000}}
  recent: {peak: 3.8}
  rules: &rules {memory: {}, nodeTaints: {}, tooManyRestarts: {}, duplicates: {}, podLifetime: {olderThan: 1h}}
  refused: >-
    default/web-0: "agent" in its name, image or command suggests work in progress, and it used up to 3.80 cores in the
    last 5 min (idle is below 0.15); to move it anyway, annotate it bayplan.dev/move-for-load: "true"
- {<<: *busy, name: by a surge, surge: true}
- {<<: *busy, name: for memory, candidate: {rule: memory}}
- {<<: *busy, name: for an optional rule, candidate: {rule: duplicates}}
- {<<: *busy, name: for its age, candidate: {rule: podLifetime, action: restart}}
- {<<: *busy, name: for a waiting pod, candidate: {rule: plan}}
- {<<: *busy, name: to empty its node, candidate: {rule: consolidation}}
- {<<: *busy, name: to make room for a misplaced pod, candidate: {rule: violations}}
- {<<: *busy, name: for a taint, candidate: {rule: nodeTaints}, refused: null}
- {<<: *busy, name: for crashing, candidate: {rule: tooManyRestarts, action: restart}, refused: null}
- {<<: *busy, name: before it has started, pod: {<<: *agent, phase: Pending}, refused: null}
- {<<: *busy, name: a web pod, pod: {workSign: ""}, refused: null}
- {<<: *busy, name: a Job's own check decides, pod: {<<: *agent, owner: {kind: Job, name: web}}, refused: null}

# Opting in.
- {<<: *busy, name: it opts in, workload: &willing {annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- {<<: *busy, name: its pod does not, workload: *willing, pod: {<<: *agent, annotations: {bayplan.dev/move-for-load: "false"}}}
- {<<: *busy, name: it only allows a second copy, workload: {annotations: {bayplan.dev/surge: "true"}}}

# How busy it is.
- {<<: *busy, name: it is idle, recent: {peak: 0.05}, refused: null}
- {<<: *busy, name: far below a large request, pod: {workSign: worker, requests: {cpu: 8000}}, recent: {peak: 0.2}, refused: 0.20 cores}
- {<<: *busy, name: half of a small request, pod: {workSign: worker, requests: {cpu: 100}}, recent: {peak: 0.05}, refused: idle is below 0.02}
- {<<: *busy, name: polling without a request, pod: {workSign: worker, requests: {cpu: 0}}, recent: {peak: 0.01}, refused: null}
- {name: not measured, pod: *agent, refused: no measurement shows that it has been idle for 5 min}
- {name: measured only briefly, pod: *agent, recent: {peak: 0.0, isComplete: false}, refused: no measurement shows}
- name: a worker whose GPU may be busy
  pod: {workSign: worker, requests: {cpu: 1000, nvidia.com/gpu: 1}}
  recent: {peak: 0.0}
  refused: the usage of its device is not measured

# Signs other than a clear word.
- {<<: *busy, name: a deletion cost, pod: {workSign: pod-deletion-cost}, refused: its positive pod-deletion-cost}
- {<<: *busy, name: a batch without a probe, pod: {workSign: batch}, refused: '"batch" in its name'}
- {<<: *busy, name: a service about batches, pod: {workSign: batch}, template: {probed: true}, refused: null}
- {<<: *busy, name: a minute to shut down, pod: {workSign: "", graceSeconds: 60}, refused: null}
- {<<: *busy, name: more without a probe, pod: {workSign: "", graceSeconds: 90}, refused: its grace period of 90 s}
- {<<: *busy, name: five minutes with a probe, pod: {workSign: "", graceSeconds: 300}, template: {probed: true}, refused: null}
- {<<: *busy, name: ten minutes with a probe, pod: {workSign: "", graceSeconds: 600}, template: {probed: true}, refused: 600 s}
- {<<: *busy, name: ten minutes for a proxy, pod: {workSign: answers-requests, graceSeconds: 600}, refused: null}
- {<<: *busy, name: an hour for a web server, pod: {workSign: answers-requests, graceSeconds: 3600}, refused: 3600 s}
- {<<: *busy, name: a GPU, pod: &gpu {workSign: "", requests: {nvidia.com/gpu: 1}}, refused: a device without a readiness probe}
- {<<: *busy, name: a model server, pod: *gpu, template: {probed: true}, refused: null}
- {<<: *busy, name: a runner in an older snapshot, pod: {stateSign: runner}, refused: '"runner" in its name'}

# With onlySafeMoves, the Services decide.
- &unserved
  name: no Service selects it
  policy: {onlySafeMoves: true}
  pod: {workSign: "", requests: {cpu: 1000}}
  workload: {wanted: 3}
  recent: {peak: 3.8}
  rules: *rules
  refused: "default/web-0: no Service selects it, so it counts as a worker, and it used up to 3.80 cores"
- {<<: *unserved, name: although its name says that it serves, pod: {workSign: answers-requests, requests: {cpu: 1000}}}
- {<<: *unserved, name: also on a tainted node, candidate: {rule: nodeTaints}}
- {<<: *unserved, name: one that is idle, recent: {peak: 0.01}, refused: null}
- {<<: *unserved, name: a single reading, recent: {peak: 3.8, isAssumed: true}, refused: it was measured at 3.80 cores (idle}
- {<<: *unserved, name: too few readings, recent: {peak: 3.8, isComplete: false}, refused: it was measured at 3.80 cores (idle}
- {<<: *unserved, name: one with a GPU, pod: *gpu, recent: {peak: 0.0}, refused: the usage of its device is not measured}
- {<<: *unserved, name: a Service selects it, services: &served [{name: web}], refused: null}
- &scraped {<<: *unserved, name: its Service has only metrics, services: [{name: m, only_metrics: true}], refused: only metrics}
- {<<: *scraped, name: and it is idle, recent: {peak: 0.01}, refused: null}
- {<<: *scraped, name: and another has more, services: [{name: m, only_metrics: true}, {name: web}], refused: null}
- {<<: *unserved, name: a Service without a selector, services: [{name: web, selector: {}}]}
- {<<: *unserved, name: a word adds protection, services: *served, pod: *agent, refused: '"agent" in its name'}
- {<<: *unserved, name: no word takes any away, services: *served, pod: {workSign: answers-requests, graceSeconds: 600}, refused: 600 s}
- {<<: *unserved, name: a probe stands in for Services that were not saved, services: null, template: {probed: true}, refused: null}
- {<<: *unserved, name: its workload opts in, workload: *willing, refused: null}
- {<<: *unserved, name: its namespace opts in, namespace: &team {bayplan.dev/move-for-load: "true"}, refused: null}
- {<<: *unserved, name: but it is a single replica, namespace: *team, workload: {wanted: 1}}
- {<<: *unserved, name: but its workload refuses, namespace: *team, workload: {wanted: 3, annotations: {bayplan.dev/move-for-load: "false"}}}
