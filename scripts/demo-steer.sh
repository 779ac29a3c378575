#!/usr/bin/env bash
# The part of ./demo.sh --steer that a person would do. It hands the closed loop to the swarm and approves its survey.
# In the twentieth round it kills the agent that runs the program, and at the end it fetches the results.
#
#   scripts/demo-steer.sh SWARM RESULTS AGENT=PID...    the agents with the tag 'joined', one of which runs the program
set -euo pipefail
swarm=$1 results=$2
shift 2
export SWARM_AGENT=instrument
awaits_approval=109

id=$("$swarm" campaign run campaigns/closed-loop/campaign.cs --detach -- --microscope instrument --program-on tag:joined)
fields='"activity":"([^"]*)","state":"([^"]*)".*"agent":"([^"]*)","code":([0-9]+)'
"$swarm" campaign watch "$id" --output json | while read -r event; do
  [[ $event =~ $fields ]] || continue
  activity=${BASH_REMATCH[1]} state=${BASH_REMATCH[2]} agent=${BASH_REMATCH[3]} code=${BASH_REMATCH[4]}
  [ "$code" != "$awaits_approval" ] || state=waits
  case "$activity $state" in
    "campaign-program Running")
      host=$agent
      printf '\n== The program runs on %s\n' "$host" ;;
    "review waits")
      printf '\n== Approving the survey: swarm activity approve %s review\n' "$id"
      "$swarm" activity approve "$id" review >/dev/null </dev/null ;;
    "measure-20 Completed")
      for one; do [ "${one%=*}" != "$host" ] || kill -KILL "${one#*=}"; done
      printf '\n== Killed %s after 20 measurements\n' "$host" ;;
    measure-*0\ Completed) echo "  $activity completed on $agent" ;;
  esac
done

printf '\n== What the program printed\n'
"$swarm" activity logs "$id" campaign-program
rm -rf "$results"
"$swarm" data get "$id/plot" "$results" >/dev/null
