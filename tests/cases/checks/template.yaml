- name: the template names a node
  template: {node: n1}
  refused: sets nodeName, so the replacement can only run on n1
- name: the template names a scheduler that is out of scope
  template: {schedulerName: batch}
  refused: names the scheduler batch, which is not in scope.schedulerNames
- name: admission chose the scheduler
  pod: {schedulerName: bayplan-scheduler}
  template: {schedulerName: default-scheduler}
- name: the scheduler was taken out of the template
  pod: {schedulerName: bayplan-scheduler}
  template: {schedulerName: default-scheduler, edited: true}
  refused: names the scheduler default-scheduler
- name: the pod's template is not known
