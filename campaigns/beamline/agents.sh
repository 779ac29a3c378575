# shellcheck shell=bash
# Sourced by the run.sh of the facility and federated campaigns: builds what they need, starts agents on this machine,
# and stops them when the script ends.
#
# Variables: SWARM, a built `swarm` · BEAMLINE, a built tool · RUN_HOME, the folder for all files

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
declare -A pid_of=()
agents=()    # names, the founder first

die() { printf 'run.sh: %s\n' "$*" >&2; exit 1; }

# prepare NAME: builds, and sets $home and $results.
prepare() {
  local name
  home=$(realpath -m "${RUN_HOME:-$repository/.swarm/$1}")
  results=$home/results
  command -v dotnet >/dev/null || die "the .NET SDK is missing; global.json names the version"
  export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
  if [ -z "${SWARM:-}" ]; then
    "$repository/scripts/install.sh" run
    SWARM=$repository/artifacts/swarm/swarm
    echo "Building swarm"
    dotnet publish "$repository/src/Swarm.Cli" -o "$(dirname "$SWARM")" -nodeReuse:false -v quiet
  fi
  if [ -z "${BEAMLINE:-}" ]; then
    BEAMLINE=$repository/artifacts/beamline/beamline
    echo "Building beamline"
    dotnet publish "$repository/campaigns/beamline/tool" -o "$(dirname "$BEAMLINE")" -nodeReuse:false -v quiet
  fi

  # Only a folder that an earlier run has marked is emptied.
  mkdir -p "$home"
  [ -e "$home/run.lock" ] || [ -z "$(ls -A "$home")" ] || die "$home has other files; set RUN_HOME to an empty folder"
  exec 9>"$home/run.lock"
  flock -n 9 || die "another run uses $home; wait for it or stop it"
  rm -rf "$home/state" "$results"
  mkdir -p "$results"
  mkdir -m 700 "$home/state"
  sockets=$(mktemp -d "${TMPDIR:-/tmp}/swarm-XXXXXX")
  trap stop_agents EXIT
  trap 'exit 130' INT TERM HUP

  # The agents' settings are the flags below, whatever the shell has. They find the tool on their PATH.
  for name in $(compgen -e SWARM_); do unset "$name"; done
  PATH=$(dirname "$BEAMLINE"):$PATH
  export XDG_STATE_HOME=$home/state XDG_RUNTIME_DIR=$sockets
}

# root_of NAME: the folder that NAME://PATH refers to.
root_of() { echo "$home/state/swarm/$1/data"; }

# start_agents NAME:TAG...: the first founds the swarm and runs its broker.
start_agents() {
  local agent founder=${1%:*} address
  echo "Starting $# agents"
  # The disk may not keep acknowledged entries after a power cut, which is acceptable for an example.
  start_agent "$1" --accept-data-loss
  wait_for_agent "$founder"
  address=$(sed -n 's/.* is ready at \([0-9.:]*\),.*/\1/p' "$home/state/$founder.log")
  for agent in "${@:2}"; do
    start_agent "$agent" --accept-data-loss --join "$address" --secret-file "$home/state/swarm/$founder/swarm.secret"
  done
  for agent in "${@:2}"; do wait_for_agent "${agent%:*}"; done
  export SWARM_AGENT=$founder
}

# In a session of its own, so that Ctrl-C reaches the agent only through stop_agents.
start_agent() {
  local name=${1%:*}
  setsid "$SWARM" agent start --name "$name" --port 0 --set "tags.0=${1#*:}" --set cores=1 --set grace=00:00:02 \
    "${@:2}" >"$home/state/$name.log" 2>&1 </dev/null 9>&- &
  pid_of[$name]=$!
  agents+=("$name")
  disown
}

wait_for_agent() {
  local until=$((SECONDS + 120))
  until grep -qs " is ready at " "$home/state/$1.log"; do
    if ! is_running "${pid_of[$1]}" || [ "$SECONDS" -ge "$until" ]; then
      tail -n 5 "$home/state/$1.log" >&2
      die "agent $1 did not start; see $home/state/$1.log"
    fi
    sleep 0.1
  done
}

is_running() { grep -qs '^State:\s*[^Z[:space:]]' "/proc/$1/status"; }

# stop PID...: sends SIGTERM, and SIGKILL after 15 s.
stop() {
  local pid until=$((SECONDS + 15))
  for pid in "$@"; do kill -TERM "$pid" 2>/dev/null || true; done
  for pid in "$@"; do
    while is_running "$pid" && [ "$SECONDS" -lt "$until" ]; do sleep 0.1; done
    if is_running "$pid"; then kill -KILL "$pid"; fi
  done
}

# Stops this script's background jobs, then the joined agents, then the one that runs the broker.
stop_agents() {
  local name pids
  trap '' INT TERM HUP
  mapfile -t pids < <(jobs -pr)
  for name in "${agents[@]:1}"; do pids+=("${pid_of[$name]}"); done
  stop "${pids[@]}"
  [ ${#agents[@]} -eq 0 ] || stop "${pid_of[${agents[0]}]}"
  rm -rf "$sockets"
}

# kill_when_running FILE NAME...: kills the first of these agents that stages FILE for an activity, so that it dies
# during an attempt. The campaign's id goes into $home/state/interrupted.
kill_when_running() {
  local name runs staged
  while sleep 0.01; do
    for name in "${@:2}"; do
      runs=$home/state/swarm/$name/data/.swarm/runs
      for staged in "$runs"/*/*/view/*/"$1"; do
        [ -e "$staged" ] || continue
        kill -KILL "${pid_of[$name]}"
        staged=${staged#"$runs"/}
        echo "${staged%%/*}" >"$home/state/interrupted"
        echo "Killed the agent $name"
        return
      done
    done
  done
}
