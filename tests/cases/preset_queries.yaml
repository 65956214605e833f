# What the presets' queries make of raw series, evaluated by Prometheus' own rule tester. Samples are 15 s apart from
# 0 on (`0+15x20`: a counter that grows by 1 a second, 21 samples); `_` is a missed scrape. `at` is the evaluation time,
# `expect` all samples of the answer, rounded to 0.001. `selector` is the policy's. With `every` samples are so many
# seconds apart, and the query's windows those that follow from it.
# With `labels` the query is that for what values they had lately; with `apart` that for objects (by these labels) whose
# series are of several clusters.

- name: use is what is neither idle nor waiting for IO, on average over CPUs
  query: [recommended-v2, cpu, node]
  at: 3m
  series:
    node_cpu_seconds_total{instance="n1:9100",job="node",cpu="0",mode="idle"}: 0+6x20
    node_cpu_seconds_total{instance="n1:9100",job="node",cpu="0",mode="iowait"}: 0+1.5x20
    node_cpu_seconds_total{instance="n1:9100",job="node",cpu="0",mode="user"}: 0+7.5x20
    node_cpu_seconds_total{instance="n1:9100",job="node",cpu="1",mode="idle"}: 0+0x20
    node_cpu_seconds_total{instance="n1:9100",job="node",cpu="1",mode="user"}: 0+15x20
  expect:
    '{instance="n1:9100"}': 0.75

- name: time without samples is not use, whether they are late or lost, or the node is new
  query: [recommended-v2, cpu, node]
  at: 3m5s
  series:
    node_cpu_seconds_total{instance="late",cpu="0",mode="idle"}: 900+13.5x11
    node_cpu_seconds_total{instance="lost-two",cpu="0",mode="idle"}: 900+13.5x10 stale
    node_cpu_seconds_total{instance="new",cpu="0",mode="idle"}: _x11 900+13.5x1
  expect: {'{instance="late"}': 0.1, '{instance="lost-two"}': 0.1, '{instance="new"}': 0.1}

- name: a counter that starts again is not use
  query: [recommended-v2, cpu, node]
  at: 3m5s
  series: {'node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}': 900+13.5x10 13.5+13.5x1}
  expect: {'{instance="n1:9100"}': 0.1}

- name: time without samples is not free of CPU pressure
  query: [recommended-v2, cpu, pressure]
  at: 3m5s
  series: {'node_pressure_cpu_waiting_seconds_total{instance="n1:9100"}': 900+12x10}
  expect: {'{instance="n1:9100"}': 0.8}

- name: time without samples is not free of IO pressure
  query: [recommended-v2, io, node]
  at: 3m5s
  series: {'node_pressure_io_waiting_seconds_total{instance="n1:9100"}': 900+12x10}
  expect: {'{instance="n1:9100"}': 0.8}

- name: IO pressure is at most the time in which the disks were busy, where that is known
  query: [recommended-v2, io, node]
  at: 3m
  series:
    node_pressure_io_waiting_seconds_total{instance="io-uring",job="node"}: 0+15x20
    node_disk_io_time_seconds_total{instance="io-uring",job="node",device="sda"}: 0+0.3x20
    node_disk_io_time_seconds_total{instance="io-uring",job="node",device="sdb"}: 0+0.15x20
    node_pressure_io_waiting_seconds_total{instance="saturated",job="node"}: 0+12x20
    node_disk_io_time_seconds_total{instance="saturated",job="node",device="sda"}: 0+15x20
    node_pressure_io_waiting_seconds_total{instance="no-disks",job="node"}: 0+15x20
  expect: {'{instance="io-uring"}': 0.03, '{instance="saturated"}': 0.8, '{instance="no-disks"}': 1}

- name: page cache is that of the pods' cgroup, or else the sum of the pods or their containers
  query: [recommended-v2, memory, cache]
  at: 3m
  series:
    container_memory_total_active_file_bytes{node="n1",id="/"}: 900+0x20
    container_memory_total_active_file_bytes{node="n1",id="/kubepods.slice"}: 500+0x20
    container_memory_total_active_file_bytes{node="n2",namespace="shop",pod="a"}: 100+0x20
    container_memory_total_active_file_bytes{node="n2",namespace="shop",pod="a",container="main"}: 100+0x20
    container_memory_total_active_file_bytes{node="n2",namespace="shop",pod="b"}: 200+0x20
    container_memory_total_active_file_bytes{node="n3",namespace="shop",pod="c",container="main"}: 40+0x20
    container_memory_total_active_file_bytes{node="n3",namespace="shop",pod="c",container="main",job="again"}: 40+0x20
    container_memory_total_active_file_bytes{node="n3",namespace="shop",pod="c",container="proxy"}: 2+0x20
  expect: {'{node="n1"}': 500, '{node="n2"}': 300, '{node="n3"}': 42}

