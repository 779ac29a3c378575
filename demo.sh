#!/usr/bin/env bash
# The demo: installs missing tools, builds Swarm, starts three agents on this machine, runs the microscopy campaign on
# them, lists its results, writes its report, and stops everything that it started.
#
#   ./demo.sh [--dashboard] [--kill-founder | --steer] [--build-only] [ARGUMENTS of the campaign, such as --models 24 --seed 11]
#
# --dashboard shows the campaign live in a browser, and keeps the agents and the dashboard running until Ctrl-C.
# --kill-founder replicates the log, and kills the founding agent and its broker during the campaign.
# --steer runs campaigns/closed-loop instead: it hands the program to the swarm, and kills that program's host.
# --build-only installs and builds, and starts nothing.
#
# Exit codes: 0 success · 1 failure · 2 a tool is missing and cannot be installed · 78 the state cannot be stored here
#             · 130 interrupted. All files are written below .swarm/demo.
# Variables:  DEMO_HOME, another folder for them · DEMO_CONFIGURATION, the build configuration (default Release)
set -uo pipefail
cd "$(dirname "$0")" || exit

home=${DEMO_HOME:-$PWD/.swarm/demo}
configuration=${DEMO_CONFIGURATION:-Release}
built=artifacts/demo/${configuration,,}    # the command, the campaign's tool, and the stamp of the last successful build
swarm=$PWD/$built/swarm/swarm
prebuilt=${SWARM_PUBLISHED:-}    # see scripts/publish.sh
began=$SECONDS
child=""    # the process that this script is waiting for
dashboard=""    # the pid of the dashboard
with_dashboard=false
kill_founder=false
steer=false
build_only=false
arguments=()
for argument in "$@"; do
  case $argument in
    --dashboard) with_dashboard=true ;;
    --kill-founder) kill_founder=true ;;
    --steer) steer=true ;;
    --build-only) build_only=true ;;
    *) arguments+=("$argument") ;;
  esac
done
# The campaign needs the instrument's files and publishes to the repository, so only hpc can be spared.
if $kill_founder; then names=(hpc instrument repository); else names=(instrument hpc repository); fi

# Every child process inherits this marker, by which leftovers are found at the end. Names would also match the
# processes of other users.
export DEMO_RUN="demo-$$-$(date +%s%N)"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
# Both make a build two to four times slower.
unset MSBUILDDISABLENODEREUSE UseSharedCompilation
# The agents' settings are those of their files and the flags below, whatever the shell has.
for name in $(compgen -e SWARM_); do unset "$name"; done

step() { printf '\n== %s\n' "$*"; }
die() { local code=$1; shift; printf 'demo.sh: %s\n' "$*" >&2; exit "$code"; }

# Runs a command so that this script handles a signal at once: traps wait for programs, but interrupt `wait`.
attend() { "$@" & child=$!; wait "$child"; local code=$?; child=""; return "$code"; }

