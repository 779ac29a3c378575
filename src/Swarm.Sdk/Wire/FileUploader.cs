using Grpc.Core;
using Swarm.Protocol.V1;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Sends the files of a campaign, or other content, to an agent unless it has them.</summary>
internal sealed class FileUploader(FailoverConnection link)
{
    private const int MaxConcurrentUploads = 4;

    // Over the network, the time of a file of one chunk is that of its round trips.
    private const int MaxSmallRemoteUploads = 64;

    // More costs too much to send again only because its agent seems to be cut off. It waits for the refusal.
    private const long MaxAbandonedBytes = 64 << 20;

    /// <summary>After a failover all files are offered again, because the first agent may have the only copy.</summary>
    internal Task PutFilesAsync(FrozenCampaign frozen, CancellationToken cancellationToken) =>
        PutFilesAsync(frozen.Files, frozen.Graph.Id, cancellationToken);

    /// <summary>The same for the files of an append.</summary>
    internal Task PutFilesAsync(IReadOnlyList<LocalFile> files, CampaignId id, CancellationToken cancellationToken) =>
        files.Count == 0 ? Task.CompletedTask : link.WithFailoverAsync(
            async agent =>
            {
                await PutFilesAsync(agent, files, id, cancellationToken).ConfigureAwait(false);
                return agent;
            },
            cancellationToken);

    /// <summary>Sends content that belongs to no campaign. It fails over if the stream can be read again.</summary>
    internal async Task<PutReceipt> PutAsync(Stream content, CancellationToken cancellationToken)
    {
        if (content.CanSeek)
        {
            long start = content.Position;
            return await link.WithFailoverAsync(
                agent =>
                {
                    content.Position = start;
                    return SendAsync(agent, content, "", null, cancellationToken);
                },
                cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await SendAsync(link.CurrentIndex, content, "", null, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, link.Name);
        }
    }

    private async Task PutFilesAsync(
        int agent, IReadOnlyList<LocalFile> all, CampaignId id, CancellationToken cancellationToken)
    {
        LocalFile[] files = [.. all.DistinctBy(file => file.Carried.Digest)];
        UploadProgress? progress = LaunchRequest.OfProcess.ShowsProgress
            ? new(files.Sum(file => file.Carried.SizeBytes), Console.Error) : null;
        foreach (IGrouping<int, LocalFile> alike in files.GroupBy(ConcurrencyFor))
        {
            ParallelOptions bound = new() { MaxDegreeOfParallelism = alike.Key, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(
                alike, bound, (file, token) => PutFileAsync(agent, file, id.Text, progress, token))
                .ConfigureAwait(false);
        }
    }

    private int ConcurrencyFor(LocalFile file) =>
        link.IsRemote && file.Carried.SizeBytes <= Upload.ChunkBytes ? MaxSmallRemoteUploads : MaxConcurrentUploads;

    private async ValueTask PutFileAsync(
        int agent, LocalFile file, string campaign, UploadProgress? progress, CancellationToken cancellationToken)
    {
        try
        {
            await SendFileAsync(agent, file, campaign, progress, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException refusal) when (refusal.Trailers.Get(Protocol.WireProtocol.CodeTrailer) is not null)
        {
            string detail = $"'{Printable.Of(NameOf(file.Carried))}': {refusal.Status.Detail}";
            throw new RpcException(new Status(refusal.StatusCode, detail, refusal), refusal.Trailers);
        }
    }

    private static string NameOf(Model.CarriedFile carried) => UserFiles.PathOf(carried.Path) ?? carried.Path;

    private async ValueTask SendFileAsync(
        int agent, LocalFile file, string campaign, UploadProgress? progress, CancellationToken cancellationToken)
    {
        Model.CarriedFile carried = file.Carried;
        if (carried.SizeBytes >= Upload.MinAskedBytes)
        {
            using AsyncClientStreamingCall<PutChunk, PutReply> call = Open(agent, carried.SizeBytes, cancellationToken);
            if (await Upload.ConfirmAsync(call, carried.Digest, campaign, cancellationToken).ConfigureAwait(false))
            {
                progress?.Add(carried.SizeBytes);
                return;
            }
        }

        using FileStream content = new(
            file.FullPath, FileMode.Open, FileAccess.Read, FileShare.Read, Upload.ChunkBytes, useAsync: true);
        PutReceipt receipt =
            await SendAsync(agent, content, campaign, progress, cancellationToken).ConfigureAwait(false);
        if (receipt.Digest != carried.Digest)
        {
            throw new SwarmException(
                Model.ErrorCode.ChecksumMismatch,
                $"'{NameOf(carried)}' changed while it was being sent. Dispatch again when nothing is writing to it.");
        }
    }

    private async Task<PutReceipt> SendAsync(
        int agent, Stream content, string campaign, UploadProgress? progress, CancellationToken cancellationToken)
    {
        long sizeBytes = content.CanSeek ? content.Length - content.Position : long.MaxValue;
        using AsyncClientStreamingCall<PutChunk, PutReply> call = Open(agent, sizeBytes, cancellationToken);
        return CampaignMapper.Of(
            await Upload.PutAsync(call, content, campaign, progress, cancellationToken).ConfigureAwait(false));
    }

    private AsyncClientStreamingCall<PutChunk, PutReply> Open(
        int agent, long sizeBytes, CancellationToken cancellationToken)
    {
        AsyncClientStreamingCall<PutChunk, PutReply> call =
            link.ForUploads(agent).Put(cancellationToken: cancellationToken);
        return sizeBytes > MaxAbandonedBytes ? call : new(
            call.RequestStream, link.WaitAsync(agent, call.ResponseAsync), call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }
}
