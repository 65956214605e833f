- name: every disruption in some order
  items: [{node: 0, to: 1}, {node: 1, to: 0}, {to: 0}]
  steps: [1, 0]
- name: no step for nothing
  items: [{node: 0}, {to: 0}]
  steps: []
- name: a disruption without a step
  items: [{node: 0, to: 1}, {to: 0}]
  steps: []
  refused: "pod-0: expected a step that moves or evicts this pod, got none"
- name: a step twice
  items: [{node: 0, to: 1}, {to: 0}]
  steps: [0, 0]
  refused: "step 1: expected a moved or evicted pod not listed in an earlier step, got pod-0"
- name: a step for a pod that stays
  items: [{node: 0}, {to: 0}]
  steps: [0]
  refused: "step 0: expected a moved or evicted pod not listed in an earlier step, got pod-0"
- name: a step for a placement
  items: [{to: 0}]
  steps: [0]
  refused: "step 0: expected a moved or evicted pod not listed in an earlier step, got pod-0"
- name: a step for nobody
  items: [{to: 0}]
  steps: [7]
  refused: "step 0: expected a moved or evicted pod not listed in an earlier step, got pod number 7"
- name: a victim that stays has no step
  items: [{node: 0, must_leave: true}]
  steps: [0]
  refused: "step 0: expected a moved or evicted pod not listed in an earlier step, got pod-0"
- name: a budget that is used up on the way
  items: [{node: 0, to: 1}, {node: 0, to: 1}, {to: 0}]
  budgets: [{name: web, members: [0, 1], allowed: 1}]
  steps: [1, 0]
  refused: "step 1: expected at most 1 disruption for web, got 2 with pod-0"
  also: [budget]
- name: the plan's limit is used up on the way
  items: [{node: 0, to: 1}, {node: 0, to: 1}, {to: 0}]
  max_disruptions: 1
  steps: [0, 1]
  refused: "step 1: expected at most 1 disruption for the plan, got 2 with pod-1"
  also: [budget]
