using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The content of a campaign file decides what runs.</summary>
[Trait("Tier", "Full")]
public sealed class CampaignFileTests
{
    private static readonly TimeSpan s_buildLimit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_file_that_is_older_than_its_last_build_is_compiled()
    {
        await using TestHome home = new();
        foreach (string name in (string[])["discarded", "restored"])
        {
            string file = home.File(
                "campaign.cs",
                $"var c = new Swarm.Sdk.Campaign(\"c\"); c.Noop(\"{name}\"); await c.DispatchAsync();");
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddDays(1));

            await using ChildProgram plan = home.Start(["campaign", "plan", file, "-o", "json"]);

            CommandResult result = await plan.WaitAsync(s_buildLimit);
            Assert.Contains($"\"{name}\"", result.AssertSuccess().Output, StringComparison.Ordinal);
        }
    }
}
