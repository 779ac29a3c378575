using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Receives the workspaces that are no longer kept for debugging, and deletes them unless a later attempt may continue
/// in them. Finished elements and jobs are results, so time and disk space limit them, and not other failures.
/// </summary>
internal sealed class ResumableWorkspaces(Func<long> freeBytes, TimeProvider time)
{
    // Each workspace counts this much more, which bounds their number too.
    private const long EntryBytes = 1 << 20;

    // They take at most one of this many parts of the space that would be free without them.
    private const int DiskParts = 4;

    private readonly Lock _gate = new();
    private readonly List<Entry> _held = [];
    private readonly List<ActivityId> _claimed = [];

    /// <summary>Deletes a workspace, now or when no attempt needs it any more.</summary>
    /// <param name="mayStay">Whether it may wait for an attempt that has not begun.</param>
    internal void Retire(string folder, bool mayStay)
    {
        ActivityId? activity = AgentFolders.AttemptOf(folder)?.Activity;
        bool stays = mayStay && activity is not null && Workspace.HasFinishedWork(folder);
        DateTime expires = stays ? Directory.GetLastWriteTimeUtc(folder) + ActivityContext.ResumeLifetime : default;
        string doomed;
        lock (_gate)
        {
            if (stays || IsClaimed(activity))
            {
                _held.Add(new Entry(folder, activity, expires));
                return;
            }

            doomed = SetAside(folder);
        }

        FolderRemoval.Remove(doomed);
    }

    /// <summary>Protects the workspaces of activities while an attempt may take files from them.</summary>
    internal void Claim(ActivityId[] activities)
    {
        lock (_gate)
        {
            _claimed.AddRange(activities);
        }
    }

    /// <summary>Ends a <see cref="Claim"/>, and deletes the workspaces that the attempt has superseded.</summary>
    internal void Release(ActivityId[] activities)
    {
        lock (_gate)
        {
            foreach (ActivityId activity in activities)
            {
                _claimed.Remove(activity);
            }
        }

        Drop(one => one.Activity is { } activity && activities.Contains(activity) && !IsWanted(one));
    }

    /// <summary>Deletes those that are too old, or for which the disk has no room. The newest have priority.</summary>
    internal void Sweep()
    {
        List<Entry> newestFirst;
        lock (_gate)
        {
            newestFirst = [.. _held];
        }

        if (newestFirst.Count == 0)
        {
            return;
        }

        newestFirst.Reverse();
        HashSet<Entry> due = [.. newestFirst.Where(IsExpired)];
        long totalBytes = newestFirst.Sum(one => one.SizeBytes);
        if (totalBytes > (freeBytes() + totalBytes) / DiskParts)
        {
            // Some may have been deleted with their campaigns.
            due.UnionWith(newestFirst.Where(one => !IsWanted(one)));
            newestFirst.RemoveAll(due.Contains);
            long room = (freeBytes() + newestFirst.Sum(one => one.SizeBytes)) / DiskParts;
            foreach (Entry one in newestFirst)
            {
                if (one.SizeBytes > room)
                {
                    due.Add(one);
                }
                else
                {
                    room -= one.SizeBytes;
                }
            }
        }

        Drop(due.Contains);
    }

    /// <summary>Deletes all that are not claimed, because running work needs the space.</summary>
    internal void Clear() => Drop(_ => true);

    // No attempt may find a journal whose files are partly deleted, not even after a crash. Returns what to delete.
    private static string SetAside(string folder)
    {
        string doomed = $"{folder}.deleted";
        try
        {
            Directory.Move(folder, doomed);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            FolderRemoval.Remove(folder);
        }

        return doomed;
    }

    private bool IsClaimed(ActivityId? activity) => activity is { } id && _claimed.Contains(id);

    private bool IsExpired(Entry entry) => entry.Expires < time.GetUtcNow().UtcDateTime;

    private bool IsWanted(Entry entry) => !IsExpired(entry) && Workspace.HasFinishedWork(entry.Folder);

    private void Drop(Func<Entry, bool> isDue)
    {
        List<string> doomed;
        lock (_gate)
        {
            HashSet<Entry> due = [.. _held.Where(one => isDue(one) && !IsClaimed(one.Activity))];
            _held.RemoveAll(due.Contains);
            doomed = [.. due.Select(one => SetAside(one.Folder))];
        }

        doomed.ForEach(folder => FolderRemoval.Remove(folder));
    }

    private sealed class Entry(string folder, ActivityId? activity, DateTime expires)
    {
        private long? _sizeBytes;

        internal string Folder => folder;

        internal ActivityId? Activity => activity;

        internal DateTime Expires => expires;

        /// <summary>Measured by the first sweep, so that neither an attempt nor the agent's start waits.</summary>
        internal long SizeBytes => _sizeBytes ??= EntryBytes + Measure();

        private long Measure()
        {
            try
            {
                return DiskFailure.OwnBytesOf(folder);
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
            {
                return 0;
            }
        }
    }
}
