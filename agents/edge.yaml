# yaml-language-server: $schema=agent.schema.json
# A small computer at the edge: few cores, a thin link, and a swarm whose broker somebody else operates.
#
#   swarm agent start --config agents/edge.yaml --join 127.0.0.1:7411 --secret-file FILE
#
# Once it has joined, it needs no --join where pool.url names the broker: it reads the log there. All agents of that
# swarm then name the same broker.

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
#   url: tls://127.0.0.1:4222    # nats:// on this host alone, unless allowPlaintext: true
#   name: main                   # another one for each swarm that shares the broker
#   tokenFile: /etc/swarm/broker.token   # readable by its owner only
#   durable: true                # you assert that it syncs every write; else --accept-data-loss is needed
#   replicas: 3                  # on a cluster: 1, 3 or 5 copies of every entry
#   appendLimit: 00:00:05

execution:
  keepWorkspaces: never          # the disk is small
  maxLogBytes: 1048576

fabric:
  transferSlots: 1               # a thin link is not made wider by sharing it
  stallTimeout: 00:01:00
