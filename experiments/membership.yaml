name: Membership on the overlay
description: >
  Agents at the 17 sites die during a light workload. Suspicions and view votes travel over the rings of each builder,
  or directly (all-to-all).

sites: {matrix: fabric}
agents: {cores: 1}
workload: {jobs: 10, rate: 5, duration: 200ms, estimateError: 2x}
overlay: {builder: search}
faults:
  - {at: 500ms, kind: kill, agents: 10%}

cases:
  - {name: 1 of 51, agents.count: 51, faults.0.agents: 1}
  - {name: 5 of 51, agents.count: 51}
  - {name: 12 of 119, agents.count: 119}
  - {name: 25 of 250, agents.count: 250}

sweep:
  overlay.builder: [all-to-all, random, nearest, chord, dgro-dqn, search]

seeds: 5
