- name: a cloud's node with a volume that no pod uses
  <<: &idle
    nodes: [{name: n1, labels: {disk: n1, eks.amazonaws.com/nodegroup: apps}}, {name: n2}, {name: n3}]
    claims: [{name: data, volume: pv-1}]
    volumes: [{name: pv-1, local: true, nodeTerms: {disk: n1}}]
  refused: "an autoscaler could remove n1 once it has fewer pods: it holds the volume pv-1 of PVC default/data"
  scope: node
- name: a server uses the volume, so no autoscaler removes the node
  <<: *idle
  others: [{name: db-0, node: n1, claims: [data]}]
- name: a Job uses the volume, and will end
  <<: *idle
  others: [{name: backup, node: n1, claims: [data], owner: {kind: Job, name: backup, uid: job}}]
  refused: it holds the volume pv-1
  scope: node
- name: no sign of an autoscaler
  <<: *idle
  nodes: [{name: n1, labels: {disk: n1}}, {name: n2}, {name: n3}]
- name: the data is on another node
  <<: *idle
  nodes: [{name: n1, labels: {eks.amazonaws.com/nodegroup: apps}}, {name: n2, labels: {disk: n1}}, {name: n3}]
- name: Cluster Autoscaler keeps the node
  <<: *idle
  nodes:
  - name: n1
    labels: {disk: n1, eks.amazonaws.com/nodegroup: apps}
    annotations: &kept {cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"}
  - {name: n2}
- name: Karpenter ignores that annotation
  <<: *idle
  nodes: [{name: n1, labels: {disk: n1, karpenter.sh/nodepool: apps}, annotations: *kept}, {name: n2}]
  refused: it holds the volume pv-1
  scope: node
- name: a zone's disk outlives the node
  <<: *idle
  nodes: [{name: n1, labels: {topology.kubernetes.io/zone: a, eks.amazonaws.com/nodegroup: apps}}, {name: n2}]
  volumes: [{name: pv-1, nodeTerms: {topology.kubernetes.io/zone: a}}]
- name: the volumes could not be read
  <<: *idle
  volumes: []
  unreadable: {persistentvolumes: forbidden}
  refused: persistentvolumes could not be read
  scope: node
- name: the kubelet would evict a pod for memory anyway
  <<: *idle
  rules: {memory: {}}
  candidate: {rule: memory}
