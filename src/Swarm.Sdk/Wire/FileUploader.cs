using Grpc.Core;
using Swarm.Protocol.V1;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Sends the files of a campaign to the agent in use, unless it has them. It does not fail over.</summary>
internal sealed class FileUploader(FailoverConnection link)
{
    private const int MaxConcurrentUploads = 4;

    // Over the network, the time of a file of one chunk is that of its round trips.
    private const int MaxSmallRemoteUploads = 64;

    internal async Task PutFilesAsync(FrozenCampaign frozen, CancellationToken cancellationToken)
    {
        LocalFile[] files = [.. frozen.Files.DistinctBy(file => file.Carried.Digest)];
        UploadProgress? progress = LaunchRequest.OfProcess.ShowsProgress
            ? new(files.Sum(file => file.Carried.SizeBytes), Console.Error) : null;
        foreach (IGrouping<int, LocalFile> alike in files.GroupBy(ConcurrencyFor))
        {
            ParallelOptions bound = new() { MaxDegreeOfParallelism = alike.Key, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(
                alike, bound, (file, token) => PutFileAsync(file, frozen.Graph.Id.Text, progress, token))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Sends content for a campaign, or for none if its id is empty.</summary>
    internal async Task<PutReceipt> PutAsync(
        Stream content, string campaign, UploadProgress? progress, CancellationToken cancellationToken) =>
        CampaignMapper.Of(await CallAsync(
            call => Upload.PutAsync(call, content, campaign, progress, cancellationToken), cancellationToken)
            .ConfigureAwait(false));

    private int ConcurrencyFor(LocalFile file) =>
        link.IsRemote && file.Carried.SizeBytes <= Upload.ChunkBytes ? MaxSmallRemoteUploads : MaxConcurrentUploads;

    private async ValueTask PutFileAsync(
        LocalFile file, string campaign, UploadProgress? progress, CancellationToken cancellationToken)
    {
        Model.CarriedFile carried = file.Carried;
        if (carried.SizeBytes >= Upload.MinAskedBytes && await CallAsync(
            call => Upload.ConfirmAsync(call, carried.Digest, campaign, cancellationToken), cancellationToken)
            .ConfigureAwait(false))
        {
            progress?.Add(carried.SizeBytes);
            return;
        }

        using FileStream content = new(
            file.FullPath, FileMode.Open, FileAccess.Read, FileShare.Read, Upload.ChunkBytes, useAsync: true);
        PutReceipt receipt = await PutAsync(content, campaign, progress, cancellationToken).ConfigureAwait(false);
        if (receipt.Digest != carried.Digest)
        {
            throw new SwarmException(
                Model.ErrorCode.ChecksumMismatch,
                $"'{UserFiles.PathOf(carried.Path) ?? carried.Path}' changed while it was being sent. Dispatch again "
                + "when nothing is writing to it.");
        }
    }

    private async Task<T> CallAsync<T>(
        Func<AsyncClientStreamingCall<PutChunk, PutReply>, Task<T>> send, CancellationToken cancellationToken)
    {
        try
        {
            using AsyncClientStreamingCall<PutChunk, PutReply> call =
                link.ForUploads.Put(cancellationToken: cancellationToken);
            return await send(call).ConfigureAwait(false);
        }
        catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw RpcErrors.Of(failure, link.Name);
        }
    }
}
