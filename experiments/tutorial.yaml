name: Agent kills and a site partition
description: >
  Eight agents at three sites run 150 jobs. Some agents are killed after 5 s and restarted 15 s later.
  Then Tokyo is cut off for 10 s.

sites:
  names: [chicago, geneva, tokyo]
  latency: 50ms                    # one way

agents: {count: 8, cores: 2}

workload:
  jobs: 150
  rate: 5                          # per second
  duration: 1s..4s
  estimateError: 2x                # of the run times that the scheduler is told

faults:
  - {at: 5s, kind: kill, agents: 2, for: 15s}
  - {at: 25s, kind: partition, site: tokyo, for: 10s}

sweep:
  faults.0.agents: [0, 2, 4]

seeds: 3
