- name: an emptyDir
  pod: {localStorage: [cache, scratch]}
  refused: "local storage on n1: cache, scratch"
- name: a claim that belongs to the pod, though another one uses it
  claims: [{name: scratch, volume: pv-1, owners: [uid-web-0]}]
  refused: "these PVCs would be deleted with the pod: scratch"
- name: a claim that somebody has deleted and only the pod's use still keeps
  pod: {claims: [data, logs]}
  claims: [{name: data, volume: pv-1, terminating: true}, {name: logs, volume: pv-2}]
  refused: "these PVCs would be deleted with the pod: data"
- name: a claim that belongs to another pod
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1, owners: [uid-web-1]}]
- name: no volume on the node
- name: evict lifts it in an imported policy
  pod: {local_storage: [cache], annotations: {descheduler.alpha.kubernetes.io/evict: "true"}}
  policy: {deschedulerAnnotations: {evictLiftsRails: true}}
