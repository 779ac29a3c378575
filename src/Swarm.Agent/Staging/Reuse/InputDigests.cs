using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>Computes the digests by which a later attempt can tell whether an input has changed.</summary>
/// <param name="shared">The cache of digests that peers and repeatable activities use.</param>
internal sealed class InputDigests(FileDigestCache shared)
{
    /// <summary>
    /// A larger input that is read in place is identified by the size and modification time of its files.
    /// </summary>
    internal const long MaxHashedBytes = 256L << 20;

    // Separate, because an agent serves every file in the shared cache by its digest.
    private readonly FileDigestCache _private = new();

    /// <summary>A digest of the programs and variables that an activity finds on this host.</summary>
    /// <param name="spec">The activity.</param>
    /// <param name="environment">The identity of its modules, conda packages or image; null for none.</param>
    internal static Digest HostOf(ActivitySpec spec, Digest? environment)
    {
        Digest host = HostFingerprint.DigestOf(spec);
        return environment is { } identity ? Combine([host, identity]) : host;
    }

    /// <summary>The plans of an activity's inputs, without those that its <see cref="CallKey"/> stands for.</summary>
    internal static IEnumerable<IReadOnlyList<PlannedFile>> Compared(
        ActivitySpec spec, IEnumerable<IReadOnlyList<PlannedFile>> plans) =>
        plans.Where((_, index) => !CallKey.Replaces(spec, spec.Inputs[index]));

    /// <summary>One digest of several.</summary>
    internal static Digest Combine(IEnumerable<Digest> digests) =>
        Digest.Of(digests.SelectMany(digest => digest.ToArray()).ToArray());

    /// <summary>The digests of an activity's outside inputs in the form of <see cref="Provenance.Inputs"/>.</summary>
    internal async ValueTask<IReadOnlyList<Digest>> OfOutsideAsync(
        ActivitySpec spec, IEnumerable<IReadOnlyList<PlannedFile>> plans, CancellationToken cancellationToken) =>
        Shorten(await OfEachAsync(spec, plans, cancellationToken));

    /// <summary>Combines the digests beyond those that a result holds singly.</summary>
    internal static IReadOnlyList<Digest> Shorten(List<Digest> digests)
    {
        const int Single = Provenance.MaxInputs - 1;
        return digests.Count <= Single ? digests : [.. digests[..Single], Combine(digests[Single..])];
    }

    /// <summary>One digest for each input.</summary>
    internal async ValueTask<List<Digest>> OfEachAsync(
        ActivitySpec spec, IEnumerable<IReadOnlyList<PlannedFile>> plans, CancellationToken cancellationToken)
    {
        List<Digest> digests = [];
        foreach (IReadOnlyList<PlannedFile> plan in plans)
        {
            // A checkpoint moves between agents, where only the content is the same.
            bool byContent = spec.IsRepeatable || spec.Checkpoint is not null
                || plan.Sum(file => file.SizeBytes) <= MaxHashedBytes;
            using DigestBuilder digest = new();
            foreach (PlannedFile file in plan.OrderBy(file => file.Target, StringComparer.Ordinal))
            {
                string content = file.Digest?.ToString() ?? (byContent
                    ? await HashAsync(spec.IsRepeatable ? shared : _private, file, cancellationToken)
                    : $"{file.SizeBytes} {file.WrittenNanos}{IdentityOf(file, spec)}");
                digest.Append(Describe(file, content));
            }

            digests.Add(digest.Finish());
        }

        return digests;
    }

    /// <summary>The digest of an input whose files all have a known digest.</summary>
    internal static Digest OfStored(IEnumerable<PlannedFile> plan)
    {
        using DigestBuilder digest = new();
        foreach (PlannedFile file in plan.OrderBy(file => file.Target, StringComparer.Ordinal))
        {
            digest.Append(Describe(file, $"{file.Digest}"));
        }

        return digest.Finish();
    }

    // A resume ignores the paths of the user's files, and those of two samples can have one size and time.
    private static string IdentityOf(PlannedFile file, ActivitySpec spec) =>
        spec.Environment.ContainsKey(UserPaths.InPlaceVariable)
            ? $" {FileCalls.Stat(file.LocalPath!, follow: true)?.Inode}" : "";

    private static byte[] Describe(PlannedFile file, string content) =>
        Encoding.UTF8.GetBytes($"{file.Target}\0{content}\0{(file.IsDirectory ? "d" : file.Executable ? "x" : "")}\0");

    // If the file changed since it was staged, its content is not what the attempt reads. The answer then matches none.
    private static async ValueTask<string> HashAsync(
        FileDigestCache cache, PlannedFile file, CancellationToken cancellationToken)
    {
        try
        {
            (Digest digest, _) = await cache.DescribeAsync(file.LocalPath!, cancellationToken);
            if (file.IsSourceUnchanged())
            {
                return digest.ToString();
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It was removed or replaced.
        }

        return $"changing {Guid.NewGuid()}";
    }
}
