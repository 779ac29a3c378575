using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Listing a campaign's files costs as much as there are activities and pages.</summary>
public sealed class OutputPageTests
{
    [Fact]
    public void A_cursor_gives_the_same_pages_without_visiting_earlier_activities()
    {
        const int Activities = 40;
        LogBuilder log = new();
        log.Found("a");
        ActivitySpec spec = new() { Name = "t", Plugin = "noop", Outputs = [DataRef.Parse("out")] };
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"), "c", [.. Enumerable.Range(0, Activities).Select(i => spec with { Name = $"t{i}" })],
            [], new CampaignSettings());
        log.Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        for (int i = 0; i < Activities; i++)
        {
            log.Run(graph, i, new ActivityOutcome.Succeeded(new(Digest.Of([2]), 750, 0, null), RunFigures.None));
        }

        CampaignQueries campaign = new(log.State.Ledger.Find(graph.Id)!);
        (int visits, int pages) = (0, 0);
        for (OutputPage? page = null; page is not { Next: 0 }; pages++)
        {
            int skip = page?.Next ?? 0;
            page = OutputPageReader.Choose(campaign, _ => ++visits > 0, skip, page?.Cursor);

            Assert.Equal(1000, page.Slices.Sum(slice => slice.Take));
            Assert.Equal(OutputPageReader.Choose(campaign, _ => true, skip, null).Slices, page.Slices);
        }

        Assert.Equal(30, pages);
        Assert.InRange(visits, Activities, Activities + pages);
    }
}
