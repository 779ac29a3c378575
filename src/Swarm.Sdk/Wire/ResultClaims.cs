using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Gives each path of a results folder to one file. The files in folders, of patterns and of blocks were not known at
/// dispatch, so two may want the same place.
/// </summary>
internal sealed class ResultClaims
{
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Activity, Digest Digest)> _files = [];
    private readonly Dictionary<string, string> _folders = [];
    private readonly SortedSet<string> _clashes = new(StringComparer.Ordinal);

    internal bool Contains(string path)
    {
        lock (_lock)
        {
            return _files.ContainsKey(path);
        }
    }

    /// <summary>The results that get their places.</summary>
    /// <param name="activity">Their activity's name.</param>
    /// <param name="results">The results, with paths that start at the results folder.</param>
    internal DataPlaces Claim(string activity, DataPlaces results)
    {
        lock (_lock)
        {
            return results with
            {
                Files = [.. results.Files.Where(file => TryClaim(activity, file))],
                EmptyDirectories = [.. results.EmptyDirectories.Where(path => TryClaimFolder(activity, path, path))],
            };
        }
    }

    /// <summary>Notes that a result cannot be saved, and why.</summary>
    /// <returns>False.</returns>
    internal bool Refuse(string activity, string path, string why)
    {
        lock (_lock)
        {
            _clashes.Add($"'{Printable.Of(path)}' of '{Printable.Of(activity, 60)}'; {why}");
            return false;
        }
    }

    /// <exception cref="SwarmException">A result was refused.</exception>
    internal void RequireNoClash()
    {
        if (_clashes.Count > 0)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"{_clashes.Count} result(s) were not saved, because another has the same place. Give each a place of "
                + "its own and resume, or fetch them with 'swarm data get CAMPAIGN DIR --all'.\n  "
                + string.Join("\n  ", _clashes.Take(MaxNamed)));
        }
    }

    private bool TryClaim(string activity, OutputFile file)
    {
        if (_files.TryGetValue(file.Path, out (string Activity, Digest Digest) first))
        {
            return first.Digest == file.Digest
                || Refuse(activity, file.Path, $"the saved file is that of '{Printable.Of(first.Activity, 60)}'");
        }

        if (_folders.TryGetValue(file.Path, out string? other))
        {
            return Refuse(activity, file.Path, $"that is a folder with results of '{Printable.Of(other, 60)}'");
        }

        return TryClaimFolder(activity, file.Path, file.Path[..Math.Max(0, file.Path.LastIndexOf('/'))])
            && _files.TryAdd(file.Path, (activity, file.Digest));
    }

    private bool TryClaimFolder(string activity, string result, string folder)
    {
        if (RefPath.WithFolders(folder).FirstOrDefault(_files.ContainsKey) is { } file)
        {
            return Refuse(
                activity, result, $"'{Printable.Of(file)}' is a file of '{Printable.Of(_files[file].Activity, 60)}'");
        }

        foreach (string above in RefPath.WithFolders(folder))
        {
            _folders.TryAdd(above, activity);
        }

        return true;
    }
}
