- name: started half a minute ago (FC-039)
  pod: {age: 30}
  refused: "too young: Ready for 30 s, eviction.minPodAge is 5 min"
- name: two hours old (FC-039)
  pod: {age: 7200}
- name: exactly old enough
  pod: {age: 300}
- name: an old pod that became Ready again only now
  pod: {age: 7200, readyAge: 10}
  refused: "too young: Ready for 10 s"
- name: a pod that never became Ready counts from its start
  pod: {age: 400, readyAge: null, ready: false}
- name: a pod that has not started
  pod: {age: null, readyAge: null}
  refused: "too young: not started yet"
