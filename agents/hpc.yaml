# yaml-language-server: $schema=agent.schema.json
# The agent on the login node of a cluster: most of the computing happens here.
#
#   swarm agent start --config agents/hpc.yaml --join 127.0.0.1:7411 --secret-file FILE
#
# FILE is a copy of the founder's swarm.secret with mode 0600. After the first join the agent has a certificate and
# remembers the members. A restart needs no --join, and needs the secret only if the certificate has expired.

name: hpc
aliases: [B]
tags: [hpc]

listen: 127.0.0.1
port: 7412
# join: [127.0.0.1:7411]
# secretFile: /etc/swarm/swarm.secret

# cores: 2                      # by default all
# memoryMib: 8192               # by default all
# Relative speed, used for placement: an activity that takes 10 s at speed 1 is expected to take 5 s at speed 2.
speed: 1.0

# plugins: [shell, transfer, noop]   # by default all built-in plugins

# Authorisation rules. By default the agent runs anything for the group 'founder', and nothing for other users.
# allow:
#   - owners: ['@founder']
#   - owners: ['@lab']
#     executables: [python3]
#     cores: 1
#     hours: 2                   # the longest time limit; activities must declare one
grace: 00:00:30

execution:
  # Variables of this agent that programs get, in addition to PATH, HOME, USER, TZ and TMPDIR.
  passEnvironment: [OMP_NUM_THREADS]
  killGrace: 00:00:02           # from SIGTERM to SIGKILL
  maxLogBytes: 67108864         # for each of stdout and stderr
  keepWorkspaces: failed        # never, failed or always
  maxKeptWorkspaces: 20

fabric:
  # root: /scratch/swarm
  transferSlots: 4
  offerTimeout: 00:00:30        # how long to wait for an agent that has the data
  stallTimeout: 00:00:30        # how long a transfer may make no progress
