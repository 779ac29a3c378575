using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Agent.Copies;

/// <summary>
/// Brings copy sets to their count. All keepers of a set rank the members alike, by a rendezvous hash, so they choose
/// the same new keeper and agree on which one is surplus.
/// </summary>
internal sealed class CopyPlacer(
    LocalAgentInfo self,
    ICoreReader reader,
    DiskContentStore store,
    CopyKeeper keeper,
    GrpcPeerTransport peers,
    ILogger<CopyPlacer> logger)
{
    private const int MaxParallelism = 4;
    private const int MaxReasons = 3;

    private readonly ConcurrentDictionary<(CampaignId Campaign, Digest List), Shortfall> _shortfalls = new();
    private volatile Tuple<CampaignId, string>? _logged;

    /// <summary>The sets of this agent that have too few copies.</summary>
    internal IReadOnlyList<CopySet> ShortSets => [.. _shortfalls.Keys.Select(store.Copies.Find).OfType<CopySet>()];

    /// <summary>Says which results of this agent have too few copies, and why; empty if none has.</summary>
    /// <param name="isFault">Selects by <see cref="Shortfall.IsFault"/>; null for all.</param>
    internal string DescribeShortfall(bool? isFault = null)
    {
        KeyValuePair<(CampaignId Campaign, Digest List), Shortfall>[] open =
        [
            .. _shortfalls.Where(one => isFault is null || one.Value.IsFault == isFault)
                .Where(one => store.Copies.Find(one.Key) is not null).OrderBy(one => one.Key.Campaign),
        ];
        int others = open.DistinctBy(one => one.Key.Campaign).Count() - 1;
        string more = others > 0 ? $" and {others} more" : "";
        return open.Length == 0 ? "" : $"results of campaign {open[0].Key.Campaign}{more}: {open[0].Value.Why}";
    }

    /// <summary>Offers sets to other agents without asking first who has them.</summary>
    /// <returns>The worst of their shortfalls; null if all have their copies.</returns>
    internal async Task<Shortfall?> PlaceAsync(IReadOnlyList<CopySet> sets, CancellationToken cancellationToken)
    {
        if (sets.Count == 0)
        {
            return null;
        }

        Members members = await reader.QueryAsync(MembersOf, cancellationToken);
        await ForEachAsync(sets, set => PlaceAsync(set, [], members, cancellationToken), cancellationToken);
        return sets.Select(set => _shortfalls.GetValueOrDefault(set.Key)).OfType<Shortfall>().MaxBy(one => one.IsFault);
    }

    /// <summary>Counts the keepers of this agent's sets, adds those that are missing, and drops a surplus.</summary>
    /// <returns>The sets that no other agent keeps, each with the reason if one was asked.</returns>
    internal async Task<IReadOnlyList<(CopySet Set, string Why)>> RestoreAsync(CancellationToken cancellationToken)
    {
        ConcurrentBag<(CopySet, string)> alone = [];
        ConcurrentBag<CopySet> unwanted = [];
        foreach (CopySet[] batch in store.Copies.All.Chunk(HolderSurvey.MaxBatchSize))
        {
            // The sets of a campaign that the log has lost stay here, and no other agent would take them.
            (Members members, HashSet<CopySet> obsolete, CopySet[] known) = await reader.QueryAsync(
                (core, now) => (
                    MembersOf(core, now),
                    batch.Where(set => IsObsolete(set, core)).ToHashSet(),
                    batch.Where(set => core.Queries.HeaderOf(set.Campaign) is not null).ToArray()),
                cancellationToken);
            store.Copies.Remove(obsolete);
            CopySet[] sets = [.. known.Except(obsolete)];
            ILookup<CopySet, AgentId> keepers = await SurveyAsync(sets, members.Others, cancellationToken);
            await ForEachAsync(sets, set => RestoreAsync(set, [.. keepers[set]], members), cancellationToken);
        }

        store.Copies.Remove(unwanted);
        return [.. alone];

        async Task RestoreAsync(CopySet set, HashSet<AgentId> others, Members members)
        {
            // The best-ranked keepers never drop a set, whatever the others do meanwhile.
            Digest? own = keeper.IsPlaceFor(set) ? RankOf(set, self.Agent) : null;
            int better = others.Count(other => own is not { } rank || RankOf(set, other).CompareTo(rank) < 0);
            if (!keeper.IsRetiring && better >= members.CountOf(set))
            {
                _shortfalls.TryRemove(set.Key, out _);
                unwanted.Add(set);
                return;
            }

            await MendAsync(set, cancellationToken);
            if (await PlaceAsync(set, others, members, cancellationToken) == 0)
            {
                alone.Add((set, _shortfalls.GetValueOrDefault(set.Key)?.Why ?? ""));
            }
        }
    }

    private static Task ForEachAsync(IEnumerable<CopySet> sets, Func<CopySet, Task> work, CancellationToken token) =>
        Parallel.ForEachAsync(
            sets,
            new ParallelOptions { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = token },
            (set, _) => new ValueTask(work(set)));

    private static Members MembersOf(AgentCore core, Instant now) => new(
        [
            .. core.Queries.View.Members
                .Where(one => one.Agent != core.Self.Agent && !core.Queries.IsSuspected(one.Agent, now)),
        ],
        core.Queries.Copies);

    private static Digest RankOf(CopySet set, AgentId agent) =>
        Digest.Of([.. set.List.ToArray(), .. Encoding.UTF8.GetBytes(agent.Text)]);

    // Once the swarm keeps no copies any more, a result is left to the agent that made it, as long as that is there.
    private bool IsObsolete(CopySet set, AgentCore core) =>
        core.Queries.HeaderOf(set.Campaign) is { IsDeleted: true }
        || (set is { Count: 0, Origin: { } origin } && core.Queries.Copies == 1 && !keeper.IsRetiring
            && core.Queries.View.Find(origin) is not null);

    private async Task<ILookup<CopySet, AgentId>> SurveyAsync(
        CopySet[] sets, Member[] others, CancellationToken cancellationToken)
    {
        ConcurrentBag<(CopySet Set, AgentId Keeper)> found = [];
        await Parallel.ForEachAsync(sets.Length == 0 ? [] : others, cancellationToken, async (other, token) =>
        {
            try
            {
                IReadOnlyList<bool> held = await peers.HoldsCopiesAsync(other.Agent, other.Endpoint, sets, token);
                foreach ((CopySet set, _) in sets.Zip(held).Where(answer => answer.Second))
                {
                    found.Add((set, other.Agent));
                }
            }
            catch (SwarmException)
            {
                // An agent that does not answer is no keeper.
            }
        });
        return found.ToLookup(one => one.Set, one => one.Keeper);
    }

    // Fetches what this agent's own copy has lost, for example to corruption.
    private async Task MendAsync(CopySet set, CancellationToken cancellationToken)
    {
        try
        {
            await (keeper.IsWhole(set) ? Task.CompletedTask : keeper.KeepAsync(set, cancellationToken));
        }
        catch (SwarmException)
        {
            // It does not count as a keeper then.
        }
    }

    // Returns how many other agents keep the set.
    private async Task<int> PlaceAsync(
        CopySet set, HashSet<AgentId> keepers, Members members, CancellationToken cancellationToken)
    {
        // The keepers of a retiring agent's results have to learn that nobody else will have them.
        bool isHandedOver = keeper.IsRetiring && set.Origin == self.Agent;
        CopySet sent = set with { Origin = isHandedOver ? null : set.Origin, NeedsSync = store.IsSynced(set.List) };
        int here = keeper.Holds(set) ? 1 : 0;
        int others = isHandedOver ? 0 : keepers.Count;
        List<string> reasons = [];
        Queue<(Member, CopySet)> offers = new(members.Others
            .Where(other => isHandedOver || !keepers.Contains(other.Agent))
            .OrderBy(other => (!keepers.Contains(other.Agent), RankOf(set, other.Agent)))
            .Select(other => (other, sent with { NeedsSpareSpace = true })));
        while (here + others < members.CountOf(set) && offers.Count > 0)
        {
            (Member other, CopySet offer) = offers.Dequeue();
            (long bytes, string? earlier) = members.Refusals.GetValueOrDefault((other.Agent, set.Campaign));
            if (earlier is not null && set.Bytes >= bytes && !IsFault())
            {
                reasons.Add(earlier);
                continue;
            }

            try
            {
                await peers.KeepCopiesAsync(other.Agent, other.Endpoint, offer, cancellationToken);
                others++;
            }
            catch (SwarmException tight) when (tight.Code == ErrorCode.DiskFull && offer.NeedsSpareSpace && IsFault())
            {
                offers.Enqueue((other, sent));
            }
            catch (SwarmException refusal)
            {
                reasons.Add($"{other.Agent}: {Printable.Of(refusal.Message, 200)}");
                members.Refusals[(other.Agent, set.Campaign)] = (set.Bytes, reasons[^1]);
            }
        }

        if (here + others >= members.CountOf(set))
        {
            _shortfalls.TryRemove(set.Key, out _);
            return others;
        }

        string why = $"{here + others} of {members.CountOf(set)} copies ("
            + string.Join("; ", reasons.Order(StringComparer.Ordinal).Take(MaxReasons)
                .DefaultIfEmpty("no further agent is running")) + ")";
        Tuple<CampaignId, string> line = new(set.Campaign, why);
        if (_shortfalls.GetValueOrDefault(set.Key)?.Why != why && !line.Equals(_logged))
        {
            _logged = line;
            Log.TooFewCopies(logger, set.Campaign, why);
        }

        _shortfalls[set.Key] = new Shortfall(why, IsFault());
        return others;

        bool IsFault() => set.Count > 0 || members.Copies != ActivitySpec.UsualCopies || here + others == 0;
    }

    /// <summary>Why a set has too few copies.</summary>
    /// <param name="Why">The counts and the refusals.</param>
    /// <param name="IsFault">False if it only lacks the second of <see cref="ActivitySpec.UsualCopies"/>.</param>
    internal sealed record Shortfall(string Why, bool IsFault);

    /// <summary>The other agents that could keep a set, and the swarm's setting, during one round of offers.</summary>
    private sealed record Members(Member[] Others, int Copies)
    {
        /// <summary>The size that an agent last refused for a campaign, which spares it further offers.</summary>
        internal ConcurrentDictionary<(AgentId, CampaignId), (long Bytes, string Why)> Refusals { get; } = [];

        internal int CountOf(CopySet set) => set.Count > 0 ? set.Count : Copies;
    }
}
