# The ranges in which Bayplan's readings of a virtual node must lie. Each story's file was saved by `make e2e-kernels`
# into build/kernels/: two minutes of the series that `recommended-v2` names, and two summaries of the kubelet.

io-uring:  # an idle program waits in io_uring; the kernel's IO pressure is 100%
  queries: {io.node: [0, 0.01], io.pod: [0.9, 1.1], cpu.node: [0.1, 0.4]}
  kubelet: {io.node: [0, 0.01], cpu.node: [0.1, 0.4]}

growth:  # four pods hold 1.6 GB of a node of 2 GiB, which has about 130 MB left above the kubelet's threshold
  queries:
    memory.node: [1.6e+9, 1.7e+9]
    memory.pod: [4.0e+8, 4.3e+8]
    memory.available: [0.9e+8, 1.4e+8]
    memory.cache: [2.0e+5, 4.0e+5]
  kubelet: {memory.node: [0.93, 0.95], memory.cache: [0, 0.005]}

page-cache:  # 3,000 MiB that were read twice fill a node of 4 GiB
  queries: {memory.node: [3.7e+9, 3.9e+9], memory.available: [0, 2.0e+8], memory.cache: [3.1e+9, 3.2e+9]}
  kubelet: {memory.node: [0.95, 1], memory.cache: [0.78, 0.8]}

throttled:  # a pod is held at its limit of 0.2 cores, beside a busy neighbour
  queries: {cpu.node: [0.6, 0.9], cpu.pressure: [0.85, 1.05], newest cpu.node: [0.6, 0.9], newest cpu.pressure: [0.85, 1.05]}
  kubelet: {cpu.node: [0.6, 0.9], cpu.pressure: [0.85, 1.05]}
