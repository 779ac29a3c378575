using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation;

/// <summary>Makes campaigns from a seed.</summary>
internal static class Workload
{
    private const int LongestMillis = 1_200;
    private const int LimitMillis = 5_000;

    /// <summary>A random DAG in which some activities read the outputs of others.</summary>
    internal static LogEntry.CampaignSubmitted Draw(Rng rng, int number, int activities)
    {
        int mostParents = 1 + (int)rng.Below(3);
        List<ActivitySpec> specs = [];
        for (int i = 0; i < activities; i++)
        {
            specs.Add(DrawActivity(rng, i, mostParents));
        }

        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse($"c{number}"), $"campaign {number}", specs, []);
        return new LogEntry.CampaignSubmitted(graph, Digest.Of([(byte)number]));
    }

    /// <summary>Gives most activities a lease about as long as a fault, so that some end and some do not.</summary>
    internal static LogEntry.CampaignSubmitted WithLeases(LogEntry.CampaignSubmitted campaign, Rng rng) => campaign with
    {
        Graph = campaign.Graph.With(
        [
            .. campaign.Graph.Activities.Select(
                spec => rng.Below(5) == 0 ? spec : spec with { Lease = TimeSpan.FromSeconds(rng.Below(20)) }),
        ]),
    };

    /// <summary>Independent activities of equal length.</summary>
    internal static LogEntry.CampaignSubmitted Bag(int number, int activities, SimBag bag)
    {
        ActivitySpec[] specs =
        [
            .. Enumerable.Range(0, activities).Select(i => new ActivitySpec
            {
                Name = $"a{i}",
                Plugin = "noop",
                Outputs = [new DataRef.Relative($"xa{i}")],
                Placement = bag.Placement,
                Retries = 1000,
                ExpectedTime = TimeSpan.FromMilliseconds(bag.Millis),
                TimeLimit = TimeSpan.FromMilliseconds(bag.LimitMillis),
            }),
        ];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse($"bag{number}"), "a bag", specs, []);
        return new LogEntry.CampaignSubmitted(graph, Digest.Of(BitConverter.GetBytes(number)));
    }

    private static ActivitySpec DrawActivity(Rng rng, int index, int mostParents)
    {
        List<ActivityInput> inputs = [];
        List<string> after = [];
        long parents = index == 0 ? 0 : rng.Below(mostParents + 1);
        for (int edge = 0; edge < parents; edge++)
        {
            string parent = $"a{rng.Below(index)}";
            if (rng.Below(2) == 0)
            {
                after.Add(parent);
            }
            else if (!inputs.Exists(input => input.Name == parent))
            {
                inputs.Add(new ActivityInput(new DataRef.Output(parent, "x" + parent), parent));
            }
        }

        return new ActivitySpec
        {
            Name = $"a{index}",
            Plugin = "noop",
            Inputs = inputs,
            After = after,
            Outputs = [new DataRef.Relative($"xa{index}")],
            Resources = new Resources(rng.Below(4) == 0 ? 500 : 1000, rng.Below(4) == 0 ? 200L << 20 : 0),
            Retries = 1000,
            ExpectedTime = TimeSpan.FromMilliseconds(rng.Below(LongestMillis)),
            TimeLimit = TimeSpan.FromMilliseconds(LimitMillis),
        };
    }
}
