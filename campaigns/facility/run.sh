#!/usr/bin/env bash
# Starts five agents on this machine, and lets a simulated instrument scan a sample under their control.
#
#   campaigns/facility/run.sh [--kill-edge FRAME] [--frames N] [--seed N]
#
# --kill-edge kills the edge agent that works on that frame, or on the next usable one.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=campaigns/beamline/agents.sh
source "$here/../beamline/agents.sh"

kill_at=""
scan=()
while [ $# -gt 0 ]; do
  [[ $1 =~ ^--(kill-edge|frames|seed)$ && ${2:-} =~ ^[1-9][0-9]{0,8}$ ]] \
    || { sed -n '2,6s/^# \{0,1\}//p' "$0" >&2; exit 2; }
  if [ "$1" = --kill-edge ]; then kill_at=$2; else scan+=("$1" "$2"); fi
  shift 2
done

prepare facility
start_agents instrument:instrument edge-1:edge edge-2:edge edge-3:edge hpc:hpc
root=$(root_of instrument)
mkdir -p "$root/frames"

# The instrument renames each frame when it is complete, so the trigger need not wait for it to settle.
# Each campaign replaces the plan on purpose.
"$SWARM" trigger add frames "$here/campaign.cs" --watch instrument://frames --pattern '*.pgm' --settle 1ms --existing \
  --rate 10000/h --fixed-paths --output quiet >/dev/null

if [ -n "$kill_at" ]; then
  {
    until [ -e "$(printf '%s/frames/frame-%03d.pgm' "$root" "$kill_at")" ]; do sleep 0.02; done
    kill_when_running in/check/frame.pgm edge-1 edge-2 edge-3
  } &
fi
"$BEAMLINE" instrument --root "$root" --out "$results" "${scan[@]}"

if [ -n "$kill_at" ]; then
  [ -e "$home/state/interrupted" ] || die "no edge agent was killed; choose an earlier frame"
  echo
  "$SWARM" campaign analyze "$(cat "$home/state/interrupted")"
fi
echo "The times and the map are in $results"
