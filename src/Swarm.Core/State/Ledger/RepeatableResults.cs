using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The results of repeatable activities by owner and fingerprint, with at most one for each of a few producers.
/// </summary>
/// <param name="find">Finds a campaign that is in memory.</param>
internal sealed class RepeatableResults(Func<CampaignId, CampaignRecord?> find)
{
    /// <summary>The most results of archived campaigns. Those of the oldest campaigns are dropped.</summary>
    internal const int MaxArchived = 10_000;

    private const int MaxProducers = 4;

    private readonly Dictionary<(string Owner, Digest Key), List<Result>> _results = [];

    internal void Add((string Owner, Digest Key) key, CampaignRecord campaign, int index)
    {
        if (!_results.TryGetValue(key, out List<Result>? results))
        {
            _results[key] = results = [];
        }

        ResultOrigin origin = ResultOrigin.Of(campaign, index);
        results.RemoveAll(result => result.Origin.Producer == origin.Producer);
        results.Insert(0, new Result(origin, campaign.Activities[index].Outputs!, campaign.Accepted));
        if (results.Count > MaxProducers)
        {
            results.RemoveAt(MaxProducers);
        }
    }

    /// <summary>The results with a key that have not been withdrawn, newest first.</summary>
    internal IEnumerable<Result> Of((string Owner, Digest Key) key) =>
        _results.GetValueOrDefault(key, []).Where(IsCurrent);

    /// <summary>Called before campaigns are archived, after which a withdrawn result could not be recognised.</summary>
    internal void RemoveWithdrawn() => Remove(result => !IsCurrent(result));

    /// <summary>Called after campaigns were archived.</summary>
    internal void Trim()
    {
        HashSet<ActivityId> oldest =
        [
            .. _results.Values.SelectMany(results => results)
                .Where(result => find(result.Origin.Activity.Campaign) is null)
                .OrderByDescending(result => (result.Accepted, result.Origin.Activity.Index))
                .Skip(MaxArchived).Select(result => result.Origin.Activity),
        ];
        Remove(result => oldest.Contains(result.Origin.Activity));
        _results.TrimExcess();
    }

    internal void Forget(CampaignId campaign) => Remove(result => result.Origin.Activity.Campaign == campaign);

    internal void Save(SnapshotWriter to) => to.AddEach(
        _results.OrderBy(entry => entry.Key.Key).ThenBy(entry => entry.Key.Owner, StringComparer.Ordinal),
        entry => to.Add(entry.Key.Owner).Add(entry.Key.Key)
            .AddEach(entry.Value, result => result.Origin.Save(to).AddManifest(result.Outputs).Add(result.Accepted)));

    internal void Load(SnapshotReader from) => from.Each(() => _results.Add(
        (from.Text(), from.Digest()),
        [.. from.List(() => new Result(ResultOrigin.Load(from), from.Manifest(), from.UInt64()))]));

    private bool IsCurrent(Result result) => find(result.Origin.Activity.Campaign) is not { } campaign
        || (campaign.Activities[result.Origin.Activity.Index] is { State: ActivityState.Completed } record
            && record.Attempt == result.Origin.Attempt);

    private void Remove(Predicate<Result> match) =>
        _results.RemoveWhere((_, results) => results.RemoveAll(match) > 0 && results.Count == 0);

    /// <summary>One result, with the sequence number of its campaign's submission.</summary>
    internal sealed record Result(ResultOrigin Origin, OutputManifest Outputs, ulong Accepted);
}
