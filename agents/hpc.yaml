# yaml-language-server: $schema=agent.schema.json
# The agent on the login node of a cluster: most of the computing happens here.
#
#   swarm agent start --config agents/hpc.yaml --join 127.0.0.1:7411 --secret-file FILE
#
# FILE is a copy of the founder's swarm.secret with mode 0600. After the first join the agent has a certificate and
# remembers whom to ask: a restart needs no --join, and the secret only if the certificate ran out meanwhile.

name: hpc
aliases: [B]
tags: [hpc]

listen: 127.0.0.1
port: 7412
# join: [127.0.0.1:7411]
# secretFile: /etc/swarm/swarm.secret

# cores: 2                      # by default all
# memoryMib: 8192               # by default all
# speed is relative: an activity that is expected to take 10 s at speed 1 is expected to take 5 s here. All agents
# reckon with it; state what you measured.
speed: 1.0

# plugins: [shell, transfer, noop]   # by default all it has

# What it does for whom, in a swarm of several users; by default everything for its founders, and nothing for others.
# allow:
#   - owners: ['@founder']
#   - owners: ['@lab']
#     executables: [python3]
#     cores: 1
#     hours: 2                   # of the activity's time limit, which it has to have
grace: 00:00:30

execution:
  # Variables of this agent that programs see, beside PATH, HOME, USER, LANG, LC_*, TZ and TMPDIR.
  passEnvironment: [OMP_NUM_THREADS]
  killGrace: 00:00:02           # from SIGTERM to SIGKILL
  maxLogBytes: 67108864         # kept of each of a program's two outputs
  keepWorkspaces: failed        # never, failed or always
  maxKeptWorkspaces: 20

fabric:
  # root: /scratch/swarm
  transferSlots: 4
  offerTimeout: 00:00:30        # how long a need waits for somebody who has the data
  stallTimeout: 00:00:30        # how long a transfer may bring nothing
