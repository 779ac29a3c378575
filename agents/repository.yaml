# yaml-language-server: $schema=agent.schema.json
# The agent beside an archive: results are published here. It has little computing power.
#
#   swarm agent start --config agents/repository.yaml --join 127.0.0.1:7411 --secret-file FILE

name: repository
aliases: [C]
tags: [archive]

listen: 127.0.0.1
port: 7413
# join: [127.0.0.1:7411]
# secretFile: /etc/swarm/swarm.secret

cores: 1
memoryMib: 1024
speed: 0.5
grace: 00:00:10

fabric:
  # `campaign.Transfer("publish", from: ..., to: "repository://published")` writes to ROOT/published.
  # root: /srv/archive
  transferSlots: 8

peers:
  # A silent link is pinged after pingDelay and reopened pingLimit later. A slow or lossy path gets more time.
  pingDelay: 00:00:01
  pingLimit: 00:00:02
  maxBackoff: 00:00:02
