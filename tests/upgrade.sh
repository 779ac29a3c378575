#!/usr/bin/env bash
# Upgrades three agents of the previous release one at a time, as docs/operators/upgrade.md says, under running work:
# a step on each agent, a detached program in mid-loop, and a trigger whose program has the old release's spelling.
#
# SWARM_PUBLISHED is the build to upgrade to (default: artifacts/swarm). It needs the git history.
set -euo pipefail
repository=$(realpath "$(dirname "$0")/..")
new=$(realpath "${SWARM_PUBLISHED:-$repository/artifacts/swarm}")
old=$("$repository/tests/previous-release.sh")
"$repository/scripts/install-nats.sh" "$repository/artifacts/tools/nats-2.15"
unset "${!SWARM_@}" XDG_RUNTIME_DIR

work=$(mktemp -d)
export XDG_STATE_HOME=$work/state XDG_CONFIG_HOME=$work/config XDG_CACHE_HOME=$work/cache SWARM_AGENT=a
PATH=$repository/artifacts/tools/nats-2.15:$PATH
finish() {
  [ $? = 0 ] || { tail -n 15 "$work"/state/swarm/*/agent.log; echo FAILED; } || true
  for name in c b a; do "$new/swarm" agent stop "$name" --now >/dev/null 2>&1 || true; done
  rm -rf "$work"
}
trap finish EXIT
cd "$work"

eventually() {
  local end=$((SECONDS + 240))
  until "$@"; do
    [ $SECONDS -lt $end ] || { echo "not within 4 minutes: $*"; return 1; }
    sleep 0.2
  done
}
install() { rm -rf "hosts/$1.new" && cp -a "$2" "hosts/$1.new" && rm -rf "hosts/$1" && mv "hosts/$1.new" "hosts/$1"; }
has_lines() { [ "$(wc -l <"$1")" -ge "$2" ]; }
has_protocol() { "$new/swarm" agent status -o json | grep -Eq "\"protocol\w*\": *$1\b"; }
fire() {
  echo "$1" >"state/swarm/a/data/in/$1"
  eventually grep -qx "$1" fired
}

mkdir hosts held loop watch
touch starts rounds fired
for name in a b c; do install $name "$old"; done
start=(agent start --port 0 --accept-data-loss --detach --set cores=3)
hosts/a/swarm "${start[@]}" --name a
address=$(sed -n 's/.* is ready at \([0-9.:]*\),.*/\1/p' state/swarm/a/agent.log)
for name in b c; do
  hosts/$name/swarm "${start[@]}" --name $name --join "$address" --secret-file state/swarm/a/swarm.secret
done

cat >held/campaign.cs <<END
var c = new Swarm.Sdk.Campaign("held");
foreach (string agent in new[] { "a", "b", "c" })
{
    c.Bash(agent, \$"echo {agent} >> $work/starts; until [ -e $work/upgraded ]; do sleep 0.2; done").On(agent);
}
await c.DispatchAsync();
END
cat >loop/campaign.cs <<END
var c = new Swarm.Sdk.Campaign("loop");
for (int round = 1; ; round++)
{
    var step = c.Step("round", round).Bash(\$"echo {round} >> $work/rounds; sleep 0.3; ls $work > seen").Writes("seen");
    if ((await step.AtMostOnce().Output.ReadTextAsync()).Contains("upgraded")) { break; }
}
END
cat >watch/campaign.cs <<END
var c = new Swarm.Sdk.Campaign("watch");
var read = c.Shell("read", \$"cat {Swarm.Sdk.Trigger.File}").Stdout("name");
c.Bash("note", \$"echo {(await read.Output.ReadTextAsync()).Trim()} >> $work/fired");
END
mkdir -p state/swarm/a/data/in
"$old/swarm" campaign run held/campaign.cs --id held --detach
"$old/swarm" campaign run loop/campaign.cs --id loop --detach
"$old/swarm" trigger add watch watch/campaign.cs --watch a://in --settle 100ms
eventually has_lines starts 3
fire before

# The agent with the broker is last.
for name in c b a; do
  has_protocol 24
  install $name "$new"
  hosts/$name/swarm agent restart $name
  eventually has_lines rounds $(($(wc -l <rounds) + 3))
  fire "after-$name"
done
eventually has_protocol 25
fire activated
touch upgraded

"$old/swarm" campaign watch held
"$new/swarm" campaign watch loop
diff <(printf '%s\n' a b c) <(sort starts)
diff <(seq "$(wc -l <rounds)") rounds
diff <(printf '%s\n' before after-c after-b after-a activated) fired
eventually "$new/swarm" status
echo "Passed: 3 steps, $(wc -l <rounds) rounds and 5 files ran once each."
