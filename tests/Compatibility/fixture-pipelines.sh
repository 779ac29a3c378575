# shellcheck shell=bash
# The steps that fill a swarm with everything that 0.3.0 stores.

# shellcheck source=tests/Compatibility/fixture-steps.sh
source "$(dirname "${BASH_SOURCE[0]}")/fixture-steps.sh"

cat >alpha.more.yaml <<END
workers:
  groups:
    - {name: large, cores: 8, start: [/bin/sh, -c, 'cp -p \$SWARM_TOKEN_FILE $home/large.token; echo released-node']}
    - {name: spare}
END

cat >bulky.cs <<'END'
Swarm.Sdk.Campaign campaign = new(args[0]);
campaign.Bash("fill", $"printf %150000s {args[0]}").Stdout("blanks");
await campaign.DispatchAsync();
END

# Only a worker has the cores for 'count'.
cat >pipeline.cs <<'END'
using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("gc");
var input = c.Parameter<UserFile>("input", "A sheet with the columns sample and reads");
var title = c.Parameter("title", "The first line of the report", "GC");

List<Activity> counts = [];
foreach (var row in c.ReadSheet(input))
{
    var s = row["sample"];
    var clean = c.Step("clean", s).Bash($"grep -Ex '[ACGT]+' {row.File("reads")} > {Result($"{s}/clean.txt")}");
    var count = c.Step("count", s).Bash($"""
        if [ $SWARM_CAMPAIGN.{s}.$SWARM_ATTEMPT = pipeline.lung.1 ]; then sleep 600; fi
        echo {s} $(tr -cd GC < {clean} | wc -c) > {Result($"{s}/gc.txt")}
        """).Needs(cores: 8);
    counts.Add(counts.Count == 0 ? count : count.After(counts[^1]));
}

c.Step("report").Bash($"(echo {title}; cat {counts.Survivors()}) > {Result("report.txt")}");
await c.DispatchAsync();
END
mkdir samples
printf 'sample,reads\nliver,liver.txt\nlung,lung.txt\n' >samples/sheet.csv
printf 'GGCA\nNNNN\n' >samples/liver.txt
printf 'NNNN\nATGC\n' >samples/lung.txt

# Either campaign alone exceeds the limit. They are the oldest, so the retention deletes no other in their place.
add_retention() {
  for name in pinned expired; do swarm campaign run bulky.cs --id "$name" -- "$name"; done
  swarm campaign pin pinned
  swarm campaign retention --max-size 100KiB --min-age 1s --yes
  until_true is_deleted expired
}
is_deleted() { [ "$(swarm campaign show "$1" >/dev/null || echo $?)" = 4 ]; }

# One set has fired, and the other lacks its marker.
add_data_sets() {
  mkdir "$state/data/sets" run-1 run-2
  add_trigger 'cat input/*.txt | wc -c > size.txt' '{"name": "runs", "folder": "alpha://sets", "pattern": "run-*",
    "sets": {"marker": "done.flag", "incompleteMicros": 3600000000}}'
  echo first | tee run-1/a.txt >run-1/b.txt
  echo second >run-2/a.txt
  touch -d @1700000000 run-?/*.txt run-1/done.flag
  mv run-? "$state/data/sets"
  until_true shows '"lastCampaign": "runs-1-' trigger list
  swarm campaign watch last
}

# The worker has counted one sample, and is busy with the other.
add_pipeline() {
  swarm worker token spare --owner ann --valid 3650d --to spare.token
  swarm campaign run pipeline.cs --id pipeline --detach --input samples/sheet.csv
  until_true test -s large.token
  swarm worker start --token-file large.token --cores 8 --scratch scratch >worker.log 2>&1 &
  agents["worker"]=$!
  until_true shows '"state": "running"' activity show pipeline/count-lung
  swarm data get pipeline results
}

fill_alpha() {
  start alpha
  add_retention
  add_history
  add_data_sets
  trim_and_restart
  add_pipeline
  add_unfinished
  save_reports
  expect campaign retention
  expect campaign source pipeline
  expect activity show pipeline/count-liver
  until_true test -s "$state/workers/core-hours.json"
  swarm worker list --output json >workers.json
}

reports+=(pipeline.cs samples results workers.json state/swarm/.dispatched)
