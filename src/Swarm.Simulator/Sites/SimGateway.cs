using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Sites;

/// <summary>
/// One end of a simulated link. It takes the decisions of the real gateway from the core, and is also careless on
/// purpose: it keeps reporting results that are no longer wanted, sometimes ignores the quota or releases any campaign,
/// and lets any member append what only the gateway may. The replicated rules have to keep the two logs right.
/// </summary>
/// <param name="world">Its site.</param>
/// <param name="name">That site's name.</param>
/// <param name="peer">The other site's name.</param>
/// <param name="rng">The random stream.</param>
internal sealed class SimGateway(SimWorld world, string name, string peer, Rng rng)
{
    private const long ReportMicros = 500_000;
    private const long LossesEndMicros = 25_000_000;

    private readonly Dictionary<CampaignId, Delegation> _known = [];
    private readonly HashSet<CampaignId> _premature = [];
    private long _reportedAt;

    internal SimWorld World => world;

    internal string Name => name;

    /// <summary>The process that has this end of the connection; null while there is none.</summary>
    internal SimProcess? Process { get; set; }

    /// <summary>The link as that process sees it, if it is the gateway.</summary>
    private SiteLink? Served =>
        Process?.Core.Queries.Sites.Find(peer) is { } link && link.IsServedBy(Process.Self) ? link : null;

    private long BrokerMicros => Process!.Core.Queries.EstimateBrokerMicros(Process.LocalNow);

    /// <summary>The stand-in for a site's root certificate.</summary>
    internal static byte[] RootOf(string site) => System.Text.Encoding.UTF8.GetBytes(site);

    /// <summary>Whether a process is a running member that knows the link.</summary>
    internal bool IsUsable(SimProcess? process) => process is { IsUp: true } && process.PausedUntil <= world.Clock.Now
        && process.Core.Queries.View.Has(process.Self) && process.Core.Queries.Sites.Find(peer) is not null;

    /// <summary>Any process that could open a connection; null if the one drawn cannot.</summary>
    internal SimProcess? Draw() =>
        world.Agents[(int)rng.Below(world.Agents.Count)].Process is var process && IsUsable(process) ? process : null;

    /// <summary>What the members do with or without a connection.</summary>
    internal void Idle()
    {
        if (Draw() is not { } any)
        {
            return;
        }

        SiteLink link = any.Core.Queries.Sites.Find(peer)!;
        LogEntry? entry = any != Process && link.IsServedBy(any.Self) ? new LogEntry.SiteReported(peer, SiteEvent.Lost)
            : rng.Below(40) switch
            {
                0 => new LogEntry.SiteReported(peer, SiteEvent.Reclaimed),
                1 when any != Process => new LogEntry.DelegationsReported(peer, [], []),
                2 => DelegateAny(any.Core.Queries),
                3 when world.Runs.Resume is not null && world.Clock.Now < LossesEndMicros =>
                    RemakeAny(any.Core.Queries),
                _ => null,
            };
        Append(any, entry);
    }

    /// <summary>One exchange over the connection, in the direction in which this end delegates.</summary>
    internal void Exchange(SimGateway host)
    {
        SiteQueries there = host.Process!.Core.Queries.Sites;
        SiteLink back = there.Find(name)!;
        if (world.Clock.Now - _reportedAt >= ReportMicros)
        {
            _reportedAt = world.Clock.Now;
            Append(Process!, new LogEntry.SiteReported(peer, Served is null ? SiteEvent.Connected : SiteEvent.Heard)
            {
                Load = new SiteLoad(there.FreeMilliCoresFor(back, host.BrokerMicros), 20_000, 0),
                Offer = there.OfferFor(back, host.BrokerMicros),
            });
        }

        if (Served is not { } link || host.Served is null)
        {
            return;
        }

        SiteQueries here = Process!.Core.Queries.Sites;
        Dictionary<CampaignId, Delegation> wanted = here.Outbound.Wanted(link, _ => null).ToDictionary(one => one.Id);
        foreach (Delegation delegation in wanted.Values)
        {
            _known[delegation.Id] = delegation;
            Offer(delegation, host, back);
        }

        host.Append(host.Process, there.Inbound.CancelUnwanted(back, wanted.ContainsKey));
        host.Append(host.Process, rng.Below(10) == 0 ? Release(link, host, back) : null);
        Report(_known.Values.Select(one => (one, there.StatusOf(back, one.Id))).ToArray(), wanted, host);
    }

    /// <summary>What fetching an output of the other site gives a process now.</summary>
    internal ErrorCode Import(SimProcess process) => process.Core.Queries.Sites.Find(peer)?.State switch
    {
        LinkState.Connected when Process is not null => ErrorCode.None,
        LinkState.Connected or LinkState.Unreachable => ErrorCode.PeerUnreachable,
        _ => ErrorCode.InputMissing,
    };

    internal void Append(SimProcess process, LogEntry? entry)
    {
        if (entry is not null)
        {
            world.EventLog.Append(process.Agent, entry, _ => { });
        }
    }

