using System.Text;
using System.Text.Json;
using NATS.Client.Core;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog;

/// <summary>Blobs stored at the broker by digest, in the NATS object store format.</summary>
/// <remarks>
/// The official object store client needs push consumers, roll-ups and purges, none of which agents are granted.
/// </remarks>
internal sealed class BrokerBlobStore(
    BrokerConnection broker, LogStreams streams, LogSubjects subjects, string temporaryFolder)
{
    private const int ChunkBytes = 128 * 1024;
    private const int MinChunksInFlight = 8;
    private const int MaxChunksInFlight = 48;

    // Chunks share the connection with the log's entries, so more are sent ahead only while they do not queue up.
    private static readonly TimeSpan s_promptAck = TimeSpan.FromMilliseconds(400);

    /// <summary>Uploads a blob unless the broker already has it.</summary>
    /// <exception cref="SwarmException">The broker is unreachable or refuses, or the digest does not match.</exception>
    internal async Task PutAsync(Digest digest, Stream content, CancellationToken cancellationToken)
    {
        try
        {
            if (await FindIntactAsync(digest, cancellationToken) is null)
            {
                await UploadAsync(digest, content, cancellationToken);
            }
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain($"content {digest.Short} cannot be stored", e);
        }
    }

    /// <summary>Opens a blob after verifying all of it; null if it does not exist.</summary>
    /// <exception cref="SwarmException">The broker is unreachable, its copy corrupt, or the disk full.</exception>
    internal async Task<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken)
    {
        FileStream? file = null;
        try
        {
            if (await FindAsync(digest, cancellationToken) is not { } metadata)
            {
                return null;
            }

            DurableFile.CreateFolder(temporaryFolder);
            file = TemporaryFile();
            await DownloadAsync(digest, metadata, file, cancellationToken);
            file.Position = 0;
            (Stream opened, file) = (file, null);
            return opened;
        }
        catch (InvalidDataException e)
        {
            throw new SwarmException(
                ErrorCode.ChecksumMismatch, $"content {digest.Short} at the broker {e.Message}: put the file again", e);
        }
        catch (NatsException e)
        {
            throw BrokerErrors.Explain($"content {digest.Short} cannot be read", e);
        }
        catch (IOException e) when (DiskFailure.IsFull(e))
        {
            throw DiskFailure.Of(e, temporaryFolder);
        }
        finally
        {
            if (file is not null)
            {
                await file.DisposeAsync();
            }
        }
    }

    /// <summary>
    /// Removes blobs, except those that are wanted again by the time that they cannot be found any more. An upload
    /// records its lease before it looks for the blob, so it is either seen here or stores the blob again.
    /// </summary>
    /// <param name="digests">The blobs; those that the broker does not have are skipped.</param>
    /// <param name="purge">Removes the messages of a subject; null for a dry run.</param>
    /// <param name="findWanted">Says which of the blobs are needed now.</param>
    /// <param name="cancellationToken">Ends the search. A removal that has begun is finished or undone.</param>
    /// <returns>The number and total size of the removed blobs.</returns>
    /// <exception cref="NatsException">The broker refused, or did not reply.</exception>
    internal async Task<(long Files, long Bytes)> RemoveAsync(
        IReadOnlyList<Digest> digests,
        Func<string, Task>? purge,
        Func<IEnumerable<Digest>, Task<HashSet<Digest>>> findWanted,
        CancellationToken cancellationToken)
    {
        Dictionary<Digest, BlobMetadata> found = [];
        foreach (Digest digest in digests)
        {
            if (await FindIntactAsync(digest, cancellationToken) is { } metadata)
            {
                found[digest] = metadata;
            }
        }

        if (purge is not null && found.Count > 0)
        {
            HashSet<Digest> wanted = [.. found.Keys];
            try
            {
                await Task.WhenAll(found.Keys.Select(digest => purge(MetadataSubject(digest))));
                wanted = await findWanted(found.Keys);
            }
            finally
            {
                await Task.WhenAll(
                    wanted.Select(digest => DescribeAsync(digest, found[digest], CancellationToken.None)));
            }

            found = found.Where(blob => !wanted.Contains(blob.Key)).ToDictionary();
            await Task.WhenAll(found.Values.Select(metadata => purge(ChunkSubject(metadata.Nuid!))));
        }

        return (found.Count, found.Values.Sum(metadata => metadata.Size));
    }

    // Any agent may write under any name, so only the bytes themselves prove that the content is there.
    private async Task<BlobMetadata?> FindIntactAsync(Digest digest, CancellationToken cancellationToken)
    {
        try
        {
            if (await FindAsync(digest, cancellationToken) is not { } metadata)
            {
                return null;
            }

            await DownloadAsync(digest, metadata, Stream.Null, cancellationToken);
            return metadata;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    // The metadata goes last, so an interrupted upload is never found.
    private async Task UploadAsync(Digest digest, Stream content, CancellationToken cancellationToken)
    {
        string nuid = Guid.NewGuid().ToString("N");
        using DigestBuilder hash = new();
        Queue<(Task Ack, byte[] Buffer, long SentAt)> open = [];
        int window = MinChunksInFlight;
        long sizeBytes = 0;
        int chunks = 0;
        while (true)
        {
            byte[]? buffer = null;
            while (open.Count >= window)
            {
                (Task ack, buffer, long sentAt) = open.Dequeue();
                await ack;
                window += TimeProvider.System.GetElapsedTime(sentAt) < s_promptAck ? 1 : -1;
                window = Math.Clamp(window, MinChunksInFlight, MaxChunksInFlight);
            }

            buffer ??= new byte[ChunkBytes];
            int read = await content.ReadAtLeastAsync(buffer, ChunkBytes, throwOnEndOfStream: false, cancellationToken);
            if (read == 0)
            {
                break;
            }

            hash.Append(buffer.AsSpan(0, read));
            sizeBytes += read;
            chunks++;
            Task published = PublishAsync(ChunkSubject(nuid), buffer.AsMemory(0, read), cancellationToken);
            open.Enqueue((published, buffer, TimeProvider.System.GetTimestamp()));
        }

        await Task.WhenAll(open.Select(chunk => chunk.Ack));
        Digest actual = hash.Finish();
        if (actual != digest)
        {
            throw new SwarmException(
                ErrorCode.ChecksumMismatch,
                $"the content is {actual.Short}, not {digest.Short}: it changed while it was read");
        }

        BlobMetadata metadata = new(
            digest.ToString(), subjects.Blobs, nuid, sizeBytes, chunks, HashText(digest), Deleted: false);
        await DescribeAsync(digest, metadata, cancellationToken);
    }

    private Task<ulong> DescribeAsync(Digest digest, BlobMetadata metadata, CancellationToken cancellationToken) =>
        PublishAsync(
            MetadataSubject(digest),
            JsonSerializer.SerializeToUtf8Bytes(metadata, BlobJson.Default.BlobMetadata),
            cancellationToken);

    /// <exception cref="InvalidDataException">The metadata is malformed, or describes other content.</exception>
    private async Task<BlobMetadata?> FindAsync(Digest digest, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>? json = await streams.GetMessageAsync(
            subjects.BlobStream, new() { LastBySubj = MetadataSubject(digest) }, cancellationToken);
        if (json is not { } bytes)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize(bytes.Span, BlobJson.Default.BlobMetadata) switch
            {
                { Deleted: true } => null,
                { Nuid: { Length: > 0 and <= 64 } nuid, Digest: { } hash } found
                    when nuid.All(char.IsAsciiLetterOrDigit) => hash.TrimEnd('=') == HashText(digest).TrimEnd('=')
                        ? found
                        : throw new InvalidDataException("was replaced by other content"),
                _ => throw new InvalidDataException("has malformed metadata"),
            };
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("has malformed metadata", e);
        }
    }

    /// <exception cref="InvalidDataException">Chunks are missing, or are not the content.</exception>
    private async Task DownloadAsync(
        Digest digest, BlobMetadata metadata, Stream destination, CancellationToken cancellationToken)
    {
        using DigestBuilder hash = new();
        long sizeBytes = 0;
        if (metadata.Chunks > 0)
        {
            await using OrderedReader chunks =
                new(broker, subjects.BlobStream, "obj", after: 0, ChunkSubject(metadata.Nuid!));
            ulong present = await chunks.OpenAsync(cancellationToken);
            if (present < (ulong)metadata.Chunks)
            {
                throw new InvalidDataException($"has {present} of {metadata.Chunks} chunks");
            }

            for (int i = 0; i < metadata.Chunks; i++)
            {
                ReadOnlyMemory<byte> chunk = (await chunks.NextAsync(cancellationToken)).Data;
                hash.Append(chunk.Span);
                sizeBytes += chunk.Length;
                await destination.WriteAsync(chunk, cancellationToken);
            }
        }

        if (sizeBytes != metadata.Size || hash.Finish() != digest)
        {
            throw new InvalidDataException("is damaged");
        }
    }

    private Task<ulong> PublishAsync(string subject, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        broker.PublishAsync(subject, data, id: null, BrokerConnection.ApiTimeout, cancellationToken).AsTask();

    private string ChunkSubject(string nuid) => $"$O.{subjects.Blobs}.C.{nuid}";

    private string MetadataSubject(Digest digest) =>
        $"$O.{subjects.Blobs}.M.{PaddedBase64Url(Encoding.UTF8.GetBytes(digest.ToString()))}";

    private static string HashText(Digest digest) => $"SHA-256={PaddedBase64Url(digest.ToArray())}";

    private static string PaddedBase64Url(byte[] bytes) =>
        Convert.ToBase64String(bytes).Replace('+', '-').Replace('/', '_');

    private FileStream TemporaryFile() => new(
        Path.Combine(temporaryFolder, $"swarm-blob-{Guid.NewGuid():N}"),
        new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,

            // With a buffer, closing the file would fail again on a full disk.
            BufferSize = 0,
            Options = FileOptions.DeleteOnClose | FileOptions.Asynchronous,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
}
