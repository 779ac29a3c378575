using System.Collections.Concurrent;
using Grpc.Core;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Asks an agent about many files in one call. What it does not answer is left to <see cref="ResumingFetch"/>, which
/// also waits and reports failures.
/// </summary>
internal sealed class BatchFetch(FailoverConnection link)
{
    // A larger file may have holes.
    private const int MaxFileBytes = 64 << 10;

    /// <summary>The verified content and the mode mask of as many small files as fit into one reply.</summary>
    internal async Task<Dictionary<Digest, (ReadOnlyMemory<byte> Content, int ModeMask)>> ContentsAsync(
        IEnumerable<OutputFile> files, CancellationToken cancellationToken)
    {
        OutputFile[] small = [.. files.Where(file => file.SizeBytes <= MaxFileBytes).OrderBy(file => file.SizeBytes)];
        return (await CallAsync(small, withoutContent: false, cancellationToken).ConfigureAwait(false))
            .DistinctBy(one => one.Digest).Where(one => Digest.Of(one.Chunk.Content.Span) == one.Digest)
            .ToDictionary(one => one.Digest, one => (one.Chunk.Content.Memory, one.Chunk.ModeMask));
    }

    /// <summary>The mode masks of the files that an agent holds, without their content.</summary>
    internal async Task<IReadOnlyDictionary<Digest, int>> ModeMasksAsync(
        IReadOnlyCollection<OutputFile> files, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<Digest, int> masks = [];
        foreach ((Digest digest, V1.FetchChunk chunk)
            in await CallAsync(files, withoutContent: true, cancellationToken).ConfigureAwait(false))
        {
            masks[digest] = chunk.ModeMask;
        }

        await Parallel.ForEachAsync(
            files.DistinctBy(file => file.Digest).Where(file => !masks.ContainsKey(file.Digest)),
            new ParallelOptions { MaxDegreeOfParallelism = FetchSlots.Max, CancellationToken = cancellationToken },
            (file, token) => link.Fetches.RunAsync(file.SizeBytes, () => AskAsync(file, token), token))
            .ConfigureAwait(false);
        return masks;

        // A fetch from the end of a file gives only its header.
        async ValueTask AskAsync(OutputFile file, CancellationToken token)
        {
            V1.FetchRequest request = new() { Reference = $"{file.Digest}", Offset = (ulong)file.SizeBytes };
            try
            {
                await foreach (V1.FetchChunk header in link.ReadAsync((c, r, o) => c.Fetch(r, o), request, token)
                    .Where(chunk => chunk.File is not null).ConfigureAwait(false))
                {
                    masks[file.Digest] = header.ModeMask;
                }
            }
            catch (RpcException)
            {
                // Its mask stays unknown.
            }
        }
    }

    private async Task<IEnumerable<(Digest Digest, V1.FetchChunk Chunk)>> CallAsync(
        IEnumerable<OutputFile> files, bool withoutContent, CancellationToken cancellationToken)
    {
        V1.FetchBatchRequest request = new()
        {
            Digests = { files.Select(file => file.Digest).Distinct().Select(ModelCodec.Encode) },
            WithoutContent = withoutContent,
        };

        // For one file, it would save no call and might cost one.
        if (request.Digests.Count < 2)
        {
            return [];
        }

        try
        {
            V1.FetchBatchReply reply = await link.CallAsync(
                (c, r, o) => c.FetchBatchAsync(r, o), request, limit: null, cancellationToken).ConfigureAwait(false);
            return reply.Files.Where(one => one.File?.Digest is not null)
                .Select(one => (ModelCodec.Decode(one.File.Digest), one));
        }
        catch (SwarmException)
        {
            // Each file is then fetched alone, which reports the cause.
            return [];
        }
    }
}
