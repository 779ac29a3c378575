using Grpc.Core;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Clients get the files and empty folders of outputs and of folders at agents.</summary>
public sealed class LocateFolderTests
{
    [RequiresTool("nats-server")]
    public async Task Folders_are_listed_with_their_empty_folders_apart_from_their_files()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph([], Orders.Sh("make", "mkdir -p d/empty; echo 1 > d/f") with
        {
            Placement = new("alpha"),
            OutputPatterns = [new Model.OutputPattern("?")],
        });
        string raw = Path.Combine(swarm["alpha"].Options.Fabric.Root, "d");
        Directory.CreateDirectory(Path.Combine(raw, "empty"));
        await File.WriteAllTextAsync(Path.Combine(raw, "f"), "in place");
        await swarm["alpha"].RunAsync(graph);
        await swarm["beta"].WaitForEndAsync(graph.Id);

        foreach (LiveAgent agent in swarm.Agents)
        {
            foreach (string reference in new[] { $"{graph.Id}/make", "alpha://d" })
            {
                LocateReply located = await agent.Client.LocateAsync(new LocateRequest { Reference = reference });
                Protocol.V1.OutputFile file = Assert.Single(located.Files);
                using AsyncServerStreamingCall<FetchChunk> fetch = agent.Client.Fetch(
                    new FetchRequest { Reference = Protocol.ModelCodec.Decode(file.Digest).ToString() });

                Assert.Equal(("d/f", "d/empty"), (file.Path, Assert.Single(located.EmptyDirectories)));
                Assert.Equal(
                    (int)file.SizeBytes,
                    (await fetch.ResponseStream.ReadAllAsync().ToListAsync()).Sum(chunk => chunk.Content.Length));
            }

            ShowCampaignReply shown = await agent.ShowAsync(new ShowCampaignRequest { Campaign = graph.Id.Text });
            Assert.Equal("d/f", Assert.Single(shown.Published).Reference);
        }
    }
}
