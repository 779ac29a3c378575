using System.Runtime.CompilerServices;
using Grpc.Core;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Streams a campaign's events to its end across lost connections: it tracks the last event number and resumes from
/// there on the next agent.
/// </summary>
/// <param name="link">The connection to the agents.</param>
/// <param name="campaign">The campaign's id.</param>
/// <param name="after">Only events with a higher number are returned. No event with this number need exist.</param>
/// <param name="highestSeen">The highest event number received from any agent before.</param>
internal sealed class ResumingWatch(FailoverConnection link, string campaign, long after, long highestSeen)
{
    // A connection that comes back within a few tries is not worth a line.
    private const int QuietFailures = 5;

    private readonly Reconnect _reconnect = new(link.Time);
    private IAsyncEnumerator<CampaignChange>? _changes;
    private long _last = after;
    private CampaignChange? _lastChange;
    private long _highestSeen = highestSeen;
    private bool _began = after > 0;
    private string _failedAgent = "";
    private int _tries;

    // Since when the only answer has been that the campaign is unknown.
    private long? _unknownSince;
    private bool _hasNotedUnknown;

    // Whether a stream has just ended, and whether the last change on it was the campaign's end.
    private bool _wasClosed;
    private bool _sawEnd;

    private SeenChange? Seen => _lastChange is not { } last ? null
        : new SeenChange { CampaignId = last.CampaignId, Number = last.Number, BrokerMicros = last.BrokerMicros };

    /// <summary>Whether to ask for <see cref="CampaignEvent.Value"/>.</summary>
    internal bool WithValues { get; init; }

    /// <summary>Is told when the watch waits for an agent; null if another watch reports that.</summary>
    internal Action<string>? OnNote { get; init; } = note => link.OnNote?.Invoke(note);

