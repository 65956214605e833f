- name: a budget of 0 (FC-028)
  pdbs: [{name: web, allowed: 0}]
  refused: PDB default/web allows 0
- name: a budget of 1
  pdbs: [{name: web, allowed: 1}]
- name: counted jointly over the cycle
  pdbs: [{name: web, allowed: 1}]
  victims: [web-1]
  refused: PDB default/web allows 1, 1 used by this cycle
- name: a victim that the API server has taken off already does not count again
  pdbs: [{name: web, allowed: 1}]
  others: [{name: web-1, terminating: true}, {name: web-2}]
  victims: [web-1]
- name: two budgets select the pod (FC-026)
  pdbs: [{name: web, allowed: 1}, {name: all, allowed: 5, selector: {}}]
  refused: "several PDBs: default/all, default/web select default/web-0"
- name: a budget whose status is missing or out of date
  pdbs: [{name: web, allowed: null}]
  refused: cannot tell what PDB default/web allows
- name: a budget whose controller failed says why, not "allows 0"
  pdbs: [{name: web, allowed: null, failure: found no controllers for pod web-0}]
  refused: "cannot tell what PDB default/web allows: its controller failed: found no controllers for pod web-0"
- name: a budget of another namespace
  pdbs: [{name: web, namespace: other, allowed: 0}]
- name: a budget without a selector matches nobody
  pdbs: [{name: web, selector: null, allowed: 0}]
- name: a budget for other pods
  pdbs: [{name: api, selector: {app: api}, allowed: 0}]
- name: a broken pod under IfHealthyBudget, the others not healthy enough (FC-027)
  pod: {ready: false}
  pdbs: [{name: web, allowed: 0, healthy: 1, desiredHealthy: 2}]
  refused: PDB default/web allows 0
- name: a broken pod under IfHealthyBudget, the others healthy enough
  pod: {ready: false}
  pdbs: [{name: web, allowed: 0, healthy: 2, desiredHealthy: 2}]
- name: a broken pod under AlwaysAllow (FC-027)
  pod: {ready: false}
  pdbs: [{name: web, allowed: 0, healthy: 1, desiredHealthy: 2, alwaysAllowsUnhealthy: true}]
- name: a Ready pod under AlwaysAllow (FC-027)
  pdbs: [{name: web, allowed: 0, healthy: 1, desiredHealthy: 2, alwaysAllowsUnhealthy: true}]
  refused: PDB default/web allows 0
- name: broken pods do not use up the budget of healthy ones (FC-027)
  pdbs: [{name: web, allowed: 1, healthy: 1, desiredHealthy: 2, alwaysAllowsUnhealthy: true}]
  others: [{name: web-1, ready: false}, {name: web-2}]
  victims: [web-1]
- name: a negative number counts as 0
  pdbs: [{name: web, allowed: -1}]
  refused: PDB default/web allows 0
- name: a surge needs no allowance to start
  surge: true
  pdbs: [{name: web, allowed: 0}]
