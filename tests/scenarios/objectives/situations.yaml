# Situations in which a service misses its objective, or could be made to. Nodes have 16 cores.
#
# `pods` gives each workload's nodes by number (`at`), the cores that a pod uses, and the CPU use that it `tolerates`.
# `fewest` is the number of moves that the situation needs. Its `end` is one of:
#   cured      stock misses to the end, and Bayplan does not
#   unharmed   nothing misses at the end
#   incurable  no move can help, so the misses go on
two of three replicas are on busy nodes:
  nodes: 5
  fewest: 2
  pods: {web: {at: [1, 2, 3], uses: 1, tolerates: 70}, batch: {at: [1, 2], uses: 1}}
  events: [{at: 1m, surge: {workload: batch, pods: 2, cpu: 11}}]
the sufferer may not move:
  fewest: 1
  pods: {db: {at: [1], uses: 3, tolerates: 70, pinned: true}, video: {at: [1], uses: 5}, batch: {at: [1], uses: 1}}
  events: [{at: 1m, surge: {workload: batch, cpu: 4}}]
a quiet node is slow for three services:
  minutes: 17  # a node gives one pod in about four minutes
  fewest: 3
  pods:
    web: &everywhere {at: [1, 2, 3], uses: 1, tolerates: 70}
    api: *everywhere
    cart: *everywhere
    hog: {at: [1], uses: 1, pinned: true}
  events: [{at: 1m, surge: {workload: hog, bandwidth: 68.0e+9}}]
the emptiest node for relief has a service:
  fewest: 1
  end: unharmed
  pods:
    db: {at: [2], uses: 4, tolerates: 70, pinned: true}
    base: {at: [3], uses: 5, pinned: true}
    video: {at: [1], uses: 1, pinned: true}
    batch: {at: [1], uses: 8}
  events: [{at: 1m, surge: {workload: video, cpu: 8}}]
single replicas miss everywhere in a busy cluster:
  end: incurable
  pods:
    base: {at: [1, 2, 3], uses: 11.8, pinned: true}
    web: {at: [1], uses: 0.2, tolerates: -10}
    api: {at: [2], uses: 0.2, tolerates: -10}
    cart: {at: [3], uses: 0.2, tolerates: -10}
consolidation would crowd a service:
  nodes: 4
  minutes: 12
  end: unharmed
  autoscaler: {}
  policy: {plan: {consolidation: {mode: enforce}}}
  pods:
    web: {at: [1, 2, 3, 4], uses: 1, tolerates: 70}
    worker: {at: [1, 2, 3, 4], replicas: 16, uses: 2, requests: {cpu: 2}}
a single replica suffers: &single
  fewest: 1
  pods: {web: {at: [1], uses: 1, tolerates: 70}, batch: {at: [1], uses: 1, pinned: true}}
  events: [{at: 1m, surge: {workload: batch, cpu: 11}}]
one of a pair suffers:
  <<: *single
  pods: {web: {at: [1, 2], uses: 1, tolerates: 70}, batch: {at: [1], uses: 1, pinned: true}}
the objective is `sensitive`:
  <<: *single
  pods:
    web: {at: [1], uses: 1, tolerates: 70, annotations: {bayplan.dev/latency: sensitive}}
    batch: {at: [1], uses: 1, pinned: true}
a server with low requests is suddenly ten times too slow:
  <<: *single
  pods:
    web: {at: [1], uses: 1, latency: {idle: 9ms, atMost: 120ms, curve: nginx-low-requests}}
    batch: {at: [1], uses: 1, pinned: true}
a server passes the knee of its curve:
  minutes: 9
  fewest: 1
  pods: {web: {at: [1], uses: 1, latency: {idle: 8ms, atMost: 50ms, curve: nginx}}, batch: {at: [1], uses: 10.5}}
  events: [{at: 3m, surge: {workload: batch, cpu: 1.8}}]
the webhook steers:
  <<: *single
  policy: {steering: {by: webhook}, scope: {schedulerNames: [default-scheduler], enrolment: false}}
all replicas have always been on busy nodes:
  nodes: 5
  fewest: 3
  pods:
    web: {at: [1, 2, 3], uses: 1, tolerates: 70}
    base: {at: [1, 2, 3], uses: 7, pinned: true}
    video: {at: [1], uses: 5}
    batch: {at: [2], uses: 5}
    index: {at: [3], uses: 5}
no small neighbour is enough alone:
  minutes: 14
  fewest: 3
  pods:
    db: {at: [1], uses: 3, tolerates: 70, pinned: true}
    base: {at: [1], uses: 1, pinned: true}
    a: &small {at: [1], uses: 0.8}
    b: *small
    c: *small
    d: *small
    e: *small
    f: *small
  events: [{at: 1m, surge: {workload: base, cpu: 4.3}}]
a StatefulSet suffers:
  fewest: 1
  stays: [db]
  pods: {db: {at: [1, 2, 3], uses: 2, tolerates: 70, kind: StatefulSet}, video: {at: [1], uses: 5}, batch: {at: [1], uses: 1}}
  events: [{at: 1m, surge: {workload: batch, cpu: 5}}]
