using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Published;

/// <summary>
/// The manifests of published results that are too long for the log. Without its manifest no file of a result can be
/// named, so each has a second link that eviction does not remove.
/// </summary>
internal static class PublishedLists
{
    /// <summary>Where the manifest of a result is kept. It goes when its campaign is deleted.</summary>
    internal static string PathOf(AgentFolders folders, CampaignId campaign, Digest list) =>
        Path.Combine(folders.Published, campaign.Text, list.ToString());

    /// <summary>Keeps a stored manifest. If the file system refuses, it can still be rebuilt.</summary>
    internal static void Keep(DiskContentStore store, CampaignId campaign, Digest list)
    {
        string path = PathOf(store.Folders, campaign, list);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (store.PathOf(list, executable: false) is { } stored && !FileCalls.TryLink(stored, path))
            {
                File.Copy(stored, path);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Also if it is kept already.
        }
    }

    /// <summary>The files of a result; null if its manifest is not here.</summary>
    internal static IReadOnlyList<OutputFile>? Read(DiskContentStore store, PublishedResult result)
    {
        if (result.Outputs.Files is { } inline)
        {
            return inline;
        }

        Digest list = result.Outputs.Digest;
        try
        {
            byte[] bytes = File.ReadAllBytes(
                store.PathOf(list, executable: false) ?? PathOf(store.Folders, result.Id.Campaign, list));
            return Digest.Of(bytes) == list ? OutputManifest.Decode(bytes) : null;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }

    /// <summary>
    /// Stores a lost manifest again, if the published files still give its digest. That needs all of them, and the
    /// order of their modification times.
    /// </summary>
    /// <exception cref="SwarmException">A folder has an entry that no output can have, or the disk is full.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    internal static async Task<bool> TryRebuildAsync(
        DiskContentStore store, FileDigestCache digests, PublishedResult result, CancellationToken cancellationToken)
    {
        FoundFile[] found = [.. Walk(store.Folders.Root, result).DistinctBy(file => file.RelativePath)];
        if (found.Where(file => file.Stat.IsFile).Sum(file => file.Stat.SizeBytes) != result.Outputs.TotalBytes)
        {
            return false;
        }

        List<(OutputFile, long)> files = [];
        foreach ((string path, string name, FileStat facts) in found.OrderBy(
            file => file.RelativePath, StringComparer.Ordinal))
        {
            OutputFile file = OutputFile.EmptyDirectory(name);
            if (facts.IsFile)
            {
                (Digest digest, long sizeBytes) = await digests.DescribeAsync(path, cancellationToken);
                file = new OutputFile(name, sizeBytes, digest, facts.IsExecutable);
            }

            files.Add((file, facts.WrittenNanos));
        }

        // Before protocol 6, a manifest had neither the order nor empty folders.
        IReadOnlyList<OutputFile>[] forms =
            [WriteOrder.Ranked(files), [.. files.Select(one => one.Item1).Where(file => !file.IsDirectory)]];
        if (forms.Select(OutputManifest.Encode).FirstOrDefault(form => Digest.Of(form) == result.Outputs.Digest)
            is not { } list)
        {
            return false;
        }

        Keep(store, result.Id.Campaign, await store.ImportAsync(list, cancellationToken));
        return true;
    }

    // The published files, by their paths in the manifest.
    private static IEnumerable<FoundFile> Walk(string root, PublishedResult result)
    {
        IEnumerable<(string Name, string Place)> places =
            result.Spec.Outputs.Select(output => (output.BaseName, result.PathOf(output.BaseName)));
        if (result.Spec.OutputPatterns.Count > 0)
        {
            DataRef folder = new DataRef.Folder(NamedFolder.OutputDir, "");
            places = places.Append(("", PublishedPaths.PlaceOf(result.Id.Campaign, result.Spec, folder)));
        }

        return
            from place in places
            let real = SafePath.Find(root, place.Place)
            where real is not null
            from file in new TreeWalk(real, ErrorCode.BadReference) { FindsEmptyFolders = true }.Files(real)
            select file with { RelativePath = RefPath.Join(place.Name, file.RelativePath) };
    }
}
