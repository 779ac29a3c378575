using Amazon.S3.Model;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Lists and downloads the objects of one <c>s3://</c> reference.</summary>
internal sealed class S3Reader(S3Session session, MoverTools tools)
{
    private const int MaxFiles = 1_000_000;
    private const int MaxPages = 100_000;
    private const int ChunkSizeBytes = 128 * 1024;
    private const int Md5Digits = 32;

    /// <summary>The object of the reference's key, or else all objects below that key and a '/'.</summary>
    internal async Task<IReadOnlyList<RemoteFile>> ListAsync(CancellationToken cancellationToken)
    {
        RemoteFile? single = session.Key is "" or [.., '/'] ? null : await FindAsync(cancellationToken);
        if (single is { SizeBytes: > 0 })
        {
            return [single];
        }

        // Some servers show a prefix as an empty object.
        try
        {
            List<RemoteFile> files = await ListPrefixAsync(cancellationToken);
            return files.Count > 0 ? files
                : [single ?? throw session.Failure(ErrorCode.InputMissing, "no such object or prefix")];
        }
        catch (SwarmException denied) when (single is not null && denied.Code == ErrorCode.NotAllowed)
        {
            return [single];
        }
    }

    /// <summary>Downloads a file, or the rest of it, provided that its entity tag is still the listed one.</summary>
    internal async ValueTask FetchAsync(
        MoveRequest move, RemoteFile file, RateThrottle throttle, CancellationToken cancellationToken)
    {
        string tag = file.Version.Trim('"');
        bool skipsMd5 = tag.Length > 0 && (tag.Length != Md5Digits || !tag.All(char.IsAsciiHexDigit));
        if (await DownloadAsync(move, file, throttle, skipsMd5, null, cancellationToken) is not { } first)
        {
            return;
        }

        // Either the content was damaged, or the tag is not its MD5. Damage is unlikely to repeat itself exactly.
        if (await DownloadAsync(move, file, throttle, skipsMd5, first, cancellationToken) is not null)
        {
            throw session.Failure(ErrorCode.ChecksumMismatch, "two downloads differ, and neither matches its ETag");
        }
    }