a service tolerates 40%:
  fewest: 1
  pods: {web: {at: [1], uses: 1, tolerates: 40}, batch: {at: [1], uses: 2}, base: {at: [2], uses: 7, pinned: true}}
  events: [{at: 1m, surge: {workload: batch, cpu: 5}}]
a service tolerates 55%:
  fewest: 1
  pods: {db: {at: [1], uses: 4, tolerates: 55, pinned: true}, batch: {at: [1], uses: 1}}
  events: [{at: 1m, surge: {workload: batch, cpu: 5.5}}]
a service tolerates 85%, and only a busy node is left:
  minutes: 9
  fewest: 1
  pods:
    web: {at: [1], uses: 0.5, tolerates: 85}
    base: {at: [1, 2, 3], uses: 11.5, pinned: true}
    batch: {at: [1], uses: 0.1, pinned: true}
  events: [{at: 3m, surge: {workload: batch, cpu: 2.2}}]
a service is well on a busy node:
  end: unharmed
  pods: {web: {at: [1], uses: 1, tolerates: 85}, batch: {at: [1], uses: 11.5}}
no node has room:
  end: incurable
  pods: {web: {at: [1, 2], uses: 1, tolerates: 70}, batch: {at: [1, 2, 3], replicas: 6, uses: 3}}
  events: [{at: 1m, surge: {workload: batch, pods: 6, cpu: 3}}]
a burst is short:
  minutes: 5
  end: unharmed
  pods: {web: {at: [1, 2], uses: 1, tolerates: 70}, batch: {at: [1], uses: 1}}
  events: [{at: 1m, for: 45s, surge: {workload: batch, cpu: 12}}]
a release is bad while a node idles:
  minutes: 11  # the new pods may move after five minutes
  nodes: 4
  end: incurable
  pods: {web: {at: [1, 2, 3], uses: 1, tolerates: 70}, batch: {at: [1, 2, 3], uses: 8}}
  events: [{at: 3m, rollOut: web}, {at: 3m, slowDown: {workload: web, by: 10}}]
a dependency is slow while a node idles:
  end: incurable
  pods: {web: {at: [1, 2], uses: 1, tolerates: 70}, batch: {at: [1, 2], uses: 8}}
  events: [{at: 3m, slowDown: {workload: web, by: 10}}]
a replica is slow wherever it goes:
  minutes: 22  # until the limits would allow a second move
  fewest: 1  # only a try can show it
  end: incurable
  pods: {web: {at: [1, 2], uses: 1, tolerates: 70}}
  events: [{at: 1m, surge: {workload: web, bandwidth: 68.0e+9}}]
an objective is impossible:
  end: incurable
  pods:
    db: {at: [1], uses: 2, tolerates: -100, pinned: true}
    video: {at: [1], uses: 3}
    batch: {at: [1], uses: 3}
    index: {at: [1], uses: 3}
a service that may not move has always missed on a busy node:
  fewest: 1
  stays: [db]
  pods: {db: {at: [1], uses: 3, tolerates: 70, pinned: true}, video: {at: [1], uses: 5}, batch: {at: [1], uses: 5, pinned: true}}
a service that may move has always missed on a busy node:
  fewest: 1
  stays: [video]
  pods: {web: {at: [1], uses: 3, tolerates: 70}, video: {at: [1], uses: 5}, batch: {at: [1], uses: 5, pinned: true}}
a service that fits on no other node has always missed on a busy one:
  fewest: 1
  stays: [db]
  pods:
    db: {at: [1], uses: 3, requests: {cpu: 9}, tolerates: 70}
    video: {at: [1], uses: 5}
    batch: {at: [1], uses: 5, pinned: true}
    reserved: {at: [2, 3], uses: 1, requests: {cpu: 9}, pinned: true}
a service that may not move has always missed, and waits little for a CPU:
  end: incurable  # nothing shows that its neighbour is the cause
  pods: {db: {at: [1], uses: 3, tolerates: 50, pinned: true}, video: {at: [1], uses: 4}, batch: {at: [1], uses: 3, pinned: true}}
a single replica has always been five times too slow:
  fewest: 1
  pods:
    web: {at: [1], uses: 1, latency: {idle: 20ms, atMost: 50ms, curve: nginx-low-requests}}
    batch: {at: [1], uses: 9.5, pinned: true}
a repair could land beside a service:
  fewest: 1
  end: unharmed
  pods:
    db: {at: [2], uses: 5, tolerates: 70, pinned: true}
    base: {at: [3], uses: 6, pinned: true, requests: {cpu: 6}}
    batch: {at: [1], uses: 7.5}
  events: [{at: 1m, changeNode: {node: node-1, taint: repair}}]
a service is rolled out beside a busy node that looks empty:
  minutes: 6
  pods:
    web: {at: [2, 3], uses: 1, tolerates: 70}
    base: {at: [2, 3], uses: 4, pinned: true, requests: {cpu: 6}}
    batch: {at: [1], uses: 11.5, pinned: true}
  events: [{at: 3m, rollOut: web}]
a heavy pod is rolled out beside a service:
  minutes: 6
  pods:
    db: {at: [1], uses: 5, tolerates: 70, pinned: true}
    base: {at: [2, 3], uses: 6, pinned: true, requests: {cpu: 6}}
    batch: {at: [2], uses: 7}
  events: [{at: 3m, rollOut: batch}]
