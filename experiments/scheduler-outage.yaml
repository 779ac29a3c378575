name: Scheduler outage
description: >
  While jobs arrive at 90 agents, the part of the system that schedules them is down for 180 s. Swarm has no such part,
  so one case kills a ninth of the agents, and another kills the only broker.

sites: {matrix: fabric}
agents: {count: 90, cores: 8}
workload:
  jobs: 1800
  rate: 3
  arrivals: poisson
  duration: {median: 10.4s, p90: 26.5s, max: 2m}
  estimateError: 2x
timeout: 20m

cases:
  - {name: no fault}
  - {name: agents killed, faults: [{at: 120s, kind: kill, agents: 10, for: 180s}]}
  - {name: broker killed, faults: [{at: 120s, kind: kill-broker, for: 180s}]}

seeds: 3

published:
  - metric: assignment_p50_s
    where: {case: no fault}
    value: 1.0
    label: hierarchy with PBFT
    source: &data "SWARM+, results of November 2026 in swarm-workflows/SwarmAgents"
  - {metric: assignment_p50_s, where: {case: no fault}, value: 0.3, label: central scheduler, source: *data}
  - {metric: assignment_p95_s, where: {case: agents killed}, value: 3.8, label: one coordinator down, source: *data}
  - {metric: assignment_p95_s, where: {case: broker killed}, value: 153, label: central scheduler down, source: *data}

differences:
  - SWARM+ ran Python agents and Redis on FABRIC virtual machines. The simulator charges no time for CPU or disk.
  - It lost one of nine coordinators, which run no jobs. Here a ninth of all agents is lost, with their jobs.
  - Its Redis server was never stopped. Our broker has one copy here; the simulator has no replicas.
  - Run times are log-normal with the median and the 95th percentile of its traces. Every job needs one core of 8.