# The pids that carry the marker, except this shell, its subshell and zombies.
ours() {
  local environment pid state
  for environment in /proc/[0-9]*/environ; do
    pid=${environment#/proc/}; pid=${pid%/environ}
    [ "$pid" = "$$" ] || [ "$pid" = "$BASHPID" ] && continue
    grep -qsz "^DEMO_RUN=$DEMO_RUN\$" "$environment" 2>/dev/null || continue
    state=$(sed -n 's/^State:\t\(.\).*/\1/p' "/proc/$pid/status" 2>/dev/null)
    [ -z "$state" ] || [ "$state" = Z ] || echo "$pid"
  done
}

# Stops the clients, then the joined agents, then the agent that runs the broker, then any other child process.
stop_everything() {
  local pid left
  trap '' INT TERM HUP
  [ -z "$child" ] || end "$child" 100
  [ -z "$dashboard" ] || end "$dashboard" 50
  for pid in "${agents[@]:1}"; do kill -TERM "$pid" 2>/dev/null; done
  for pid in "${agents[@]:1}"; do end "$pid" 80; done
  [ ${#agents[@]} -eq 0 ] || end "${agents[0]}" 100
  left=$(ours); [ -z "$left" ] || kill -TERM $left 2>/dev/null
  for _ in $(seq 30); do left=$(ours); [ -z "$left" ] && break; sleep 0.1; done
  for _ in $(seq 30); do left=$(ours); [ -z "$left" ] && break; kill -KILL $left 2>/dev/null; sleep 0.1; done
  [ -z "${sockets:-}" ] || rm -rf "$sockets"
}

# end PID TENTHS: sends SIGTERM, waits that long, then sends SIGKILL.
end() {
  kill -TERM "$1" 2>/dev/null
  for _ in $(seq "$2"); do
    kill -0 "$1" 2>/dev/null && [ "$(sed -n 's/^State:\t\(.\).*/\1/p' "/proc/$1/status" 2>/dev/null)" != Z ] || return 0
    sleep 0.1
  done
  kill -KILL "$1" 2>/dev/null
}

agents=()   # pids, the founder first
trap 'code=$?; stop_everything; exit $code' EXIT
trap 'echo >&2; echo "Interrupted; stopping the agents." >&2; exit 130' INT TERM HUP

# 1. Requirements

! { $steer && $kill_founder; } || die 2 "--steer kills another agent than --kill-founder; use one of them"
command -v dotnet >/dev/null || die 2 "the .NET SDK is missing; global.json names the version"
attend scripts/install.sh run campaigns || exit $?
flags=()
attend scripts/install-nats.sh artifacts/tools/nats-2.15 >/dev/null || die 2 "nats-server could not be installed"
PATH=$PWD/artifacts/tools/nats-2.15:$PATH

# 2. Build, if a source is newer than the last successful build

sources=(src packaging proto campaigns/microscopy/tool campaigns/Directory.Build.props Directory.*.props global.json nuget.config)
if [ ! -e "$built/stamp" ] || [ ! -x "$swarm" ] || [ ! -x "$built/microscopy" ] \
    || [ -n "$(find "${sources[@]}" ! -name '*.md' -newer "$built/stamp" -print -quit)" ]; then
  step "Building (once); this takes a few minutes"
  mkdir -p "$built"; touch "$built/began"
  log=$built/build.log; : >"$log"
  options=()
  [ "$configuration" = Release ] || options=(-c "$configuration")
  attend env SWARM_PUBLISHED="$prebuilt" scripts/publish.sh "$built/swarm" "${options[@]}" >>"$log" 2>&1 &&
    attend dotnet publish campaigns/microscopy/tool -c "$configuration" -o "$built" \
      -p:RunAnalyzers=false -nodeReuse:false -nologo -v quiet -clp:NoSummary >>"$log" 2>&1 || {
    tail -n 20 "$log" >&2; die 1 "the build failed, see $log"; }
  mv "$built/began" "$built/stamp"
fi
if $build_only; then exit 0; fi

# 3. Three agents

step "Starting three agents"
mkdir -p "$home"
exec 9>"$home/lock"
flock -n 9 || die 1 "another demo is running in this folder; wait for it or stop it"
rm -rf "$home/state"; mkdir -m 700 -p "$home/state"
sockets=$(mktemp -d "${TMPDIR:-/tmp}/swarm-XXXXXX") || die 78 "cannot create a temporary folder"
export XDG_STATE_HOME=$home/state XDG_RUNTIME_DIR=$sockets

# start NAME FLAG...: an agent in a session of its own, so that Ctrl-C reaches it through this script alone.
start() {
  local name=$1; shift
  setsid "$swarm" agent start --config "agents/$name.yaml" --port 0 --set grace=00:00:02 "${flags[@]}" "$@" \
    >"$home/state/$name.log" 2>&1 </dev/null 9>&- &
  agents+=($!)
}

# ready NAME PID: waits until an agent says that it is ready.
ready() {
  local until=$((SECONDS + 60))
  while ! grep -q " is ready at " "$home/state/$1.log" 2>/dev/null; do
    kill -0 "$2" 2>/dev/null || { wait "$2"; return 1; }
    [ "$SECONDS" -lt "$until" ] || { tail -n 5 "$home/state/$1.log" >&2; die 1 "agent $1 is not ready after 60 s"; }
    sleep 0.1 & wait $!
  done
  printf '  %-11s %s\n' "$1" "$(sed -n 's/.* is ready at \([0-9.:]*\),.*/\1/p' "$home/state/$1.log")"
}

broken() { tail -n 5 "$home/state/$1.log" >&2; die 1 "agent $1 did not start, see ${home#"$PWD"/}/state/$1.log"; }

first=${names[0]}
start "$first"
ready "$first" "${agents[0]}" || {
  # The disk may not keep acknowledged entries after a power cut, which is acceptable for a demo.
  grep -q -e --accept-data-loss "$home/state/$first.log" || broken "$first"
  mkdir -p "$home/state"; agents=(); flags+=(--accept-data-loss); start "$first"
  ready "$first" "${agents[0]}" || broken "$first"; }
founder=$(sed -n 's/.* is ready at \([0-9.:]*\),.*/\1/p' "$home/state/$first.log")
durability=$(sed -n 's/.* is ready at [^ ]* broker \(.*\)\. Stop it with.*/\1/p' "$home/state/$first.log")
for name in "${names[@]:1}"; do
  start "$name" --join "$founder" --secret-file "$home/state/swarm/$first/swarm.secret" --set tags.1=joined
done
for i in 1 2; do ready "${names[i]}" "${agents[i]}" || broken "${names[i]}"; done
echo "  broker      $durability"

tool=$home/state/swarm/instrument/data/bin
mkdir -p "$tool"; cp -r "$built"/microscopy* "$tool/"

if $kill_founder; then
  step "Replicating the log"
  attend "$swarm" pool replicate "${names[@]}" --agent "$first" </dev/null || die 1 "the log could not be replicated"
fi

if $with_dashboard; then
  step "Starting the dashboard"
  setsid "$swarm" dashboard --agent instrument,hpc,repository >"$home/state/dashboard.url" \
    2>"$home/state/dashboard.log" </dev/null 9>&- &
  dashboard=$!
  for _ in $(seq 600); do
    [ -s "$home/state/dashboard.url" ] || ! kill -0 "$dashboard" 2>/dev/null && break
    sleep 0.1 & wait $!
  done
  url=$(cat "$home/state/dashboard.url")
  [ -n "$url" ] || { tail -n 5 "$home/state/dashboard.log" >&2; die 1 "the dashboard did not start"; }
  echo "  dashboard   $url"
  $kill_founder || $steer || echo "  To see the swarm recover from a failure, kill the agent hpc while the campaign runs: kill -9 ${agents[1]}"
fi

# 4. The campaign

if $steer; then example=closed-loop; else example=microscopy; fi
step "Running campaigns/$example/campaign.cs"
if $kill_founder; then
  # The pid file of a replica is written by its server.
  server=$(cat "$home/state/swarm/$first"/replica-*/nats.pid)
  {
    until grep -q "'microscopy' was accepted" "$home/state/instrument.log"; do sleep 0.1; done
    grep -qm 1 'train-model.* Completed' < <("$swarm" campaign watch last --agent instrument 2>&1) || exit
    kill -KILL "${agents[0]}" "$server"
    printf '\n== Killed the founder, %s, and its broker\n\n' "$first"
  } </dev/null 9>&- &
  disown "${agents[0]}"
fi
if $steer; then
  disown "${agents[@]:1}"
  attend scripts/demo-steer.sh "$swarm" "$home/results" "${names[1]}=${agents[1]}" "${names[2]}=${agents[2]}" \
    </dev/null 9>&-
else
  attend "$swarm" campaign run campaigns/microscopy/campaign.cs --cancel-on-exit --agent instrument \
    -- "${arguments[@]}" </dev/null
fi
code=$?

report=$home/report.html
rm -f "$report"
attend "$swarm" campaign report last --to "$report" --agent instrument,hpc,repository >/dev/null </dev/null

# Waits for Ctrl-C if the dashboard is running.
keep_dashboard() {
  $with_dashboard || return 0
  printf '\nThe dashboard is still running at %s\nPress Ctrl-C to stop it and the agents.\n' "$url"
  wait "$dashboard"
}

if [ "$code" -ne 0 ]; then
  [ ! -e "$report" ] || echo "The report explains the failure: $report" >&2
  keep_dashboard
  die "$code" "the campaign did not complete; the agents' logs are in ${home#"$PWD"/}/state"
fi
[ -e "$report" ] || die 1 "the report could not be written"

# 5. The results, read from the disk instead of through the agents

if $steer; then
  picture=$home/results/comparison.svg
else
  step "Published by the agent repository"
  published=$home/state/swarm/repository/data/published
  find "$published" -type f -print0 | sort -z | xargs -0 sha256sum | sed "s|$PWD/||; s/^/  /"
  picture=$(find "$published" -name '*.png' -print -quit)
fi
if $kill_founder; then
  step "The log's replicas"
  attend "$swarm" pool status --agent instrument </dev/null
fi
step "Result"
echo "  picture     $picture"
echo "  durability  $durability"
echo "  took        $((SECONDS - began)) s"
echo "  report      $report"
keep_dashboard
