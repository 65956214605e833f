- name: the policy is paused
  policy: {paused: true}
  refused: eviction.paused is set in the policy
  scope: cluster
- name: the policy is not paused
  policy: {paused: false}
- name: bayplan pause was run
  controls: {pause: {by: oncall, at: 0, reason: etcd upgrade}}
  refused: "paused by oncall at 1970-01-01T00:00:00Z: etcd upgrade"
  scope: cluster
