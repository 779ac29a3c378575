#!/usr/bin/env bash
# Starts three beamlines on this machine, trains a shared classifier in each scenario, and plots accuracy by round.
#
#   campaigns/federated/run.sh [--seed N] [honest] [poisoned] [unprotected] [dead]
#
# Without a scenario it runs all four.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=campaigns/beamline/agents.sh
source "$here/../beamline/agents.sh"

seed=7
if [[ ${1:-} = --seed && ${2:-} =~ ^[0-9]{1,9}$ ]]; then seed=$2; shift 2; fi
for word in "$@"; do
  [[ $word =~ ^(honest|poisoned|unprotected|dead)$ ]] || { sed -n '2,6s/^# \{0,1\}//p' "$0" >&2; exit 2; }
done

# The transfer records of each agent, and a search of all agents' files for copies of the frames.
audit() {
  local name frames copies
  printf '\n== Data that moved\n'
  for name in "${agents[@]}"; do
    is_running "${pid_of[$name]}" || continue
    echo "$name fetched:"
    "$SWARM" data transfers --agent "$name"
    "$SWARM" data transfers --agent "$name" --output json >"$results/transfers-$name.json"
  done
  for name in "${agents[@]}"; do
    frames=$(root_of "$name")/frames.bin
    copies=$(find "$home/state" -type f -size "$(stat -c %s "$frames")c" ! -path "$home/state/swarm/$name/*" \
      -exec cmp -s "$frames" {} \; -print | wc -l)
    echo "frames of $name: $(stat -c %s "$frames") bytes, $copies copies at other agents"
    [ "$copies" -eq 0 ] || die "the frames of $name have moved"
  done
}

votes_of_west() { { compgen -G "$(root_of west)/campaigns/*/vote-west-*" || true; } | wc -l; }

prepare federated
start_agents north:beamline east:beamline west:beamline
for name in "${agents[@]}"; do
  "$BEAMLINE" acquire --beamline "$name" --seed "$seed" --out "$(root_of "$name")/frames.bin"
done

ran=()
for scenario in honest poisoned unprotected dead; do
  [[ $# -eq 0 || " $* " = *" $scenario "* ]] || continue
  printf '\n== %s\n' "$scenario"
  options=()
  case $scenario in
    poisoned) options=(--poison west) ;;
    unprotected) options=(--poison west --accept all) ;;
    dead)
      earlier=$(votes_of_west)
      {
        until [ "$(votes_of_west)" -ge $((earlier + 2)) ]; do sleep 0.05; done
        kill_when_running in/frames.bin west
      } &
      ;;
  esac
  log=$results/$scenario.log
  "$SWARM" campaign run "$here/campaign.cs" --seed "$seed" "${options[@]}" >"$log" 2>&1 </dev/null \
    || { tail -n 20 "$log" >&2; die "the campaign failed; see $log"; }
  [ "$scenario" != dead ] || ! is_running "${pid_of[west]}" || die "west was not killed in time"
  "$SWARM" data get last/evaluate "$results/$scenario" >/dev/null
  echo "Stopped after round $(tail -n 1 "$results/$scenario/rounds.csv" | cut -d, -f1). Accuracy on held-out frames:"
  awk -F, '{ printf "%-12s %8s %8s %8s %8s\n", $1, $2, $3, $4, $5 }' "$results/$scenario/models.csv"
  ran+=("$results/$scenario")
done

audit
"$BEAMLINE" plot --results "${ran[@]}" --out "$results/accuracy.svg"
printf '\nThe plot is %s\n' "$results/accuracy.svg"
