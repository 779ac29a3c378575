using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Determines which blobs must not be evicted: those in use, awaiting publication, uploaded but not yet submitted, kept
/// as copies, or possibly the only copy according to the log. All others can be fetched or recomputed.
/// </summary>
internal sealed class ContentProtection(AgentFolders folders, IContentNeeds needs, TimeProvider time)
{
    /// <summary>The blobs in use.</summary>
    internal ContentPins Pins { get; } = new();

    /// <summary>The blobs uploaded to this agent.</summary>
    internal UploadMarks Uploads { get; } = new(folders, time);

    /// <summary>The results that this agent keeps copies of.</summary>
    internal CopySets Copies { get; } = new(folders);

    /// <summary>
    /// The blobs to retain in addition to the pinned ones; null if currently unknown. <paramref name="open"/> opens a
    /// local blob or returns null.
    /// </summary>
    internal async ValueTask<IReadOnlySet<Digest>?> GetRetainedAsync(
        Func<Digest, Stream?> open, CancellationToken cancellationToken)
    {
        if (await needs.GetAsync(cancellationToken) is not { } needed)
        {
            return null;
        }

        return Retained(needed, open);
    }

    /// <summary>
    /// The intermediate blobs that can be deleted now, and whether more will follow; null if currently unknown.
    /// </summary>
    internal async ValueTask<(IReadOnlySet<Digest> Spent, bool IsMoreLeft)?> GetSpentAsync(
        IEnumerable<Digest> backlog, Func<Digest, Stream?> open, CancellationToken cancellationToken)
    {
        if (await needs.GetAsync(cancellationToken) is not { } needed)
        {
            return null;
        }

        HashSet<Digest> spent = [.. backlog, .. needed.Spent.SelectMany(manifest => DigestsOf(manifest, open))];
        spent.ExceptWith(Retained(needed, open));
        // A blob can be both intermediate and final, when an activity outputs its input unchanged.
        spent.ExceptWith(needed.FinalOutputs.SelectMany(manifest => DigestsOf(manifest, open)));
        return (spent, needed.HasIntermediates);
    }

    private HashSet<Digest> Retained(ContentNeeds needed, Func<Digest, Stream?> open) =>
    [
        .. needed.Uploads, .. Unpublished(), .. Copies.Digests(open),
        .. Uploads.Prune(needed.Uploads.Concat(needed.Checkpoints.SelectMany(one => DigestsOf(one, open))).ToHashSet()),
        .. needed.Manifests.SelectMany(manifest => DigestsOf(manifest, open)),
    ];

    /// <summary>The digests of a manifest's files and of the manifest itself.</summary>
    internal static IEnumerable<Digest> DigestsOf(OutputManifest manifest, Func<Digest, Stream?> open) =>
        (manifest.Files ?? Listed(manifest.Digest, open)).Select(file => file.Digest).Append(manifest.Digest);

    /// <summary>The files of a stored manifest; none if it is not stored here.</summary>
    internal static IReadOnlyList<OutputFile> Listed(Digest list, Func<Digest, Stream?> open)
    {
        using Stream? content = open(list);
        if (content is null)
        {
            return [];
        }

        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return OutputManifest.Decode(bytes);
    }

    private IEnumerable<Digest> Unpublished()
    {
        foreach (string run in folders.Workspaces)
        {
            foreach (PublishItem item in PublishItem.IsIn(run) ? PublishItem.Read(run) : [])
            {
                if (Digest.TryParse(item.Content, out Digest digest))
                {
                    yield return digest;
                }
            }
        }
    }
}
