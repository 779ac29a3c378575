# yaml-language-server: $schema=agent.schema.json
# A small computer at the edge: few cores, a slow network, and an external broker.
#
#   swarm agent start --config agents/edge.yaml --join 127.0.0.1:7411 --secret-file FILE
#
# After its first join it needs no --join, because it reads the log from the broker in pool.url. All agents of the
# swarm must name the same broker.

name: edge
aliases: [E]
tags: [edge, camera]

listen: 127.0.0.1
port: 7414
cores: 1
memoryMib: 512
speed: 0.25
plugins: [shell, transfer, noop]

# pool:
#   url: tls://127.0.0.1:4222    # nats:// only on loopback, unless allowPlaintext: true
#   name: main                   # unique for each swarm that shares the broker
#   tokenFile: /etc/swarm/broker.token   # readable by its owner only
#   durable: true                # you assert that it syncs every write; else --accept-data-loss is needed
#   replicas: 3                  # on a cluster: 1, 3 or 5 replicas
#   appendLimit: 00:00:05

execution:
  keepWorkspaces: never          # the disk is small
  maxLogBytes: 1048576

fabric:
  transferSlots: 1               # parallel transfers do not help on a slow network
  stallTimeout: 00:01:00
