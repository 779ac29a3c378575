# yaml-language-server: $schema=agent.schema.json
# The agent beside an instrument. It founds the swarm and runs the broker as its child.
#
#   swarm agent start --config agents/instrument.yaml
#
# Every setting can also be a variable (SWARM_PORT, SWARM_POOL__URL) or a flag (--port, --set pool.url=...); a flag
# wins over a variable, a variable over this file. Lines that are commented out show the default.
# `swarm agent doctor --config agents/instrument.yaml` prints what counts and where it was written.

# Unique in the swarm and the same after every restart. It is a scheme too: instrument://bin/microscopy is the file
# bin/microscopy below this agent's root.
name: instrument
aliases: [A]
tags: [instrument]

# Where peers reach it. Beyond loopback it needs a certificate of an operator's authority ('swarm ca'); without one,
# other hosts come through ssh.
listen: 127.0.0.1
port: 7411
# advertise: 127.0.0.1:7411     # what it tells its peers, when a tunnel makes it another address

# What must survive a restart: on a local disk, for this agent alone. By default $XDG_STATE_HOME/swarm/NAME, else
# ~/.local/state/swarm/NAME. The swarm's secret is made there as swarm.secret; those who join need a copy.
# state: /var/lib/swarm/instrument
# secretFile: /etc/swarm/swarm.secret

# What runs may use together. By default all cores and all memory of the host, and no GPU.
cores: 1
memoryMib: 1024
# gpus: 0
# speed: 1.0                    # 2.0: does a reference second's work in half a second

# How long runs may go on when the agent is told to end.
grace: 00:00:10

broker:
  # executable: /usr/sbin/nats-server
  # maxStoreBytes: 10737418240  # by default three quarters of the free disk
  startLimit: 00:01:00

fabric:
  # root: /srv/instrument       # AGENT://path lies below it; by default the folder data in the state folder
  # allowAbsolute: false        # whether instrument:///path may name any file of this user, but campaigns' outputs
  # allowedFileRoots: [/scratch/shared]   # folders that file:///path may name
  transferSlots: 4
