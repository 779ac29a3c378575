using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>Brings all files of a manifest into the content store, and pins them for an attempt.</summary>
internal sealed class ManifestFetcher(
    DiskContentStore store,
    ContentFetcher fetcher,
    SmallBlobFetcher small,
    TransferTracker travel,
    ContentPins.Scope pins,
    CampaignId campaign,
    ActivityId? madeBy)
{
    private const int MaxListBytes = 256 << 20;
    private const int MaxOpenFetches = 8;

    /// <summary>The files of the manifest, all in the store.</summary>
    /// <exception cref="SwarmException">
    /// <see cref="ErrorCode.InputMissing"/> if no agent holds one of them; another code if a transfer failed.
    /// </exception>
    internal async Task<IReadOnlyList<OutputFile>> FetchAsync(
        OutputManifest manifest, CancellationToken cancellationToken)
    {
        IReadOnlyList<OutputFile> files = manifest.Files ?? await ListAsync(manifest.Digest, cancellationToken);
        foreach (OutputFile file in files)
        {
            pins.Pin(file.Digest);
        }

        await store.AddValueAsync(manifest, pins, cancellationToken);
        await small.FetchAsync(
            files.Select(file => (file.Digest, file.SizeBytes)),
            madeBy,
            travel,
            campaign.Text,
            cancellationToken);
        await Parallel.ForEachAsync(
            files,
            new ParallelOptions { MaxDegreeOfParallelism = MaxOpenFetches, CancellationToken = cancellationToken },
            (file, token) => EnsureAsync(file.Digest, file.SizeBytes, token));
        return files;
    }

    /// <summary>Copies a stored file to a new file that a program may write.</summary>
    internal async Task CopyAsync(OutputFile file, string target, CancellationToken cancellationToken)
    {
        await using Stream source = Open(file.Digest);
        await using FileStream copy = new(target, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite);

        // Those who may not read it may not write it either.
        if (ContentModes.MaskOf(source) is not 0 and int mask)
        {
            FileCalls.SetMode(target, (ushort)((int)File.GetUnixFileMode(copy.SafeFileHandle) & ~(mask | (mask >> 1))));
        }

        if (source is not FileStream stored || !FileCalls.TryClone(stored.SafeFileHandle, copy.SafeFileHandle))
        {
            await source.CopyToAsync(copy, cancellationToken);
        }

        if (file.Executable && FileCalls.Stat(target, follow: false) is { } facts)
        {
            FileCalls.SetMode(target, facts.ExecutableMode);
        }
    }

    private Stream Open(Digest digest) => store.TryOpen(digest)
        ?? throw new SwarmException(ErrorCode.InputMissing, $"content {digest.Short} is no longer in the store");

    private async Task<IReadOnlyList<OutputFile>> ListAsync(Digest digest, CancellationToken cancellationToken)
    {
        pins.Pin(digest);
        await EnsureAsync(digest, 0, cancellationToken);
        await using Stream content = Open(digest);
        try
        {
            byte[] bytes = content.Length <= MaxListBytes ? new byte[content.Length]
                : throw new FormatException($"it has {content.Length} bytes");
            await content.ReadExactlyAsync(bytes, cancellationToken);
            return OutputManifest.Decode(bytes);
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.InputMissing, $"the list of files is unusable: {bad.Message}", bad);
        }
    }

    private async ValueTask EnsureAsync(Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        if (store.SizeOf(digest) is not null)
        {
            return;
        }

        await travel.BeginAsync();
        FetchOutcome outcome = await fetcher.FetchAsync(
            new DataRequest(0, digest, null, sizeBytes) { Producer = madeBy }, campaign.Text, cancellationToken);
        travel.Add(outcome.Succeeded ? outcome.Bytes : throw new SwarmException(outcome.Code, outcome.Reason));
    }
}
