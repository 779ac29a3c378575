using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Swarm.UnitTests.Analysis;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>An attempt's usage is shown against the automatic request that it got, or else the declared one.</summary>
public sealed class RequestCardTests
{
    private static readonly Resources s_declared = new(1000, 8L << 30);

    [Theory]
    [InlineData(0, "of 8 GiB requested")]
    [InlineData(2L << 30, "of 2 GiB requested")]
    public async Task After_its_end(long granted, string shown)
    {
        ScriptedCampaign campaign = new() { Granted = new(granted, 0) };
        campaign.Succeed(campaign.Add("work", s_declared), usage: new(0, 1L << 30));
        CampaignView view = new(campaign.Trace(ActivityState.Completed), isLinked: true);
        TracedActivity work = view.Trace.Activities[0];

        string html = await Html.RenderAsync<UsageCard>(
            new ActivityModel(view, work, work.Latest, new(null, ""), new(null, ""), null, null, FileCopies.Unknown));

        Assert.Contains(shown, html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task While_it_runs()
    {
        string automatic = await ChartAsync(s_declared, granted: 2L << 30);

        Assert.Equal(await ChartAsync(new(1000, 2L << 30), granted: 0), automatic);
        Assert.NotEqual(await ChartAsync(s_declared, granted: 0), automatic);

        static Task<string> ChartAsync(Resources needs, long granted)
        {
            UsageSample sample = new(0, 1_000_000, 1, 1L << 30) { GrantedMemoryBytes = granted };
            return Html.RenderAsync<SamplesCard>((1, needs, new Fetched<IReadOnlyList<UsageSample>>([sample], null)));
        }
    }
}
