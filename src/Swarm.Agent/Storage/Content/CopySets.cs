using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// The copy sets that this agent keeps, which are never evicted. Each has a record on disk,
/// <c>copies/CAMPAIGN/LIST</c>, whose lines are its count, size, owner and origin. Thread-safe.
/// </summary>
internal sealed class CopySets(AgentFolders folders)
{
    private readonly Lock _gate = new();
    private readonly HashSet<Digest> _digests = [];
    private readonly HashSet<Digest> _unread = [];

    // The totals of the owners that were asked for, which follow every change.
    private readonly Dictionary<string, long> _bytes = new(StringComparer.Ordinal);

    /// <summary>All sets.</summary>
    internal CopySet[] All
    {
        get
        {
            lock (_gate)
            {
                return [.. Sets.Values];
            }
        }
    }

    private Dictionary<(CampaignId, Digest), CopySet> Sets => field ??= Load();

    /// <summary>A set; null if it is not kept here.</summary>
    internal CopySet? Find((CampaignId, Digest) key)
    {
        lock (_gate)
        {
            return Sets.GetValueOrDefault(key);
        }
    }

    /// <summary>The total size of an owner's sets.</summary>
    internal long BytesOf(string owner)
    {
        lock (_gate)
        {
            return _bytes.TryGetValue(owner, out long known)
                ? known : _bytes[owner] = Sets.Values.Where(set => set.Owner == owner).Sum(set => set.Bytes);
        }
    }

    /// <summary>Adds or replaces a set.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void Add(CopySet set)
    {
        string path = PathOf(set);
        lock (_gate)
        {
            _unread.Add(set.List);
            if (Sets.GetValueOrDefault(set.Key) == set)
            {
                return;
            }

            try
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllText(
                    path + ".new",
                    FormattableString.Invariant($"{set.Count}\n{set.Bytes}\n{set.Owner}\n{set.Origin}\n"));
                File.Move(path + ".new", path, overwrite: true);
            }
            catch (IOException failure)
            {
                throw DiskFailure.Of(failure, path);
            }

            Forget(set);
            if (_bytes.TryGetValue(set.Owner, out long total))
            {
                _bytes[set.Owner] = total + set.Bytes;
            }

            Sets[set.Key] = set;
        }
    }

    /// <summary>Lets the content of some sets be evicted.</summary>
    internal void Remove(IEnumerable<CopySet> sets)
    {
        lock (_gate)
        {
            foreach (CopySet set in sets.Where(Forget))
            {
                _digests.Clear();
                _unread.Remove(set.List);
                if (File.Exists(PathOf(set)))
                {
                    File.Delete(PathOf(set));
                }
            }
        }
    }

    /// <summary>The blobs of all sets. <paramref name="open"/> opens a local blob or returns null.</summary>
    internal Digest[] Digests(Func<Digest, Stream?> open)
    {
        lock (_gate)
        {
            _unread.UnionWith(_digests.Count == 0 ? Sets.Values.Select(set => set.List) : []);
            _digests.UnionWith(_unread.SelectMany(list => DigestsOf(list, open)));
            _unread.Clear();
            return [.. _digests];
        }
    }

    /// <summary>The blobs of one set, with its list.</summary>
    internal static IEnumerable<Digest> DigestsOf(Digest list, Func<Digest, Stream?> open) =>
        ContentProtection.DigestsOf(new OutputManifest(list, 0, 0, null), open);

    private bool Forget(CopySet set)
    {
        if (Sets.Remove(set.Key, out CopySet? kept) && _bytes.TryGetValue(kept.Owner, out long total))
        {
            _bytes[kept.Owner] = total - kept.Bytes;
        }

        return kept is not null;
    }

    private Dictionary<(CampaignId, Digest), CopySet> Load() =>
        (Directory.Exists(folders.Copies) ? Directory.GetDirectories(folders.Copies) : [])
        .SelectMany(Directory.GetFiles).Select(Read).OfType<CopySet>().ToDictionary(set => set.Key);

    private static CopySet? Read(string path) =>
        CampaignId.TryParse(Path.GetFileName(Path.GetDirectoryName(path))!, out CampaignId campaign)
        && Digest.TryParse(Path.GetFileName(path), out Digest list)
        && File.ReadAllLines(path) is [var count, var size, var owner, var origin]
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out int copies)
        && long.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
            ? new CopySet(campaign, list, copies, bytes, owner, AgentId.TryParse(origin, out AgentId id) ? id : null)
            : null;

    internal string PathOf(CopySet set) => Path.Combine(folders.Copies, set.Campaign.Text, set.List.ToString());
}
