using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Local;

/// <summary>What keeps the local agent running: commands that use it, and campaigns that have work left.</summary>
internal static class LocalAgentUsage
{
    private const int NewestCampaigns = 10_000;

    /// <summary>Whether a command uses the agent. The caller holds the transition lock and is no user itself.</summary>
    internal static bool HasUsers(LocalFolder folder)
    {
        using FileLock? alone = FileLock.TryExclusive(folder.UsersLock);
        return alone is null;
    }

    /// <summary>The agent's status; null unless it runs and is ready.</summary>
    internal static async Task<AgentStatus?> ReadyStatusAsync(LocalFolder folder, CancellationToken cancellationToken)
    {
        if (folder.Process is not { } process || folder.Address is not { } address || !File.Exists(address.Socket))
        {
            return null;
        }

        try
        {
            using SwarmClient client = SwarmClient.Connect([address]);
            AgentStatus status = await client.StatusAsync(cancellationToken);
            return status is { State: "ready" or "draining" } && status.ProcessId == process.ProcessId ? status : null;
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    /// <summary>
    /// The ids of the campaigns that have not ended; null unless the agent runs and is ready. One that waits only for
    /// its absent program does not count, since the command that continues it starts the agent again.
    /// </summary>
    internal static async Task<IReadOnlyList<string>?> UnfinishedAsync(
        LocalFolder folder, CancellationToken cancellationToken)
    {
        if (await ReadyStatusAsync(folder, cancellationToken) is null || folder.Address is not { } address)
        {
            return null;
        }

        try
        {
            using SwarmClient client = SwarmClient.Connect([address]);
            IReadOnlyList<CampaignSummary> all = await client.ListCampaignsAsync(NewestCampaigns, cancellationToken);
            ActivityFilter active = new()
            {
                States = [ActivityState.Queued, ActivityState.Assigned, ActivityState.StagingIn, ActivityState.Running],
            };
            return await all.Where(campaign => campaign.Ended is null).ToAsyncEnumerable()
                .Where(async (campaign, token) => campaign.Program != ProgramState.Absent
                    || await client.ListActivitiesAsync(campaign.Id, active, token).AnyAsync(token))
                .Select(campaign => campaign.Id).ToListAsync(cancellationToken);
        }
        catch (SwarmException)
        {
            return null;
        }
    }
}
