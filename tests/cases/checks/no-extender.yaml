- name: no replica renews its Lease
  controls: {schedulers: []}
  refused: no live extender replica serves
- name: the only live replica serves another scheduler
  controls: {schedulers: [batch-scheduler]}
  refused: no live extender replica serves
- name: a live replica serves the pod's scheduler
  controls: {schedulers: [batch-scheduler, bayplan-scheduler]}
- name: the pod's scheduler is not in scope
  controls: {schedulers: []}
  pod: {schedulerName: batch-scheduler}
- name: the move needs no steering
  controls: {schedulers: []}
  candidate: {needs_extender: false}
- name: evictions are only observed
  controls: {schedulers: []}
  observing: true
