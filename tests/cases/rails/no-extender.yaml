- name: no replica renews its Lease
  controls: {schedulers: []}
  refused: no live extender replica serves
- name: the only live replica serves another scheduler
  controls: {schedulers: [batch-scheduler]}
  refused: no live extender replica serves
- name: a live replica serves the pod's scheduler
  controls: {schedulers: [batch-scheduler, bayplan-scheduler]}
