using System.IO.Enumeration;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Keeps the files of other runs from passing for results of this one. It removes a file only if another run of the
/// same activity saved the same content there, and names the others.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="folder">The results folder.</param>
/// <param name="runs">The other runs of the campaign.</param>
/// <param name="isClaimed">Whether an activity of this run saves a result at a path.</param>
internal sealed class StaleResults(
    SwarmClient client, string folder, IReadOnlyList<CampaignSummary> runs, Func<string, bool> isClaimed)
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _removed = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _left = new(StringComparer.Ordinal);
    private readonly HashSet<string> _own = [];
    private Task<IReadOnlyList<SavingRun>>? _saving;

    /// <summary>What was removed and what was left, if anything.</summary>
    internal IEnumerable<string> Warnings
    {
        get
        {
            if (_removed.Count > 0)
            {
                yield return $"removed from '{folder}' what only another run produced: {EarlierRuns.Named(_removed)}";
            }

            if (_left.Count > 0)
            {
                yield return $"'{folder}' also holds what is not a result of this run: {EarlierRuns.Named(_left)}";
            }
        }
    }

    /// <summary>Removes what only other runs of an activity saved, before its results are saved.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="results">Its results, with paths that start at the results folder.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task ClearAsync(ActivitySummary activity, DataPlaces results, CancellationToken cancellationToken)
    {
        Keep(activity.Name);
        HashSet<string> current = [.. results.Files.Select(file => file.Path)];
        HashSet<string> others = [.. FilesAt(activity.Name).Except(current)];
        foreach (CampaignSummary run in runs.TakeWhile(_ => others.Count > 0))
        {
            DataPlaces outputs = await OutputsAsync(run.Id, activity.Name, cancellationToken).ConfigureAwait(false);
            IEnumerable<OutputFile> files =
                outputs.Files.Select(file => file with { Path = $"{activity.Name}/{file.Path}" });
            await RemoveAsync(files, others, cancellationToken).ConfigureAwait(false);
        }

        lock (_lock)
        {
            _left.UnionWith(others);
        }

        IReadOnlyList<SavingRun> earlier = await SavingRunsAsync(cancellationToken).ConfigureAwait(false);
        foreach (SavingRun run in earlier)
        {
            if (run.Activities.TryGetValue(activity.Name, out ActivitySummary? then))
            {
                OutputFile[] found = await SavedByAsync(run.Id, then, current, cancellationToken).ConfigureAwait(false);
                await RemoveAsync(found, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Notes that an activity has results in this run, so that its folder is not another run's.</summary>
    internal void Keep(string activity)
    {
        lock (_lock)
        {
            _own.Add(activity);
        }
    }

    /// <summary>Removes these files if they are unchanged, and names the others.</summary>
    internal async Task RemoveAsync(IEnumerable<OutputFile> files, CancellationToken cancellationToken)
    {
        OutputFile[] present = [.. files.Where(file => File.Exists(Path.Combine(folder, file.Path)))];
        HashSet<string> left = [.. present.Select(file => file.Path)];
        await RemoveAsync(present, left, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _left.UnionWith(left);
        }
    }

    /// <summary>
    /// Names the results of activities that only other runs saved. They stay, since this run may have failed there or
    /// be about other samples.
    /// </summary>
    /// <param name="saved">The paths of this run's results.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task FinishAsync(IEnumerable<string> saved, CancellationToken cancellationToken)
    {
        HashSet<string> current = [.. saved];
        foreach (SavingRun run in await SavingRunsAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (ActivitySummary gone in run.Activities.Values.Where(one => !_own.Contains(one.Name)))
            {
                OutputFile[] found = await SavedByAsync(run.Id, gone, current, cancellationToken).ConfigureAwait(false);
                _left.UnionWith(found.Select(file => file.Path));
            }
        }

        _left.ExceptWith(current);
        _removed.ExceptWith(current);
        await FindFoldersAsync([.. _own, .. current.Select(ResultLayout.FirstSegmentOf)], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Names the files beside those that were saved without a folder for each activity.</summary>
    internal void FindFiles(IEnumerable<string> saved)
    {
        if (runs.Count > 0)
        {
            _left.UnionWith(FilesBelow(folder).Except(saved.Select(path => Relative(folder, path))));
        }
    }

    private async Task FindFoldersAsync(string[] saved, CancellationToken cancellationToken)
    {
        HashSet<string> others = runs.Count == 0 || !Directory.Exists(folder) ? []
            : [.. new DirectoryInfo(folder).EnumerateDirectories().Select(one => one.Name).Except(saved)];
        foreach (CampaignSummary run in runs.TakeWhile(_ => others.Count > 0))
        {
            try
            {
                await foreach (ActivitySummary activity in client
                    .ListActivitiesAsync(run.Id, new ActivityFilter { Outputs = OutputScope.All }, cancellationToken)
                    .Where(activity => others.Remove(activity.Name)).ConfigureAwait(false))
                {
                    _left.Add($"{activity.Name}/");
                }
            }
            catch (SwarmException)
            {
                // Without its activities, any folder may be that run's.
                _left.UnionWith(others.Select(name => $"{name}/"));
                return;
            }
        }
    }

    private Task<IReadOnlyList<SavingRun>> SavingRunsAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _saving = _saving is null or { IsCanceled: true } ? ListSavingAsync(cancellationToken) : _saving;
        }
    }

    private async Task<IReadOnlyList<SavingRun>> ListSavingAsync(CancellationToken cancellationToken)
    {
        List<SavingRun> found = [];
        foreach (CampaignSummary run in runs)
        {
            try
            {
                found.Add(new SavingRun(
                    run.Id,
                    await client.ListActivitiesAsync(run.Id, new() { Outputs = OutputScope.Final }, cancellationToken)
                        .Where(activity => activity.Layout.Saved.Count > 0)
                        .ToDictionaryAsync(activity => activity.Name, null, cancellationToken).ConfigureAwait(false)));
            }
            catch (SwarmException)
            {
                // FindFoldersAsync names what may be that run's.
            }
        }

        return found;
    }

    // The files in the folder that another run's activity saved there, and that are not among the current ones.
    private async Task<OutputFile[]> SavedByAsync(
        string run, ActivitySummary activity, HashSet<string> current, CancellationToken cancellationToken)
    {
        HashSet<string> found = [.. activity.Layout.Saved.SelectMany(saved => FilesAt(saved.Path))];
        found.RemoveWhere(current.Contains);
        if (found.Count == 0)
        {
            return [];
        }

        DataPlaces outputs = await OutputsAsync(run, activity.Name, cancellationToken).ConfigureAwait(false);
        return [.. PlacedResults.Of(activity, outputs).Files.Where(file => found.Contains(file.Path))];
    }

    private async Task RemoveAsync(
        IEnumerable<OutputFile> files, HashSet<string> candidates, CancellationToken cancellationToken)
    {
        foreach (OutputFile file in files.Where(file => candidates.Contains(file.Path)))
        {
            if (!isClaimed(file.Path) && await TryRemoveAsync(folder, file, cancellationToken).ConfigureAwait(false))
            {
                candidates.Remove(file.Path);
                lock (_lock)
                {
                    _left.Remove(file.Path);
                    _removed.Add(file.Path);
                }
            }
        }
    }

    private IEnumerable<string> FilesAt(string path) => File.Exists(Path.Combine(folder, path))
        ? [path] : FilesBelow(Path.Combine(folder, path)).Select(below => RefPath.Join(path, below));

    private static string Relative(string root, string path) =>
        Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');

    // A link counts as a file, and is not followed.
    private static List<string> FilesBelow(string root) => Directory.Exists(root) ? [.. Walk(root)] : [];

    private static FileSystemEnumerable<string> Walk(string root) =>
        new(
            root,
            (ref entry) => Relative(root, entry.ToFullPath()),
            new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory || IsLink(entry.Attributes),
            ShouldRecursePredicate = (ref entry) => !IsLink(entry.Attributes),
        };

    private static bool IsLink(FileAttributes attributes) => attributes.HasFlag(FileAttributes.ReparsePoint);

    private static async Task<bool> TryRemoveAsync(string root, OutputFile file, CancellationToken cancellationToken)
    {
        FileInfo found = new(Path.Combine(root, file.Path));
        try
        {
            if (!await FileContent.IsAsync(found.FullName, [file], cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            found.Delete();
            DirectoryInfo above = found.Directory!;
            int depth = file.Path.Count(c => c == '/');
            for (; depth > 0 && !above.EnumerateFileSystemInfos().Any(); depth--)
            {
                above.Delete();
                above = above.Parent!;
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // If the file is still there, it is named.
        }

        return !File.Exists(found.FullName);
    }

    private async Task<DataPlaces> OutputsAsync(string run, string activity, CancellationToken cancellationToken)
    {
        try
        {
            return await client.LocateAsync($"{run}/{activity}", cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException)
        {
            // That run has no such result, or its list of files is gone.
            return new DataPlaces([], []);
        }
    }

    /// <summary>Another run, with its activities that save outputs by name.</summary>
    private sealed record SavingRun(string Id, Dictionary<string, ActivitySummary> Activities);
}
