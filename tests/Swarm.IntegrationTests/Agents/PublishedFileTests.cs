using System.Text;
using Grpc.Core;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Agents.ArchiveScenario;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Outputs that have left the content store are served from their published files, if unchanged.</summary>
[Trait("Run", "CI")]
public sealed class PublishedFileTests
{
    // Too many files to be listed in the log.
    private const string Many = "mkdir out out/empty; for i in $(seq 30); do echo file $i > out/$i; done";

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Only_unchanged_files_are_located_and_fetched_after_the_store_has_lost_them()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        await beta.RunAsync(Graph(
            "made",
            Step("many", Many),
            Step("large", "head -c 2000000 /dev/zero > out"),
            Orders.Sh("named", "echo named > ../../out/named", "alpha://results/named") with
            {
                Placement = new("alpha"),
            }));
        await alpha.WaitForEndAsync(CampaignId.Parse("made"));
        EmptyStore(alpha);
        ChangeUnnoticeably(PathAt(alpha, "campaigns/made/many/out/2"));
        File.Delete(PathAt(alpha, "campaigns/made/many/out/3"));

        Assert.Equal(["out/2", "out/3"], await WithoutHolderAsync(beta, "made/many"));
        Assert.Equal(["out/2", "out/3"], await WithoutHolderAsync(alpha, "made/many"));
        Assert.Equal("file 1\n", await FetchAsync(beta, "made/many/out/1"));
        Assert.Equal("named\n", await FetchAsync(alpha, "made/named"));
        Assert.Equal(new string('\0', 2_000_000), await FetchAsync(beta, "made/large"));

        // Also one that was intact when it was last located.
        ChangeUnnoticeably(PathAt(alpha, "campaigns/made/many/out/4"));
        Assert.Equal(["out/2", "out/3", "out/4"], await WithoutHolderAsync(beta, "made/many"));
        await Task.WhenAll(swarm.Agents.Select(
            agent => Assert.ThrowsAsync<RpcException>(() => FetchAsync(agent, "made/many/out/4"))));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_evicted_result_of_an_archived_campaign_is_resumed_and_read_on_another_agent()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("beta");
        LiveAgent alpha = await swarm.AddAsync("alpha", fabric => fabric with { ContentMaxBytes = 100_000 });
        ActivitySpec make = Step("make", "umask 077; head -c 60000 /dev/urandom > out");
        Digest made = (await alpha.RunAsync(Graph("first", make))).Activity(0).Outputs!.Files![0].Digest;
        await swarm.SnapshotAsync();
        await alpha.RunAsync(Graph("other", Step("fill", "head -c 60000 /dev/urandom > out")));
        Assert.False(alpha.Holds(made));

        ActivitySpec read = Step("read", "sha256sum < in > out") with
        {
            Placement = new("beta"),
            Inputs = [new ActivityInput(new DataRef.Output("make", "out"), "in")],
        };
        CampaignQueries resumed = await swarm["beta"].RunAsync(CampaignGraph.Create(
            CampaignId.Parse("second"), "again", [make, read], [], new() { ResumeFrom = CampaignId.Parse("first") }));

        Assert.Equal(ActivityState.Completed, resumed.State);
        Assert.Equal($"{made}  -\n", swarm["beta"].Read("campaigns/second/read/out"));
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode(PathAt(alpha, "campaigns/second/make/out")));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Readers_get_published_files_from_an_agent_that_has_lost_all_its_internal_data()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("beta", "alpha");
        string root = swarm["alpha"].Options.Fabric.Root;
        string gate = Path.Combine(root, "gate");
        ActivitySpec wait = Step("wait", $"until [ -e {gate} ]; do sleep 0.05; done; : > out") with
        {
            Placement = new("beta"),
        };
        CampaignGraph graph = Graph("lost", Step("many", Many), Step("one", "echo 1 > out"), wait, Reader("beta"));
        await swarm["beta"].SubmitAsync(graph);
        await Until.HoldsAsync(
            () => swarm["beta"].QueryAsync(core => core.Queries.HeaderOf(graph.Id)!.Completed == 2), Limit, "both");
        await swarm.CrashAsync("alpha");
        Directory.Delete(Path.Combine(root, ".swarm"), recursive: true);
        await swarm.AddAsync("alpha");

        await File.WriteAllTextAsync(gate, "");
        CampaignQueries ended = await swarm["beta"].WaitForEndAsync(graph.Id);

        Assert.Equal("file 30\n1\n", swarm["beta"].Read("campaigns/lost/read/out"));
        Assert.All([0, 1, 3], index => Assert.Equal(Attempt.First, ended.Activity(index).Attempt));

        static ActivitySpec Reader(string agent) => Step("read", "test -d many/empty && cat many/30 one > out") with
        {
            Placement = new(agent),
            Inputs =
            [
                .. ((string[])["many", "one", "wait"]).Select(
                    name => new ActivityInput(new DataRef.Output(name, "out"), name)),
            ],
        };
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_large_file_that_was_changed_under_its_seal_is_made_again()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        ActivitySpec make = Step("make", "yes | head -c 2000000 > out");
        await alpha.RunAsync(Graph("first", make));
        EmptyStore(alpha);
        ChangeUnnoticeably(PathAt(alpha, "campaigns/first/make/out"));

        CampaignQueries resumed = await alpha.RunAsync(CampaignGraph.Create(
            CampaignId.Parse("second"), "again", [make], [], new() { ResumeFrom = CampaignId.Parse("first") }));

        Assert.Equal("no agent holds its outputs any more", resumed.Activity(0).RerunReason);
        Assert.DoesNotContain('Y', alpha.Read("campaigns/second/make/out")!);
    }

    private static string PathAt(LiveAgent agent, string path) => Path.Combine(agent.Options.Fabric.Root, path);

    private static void EmptyStore(LiveAgent agent) =>
        Array.ForEach(Directory.GetFiles(agent.Store.Folders.Content, "*", SearchOption.AllDirectories), File.Delete);

    // The size, the mode and the modification time stay.
    private static void ChangeUnnoticeably(string path)
    {
        (DateTime written, UnixFileMode mode) = (File.GetLastWriteTimeUtc(path), File.GetUnixFileMode(path));
        File.SetUnixFileMode(path, mode | UnixFileMode.UserWrite);
        File.WriteAllText(path, File.ReadAllText(path).ToUpperInvariant());
        File.SetUnixFileMode(path, mode);
        File.SetLastWriteTimeUtc(path, written);
    }

    private static async Task<IEnumerable<string>> WithoutHolderAsync(LiveAgent agent, string reference)
    {
        V1.LocateReply found = await agent.Client.LocateAsync(new() { Reference = reference });
        Assert.Equal(30, found.Files.Count);
        return found.Files.Where(file => !found.Locations.Any(copy => copy.Digest.Equals(file.Digest)))
            .Select(file => file.Path);
    }

    private static async Task<string> FetchAsync(LiveAgent agent, string reference)
    {
        using AsyncServerStreamingCall<V1.FetchChunk> call = agent.Client.Fetch(new() { Reference = reference });
        List<V1.FetchChunk> chunks = await call.ResponseStream.ReadAllAsync().ToListAsync();
        return Encoding.UTF8.GetString([.. chunks.SelectMany(chunk => chunk.Content)]);
    }
}
