using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Streams a campaign's <see cref="Leftovers"/> to its owner, from the agents that have kept them.</summary>
internal sealed class LeftoverRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    LeftoverIndex index,
    CampaignWatch watch,
    StagingServices staging,
    GrpcPeerTransport peers)
{
    private const int ChunkBytes = 256 * 1024;

    internal async IAsyncEnumerable<V1.LeftoverChunk> ReadAsync(
        V1.LeftoversRequest request, CampaignOwner caller, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IReadOnlyList<(string, CampaignChange)> kept =
            await index.FindAsync(request.Campaign, request.Activity, caller, cancellationToken);
        MemberView view = await reader.QueryAsync((core, _) => core.Queries.View, cancellationToken);

        // An agent that does not answer is asked once, and not for each of its activities.
        Dictionary<AgentId, string> failures = [];
        foreach ((string name, CampaignChange change) in kept)
        {
            AgentId holder = change.Agent!.Value;
            ActivityId activity = new(change.Campaign, change.Activity);
            PeerLogQuery query = new(activity, watch.RunOf(activity, change.Attempt), false, 0);
            if (holder != facts.Agent && view.Find(holder) is null)
            {
                failures[holder] = $"agent {holder}, which has them, is not in the swarm now";
            }

            await using IAsyncEnumerator<V1.LeftoverChunk> chunks =
                Open(holder, view, query, cancellationToken).GetAsyncEnumerator(cancellationToken);
            while (!failures.ContainsKey(holder) && await TryNextAsync(chunks, holder, failures))
            {
                // An attempt whose end its agent has not reported may have written nothing.
                if (chunks.Current.Problem.Length == 0 || !change.State.IsOpen())
                {
                    chunks.Current.Activity = name;
                    yield return chunks.Current;
                }
            }

            if (failures.TryGetValue(holder, out string? problem))
            {
                yield return new V1.LeftoverChunk { Activity = name, Problem = problem };
            }
        }
    }

    /// <summary>Streams those of one attempt from this agent's disk, for a client or a peer.</summary>
    internal async IAsyncEnumerable<V1.LeftoverChunk> ReadHereAsync(
        PeerLogQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (string Path, string Name)[] files = [.. staging.Leftovers.FilesOf(query.Activity, query.Attempt ?? new(1))];
        V1.LeftoverChunk gone = new()
        {
            Problem = $"agent {facts.Agent} has none; it deletes them when they are too old, or it needs the space",
        };
        if (files.Length == 0)
        {
            yield return gone;
        }

        foreach ((string path, string name) in files)
        {
            await using FileStream? file = TryOpen(path);
            if (file is null)
            {
                yield return gone;
                continue;
            }

            yield return new V1.LeftoverChunk
            {
                Path = name,
                SizeBytes = (ulong)file.Length,
                Mode = (int)File.GetUnixFileMode(file.SafeFileHandle),
            };
            byte[] buffer = new byte[Math.Min(file.Length, ChunkBytes)];
            int count;
            while ((count = await file.ReadAsync(buffer, cancellationToken)) > 0)
            {
                yield return new V1.LeftoverChunk { Content = ByteString.CopyFrom(buffer, 0, count) };
            }
        }
    }

    private static FileStream? TryOpen(string path)
    {
        try
        {
            return FileCalls.Stat(path, follow: false) is { IsFile: true } found
                && (FileCalls.MayRead(path) || FileCalls.TryMakeReadable(path, found))
                ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 0) : null;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static async Task<bool> TryNextAsync(
        IAsyncEnumerator<V1.LeftoverChunk> chunks, AgentId holder, Dictionary<AgentId, string> failures)
    {
        try
        {
            return await chunks.MoveNextAsync();
        }
        catch (SwarmException failure)
        {
            failures[holder] = $"agent {holder}, which has them, does not answer: {failure.Message}";
            return false;
        }
    }

    private IAsyncEnumerable<V1.LeftoverChunk> Open(
        AgentId holder, MemberView view, PeerLogQuery query, CancellationToken cancellationToken)
    {
        if (holder == facts.Agent)
        {
            return ReadHereAsync(query, cancellationToken);
        }

        return view.Find(holder) is { } member
            ? peers.LeftoversAsync(member.Agent, member.Endpoint, query, cancellationToken)
            : AsyncEnumerable.Empty<V1.LeftoverChunk>();
    }
}
