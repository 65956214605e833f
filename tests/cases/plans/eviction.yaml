- name: for a more important pod
  items: [{node: 0, to: null, tier: 1}, {to: 0, tier: 0}]
- name: for a less important pod
  items: [{node: 0, to: null, tier: 0}, {to: 0, tier: 1}]
  refused: "tier 0: expected no evictions unless more pods of a higher tier are placed, got 1"
  also: [vector]
- name: for one of its own tier
  items: [{node: 0, to: null}, {to: 0}]
  refused: "tier 0: expected no evictions unless more pods of a higher tier are placed, got 1"
  also: [vector]
- name: for two of its own tier
  items: [{node: 0, to: null}, {to: 0}, {to: 0}]
  refused: "tier 0: expected no evictions unless more pods of a higher tier are placed, got 1"
  also: [vector]
- name: for two of its own tier, where the policy drops the rule
  items: [{node: 0, to: null}, {to: 0}, {to: 0}]
  options: {evict_for_count: true}
- name: of two less important tiers
  items: [{node: 0, to: null, tier: 1}, {node: 0, to: null, tier: 2}, {to: 0, tier: 0}]
