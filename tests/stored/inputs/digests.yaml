# The keys under which each release recorded the queries of each of its presets.
d7e32ce:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: ea06dc894a3b211d, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: b641b91eb9f5e270, cpu.pressure: 3765f2f3a2131cbd, cpu.pod: 873ba732d6c754a8, cpu.workload: caf1ac8ae997358c, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: 529deed9b7511a98, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: 935ac2f2913d897b, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: b641b91eb9f5e270, cpu.pressure: 3765f2f3a2131cbd, cpu.pod: 873ba732d6c754a8, cpu.workload: caf1ac8ae997358c, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: 529deed9b7511a98, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: 935ac2f2913d897b,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: ea06dc894a3b211d, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
119573ae:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: ea06dc894a3b211d, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: b641b91eb9f5e270, cpu.pressure: 3765f2f3a2131cbd, cpu.pod: 873ba732d6c754a8, cpu.workload: caf1ac8ae997358c, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: 529deed9b7511a98, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: 935ac2f2913d897b, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: b641b91eb9f5e270, cpu.pressure: 3765f2f3a2131cbd, cpu.pod: 873ba732d6c754a8, cpu.workload: caf1ac8ae997358c, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: 529deed9b7511a98, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: 935ac2f2913d897b,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: ea06dc894a3b211d, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  recommended: {cpu.node: b641b91eb9f5e270, cpu.pressure: 3765f2f3a2131cbd, cpu.pod: 873ba732d6c754a8, cpu.workload: caf1ac8ae997358c, cpu.history: 302a378e8bdfeb7d,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.pod: c66322903b6e92d8, memory.age: 3c885ee1ce5262d2,
    memory.pod_age: b66ecbe8957ad4e4, io.node: 935ac2f2913d897b, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  standalone: {}
7c76374b:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  recommended: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  standalone: {}
4ea31606:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  recommended: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  recommended-v2: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  standalone: {}
92ad70f0:
  cadvisor-resctrl-perf: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb,
    llc.node: 478740a14a21946b, llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  cautious: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb,
    memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359,
    io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  kubelet-psi: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.age: dde31ea4d88abc68,
    cpu.pod_age: 3b6f0102760ee2cb, memory.node: c3e9bf303117fcde, memory.pod: 8bf881aab806043b, memory.age: 05cb546205d1bc8c, memory.pod_age: 11d1f00cf0d50af5, io.node: d514575136ac6b4e,
    io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  metrics-server: {cpu.node: edc4d7b8ebc08ccd, cpu.pod: 52ce92659276b03f, cpu.age: 043e6c9f60d5ef75, cpu.pod_age: 0cec26e660dd2c9a, memory.node: e3b8cf90dbb2d317,
    memory.pod: b36c10f4d5451205, memory.age: 33d6c199ea54c6b2, memory.pod_age: 407dcabdcd0e7100}
  paper: {cpu.node: ef1cf425c26320e7, cpu.pod: 8f7e155c8b8b795f, cpu.workload: 8e6263be85edd3fe, cpu.age: 81256947fa75c495, cpu.pod_age: 3b6f0102760ee2cb, llc.node: 478740a14a21946b,
    llc.pod: 26c393e1b12bf835, llc.age: db5645a9c7d8c4e5, llc.pod_age: 9dccd33ff6f0da4d, memory-bandwidth.node: c4d1b72b757c8108, memory-bandwidth.pod: ae24ee0243fcbb11,
    memory-bandwidth.age: 52b429972ffa3fc2, memory-bandwidth.pod_age: af5d11ad0844529e}
  recommended: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  recommended-v2: {cpu.node: c9d8809cf49d1552, cpu.pressure: 9c5ea726e3fc7e4b, cpu.pod: 873ba732d6c754a8, cpu.workload: 06872a2fdca9f944, cpu.history: fb4e55050d407681,
    cpu.age: dde31ea4d88abc68, cpu.pod_age: 3b6f0102760ee2cb, memory.node: 700b2debd45058fa, memory.available: 90b215d3fc2a9192, memory.cache: 1af06c3b0cc1aad3, memory.pod: c66322903b6e92d8,
    memory.age: 3c885ee1ce5262d2, memory.pod_age: b66ecbe8957ad4e4, io.node: d514575136ac6b4e, io.pod: e1887defe6bfe359, io.age: 750552de81903153, io.pod_age: 997bc45ad8586d4b}
  standalone: {}
