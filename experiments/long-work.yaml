name: Jobs of hours through outages, restarts and deaths
description: The rules of 0.3.0 (protocol 18) end an attempt with its agent's membership. Protocol 20 has leases.

agents: {count: 5, cores: 16}
workload:
  jobs: 60
  rate: 0.01
  arrivals: poisson
  duration: 1h..3h
  estimateError: 2x
timeout: 36h

agreement: {protocol: 20}

# A crash ends only the agent's process. A kill ends its jobs too.
faults:
  - {at: 15m, kind: partition, agents: 1, for: 5s}
  - {at: 30m, kind: crash, agents: 2, for: 10s}
  - {at: 45m, kind: partition, agents: 2, for: 30s}
  - {at: 60m, kind: pause, agents: 1, for: 45s}
  - {at: 75m, kind: partition, agents: 1, for: 10m}
  - {at: 90m, kind: kill, agents: 1, for: 5m}
  - {at: 105m, kind: crash, agents: 2, for: 1m}
  - {at: 120m, kind: partition, agents: 2, for: 2m}
  - {at: 135m, kind: pause, agents: 1, for: 5m}
  - {at: 150m, kind: partition, agents: 2, for: 10m}
  - {at: 165m, kind: crash, agents: 1, for: 5s}
  - {at: 180m, kind: kill, agents: 1}

sweep:
  agreement.protocol: [18, 20]

seeds: 3
