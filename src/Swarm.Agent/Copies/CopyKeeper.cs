using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Authorisation;

namespace Swarm.Agent.Copies;

/// <summary>Takes the copy sets that other agents ask this one to keep, and says which it has.</summary>
internal sealed class CopyKeeper(
    FabricOptions options, LocalAgentInfo self, ICoreReader reader, DataFabric fabric, DiskContentStore store)
{
    private const long SpareBytes = 2L << 30;

    private volatile bool _isRetiring;

    /// <summary>Whether this agent is about to leave for good, so that its copies no longer count.</summary>
    internal bool IsRetiring
    {
        get => _isRetiring;
        set => _isRetiring = value;
    }

    /// <summary>Whether this agent counts as a keeper of a set.</summary>
    internal bool Holds(CopySet set) => !IsRetiring && IsPlaceFor(set) && IsWhole(set);

    /// <summary>Whether a set may stay here. A gateway that keeps no copies passes on what it imports.</summary>
    internal bool IsPlaceFor(CopySet set) => options.KeepCopies || set.Origin is not null;

    /// <summary>Whether this agent has recorded a set, and can serve all of it.</summary>
    internal bool IsWhole(CopySet set) =>
        store.Copies.Find(set.Key) is not null && CopySets.DigestsOf(set.List, store.TryOpen).All(fabric.Holds);

    /// <summary>Fetches a set and keeps it.</summary>
    /// <exception cref="SwarmException">This agent will not or cannot.</exception>
    internal async Task KeepAsync(CopySet set, CancellationToken cancellationToken)
    {
        (CampaignOwner? owner, bool isDraining) = !reader.IsRunning ? default : await reader.QueryAsync(
            (core, _) => (core.Queries.Find(set.Campaign)?.Owner, core.IsDraining), cancellationToken);
        CopySet? known = store.Copies.Find(set.Key);
        string? refusal = owner is null ? "it does not know the campaign"
            : IsRetiring ? "it is retiring"
            : known is not null ? null
            : isDraining ? "it is draining"
            : GetRefusalReason(set, owner);
        if (refusal is not null)
        {
            throw new SwarmException(ErrorCode.PeerRefused, refusal);
        }

        try
        {
            if (set.NeedsSpareSpace && known is null && DiskFailure.FreeBytes(options.Root) - set.Bytes < SpareBytes)
            {
                throw new SwarmException(ErrorCode.DiskFull, "its disk would be nearly full");
            }

            if (known is null)
            {
                LogReserve.RequireRoom(options.Root, set.Bytes);
            }

            AgentId? origin = known is { Origin: null } ? null : set.Origin;
            set = set with { Owner = owner!.Name, Origin = origin, NeedsSpareSpace = false };
            await FetchAsync(set, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(ErrorCode.DiskFull, $"it cannot store the files: {failure.Message}", failure);
        }
    }

    private string? GetRefusalReason(CopySet set, CampaignOwner owner)
    {
        AllowPolicy allow = self.Capabilities.Allow;
        return !options.KeepCopies ? "its 'fabric.keepCopies' is false"
            : !allow.Names(owner) ? $"its 'allow' has no rule for {owner}"
            : allow.GetStorageQuota(owner) is { } quota && store.Copies.BytesOf(owner.Name) + set.Bytes > quota
                ? $"its 'allow' stores at most {quota} bytes for {owner}"
            : null;
    }

    private async Task FetchAsync(CopySet set, CancellationToken cancellationToken)
    {
        using ContentPins.Scope pins = store.BeginPinScope();
        IReadOnlyList<OutputFile> files = await fabric.ManifestFetcherFor(set.Campaign, pins)
            .FetchAsync(new OutputManifest(set.List, 0, set.Bytes, null), cancellationToken);
        await store.KeepCopiesAsync(set with { Bytes = files.Sum(file => file.SizeBytes) });
        foreach (OutputFile log in files.Where(file => AgentFolders.AttemptOfLog(file.Path) is not null))
        {
            string path = Path.Combine(store.Folders.Logs(set.Campaign), log.Path);
            if (!File.Exists(path))
            {
                Directory.CreateDirectory(store.Folders.Logs(set.Campaign));
                string temporary = DiskContentStore.TemporarySiblingOf(path);
                await store.ShareIntoAsync(log.Digest, temporary, executable: false, cancellationToken);
                File.Move(temporary, path, overwrite: true);
            }
        }
    }
}
