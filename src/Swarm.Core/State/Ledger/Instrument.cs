using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>Who has an instrument, and who waits for it.</summary>
internal sealed class Instrument
{
    /// <summary>The activity by which a campaign holds it; null if none does.</summary>
    internal ActivityId? Hold { get; set; }

    /// <summary>The one activity that is ready or running with it; null for none.</summary>
    internal ActivityId? User { get; set; }

    /// <summary>The campaigns that wait, in the order of their turns, each with its activities.</summary>
    internal OrderedDictionary<CampaignId, SortedSet<int>> Queue { get; } = [];

    /// <summary>When the holder loses it, in broker time; 0 unless its program is away and others wait.</summary>
    internal long FenceMicros { get; set; }

    /// <summary>The campaign that has it; null if it is free.</summary>
    internal CampaignId? Holder => (Hold ?? User)?.Campaign;

    internal bool IsWantedByOthers => Queue.Keys.Any(campaign => campaign != Holder);

    internal static Instrument Load(SnapshotReader from)
    {
        Instrument instrument = new();
        from.Tagged(
            (1, () => instrument.Hold = from.Activity()),
            (2, () => instrument.User = from.Activity()),
            (3, () => from.Each(() => instrument.Queue.Add(from.Campaign(), [.. from.List(from.Int32)]))),
            (4, () => instrument.FenceMicros = from.Int64()));
        return instrument;
    }

    internal void Save(SnapshotWriter to) => to.AddTagged(
        (1, Hold is not null, () => to.Add(Hold!.Value)),
        (2, User is not null, () => to.Add(User!.Value)),
        (3, Queue.Count > 0, () => to.AddEach(Queue, one => to.Add(one.Key).AddEach(one.Value, i => to.Add(i)))),
        (4, FenceMicros > 0, () => to.Add(FenceMicros)));

    internal void Dequeue(ActivityId activity)
    {
        if (Queue.TryGetValue(activity.Campaign, out SortedSet<int>? waiting) && waiting.Remove(activity.Index)
            && waiting.Count == 0)
        {
            Queue.Remove(activity.Campaign);
        }
    }
}