- name: a node that is scraped once a minute is seen too, though a scrape is lost
  query: [recommended-v2, cpu, node]
  every: 60
  at: 10m50s
  series: {'node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}': 0+24x8 _ 240+24x10}
  expect: {'{instance="n1:9100"}': 0.6}

- name: a pod that is scraped every 30 s is seen too, though a scrape is lost
  query: [recommended-v2, cpu, pod]
  every: 30
  at: 5m20s
  series: {'container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",id="/p"}': 0+15x8 _ 150+15x10}
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: a node label that Prometheus added is kept, as the instance may be a pod's address
  query: [recommended-v2, cpu, node]
  at: 3m
  series:
    node_cpu_seconds_total{instance="10.1.2.3:9100",node="n1",cpu="0",mode="idle"}: 0+6x20
    node_cpu_seconds_total{instance="10.1.2.4:9100",node="n2",cpu="0",mode="idle"}: 0+3x20
  expect:
    '{instance="10.1.2.3:9100",node="n1"}': 0.6
    '{instance="10.1.2.4:9100",node="n2"}': 0.8

- name: pressure of a node
  query: [recommended-v2, cpu, pressure]
  at: 3m
  series: {'node_pressure_cpu_waiting_seconds_total{instance="n1:9100",job="node"}': 0+4.5x20}
  expect: {'{instance="n1:9100"}': 0.3}

- name: a pod's cores are the sum of its containers, not of their sum as well
  query: [recommended-v2, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1",cpu="total",node="n1"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="b",id="/2",cpu="total",node="n1"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",id="/p",cpu="total",node="n1"}: 0+22.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="POD",id="/0",cpu="total",node="n1"}: 0+15x20
    container_cpu_usage_seconds_total{container="",id="/",cpu="total",node="n1"}: 0+60x20
  expect: {'{namespace="shop",pod="web-0"}': 1.5}

