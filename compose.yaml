# Three agents with a replicated log (docs/operators/backup.md).
#
#   docker compose up --detach
#   docker compose run --rm --no-deps operator pool status --agent a:7411
#
# Without --no-deps, Compose builds the image again and may restart all agents at once.
# The volume "operator" holds the CA and the operator's certificate; of the agents, only the founder mounts it.
name: swarm

# Only "a" builds the image. It is never pulled: on Docker Hub, "swarm" is another product.
x-image: &image
  image: localhost/swarm-agent
  pull_policy: never

x-agent: &agent
  <<: *image
  restart: unless-stopped
  stop_grace_period: 60s
  entrypoint: [tini, --, sh, -ec]
  # The first start leaves the agent in the background, and follows its log.
  command:
    - |
      if [ -f state/identity/certificate.pem ]; then
        exec swarm agent start --name $$NAME --state state --set listen=0.0.0.0 --set advertise=$$NAME:7411
      elif [ $$NAME = a ]; then
        swarm init --name a --state state --set advertise=a:7411
      else
        swarm join --state state --set advertise=$$NAME:7411 <invitation
        rm invitation
      fi
      read -r agent _ <state/agent.pid
      trap 'kill $$agent; wait' TERM
      tail --pid $$agent --lines +1 -F state/agent.log &
      wait

services:
  a:
    <<: *agent
    build: .
    pull_policy: build
    environment: { NAME: a, XDG_DATA_HOME: /mnt/a/.local/share }
    volumes: ["state-a:/var/lib/swarm", "operator:/mnt/a"]

  # Invites the agents that have no certificate yet.
  invite:
    <<: *image
    entrypoint: [timeout, 5m, sh, -ec]
    command:
      - |
        umask 077
        for NAME in b c; do
          test ! -f /mnt/$$NAME/state/identity/certificate.pem || continue
          until swarm invite $$NAME --trusted --agent a:7411 >/mnt/$$NAME/invitation; do sleep 2; done
        done
    volumes: ["operator:/var/lib/swarm", "state-b:/mnt/b", "state-c:/mnt/c"]
    depends_on: [a]

  b:
    <<: *agent
    environment: { NAME: b }
    volumes: ["state-b:/var/lib/swarm"]
    depends_on:
      invite: { condition: service_completed_successfully }

  c:
    <<: *agent
    environment: { NAME: c }
    volumes: ["state-c:/var/lib/swarm"]
    depends_on:
      invite: { condition: service_completed_successfully }

  # Runs the owner's commands.
  operator:
    <<: *image
    profiles: [tools]
    command: [status, --agent, "a:7411,b:7411,c:7411"]
    volumes: ["operator:/var/lib/swarm"]

# Compose would read a name of one letter as a Windows drive.
volumes:
  operator:
  state-a:
  state-b:
  state-c:
