using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;

namespace Swarm.Agent.Triggers;

/// <summary>
/// The data sets of a folder that have not fired. A notification updates one set. Repeated listings find the rest,
/// because network file systems send no notifications and those during a restart are lost.
/// </summary>
internal sealed class PendingSets(TriggerTerms terms, DataSetFinder finder, FiredFiles fired, TimeProvider time)
    : IDisposable
{
    /// <summary>The most sets that a listing keeps, of the usable ones and of the others.</summary>
    internal const int MaxPending = 10_000;

    // A large folder or set is examined less often, so that this takes at most a tenth of the time.
    private const int PauseFactor = 9;

    private static readonly TimeSpan s_minPause = TimeSpan.FromMilliseconds(500);

    // A listing is interrupted after this time, so that it does not delay a set that was notified.
    private static readonly TimeSpan s_slice = TimeSpan.FromMilliseconds(50);

    private static readonly Comparer<DataSet> s_newestFirst =
        Comparer<DataSet>.Create((left, right) => DataSet.ByAge.Compare(right, left));

    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
    private Dictionary<string, PendingSet> _sets = new(StringComparer.Ordinal);
    private Listing? _listing;
    private (long At, TimeSpan Pause)? _listed;
    private long _covered;

    internal IEnumerable<PendingSet> All => _sets.Values;

    /// <summary>The current rights of the trigger's owner; null if the owner is not confined.</summary>
    internal FileRights? Rights { get; set; }

    /// <summary>How many further usable sets the last listing found.</summary>
    internal int Overflow { get; private set; }

    /// <summary>Whether a listing or a notification waits for the next call of <see cref="Refresh"/>.</summary>
    internal bool IsBusy => _listing is not null || _changed.Count > 0;

    /// <summary>Examines the paths that have changed, and continues the listing if one is due.</summary>
    /// <exception cref="IOException">The folder cannot be listed.</exception>
    internal void Refresh(IEnumerable<string> changes, CancellationToken cancellationToken)
    {
        if (_covered != fired.Covered)
        {
            _covered = fired.Covered;
            All.Where(one => IsDone(one.Set)).ToList().ForEach(one => _sets.Remove(one.Set.Key));
        }

        foreach (string path in changes)
        {
            Note(path, cancellationToken);
        }

        foreach (string key in _changed.Where(IsExaminationDue).ToList())
        {
            cancellationToken.ThrowIfCancellationRequested();
            Examine(key);
        }

        if (_listing is null && (_listed is not { } listed || time.GetElapsedTime(listed.At) >= listed.Pause))
        {
            _listing = new Listing(finder.List().GetEnumerator());
            All.ToList().ForEach(one => one.IsNewerThanListing = false);
        }

        if (_listing is not null)
        {
            Continue(_listing, cancellationToken);
        }
    }

    /// <summary>Examines a set again, and tells whether it is still this version.</summary>
    internal bool IsCurrent(PendingSet pending) => Examine(pending.Set.Key) == pending;

    /// <inheritdoc/>
    public void Dispose()
    {
        _listing?.Entries.Dispose();
        _listing = null;
    }

    private void Note(string path, CancellationToken cancellationToken)
    {
        if (finder.MayHoldSets(path))
        {
            // A folder that is moved here causes no notifications for its content.
            foreach (DataSet set in finder.List(path).OfType<DataSet>())
            {
                cancellationToken.ThrowIfCancellationRequested();
                Put(set.Key, set);
            }
        }
        else if (finder.KeyOf(path) is { } key)
        {
            _changed.Add(key);
            if (RefPath.BaseName(path) == terms.Sets?.Marker)
            {
                Examine(key);
            }
        }
    }

    private bool IsExaminationDue(string key) => !_sets.TryGetValue(key, out PendingSet? known)
        || time.GetElapsedTime(known.Examined.At) >= known.Examined.Cost * PauseFactor;

    private PendingSet? Examine(string key)
    {
        _changed.Remove(key);
        long began = time.GetTimestamp();
        PendingSet? pending = Put(key, finder.Examine(key));
        pending?.Examined = (time.GetTimestamp(), time.GetElapsedTime(began));
        return pending;
    }

    private PendingSet? Put(string key, DataSet? found)
    {
        // A new set must not overtake those that did not fit.
        bool hasRoom = _sets.ContainsKey(key) || (Overflow == 0 && _sets.Count < 2 * MaxPending);
        if (!hasRoom || Unfired(found) is not { } set)
        {
            _sets.Remove(key);
            return null;
        }

        PendingSet pending = _sets[key] = Track(set);
        pending.IsNewerThanListing = true;
        return pending;
    }

    private PendingSet Track(DataSet set) =>
        _sets.TryGetValue(set.Key, out PendingSet? known) && known.Set.IsSameAs(set)
            ? known : new PendingSet(set, time.GetTimestamp());

    private bool IsDone(DataSet set) => set.Files.Length > 0 && set.Files.All(HasFired);

    private bool HasFired(TriggerFile file) => file.GetMarks().All(fired.Contains);

    // The trigger's own files are nothing new. The mark of a folder leaves them out already.
    private bool HasNothingNew(DataSet set) => set.WholeMark is { } mark
        ? IsDone(set) || HasFired(set.Files[0] with { Mark = mark })
        : set.Files.Length > 0 && set.Files.All(file => HasFired(file) || finder.IsOwn(file.Path));

    // Null if the trigger is done with the set; otherwise the set, with the reason if it has to be skipped.
    private DataSet? Unfired(DataSet? found)
    {
        if (found is null || HasNothingNew(found)
            || (Rights is null ? found : OwnerView.Of(found, finder.Folder, Rights)) is not { } set)
        {
            return null;
        }

        if (set.Files is [{ MarkerMark: not 0 and var marker }] && fired.Contains(marker))
        {
            string late = $"it changed after its marker; touch '{terms.Sets!.Marker}' in it to process it again";
            return set.HasLateFiles ? set with { Fault = late } : null;
        }

        if (set.Files.Any(file => TriggerTemplate.ReferenceTo(terms.Folder!, file.Path) is null))
        {
            return set with
            {
                Fault = "its path is too long, or has a control character, '#sha256=' or a placeholder such as "
                    + "'%%1.name%%'; rename it",
            };
        }

        return set.IsUsable && set.Files.Select(file => RefPath.Join(finder.Folder, file.Path))
            .Any(path => !FileCalls.MayRead(path) && Path.Exists(path))
            ? set with { Fault = DataSetFinder.Unreadable } : set;
    }

    private void Continue(Listing listing, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        try
        {
            while (listing.Entries.MoveNext())
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (Unfired(listing.Entries.Current) is { } set)
                {
                    listing.Add(set, Track(set).IsUsable);
                }

                // The first listing is not interrupted, so that the oldest set fires first.
                if (_listed is not null && time.GetElapsedTime(began) >= s_slice)
                {
                    listing.Cost += time.GetElapsedTime(began);
                    return;
                }
            }
        }
        catch
        {
            Dispose();
            throw;
        }

        // Sets may have fired or changed since the listing saw them.
        _sets = All.Where(one => one.IsNewerThanListing)
            .Concat(listing.Sets.Select(Unfired).OfType<DataSet>().Select(Track))
            .DistinctBy(one => one.Set.Key).ToDictionary(one => one.Set.Key, StringComparer.Ordinal);
        TimeSpan pause = (listing.Cost + time.GetElapsedTime(began)) * PauseFactor;
        (_listed, Overflow) = ((time.GetTimestamp(), pause > s_minPause ? pause : s_minPause), listing.Overflow);
        Dispose();
    }

    /// <summary>A listing in progress. Unusable sets have their own bound, and displace no others.</summary>
    private sealed class Listing(IEnumerator<DataSet?> entries)
    {
        private readonly PriorityQueue<DataSet, DataSet> _usable = new(s_newestFirst);
        private readonly PriorityQueue<DataSet, DataSet> _others = new(s_newestFirst);

        internal IEnumerator<DataSet?> Entries => entries;

        internal TimeSpan Cost { get; set; }

        internal int Overflow { get; private set; }

        internal IEnumerable<DataSet> Sets =>
            _usable.UnorderedItems.Concat(_others.UnorderedItems).Select(item => item.Element);

        internal void Add(DataSet set, bool isUsable)
        {
            PriorityQueue<DataSet, DataSet> oldest = isUsable ? _usable : _others;
            oldest.Enqueue(set, set);
            if (oldest.Count > MaxPending)
            {
                oldest.Dequeue();
                Overflow += isUsable ? 1 : 0;
            }
        }
    }
}
