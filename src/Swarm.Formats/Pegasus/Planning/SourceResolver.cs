using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// Chooses among the copies of a file: a local one travels with the campaign, and others are fetched.
/// </summary>
internal sealed class SourceResolver(PegasusOptions options, ILocalFiles local, Diagnostics diagnostics)
{
    /// <summary>The checksums that catalogs give for the chosen local files, by their full paths.</summary>
    internal Dictionary<string, Digest> Checksums { get; } = [];

    /// <summary>The path of a copy that is a plain file; null for another URL.</summary>
    internal static string? PathOf(PhysicalFile copy)
    {
        string? path = copy.Pfn.StartsWith("file:", StringComparison.OrdinalIgnoreCase)
            ? copy.Pfn.AsSpan(5).StartsWith("//") ? copy.Pfn[7..] : copy.Pfn[5..]
            : copy.Pfn.Contains("://", StringComparison.Ordinal) ? null : copy.Pfn;
        return path is null || path.Contains('\0') ? null : Path.GetFullPath(path, copy.Folder);
    }

    /// <summary>The source of a file; null if no copy is usable.</summary>
    /// <param name="replica">The copies.</param>
    /// <param name="name">The name that activities will give it.</param>
    /// <param name="problems">Receives the reason for each copy that is not usable.</param>
    internal FileSource? Resolve(Replica replica, string name, List<string> problems)
    {
        List<DataRef> remote = [];
        DataRef? bundled = null;
        foreach (PhysicalFile copy in replica.Copies.TakeWhile(_ => bundled is null))
        {
            try
            {
                DataRef? found = PathOf(copy) is { } path
                    ? OfPath(copy, path, name, replica, problems) : OfUrl(copy.Pfn, replica.At);
                if (found is DataRef.Relative)
                {
                    bundled = found with { Digest = null };
                    RecordChecksum(PathOf(copy)!, replica);
                }
                else if (found is not null)
                {
                    remote.Add(found);
                }
            }
            catch (FormatException unusable)
            {
                problems.Add(unusable.Message);
            }
        }

        if (problems.Count > 0 && (bundled is not null || remote.Count > 0))
        {
            diagnostics.Warn(replica.At, $"another copy is used because {problems[0]}", "skipped copy");
        }

        return bundled is not null ? new FileSource(bundled) : OfRemote(remote, replica);
    }

    /// <summary>A local copy that must exist when the workflow runs; null if the import cannot wait for one.</summary>
    internal FileSource? Defer(Replica replica, string name)
    {
        if (!options.DefersMissingFiles || local is not BundledFiles files
            || replica.Copies.Where(copy => copy.Site == PhysicalFile.LocalSite).Select(PathOf).OfType<string>()
                .FirstOrDefault(path => !Path.Exists(path)) is not { } missing)
        {
            return null;
        }

        diagnostics.Warn(
            replica.At, $"{Diagnostics.Quote(missing)} does not exist, and the workflow fails without it", "deferred");
        RecordChecksum(missing, replica);
        return new FileSource(files.AddMissing(missing, name));
    }

    private void RecordChecksum(string path, Replica replica)
    {
        if (replica.Checksum is { } checksum)
        {
            Checksums[path] = checksum;
        }
    }

    /// <summary>The reference for a URL of a catalog, where no scheme is the name of an agent.</summary>
    /// <exception cref="FormatException">No agent can transfer it.</exception>
    internal DataRef OfUrl(string url, Position at)
    {
        string[] parts = url.Split("://", 2);
        return (parts[0].ToLowerInvariant(), parts[^1]) switch
        {
            ("http" or "https" or "sftp" or "rsync" or "globus", _) => DataRef.Parse(url),
            ("scp", var rest) => DataRef.Parse("sftp://" + rest),
            ("go", var rest) => DataRef.Parse("globus://" + rest),
            ("s3" or "s3s", var rest) => DataRef.Parse("s3://" + S3PathOf(rest, at)),
            (not ("symlink" or "moveto") and var scheme, var rest) when parts.Length > 1 && StorageSchemes.CanBe(scheme)
                => StorageSchemes.UrlOf(scheme, rest),
            _ => throw new FormatException($"agents cannot fetch {Diagnostics.Quote(url)}"),
        };
    }

    // Pegasus writes s3://USER@SITE/BUCKET/KEY.
    private string S3PathOf(string path, Position at)
    {
        if (options.FollowsPlanner || path.Split('/', 2) is not [{ } identity, { } key] || !identity.Contains('@'))
        {
            return path;
        }

        diagnostics.Caution(
            at,
            $"without --as-pegasus, the S3 endpoint {Diagnostics.Quote(identity.Split('@')[^1])} is ignored, and the "
            + "agent asks its own endpoint for a bucket of that name");
        return key;
    }

    private FileSource? OfRemote(List<DataRef> remote, Replica replica)
    {
        if (remote.Count == 0)
        {
            return null;
        }

        // Not every agent has the command for a scheme that is not built in.
        remote = [.. remote.OrderBy(copy => copy is DataRef.Uri { IsMarked: true })];
        DataRef.Uri[] mirrors = [.. remote.Skip(1).OfType<DataRef.Uri>().Where(ActivityInput.CanBeMirror)];
        if (mirrors.Length < remote.Count - 1)
        {
            diagnostics.Warn(replica.At, "a path at another site is ignored unless it is a file's first usable copy");
        }

        return new FileSource(remote[0] with { Digest = replica.Checksum }) { Mirrors = mirrors };
    }

    private DataRef? OfPath(PhysicalFile copy, string path, string name, Replica replica, List<string> problems)
    {
        bool isLocal = copy.Site == PhysicalFile.LocalSite;
        if (!isLocal && options.Sites.TryGetValue(copy.Site, out Placement? place))
        {
            return DataRef.Parse($"{place}://{path}");
        }

        DataRef? file = local.Add(path, name, out string problem);
        if (file is null && !isLocal)
        {
            diagnostics.Warn(
                replica.At,
                $"{Diagnostics.Quote(path)} is not on this machine and its site {Diagnostics.Quote(copy.Site)} has no "
                + "--site, so the agent that runs the job must have it",
                "path at an unmapped site");
            return DataRef.Parse("file://" + path);
        }

        if (file is null && local is InheritedFiles && GeneratedReads.Include(options, path))
        {
            return DataRef.Parse("file://" + path);
        }

        if (file?.Digest is { } found && replica.Checksum is { } expected && found != expected)
        {
            problem = $"has the checksum {found}, not {expected}";
        }

        if (problem.Length > 0)
        {
            problems.Add($"{Diagnostics.Quote(path)} {problem}");
        }

        return problem.Length > 0 ? null : file;
    }
}
