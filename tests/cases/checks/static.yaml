- name: a mirror pod
  pod: {static: true}
  refused: default/web-0 is a static pod on n1
- name: an ordinary pod