    private void Offer(Delegation delegation, SimGateway host, SiteLink back)
    {
        InboundDecisions inbound = host.Process!.Core.Queries.Sites.Inbound;

        // Some owners are sandboxed. A faulty gateway says so once even if its site's protocol is too old for that.
        bool isConfined = delegation.Order.Activity.Index % 4 == 1
            && (host.Process.Core.Queries.Protocol >= ProtocolVersion.SandboxedGuests || _premature.Add(delegation.Id));
        LogEntry.CampaignSubmitted submitted = Submission(delegation, isConfined);
        try
        {
            (bool isKnown, string? delay) = inbound.Admit(back, submitted, host.BrokerMicros);
            host.Append(host.Process, !isKnown && (delay is null || rng.Below(2) == 0) ? submitted : null);
        }
        catch (SwarmException refusal)
        {
            RunResult result =
                RemoteOutcomes.ResultOf(delegation, RemoteOutcomes.Of(refusal), Provenance.None, [], null);
            Append(Process!, new LogEntry.DelegationsReported(peer, [], [result]));
        }
    }

    private LogEntry.HostingReleased? Release(SiteLink link, SimGateway host, SiteLink back)
    {
        CoreQueries here = Process!.Core.Queries;
        CampaignHeader[] headers = [.. host.Process!.Core.Queries.Headers.ChangedSince(null).OrderBy(one => one.Id)];
        HashSet<CampaignId> released =
            [.. here.Headers.SelectMany(one => here.Sites.Outbound.Releasable(link, one.Id)).Select(one => one.Id)];
        CampaignId[] ids =
        [
            .. headers.Where(one => released.Contains(one.Id)
                || (rng.Below(200) == 0 && !_known.ContainsKey(one.Id))
                || (HostedLifetime.OriginOf(back, one) is { } origin && here.HeaderOf(origin)?.IsDeleted == true))
                .Select(one => one.Id),
        ];
        return ids.Length == 0 ? null : new(name, ids);
    }

    private RunResult ResultOf(Delegation delegation, HostedStatus status, ActivityOutcome outcome)
    {
        RunResult result = RemoteOutcomes.ResultOf(
            delegation, outcome, status.Provenance, status.ProvidedOutside, status.Snapshot.Checkpoint);
        OutputFile[] files = [.. delegation.Order.Spec.Outputs.Select(one => OutputFile.EmptyDirectory(one.BaseName))];
        if (result.Provenance is not { } seen
            || Process!.Core.Queries.Sites.Outbound.ResultsOf(delegation)?.Invoke(files).Length != files.Length)
        {
            return result;
        }

        Process.Agent.Holds.Add(result.Activity);
        return result with { Provenance = seen with { IsAtHome = true } };
    }

    private LogEntry.Delegated? DelegateAny(CoreQueries queries)
    {
        (ActivityId, Attempt)[] ready =
        [
            .. from id in queries.Campaigns
               let campaign = queries.Find(id)!
               from index in Enumerable.Range(0, campaign.Graph.Activities.Count)
               where campaign.Activity(index).State == ActivityState.Queued
               select (new ActivityId(id, index), campaign.Activity(index).Attempt),
        ];
        return ready.Length == 0 ? null : new LogEntry.Delegated(peer, [ready[rng.Below(ready.Length)]]);
    }

    // A user's retry that reports a result of the other site as lost.
    private LogEntry.CampaignRetried? RemakeAny(CoreQueries queries) => (
        from id in queries.Campaigns
        let campaign = queries.Find(id)!
        where campaign.Owner.Site is null && !campaign.State.IsFinal()
        from one in Enumerable.Range(0, campaign.Graph.Activities.Count).Select(campaign.Activity)
        where one.State == ActivityState.Completed && one.Agent?.Site == peer
        select new LogEntry.CampaignRetried(id, [one.Id.Index]) { Lost = [new(one.Id.Index, one.Attempt, false)] })
        .LastOrDefault();

    private LogEntry.CampaignSubmitted Submission(Delegation delegation, bool isConfined)
    {
        RunOrder order = delegation.Order;
        Dictionary<int, ProvidedOutputs> provided = [];
        foreach ((int index, ActivityInput input) in order.Spec.Inputs.Index())
        {
            order.Graph.TryFind(((DataRef.Output)input.Ref).Activity, out int producer);
            provided[index] = new ProvidedOutputs(order.Inputs[producer].Manifest, null);
        }

        ProvidedOutputs? earlier = order is { Reuse: null, Checkpoint: { } saved } ? new(saved.Files, null) : null;
        CampaignOwner owner = CampaignOwner.Remote(order.Owner.Name, name, isConfined);
        return new(delegation.ToCampaign(provided, earlier), Digest.Of(RootOf(delegation.Id.Text)))
        {
            Owner = owner with { Proof = new([RootOf(name)], default) },
        };
    }

    private void Report(
        (Delegation Delegation, HostedStatus? Status)[] all, Dictionary<CampaignId, Delegation> wanted, SimGateway host)
    {
        (List<RunReport> progress, List<RunResult> results) = ([], []);
        foreach ((Delegation delegation, HostedStatus? status) in all)
        {
            (CampaignId id, _, RunOrder order) = delegation;
            ActivityState state = status?.Snapshot.State ?? ActivityState.Created;
            if (status is not null
                && RemoteOutcomes.OfHosted(status, host.World.Monitor.Hosting.LastOf(status.Activity)) is { } outcome)
            {
                results.Add(ResultOf(delegation, status, outcome));
            }
            else if (state == ActivityState.Running && rng.Below(4) == 0)
            {
                progress.Add(new RunReport(order.Activity, order.Attempt, state));
            }

            if (!wanted.ContainsKey(id) && (status is null || state.IsFinal()))
            {
                _known.Remove(id);
            }
        }

        Append(Process!, progress.Count + results.Count > 0
            ? new LogEntry.DelegationsReported(peer, progress, results) : null);
    }
}
