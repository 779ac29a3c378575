using System.IO.Pipelines;
using System.Threading.Channels;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Links;

/// <summary>What goes back over an incoming link: answers to pings, offered paths, and requests to call back.</summary>
internal sealed class LinkReplier(PipeWriter output, AgentId caller, RouteTable routes) : IDisposable
{
    private const int MaxTickets = 1024;

    // Many paths change together.
    private static readonly TimeSpan s_updatePause = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _writing = new(1);
    private readonly Signal _wanting = new();
    private volatile string[] _wanted = [];
    private volatile PathOffer[] _offered = [];

    /// <summary>Answers a ping.</summary>
    internal async Task AnswerAsync(PeerFrame ping, long heard, CancellationToken cancellationToken)
    {
        bool isFirst = _wanted.Length == 0 && ping.Wanted.Count > 0;
        _wanted = [.. ping.Wanted.Take(PathOffers.MaxWanted)];
        if (isFirst)
        {
            _wanting.Raise();
        }

        ulong trust = routes.Settings.Identity.Credentials.Trust.DigestPrefix;
        await WriteAsync(
            () => new LinkReply { Heard = heard, TrustDigest = trust, Offers = { (_offered = Offers()) } },
            cancellationToken);
    }

    /// <summary>Sends what the caller has not just asked for, until canceled or disconnected.</summary>
    internal async Task RunAsync(bool callsBack, CancellationToken cancellationToken) => await Task.WhenAll(
            UpdateOffersAsync(cancellationToken), callsBack ? PassTicketsAsync(cancellationToken) : Task.CompletedTask)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _writing.Dispose();

    private PathOffer[] Offers() => _wanted is [] ? [] : [.. routes.Offers.For(caller, _wanted)];

    private async Task UpdateOffersAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task wanting = _wanting.Next;
            Task changed = _wanted is [] ? wanting : routes.Changed;
            if (!Offers().Select(one => (one.Target, one.Via))
                .SequenceEqual(_offered.Select(one => (one.Target, one.Via))))
            {
                await WriteAsync(
                    () => new LinkReply { IsUpdate = true, Offers = { (_offered = Offers()) } }, cancellationToken);
            }

            await changed.WaitAsync(cancellationToken);
            await Task.Delay(s_updatePause, routes.Settings.Time, cancellationToken);
        }
    }

    private async Task PassTicketsAsync(CancellationToken cancellationToken)
    {
        Channel<Guid> tickets = Channel.CreateBounded<Guid>(MaxTickets);
        Route route = routes.AddCallBacks(caller, tickets.Writer);
        try
        {
            await foreach (Guid ticket in tickets.Reader.ReadAllAsync(cancellationToken))
            {
                await WriteAsync(() => new LinkReply { CallBack = $"{ticket}" }, cancellationToken);
            }
        }
        finally
        {
            route.RemoveCallBacks(tickets.Writer);
        }
    }

    // A reply is made when its turn has come, so that older offers never follow newer ones.
    private async Task WriteAsync(Func<LinkReply> reply, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            await LinkFraming.WriteAsync(output, reply(), cancellationToken);
        }
        finally
        {
            _writing.Release();
        }
    }
}
