using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Peers;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// Keeps uploads out of the <see cref="LogReserve"/> of the log's hosts. Their servers store what any agent sends, so
/// the uploading agent asks them first.
/// </summary>
internal sealed class LogRoom(
    AgentOptions options, ICoreReader reader, JetStreamEventLog log, GrpcPeerTransport peers, TimeProvider time)
{
    private const long AmpleBytes = 4L << 30;

    private static readonly TimeSpan s_maxAge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_maxAgeIfAmple = TimeSpan.FromMinutes(1);

    private readonly SingleFlight<bool, bool> _surveys = new();
    private long _roomBytes;
    private long _measuredAt;

    /// <summary>Takes room for a blob. A majority of the log's hosts must have it, as for any write.</summary>
    /// <exception cref="SwarmException">They do not.</exception>
    internal async Task TakeAsync(long sizeBytes, CancellationToken cancellationToken)
    {
        long left = Interlocked.Read(ref _roomBytes) - sizeBytes;
        TimeSpan age = time.GetElapsedTime(Interlocked.Read(ref _measuredAt));
        if (left < 0 || age > (left > AmpleBytes ? s_maxAgeIfAmple : s_maxAge))
        {
            await _surveys.GetAsync(true, SurveyAsync, cancellationToken);
        }

        if (Interlocked.Add(ref _roomBytes, -sizeBytes) < 0)
        {
            throw new SwarmException(
                ErrorCode.PoolFull,
                "the pool is full: its hosts have little more than the log's reserve left, which 'swarm status' shows; "
                + "uploads are accepted once space is freed");
        }
    }

    private async Task<bool> SurveyAsync()
    {
        LogState? state = await log.DescribeAsync(CancellationToken.None);
        string[] hosts = state is { Leader.Length: > 0 }
            ? [state.Leader, .. state.Followers.Select(follower => follower.Name)] : [log.Host?.Text ?? ""];
        long?[] rooms = await Task.WhenAll(hosts.Select(AskAsync));

        // An external broker, an earlier release and a host that is down set no limit.
        long[] known = [.. rooms.Select(room => room ?? long.MaxValue).OrderDescending()];
        Interlocked.Exchange(ref _roomBytes, known[known.Length / 2]);
        Interlocked.Exchange(ref _measuredAt, time.GetTimestamp());
        return true;
    }

    private async Task<long?> AskAsync(string host)
    {
        if (host == options.Name)
        {
            return LogReserve.RoomAt(options.State);
        }

        Member[] found = await reader.QueryAsync(
            (core, now) => core.Queries.Candidates
                .Where(one => one.Agent.Text == host && !core.Queries.IsSuspected(one.Agent, now)).ToArray(),
            CancellationToken.None);
        try
        {
            return found is [var member, ..]
                && await peers.CandidacyAsync(member.Agent, member.Endpoint, CancellationToken.None)
                    is { HasLogRoomBytes: true } reply
                ? reply.LogRoomBytes : null;
        }
        catch (SwarmException)
        {
            return null;
        }
    }
}
