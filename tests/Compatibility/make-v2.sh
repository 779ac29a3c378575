#!/usr/bin/env bash
# Makes state.tar.gz of 0.2.0 with that release's own binary. See README.md.
#
#   tests/Compatibility/make-v2.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
published=$(cd "${1:?the folder of the published swarm}" && pwd)
PATH=$published:$PATH
out=$(mkdir -p "${2:?the output folder}" && cd "$2" && pwd)

home=$(mktemp -d /tmp/fixture.XXXX)
export XDG_STATE_HOME=$home/state XDG_DATA_HOME=$home/data XDG_RUNTIME_DIR=$home/run SWARM_AGENT=alpha
mkdir -m 700 "$XDG_RUNTIME_DIR"
state=$XDG_STATE_HOME/swarm/alpha
cd "$home"
declare -A agents

# An agent's children are its broker and the process groups of its activities.
kill_agent() {
  local children child
  children=$(pgrep -P "${agents[$1]}" || true)
  kill -9 "${agents[$1]}" 2>/dev/null || true
  for child in $children; do kill -9 -- "-$child" 2>/dev/null || kill -9 "$child" 2>/dev/null || true; done
  unset "agents[$1]"
}
cleanup() {
  for name in "${!agents[@]}"; do kill_agent "$name"; done
  chattr -R -S "$home" 2>/dev/null || true
  rm -rf "$home"
}
trap cleanup EXIT

until_true() {
  local end=$((SECONDS + 60))
  while [ "$SECONDS" -lt "$end" ]; do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.5
  done
  tail -n 5 ./*.log >&2
  echo "timed out: $*" >&2
  exit 1
}
shows() { swarm "${@:2}" --output json | grep -i "$1"; }
start() {
  cat >"$1.yaml" <<END
name: $1
port: 0
plugins: [shell, noop, expand]
cores: 4
allow: [{owners: ['@founder', '*@lab', '*@hpc']}]
pool.retention: "00:00:00"
END
  swarm agent start --config "$1.yaml" "${@:2}" >"$1.log" 2>&1 &
  agents[$1]=$!
  until_true grep 'is ready at' "$1.log"
}
stop() {
  swarm agent stop "$1"
  wait "${agents[$1]}"
  unset "agents[$1]"
}
run() { swarm campaign run campaign.cs --id "$1" "${@:2}" -- "$1"; }
expect() {
  local words=$*
  swarm "$@" --output json >"expected/${words//\//+}.json"
}

cat >campaign.cs <<'END'
using Swarm.Sdk;

Campaign campaign = new(args[0]);
switch (args[0])
{
    case "completed" or "deleted" or "tail":
        Activity words = campaign.Bash("words", $"echo {args[0]} data opens").Stdout("a.txt");
        campaign.Bash("upper", "tr a-z A-Z < a.txt").Reads(words.Output).Stdout("b.txt");
        break;
    case "failed":
        Activity fails = campaign.Bash("fails", "[ $SWARM_ATTEMPT = 1 ] && echo broken >&2 && exit 3; echo mended")
            .Stdout("c.txt");
        campaign.Bash("reader", "cat c.txt c.txt").Reads(fails.Output).Stdout("d.txt");
        break;
    case "across" or "guest":
        Activity remote = campaign.Bash("remote", "echo ran on $SWARM_AGENT").Stdout("e.txt")
            .On(args[0] == "across" ? "site:hpc" : "site:lab");
        campaign.Bash("back", "cat e.txt").Reads(remote.Output).Stdout("f.txt").StayAtSite();
        break;
    case "review":
        Activity draft = campaign.Bash("draft", "echo draft").Stdout("draft.txt");
        campaign.Bash("publish", "cat draft.txt; echo approved").Reads(draft.Output).Stdout("final.txt")
            .After(campaign.Approval("sign").After(draft));
        break;
    case "growing":
        Activity list = campaign.Bash("list", "seq 2 4").Stdout("list.txt");
        Activity squares = campaign.ForEachLine("square", list.Output["list.txt"], (body, line) =>
            body.Bash("of", $"n={line.Text}; [ $n.$SWARM_ATTEMPT = 3.1 ] && sleep 600; echo $((n * n))").Stdout("n"));
        Activity all = campaign.Bash("all", "cat squares/*/n").Reads(squares.Output.As("squares")).Stdout("all.txt");

        // This generator has not run when the agent is killed.
        campaign.ForEachLine("double", all.Output["all.txt"], (body, line) =>
            body.Bash("of", $"n={line.Text}; echo $((2 * n))").Stdout("n"));
        break;
}

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
END

# 'swarm trigger add' allows ten years at most. The control API takes a later expiry: the year 2200.
mkdir trigger
cat >trigger/add.csproj <<END
<Project Sdk="Microsoft.NET.Sdk.Web">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
  <ItemGroup>
    <Reference Include="$published/Swarm.Model.dll;$published/Swarm.Protocol.dll;$published/Google.Protobuf.dll" />
    <Reference Include="$published/Grpc.Core.Api.dll;$published/Grpc.Net.Client.dll" />
  </ItemGroup>
