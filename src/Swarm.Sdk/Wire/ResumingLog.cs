using System.Runtime.CompilerServices;
using Grpc.Core;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Follows the log of one attempt across lost connections, the client's and those between agents. It reads the log
/// again, and skips what it has returned.
/// </summary>
/// <param name="link">The connection to the agents.</param>
/// <param name="query">Names the campaign by its id and the attempt by its number, so that neither changes.</param>
internal sealed class ResumingLog(FailoverConnection link, LogQuery query)
{
    // The agent that has just ended the attempt may still be reconnecting to its peers.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);

    private readonly Reconnect _reconnect = new(link.Time);

    // For standard output and standard error: the end of what was returned, and of what this call has read.
    private readonly long[] _returned = [0, 0];
    private readonly long[] _read = [0, 0];
    private IAsyncEnumerator<LogChunk>? _chunks;
    private int _tailLines = query.TailLines;
    private int _agent;
    private int _failures;
    private long? _activeAt;
    private SwarmException? _transient;

    /// <summary>Replaces a name, <c>last</c> and the latest attempt by what they mean now.</summary>
    internal static async Task<LogQuery> PinAsync(SwarmClient client, LogQuery query, CancellationToken token)
    {
        query = query with { Campaign = await client.IdOfAsync(query.Campaign, token).ConfigureAwait(false) };
        return query.Attempt > 0 ? query
            : query with { Attempt = (await ShowAsync(client.Connection, query, token).ConfigureAwait(false)).Attempt };
    }

    /// <summary>The log's bytes, each once.</summary>
    /// <exception cref="SwarmException">The attempt has ended and its log is away, or no agent answers.</exception>
    internal async IAsyncEnumerable<LogPiece> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            while (await _reconnect.RunAsync(TryNextAsync, failure => failure == _transient, cancellationToken)
                .ConfigureAwait(false) is { } piece)
            {
                (_failures, _activeAt) = (0, link.Time.GetTimestamp());
                yield return piece;
            }
        }
        finally
        {
            await CloseAsync().ConfigureAwait(false);
        }
    }

    private static bool IsOutage(SwarmException failure) =>
        failure.Code is ErrorCode.PeerUnreachable or ErrorCode.NotReady or ErrorCode.Draining;

    private static async Task<Protocol.V1.ActivitySummary> ShowAsync(
        FailoverConnection link, LogQuery query, CancellationToken token)
    {
        // A long list of outputs would have to be fetched.
        ActivityRequest request =
            new() { Campaign = query.Campaign, Activity = query.Activity, SkipOutputs = int.MaxValue };
        return (await link.CallAsync((c, r, o) => c.ShowActivityAsync(r, o), request, token).ConfigureAwait(false))
            .Summary;
    }

    private async Task<LogPiece?> TryNextAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await NextAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException broken)
        {
            SwarmException failure = RpcErrors.Of(broken, link.Name);
            if (RpcErrors.IsUnreachable(broken))
            {
                link.FailOver(_agent);
            }

            await CloseAsync().ConfigureAwait(false);
            if (IsOutage(failure) && await IsAwaitedAsync(cancellationToken).ConfigureAwait(false))
            {
                _transient = failure;

                // A change to another agent succeeds at once, and is not worth a line.
                if (++_failures == 2)
                {
                    link.OnNote?.Invoke($"Note: the log of '{Printable.Of(query.Activity, 60)}' is interrupted, and "
                        + $"continues when its agent can be reached: {failure.Message.TrimEnd('.')}.");
                }
            }

            throw failure;
        }
    }

    private async Task<LogPiece?> NextAsync(CancellationToken cancellationToken)
    {
        if (_chunks is null)
        {
            LogsRequest request = CampaignMapper.Of(query with { TailLines = _tailLines });
            (_agent, _tailLines, _read[0], _read[1]) = (link.CurrentIndex, 0, 0, 0);
            _chunks = link.ReadAsync((c, r, o) => c.ActivityLogs(r, o), request, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
        }

        while (await _reconnect.MoveNextAsync(_chunks).ConfigureAwait(false))
        {
            LogChunk chunk = _chunks.Current;
            int stream = chunk.IsError ? 1 : 0;
            _read[stream] = (chunk.HasOffset ? (long)chunk.Offset : _read[stream]) + chunk.Content.Length;
            int fresh = (int)Math.Clamp(_read[stream] - _returned[stream], 0, chunk.Content.Length);
            if (fresh > 0)
            {
                _returned[stream] = _read[stream];
                return new LogPiece(chunk.Content.Memory[^fresh..], chunk.IsError);
            }
        }

        return null;
    }

    // While the attempt runs, and briefly after it was seen running or its log was being read.
    private async Task<bool> IsAwaitedAsync(CancellationToken cancellationToken)
    {
        try
        {
            Protocol.V1.ActivitySummary now = await ShowAsync(link, query, cancellationToken).ConfigureAwait(false);
            if ((_failures == 0 && _activeAt is not null)
                || (now.Attempt == query.Attempt && !CampaignMapper.Of(now.State).IsFinal()))
            {
                _activeAt = link.Time.GetTimestamp();
                _reconnect.Restart();
            }

            return _activeAt is { } at && link.Time.GetElapsedTime(at) < s_grace;
        }
        catch (SwarmException away) when (IsOutage(away))
        {
            _activeAt = link.Time.GetTimestamp();
            return true;
        }
    }

    private ValueTask CloseAsync() => Interlocked.Exchange(ref _chunks, null)?.DisposeAsync() ?? default;
}
