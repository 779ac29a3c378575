using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that equal log prefixes give equal states: each entry must have the same effects in every process, and state
/// digests are compared periodically.
/// </summary>
internal sealed class LedgerChecker
{
    private const ulong EveryEntries = 16;
    private const ulong Often = 32;

    private readonly List<List<AgentEvent>> _news = [];
    private readonly Dictionary<ulong, ulong> _digests = [];
    private readonly Dictionary<CampaignId, long> _told = [];

    /// <summary>Whether no process has applied this entry yet.</summary>
    internal bool IsFirst(ulong sequence) => sequence > (ulong)_news.Count;

    /// <summary>Whether no process has reported this campaign change yet.</summary>
    internal bool IsNews(CampaignChange change)
    {
        bool isNews = change.Number > _told.GetValueOrDefault(change.Campaign);
        _told[change.Campaign] = Math.Max(change.Number, _told.GetValueOrDefault(change.Campaign));
        return isNews;
    }

    /// <summary>Checks the events that an entry caused in a process.</summary>
    internal string? Check(SimProcess process, ulong sequence, List<AgentEvent> news)
    {
        if (IsFirst(sequence))
        {
            _news.Add(news);
        }
        else if (Difference(_news[(int)sequence - 1], news) is { } difference)
        {
            return $"entry {sequence} is applied differently by {process.Agent.Id}: {difference}";
        }

        // In a large swarm only the first agents compare every time; the rest take turns.
        ulong index = (ulong)process.Agent.Index;
        if (sequence % EveryEntries != 0 || (index >= Often && (sequence / EveryEntries + index) % Often != 0))
        {
            return null;
        }

        ulong digest = FoldDigest.Of(process.Core.Queries);
        return _digests.TryAdd(sequence, digest) || _digests[sequence] == digest
            ? null : $"after entry {sequence} the state of {process.Agent.Id} differs from that of others";
    }

    private static string? Difference(List<AgentEvent> known, List<AgentEvent> news)
    {
        for (int i = 0; i < Math.Max(known.Count, news.Count); i++)
        {
            if (i >= known.Count || i >= news.Count || !IsSame(known[i], news[i]))
            {
                object there = i < known.Count ? known[i] : "nothing";
                object here = i < news.Count ? news[i] : "nothing";
                return $"{there} there, {here} here";
            }
        }

        return null;
    }

    private static bool IsSame(AgentEvent one, AgentEvent other) =>
        one is AgentEvent.ViewChanged { View: { } view } && other is AgentEvent.ViewChanged { View: { } another }
            ? view.Epoch == another.Epoch && view.BucketBits == another.BucketBits
                && view.Members.SequenceEqual(another.Members)
            : one.Equals(other);
}
