using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Replicates content that is too large for the broker to a second agent before it is acknowledged as durable. The
/// digest determines the agent, so a repeated request finds the existing replica.
/// </summary>
internal sealed class UploadReplicator(
    LocalAgentInfo facts,
    ICoreReader reader,
    DataFabric fabric,
    DiskContentStore store,
    TimeProvider time,
    IBlobSource peers)
{
    private const int MaxCandidates = 3;

    // A submission must be answered within a minute. Replicas were made at upload, so this only checks for them.
    private static readonly TimeSpan s_submitLimit = TimeSpan.FromSeconds(20);

    /// <summary>Replicates local content to another agent.</summary>
    /// <returns>Empty on success; otherwise a warning that names the only holder and the reason.</returns>
    internal async Task<string> EnsureAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        List<string> reasons = [];
        foreach (Member other in await OthersAsync(digest, cancellationToken))
        {
            try
            {
                await peers.KeepAsync(other.Agent, other.Endpoint, digest, sizeBytes, cancellationToken);
                return "";
            }
            catch (SwarmException refusal)
            {
                reasons.Add($"{other.Agent} has no copy: {refusal.Message}");
            }
        }

        return Warning(sizeBytes, string.Join("; ", reasons));
    }

    /// <summary>Checks that each large file of a campaign is on two agents, before the campaign is accepted.</summary>
    /// <returns>A warning for each file that is not.</returns>
    /// <exception cref="SwarmException">No agent has one of the files.</exception>
    internal async Task<IReadOnlyList<string>> EnsureAsync(CampaignGraph graph, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using ITimer timer =
            time.CreateTimer(_ => limit.Cancel(), null, s_submitLimit, Timeout.InfiniteTimeSpan);
        List<string> warnings = [];
        foreach (CarriedFile file in graph.LatestFiles.Where(IsLarge).DistinctBy(file => file.Digest))
        {
            string warning;
            try
            {
                warning = await EnsureAsync(file, limit.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                warning = Warning(file.SizeBytes, "a second copy is still being transferred");
            }

            if (warning.Length > 0)
            {
                warnings.Add($"'{Printable.Of(file.Path)}': {warning}");
            }
        }

        return warnings;
    }

    // The output of an earlier campaign stays where it is until an activity needs it.
    private static bool IsLarge(CarriedFile file) =>
        file.SizeBytes > ContentNeeds.MaxInBrokerBytes && file.Source.Length == 0;

    private async Task<string> EnsureAsync(CarriedFile file, CancellationToken cancellationToken)
    {
        if (store.SizeOf(file.Digest) is not null)
        {
            return await EnsureAsync(file.Digest, file.SizeBytes, cancellationToken);
        }

        // The file was uploaded to another agent before the client failed over, so this agent makes the replica.
        try
        {
            await fabric.StoreReplicaAsync(file.Digest, file.SizeBytes, cancellationToken);
            return "";
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.InputMissing)
        {
            throw new SwarmException(
                ErrorCode.InputMissing,
                $"the file '{Printable.Of(file.Path)}' bundled with the campaign is not on any agent in the swarm; "
                + "dispatch the campaign again",
                missing);
        }
        catch (SwarmException failure)
        {
            return $"a file of {file.SizeBytes >> 20} MiB may be stored on only one agent: {failure.Message}";
        }
    }

    // Unsuspected members in rendezvous-hash order, which spreads the replicas.
    private async Task<IReadOnlyList<Member>> OthersAsync(Digest digest, CancellationToken cancellationToken)
    {
        Member[] others = await reader.QueryAsync(
            (core, now) => core.Queries.Candidates
                .Where(one => one.Agent != facts.Agent && core.Queries.View.Has(one.Key)
                    && !core.Queries.IsSuspected(one.Agent, now))
                .ToArray(),
            cancellationToken);
        return [.. others.OrderBy(other => RankOf(digest, other.Agent)).Take(MaxCandidates)];
    }

    private static Digest RankOf(Digest digest, AgentId agent) =>
        Digest.Of([.. digest.ToArray(), .. System.Text.Encoding.UTF8.GetBytes(agent.Text)]);

    private string Warning(long sizeBytes, string why) =>
        $"a file of {sizeBytes >> 20} MiB is stored on {facts.Agent} only{(why.Length > 0 ? $" ({why})" : "")}: "
        + "if that agent fails before another has fetched the file, the campaign waits for it";
}