    // Returns the digest of a complete download that was discarded because it matches neither its tag nor 'earlier'.
    private async ValueTask<Digest?> DownloadAsync(
        MoveRequest move,
        RemoteFile file,
        RateThrottle throttle,
        bool skipsMd5,
        Digest? earlier,
        CancellationToken cancellationToken)
    {
        await using FileStream local =
            new(move.PathOf(file), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        if (file.Version.Length == 0 || local.Length > file.SizeBytes)
        {
            local.SetLength(0);
        }

        if (local.Length == file.SizeBytes)
        {
            return null;
        }

        GetObjectRequest request = new()
        {
            BucketName = session.Bucket,
            Key = session.KeyOf(file.Path),
            RequestPayer = session.Payer,
        };
        if (file.Version.Length > 0)
        {
            request.EtagToMatch = file.Version;
        }

        // Without a range, the SDK takes the entity tag for the content's MD5.
        if (local.Length > 0 || skipsMd5)
        {
            request.ByteRange = new ByteRange(local.Length, file.SizeBytes - 1);
        }

        using GetObjectResponse response =
            await session.CallAsync(token => session.Client.GetObjectAsync(request, token), cancellationToken);
        if (response.ContentRange?.StartsWith($"bytes {local.Length}-", StringComparison.Ordinal) != true)
        {
            local.SetLength(0);
        }

        local.Position = local.Length;
        byte[] chunk = new byte[Math.Clamp(file.SizeBytes, 1, ChunkSizeBytes)];
        try
        {
            int count;
            while (local.Position <= file.SizeBytes && (count = await session.CallAsync(
                token => response.ResponseStream.ReadAsync(chunk, token).AsTask(), cancellationToken)) > 0)
            {
                await local.WriteAsync(chunk.AsMemory(0, count), cancellationToken);
                move.Moved(count);
                await throttle.WaitAsync(count, cancellationToken);
            }
        }
        catch (SwarmException) when (local.Position == file.SizeBytes)
        {
            // The SDK compares the entity tag with the content at the end of the stream.
            // If the check is interrupted, the extra byte makes the next try start again.
            local.SetLength(file.SizeBytes + 1);
            Digest found = await DigestOfAsync(local, chunk, cancellationToken);
            local.SetLength(found == earlier ? file.SizeBytes : 0);
            return found == earlier ? null : found;
        }

        return null;
    }

    private static async Task<Digest> DigestOfAsync(FileStream file, byte[] chunk, CancellationToken cancellationToken)
    {
        using DigestBuilder digest = new();
        file.Position = 0;
        for (int count; (count = await file.ReadAsync(chunk, cancellationToken)) > 0;)
        {
            digest.Append(chunk.AsSpan(0, count));
        }

        return digest.Finish();
    }

    private async Task<RemoteFile?> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            GetObjectMetadataRequest request =
                new() { BucketName = session.Bucket, Key = session.Key, RequestPayer = session.Payer };
            GetObjectMetadataResponse found = await session.CallAsync(
                token => session.Client.GetObjectMetadataAsync(request, token), cancellationToken);
            return new RemoteFile("", found.ContentLength) { Version = found.ETag ?? "" };
        }
        catch (SwarmException absent) when (absent.Code is ErrorCode.InputMissing or ErrorCode.NotAllowed)
        {
            // A key that may only read below a prefix is denied the prefix itself.
            return null;
        }
    }

    private async Task<List<RemoteFile>> ListPrefixAsync(CancellationToken cancellationToken)
    {
        string prefix = session.Key.Length == 0 ? "" : $"{session.Key.TrimEnd('/')}/";
        ListObjectsV2Request request =
            new() { BucketName = session.Bucket, Prefix = prefix, MaxKeys = 1000, RequestPayer = session.Payer };
        List<RemoteFile> files = [];
        for (int pages = 0; pages < MaxPages && files.Count <= MaxFiles; pages++)
        {
            ListObjectsV2Response page = await session.CallAsync(
                2 * tools.StallTimeout,
                (_, token) => session.Client.ListObjectsV2Async(request, token),
                cancellationToken);
            List<S3Object> objects = page.S3Objects ?? [];
            string? next = page.NextContinuationToken;
            if (page.IsTruncated is not { } hasMore
                || (hasMore && (string.IsNullOrEmpty(next) || next == request.ContinuationToken))
                || objects.Any(one => one.Key?.StartsWith(prefix, StringComparison.Ordinal) != true
                    || one.Size is not >= 0))
            {
                throw session.Failure(ErrorCode.TransferFailed, "the response is not a valid S3 listing");
            }

            files.AddRange(objects.Where(one => !one.Key.EndsWith('/'))
                .Select(one => new RemoteFile(one.Key[prefix.Length..], one.Size!.Value) { Version = one.ETag ?? "" }));
            if (!hasMore)
            {
                return WithoutFolderMarkers(files);
            }

            request.ContinuationToken = next;
        }

        throw session.Failure(ErrorCode.BadReference, $"the prefix has more than {MaxFiles} objects; read parts of it");
    }

    // A key may also be the prefix of others, but a file cannot also be a folder.
    private List<RemoteFile> WithoutFolderMarkers(List<RemoteFile> files)
    {
        HashSet<string> folders = new(StringComparer.Ordinal);
        foreach (string path in files.Select(file => file.Path))
        {
            int end = path.LastIndexOf('/');
            while (end > 0 && folders.Add(path[..end]))
            {
                end = path.LastIndexOf('/', end - 1);
            }
        }

        files.RemoveAll(file => file.SizeBytes == 0 && folders.Contains(file.Path));
        return files.Find(file => folders.Contains(file.Path)) is not { } both ? files : throw session.Failure(
            ErrorCode.BadReference,
            $"'{Printable.Of(both.Path, 100)}' is both an object and a prefix; read them as two inputs, the prefix "
            + "with a final '/'");
    }
}
