name: A kill on a FABRIC slice
description: One of three agents, each at its own site, is killed while jobs run.

# The sites of the slice (docs/reference/experiments.md). Their latencies are the real ones.
sites: {names: [star, tacc, ucsd]}
agents: {count: 3, cores: 4}
workload: {generator: layers, width: 12, jobs: 120, duration: 1s..3s, outputBytes: 1MB}

faults:
  - {at: 3s, kind: kill, site: ucsd}

seeds: 10
