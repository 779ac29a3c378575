using Swarm.Agent.Platform;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// The <see cref="UnfinishedWrites"/> of another host that shares a workspace. A batch job lists them every second
/// (<see cref="WriterScan"/>), and a worker lists them on request.
/// </summary>
internal static class RemoteWriters
{
    private const int MaxPolls = 200;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>On a worker: lists the files that this host is writing, unless the disk refuses that.</summary>
    internal static bool TryScan(string root)
    {
        string list = Path.Combine(root, WriterScan.List);
        try
        {
            File.WriteAllText($"{list}.new", "");
            DateTime start = File.GetLastWriteTimeUtc($"{list}.new");
            File.WriteAllLines($"{list}.new", UnfinishedWrites.OpenIn(root).Select(name => Path.Combine(root, name)));
            File.SetLastWriteTimeUtc($"{list}.new", start);
            File.Move($"{list}.new", list, overwrite: true);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Waits a few seconds for the next scan of a job, so that few files have changed since.</summary>
    internal static async Task AwaitScanAsync(string root, TimeProvider time, CancellationToken cancellationToken)
    {
        long? before = LatestScanOf(root);
        for (int i = 0; i < MaxPolls && LatestScanOf(root) == before; i++)
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
        }
    }

    /// <summary>Whether the other host is writing one of some files, or may have begun to since its scan.</summary>
    /// <param name="root">The workspace's root.</param>
    /// <param name="files">The times of the files' last writes, by their names below the root.</param>
    internal static bool MayBeWriting(string root, IReadOnlyDictionary<string, long> files) =>
        LatestScanOf(root) is { } scan && (files.Values.Any(written => written >= scan)
            || ListsIn(root).SelectMany(list => NamesIn(list, root)).Any(files.ContainsKey));

    /// <summary>Whether the end of a job has killed the writer of one of some files.</summary>
    /// <inheritdoc cref="MayBeWriting" path="/param"/>
    internal static bool WereKilled(string root, IReadOnlyDictionary<string, long> files) =>
        JobListsIn(root).Any(list =>
        {
            long? stopped = TimeOf(list + WriterScan.Stopped);
            long signal = stopped ?? TimeOf(list + WriterScan.Signal) ?? long.MaxValue;
            if (NamesIn(list, root).Any(files.ContainsKey))
            {
                return true;
            }

            // Without a handler, the signal may have killed a writer that began after the scan.
            long? scan = TimeOf(list);
            if (signal != long.MaxValue && TimeOf(list + WriterScan.Handled) is null
                && files.Values.Any(written => scan <= written && written <= signal))
            {
                return true;
            }

            // If the processes did not end by themselves, any change since the last scan may be unfinished.
            string last = signal == long.MaxValue || TimeOf(list + WriterScan.Late) is null
                ? list : list + WriterScan.Late;
            return stopped is null
                && (NamesIn(last, root).Any(files.ContainsKey) || files.Values.DefaultIfEmpty().Max() >= TimeOf(last));
        });

    private static long? LatestScanOf(string root) => ListsIn(root).Max(TimeOf);

    private static IEnumerable<string> ListsIn(string root) =>
        JobListsIn(root).Concat(new[] { Path.Combine(root, WriterScan.List) }.Where(SharedFiles.Revalidate));

    private static IEnumerable<string> JobListsIn(string root) =>
        from job in Directory.GetDirectories(root, "job*.scans")
        where SharedFiles.Revalidate(job)
        from list in Directory.GetFiles(job, $"{WriterScan.List}*")
        where !Path.HasExtension(list) && TimeOf(list + WriterScan.Exited) is null
        select list;

    private static long? TimeOf(string path) =>
        SharedFiles.Revalidate(path) ? FileCalls.Stat(path, follow: false)?.WrittenNanos : null;

    private static IEnumerable<string> NamesIn(string list, string root) =>
        File.ReadAllLines(list).Select(path => path.Split(WriterScan.TailOf(root), 2)[^1]);
}