</Project>
END
cat >trigger/add.cs <<'END'
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Net.Client;
using Swarm.Model;
using V1 = Swarm.Protocol.V1;

ActivitySpec size = new()
{
    Name = "size",
    Plugin = "shell",
    Arguments = ["/bin/sh", "-c", "wc -c < input > size.txt"],
    Inputs = [new(new DataRef.Uri("local", "/.swarm/trigger/input"), "input")],
    Outputs = [DataRef.Parse("size.txt")],
};
CampaignGraph template = CampaignGraph.Create(CampaignId.Parse("template"), "measure", [size], []);
V1.TriggerDefinition definition = new()
{
    Campaign = ByteString.CopyFrom(Swarm.Protocol.CampaignCodec.Encode(template).Span),
    Terms = new()
    {
        Name = "frames", Folder = "alpha://in", Pattern = "*.tif", ExpiresMicros = 7_258_118_400_000_000,
        Concurrency = 3, RateCount = 500, RateMicros = 3_600_000_000,
        BatchSize = 1, BatchWaitMicros = 60_000_000, SettleMicros = 100_000,
    },
};
using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
socket.Connect(new UnixDomainSocketEndPoint(args[0]));
using GrpcChannel channel = GrpcChannel.ForAddress("http://localhost", new()
{
    HttpHandler = new SocketsHttpHandler { ConnectCallback = (_, _) => new(new NetworkStream(socket)) },
});
new V1.Control.ControlClient(channel).AddTrigger(new() { Definition = definition.ToByteString() });
END
dotnet build trigger -nologo -v quiet -o trigger/out

start alpha
run completed
run failed || true
run deleted
swarm policy set weighted --weights makespan=3,waiting=2,fairness=1

mkdir "$state/data/in"
dotnet trigger/out/add.dll "$XDG_RUNTIME_DIR/swarm/alpha.sock"

# Whole seconds survive every tar, and the mark of a fired file covers its modification time.
for number in 1 2; do
  echo "old $number" >frame
  touch -d "@$((1700000000 + number))" frame
  mv frame "$state/data/in/old-$number.tif"
  until_true shows "\"started\": $number" trigger list
  swarm campaign watch last
done

# The fixture's site invites, so that it never dials an address of the machine that a test runs on.
start node
swarm site invite hpc --as lab --cores 3 --per-hour 77 --input-mib 55 | swarm site link - --cores 2 --agent node
run across
run guest --agent node
stop node
swarm site set hpc --reclaim-after 2s
until_true shows reclaimed site list

swarm pool checkpoint
swarm campaign delete deleted
swarm pool checkpoint
until_true grep 'trimmed the log' alpha.log
stop alpha
start alpha --record "$home/alpha.recording"

run review --detach
run growing --detach
until_true shows 'activity approve' activity show review/sign
until_true shows '"state": "running"' activity show growing/square.of.2
for done in 1 3; do until_true shows '"state": "completed"' activity show "growing/square.of.$done"; done
swarm pool checkpoint
until_true grep 'trimmed the log' alpha.log
run tail

mkdir expected
for campaign in $(swarm campaign list --output quiet | grep -vx growing); do expect campaign show "$campaign"; done
for activity in completed/upper failed/fails across/remote review/sign growing/square.of.1 tail/upper; do
  expect activity show "$activity"
done
expect data lineage completed/upper/b.txt
expect trigger list
expect policy show
expect site list
swarm pool status --output json >pool.json
swarm pool backup backup.tar

cat >experiment.yaml <<'END'
name: One kill
agents: {count: 4, cores: 1}
workload: {jobs: 8, rate: 2, duration: 1s}
faults: [{at: 2s, kind: kill, agents: 1, for: 5s}]
seeds: 2
END
swarm lab run experiment.yaml --to lab

# The agent dies while an activity runs. Its keys, its secret and the broker's users stay behind.
kill_agent alpha
mv "$state" state/alpha
tar -czf "$out/state.tar.gz" --owner=0 --group=0 --numeric-owner --exclude='*.key' --exclude=swarm.secret \
  --exclude=authority --exclude='nats.*' --exclude=users.jsonl --exclude=broker.log --exclude=ports --exclude=port \
  --exclude='*.pid' --exclude=alpha/data/.swarm/work --exclude=alpha/data/.swarm/runs --exclude=seeds \
  expected pool.json backup.tar alpha.recording experiment.yaml lab -C state alpha
if [ "$(gzip -dc "$out/state.tar.gz" | grep -ac 'PRIVATE KEY')" != 0 ]; then
  echo "the fixture holds a private key" >&2
  exit 1
fi
