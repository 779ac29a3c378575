using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites;

/// <summary>
/// Sends this site's summary over a connection, and appends that of the other site. The rate of appends is limited, so
/// that the other site cannot fill the log.
/// </summary>
internal sealed class SummaryExchange(SiteContext context, SiteReader reader)
{
    private const long SecondMicros = 1_000_000;
    private const long BusyReportMicros = 10 * SecondMicros;
    private const long IdleReportMicros = 60 * SecondMicros;

    // What each byte of a summary or a trust list adds to the pause before the next: 1 kB a second.
    private const long MicrosPerByte = 1_000;

    private static readonly TimeSpan s_sendInterval = TimeSpan.FromMilliseconds(500);

    private volatile V1.SiteOffer? _offer;
    private volatile string? _trust;
    private volatile int _free;
    private (V1.SiteOffer? Offer, int Free, long Trust, long At) _sent = (null, -1, 0, 0);
    private (long Offer, long Trust) _nextMicros;

    /// <summary>Whether the other site's summary has arrived.</summary>
    internal bool IsKnown => _offer is not null;

    /// <summary>The round-trip time of the connection.</summary>
    internal long RoundTripMicros { get; set; }

    /// <summary>Takes the parts of a message that belong to the summary.</summary>
    /// <exception cref="FormatException">They are malformed or too large.</exception>
    internal void OnMessage(V1.SiteMessage message)
    {
        _free = message.HasFreeMilliCores ? Math.Max(0, message.FreeMilliCores) : _free;
        _trust = message.Trust.Length is > 0 and <= SiteCodec.MaxSummaryBytes ? message.Trust : _trust;
        _offer = message.Offer is { } offer ? SiteCodec.Write(SiteCodec.Read(offer)) : _offer;
    }

    /// <summary>Adds to a message what has changed of this site's summary.</summary>
    internal async Task WriteAsync(V1.SiteMessage message, CancellationToken cancellationToken)
    {
        if (_sent.Offer is not null && context.Time.GetElapsedTime(_sent.At) < s_sendInterval)
        {
            return;
        }

        (SiteOffer own, int free) = await context.Log.QueryAsync(
            reader.Link,
            (core, link, micros) =>
                (core.Queries.Sites.OfferFor(link, micros), core.Queries.Sites.FreeMilliCoresFor(link, micros)),
            cancellationToken);
        (V1.SiteOffer offer, long trust) = (SiteCodec.Write(own), context.Identity.Credentials.Trust.Bundle.Version);
        message.Offer = offer.Equals(_sent.Offer) ? null : offer;
        message.Trust = trust == _sent.Trust ? "" : context.Identity.Credentials.Trust.Text;
        if (free != _sent.Free)
        {
            message.FreeMilliCores = free;
        }

        _sent = (offer, free, trust, context.Time.GetTimestamp());
    }

    /// <summary>Appends the other site's summary if this agent claims the link with it, or if it is due.</summary>
    internal async Task AppendAsync(bool isClaim, CancellationToken cancellationToken)
    {
        (SiteLink link, long now, bool isBusy) = await context.Log.QueryAsync(
            reader.Link,
            (core, link, micros) =>
                (link, micros, core.Queries.Sites.HasReadyWork || core.Queries.Sites.DelegatedTo(link).Count > 0),
            cancellationToken);
        if (now >= _nextMicros.Trust && Interlocked.Exchange(ref _trust, null) is { } list
            && SiteAuthority.UpdateOf(link.Site, link.Trust, list) is { } update)
        {
            _nextMicros.Trust = now + SecondMicros + (list.Length * MicrosPerByte);
            await context.Log.AppendAsync(update, cancellationToken);
        }

        V1.SiteOffer offer = _offer!;
        bool isNew = (isClaim || now >= _nextMicros.Offer) && !offer.Equals(SiteCodec.Write(link.Offer));
        long quiet = now - link.HeardMicros;
        if (isClaim || isNew || quiet >= (isBusy ? BusyReportMicros : IdleReportMicros)
            || (isBusy && _free != link.Load.FreeMilliCores && quiet >= SecondMicros / 2))
        {
            _nextMicros.Offer =
                isNew ? now + SecondMicros + (offer.CalculateSize() * MicrosPerByte) : _nextMicros.Offer;
            long bandwidth = reader.BytesPerSecond > 0 ? reader.BytesPerSecond : link.Load.BytesPerSecond;
            WriteOutcome outcome = await context.Log.AppendAsync(
                new LogEntry.SiteReported(link.Site, isClaim ? SiteEvent.Connected : SiteEvent.Heard)
                {
                    Load = new SiteLoad(_free, RoundTripMicros, bandwidth),
                    Offer = isNew ? SiteCodec.Read(offer) : null,
                },
                cancellationToken);
            if (isClaim && outcome is WriteOutcome.Unknown unknown)
            {
                throw new SwarmException(
                    ErrorCode.PeerUnreachable, $"this agent could not claim the link: {unknown.Reason}");
            }
        }
    }
}