- name: a kubelet under two Services, scraped by a pair of Prometheus, is one source
  query: [recommended-v2, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1",job="kubelet",service="kubelet",prometheus_replica="0"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1",job="kubelet",service="kps-kubelet",prometheus_replica="0"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1",job="kubelet",service="kubelet",prometheus_replica="1"}: 0+7.5x20
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: where containers carry no labels the pod's own row is left, and its pause container is not the pod
  query: [recommended-v2, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",image="pause",id="/p/0"}: 0+0x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",id="/p"}: 0+7.5x20
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: a pod whose container was started anew still takes what it takes
  query: [recommended-v2, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/p/1"}: 0+7.5x10
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/p/2"}: _x10 0+7.5x10
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",id="/p"}: 0+7.5x20
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: with a selector a pod of the same name in another cluster does not count
  query: [recommended-v2, cpu, pod]
  selector: cluster="prod-eu"
  at: 3m
  series:
    container_cpu_usage_seconds_total{cluster="prod-eu",namespace="shop",pod="web-0",container="a"}: 0+3x20
    container_cpu_usage_seconds_total{cluster="prod-us",namespace="shop",pod="web-0",container="a"}: 0+45x20
  expect: {'{namespace="shop",pod="web-0"}': 0.2}

- name: nor does a node of the same address
  query: [recommended-v2, cpu, pressure]
  selector: cluster="prod-eu"
  at: 3m
  series:
    node_pressure_cpu_waiting_seconds_total{cluster="prod-eu",instance="10.0.0.1:9100"}: 0+3x20
    node_pressure_cpu_waiting_seconds_total{cluster="prod-us",instance="10.0.0.1:9100"}: 0+12x20
  expect: {'{instance="10.0.0.1:9100"}': 0.2}

- name: a workload whose pods are scraped twice counts once
  query: [recommended-v2, cpu, workload]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-x2x4z",container="a",service="kubelet"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-x2x4z",container="a",service="kps-kubelet"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-bcdfg",container="a",service="kubelet"}: 0+15x20
  expect: {'{namespace="shop",workload="web"}': 2}

- name: the series behind the query tell where a pod stood that is gone
  query: [recommended-v2, cpu, pod]
  labels: [namespace, pod, node, instance]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",id="/p",node="n1",instance="10.0.0.1:10250"}: 0+7.5x10 stale
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1",node="n1",instance="10.0.0.1:10250"}: 0+7.5x10 stale
    container_cpu_usage_seconds_total{namespace="shop",pod="old-0",container="a",id="/2",node="n1",instance="10.0.0.1:10250"}: 0+7.5x3 stale
    container_cpu_usage_seconds_total{container="",id="/",node="n1",instance="10.0.0.1:10250"}: 0+15x20
  expect: {'{namespace="shop",pod="web-0",node="n1",instance="10.0.0.1:10250"}': 1}

- name: a pod that two clusters have is found, and no pair of Prometheus
  query: [recommended-v2, cpu, pod]
  apart: [namespace, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{cluster="eu",namespace="shop",pod="web-0",container="",id="/1"}: 0+1x20
    container_cpu_usage_seconds_total{cluster="us",namespace="shop",pod="web-0",container="",id="/2"}: 0+1x20
    container_cpu_usage_seconds_total{cluster="eu",namespace="shop",pod="web-1",container="",id="/3",replica="0"}: 0+1x20
    container_cpu_usage_seconds_total{cluster="eu",namespace="shop",pod="web-1",container="",id="/3",replica="1"}: 0+1x20
  expect:
    '{cluster="eu",namespace="shop",pod="web-0"}': 1
    '{cluster="us",namespace="shop",pod="web-0"}': 1

- name: a workload is named by its pods without their generated ends
  query: [recommended-v2, cpu, workload]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-x2x4z",container="a",id="/1"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-bcdfg",container="a",id="/2"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="db-main-0",container="a",id="/3"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="db-main-11",container="a",id="/4"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="load-28123460-9xq2w",container="a",id="/5"}: 0+3x20
    container_cpu_usage_seconds_total{namespace="shop",pod="lonely",container="a",id="/6"}: 0+1.5x20
  expect:
    '{namespace="shop",workload="web"}': 2
    '{namespace="shop",workload="db-main"}': 1
    '{namespace="shop",workload="load-28123460"}': 0.2
    '{namespace="shop",workload="lonely"}': 0.1

- name: the history is the mean over the replicas that ran at the time
  query: [recommended-v2, cpu, history]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-x2x4z",container="a",id="/1"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-7d9f8b6c5d-x2x4z",container="b",id="/2"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-5c6b7f8d9g-bcdfg",container="a",id="/3"}: 0+15x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-5c6b7f8d9g-zzzzz",container="a",id="/4"}: 0+90x3 stale
  expect: {'{namespace="shop",workload="web"}': 1.5}

- name: the age of fresh samples is what the last scrape left
  query: [recommended-v2, cpu, age]
  at: 3m5s
  series:
    node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}: 0+6x20
    node_pressure_cpu_waiting_seconds_total{instance="n1:9100"}: 0+6x20
  expect: {'{instance="n1:9100"}': 5}

- name: the age grows after the exporter is gone, although rates and lookback still answer
  query: [recommended-v2, cpu, age]
  at: 4m30s
  series:
    node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}: 0+6x12 stale
    node_pressure_cpu_waiting_seconds_total{instance="n1:9100"}: 0+6x12 stale
  expect: {'{instance="n1:9100"}': 90}

- name: the age is that of the older of use and pressure
  query: [recommended-v2, cpu, age]
  at: 4m
  series:
    node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}: 0+6x20
    node_pressure_cpu_waiting_seconds_total{instance="n1:9100"}: 0+6x8 stale
  expect: {'{instance="n1:9100"}': 120}

- name: a node without pressure figures has the age of its use
  query: [recommended-v2, cpu, age]
  at: 3m
  series: {'node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}': 0+6x12}
  expect: {'{instance="n1:9100"}': 0}

- name: the age of a pod is that of its newest row
  query: [recommended-v2, cpu, podAge]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/1"}: 0+15x8 stale
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",id="/2"}: 0+15x10
    container_cpu_usage_seconds_total{container="",id="/"}: 0+15x12
  expect: {'{namespace="shop",pod="web-0"}': 30}

- name: pressure of containers does not add up, the pod's own row or the largest counts
  query: [recommended-v2, io, pod]
  at: 3m
  series:
    container_pressure_io_waiting_seconds_total{namespace="shop",pod="web-0",container="a",id="/1"}: 0+6x20
    container_pressure_io_waiting_seconds_total{namespace="shop",pod="web-0",container="b",id="/2"}: 0+3x20
    container_pressure_io_waiting_seconds_total{namespace="shop",pod="web-0",container="",id="/p"}: 0+7.5x20
    container_pressure_io_waiting_seconds_total{container="",id="/"}: 0+15x20
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: IO pressure of a node
  query: [recommended-v2, io, node]
  at: 3m
  series: {'node_pressure_io_waiting_seconds_total{instance="n1:9100"}': 0+1.5x20}
  expect: {'{instance="n1:9100"}': 0.1}

