#!/usr/bin/env bash
# Makes the state folder and the recorded calls of 0.1.0 with that release's own binary. See README.md.
#
#   tests/Compatibility/make-v1.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
PATH=$(cd "${1:?the folder of the published swarm}" && pwd):$PATH
out=$(mkdir -p "${2:?the output folder}" && cd "$2" && pwd)

home=$(mktemp -d /tmp/fixture.XXXX)
export XDG_STATE_HOME=$home/state XDG_DATA_HOME=$home/data XDG_RUNTIME_DIR=$home/run SWARM_AGENT=alpha
mkdir -m 700 "$XDG_RUNTIME_DIR"
state=$XDG_STATE_HOME/swarm/alpha
cd "$home"
started=()
cleanup() {
  kill -9 "${started[@]}" 2>/dev/null || true
  chattr -R -S "$home" 2>/dev/null || true
  rm -rf "$home"
}
trap cleanup EXIT

until_true() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done; tail -n 5 ./*.log >&2; echo "timed out: $*" >&2; exit 1; }
shows() { local text=$1; shift; swarm "$@" --output json | grep -qi "$text"; }
start() {
  local name=$1; shift
  swarm agent start --name "$name" --port 0 --set plugins.0=shell --set plugins.1=noop "$@" >"$name.log" 2>&1 &
  started+=($!)
  until_true grep -q 'is ready at' "$name.log"
}
run() { swarm campaign run campaign.cs "${@:2}" -- "$1"; }

{
  echo 'using Swarm.Sdk;'
  echo 'await SampleCampaigns.Build(args[0], Environment.CurrentDirectory).DispatchAsync();'
  tail -n +2 "$here/SampleCampaigns.cs"
} >campaign.cs

start alpha --record "$home/alpha.recording"
started+=("$(cat "$state/broker/nats.pid")")
start beta --join "$(sed -n 's/.*is ready at \([^,]*\),.*/\1/p' alpha.log)" --secret-file "$state/swarm.secret"
until_true shows '"member"' agent list

swarm campaign plan campaign.cs -- completed
run completed
run every-method || true
run failed || true
swarm campaign retry failed
swarm campaign watch failed || true
swarm campaign list
swarm campaign show completed
swarm activity show completed/upper
swarm activity explain completed/upper
swarm activity logs completed/copy
swarm data get completed/upper/b.txt .
swarm data locate completed/upper/b.txt
swarm data put words.txt
swarm data transfers
swarm agent status
swarm agent list
swarm overlay show
swarm plugin list
swarm agent drain
swarm agent drain --resume

run canceled &
until_true shows '"running"' activity show canceled/sleeps
swarm campaign cancel canceled
wait $! || true
swarm agent stop beta
until_true shows '"left"' agent list

run half-done &
started+=($!)
until_true shows '"state": "running"' activity show half-done/second

mkdir expected
for campaign in completed failed canceled half-done; do
  swarm campaign show "$campaign" --output json >"expected/$campaign.json"
done
for activity in completed/{copy,upper,flaky} failed/{fails,skipped} canceled/{sleeps,never} half-done/first; do
  swarm activity show "$activity" --output json >"expected/${activity/\//.}.json"
done

# The agent dies while an activity runs. Its keys and its secret stay behind.
sleeping=$(pgrep -P "${started[0]}" | grep -vx "${started[1]}")
kill -9 "${started[0]}" "${started[1]}"
for group in $sleeping; do kill -9 -- "-$group" || true; done
mv "$state" state/alpha
tar -czf "$out/state.tar.gz" --owner=0 --group=0 --numeric-owner --exclude='*.key' --exclude=swarm.secret \
  --exclude=authority --exclude='nats.*' --exclude=port --exclude='*.pid' --exclude=work --exclude=runs \
  expected alpha.recording -C state alpha
if gzip -dc "$out/state.tar.gz" | grep -aq 'PRIVATE KEY'; then echo "the fixture holds a private key" >&2; exit 1; fi
