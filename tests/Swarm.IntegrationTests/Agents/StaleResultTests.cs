using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A rerun sets aside or names the files of the run before it.</summary>
public sealed class StaleResultTests
{
    [RequiresTool("nats-server")]
    public async Task Only_unchanged_results_are_set_aside_and_the_rest_is_named()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        string results = folder.Below("out");
        List<string> warnings = [];

        await RunAsync("mkdir d/sub; echo 1 | tee d/kept d/edited d/sub/stale", "a b", Orders.Sh("gone", ">x", "x"));
        Assert.Empty(warnings);
        folder.Write("out/make/d/edited", "2\n");
        folder.Write("out/make/notes", "mine");
        folder.Write("out/unrelated/x", "");

        string second = await RunAsync("echo 2 | tee d/kept d/sub", "a");

        Assert.Equal(
            [
                $".swarm-old/{second}/make/d/sub/stale", ResultRecord.FileName,
                "gone/x", "make/d/edited", "make/d/kept", "make/d/sub", "make/notes", "unrelated/x",
            ],
            Directory.GetFiles(results, "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(results, path)).Order(StringComparer.Ordinal));
        Assert.Collection(
            warnings,
            published => Assert.StartsWith("an earlier run published 'alpha://shelf/b', which", published),
            moved => Assert.EndsWith($"/.swarm-old/{second}': 'make/d/sub/stale'", moved),
            left => Assert.EndsWith("of this run: 'gone/x', 'make/d/edited', 'make/notes'", left));
        Assert.Equal("", swarm["alpha"].Read("shelf/b"));

        folder.Write("flat/old", "");
        FlatDownload flat = new(client, second, folder.Below("flat"));
        await flat.FinishAsync(CancellationToken.None);
        Assert.EndsWith("of this run: 'old'", Assert.Single(flat.Warnings));

        async Task<string> RunAsync(string line, string shelved, params ActivitySpec[] others)
        {
            CampaignGraph graph = Orders.Graph(
                [],
                [
                    Orders.Sh("make", $"mkdir d; {line}", "d"),
                    Orders.Sh("send", $"cd ../../out; mkdir shelf; cd shelf; touch {shelved}", "alpha://shelf"),
                    Orders.Sh("check", "true").Reads("activity://send"),
                    .. others,
                ]);
            await swarm["alpha"].RunAsync(graph);
            CampaignSummary summary = await client.SummaryOfAsync(graph.Id.Text, CancellationToken.None);
            warnings.AddRange(await EarlierRuns.FindStalePublishedAsync(client, summary, CancellationToken.None));
            await new ResultDownload(client, results, warnings.AddRange)
                .SaveAsync(graph.Id.Text, OutputScope.Final, CancellationToken.None);
            return graph.Id.Text;
        }
    }
}