- name: demand for CPU is running plus waiting, per CPU, and passes 1
  query: [paper, cpu, node]
  at: 3m
  series:
    node_schedstat_running_seconds_total{instance="n1:9100",cpu="0"}: 0+15x20
    node_schedstat_running_seconds_total{instance="n1:9100",cpu="1"}: 0+12x20
    node_schedstat_waiting_seconds_total{instance="n1:9100",cpu="0"}: 0+9x20
    node_cpu_seconds_total{instance="n1:9100",cpu="0",mode="idle"}: 0+0x20
    node_cpu_seconds_total{instance="n1:9100",cpu="1",mode="idle"}: 0+3x20
  expect: {'{instance="n1:9100"}': 1.2}

- name: a pod takes the cores it uses and those it waits for
  query: [paper, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="cpu00",node="n1"}: 0+6x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="cpu01",node="n1"}: 0+9x20
    container_cpu_schedstat_runqueue_seconds_total{namespace="shop",pod="web-0",container="a",node="n1"}: 0+3x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-1",container="a",cpu="cpu00",node="n1"}: 0+6x20
  expect:
    '{namespace="shop",pod="web-0"}': 1.2
    '{namespace="shop",pod="web-1"}': 0.4

- name: a cAdvisor of its own beside the kubelet does not double a pod
  query: [paper, cpu, pod]
  at: 3m
  series:
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="total",id="/p/1",job="kubelet",instance="10.0.0.1:10250"}: 0+4.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="b",cpu="total",id="/p/2",job="kubelet",instance="10.0.0.1:10250"}: 0+3x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",cpu="total",id="/p",job="kubelet",instance="10.0.0.1:10250"}: 0+7.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="cpu00",id="/h/1",job="cadvisor",instance="10.1.0.1:8080"}: 0+1.5x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="cpu01",id="/h/1",job="cadvisor",instance="10.1.0.1:8080"}: 0+3x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="b",cpu="cpu00",id="/h/2",job="cadvisor",instance="10.1.0.1:8080"}: 0+3x20
    container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="",image="pause",cpu="cpu00",id="/h/0",job="cadvisor",instance="10.1.0.1:8080"}: 0+0x20
  expect: {'{namespace="shop",pod="web-0"}': 0.5}

- name: without the metric set sched a pod takes the cores it uses
  query: [paper, cpu, pod]
  at: 3m
  series: {'container_cpu_usage_seconds_total{namespace="shop",pod="web-0",container="a",cpu="cpu00"}': 0+6x20}
  expect: {'{namespace="shop",pod="web-0"}': 0.4}

- name: the miss ratio of a node is that of all its pods together
  query: [paper, llc, node]
  at: 3m
  series:
    container_perf_events_total{node="n1",namespace="shop",pod="web-0",container="a",cpu="0",event="LLC-loads"}: 0+1000x20
    container_perf_events_total{node="n1",namespace="shop",pod="web-0",container="a",cpu="0",event="LLC-load-misses"}: 0+100x20
    container_perf_events_total{node="n1",namespace="shop",pod="web-1",container="a",cpu="1",event="LLC-loads"}: 0+1000x20
    container_perf_events_total{node="n1",namespace="shop",pod="web-1",container="a",cpu="1",event="LLC-load-misses"}: 0+700x20
    container_perf_events_total{node="n1",container="",id="/",cpu="0",event="LLC-loads"}: 0+9000x20
  expect: {'{node="n1"}': 0.4}

- name: the miss ratio of a pod
  query: [paper, llc, pod]
  at: 3m
  series:
    container_perf_events_total{node="n1",namespace="shop",pod="web-1",container="a",cpu="1",event="LLC-loads"}: 0+1000x20
    container_perf_events_total{node="n1",namespace="shop",pod="web-1",container="a",cpu="1",event="LLC-load-misses"}: 0+700x20
  expect: {'{namespace="shop",pod="web-1"}': 0.7}

- name: bandwidth of the busiest NUMA node, out of running totals
  query: [paper, memory-bandwidth, node]
  at: 3m
  series:
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-0",container="a",node_id="0"}: 0+15000x20
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-1",container="a",node_id="0"}: 0+30000x20
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-1",container="a",node_id="1"}: 0+15000x20
    container_memory_bandwidth_bytes{node="n1",container="",id="/",node_id="1"}: 0+90000x20
  expect: {'{node="n1"}': 3000}