    /// <summary>The events, each once, in order.</summary>
    /// <exception cref="SwarmException">
    /// No agent has responded in time, the campaign is unknown, or the log has lost events that were returned.
    /// </exception>
    internal async IAsyncEnumerable<CampaignEvent> ReadAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            while (await NextAsync(cancellationToken).ConfigureAwait(false) is { } change)
            {
                yield return change;
            }
        }
        finally
        {
            await CloseAsync().ConfigureAwait(false);
        }
    }

    private async Task<CampaignEvent?> NextAsync(CancellationToken cancellationToken)
    {
        async Task<CampaignEvent?> TryAsync(CancellationToken token)
        {
            if (++_tries > QuietFailures && _unknownSince is not null && !_hasNotedUnknown)
            {
                _hasNotedUnknown = true;
                OnNote?.Invoke("Note: the agent no longer knows this campaign; see 'swarm pool lost'. "
                    + $"Waiting up to {(int)Reconnect.MinLimit.TotalMinutes} minutes in case it is only behind.");
            }
            else if (_tries == QuietFailures + 1)
            {
                OnNote?.Invoke("Note: the agent does not answer. "
                    + $"Waiting up to {(int)_reconnect.Limit.TotalMinutes} minutes for it; "
                    + $"'swarm campaign watch {campaign}' follows the campaign later or on another agent.");
            }

            CampaignEvent? next = await TryNextAsync(token).ConfigureAwait(false);
            OnAnswered();
            return next;
        }

        try
        {
            return await _reconnect.RunAsync(TryAsync, IsTransient, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            SwarmException error = RpcErrors.Of(failure, _failedAgent);
            if (_began && error.Code == ErrorCode.UnknownCampaign)
            {
                throw new SwarmException(
                    error.Code,
                    $"No agent that answers knows campaign {campaign} any more. It was deleted, or they are behind the "
                    + "log; 'swarm pool lost' says if a restore or recovery has lost it.",
                    failure);
            }

            throw error.Code is not (ErrorCode.PeerUnreachable or ErrorCode.NotReady) ? error : new SwarmException(
                error.Code,
                $"{error.Message.TrimEnd('.')}. The campaign is kept: follow it with 'swarm campaign watch {campaign}',"
                + $" or run its file again with --id {campaign} to get its values and results.",
                failure);
        }
    }

    private void OnAnswered()
    {
        (_unknownSince, _hasNotedUnknown) = (null, false);
        if (Interlocked.Exchange(ref _tries, 0) > QuietFailures)
        {
            OnNote?.Invoke("Note: the agent answers again.");
        }
    }

    /// <summary>The next change, or null when there are no more.</summary>
    private async Task<CampaignEvent?> TryNextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_changes is null)
            {
                (bool wasClosed, bool sawEnd) = (_wasClosed, _sawEnd);
                (_wasClosed, _sawEnd) = (false, false);
                if (wasClosed && await IsOverAsync(sawEnd, cancellationToken).ConfigureAwait(false))
                {
                    return null;
                }

                WatchCampaignRequest request =
                    new() { Campaign = campaign, After = _last, Seen = Seen, WithValues = WithValues };
                _changes = link.ReadAsync((c, r, o) => c.WatchCampaign(r, o), request, cancellationToken)
                    .GetAsyncEnumerator(cancellationToken);
            }

            CampaignChange? change = await ReceiveAsync(_changes).ConfigureAwait(false);
            if (change is null or { Lagged: true })
            {
                await CloseAsync().ConfigureAwait(false);

                // A retried campaign has more events after an end event.
                if (change is null && _sawEnd && _last >= _highestSeen)
                {
                    return null;
                }

                continue;
            }

            _began = true;
            if (change.Number > _last)
            {
                (_last, _lastChange) = (change.Number, change);
                _highestSeen = Math.Max(_highestSeen, _last);
                CampaignEvent next = CampaignMapper.Of(change);
                _sawEnd = next.IsCampaignEnd;
                return next;
            }
        }
    }

    private async Task<CampaignChange?> ReceiveAsync(IAsyncEnumerator<CampaignChange> changes)
    {
        try
        {
            return await _reconnect.MoveNextAsync(changes).ConfigureAwait(false) ? changes.Current : null;
        }
        catch (RpcException failure)
        {
            _failedAgent = link.Name;
            bool isUnknown = _began && RpcErrors.Of(failure, "").Code == ErrorCode.UnknownCampaign;
            _unknownSince = isUnknown ? _unknownSince ?? link.Time.GetTimestamp() : null;
            if (CanResume(failure))
            {
                link.FailOver();
            }

            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    private ValueTask CloseAsync()
    {
        _wasClosed = true;
        return Interlocked.Exchange(ref _changes, null)?.DisposeAsync() ?? default;
    }

    private bool IsTransient(Exception failure) =>
        failure is RpcException call ? CanResume(call) : failure is SwarmException { Code: ErrorCode.NotReady };

    /// <summary>
    /// Whether the failure is transient. An agent that does not know a campaign whose events were already seen is
    /// lagging, unless all agents go on saying so.
    /// </summary>
    private bool CanResume(RpcException failure) =>
        RpcErrors.IsUnreachable(failure)
        || RpcErrors.Of(failure, "").Code is ErrorCode.NotReady or ErrorCode.Draining
        || (_unknownSince is { } since && link.Time.GetElapsedTime(since) <= Reconnect.MinLimit);

    /// <summary>Whether a closed stream had delivered all events.</summary>
    /// <param name="otherwise">The result if no agent can confirm it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    private async Task<bool> IsOverAsync(bool otherwise, CancellationToken cancellationToken)
    {
        CampaignSummary summary;
        try
        {
            ShowCampaignRequest request = new() { Campaign = campaign, Limit = 1, SkipPublished = -1, Seen = Seen };
            summary = (await link.CallAsync((c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken)
                .ConfigureAwait(false)).Summary;
        }
        catch (SwarmException unreachable) when (
            unreachable.Code is ErrorCode.PeerUnreachable or ErrorCode.UnknownCampaign
            or ErrorCode.NotReady or ErrorCode.Draining)
        {
            return otherwise;
        }

        if (summary.LastChange < _highestSeen)
        {
            // A lagging agent may report an end that preceded a retry.
            string name = link.Name;
            link.FailOver();
            throw new SwarmException(
                ErrorCode.NotReady,
                $"{name} has read {summary.LastChange} of {_highestSeen} changes of campaign {campaign} and is not "
                + "catching up. Use another agent, or check this one with 'swarm agent doctor'.");
        }

        OnAnswered();
        return CampaignMapper.Of(summary.State).IsFinal() && summary.LastChange <= _last;
    }
}
