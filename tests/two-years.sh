#!/usr/bin/env bash
# Lives through two years of the swarm of docs/reference/manual-setup.md, on a clock shifted for its own processes
# only. It needs root for a small disk, gcc, and the git history, from which it builds the previous release once.
#
#   tests/two-years.sh
#
# SWARM_PUBLISHED is the build to upgrade to (default: the Release build). KEEP=1 keeps the working folder.
set -euo pipefail
repository=$(realpath "$(dirname "$0")/..")
[ "${1:-}" = --inside ] || exec unshare --mount --pid --fork --mount-proc --kill-child "$0" --inside
new=$(realpath "${SWARM_PUBLISHED:-$repository/artifacts/bin/Swarm.Cli/release}")
old=$("$repository/tests/previous-release.sh")
unset "${!SWARM_@}" XDG_RUNTIME_DIR
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

work=$(mktemp -d) day=0
state=$work/state/swarm
exec 3>&1 >>"$work/commands.log" 2>&1
finish() {
  [ $? = 0 ] || { tail -n 25 "$work/commands.log" "$state"/*/agent.log; echo "FAILED on day $day"; } >&3 || true
  for name in instrument hpc repository archive laptop; do crash $name; done
  umount --lazy "$state/repository" || true
  if [ -n "${KEEP:-}" ]; then echo "kept $work" >&3; else rm -rf "$work"; fi
}
trap finish EXIT
cd "$work"

say() { echo "day $day ($SECONDS s): $*" | tee -a /dev/stderr >&3; }
eventually() {
  local end=$((SECONDS + 240))
  until "$@"; do
    [ $SECONDS -lt $end ] || { say "not within 4 minutes: $*"; return 1; }
    sleep 0.5
  done
}
start() { swarm agent start --config "$1.yaml" --port 0 --accept-data-loss --detach; }
enrol() {
  printf 'name: %s\nfabric.root: %s\n' "$1" "$work/$1" >"$1.yaml"
  swarm ca token --by hpc --for "$1" -o quiet | swarm ca join -
  start "$1"
}
crash() { awk 'FNR == 1 { print $1 }' "$state/$1"/agent.pid "$state/$1"/*/nats.pid | xargs -r kill -KILL || true; }
reports() { local said; said=$(swarm status) && return 1; echo "$said"; [[ $said == *"$1"* ]]; }
has_renewed() { openssl x509 -checkend $((10 * 86400)) -in "$state/$1/identity/certificate.pem"; }
newest() { swarm campaign list -o json | python3 -c 'import json, sys; c = json.load(sys.stdin)[0]; print(c["id"], c["state"])'; }
has_fired() { local now; now=$(newest); [[ $now != "$last" && $now == *Completed ]] && last=$now; }
set_clock() { python3 -c 'import struct, sys; sys.stdout.buffer.write(struct.pack("q", int(sys.argv[1]) * 86400))' $day 1<>./shift; }

# Nine days at a time, because a certificate is renewed in its last ten.
live_until() {
  while [ $day -lt "$1" ]; do
    last=$(newest) day=$((day + 9))
    set_clock
    for name in "${running[@]}"; do eventually has_renewed "$name"; done
    # Agents learn the broker's time from the next entry.
    eventually swarm pool snapshot
    eventually has_fired
  done
  eventually swarm status
}

"$repository/scripts/install-nats.sh" "$repository/artifacts/tools/nats-2.15"
gcc -O2 -shared -fPIC -DSHIFT_FILE="\"$work/shift\"" -o clock.so "$repository/tests/shifted-clock.c"
set_clock
export LD_PRELOAD=$work/clock.so
printf '#!/bin/bash\n%s\nexec %q "$@"\n' "$(declare -p LD_PRELOAD)" \
  "$repository/artifacts/tools/nats-2.15/nats-server" >nats
chmod +x nats
mkdir -p "$state/repository"
mount -t tmpfs -o size=96m,mode=700 small "$state/repository"
export XDG_STATE_HOME=$work/state XDG_DATA_HOME=$work/data XDG_CACHE_HOME=$work/cache PATH=$old:$PATH
export SWARM_BROKER__EXECUTABLE=$work/nats SWARM_ACCEPTDATALOSS=true
export SWARM_POOL__RETENTION=30.00:00:00

# The tutorial, up to the replication of the log.
eval "$(awk '/^```/ { on = $0 == "```sh"; next } on { print } on && /pool replicate/ { exit }' \
  "$repository/docs/reference/manual-setup.md")"
export SWARM_AGENT=hpc
say "the tutorial ran with $(swarm --version)"

PATH=$new:$PATH
running=(hpc repository instrument)
printf 'pool.backupEvery: 30.00:00:00\npool.backupKeep: 3\n' >>hpc.yaml
for name in "${running[@]}"; do
  eventually swarm agent stop "$name"
  start "$name"
  swarm campaign run campaign.cs
  day=$((day + 1))
  set_clock
done
eventually swarm status
mv data/swarm/ca offline
say "upgraded agent by agent, and put the CA away"

cat >daily.cs <<'END'
using Swarm.Sdk;

var campaign = new Campaign("daily");
campaign.Step("measure").Bash("head -c 1M /dev/urandom > data; sha256sum data > sum").Writes("data").Writes("sum");
CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
END
enrol laptop
swarm agent stop laptop
swarm data copies 2
swarm campaign retention --max-age 60d
swarm campaign run daily.cs --id pinned
swarm campaign pin pinned
swarm trigger add daily daily.cs --cron @daily --expires 770d

live_until 120
for name in "${running[@]}"; do crash "$name"; done
day=$((day + 45))
set_clock
starts=()
for name in "${running[@]}"; do start "$name" & starts+=($!); done
for pid in "${starts[@]}"; do wait "$pid"; done
eventually swarm status
say "all hosts are back after a power cut of 45 days"

live_until 250
! cat /dev/zero >"$state/repository/filler" || exit 1
eventually reports 'the state folder of repository'
eventually swarm campaign run daily.cs --id despite-full-disk
rm "$state/repository/filler"
eventually swarm status
say "a full disk was reported, and its replica came back"

live_until 370
crash instrument
rm -rf "$state/instrument" instrument
eventually reports 'swarm pool replace instrument'
enrol archive
swarm pool replace instrument archive
swarm agent evict instrument
running=(hpc repository archive)
eventually swarm status
say "the founder's host was lost and replaced"

live_until 500
! start laptop || exit 1
swarm ca readmit laptop
start laptop
running+=(laptop)
say "an agent is back after 500 days"

live_until 730
kept() { [ "$(swarm campaign list -o quiet | wc -l)" -le 9 ]; }
eventually kept
for id in pinned $(swarm campaign list -o quiet); do
  swarm data get "$id" "results/$id"
  (cd "results/$id/measure" && sha256sum --check sum)
done
grep 5050 repository/published/sum.txt
[ "$(find "$state/hpc/backups" -name '*.tar' | wc -l)" = 3 ]

# Nine results of 1 MiB in two copies, as many in the cache of the agent that served them, and 2 MiB for each agent.
size() { du -smc "$state" "${running[@]}" | tee -a /dev/stderr | awk 'END { print $1 }'; }
is_small() { [ "$(size)" -le 35 ]; }
eventually is_small
say "all $(find results -name sum | wc -l) kept results are right, and the agents' folders hold $(size) MiB"

day=$((day + 9)) && set_clock
eventually reports "trigger 'daily'"
say "the trigger's expiry is announced. Passed."
