# shellcheck shell=bash
# A temporary home in which a released binary runs agents, and its packing as state.tar.gz. The make scripts source it
# with their own arguments.
set -euo pipefail
published=$(cd "${1:?the folder of the published swarm}" && pwd)
PATH=$published:$PATH
out=$(mkdir -p "${2:?the output folder}" && cd "$2" && pwd)

home=$(mktemp -d /tmp/fixture.XXXX)
export XDG_STATE_HOME=$home/state XDG_DATA_HOME=$home/data XDG_RUNTIME_DIR=$home/run SWARM_AGENT=alpha
mkdir -m 700 "$XDG_RUNTIME_DIR"
state=$XDG_STATE_HOME/swarm/alpha
cd "$home"
declare -A agents

# Like a power cut: the broker, the keeper and the programs get no time to react to the agent's end.
kill_agent() {
  local processes
  mapfile -t processes < <(descendants "${agents[$1]}")
  kill -STOP "${processes[@]}" 2>/dev/null || true
  kill -9 "${processes[@]}" 2>/dev/null || true
  unset "agents[$1]"
}
descendants() {
  local child
  echo "$1"
  for child in $(pgrep -P "$1"); do descendants "$child"; done
}
cleanup() {
  for name in "${!agents[@]}"; do kill_agent "$name"; done
  chattr -R -S "$home" 2>/dev/null || true
  rm -rf "$home"
}
trap cleanup EXIT

until_true() {
  local end=$((SECONDS + 90))
  while [ "$SECONDS" -lt "$end" ]; do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.5
  done
  tail -n 5 ./*.log >&2
  echo "timed out: $*" >&2
  exit 1
}
shows() { swarm "${@:2}" --output json | grep -i "$1"; }

# NAME.more.yaml can hold further settings.
start() {
  cat >"$1.yaml" <<END
name: $1
port: 0
plugins: [shell, noop, expand]
cores: 4
allow: [{owners: ['@founder', '*@lab', '*@hpc']}]
pool.retention: "00:00:00"
END
  if [ -e "$1.more.yaml" ]; then cat "$1.more.yaml" >>"$1.yaml"; fi
  swarm agent start --config "$1.yaml" "${@:2}" >"$1.log" 2>&1 &
  agents[$1]=$!
  until_true grep 'is ready at' "$1.log"
}
stop() {
  swarm agent stop "$1"
  wait "${agents[$1]}"
  unset "agents[$1]"
}
run() { swarm campaign run campaign.cs --id "$1" "${@:2}" -- "$1"; }
expect() {
  local words=$*
  swarm "$@" --output json >"expected/${words//\//+}.json"
}

# The agent dies while activities run. Its keys, secret, tokens and invitations, and the broker's users, stay behind.
# The arguments are the files to keep beside its state folder.
kill_and_pack() {
  kill_agent alpha
  mv "$state" state/alpha
  tar -cf state.tar --owner=0 --group=0 --numeric-owner --exclude='*.key' --exclude=swarm.secret --exclude='*.token' \
    --exclude=authority --exclude='nats.*' --exclude=users.jsonl --exclude=broker.log --exclude=ports --exclude=port \
    --exclude='*.pid' --exclude=alpha/data/.swarm/work --exclude=alpha/data/.swarm/runs --exclude=seeds \
    --exclude=tokens.jsonl --exclude=agent.log --exclude='*.sock' "$@" -C state alpha
  if grep -aoF -e 'PRIVATE KEY' -e "$published" -e "$HOME/" state.tar >&2; then
    echo "the fixture holds a private key or a path of this machine" >&2
    exit 1
  fi
  gzip -n <state.tar >"$out/state.tar.gz"
}
