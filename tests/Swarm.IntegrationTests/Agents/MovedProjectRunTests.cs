using Swarm.Sdk;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A resume follows the user's files to another folder, and does not mistake other files for them.</summary>
[Trait("Tier", "Full")]
public sealed class MovedProjectRunTests
{
    [RequiresTool("nats-server")]
    public async Task A_moved_file_is_reused_and_another_of_its_size_and_time_is_not()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        foreach ((bool isLocal, int sizeBytes) in new[] { (false, 1), (true, 2), (true, (256 << 20) + 1) })
        {
            string root = $"{swarm["alpha"].Options.Fabric.Root}/{sizeBytes}";
            Write($"{root}/one", 'a', sizeBytes);
            Write($"{root}/other", 'b', sizeBytes);

            Assert.Equal("a", await RunAsync("one"));
            Directory.Move($"{root}/one", $"{root}/two");
            Assert.Equal("a", await RunAsync("two"));
            Assert.Equal("ab", await RunAsync("other"));

            async Task<string> RunAsync(string project)
            {
                Campaign campaign = new($"moved-{sizeBytes}") { Launch = new() { IsLocal = isLocal } };
                UserFile reads = new($"{root}/{project}/reads");
                campaign.Step("first").Bash($"head -c 1 {reads} | tee -a {root}/runs > {Out("x")}");
                CampaignRun run = await campaign.Resume().DispatchAsync(client);
                Assert.True((await run.Completion).Succeeded);
                return await File.ReadAllTextAsync($"{root}/runs");
            }
        }
    }

    private static void Write(string folder, char first, int sizeBytes)
    {
        Directory.CreateDirectory(folder);
        using (FileStream file = File.Create($"{folder}/reads"))
        {
            file.WriteByte((byte)first);
            file.SetLength(sizeBytes);
        }

        File.SetLastWriteTimeUtc($"{folder}/reads", DateTime.UnixEpoch.AddYears(50));
    }
}
