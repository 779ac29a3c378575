using Swarm.Core.Fabric;

namespace Swarm.Agent.Fabric;

/// <summary>Brings all files of a manifest into the content store, and pins them for an attempt.</summary>
/// <param name="tools">The services of the attempt.</param>
/// <param name="campaign">The campaign that the transfers are counted for.</param>
/// <param name="madeBy">The activity that produced the files, if the log knows it.</param>
internal sealed class ManifestFetcher(FabricTools tools, CampaignId campaign, ActivityId? madeBy)
{
    private const int MaxListBytes = 256 << 20;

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
            tools.InUse.Pin(file.Digest);
        }

        await tools.Small.FetchAsync(
            files.Select(file => (file.Digest, file.SizeBytes)),
            madeBy,
            tools.Travel,
            campaign.Text,
            cancellationToken);
        await Parallel.ForEachAsync(
            files, cancellationToken, (file, token) => EnsureAsync(file.Digest, file.SizeBytes, token));
        return files;
    }

    /// <summary>Copies a stored file to a new file that a program may write.</summary>
    internal async Task CopyAsync(OutputFile file, string target, CancellationToken cancellationToken)
    {
        await using Stream source = Open(file.Digest);
        await using FileStream copy = new(target, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite);
        if (source is not FileStream stored || !FileCalls.TryClone(stored.SafeFileHandle, copy.SafeFileHandle))
        {
            await source.CopyToAsync(copy, cancellationToken);
        }

        if (file.Executable && FileCalls.FactsOf(target, follow: false) is { } facts)
        {
            FileCalls.SetMode(target, facts.ExecutableMode);
        }
    }

    private Stream Open(Digest digest) => tools.Store.TryOpen(digest)
        ?? throw new SwarmException(ErrorCode.InputMissing, $"content {digest.Short} is no longer in the store");

    private async Task<IReadOnlyList<OutputFile>> ListAsync(Digest digest, CancellationToken cancellationToken)
    {
        tools.InUse.Pin(digest);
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
        if (tools.Store.SizeOf(digest) is not null)
        {
            return;
        }

        await tools.Travel.BeginAsync();
        FetchOutcome outcome = await tools.Fetcher.FetchAsync(
            new DataNeed(0, digest, null, sizeBytes) { MadeBy = madeBy }, campaign.Text, cancellationToken);
        tools.Travel.Add(outcome.IsHere ? outcome.Bytes : throw new SwarmException(outcome.Code, outcome.Why));
    }
}
