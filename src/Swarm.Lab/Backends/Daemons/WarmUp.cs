using Swarm.Lab.Nodes;
using Swarm.Sdk.Wire;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>
/// Runs a job on each agent and at each linked site before a run begins, so that its times do not include compilation.
/// </summary>
internal static class WarmUp
{
    private const string Campaign = "warm-up";
    private const string AtSite = "warm-up at ";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    /// <summary>Whether a job is one of these, which are left out of all results.</summary>
    internal static bool Has(string campaign, string job) =>
        campaign == Campaign || job.StartsWith(AtSite, StringComparison.Ordinal);

    internal static async Task RunAsync(
        IReadOnlyList<DeployedAgent> swarm, IEnumerable<string> linkedSites, CancellationToken cancellationToken)
    {
        ActivitySpec[] jobs =
        [
            .. swarm.Select(agent => JobOf(agent.Name, new Placement(agent.Name))),
            .. linkedSites.Select(site => JobOf(AtSite + site, new Placement { Site = site })),
        ];
        (_, string name, INode node) = swarm[0];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(Campaign), Campaign, jobs, []);
        await node.SubmitAsync(name, CampaignBytes.Encode(graph).ToArray(), []).WaitAsync(cancellationToken);
        SwarmProgress seen = new([], 0, 0);
        await Until.HoldsAsync(
            async () => (seen = await node.PollAsync(name, Campaign).WaitAsync(cancellationToken)).Ended > 0,
            s_limit,
            "a first job ends").ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (seen.Completed < jobs.Length)
        {
            throw new NodeException(
                $"Only {seen.Completed} of {jobs.Length} first jobs completed. Check the experiment's "
                + "'settings', and that the hosts have /bin/sh and the coreutils.");
        }
    }

    private static ActivitySpec JobOf(string name, Placement placement) => WitnessedJob.Wrap(new ActivitySpec
    {
        Name = name,
        Plugin = "noop",
        Placement = placement,
        Outputs = [new DataRef.Relative($"out-{placement.Agent ?? placement.Site}")],
    });
}
