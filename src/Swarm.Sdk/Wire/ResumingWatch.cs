using System.Runtime.CompilerServices;
using Grpc.Core;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Reads the changes of a campaign to its end over any number of lost connections: it knows the last number it told,
/// and asks the next agent for what follows.
/// </summary>
/// <param name="link">The way to the agents.</param>
/// <param name="campaign">The campaign's id.</param>
/// <param name="after">Changes with a higher number than this, which may be one that never was.</param>
/// <param name="told">The highest number that an agent told before.</param>
internal sealed class ResumingWatch(AgentLink link, string campaign, long after, long told)
{
    private IAsyncEnumerator<CampaignChange>? _changes;
    private long _last = after;
    private long _told = told;
    private bool _began = after > 0;
    private string _failedAgent = "";

    // Whether a stream has just ended, and whether the last change on it was the campaign's end.
    private bool _wasClosed;
    private bool _sawEnd;

    /// <summary>The changes, each once, in order.</summary>
    /// <exception cref="SwarmException">Nobody has answered for two minutes, or the campaign is unknown.</exception>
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
        try
        {
            return await Reconnect.RunAsync(TryNextAsync, IsTransient, link.Time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            throw Refusals.Of(failure, _failedAgent);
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

                WatchCampaignRequest request = new() { Campaign = campaign, After = _last };
                _changes = link.ReadAsync((c, r, o) => c.WatchCampaign(r, o), request, cancellationToken)
                    .GetAsyncEnumerator(cancellationToken);
            }

            CampaignChange? change = await ReceiveAsync(_changes).ConfigureAwait(false);
            if (change is null or { Lagged: true })
            {
                await CloseAsync().ConfigureAwait(false);

                // Behind the end of one that was retried there is more.
                if (change is null && _sawEnd && _last >= _told)
                {
                    return null;
                }

                continue;
            }

            _began = true;
            if (change.Number > _last)
            {
                _last = change.Number;
                _told = Math.Max(_told, _last);
                CampaignEvent next = CampaignViews.Of(change);
                _sawEnd = next.IsCampaignEnd;
                return next;
            }
        }
    }

    private async Task<CampaignChange?> ReceiveAsync(IAsyncEnumerator<CampaignChange> changes)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false) ? changes.Current : null;
        }
        catch (RpcException failure)
        {
            _failedAgent = link.Name;
            if (MayGoOn(failure))
            {
                link.MoveOn();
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
        failure is RpcException call ? MayGoOn(call) : failure is SwarmException { Code: ErrorCode.NotReady };

    /// <summary>An agent that does not know a campaign whose changes were seen has not read that far yet.</summary>
    private bool MayGoOn(RpcException failure) =>
        Refusals.IsLost(failure)
        || Refusals.Of(failure, "").Code is ErrorCode.NotReady or ErrorCode.Draining
        || (_began && Refusals.Of(failure, "").Code == ErrorCode.UnknownCampaign);

    /// <summary>Whether a stream had nothing more to tell when it ended.</summary>
    /// <param name="otherwise">The answer when nobody knows.</param>
    /// <param name="cancellationToken">Gives up.</param>
    private async Task<bool> IsOverAsync(bool otherwise, CancellationToken cancellationToken)
    {
        CampaignSummary summary;
        try
        {
            ShowCampaignRequest request = new() { Campaign = campaign, Limit = 1, SkipPublished = -1 };
            summary = (await link.AskAsync((c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken)
                .ConfigureAwait(false)).Summary;
        }
        catch (SwarmException unreachable) when (
            unreachable.Code is ErrorCode.PeerUnreachable or ErrorCode.UnknownCampaign
            or ErrorCode.NotReady or ErrorCode.Draining)
        {
            return otherwise;
        }

        if (summary.LastChange < _told)
        {
            // What an agent that has not read all of the log takes for the end may be one before a retry.
            string name = link.Name;
            link.MoveOn();
            throw new SwarmException(
                ErrorCode.NotReady,
                $"{name} has read {summary.LastChange} of {_told} changes of campaign {campaign} and gets no further. "
                + "Ask another agent, or look at this one with 'swarm doctor'.");
        }

        return CampaignViews.Of(summary.State).IsFinal() && summary.LastChange <= _last;
    }
}
