- name: the newest policy has a typing error
  controls: {rejection: "policy.yaml:7: eviction.pasued: unknown field"}
  refused: "the newest policy was rejected: policy.yaml:7: eviction.pasued"
  scope: cluster
- name: the newest policy is in force
