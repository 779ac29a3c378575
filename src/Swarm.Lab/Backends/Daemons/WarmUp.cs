using Swarm.Lab.Nodes;
using Swarm.Sdk.Wire;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Runs a job on each agent before a run begins, so that its times do not include compilation.</summary>
internal static class WarmUp
{
    /// <summary>The campaign's id. It is left out of all results.</summary>
    internal const string Campaign = "warm-up";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    internal static async Task RunAsync(IReadOnlyList<DeployedAgent> swarm, CancellationToken cancellationToken)
    {
        ActivitySpec[] jobs =
        [
            .. swarm.Select(agent => WitnessedJob.Wrap(new ActivitySpec
            {
                Name = agent.Name,
                Plugin = "noop",
                Placement = new Placement(agent.Name),
                Outputs = [new DataRef.Relative($"out-{agent.Name}")],
            })),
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
                $"Only {seen.Completed} of {jobs.Length} agents completed a first job. Check the experiment's "
                + "'settings', and that the hosts have /bin/sh and the coreutils.");
        }
    }
}
