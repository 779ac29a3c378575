# shellcheck shell=bash
# The steps that fill a swarm with everything that 0.2.0 stores. Later releases add their own steps between them.

# shellcheck source=tests/Compatibility/fixture-home.sh
source "$(dirname "${BASH_SOURCE[0]}")/fixture-home.sh"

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

cat >experiment.yaml <<'END'
name: One kill
agents: {count: 4, cores: 1}
workload: {jobs: 8, rate: 2, duration: 1s}
faults: [{at: 2s, kind: kill, agents: 1, for: 5s}]
seeds: 2
END

# 'swarm trigger add' allows ten years at most. The control API takes a later expiry: the year 2200.
mkdir trigger
cat >trigger/add.csproj <<END
<Project Sdk="Microsoft.NET.Sdk.Web">
  <PropertyGroup>
    <TargetFramework>net\$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
  </PropertyGroup>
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
    Arguments = ["/bin/sh", "-c", args[1]],
    Inputs = [new(new DataRef.Uri("local", "/.swarm/trigger/input"), "input")],
    Outputs = [DataRef.Parse("size.txt")],
};
CampaignGraph template = CampaignGraph.Create(CampaignId.Parse("template"), "measure", [size], []);
V1.TriggerDefinition definition = new()
{
    Campaign = ByteString.CopyFrom(Swarm.Protocol.CampaignCodec.Encode(template).Span),
    Terms = new(V1.TriggerTerms.Parser.ParseJson(args[2]))
    {
        ExpiresMicros = 7_258_118_400_000_000, Concurrency = 3, RateCount = 500, RateMicros = 3_600_000_000,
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

# Takes a script that makes size.txt from 'input', and the trigger's terms as JSON.
add_trigger() { dotnet trigger/out/add.dll "$XDG_RUNTIME_DIR/swarm/alpha.sock" "$@"; }

# Finished campaigns, a policy, a trigger and a linked site.
add_history() {
  run completed
  run failed || true
  run deleted
  swarm policy set weighted --weights makespan=3,waiting=2,fairness=1

  mkdir "$state/data/in"
  add_trigger 'wc -c < input > size.txt' '{"name": "frames", "folder": "alpha://in", "pattern": "*.tif"}'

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
}

# Moves the history to the archive, and starts the recording from a checkpoint.
trim_and_restart() {
  swarm pool checkpoint
  swarm campaign delete deleted
  swarm pool checkpoint
  until_true grep 'trimmed the log' alpha.log
  stop alpha
  start alpha --record "$home/alpha.recording"
}

# Unfinished campaigns in the last checkpoint, and a finished one after it.
add_unfinished() {
  run review --detach
  run growing --detach
  until_true shows 'activity approve' activity show review/sign
  until_true shows '"state": "running"' activity show growing/square.of.2
  for done in 1 3; do until_true shows '"state": "completed"' activity show "growing/square.of.$done"; done
  swarm pool checkpoint
  until_true grep 'trimmed the log' alpha.log
  run tail
}

# What the commands print, a backup, and the results of an experiment. Campaigns that will go on are not shown.
save_reports() {
  mkdir expected
  for campaign in $(swarm campaign list --output quiet | grep -vx -e growing -e pipeline); do
    expect campaign show "$campaign"
  done
  for activity in completed/upper failed/fails across/remote review/sign growing/square.of.1 tail/upper; do
    expect activity show "$activity"
  done
  expect data lineage completed/upper/b.txt
  expect trigger list
  expect policy show
  expect site list
  swarm pool status --output json >pool.json
  swarm pool backup backup.tar
  swarm lab run experiment.yaml --to lab
}

# shellcheck disable=SC2034  # the make scripts pack them
reports=(expected pool.json backup.tar alpha.recording experiment.yaml lab)
