using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The analysis suggests the command that started the campaign.</summary>
[Trait("Tier", "Full")]
public sealed class SuggestedResumeTests
{
    [RequiresTool("nats-server")]
    public async Task The_next_step_has_the_recorded_options()
    {
        const string Line = "swarm campaign run x.cs --api-token '***' --results out";
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("failing") { Launch = new LaunchRequest { CommandLine = Line } };
        campaign.Step("fit").Bash("false");
        using CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;

        CampaignTrace trace = await client.ReadTraceAsync(run.Id, default);
        CampaignAnalysis analysis =
            CampaignAnalyzer.Analyze(trace, await client.ReadAnalysisContextAsync(trace, default));

        Assert.Equal($"{Line} --resume {run.Id}", Assert.Single(analysis.Findings).NextSteps[^1].Command);
    }
}
