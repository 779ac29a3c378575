using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Messages;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Triggers;

/// <summary>
/// Finds the files of a trigger's next firing. It relies on listing the folder and not on notifications,
/// because network file systems send none and changes during a restart would be lost.
/// </summary>
/// <param name="journal">The path of the trigger's <see cref="FiredFiles"/>.</param>
/// <param name="findFolder">Gives the folder's real path; null while it does not exist.</param>
/// <param name="time">Measures how long files are unchanged.</param>
/// <param name="onUnusable">Called once for each file whose name no reference can hold.</param>
internal sealed class FolderWatcher(
    string journal, Func<string?> findFolder, TimeProvider time, Action<string> onUnusable)
{
    /// <summary>The most new files in memory. The others are found by a later listing.</summary>
    internal const int MaxPending = 10_000;

    // With the definition, the paths must fit into one log entry.
    private const int MaxPathBytes = 192 << 10;

    // A large folder is listed less often, so that listing takes at most a tenth of the time.
    private const int PauseFactor = 9;

    private static readonly TimeSpan s_minPause = TimeSpan.FromMilliseconds(500);
    private static readonly string[] s_temporary = [".part", ".partial", ".filepart", ".crdownload", ".tmp", "~"];

    private static readonly Comparer<TriggerFile> s_newestFirst =
        Comparer<TriggerFile>.Create((left, right) => left.IsAfter(right) ? -1 : right.IsAfter(left) ? 1 : 0);

    private readonly HashSet<ulong> _unusable = [];
    private List<Pending> _pending = [];
    private FiredFiles? _fired;
    private (long At, TimeSpan Pause)? _listed;
    private bool _hasChanged;

    /// <summary>Why the folder cannot be watched; null if it can.</summary>
    internal string? Problem { get; private set; }

    /// <summary>The folder's real path at the last call of <see cref="Next"/>; null if there was none.</summary>
    internal string? Folder { get; private set; }

    /// <summary>The time until a file has settled or an announced change may be listed; null for neither.</summary>
    internal TimeSpan? UntilDue(TriggerTerms terms)
    {
        TimeSpan? listing = _hasChanged && _listed is { } listed ? listed.Pause - time.GetElapsedTime(listed.At) : null;
        return _pending.Select(one => TimeSpan.FromMicroseconds(terms.SettleMicros) - time.GetElapsedTime(one.Since))
            .Where(left => left > TimeSpan.Zero).Select(left => (TimeSpan?)left).Append(listing).Min();
    }

    /// <summary>Announces a change, so that the next listing comes as soon as its cost allows.</summary>
    internal void OnChange() => _hasChanged = true;

    /// <summary>The files to fire now, oldest first; empty if there are none or their batch is not full yet.</summary>
    /// <exception cref="IOException">The folder or the journal cannot be used.</exception>
    /// <exception cref="SwarmException">The folder may not be read at this agent.</exception>
    internal IReadOnlyList<TriggerFile> Next(TriggerRecord trigger, CancellationToken cancellationToken)
    {
        string? folder = findFolder();
        Problem = folder is null || !Directory.Exists(folder) ? $"'{trigger.Terms.Folder}' is not a folder yet" : null;
        Folder = Problem is null ? folder : null;
        if (Problem is not null)
        {
            return [];
        }

        FiredFiles fired = CatchUp(trigger, folder!, cancellationToken);
        if (_listed is not { } listed || IsListingDue(time.GetElapsedTime(listed.At), listed.Pause))
        {
            _hasChanged = false;
            long began = time.GetTimestamp();
            Refresh(List(trigger.Terms, folder!, cancellationToken).Where(file => !fired.Contains(file.Mark)), trigger);
            _listed = (time.GetTimestamp(), time.GetElapsedTime(began) * PauseFactor);
        }

        _pending.RemoveAll(one => fired.Contains(one.File.Mark));
        return Batch(trigger.Terms, folder!);
    }

    private bool IsListingDue(TimeSpan since, TimeSpan pause) => since >= pause && (_hasChanged || since >= s_minPause);

    // The log says which files fired. If the journal misses more than the last firing, as on a new host, the files up
    // to the log's cursor count as done. For a new trigger those are the files from before it was added.
    private FiredFiles CatchUp(TriggerRecord trigger, string folder, CancellationToken cancellationToken)
    {
        _fired ??= new FiredFiles(journal, trigger.Fired);
        if (_fired.Covered < Math.Max(0, trigger.Fired - 1))
        {
            IEnumerable<ulong> done = List(trigger.Terms, folder, cancellationToken)
                .Where(file => !file.IsAfter(trigger.Cursor)).Select(file => file.Mark);
            _fired.Add(trigger.Fired, [.. done, .. trigger.LastMarks]);
        }
        else if (_fired.Covered < trigger.Fired)
        {
            _fired.Add(trigger.Fired, trigger.LastMarks);
        }

        return _fired;
    }

    private static IEnumerable<TriggerFile> List(TriggerTerms terms, string folder, CancellationToken cancellationToken)
    {
        string[] skipped = [.. s_temporary.Where(end => !terms.Pattern.EndsWith(end, StringComparison.Ordinal))];
        foreach (string path in new OutputGlob(terms.Pattern).Find(folder, skipsUnreadable: true))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!Array.Exists(skipped, end => path.EndsWith(end, StringComparison.Ordinal))
                && Describe(folder, path) is { } file)
            {
                yield return file;
            }
        }
    }

    // The mark leaves out the change time, so that a new permission or a hard link does not make a file new.
    private static TriggerFile? Describe(string folder, string path) =>
        FileCalls.Stat(RefPath.Join(folder, path), follow: false) is { IsFile: true } stat
            ? new TriggerFile(
                path,
                stat.ChangedNanos,
                Digest.Of(Encoding.UTF8.GetBytes($"{stat.SizeBytes} {stat.WrittenNanos} {path}")).Prefix)
            : null;

    private void Refresh(IEnumerable<TriggerFile> found, TriggerRecord trigger)
    {
        PriorityQueue<TriggerFile, TriggerFile> oldest = new(s_newestFirst);
        foreach (TriggerFile file in found)
        {
            if (TriggerTemplate.ReferenceTo(trigger.Terms.Folder!, file.Path) is null)
            {
                if (_unusable.Count < MaxPending && _unusable.Add(file.Mark))
                {
                    onUnusable(file.Path);
                }
            }
            else if (oldest.Count < MaxPending)
            {
                oldest.Enqueue(file, file);
            }
            else
            {
                oldest.EnqueueDequeue(file, file);
            }
        }

        Dictionary<TriggerFile, long> since = _pending.ToDictionary(one => one.File, one => one.Since);
        long now = time.GetTimestamp();
        _pending =
        [
            .. oldest.UnorderedItems.Select(item => item.Element).OrderDescending(s_newestFirst)
                .Select(file => new Pending(file, since.GetValueOrDefault(file, now))),
        ];
    }

    private List<TriggerFile> Batch(TriggerTerms terms, string folder)
    {
        Lazy<HashSet<string>> open = new(() => OpenWriters.Below(folder));
        List<TriggerFile> batch = [];
        (int bytes, double waited) = (0, 0);
        foreach (Pending one in _pending)
        {
            double settled = time.GetElapsedTime(one.Since).TotalMicroseconds - terms.SettleMicros;
            if (settled < 0 || open.Value.Contains(RefPath.Join(folder, one.File.Path))
                || Describe(folder, one.File.Path) != one.File)
            {
                continue;
            }

            batch.Add(one.File);
            (bytes, waited) = (bytes + Encoding.UTF8.GetByteCount(one.File.Path), Math.Max(waited, settled));
            if (batch.Count == terms.BatchSize || bytes >= MaxPathBytes)
            {
                return batch;
            }
        }

        return waited >= terms.BatchWaitMicros ? batch : [];
    }

    /// <summary>A new file, and the timestamp since which it is known to be unchanged.</summary>
    private readonly record struct Pending(TriggerFile File, long Since);
}
