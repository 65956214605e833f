- name: doing nothing
  items: [{node: 0}, {to: null}]
- name: a move for nothing
  items: [{node: 0, to: 1}]
  refused: "the plan: expected at most V[0]=0 U[0]=0 D=0, got V[0]=0 U[0]=0 D=1"
- name: two less important pods for a more important one
  items: [{node: 0, to: null, tier: 0}, {to: 0, tier: 1}, {to: 0, tier: 1}]
  options: {evict_for_count: true}
  refused: "the plan: expected at most U[0]=0 U[1]=2 D=0, got U[0]=1 U[1]=0 D=1"
- name: a more important pod is moved for a less important one
  items: [{node: 0, to: 1}, {to: 0, tier: 1}]
- name: a more important pod is moved for a less important one under frozen
  items: [{node: 0, to: 1}, {to: 0, tier: 1}]
  options: {order: frozen}
  refused: "the plan: expected at most V[0]=0 U[0]=0 D[0]=0 V[1]=0 U[1]=1 D[1]=0, got V[0]=0 U[0]=0 D[0]=1 V[1]=0 U[1]=0 D[1]=0"
