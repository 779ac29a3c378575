name: Load sweep
description: Jobs arrive at 270 agents at 7 to 20 a second.

sites: {matrix: fabric}
agents: {count: 270, cores: 8}
workload:
  jobs: 1000
  rate: 7
  arrivals: poisson
  duration: {median: 10.4s, p90: 36.3s, max: 2m}
  estimateError: 2x
agreement: {mode: collector}

cases:
  - {workload.rate: 7}
  - {workload.rate: 13}
  - {workload.rate: 20, workload.arrivals: bursts}

seeds: 1

published:
  - metric: assignment_p95_s
    where: {workload.rate: 7}
    value: 2.8
    label: hierarchy with PBFT
    source: &data "SWARM+, results of November 2026 in swarm-workflows/SwarmAgents"
  - {metric: assignment_p95_s, where: {workload.rate: 13}, value: 5.2, label: hierarchy with PBFT, source: *data}
  - {metric: assignment_p95_s, where: {workload.rate: 20}, value: 10.5, label: hierarchy with PBFT, source: *data}
  - {metric: assignment_p95_s, where: {workload.rate: 7}, value: 4.5, label: tuned Snow, source: *data}
  - {metric: assignment_p95_s, where: {workload.rate: 13}, value: 5.3, label: tuned Snow, source: *data}
  - {metric: assignment_p95_s, where: {workload.rate: 20}, value: 7.9, label: tuned Snow, source: *data}

differences:
  - SWARM+ ran Python agents and Redis on FABRIC virtual machines. The simulator charges no time for CPU or disk, so it
    cannot show a scheduler that saturates its processors.
  - It ran 5,400 jobs in each case, and also 9, 11 and 16 jobs a second. Here there are 1,000.
  - Run times are log-normal with the median and the 95th percentile of its traces. Every job needs one core of 8.
