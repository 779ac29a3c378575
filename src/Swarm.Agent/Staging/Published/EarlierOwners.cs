using System.Runtime.CompilerServices;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Published;

/// <summary>
/// Derives from the log who owns the files that this agent published before 0.5.0, which recorded no owners. It runs
/// once for an agent's root.
/// </summary>
internal sealed class EarlierOwners(ICoreReader reader, DiskContentStore store, FileOwners owners) : IDisposable
{
    private readonly string _mark = Path.Combine(store.Folders.Owners, "complete");
    private readonly SemaphoreSlim _turn = new(1);
    private volatile bool _isDone;

    /// <summary>Returns once those files have their records.</summary>
    /// <exception cref="SwarmException">The agent is starting, or the archive cannot be read.</exception>
    /// <exception cref="IOException">The records cannot be written.</exception>
    internal async Task RecordAsync(CancellationToken cancellationToken)
    {
        if (_isDone)
        {
            return;
        }

        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (!File.Exists(_mark))
            {
                await foreach ((string, OwnedFile)[] files in ListAsync(cancellationToken))
                {
                    owners.Add(files);
                }

                DurableFile.Put(_mark, [], overwrite: true);
            }

            _isDone = true;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Whether the latest campaign of some user in the log is that of a colleague.</summary>
    /// <exception cref="SwarmException">The agent is starting, or the archive cannot be read.</exception>
    internal async Task<bool> HasColleagueAsync(CancellationToken cancellationToken)
    {
        HeaderList headers = await ReadHeadersAsync(core => core.Queries.Headers, cancellationToken);
        foreach (CampaignHeader header in
            headers.NewestFirst().Where(one => !one.IsDeleted).DistinctBy(one => one.Owner))
        {
            if (await reader.QueryAsync(
                (core, _) => core.Queries.Find(header.Id)?.Owner.IsConfined == true, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The files that this agent has published for each campaign whose owner is no operator.</summary>
    /// <exception cref="SwarmException">The agent is starting, or the archive cannot be read.</exception>
    internal async IAsyncEnumerable<(string RealPath, OwnedFile File)[]> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        HeaderList headers =
            await ReadHeadersAsync(core => core.Queries.Headers.MayHaveOutputsAt(core.Self.Agent), cancellationToken);

        // An operator's files need no record, which spares most swarms the reading of their archive.
        HashSet<string> operators = [];
        foreach (CampaignHeader header in headers.OldestFirst().Where(one => !operators.Contains(one.Owner)))
        {
            (CampaignOwner? user, PublishedResult[] results) = await reader.QueryAsync(
                (core, _) => core.Queries.Find(header.Id) is not { } campaign ? (null, []) : (
                    campaign.Owner,
                    Enumerable.Range(0, campaign.Graph.Activities.Count)
                        .Where(i => campaign.Graph.Activities[i].Outputs.Any(output => output is DataRef.At))
                        .Select(i => PublishedResult.Of(core.Self.Agent, campaign, i))
                        .OfType<PublishedResult>().ToArray()),
                cancellationToken);
            if (user?.IsInGroup(CampaignOwner.Operators) == true)
            {
                operators.Add(header.Owner);
            }
            else if (user is not null)
            {
                yield return [.. results.SelectMany(result => FilesOf(result, FileOwner.Of(user, header.Id)))];
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    // Until this process is a member, it may not have read the whole log.
    private async Task<HeaderList> ReadHeadersAsync(
        Func<AgentCore, HeaderList> select, CancellationToken cancellationToken) =>
        (!reader.IsRunning ? null : await reader.QueryAsync(
            (core, _) => core.IsWorking ? select(core) : null,
            cancellationToken))
        ?? throw new SwarmException(ErrorCode.NotReady, "the agent has not joined its swarm yet; try again soon");

    // A file that is not the store's own is hashed when its owner is first asked for.
    private IEnumerable<(string, OwnedFile)> FilesOf(PublishedResult result, FileOwner owner) =>
        from file in PublishedLists.Read(store, result) ?? []
        let path = result.PathOf(file.Path)
        where !file.IsDirectory && !RefPath.IsWithin(path, RefPath.Campaigns)
        let real = FileCalls.RealPath(Path.Combine(store.Folders.Root, path))
        let stat = real is null ? null : FileCalls.Stat(real, follow: false)
        where stat?.SizeBytes == file.SizeBytes
        select (real, store.IsLinkTo(stat!.Value, file.Digest)
            ? OwnedFile.Of(owner, file.Digest, stat.Value) : new(owner, file.Digest, file.SizeBytes, 0, 0));
}
