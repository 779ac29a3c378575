using Swarm.Agent.Execution;

namespace Swarm.Agent.Fabric;

/// <summary>
/// What is kept although the store is full: what runs use, what waits to be published, what was put and is not
/// submitted yet, and what the log says that nobody else may have. Everything else can be fetched or made again.
/// </summary>
internal sealed class ContentProtection(AgentFolders folders, IContentNeeds needs, TimeProvider time)
{
    /// <summary>What is in use.</summary>
    internal ContentPins Pins { get; } = new();

    /// <summary>What was put here.</summary>
    internal UploadMarks Uploads { get; } = new(folders, time);

    /// <summary>What must stay beside what is in use; null when that is not known at present.</summary>
    /// <param name="open">Opens content of this agent, or gives null.</param>
    /// <param name="cancellationToken">Ends it.</param>
    internal async ValueTask<IReadOnlySet<Digest>?> AskAsync(
        Func<Digest, Stream?> open, CancellationToken cancellationToken)
    {
        if (await needs.AskAsync(cancellationToken) is not { } needed)
        {
            return null;
        }

        return Stays(needed, open);
    }

    /// <summary>
    /// What was intermediate and may go now, and whether more of it will follow; null when that is not known now.
    /// </summary>
    /// <param name="open">Opens content of this agent, or gives null.</param>
    /// <param name="cancellationToken">Ends it.</param>
    internal async ValueTask<(IReadOnlySet<Digest> Spent, bool IsMoreLeft)?> AskSpentAsync(
        Func<Digest, Stream?> open, CancellationToken cancellationToken)
    {
        if (await needs.AskAsync(cancellationToken) is not { } needed)
        {
            return null;
        }

        HashSet<Digest> spent = [.. needed.Spent.SelectMany(manifest => NamedBy(manifest, open))];
        spent.ExceptWith(Stays(needed, open));
        // One file may be both: an activity that passes on what it read shows the same bytes.
        spent.ExceptWith(needed.Shown.SelectMany(manifest => NamedBy(manifest, open)));
        return (spent, needed.HasIntermediates);
    }

    private HashSet<Digest> Stays(ContentNeeds needed, Func<Digest, Stream?> open) =>
    [
        .. needed.Uploads, .. Unpublished(),
        .. Uploads.Settle(needed.Uploads.Concat(needed.Checkpoints.SelectMany(one => NamedBy(one, open))).ToHashSet()),
        .. needed.Manifests.SelectMany(manifest => NamedBy(manifest, open)),
    ];

    /// <summary>The contents that a manifest names, and its own list of them.</summary>
    internal static IEnumerable<Digest> NamedBy(OutputManifest manifest, Func<Digest, Stream?> open) =>
        (manifest.Files ?? Listed(manifest.Digest, open)).Select(file => file.Digest).Append(manifest.Digest);

    private static IReadOnlyList<OutputFile> Listed(Digest list, Func<Digest, Stream?> open)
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
        if (!Directory.Exists(folders.Runs))
        {
            yield break;
        }

        foreach (string run in Directory.EnumerateDirectories(folders.Runs).SelectMany(Directory.EnumerateDirectories))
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
