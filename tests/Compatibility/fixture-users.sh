# shellcheck shell=bash
# The steps that fill a swarm of 'swarm init' with everything that 0.4.0 stores.

# shellcheck source=tests/Compatibility/fixture-pipelines.sh
source "$(dirname "${BASH_SOURCE[0]}")/fixture-pipelines.sh"
umask 022

mkdir -p init/expected
cat >init/files.cs <<'END'
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var user = args[0];
var c = new Campaign($"of-{user}");
var notes = new UserFile($"{user}.txt");
c.Step("shout").Bash($"tr a-z A-Z < {notes} > {Result("loud.txt")}");
c.Bash("publish", $"echo published by {user} > {user}.txt").Writes($"first://shared/{user}.txt");
await c.DispatchAsync();
END

cat >init/functions.cs <<'END'
using Swarm.Sdk;

var c = new Campaign("functions");
var offset = 7;
var fits = c.Step("fit").Map([1, 2, 3], rate => new Fit(rate, Math.Abs(rate - 2)));
var grid = c.Step("grid").Call(() => Enumerable.Repeat(0.5, 100_000).ToArray());
var hold = c.Bash("hold", "[ $SWARM_ATTEMPT != 1 ] || sleep 600").After(grid.Activity);
c.Step("best").Call(() => fits.Value.MinBy(fit => fit.Loss)!.Rate + grid.Value.Sum() + offset)
    .Configure(call => call.After(hold));
await c.DispatchAsync();

record Fit(int Rate, double Loss);
END

# An activity tries once more at the end of its wait, so this one can succeed at any later date.
cat >init/long.cs <<'END'
using Swarm.Sdk;

var c = new Campaign(args[0]);
_ = args[0] == "waiting"
    ? c.Bash("write", "grep free disk || { echo 'No space left on device' >&2; exit 1; }")
        .Reads(new Input("first://disk")).Stdout("out.txt").WaitsUpTo(TimeSpan.FromDays(30))
    : c.Bash("sleep", "echo attempt $SWARM_ATTEMPT; [ $SWARM_ATTEMPT != 1 ] || sleep 600")
        .Stdout("out.txt").Lease(TimeSpan.FromHours(2));
await c.DispatchAsync();
END

# The colleague's computer has no agent.
as_ann() {
  env -u SWARM_AGENT XDG_DATA_HOME="$home/ann/data" XDG_STATE_HOME="$home/ann/state" XDG_RUNTIME_DIR="$home/ann" \
    swarm "$@"
}

# Each user has a result, a file that was bundled, a file that was uploaded, and a published file.
add_files() {
  local user=$1
  echo "notes of $user" >"$user.txt"
  echo "upload of $user" >upload
  "$2" campaign run files.cs --id "of-$user" -- "$user"
  "$2" data put upload --output quiet >"upload-of-$user"
  expect campaign show "of-$user"
  expect activity show "of-$user/publish"
}

# A second swarm, which has a CA and users.
fill_first() {
  local -x SWARM_AGENT=first XDG_DATA_HOME=$home/operator
  local folder=$XDG_STATE_HOME/swarm/first
  cd init
  swarm init --name first --port 0 --set listen=127.0.0.1 --set cores=4 --accept-data-loss
  agents["first"]=$(awk 'NR == 1 { print $1 }' "$folder/agent.pid")
  mkdir -m 700 "$home/ann"
  swarm invite ann --user | as_ann join
  add_files operator swarm
  add_files ann as_ann

  swarm campaign run functions.cs --id functions --detach
  echo full >"$folder/data/disk"
  swarm campaign run long.cs --id waiting --detach -- waiting
  swarm campaign run long.cs --id kept --detach -- kept
  until_true shows '"state": "running"' activity show functions/hold
  for rate in 1 2 3; do until_true shows '"state": "completed"' activity show "functions/fit-$rate"; done
  until_true shows '"remedy"' campaign show waiting
  until_true shows '"state": "running"' activity show kept/sleep
  until_true pgrep -P "${agents[first]}" -f __keeper
  swarm pool checkpoint
  expect activity show functions/grid

  kill_agent first
  cd ..
  mv "$folder" first
}
