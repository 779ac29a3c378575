using Swarm.Sdk;

namespace Swarm.Benchmarks.Activities;

/// <summary>A kind of independent activity.</summary>
/// <param name="Name">Its name in metrics, and for peers.py.</param>
/// <param name="Add">Adds one of the given name to a campaign.</param>
internal sealed record Workload(string Name, Action<Campaign, string> Add)
{
    internal static Workload Noop { get; } = new("noop", (campaign, name) => campaign.Noop(name));

    internal static Workload True { get; } =
        new("true", (campaign, name) => campaign.Step(name).Run("/bin/true").InStep("work"));

    internal Campaign CampaignOf(int count)
    {
        Campaign campaign = new("bench");
        for (int i = 0; i < count; i++)
        {
            Add(campaign, $"a{i}");
        }

        return campaign;
    }
}
