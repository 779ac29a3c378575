name: Jobs of hours through outages, restarts and deaths
description: The rules of 0.3.0 (protocol 18) end an attempt with its agent's membership. Protocol 20 has leases.

agents: {count: 5, cores: 12}
workload:
  jobs: 48
  rate: 0.1
  arrivals: poisson
  duration: 2h..3h
  estimateError: 2x
timeout: 36h

agreement: {protocol: 20}

# A crash ends only the agent's process. A kill ends its jobs too.
faults:
  - {at: 10m, kind: partition, agents: 1, for: 5s}
  - {at: 20m, kind: crash, agents: 2, for: 10s}
  - {at: 30m, kind: partition, agents: 2, for: 30s}
  - {at: 40m, kind: pause, agents: 1, for: 45s}
  - {at: 50m, kind: partition, agents: 1, for: 10m}
  - {at: 62m, kind: kill, agents: 1, for: 5m}
  - {at: 70m, kind: crash, agents: 2, for: 1m}
  - {at: 80m, kind: partition, agents: 2, for: 2m}
  - {at: 90m, kind: pause, agents: 1, for: 5m}
  - {at: 100m, kind: partition, agents: 2, for: 10m}
  - {at: 115m, kind: crash, agents: 1, for: 5s}
  - {at: 120m, kind: kill, agents: 1}

sweep:
  agreement.protocol: [18, 20]

seeds: 3
