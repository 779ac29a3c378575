name: Selection latency and idle time against PBFT
description: >
  The first SWARM paper compares its greedy consensus with PBFT on meshes of 3, 5 and 10 agents with 100 jobs.

sites: {matrix: fabric, names: [star]}
agents: {count: 10, cores: 8}
workload: {jobs: 100, duration: 100ms..30s, cores: 2, rate: 25}
timeout: 30m

sweep:
  agents.count: [3, 5, 10]
  policy: [swarm, pbft]

seeds: 3

published:
  - metric: wait_mean_s
    where: {policy: swarm}
    against: {policy: pbft}
    value: -63.5
    label: scheduling latency, one figure for all sizes
    source: &ccgrid "A greedy consensus-based approach to distributed job selection, CCGrid 2025 (abstract)"
  - metric: idle_s
    where: {policy: swarm}
    against: {policy: pbft}
    value: -63.8
    label: idle time, one figure for all sizes
    source: *ccgrid

differences:
  - >-
    The policy pbft reproduces only that system's placement, a random draw among the eligible agents. Both policies use
    Swarm's consensus, so this compares placement and not message rounds, which the paper's figures include.
  - >-
    pbft assigns a job at once and lets it wait at the agent, and swarm assigns it when a core is free. Selection latency
    therefore favours pbft; compare the wait until start.
  - swarm starts long jobs first, which shortens the makespan and lengthens the mean wait.
  - The paper ran Python agents on FABRIC virtual machines, 100 times. The simulator charges no CPU time.
  - Its jobs need 0.1 to 4 cores, memory and disk. Here each needs 2 of an agent's 8 cores.
  - Its abstract does not define idle time. Here it is the time for which an agent runs no job.
