using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Sites.Context;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;

namespace Swarm.Agent.Sites;

/// <summary>
/// Keeps the links connected. While a link has no gateway, the members of the dialling site take turns to connect, and
/// whichever succeeds becomes the gateway. It is idle while no site is linked.
/// </summary>
internal sealed class SiteRunner(SiteContext context, SiteSessions sessions, SiteDialer dialer)
{
    private const long TurnMicros = 4_000_000;

    // A site that has removed the link is tried in one of this many turns.
    private const int UnlinkedTurns = 15;

    private static readonly TimeSpan s_retryInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, Dialling> _dialling = [];

    /// <summary>Runs until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            while (true)
            {
                Task changed = context.Log.Changed.Next;
                await (sessions.Failed.IsCompleted ? sessions.Failed : Task.CompletedTask);
                (string own, (SiteLink Link, bool IsGateway, bool IsTurn)[] links) =
                    await context.Log.QueryAsync(Read, cancellationToken);
                foreach ((SiteLink link, bool isGateway, bool isTurn) in links)
                {
                    if (isGateway && sessions.Find(link.Site) is null)
                    {
                        await context.Log.AppendAsync(
                            new LogEntry.SiteReported(link.Site, SiteEvent.Lost), cancellationToken);
                    }
                    else if (isTurn && sessions.Admits(link.Site))
                    {
                        await DialAsync(link, own, ending.Token);
                    }
                }

                bool isWaiting = links.Any(one => one.Link is { Dials: true, State: not LinkState.Connected }
                    || (one.IsGateway && sessions.Find(one.Link.Site) is null));
                await Signal.WaitAsync(
                    [changed], isWaiting ? s_retryInterval : Timeout.InfiniteTimeSpan, context.Time, cancellationToken);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(_dialling.Values.Select(one => one.Running))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private (string Own, (SiteLink Link, bool IsGateway, bool IsTurn)[] Links) Read(AgentCore core)
    {
        long turn = context.Time.GetUtcNow().ToUnixTimeMilliseconds() * 1000 / TurnMicros;
        return (core.Queries.Sites.Name, !core.IsWorking ? [] :
        [
            .. core.Queries.Sites.Links.Select(link => (link, link.IsServedBy(core.Self),
                link is { Dials: true, State: not LinkState.Connected }
                    && (link.State != LinkState.Unlinked || turn % UnlinkedTurns == 0)
                    && Whose(turn, link, core.Queries.View) == core.Self)),
        ]);
    }

    // Perhaps only one agent may open connections, so the last gateway has every other turn.
    private static MemberKey Whose(long turn, SiteLink link, MemberView view)
    {
        IReadOnlyList<Member> members = view.Members;
        return view.Find(link.Gateway.Agent) is not { } last ? members[(int)(turn % members.Count)].Key
            : turn % 2 == 0 ? last.Key
            : members[(int)(turn / 2 % members.Count)].Key;
    }

    private async Task DialAsync(SiteLink link, string own, CancellationToken cancellationToken)
    {
        Dialling dialling = _dialling.GetValueOrDefault(link.Site) ?? (_dialling[link.Site] = new Dialling());
        string[] addresses = [.. link.Addresses.Union(link.Offer.Addresses).Where(PeerAddress.IsValid)];
        if (!dialling.Running.IsCompleted || addresses.Length == 0)
        {
            return;
        }

        await dialling.Running;
        dialling.Running = ConnectAsync();

        async Task ConnectAsync()
        {
            if (await dialer.ConnectAsync(link, own, addresses[dialling.Address % addresses.Length], cancellationToken))
            {
                dialling.Failures = 0;
                return;
            }

            dialling.Address++;

            // The 1st, 2nd, 4th, ... failure, so that a long outage does not fill the log.
            if (int.IsPow2(++dialling.Failures) && !cancellationToken.IsCancellationRequested)
            {
                Context.Log.Unreachable(context.Logger, link.Site, sessions.ProblemOf(link.Site) ?? "");
            }
        }
    }

    private sealed class Dialling
    {
        internal Task Running { get; set; } = Task.CompletedTask;

        internal int Address { get; set; }

        internal int Failures { get; set; }
    }
}
