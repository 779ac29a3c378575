using System.IO.Enumeration;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Keeps the files of other runs from passing for results of this one. It removes a file from an activity's folder only
/// if another run's output has the same path and content, and names the others.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="folder">The results folder.</param>
/// <param name="runs">The other runs of the campaign.</param>
internal sealed class StaleResults(SwarmClient client, string folder, IReadOnlyList<CampaignSummary> runs)
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _removed = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _left = new(StringComparer.Ordinal);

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

    /// <summary>Clears an activity's folder before its outputs are saved there.</summary>
    internal async Task ClearAsync(string activity, DataPlaces outputs, CancellationToken cancellationToken)
    {
        string own = Path.Combine(folder, activity);
        HashSet<string> others = [.. FilesBelow(own).Except(outputs.Files.Select(file => file.Path))];
        List<string> removed = [];
        foreach (CampaignSummary run in runs.TakeWhile(_ => others.Count > 0))
        {
            foreach (OutputFile file in await OutputsAsync(run, activity, cancellationToken).ConfigureAwait(false))
            {
                if (others.Contains(file.Path)
                    && await TryRemoveAsync(own, file, cancellationToken).ConfigureAwait(false))
                {
                    others.Remove(file.Path);
                    removed.Add(file.Path);
                }
            }
        }

        lock (_lock)
        {
            _removed.UnionWith(removed.Select(path => $"{activity}/{path}"));
            _left.UnionWith(others.Select(path => $"{activity}/{path}"));
        }
    }

    /// <summary>
    /// Names the folders of activities that only other runs saved. They stay, since this run may have failed there or
    /// be about other samples.
    /// </summary>
    internal async Task FindFoldersAsync(IEnumerable<string> saved, CancellationToken cancellationToken)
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

    /// <summary>Names the files beside those that were saved without a folder for each activity.</summary>
    internal void FindFiles(IEnumerable<string> saved)
    {
        if (runs.Count > 0)
        {
            _left.UnionWith(FilesBelow(folder).Except(saved.Select(path => Relative(folder, path))));
        }
    }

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

    private static async Task<bool> TryRemoveAsync(string own, OutputFile file, CancellationToken cancellationToken)
    {
        FileInfo found = new(Path.Combine(own, file.Path));
        try
        {
            if (IsLink(found.Attributes) || found.Length != file.SizeBytes
                || await DigestOfAsync(found, cancellationToken).ConfigureAwait(false) != file.Digest)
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

    private static async Task<Digest> DigestOfAsync(FileInfo file, CancellationToken cancellationToken)
    {
        using FileStream content = file.OpenRead();
        using DigestBuilder digest = new();
        byte[] buffer = new byte[Math.Clamp(content.Length, 1, 1 << 17)];
        int read;
        while ((read = await content.ReadAsync(buffer, cancellationToken).ConfigureAwait(false)) > 0)
        {
            digest.Append(buffer.AsSpan(0, read));
        }

        return digest.Finish();
    }

    private async Task<IReadOnlyList<OutputFile>> OutputsAsync(
        CampaignSummary run, string activity, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.LocateAsync($"{run.Id}/{activity}", cancellationToken).ConfigureAwait(false)).Files;
        }
        catch (SwarmException)
        {
            // That run has no such result, or its list of files is gone.
            return [];
        }
    }
}
