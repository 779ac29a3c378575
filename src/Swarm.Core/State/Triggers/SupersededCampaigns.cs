using System.Text;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Triggers;

/// <summary>
/// The campaigns whose file has fired its trigger again with other content, so that they may have seen half of it.
/// Both lists are bounded, so that the state does not grow with the number of firings.
/// </summary>
internal sealed class SupersededCampaigns
{
    private const int MaxFilesOfTrigger = 1_000;
    private const int MaxMarks = 10_000;

    private readonly Dictionary<string, List<FiredFile>> _files = [];
    private readonly Dictionary<CampaignId, CampaignId> _later = [];
    private readonly Queue<CampaignId> _marked = [];

    internal bool IsEmpty => _files.Count == 0 && _marked.Count == 0;

    /// <summary>The campaign of the next version of a campaign's file; null if there is none.</summary>
    internal CampaignId? LaterThan(CampaignId id) => _later.TryGetValue(id, out CampaignId later) ? later : null;

    /// <summary>Marks the campaigns that had other versions of the files of an accepted firing.</summary>
    internal void Add(TriggerFiring firing)
    {
        FiredFile[] files =
        [
            .. from file in firing.Files
               where file.Version is not null
               let path = Digest.Of(Encoding.UTF8.GetBytes(file.Path))
               select new FiredFile(path.Prefix, file.Version!.Value.Prefix, firing.Campaign),
        ];
        if (files.Length == 0)
        {
            return;
        }

        ILookup<ulong, ulong> versions = files.ToLookup(file => file.Path, file => file.Version);
        List<FiredFile> earlier = _files.GetValueOrDefault(firing.Trigger.Terms.Name, []);
        foreach (FiredFile old in earlier.Where(old => versions[old.Path].Any(version => version != old.Version)))
        {
            Mark(old.Campaign, firing.Campaign);
        }

        earlier.AddRange(files);
        earlier.RemoveRange(0, Math.Max(0, earlier.Count - MaxFilesOfTrigger));
        _files[firing.Trigger.Terms.Name] = earlier;
    }

    /// <summary>Forgets the files of a trigger that is gone. Its campaigns keep their marks.</summary>
    internal void Forget(string trigger) => _files.Remove(trigger);

    internal void Save(SnapshotWriter to) => to
        .AddEach(
            _files.OrderBy(one => one.Key, StringComparer.Ordinal),
            one => to.Add(one.Key).AddEach(one.Value, file => to.Add(file.Path).Add(file.Version).Add(file.Campaign)))
        .AddEach(_marked, id => to.Add(id).Add(_later[id]));

    internal void Load(SnapshotReader from)
    {
        from.Each(() => _files.Add(
            from.Text(), [.. from.List(() => new FiredFile(from.UInt64(), from.UInt64(), from.Campaign()))]));
        from.Each(() => Mark(from.Campaign(), from.Campaign()));
    }

    private void Mark(CampaignId earlier, CampaignId later)
    {
        if (_later.TryAdd(earlier, later))
        {
            _marked.Enqueue(earlier);
        }

        if (_marked.Count > MaxMarks)
        {
            _later.Remove(_marked.Dequeue());
        }
    }

    private readonly record struct FiredFile(ulong Path, ulong Version, CampaignId Campaign);
}
