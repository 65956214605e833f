- name: a budget used up
  items: [{node: 0, to: 1}, {to: 0}]
  budgets: [{name: web, members: [0], allowed: 1}]
- name: a closed budget
  items: [{node: 0, to: 1}, {to: 0}]
  budgets: [{name: web, members: [0], allowed: 0}]
  refused: "web: expected at most 0 disruptions, got 1"
- name: an eviction is a disruption
  items: [{node: 0, to: null, tier: 1}, {to: 0}]
  budgets: [{name: web, members: [0], allowed: 0}]
  refused: "web: expected at most 0 disruptions, got 1"
- name: placing is none
  items: [{to: 1}]
  budgets: [{name: web, members: [0], allowed: 0}]
- name: a budget below zero lets everybody stay
  items: [{node: 0}]
  budgets: [{name: web, members: [0], allowed: -1}]
- name: a budget below zero allows none
  items: [{node: 0, to: 1}, {to: 0}]
  budgets: [{name: web, members: [0], allowed: -1}]
  refused: "web: expected at most 0 disruptions, got 1"
- name: the plan's own limit
  items: [{node: 0, to: 1}, {node: 1, to: 0}, {to: 0}]
  max_disruptions: 1
  refused: "the plan: expected at most 1 disruption, got 2"
- name: a victim counts where it goes
  items: [{node: 0, to: 1, must_leave: true}]
  budgets: [{name: web, members: [0], allowed: 0}]
  refused: "web: expected at most 0 disruptions, got 1"
- name: a victim that stays does not count
  items: [{node: 0, must_leave: true}]
  budgets: [{name: web, members: [0], allowed: 0}]
  max_disruptions: 0
