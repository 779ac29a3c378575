using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Short steps do not pay for the size model. Allocations show that more exactly than times.</summary>
public sealed class SizeModelCostTests
{
    private const int Steps = 600;

    [Fact]
    public void The_model_is_not_fitted_anew_for_each_run() =>
        Assert.InRange(AllocatedFor(step => 1000 * (1 + (step % 40))) / (double)AllocatedFor(_ => 1000), 0, 1.3);

    private static long AllocatedFor(Func<int, long> sizeOf)
    {
        SoloSwarm solo = new(offers: new Resources(4000));
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"),
            "c",
            [
                .. Enumerable.Range(0, Steps).Select(i => new ActivitySpec
                {
                    Name = $"n{i}",
                    Plugin = "noop",
                    Inputs = [ActivityInput.Of(new DataRef.Relative($"f{i}"))],
                }),
            ],
            [
                .. Enumerable.Range(0, Steps)
                    .Select(i => new CarriedFile($"f{i}", sizeOf(i), Digest.Of(BitConverter.GetBytes(i)), false)),
            ]);
        solo.Append(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < Steps; i++)
        {
            solo.Pass(i < solo.Runs.Count ? 0 : 1_000_000);
            solo.EndAfter(solo.Runs[i], sizeOf(solo.Runs[i].Activity.Index) / 10);
        }

        solo.Pass(1_000_000);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