- name: bandwidth of a pod over all NUMA nodes
  query: [paper, memory-bandwidth, pod]
  at: 3m
  series:
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-1",container="a",node_id="0"}: 0+30000x20
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-1",container="a",node_id="1"}: 0+15000x20
  expect: {'{namespace="shop",pod="web-1"}': 3000}

- name: bandwidth of a workload over its pods and NUMA nodes, each counted once
  query: [hardware-counters, memory-bandwidth, workload]
  at: 3m
  series:
    container_memory_bandwidth_bytes{namespace="shop",pod="web-7d9c5b6f4-x2x4z",container="a",node_id="0",replica="a"}: 0+15000x20
    container_memory_bandwidth_bytes{namespace="shop",pod="web-7d9c5b6f4-x2x4z",container="a",node_id="0",replica="b"}: 0+15000x20
    container_memory_bandwidth_bytes{namespace="shop",pod="web-7d9c5b6f4-x2x4z",container="a",node_id="1"}: 0+15000x20
    container_memory_bandwidth_bytes{namespace="shop",pod="web-7d9c5b6f4-k8s2b",container="a",node_id="0"}: 0+30000x20
    container_memory_bandwidth_bytes{namespace="shop",pod="db-0",container="a",node_id="0"}: 0+15000x20
  expect: {'{namespace="shop",workload="web"}': 4000, '{namespace="shop",workload="db"}': 1000}

- name: bandwidth that two Prometheus scrape counts once
  query: [paper, memory-bandwidth, node]
  at: 3m
  series:
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-0",container="a",node_id="0",replica="a"}: 0+15000x20
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-0",container="a",node_id="0",replica="b"}: 0+15000x20
    container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-1",container="a",node_id="0",replica="a"}: 0+30000x20
  expect: {'{node="n1"}': 3000}

- name: the age of a silent cAdvisor grows while its old samples are still found
  query: [paper, memory-bandwidth, age]
  at: 4m
  series: {'container_memory_bandwidth_bytes{node="n1",namespace="shop",pod="web-0",container="a",node_id="0"}': 0+15000x8}
  expect: {'{node="n1"}': 120}

- name: a node's working set is that of the pods' cgroup
  query: [recommended-v2, memory, node]
  at: 3m
  series:
    container_memory_working_set_bytes{node="n1",id="/"}: 900x20
    container_memory_working_set_bytes{node="n1",id="/kubepods.slice"}: 500x20
    container_memory_working_set_bytes{node="n1",id="/kubepods.slice/a",namespace="shop",pod="a"}: 400x20
  expect: {'{node="n1"}': 500}

- name: without that row, each pod counts once, and a deleted pod not for long
  query: [recommended-v2, memory, node]
  at: 3m
  series:
    container_memory_working_set_bytes{node="n1",id="/a",namespace="shop",pod="a"}: 400x20
    container_memory_working_set_bytes{node="n1",id="/a/pause",namespace="shop",pod="a"}: 1x20
    container_memory_working_set_bytes{node="n1",id="/a/main",namespace="shop",pod="a",container="main"}: 390x20
    container_memory_working_set_bytes{node="n1",id="/b/main",namespace="shop",pod="b",container="main"}: 20x20
    container_memory_working_set_bytes{node="n1",id="/b/proxy",namespace="shop",pod="b",container="proxy"}: 3x20
    container_memory_working_set_bytes{node="n1",id="/gone",namespace="shop",pod="gone"}: 1000x6
  expect: {'{node="n1"}': 423}

- name: a machine that is full of inactive page cache has it available, less the kubelet's threshold
  query: [recommended-v2, memory, available]
  at: 3m
  series:
    node_memory_MemTotal_bytes{instance="n1:9100"}: 8104857600x20
    node_memory_Active_bytes{instance="n1:9100"}: 1500000000x20
    node_memory_Inactive_anon_bytes{instance="n1:9100"}: 400000000x20
    node_memory_Inactive_file_bytes{instance="n1:9100"}: 6000000000x20
    node_memory_Unevictable_bytes{instance="n1:9100"}: 100000000x20
  expect: {'{instance="n1:9100"}': 6000000000}

- name: a pod's working set is its own row, not that plus its containers
  query: [recommended-v2, memory, pod]
  at: 3m
  series:
    container_memory_working_set_bytes{id="/a",namespace="shop",pod="a"}: 400x20
    container_memory_working_set_bytes{id="/a/main",namespace="shop",pod="a",container="main"}: 390x20
  expect: {'{namespace="shop",pod="a"}': 400}
