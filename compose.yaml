# Three agents with a replicated log (docs/operators/replication.md).
#
#   docker compose up --detach
#   docker compose run --rm --no-deps operator pool status --agent a:7411
#
# Without --no-deps, Compose builds the image again and may restart all agents at once.
# The volume "operator" holds the CA and the operator's certificate; no agent mounts it.
name: swarm

# Only "enrol" builds the image. It is never pulled: on Docker Hub, "swarm" is another product.
x-image: &image
  image: localhost/swarm-agent
  pull_policy: never

x-agent: &agent
  <<: *image
  restart: unless-stopped
  stop_grace_period: 60s
  depends_on:
    enrol: { condition: service_completed_successfully }

services:
  # Creates the CA and a certificate for each agent, unless they exist.
  enrol:
    <<: *image
    build: .
    pull_policy: build
    entrypoint: [sh, -ec]
    command:
      - |
        test -d .local/share/swarm/ca || swarm ca init
        test -d /mnt/a/state/identity || swarm ca token --issuer --for a -o quiet | swarm ca join - --state /mnt/a/state
        test -d /mnt/b/state/identity || swarm ca token --folder .local/share/swarm/ca --for b -o quiet | swarm ca join - --state /mnt/b/state
        test -d /mnt/c/state/identity || swarm ca token --folder .local/share/swarm/ca --for c -o quiet | swarm ca join - --state /mnt/c/state
    volumes: ["operator:/var/lib/swarm", "state-a:/mnt/a", "state-b:/mnt/b", "state-c:/mnt/c"]

  a:
    <<: *agent
    command: [agent, start, --name, a, --state, state, --set, listen=0.0.0.0, --set, "advertise=a:7411"]
    volumes: ["state-a:/var/lib/swarm"]

  b:
    <<: *agent
    command: [agent, start, --name, b, --state, state, --set, listen=0.0.0.0, --set, "advertise=b:7411", --join, "a:7411"]
    volumes: ["state-b:/var/lib/swarm"]

  c:
    <<: *agent
    command: [agent, start, --name, c, --state, state, --set, listen=0.0.0.0, --set, "advertise=c:7411", --join, "a:7411"]
    volumes: ["state-c:/var/lib/swarm"]

  # Fails until all three agents are members, and is restarted. On later starts it renews the issuer grants.
  operator:
    <<: *image
    restart: on-failure
    command: [pool, replicate, a, b, c, --agent, "a:7411"]
    volumes: ["operator:/var/lib/swarm"]
    depends_on: [a, b, c]

# Compose would read a name of one letter as a Windows drive.
volumes:
  operator:
  state-a:
  state-b:
  state-c:
