using Amazon.S3.Model;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Uploads files to one <c>s3://</c> reference. An object becomes visible only when it is complete.</summary>
internal sealed class S3Writer(S3Session session, S3Uploads uploads)
{
    private const int MaxParts = 10_000;

    // A server may take minutes to join the parts.
    private const int CompletionStalls = 20;

    /// <summary>Uploads a file, in parts if it is large.</summary>
    internal async ValueTask SendAsync(
        MoveRequest move, RemoteFile file, RateThrottle throttle, CancellationToken cancellationToken)
    {
        (string path, string key) = (move.PathOf(file), session.KeyOf(file.Path));
        long size = new FileInfo(path).Length;
        if (size <= session.Store.PartBytes)
        {
            await PutAsync(path, key, cancellationToken);
            await CountAsync(size);
            return;
        }

        string name = $"{session.Bucket}/{key}";
        long partBytes = Math.Max(session.Store.PartBytes, (size + MaxParts - 1) / MaxParts);
        S3Uploads.Upload upload = (file.Digest is { } digest ? uploads.Take(session.Store, name, digest) : null)
            ?? await BeginAsync(key, cancellationToken);
        try
        {
            for (long offset = upload.Parts.Count * partBytes; offset < size; offset += partBytes)
            {
                long length = Math.Min(partBytes, size - offset);
                upload.Parts.Add(await PutPartAsync(upload, path, key, offset, length, cancellationToken));
                await CountAsync(length);
            }

            await CompleteAsync(upload, key, cancellationToken);
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            // Resume after a network or server fault, but not after a refusal, such as that of an expired upload.
            bool isKept = failure is SwarmException known
                && (known.Outage is not null || failure.InnerException is not Amazon.Runtime.AmazonServiceException
                {
                    StatusCode: >= System.Net.HttpStatusCode.OK and < System.Net.HttpStatusCode.InternalServerError,
                })
                && file.Digest is { } content && uploads.TryKeep(session.Store, name, content, upload);
            await (isKept ? Task.CompletedTask : AbortAsync(upload, key));
            throw;
        }

        ValueTask CountAsync(long bytes)
        {
            move.Moved(bytes);
            return throttle.WaitAsync(bytes, cancellationToken);
        }
    }

    private async Task PutAsync(string path, string key, CancellationToken cancellationToken)
    {
        PutObjectRequest request = new()
        {
            BucketName = session.Bucket,
            RequestPayer = session.Payer,
            Key = key,
            FilePath = path,
            UseChunkEncoding = false,
        };
        PutObjectResponse response = await session.CallAsync(
            session.StallTimeout,
            (extend, token) =>
            {
                request.StreamTransferProgress += (_, _) => extend();
                return session.Client.PutObjectAsync(request, token);
            },
            cancellationToken);
        Require(response.ETag);
    }

    private async Task<S3Uploads.Upload> BeginAsync(string key, CancellationToken cancellationToken)
    {
        InitiateMultipartUploadRequest request =
            new() { BucketName = session.Bucket, Key = key, RequestPayer = session.Payer };
        InitiateMultipartUploadResponse response = await session.CallAsync(
            token => session.Client.InitiateMultipartUploadAsync(request, token), cancellationToken);
        return new S3Uploads.Upload(Require(response.UploadId), []);
    }

    private async Task<string> PutPartAsync(
        S3Uploads.Upload upload, string path, string key, long offset, long length, CancellationToken cancellationToken)
    {
        UploadPartRequest request = new()
        {
            BucketName = session.Bucket,
            RequestPayer = session.Payer,
            Key = key,
            UploadId = upload.Id,
            PartNumber = upload.Parts.Count + 1,
            FilePath = path,
            FilePosition = offset,
            PartSize = length,
            UseChunkEncoding = false,
        };
        UploadPartResponse response = await session.CallAsync(
            session.StallTimeout,
            (extend, token) =>
            {
                request.StreamTransferProgress += (_, _) => extend();
                return session.Client.UploadPartAsync(request, token);
            },
            cancellationToken);
        return Require(response.ETag);
    }

    private async Task CompleteAsync(S3Uploads.Upload upload, string key, CancellationToken cancellationToken)
    {
        CompleteMultipartUploadRequest request = new()
        {
            BucketName = session.Bucket,
            RequestPayer = session.Payer,
            Key = key,
            UploadId = upload.Id,
            PartETags = [.. upload.Parts.Select((tag, index) => new PartETag(index + 1, tag))],
        };
        CompleteMultipartUploadResponse response = await session.CallAsync(
            CompletionStalls * session.StallTimeout,
            (_, token) => session.Client.CompleteMultipartUploadAsync(request, token),
            cancellationToken);
        Require(response.ETag);
    }

    private async Task AbortAsync(S3Uploads.Upload upload, string key)
    {
        AbortMultipartUploadRequest request =
            new() { BucketName = session.Bucket, Key = key, UploadId = upload.Id, RequestPayer = session.Payer };
        try
        {
            await session.CallAsync(
                session.StallTimeout / 3,
                (_, token) => session.Client.AbortMultipartUploadAsync(request, token),
                CancellationToken.None);
        }
        catch (SwarmException)
        {
            // The parts stay until the bucket's lifecycle rule removes them.
        }
    }

    // A web server that answers 200 to everything has stored nothing.
    private string Require(string? field) => !string.IsNullOrEmpty(field) ? field
        : throw session.Failure(ErrorCode.TransferFailed, "the server did not confirm the upload as S3 does");
}
